/* set: changes or shows the settings of screens (docs/operate/settings.md). */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/control/set.h"
#include "cli/explain.h"
#include "cli/local.h"
#include "cli/message_text.h"
#include "cli/screens.h"
#include "cli/set_print.h"
#include "cli/set_words.h"
#include "cli/transmit.h"
#include "command/place.h"
#include "command/print.h"
#include "command/verbs.h"
#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/location.h"

struct run {
    const struct yk_options *options;
    struct yk_set_words words;
    struct yk_context *context;
    const struct yk_peers *peers;
    struct yk_transmitter transmitter;
    struct yk_local local;
    struct yk_screens screens;
    size_t count;
    struct yk_set_request requests[YK_SCREENS_MAX];
};

/* ---- which nodes are meant */

static enum yk_role role_of(const struct run *run)
{
    return (run->words.keys & YK_SOURCE_SETTINGS) != 0 ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER;
}

static bool is_certain(const struct yk_peers *peers, const char *word, enum yk_role role)
{
    struct yk_names found;

    yk_names_find_as(peers, word, role, &found);
    return found.match == YK_MATCH_ID;
}

/* False while a node that has not been heard yet could change what the command line means. */
static bool knows_enough(const struct run *run)
{
    for (size_t i = 0; i < run->words.node_count; i++) {
        if (!is_certain(run->peers, run->words.nodes[i], role_of(run))) {
            return false;
        }
    }
    return run->words.values.name[0] == '\0' &&
           (run->words.fallback == NULL ||
            is_certain(run->peers, run->words.fallback, YK_ROLE_PRODUCER));
}

static void learn(struct run *run)
{
    yk_time until = run->context->joined + (run->context->is_complete ? 0 : YK_LISTEN_TIME);

    while (!knows_enough(run) && yk_now() < until) {
        yk_time next =
            yk_transmitter_ask(&run->transmitter, run->words.nodes, run->words.node_count, until);

        yk_context_listen(run->context, next, NULL, NULL);
    }
}

/* A source has a name too, so it hides a screen's alias only for that. */
static void find_target(const struct run *run, const char *word, struct yk_names *found)
{
    bool needs_screen = (run->words.keys & ~YK_SETTING_BIT(YK_SETTING_NAME)) != 0;

    yk_names_find_as(run->peers, word, role_of(run), found);
    if (role_of(run) == YK_ROLE_PRODUCER || (needs_screen && found->is_alias)) {
        return;
    }
    yk_names_find_screen_or_source(run->peers, word, found);
    if (found->match == YK_MATCH_NAME &&
        yk_peers_find(run->peers, &found->nodes[0])->role != YK_ROLE_CONSUMER) {
        yk_names_warn_reused(run->peers, word, &found->nodes[0], YK_ROLE_CONSUMER);
    }
}

/* Prints the reason and returns false when `word` does not name exactly one node. A valid ID that
 * is not known counts only if `may_be_unknown`. */
static bool find_node(struct run *run, const char *word, enum yk_role role, bool may_be_unknown,
                      struct yk_id *id)
{
    struct yk_names found;

    if (role == YK_ROLE_CONSUMER) {
        find_target(run, word, &found);
    } else {
        yk_names_find_as(run->peers, word, role, &found);
    }
    if (found.match == YK_MATCH_AMBIGUOUS) {
        yk_explain_ambiguous(word, &found);
        return false;
    }
    if (found.match != YK_MATCH_NONE) {
        *id = found.nodes[0];
        yk_names_warn_reused(run->peers, word, id, YK_ROLE_NONE);
    } else if (!may_be_unknown || !yk_id_parse(id, yk_slice_of(word))) {
        yk_explain_unknown(run->context, word, role);
        return false;
    }
    return true;
}

/* Fills in the nodes of the requests, each node once. */
static bool find_nodes(struct run *run)
{
    for (size_t i = 0; i < run->screens.count; i++) {
        struct yk_id *id = &run->requests[run->count].node;
        size_t first = 0;

        if (!find_node(run, run->screens.words[i], YK_ROLE_CONSUMER, run->words.keys != 0, id)) {
            return false;
        }
        while (!yk_id_equal(&run->requests[first].node, id)) {
            first++;
        }
        run->count += first == run->count;
    }
    return true;
}

/* ---- values that depend on the site */

static bool all_can_show(const struct run *run, const struct yk_peer *source)
{
    for (size_t i = 0; i < run->count; i++) {
        const struct yk_peer *screen = yk_peers_find(run->peers, &run->requests[i].node);

        if (screen != NULL && yk_setting_in(screen->traits.can, YK_SETTING_FALLBACK) &&
            !yk_can_decode(screen, source)) {
            struct yk_misfit misfit = yk_decoding_refusal(screen, source);

            yk_print_error("fallback=%s: %s cannot show it: %s; %s", source->entry.id.text,
                           screen->entry.id.text, misfit.cause,
                           misfit.remedy[0] != '\0' ? misfit.remedy : "choose another source");
            return false;
        }
        if (!yk_can_reach(source, screen)) {
            yk_print_error("fallback=%s: %s cannot show it: %s", source->entry.id.text,
                           screen->entry.id.text, yk_reach_refusal(yk_formats_of(source)));
            return false;
        }
    }
    return true;
}

static bool find_fallback(struct run *run)
{
    struct yk_settings *values = &run->words.values;
    const struct yk_peer *source;
    char label[YK_LABEL_MAX];

    if (!find_node(run, run->words.fallback, YK_ROLE_PRODUCER, false, &values->fallback)) {
        return false;
    }
    values->has_value |= YK_SETTING_BIT(YK_SETTING_FALLBACK);
    source = yk_peers_find(run->peers, &values->fallback);
    if (source->role != YK_ROLE_PRODUCER || source->kind != YK_KIND_HDMI) {
        yk_print_error("fallback: %s is not a video source; see yoke list",
                       yk_label(label, run->peers, &values->fallback));
        return false;
    }
    return all_can_show(run, source);
}

/* Two nodes of one role with the same name could no longer be addressed by it. */
static bool check_name(const struct run *run, struct yk_refusal *why)
{
    const struct yk_peer *node = yk_peers_find(run->peers, &run->requests[0].node);
    enum yk_role role = node != NULL ? node->role : YK_ROLE_CONSUMER;
    const char *name = run->words.values.name;
    struct yk_names found;

    if (run->count > 1) {
        return yk_refuse(why, YK_EXIT_USAGE, "name=%s: %zu nodes are selected; name one at a time",
                         name, run->count);
    }
    yk_names_find_as(run->peers, name, role, &found);
    for (size_t i = 0; !found.is_alias && i < found.count && i < YK_NAMES_LISTED_MAX; i++) {
        const struct yk_peer *other = yk_peers_find(run->peers, &found.nodes[i]);

        if (other != node && other->role == role && other->presence == YK_PRESENCE_LIVE) {
            return yk_refuse(why, YK_EXIT_USAGE, "name=%s: already used by %s; choose another name",
                             name, other->entry.id.text);
        }
    }
    yk_names_warn_reused(run->peers, name, &run->requests[0].node, role);
    return true;
}

/* ---- sending */

/* Returns when the next step is needed; YK_TIME_NEVER when all requests have ended. */
static yk_time step_all(struct run *run)
{
    yk_time next = YK_TIME_NEVER, now = yk_now();

    for (size_t i = 0; i < run->count; i++) {
        struct yk_set_request *request = &run->requests[i];
        yk_time due;

        if (request->outcome == YK_SET_RUNNING &&
            yk_set_request_step(request, yk_peers_find(run->peers, &request->node), now)) {
            yk_transmitter_send_settings(&run->transmitter, &request->node, &request->settings);
        }
        due = yk_set_request_deadline(request);
        next = due < next ? due : next;
    }
    return next;
}

static int send_all(struct run *run)
{
    int64_t unix_ms = yk_wall_now() / (int64_t)YK_MS;
    yk_time now = yk_now(), next;

    if (run->words.message.message.text[0] != '\0') {
        struct yk_message message = yk_message_here(&run->words.message, unix_ms);

        yk_settings_set_message(&run->words.values, &message);
    }
    for (size_t i = 0; i < run->count; i++) {
        struct yk_set_request *request = &run->requests[i];
        struct yk_id node = request->node;

        yk_set_request_start(request, &node, yk_peers_find(run->peers, &node), &run->words.values,
                             run->words.keys, unix_ms);
        request->offline_until = now + YK_SET_OFFLINE_TIME;
        request->until =
            now + (role_of(run) == YK_ROLE_PRODUCER && run->options->timeout == YK_TIMEOUT_DEFAULT
                       ? YK_TUNE_WAIT
                       : run->options->timeout);
    }
    while ((next = step_all(run)) != YK_TIME_NEVER) {
        yk_context_listen(run->context, next, NULL, NULL);
    }
    return yk_set_print_results(run->context, run->requests, run->count, run->transmitter.error,
                                run->options->json);
}

static int show_all(const struct run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        yk_set_print_settings(run->peers, yk_peers_find(run->peers, &run->requests[i].node),
                              run->options->json);
    }
    return YK_EXIT_OK;
}

/* A failure that leaves `why` alone has been printed already. */
static int set(struct run *run, struct yk_refusal *why)
{
    const struct yk_set_words *words = &run->words;

    run->peers = &run->context->observer->site.peers;
    if (!yk_transmitter_init(&run->transmitter, run->context, why)) {
        return (int)why->exit;
    }
    yk_local_learn(&run->local, run->context);
    yk_local_print_isolation(&run->local, run->context);
    if (!yk_context_join(run->context, why)) {
        return (int)why->exit;
    }
    learn(run);
    if ((words->node_count > 1 &&
         !yk_screens_check_quotes(run->peers, words->nodes, words->node_count, why)) ||
        !yk_screens_find(&run->screens, run->peers, words->nodes, words->node_count, YK_KIND_HDMI,
                         why)) {
        return (int)why->exit;
    }
    if (!find_nodes(run) || (words->fallback != NULL && !find_fallback(run)) ||
        (words->values.name[0] != '\0' && !check_name(run, why))) {
        return YK_EXIT_USAGE;
    }
    return words->keys != 0 ? send_all(run) : show_all(run);
}

/* True for a user who was given no key and cannot read this host's, on a host with control. */
static bool needs_control(const struct yk_options *options)
{
    struct yk_options quiet = *options;
    struct yk_access site;
    struct yk_refusal why;
    bool has_key;

    if (geteuid() == 0 || options->config != NULL || options->network_option != NULL ||
        (access(YK_CONTROL_SOCKET, F_OK) != 0 && errno != EACCES)) {
        return false;
    }
    quiet.may_lack_key = true;
    has_key = yk_access_read(&site, &quiet, &why) && !site.open;
    yk_auth_fini(&site.auth);
    return !has_key;
}

static int run_words(struct run *run, struct yk_refusal *why)
{
    int status;

    if (needs_control(run->options)) {
        return yk_control_set(&run->words, run->options);
    }
    run->context = yk_context_open(run->options, why);
    if (run->context == NULL) {
        return (int)why->exit;
    }
    status = set(run, why);
    yk_context_close(run->context);
    return status;
}

static int run_set(const struct yk_options *options)
{
    struct yk_refusal why = {.exit = YK_EXIT_OK};
    struct run *run = yk_new(sizeof *run, &why);
    int status = YK_EXIT_OK;

    if (run != NULL && yk_set_words_read(&run->words, options->words, options->word_count, &why)) {
        run->options = options;
        status = run_words(run, &why);
    }
    if (why.exit != YK_EXIT_OK) {
        yk_print_error("%s", why.text);
        status = (int)why.exit;
    }
    free(run);
    return status;
}

const struct yk_verb yk_verb_set = {
    .name = "set",
    .words = "SCREEN... [KEY=VALUE]",
    .word_values = {YK_VALUE_CONSUMER},
    .repeats = true,
    .takes = YK_TAKES_SITE | YK_TAKES_JSON | YK_TAKES_TIMEOUT,
    .summary = "change or show screen settings",
    .about = "Changes the settings of one or more screens, or shows them if none is given.\n"
             "SCREEN is a node ID, a unique display name, or a quoted pattern such as 'bar-*'.\n"
             "Each screen saves its settings before it confirms them. An offline screen gets\n"
             "them from the other nodes if it returns within 24 hours.\n"
             "\n"
#define YK_SETTING(KEY, name, role, values, help, ...) help
#include "core/wire/settings.def"
             "\n"
             "KEY= without a value resets a setting. A screen saves the settings that it\n"
             "supports and reports the others. If any argument is invalid, nothing is sent.\n"
             "A user who cannot read the site key goes through this host's control server.\n"
             "\n"
             "  yoke set 'bar-*' power=on volume=40 fallback=signage\n"
             "  yoke set 'bar-*' message=\"Last orders\" until=23:00\n",
    .exit_statuses = "  0   every screen saved the settings\n"
                     "  1   a setting is unsupported or superseded, or a tuner kept its channel\n"
                     "  64  invalid command line\n"
                     "  69  a screen is offline or did not confirm in time\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  75  blocked by another user's lock (only through the control server)\n"
                     "  77  a configuration or key file has unsafe permissions or ownership\n"
                     "  78  configuration, key or network error\n",
    .run = run_set,
};
