#include "encoder/file/listing.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "encoder/file/playlist_file.h"

#define DIGITS "0123456789"
#define GROWTH 64 /* entries */

/* ---- names */

const char *yk_file_label(const struct yk_file *file, const char *otherwise)
{
    return file->label[0] != '\0' ? file->label : otherwise;
}

/* Hidden files, and what file managers, editors and downloads leave in a folder. */
static bool is_ignored(const char *name)
{
    static const char *const patterns[] = {
        ".*", "*thumbs.db", "desktop.ini", "Icon\r",    "*:Zone.Identifier", "~$*",
        "*~", "*.tmp",      "*.part",      "*.partial", "*.filepart",        "*.crdownload"};

    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        if (fnmatch(patterns[i], name, FNM_CASEFOLD) == 0) {
            return true;
        }
    }
    return false;
}

/* Advances both texts past their numbers. */
static int compare_numbers(const char **a, const char **b)
{
    const char *first = *a + strspn(*a, "0"), *second = *b + strspn(*b, "0");
    size_t first_size = strspn(first, DIGITS), second_size = strspn(second, DIGITS);

    *a = first + first_size;
    *b = second + second_size;
    return first_size != second_size ? (int)first_size - (int)second_size
                                     : memcmp(first, second, first_size);
}

/* The extension's dot sorts first, so that "menu.jpg" precedes "menu 2.jpg". */
static int weight(const char *at)
{
    return *at == '.' && strchr(at + 1, '.') == NULL ? 1 : 2 * tolower((unsigned char)*at);
}

int yk_compare_names(const char *a, const char *b)
{
    int tie = strcmp(a, b), order = 0;

    while (order == 0 && (*a != '\0' || *b != '\0')) {
        order = isdigit((unsigned char)*a) && isdigit((unsigned char)*b)
                    ? compare_numbers(&a, &b)
                    : weight(a++) - weight(b++);
    }
    return order != 0 ? order : tie;
}

/* ---- entries */

static bool same_time(struct timespec a, struct timespec b)
{
    return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec;
}

bool yk_same_content(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
           same_time(a->st_mtim, b->st_mtim);
}

/* The change time also reveals new permissions, and a copy that preserves size and time. */
bool yk_same_file(const struct yk_file *a, const struct yk_file *b)
{
    return strcmp(a->name, b->name) == 0 && yk_same_content(&a->info, &b->info) &&
           same_time(a->info.st_ctim, b->info.st_ctim);
}

size_t yk_listing_position(const struct yk_listing *listing, const char *name)
{
    size_t low = 0, high = listing->count;

    if (listing->has_playlist) {
        while (low < high && strcmp(listing->entries[low].file.name, name) != 0) {
            low++;
        }
        return low;
    }
    while (low < high) {
        size_t middle = (low + high) / 2;

        if (yk_compare_names(listing->entries[middle].file.name, name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct yk_listing_entry *yk_listing_find(const struct yk_listing *listing,
                                         const struct yk_file *file)
{
    size_t at = yk_listing_position(listing, file->name);

    return at < listing->count && yk_same_file(&listing->entries[at].file, file)
               ? &listing->entries[at]
               : NULL;
}

static int compare_entries(const void *a, const void *b)
{
    const struct yk_listing_entry *first = a, *second = b;

    return yk_compare_names(first->file.name, second->file.name);
}

static int add(struct yk_listing *listing, const struct yk_file *file)
{
    if (listing->count == YK_LISTING_MAX) {
        return E2BIG;
    }
    if (listing->count % GROWTH == 0) {
        void *grown =
            reallocarray(listing->entries, listing->count + GROWTH, sizeof *listing->entries);

        if (grown == NULL) {
            return ENOMEM;
        }
        listing->entries = grown;
    }
    listing->entries[listing->count++] = (struct yk_listing_entry){.file = *file};
    return 0;
}

static int read_folder(struct yk_listing *listing, const struct yk_broker *broker)
{
    int fd = yk_broker_open(broker, "");
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    int error = folder == NULL ? errno : 0;
    const struct dirent *found;

    if (folder == NULL) {
        if (fd >= 0) {
            close(fd);
        }
        return error;
    }
    while (error == 0 && (found = readdir(folder)) != NULL) {
        struct yk_file file = {.name = ""};

        snprintf(file.name, sizeof file.name, "%s", found->d_name);
        if (!is_ignored(file.name) &&
            (fstatat(fd, file.name, &file.info, 0) != 0 || !S_ISDIR(file.info.st_mode))) {
            error = add(listing, &file);
        }
    }
    closedir(folder);
    if (listing->count > 0) {
        qsort(listing->entries, listing->count, sizeof *listing->entries, compare_entries);
    }
    return error;
}

int yk_listing_update(struct yk_listing *listing, const struct yk_broker *broker)
{
    struct yk_listing old = *listing;
    struct yk_file file = {.name = ""};
    int error = stat(broker->path, &file.info) == 0 ? 0 : errno;

    *listing = (struct yk_listing){.is_folder = S_ISDIR(file.info.st_mode)};
    if (error == 0 && !(listing->is_folder && yk_playlist_file_read(listing, broker))) {
        error = listing->is_folder ? read_folder(listing, broker) : add(listing, &file);
    }
    if (error != 0 || listing->damage.fault != YK_FAULT_NONE) {
        listing->count = 0;
    }
    for (size_t i = 0; i < old.count; i++) {
        struct yk_listing_entry *entry = yk_listing_find(listing, &old.entries[i].file);

        if (entry != NULL && entry->phase == YK_HOURS_DUE &&
            strcmp(entry->file.label, old.entries[i].file.label) == 0) {
            entry->check = old.entries[i].check;
            entry->needs_libav = old.entries[i].needs_libav;
            entry->pages = old.entries[i].pages;
            entry->failure = old.entries[i].failure;
            entry->retry_at = old.entries[i].retry_at;
        } else {
            free(old.entries[i].failure);
            free(old.entries[i].pages);
        }
    }
    free(old.entries);
    return error;
}
