/* source_kind.h - the kinds of source that "driver.source" can name. */
#pragma once

#include <stdbool.h>

enum yk_source_type {
    YK_SOURCE_TEST = 1,
    YK_SOURCE_DESKTOP,
    YK_SOURCE_CAPTURE,
    YK_SOURCE_FILE,
    YK_SOURCE_NETWORK,
    YK_SOURCE_PAGE,
    YK_SOURCE_SHARE /* a Laptop source: what somebody presents from a browser */
};

struct yk_source_kind {
    const char *prefix; /* the whole name, unless a path or the rest of a URL follows */
    enum yk_source_type type;
    bool has_path;      /* of a device or file, which the sandbox must allow */
    bool is_live;       /* delivers each picture when it is due, so it needs no pacing */
    bool needs_display; /* connects to an X server, so it is opened before entering the sandbox */
    bool is_private;    /* shows somebody's own computer */
};

/* NULL when the name is unknown, or its path is not absolute. */
const struct yk_source_kind *yk_source_kind_of(const char *name);
/* True if its name is a URL, which is a secret. `kind` may be NULL. */
bool yk_source_kind_has_url(const struct yk_source_kind *kind);
/* For the URL of a known protocol that is not supported, a clause that says so; otherwise NULL. */
const char *yk_source_kind_unsupported(const char *name);
/* Returns the path inside a name of this kind; NULL when the kind has none. */
const char *yk_source_kind_path(const struct yk_source_kind *kind, const char *name);
