/* label.h - names and other texts of nodes as C strings for people. They must be escaped before
 * they are printed (base/escape.h). */
#pragma once

#include "core/site/peers.h"

/* an id, and a name in quotes */
#define YK_LABEL_MAX (YK_ID_MAX + YK_NAME_BYTES_MAX + 4)

/* Copies a peer's text to `out` as a string and gives `out`. A zero byte becomes the symbol for it.
 * A text that is too long for `capacity` bytes is cut between two characters. */
const char *yk_plain(char *out, size_t capacity, struct yk_slice text);

/* Writes a node's id and name, like dec-1 "Room 3 left", or the id alone if there is no name. `out`
 * needs YK_LABEL_MAX bytes and is returned. */
const char *yk_label(char *out, const struct yk_peers *peers, const struct yk_id *id);

/* Writes what a screen calls a node, and returns `out`: its name, or else an ID that someone chose,
 * or else `unnamed`, such as "The source". */
const char *yk_name_of(char out[YK_NAME_BYTES_MAX + 1], const struct yk_peers *peers,
                       const struct yk_id *id, const char *unnamed);

/* What an origin or an author's ID says about its program. */
struct yk_origin_parts {
    const char *program;      /* "cli", "control" or "desk"; NULL: none of them */
    char name[YK_ID_MAX + 1]; /* of the host, or the ID of a desk's screen; may be "" */
};

/* `id` may be NULL. */
struct yk_origin_parts yk_origin_parse(const char *id);
