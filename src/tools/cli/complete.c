#include "cli/complete.h"

#include <glob.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/natural.h"
#include "cli/context.h"
#include "cli/control/client.h"
#include "cli/local.h"
#include "command/print.h"
#include "config/folder.h"
#include "config/site_file.h"

#define WORDS_MAX 256 /* words of a command line; a longer one is not completed */

static bool is_named(const struct yk_options *options, const struct yk_id *id)
{
    for (size_t i = 0; i < options->word_count; i++) {
        if (strcmp(options->words[i], id->text) == 0) {
            return true;
        }
    }
    return false;
}

/* The producer is the last word: nothing follows it. */
static bool has_producer(const struct yk_options *options, const struct yk_peers *peers)
{
    for (size_t i = 0; i < options->word_count; i++) {
        const struct yk_peer *peer = NULL;
        struct yk_id id;

        if (yk_id_parse(&id, yk_slice_of(options->words[i]))) {
            peer = yk_peers_find(peers, &id);
        }
        if (peer != NULL && peer->role == YK_ROLE_PRODUCER) {
            return true;
        }
    }
    return false;
}

static int by_id(const void *a, const void *b)
{
    const struct yk_id *left = a, *right = b;

    return yk_natural_compare(left->text, right->text);
}

/* Prints those nodes that are not on the command line: only their ids, as a name may contain
 * characters that the shell interprets. */
static bool print_ids(const struct yk_options *options, const struct yk_peers *peers,
                      enum yk_role role, struct yk_refusal *why)
{
    struct yk_id *ids = yk_new((peers->table.count + 1) * sizeof *ids, why);
    const struct yk_peer *peer = NULL;
    size_t count = 0;

    if (ids == NULL) {
        return false;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if ((role == YK_ROLE_NONE || peer->role == role) && !is_named(options, &peer->entry.id)) {
            ids[count++] = peer->entry.id;
        }
    }
    qsort(ids, count, sizeof *ids, by_id);
    for (size_t i = 0; i < count; i++) {
        puts(ids[i].text);
    }
    free(ids);
    return true;
}

/* Prints the nodes that agents of this host know. YK_ROLE_NONE: of any role. */
static int print_nodes(const struct yk_options *options, enum yk_role role)
{
    struct yk_context *context;
    struct yk_refusal why;
    struct yk_local local;

    context = yk_context_open(options, &why);
    if (context == NULL) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    why.exit = YK_EXIT_OK;
    yk_local_learn(&local, context);
    if (role != YK_ROLE_NONE || !has_producer(options, &context->observer->site.peers)) {
        print_ids(options, &context->observer->site.peers, role, &why);
    }
    yk_context_close(context);
    return (int)why.exit;
}

/* Prints only names that need no quotes: an interface's name may have any character except
 * blanks, "/" and ":". */
static void print_interfaces(void)
{
    struct if_nameindex *list = if_nameindex();
    struct yk_id plain;

    if (list == NULL) {
        return;
    }
    for (size_t i = 0; list[i].if_name != NULL; i++) {
        if (yk_id_parse(&plain, yk_slice_of(list[i].if_name))) {
            puts(list[i].if_name);
        }
    }
    if_freenameindex(list);
}

static void print_own_nodes(void)
{
    glob_t found = {0};
    struct yk_id id;

    glob(YK_SITE_FOLDER "/*.json", 0, NULL, &found);
    glob(YK_APPLIANCE_FOLDER "/*.json", GLOB_APPEND, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        if (yk_config_id_of(found.gl_pathv[i], &id) && !yk_site_file_reserves(id.text) &&
            !yk_site_file_is_relay(found.gl_pathv[i])) {
            puts(id.text);
        }
    }
    globfree(&found);
}

/* The scripts quote spaces, and nothing else. */
static void print_walls(const json_t *walls)
{
    for (size_t i = 0; i < json_array_size(walls); i++) {
        const char *name = yk_client_text(json_array_get(walls, i), "name", "");

        if (name[0] != 0 && name[0] != '-' && strpbrk(name, "!\"#$&'()*:;<=>?[\\]^`{|}~") == NULL) {
            puts(name);
        }
    }
}

/* Prints what control has in one of its lists, as far as it needs no quotes. */
static void print_controlled(const char *path, const char *list)
{
    struct yk_refusal why;
    json_t *answer = yk_client_ask("GET", path, NULL, &why), *item;
    struct yk_id id;
    size_t i;

    json_array_foreach (json_object_get(answer, list), i, item) {
        if (yk_id_parse(&id, yk_slice_of(yk_client_text(item, "id", "")))) {
            puts(id.text);
        }
    }
    if (strcmp(list, "screens") == 0) {
        print_walls(json_object_get(answer, "walls"));
    }
    json_decref(answer);
}

static void print_choices(const struct yk_choice *choices)
{
    for (const struct yk_choice *at = choices; at->word != NULL; at++) {
        puts(at->word);
    }
}

static void print_options(const struct yk_verb *verb)
{
    const struct yk_option *option = NULL;

    while ((option = yk_option_next(verb, option)) != NULL) {
        printf("%s\t%s\n", option->name, option->help);
    }
}

static int print_value(const struct yk_options *options, enum yk_value value)
{
    switch (value) {
    case YK_VALUE_CONSUMER:
        return print_nodes(options, YK_ROLE_CONSUMER);
    case YK_VALUE_PRODUCER:
        return print_nodes(options, YK_ROLE_PRODUCER);
    case YK_VALUE_NODE:
        return print_nodes(options, YK_ROLE_NONE);
    case YK_VALUE_FILE:
        puts(":files");
        break;
    case YK_VALUE_INTERFACE:
        print_interfaces();
        break;
    case YK_VALUE_TEXT:
    case YK_VALUE_CHOICE:
        if (options->open != NULL && options->open->choices != NULL) {
            print_choices(options->open->choices);
        }
        break;
    case YK_VALUE_ADD_KIND:
        print_choices(yk_add_kinds);
        break;
    case YK_VALUE_SCREEN:
        print_controlled("/state", "screens");
        break;
    case YK_VALUE_SOURCE:
        print_controlled("/state", "sources");
        break;
    case YK_VALUE_SALVO:
        print_controlled("/state", options->word_count == 0 ? "salvos" : "screens");
        break;
    case YK_VALUE_ACCOUNT:
        print_controlled("/accounts", "accounts");
        break;
    case YK_VALUE_SCHEDULE:
        print_controlled("/schedules", "schedules");
        break;
    case YK_VALUE_PRESET:
        print_controlled("/state", "salvos");
        break;
    case YK_VALUE_OWN_NODE:
        print_own_nodes();
        break;
    case YK_VALUE_NONE:
        break;
    }
    return YK_EXIT_OK;
}

/* Completes the last of `words`, which begin after the verb. */
static int complete_verb(const struct yk_verb *verb, char *const *words, size_t count)
{
    const char *last = words[count - 1];
    char *before[WORDS_MAX];
    int before_count = 0;
    struct yk_options options;
    struct yk_refusal why;
    enum yk_value value;

    for (size_t i = 0; i < count - 1 && i < WORDS_MAX; i++) {
        if (strcmp(words[i], "=") != 0) { /* bash splits --config=FILE at "=" */
            before[before_count++] = words[i];
        }
    }
    if (!yk_options_read(&options, verb, before_count, before, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    value = yk_options_expect(&options, verb);
    if (value == YK_VALUE_NONE || last[0] == '-') {
        print_options(verb);
        return YK_EXIT_OK;
    }
    if (value == YK_VALUE_NODE && options.word_count > 1) {
        print_options(verb); /* the last word may be the producer */
    }
    return print_value(&options, value);
}

int yk_complete(const struct yk_verb *const *verbs, size_t verb_count, char *const *words,
                size_t count)
{
    for (size_t i = 0; i < verb_count; i++) {
        if (count > 1 && strcmp(words[0], verbs[i]->name) == 0) {
            return complete_verb(verbs[i], words + 1, count - 1);
        }
        if (count <= 1 && verbs[i]->summary != NULL) {
            printf("%s\t%s\n", verbs[i]->name, verbs[i]->summary);
        }
    }
    return YK_EXIT_OK;
}
