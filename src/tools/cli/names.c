#include "cli/names.h"

#include <stdlib.h>
#include <string.h>

#include "base/name.h"
#include "base/natural.h"
#include "base/nearest.h"
#include "command/print.h"
#include "core/site/clocks.h"
#include "core/wire/json.h"
#include "diagnosis/label.h"
#include "diagnosis/verdict.h"

static void list_node(struct yk_names *found, const struct yk_id *id)
{
    size_t listed = found->count < YK_NAMES_LISTED_MAX ? found->count : YK_NAMES_LISTED_MAX;
    size_t at = listed;

    while (at > 0 && yk_natural_compare(id->text, found->nodes[at - 1].text) < 0) {
        at--;
    }
    found->count++;
    if (at == YK_NAMES_LISTED_MAX) {
        return;
    }
    if (listed == YK_NAMES_LISTED_MAX) {
        listed--;
    }
    memmove(&found->nodes[at + 1], &found->nodes[at], (listed - at) * sizeof found->nodes[0]);
    found->nodes[at] = *id;
}

/* A node whose last announcement is an old one may be off: anybody can send recorded ones again. */
static bool is_there(const struct yk_peer *peer)
{
    return peer->presence == YK_PRESENCE_LIVE && !(peer->has_clock && peer->clock_ahead_ms < 0 &&
                                                   yk_clock_is_apart(peer->clock_ahead_ms));
}

enum step { EXACT_NAME, SIMILAR_ID, SIMILAR_NAME, EXACT_ALIAS, SIMILAR_ALIAS };

struct search {
    const struct yk_peers *peers;
    const char *word;
    char *key; /* the folded word */
    struct yk_names *found;
};

static bool matches(const struct search *search, const struct yk_peer *peer, enum step step)
{
    struct yk_peer_text text = yk_peer_text(peer);
    struct yk_slice announced = step >= EXACT_ALIAS ? text.alias : text.name;
    char name[YK_NAME_BYTES_MAX + 1], *key;
    bool is_equal;

    if (step >= EXACT_ALIAS && announced.size == 0) {
        return false;
    }
    if (step == EXACT_NAME || step == EXACT_ALIAS) {
        return yk_slice_equal(announced, yk_slice_of(search->word));
    }
    snprintf(name, sizeof name, "%.*s", (int)announced.size, (const char *)announced.data);
    key = yk_name_fold(step == SIMILAR_ID ? peer->entry.id.text : name);
    is_equal = key[0] != 0 && strcmp(key, search->key) == 0;
    free(key);
    return is_equal;
}

/* Lists the nodes that match at this step, and returns true when there are any. */
static bool find_step(const struct search *search, enum yk_role role, enum step step)
{
    struct yk_names *found = search->found;

    for (int there = 1; there >= 0 && found->count == 0; there--) {
        const struct yk_peer *peer = NULL;

        while ((peer = yk_peers_next(search->peers, peer)) != NULL) {
            if ((role == YK_ROLE_NONE || peer->role == role) && is_there(peer) == there &&
                matches(search, peer, step)) {
                list_node(found, &peer->entry.id);
                found->is_inexact = step != EXACT_NAME;
                found->is_alias = step >= EXACT_ALIAS;
            }
        }
    }
    return found->count > 0;
}

/* An offline node that was never renamed has the word in its file. An online node that has it there
 * too may be the replacement, or another device, so the word is ambiguous. */
static void add_rivals(const struct search *search)
{
    const struct yk_peer *holder = yk_peers_find(search->peers, &search->found->nodes[0]);
    const struct yk_peer *peer = NULL;

    if (is_there(holder) || yk_setting_in(holder->settings.has_value, YK_SETTING_NAME)) {
        return;
    }
    while ((peer = yk_peers_next(search->peers, peer)) != NULL) {
        if (peer->role == holder->role && is_there(peer) && matches(search, peer, SIMILAR_ALIAS)) {
            list_node(search->found, &peer->entry.id);
        }
    }
}

static bool is_working(const struct yk_peer *peer)
{
    return is_there(peer) && !yk_is_offline(peer);
}

/* A replacement gets the name of the old source, but not its alias, which would move the screens
 * back. Screens are exempt, because those in different rooms may share a name. */
static void add_replacements(const struct search *search)
{
    struct yk_names *found = search->found;
    const struct yk_peer *holder = yk_peers_find(search->peers, &found->nodes[0]), *peer = NULL;

    if (found->count > 1 || holder->role != YK_ROLE_PRODUCER || is_working(holder)) {
        return;
    }
    while ((peer = yk_peers_next(search->peers, peer)) != NULL) {
        if (peer->role == holder->role && is_working(peer) &&
            yk_slice_equal(yk_peer_text(peer).name, yk_peer_text(holder).name)) {
            found->replaced = holder->entry.id;
            found->replacement = peer->entry.id;
            list_node(found, &peer->entry.id);
        }
    }
}

static bool find_by_name(const struct search *search, enum yk_role role)
{
    if (find_step(search, role, EXACT_NAME) || find_step(search, role, SIMILAR_ID) ||
        find_step(search, role, SIMILAR_NAME)) {
        add_rivals(search);
        return true;
    }
    if (find_step(search, role, EXACT_ALIAS) || find_step(search, role, SIMILAR_ALIAS)) {
        add_replacements(search);
        return true;
    }
    return find_step(search, YK_ROLE_NONE, EXACT_NAME) ||
           find_step(search, YK_ROLE_NONE, EXACT_ALIAS);
}

void yk_names_find_as(const struct yk_peers *peers, const char *word, enum yk_role role,
                      struct yk_names *found)
{
    struct search search = {.peers = peers, .word = word, .found = found};
    struct yk_id id;

    memset(found, 0, sizeof *found);
    found->match = YK_MATCH_NONE;
    if (yk_id_parse(&id, yk_slice_of(word)) && yk_peers_find(peers, &id) != NULL) {
        found->match = YK_MATCH_ID;
        list_node(found, &id);
        return;
    }
    search.key = yk_name_fold(word);
    if (find_by_name(&search, role)) {
        found->match = found->count == 1 ? YK_MATCH_NAME : YK_MATCH_AMBIGUOUS;
    }
    free(search.key);
}

void yk_names_find(const struct yk_peers *peers, const char *word, struct yk_names *found)
{
    yk_names_find_as(peers, word, YK_ROLE_NONE, found);
}

void yk_names_find_screen_or_source(const struct yk_peers *peers, const char *word,
                                    struct yk_names *found)
{
    struct yk_names any;

    yk_names_find_as(peers, word, YK_ROLE_CONSUMER, found);
    if (found->match != YK_MATCH_NONE && !found->is_alias) {
        return;
    }
    yk_names_find(peers, word, &any);
    if (found->match == YK_MATCH_NONE || !any.is_alias) {
        *found = any;
    }
}

void yk_names_warn_reused(const struct yk_peers *peers, const char *word, const struct yk_id *id,
                          enum yk_role role)
{
    const struct yk_peer *named = yk_peers_find(peers, id), *peer = NULL;
    struct search search = {.peers = peers, .word = word};
    char label[YK_LABEL_MAX];

    if (id->size == 0 || strcmp(word, id->text) == 0) {
        return;
    }
    role = role == YK_ROLE_NONE && named != NULL ? named->role : role;
    search.key = yk_name_fold(word);
    while ((peer = yk_peers_next_live(peers, peer)) != NULL) {
        if (peer != named && peer->role == role && matches(&search, peer, SIMILAR_ALIAS)) {
            yk_print_error("warning: \"%s\" means %s, but is also the name in the file of %s; "
                           "change it there, and check the scripts that use it",
                           word, id->text, yk_label(label, peers, &peer->entry.id));
            break;
        }
    }
    free(search.key);
}

bool yk_names_nearest(const struct yk_peers *peers, const char *word, enum yk_role role,
                      struct yk_id *id, char *name)
{
    const struct yk_peer *peer = NULL;
    char encoded[YK_NAME_BYTES_MAX + 1], alias[YK_NAME_BYTES_MAX + 1];
    struct yk_peer_text text;
    bool any = false;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        /* The best so far is first: the first of two equally similar words wins. */
        const char *known[4];
        size_t count = 0;
        const char *nearest;

        if (peer->role != role) {
            continue;
        }
        text = yk_peer_text(peer);
        yk_plain(encoded, sizeof encoded, text.name);
        if (any) {
            known[count++] = name;
        }
        known[count++] = peer->entry.id.text;
        known[count++] = encoded;
        if (text.alias.size > 0) {
            yk_plain(alias, sizeof alias, text.alias);
            known[count++] = alias;
        }
        nearest = yk_nearest(word, known, count);
        if (nearest != NULL && nearest != name) {
            any = true;
            *id = peer->entry.id;
            strcpy(name, nearest);
        }
    }
    return any;
}

bool yk_names_check(const char *word, struct yk_refusal *why)
{
    struct yk_slice text = yk_slice_of(word);
    char *key = yk_name_fold_simple(word); /* blanks and separate accents do not count */
    size_t points, key_points;
    bool is_valid = text.size > 0 && yk_utf8_valid(text, &points) &&
                    yk_utf8_valid(yk_slice_of(key), &key_points) &&
                    (points <= YK_NAME_MAX || key_points <= YK_NAME_MAX);

    free(key);
    return is_valid ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "\"%s\": not a valid node ID or name (1 to %d characters); see yoke list",
                     word, YK_NAME_MAX);
}
