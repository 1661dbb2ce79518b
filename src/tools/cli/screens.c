#include "cli/screens.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/natural.h"
#include "base/pattern.h"
#include "base/refusal.h"

#define LISTED_MAX 10 /* screens in a message */

static bool is_name(const struct yk_peers *peers, const char *word)
{
    struct yk_names found;

    yk_names_find(peers, word, &found);
    return found.match != YK_MATCH_NONE;
}

/* An exact name wins over a pattern, except over "*". */
static bool is_pattern(const struct yk_peers *peers, const char *word)
{
    struct yk_names found;

    if (!yk_pattern_has_wildcard(word) || yk_pattern_is_all(word)) {
        return yk_pattern_has_wildcard(word);
    }
    yk_names_find_as(peers, word, YK_ROLE_CONSUMER, &found);
    return found.match == YK_MATCH_NONE;
}

/* Adds the words that follow the first one, until it is a node's name. */
static bool begins_name(const struct yk_peers *peers, const char *const *words, size_t count,
                        char name[YK_NAME_BYTES_MAX + 1])
{
    name[0] = '\0';
    for (size_t i = 0; i < count && strlen(name) + strlen(words[i]) < YK_NAME_BYTES_MAX; i++) {
        yk_append(name, YK_NAME_BYTES_MAX + 1, " ", "%s", words[i]);
        if (i > 0 && is_name(peers, name)) {
            return true;
        }
    }
    return false;
}

bool yk_screens_check_quotes(const struct yk_peers *peers, const char *const *words, size_t count,
                             struct yk_refusal *why)
{
    char name[YK_NAME_BYTES_MAX + 1];

    for (size_t i = 0; i < count; i++) {
        if (is_name(peers, words[i])) {
            continue;
        }
        if (begins_name(peers, words + i, count - i, name)) {
            return yk_refuse(why, YK_EXIT_USAGE, "%s: this name contains spaces; quote it: \"%s\"",
                             name, name);
        }
        if (access(words[i], F_OK) == 0) {
            return yk_refuse(why, YK_EXIT_USAGE,
                             "%s: matches a file but no node, so the shell probably expanded a "
                             "pattern; quote the pattern, as in 'bar-*'",
                             words[i]);
        }
    }
    return true;
}

enum yk_kind yk_screens_kind_for(const struct yk_peers *peers, const char *producer)
{
    const struct yk_peer *peer = NULL;
    struct yk_names found;

    yk_names_find_as(peers, producer, YK_ROLE_PRODUCER, &found);
    if (found.match != YK_MATCH_NONE) {
        return yk_peers_find(peers, &found.nodes[0])->kind;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (strcmp(peer->pairing.producer.text, producer) == 0) {
            return peer->kind;
        }
    }
    return YK_KIND_NONE;
}

static bool has_room(const struct yk_screens *screens, const char *word, struct yk_refusal *why)
{
    return screens->count < YK_SCREENS_MAX ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "%s: more than %d screens; switch them in several commands", word,
                     YK_SCREENS_MAX);
}

static int by_id(const void *a, const void *b)
{
    const struct yk_id *left = a, *right = b;

    return yk_natural_compare(left->text, right->text);
}

/* What a pattern is matched against: the first of these that gives a match. */
enum scope { EXACT_IDS, IDS, NAMES };

struct selector {
    const char *word;
    struct yk_pattern pattern;
    enum scope scope;
};

static bool matches(const struct yk_peer *peer, const struct selector *selector)
{
    struct yk_slice announced = yk_peer_text(peer).name;
    char name[YK_NAME_BYTES_MAX + 1];

    if (peer->role != YK_ROLE_CONSUMER) {
        return false;
    }
    if (selector->scope == EXACT_IDS) {
        return yk_pattern_matches_id(selector->word, peer->entry.id.text);
    }
    snprintf(name, sizeof name, "%.*s", (int)announced.size, (const char *)announced.data);
    return yk_pattern_matches(&selector->pattern,
                              selector->scope == IDS ? peer->entry.id.text : name);
}

/* Consumers of every kind count: a pattern for the ids of USB ports must not select screens by name. */
static void choose_scope(struct selector *selector, const struct yk_peers *peers)
{
    for (selector->scope = EXACT_IDS; selector->scope != NAMES; selector->scope++) {
        const struct yk_peer *peer = NULL;

        while ((peer = yk_peers_next(peers, peer)) != NULL) {
            if (matches(peer, selector)) {
                return;
            }
        }
    }
}

/* Adds the consumers of that kind that match; YK_KIND_NONE: of any kind. */
static bool add_matching(struct yk_screens *screens, const struct yk_peers *peers,
                         const struct selector *selector, enum yk_kind kind, struct yk_refusal *why)
{
    const char *pattern = selector->word;
    struct yk_id *first = &screens->matched[screens->matched_count];
    const struct yk_peer *peer = NULL;
    size_t count = 0;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if ((kind != YK_KIND_NONE && peer->kind != kind) || !matches(peer, selector)) {
            continue;
        }
        if (!has_room(screens, pattern, why)) {
            return false;
        }
        first[count] = peer->entry.id;
        screens->words[screens->count++] = first[count++].text;
    }
    if (count == 0) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: no known screen%s%s matches this pattern; see yoke list", pattern,
                         kind != YK_KIND_NONE ? " of kind " : "", yk_kind_name(kind));
    }
    qsort(first, count, sizeof *first, by_id);
    screens->matched_count += count;
    return true;
}

bool yk_screens_find(struct yk_screens *screens, const struct yk_peers *peers,
                     const char *const *words, size_t count, enum yk_kind kind,
                     struct yk_refusal *why)
{
    screens->count = screens->matched_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (is_pattern(peers, words[i])) {
            struct selector selector = {.word = words[i], .pattern = yk_pattern_of(words[i])};
            bool good;

            choose_scope(&selector, peers);
            good = add_matching(screens, peers, &selector, kind, why);
            yk_pattern_free(&selector.pattern);
            if (!good) {
                return false;
            }
        } else if (has_room(screens, words[i], why)) {
            screens->words[screens->count++] = words[i];
        } else {
            return false;
        }
    }
    return true;
}

bool yk_screens_check_layout(const struct yk_screens *screens, const struct yk_options *options,
                             struct yk_refusal *why)
{
    size_t needed = (size_t)options->wall_rows * options->wall_columns;
    char list[YK_REFUSAL_MAX / 2] = "";

    for (size_t i = 0; i < screens->count && i < LISTED_MAX; i++) {
        yk_append(list, sizeof list, ", ", "%s", screens->words[i]);
    }
    return screens->count == needed ||
           yk_refuse(
               why, YK_EXIT_USAGE,
               "--wall %ux%u: needs %zu screens, but %zu %s selected (%s%s); list the screens "
               "in reading order, then the source",
               options->wall_rows, options->wall_columns, needed, screens->count,
               screens->count == 1 ? "is" : "are", list,
               screens->count > LISTED_MAX ? ", ..." : "");
}
