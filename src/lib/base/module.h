/* module.h - parts of a program that are loaded only if the configuration needs them: shared
 * objects yoke-NAME.so in the program's directory, each with one table of functions (ADR 13). */
#pragma once

#include <stddef.h>

#include "base/refusal.h"

#ifndef YK_VERSION
#error "YK_VERSION: what the program and its modules were built from"
#endif

/* The symbol that each module exports. Do not change or move these members, as programs of other
 * versions read them too. */
struct yk_module {
    const char *version;
    size_t table_size;
    const void *table;
};
#define YK_MODULE_SYMBOL "yk_module"

/* To be used once per module, outside of functions, with the variable that is its table. */
#define YK_MODULE(what)                                                         \
    extern const struct yk_module yk_module;                                    \
    __attribute__((visibility("default"))) const struct yk_module yk_module = { \
        .version = YK_VERSION, .table_size = sizeof(what), .table = &(what)}

/* Writes the path of the file `name` in this program's directory, cut to `size` bytes. False and
 * `why` when /proc is not mounted. */
_Bool yk_module_path(char *path, size_t size, const char *name, struct yk_refusal *why);

/* Loads module `name` from this program's directory and gives its table of `size` bytes. It is
 * never unloaded. NULL and `why` when the file is missing, cannot be loaded or has another
 * version. All this can happen while a package is being installed, so the exit status is one
 * that means "try again". */
const void *yk_module_table(const char *name, size_t size, struct yk_refusal *why);
/* Like yk_module_table, for the file at an absolute path. */
const void *yk_module_load(const char *path, size_t size, struct yk_refusal *why);
