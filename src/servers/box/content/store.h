/* store.h - a source's folder of uploaded files. Its lists are replaced atomically, and a file
 * that none names is deleted, so a change can be interrupted anywhere. */
#pragma once

#include "base/source_label.h"
#include "box/link/request.h"
#include "media/hours.h"

#define YK_CONTENT_FILES_MAX 200
#define YK_CONTENT_STAMP_MAX 128
#define YK_CONTENT_ID_LENGTH 16
#define YK_CONTENT_PATH_SIZE 160
/* The encoder would refuse a playlist with larger values. */
#define YK_CONTENT_SECONDS_MAX 86400
#define YK_CONTENT_UNTIL_MAX 300000000000
#define YK_CONTENT_USE_APT "this box is a Debian host; update it with apt"

/* A file or an unfinished upload. */
struct yk_content_item {
    char id[YK_CONTENT_ID_LENGTH + 1];
    char name[YK_CONTENT_NAME_MAX + 1]; /* a label, never a path */
    json_int_t bytes;

    /* A file. 0 and "": not set. */
    char kind[sizeof "image"];
    struct yk_hours hours;
    json_int_t width, height, duration_ms, pages, seconds, until;
    json_int_t is_settled; /* a lost file was uploaded again, or given up */

    /* An upload. */
    char stamp[YK_CONTENT_STAMP_MAX + 1];
    json_int_t synced; /* bytes that survive a power cut */
    json_int_t writer; /* the run of the service that may trust the bytes after those */
    json_int_t size;   /* on disk; not saved */
};

struct yk_content_list {
    const char *file_name;
    bool is_missing; /* that file did not exist when the list was loaded */
    json_int_t revision;
    struct yk_zone zone; /* of the files; unknown until the control server has sent it */
    size_t count;
    struct yk_content_item items[YK_CONTENT_FILES_MAX];
};

struct yk_content_store {
    char folder[sizeof YK_CONTENT_FOLDER "/" + YK_ID_MAX];
    int fd;             /* of the folder, locked */
    bool is_for_update; /* holds one upload, which is never published: root takes it */
    struct yk_content_list files, uploads;
    struct yk_content_list lost; /* see lost.h */
    struct yk_box_reply *reply;  /* gets all errors */
};

enum yk_content_form { YK_CONTENT_PUBLISHED, YK_CONTENT_PARTIAL, YK_CONTENT_THUMBNAIL };

/* Reads one list from the file `name`. A missing file is an empty list. */
bool yk_content_load(struct yk_content_store *store, struct yk_content_list *list,
                     const char *name);
/* Writes one list with a new revision, and deletes the files that are no longer listed. */
bool yk_content_save(struct yk_content_store *store, struct yk_content_list *list);
/* The same without a new revision. */
bool yk_content_write(struct yk_content_store *store, struct yk_content_list *list);
/* Deletes the files that no list names. */
void yk_content_sweep(struct yk_content_store *store);
/* A list as it is saved. The first returns a new object, and the second needs an empty list. */
json_t *yk_content_list_write(struct yk_content_list *list);
bool yk_content_list_read(struct yk_content_list *list, const json_t *document);

struct yk_content_item *yk_content_find(struct yk_content_list *list, const char *id);
void yk_content_drop(struct yk_content_list *list, struct yk_content_item *item);
enum yk_hours_phase yk_content_phase(const struct yk_content_store *store,
                                     const struct yk_content_item *file);

/* True for the name of a published file. */
bool yk_content_is_id(const char *name);
/* Returns `out`. */
const char *yk_content_path(char out[YK_CONTENT_PATH_SIZE], const struct yk_content_store *store,
                            const struct yk_content_item *item, enum yk_content_form form);
#define YK_CONTENT_PATH(store, item, form) \
    yk_content_path((char[YK_CONTENT_PATH_SIZE]){0}, store, item, YK_CONTENT_##form)

/* True if the errno of a disk operation is 0; otherwise fails the reply. */
bool yk_content_check(const struct yk_content_store *store, int error);
/* Fails the reply because an ID is not listed. */
bool yk_content_fail_unknown(const struct yk_content_store *store);
/* Fails the reply because the list of files cannot be used. */
bool yk_content_fail_damaged(const struct yk_content_store *store);
