/* listing.h - the files of a source, in playing order, and what is known about each. */
#pragma once

#include <stdint.h>
#include <sys/stat.h>

#include "encoder/file/broker.h"
#include "encoder/file/page_results.h"
#include "encoder/status.h"
#include "media/hours.h"

#define YK_LISTING_MAX 10000
#define YK_BLACK_NAME ".black" /* of the entry that plays while all files wait for their hours */

/* One version of a file. */
struct yk_file {
    char name[NAME_MAX + 1];  /* "" if the source is a single file */
    struct stat info;         /* zeroed for a dangling link */
    char label[NAME_MAX + 1]; /* from a playlist file; otherwise "" */
    int seconds;              /* the same, or 0 */
};

/* A PDF is good if any page is. */
enum yk_entry_check { YK_ENTRY_UNCHECKED, YK_ENTRY_GOOD, YK_ENTRY_BAD };

struct yk_listing_entry {
    struct yk_file file;
    enum yk_hours_phase phase;
    enum yk_entry_check check;
    bool needs_libav;              /* see struct yk_page */
    struct yk_failure *failure;    /* owned; why the file or a page of it is skipped, or NULL */
    struct yk_page_results *pages; /* owned; NULL unless it has several */
    int64_t retry_at;              /* when to try again although it has not changed */
};

/* Starts zeroed. */
struct yk_listing {
    bool is_folder, has_playlist, is_off_hours;
    struct yk_failure damage; /* of the playlist file, or YK_FAULT_NONE */
    struct yk_listing_entry *entries;
    size_t count;
};

const char *yk_file_label(const struct yk_file *file, const char *otherwise);
/* Natural order: ignores case, and compares numbers by value. 0 only for equal names. */
int yk_compare_names(const char *a, const char *b);
/* True if both describe the same inode with the same size and modification time. */
bool yk_same_content(const struct stat *a, const struct stat *b);
bool yk_same_file(const struct yk_file *a, const struct yk_file *b);

/* Lists the source again, and keeps what is known about unchanged files. Returns 0, or an errno
 * with an empty listing: E2BIG for too many files. */
int yk_listing_update(struct yk_listing *listing, const struct yk_broker *broker);
/* The index of the first entry that does not sort before `name`; may be the count. With a
 * playlist file, that of the entry with this name, or else the count. */
size_t yk_listing_position(const struct yk_listing *listing, const char *name);
/* NULL if the file was changed or removed. */
struct yk_listing_entry *yk_listing_find(const struct yk_listing *listing,
                                         const struct yk_file *file);
