/* pem_replacement.h - decides which files the built-in certificate and its key may replace. */
#pragma once

#include "control/pem_files.h"

#define YK_CHANGE_TO_BUILT_IN                                                           \
    "to change to the built-in certificate, remove any http.certificate and http.key, " \
    "then " YK_CERTIFICATE_REMEDY

/* Refuses files that are not yoke's to replace, and keeps the others unless yoke has made them. */
bool yk_pem_make_way(const struct yk_pem_files *files, struct yk_refusal *why);
