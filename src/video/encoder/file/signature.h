/* signature.h - recognizes a file by its first bytes. libav finds video in anything that contains
 * pictures, and reports a valid file in a format that it lacks as it does a damaged one. */
#pragma once

#include "encoder/status.h"

enum yk_file_kind {
    YK_FILE_MEDIA, /* for libav to identify */
    YK_FILE_PDF,
    YK_FILE_HEIF, /* HEIC, or a still AVIF */
    YK_FILE_SVG,
    YK_FILE_FOREIGN /* an archive or another document, which yk_signature_explain names */
};

enum yk_file_kind yk_signature_kind(int fd);
/* True and `failure` if the file is scrambled or in a format known to be unsupported. */
bool yk_signature_explain(int fd, const char *path, struct yk_failure *failure);
