/* pem_files.h - replaces the files of a certificate and its key, and keeps copies of former ones.
 * Root does this at paths that another user can name and change. So each directory is opened once,
 * and what has been examined in it is what gets replaced. */
#pragma once

#include <sys/stat.h>

#include "config/config.h"
#include "control/key_pair.h"

enum yk_pem_kind { YK_PEM_CERTIFICATE, YK_PEM_PAGE_KEY, YK_PEM_AUTHORITY_KEY };

struct yk_pem_file {
    const char *path; /* for messages */
    int directory;
    char pinned[YK_PATH_MAX + 32]; /* the path through `directory` */
    bool exists, is_link, is_read;
    struct stat facts; /* if `is_read` */
    size_t size;
    char text[YK_PEM_MAX];
};

struct yk_pem_files {
    struct yk_pem_file certificate, key;
    struct yk_key_pair found; /* each is NULL if its file has none */
};

/* The files need not exist. The caller closes `files` in both cases. */
bool yk_pem_files_open(struct yk_pem_files *files, const char *path, const char *key_path,
                       struct yk_refusal *why);
void yk_pem_files_close(struct yk_pem_files *files);
/* Copies both to private files beside them, and prints where. It never replaces an earlier copy,
 * and never makes the same copy twice. */
bool yk_pem_files_keep(const struct yk_pem_files *files, struct yk_refusal *why);
/* The files are ours, whoever owns the folder. Control's group can read the page's key. */
bool yk_pem_files_write(const struct yk_pem_files *files, const struct yk_key_pair *pair,
                        enum yk_pem_kind key_kind, struct yk_refusal *why);

/* The first line of the page's key. It identifies a key whose certificate was never written. */
#define YK_PEM_KEY_MARK "# yoke created this key, and replaces it without keeping a copy.\n"
