/* names.h - finds the node that a person named by its id or its human name. */
#pragma once

#include "base/refusal.h"
#include "core/site/peers.h"

#define YK_NAMES_LISTED_MAX 8 /* nodes that a message about an ambiguous name lists */

enum yk_match {
    YK_MATCH_NONE = 1,  /* no known node has this id or name */
    YK_MATCH_ID,        /* a known node's id */
    YK_MATCH_NAME,      /* the name of exactly one node, or another spelling of its id */
    YK_MATCH_AMBIGUOUS, /* the name of several */
};

struct yk_names {
    enum yk_match match;
    bool is_inexact;                         /* a node that is not known yet may match better */
    bool is_alias;                           /* the word is no node's current name, only an alias */
    size_t count;                            /* nodes of that name; 1 for an id */
    struct yk_id nodes[YK_NAMES_LISTED_MAX]; /* sorted by id; unset with YK_MATCH_NONE */
    /* Set if the word is ambiguous because it is the alias of an offline source, whose current name
     * a working source has. */
    struct yk_id replaced, replacement;
};

/* Looks `word` up and fills `found`, in this order: the exact id; among the nodes of `role`, the
 * exact name, then ids and then names that look alike (base/name.h), then aliases in the same way;
 * the exact name or alias of any node. At each step a live node is preferred to a silent one, or to
 * one whose last announcement is old (the replacement of a device keeps its name). YK_ROLE_NONE
 * stands for all roles. */
void yk_names_find_as(const struct yk_peers *peers, const char *word, enum yk_role role,
                      struct yk_names *found);
/* The same for all roles. */
void yk_names_find(const struct yk_peers *peers, const char *word, struct yk_names *found);
/* For commands that take a screen or a source. A screen is preferred, but its alias never hides the
 * current name of a source. */
void yk_names_find_screen_or_source(const struct yk_peers *peers, const char *word,
                                    struct yk_names *found);

/* Prints a warning if `word`, which now names the node `id`, is also the alias of another node of
 * this role: older scripts may mean that one. YK_ROLE_NONE: the role of `id`. */
void yk_names_warn_reused(const struct yk_peers *peers, const char *word, const struct yk_id *id,
                          enum yk_role role);

/* Finds the node of that role whose id, name or alias is most similar to `word`, and fills `id` and
 * `name` (YK_NAME_BYTES_MAX + 1 bytes) with its id and with the word that is similar.
 * Returns false when none is similar enough. */
bool yk_names_nearest(const struct yk_peers *peers, const char *word, enum yk_role role,
                      struct yk_id *id, char *name);

/* Returns false and fills `why` when `word` can be neither an id nor a name: it is empty, too long
 * or not UTF-8. */
bool yk_names_check(const char *word, struct yk_refusal *why);
