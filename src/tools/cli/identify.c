/* identify: asks screens to show their names, and lists which do (docs/protocol.md#identify). */
#include <stdlib.h>
#include <string.h>

#include "base/natural.h"
#include "cli/context.h"
#include "cli/explain.h"
#include "cli/local.h"
#include "cli/transmit.h"
#include "cli/writer.h"
#include "command/print.h"
#include "command/verbs.h"
#include "core/site/clocks.h"
#include "core/wire/identify_event.h"

#define ANSWER_LIMIT (3 * YK_SECOND) /* from the first copy; all live nodes announce themselves */

/* When the copies of the event are sent, after the first one. Screens answer once a second at most,
 * so the last one brings a second answer. */
static const yk_time copies[] = {0, 200 * YK_MS, 1200 * YK_MS};
#define COPIES (sizeof copies / sizeof *copies)

/* A screen that was named or heard. */
struct screen {
    struct yk_entry entry; /* entry.id is the screen's */
    bool is_shown;
};

struct run {
    const struct yk_options *options;
    struct yk_context *context;
    struct yk_transmitter transmitter;
    struct yk_table screens;
    size_t silent; /* of them, those that have not answered */
};

static struct screen *find_or_add(struct run *run, const struct yk_id *id)
{
    struct screen *screen = yk_table_find(&run->screens, id);

    if (screen == NULL) {
        screen = yk_table_add(&run->screens, id);
        run->silent += screen != NULL;
    }
    return screen; /* NULL: there are too many */
}

static bool is_screen(const struct yk_peer *peer)
{
    return peer->role == YK_ROLE_CONSUMER && peer->kind == YK_KIND_HDMI;
}

/* ---- which screens are meant */

/* Returns false while the command line names one that is not known by exactly that word. */
static bool knows_named(const struct run *run)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    struct yk_names found;

    for (size_t i = 0; i < run->options->word_count; i++) {
        yk_names_find_as(peers, run->options->words[i], YK_ROLE_CONSUMER, &found);
        if (found.match == YK_MATCH_NONE || found.is_inexact) {
            return false;
        }
    }
    return true;
}

/* Adds the screens that the command line names. Explains the first word that is no screen, and
 * returns false, when there is one. */
static bool add_named(struct run *run)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    char label[YK_LABEL_MAX];
    struct yk_names found;

    for (size_t i = 0; i < run->options->word_count; i++) {
        const char *word = run->options->words[i];

        yk_names_find_as(peers, word, YK_ROLE_CONSUMER, &found);
        if (found.match == YK_MATCH_NONE) {
            yk_explain_unknown(run->context, word, YK_ROLE_CONSUMER);
            return false;
        }
        if (found.match == YK_MATCH_AMBIGUOUS) {
            yk_explain_ambiguous(word, &found);
            return false;
        }
        if (!is_screen(yk_peers_find(peers, &found.nodes[0]))) {
            yk_print_error("%s is not a screen; specify a screen of kind hdmi (see yoke list)",
                           yk_label(label, peers, &found.nodes[0]));
            return false;
        }
        yk_names_warn_reused(peers, word, &found.nodes[0], YK_ROLE_CONSUMER);
        find_or_add(run, &found.nodes[0]);
    }
    return true;
}

static void learn_named(struct run *run)
{
    yk_time until = run->context->joined + (run->context->is_complete ? 0 : YK_LISTEN_TIME);

    while (!knows_named(run) && yk_now() < until) {
        yk_time next = yk_transmitter_ask(&run->transmitter, run->options->words,
                                          run->options->word_count, until);

        yk_context_listen(run->context, next, NULL, NULL);
    }
}

/* ---- asking them */

/* Sends one copy: an event for all screens, or as many events as the names need. */
static void send_copy(struct run *run)
{
    struct yk_id ids[YK_IDENTIFY_SCREENS_MAX];
    const struct screen *next =
        run->options->word_count > 0 ? yk_table_oldest(&run->screens) : NULL;
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_IDENTIFY};
    uint8_t detail[YK_FRAME_MAX];

    do {
        size_t count = 0;

        for (; next != NULL && count < YK_IDENTIFY_SCREENS_MAX;
             next = yk_table_next(&run->screens, next)) {
            ids[count++] = next->entry.id;
        }
        frame.as.evt.detail = (struct yk_slice){
            detail, yk_identify_write(ids, count, run->options->identify_seconds, detail)};
        yk_transmitter_send(&run->transmitter, &frame);
    } while (next != NULL);
}

static void received(void *owner, const struct yk_frame *frame, yk_time now)
{
    struct run *run = owner;
    struct screen *screen;

    (void)now;
    if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_IDENTIFIED &&
        !yk_clock_is_recording(frame->ts_ms, yk_wall_now())) {
        screen = find_or_add(run, &frame->origin);
        if (screen != NULL && !screen->is_shown) {
            screen->is_shown = true;
            run->silent--;
        }
    }
}

/* Adds the screens that are heard, if all were asked. */
static void add_heard(struct run *run)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    const struct yk_peer *peer = NULL;

    while (run->options->word_count == 0 && (peer = yk_peers_next_live(peers, peer)) != NULL) {
        if (is_screen(peer)) {
            find_or_add(run, &peer->entry.id);
        }
    }
}

/* True when every screen that was asked has answered, and no other can be there. */
static bool is_done(struct run *run)
{
    bool knows_all = run->options->word_count > 0 || run->context->is_complete ||
                     yk_now() >= run->context->joined + YK_LISTEN_TIME;

    add_heard(run);
    return knows_all && run->screens.count > 0 && run->silent == 0;
}

static void ask(struct run *run)
{
    yk_time start = yk_now(), end = start + ANSWER_LIMIT;
    size_t sent = 0;

    while (yk_now() < end && !(sent > 0 && is_done(run))) {
        if (sent < COPIES && yk_now() >= start + copies[sent]) {
            send_copy(run);
            sent++;
        }
        yk_context_listen(run->context, sent < COPIES ? start + copies[sent] : end, run, received);
    }
    while (sent++ < COPIES) {
        send_copy(run); /* for screens that are not heard here */
    }
}

/* ---- the result */

static int by_id(const void *a, const void *b)
{
    const struct screen *const *left = a, *const *right = b;

    return yk_natural_compare((*left)->entry.id.text, (*right)->entry.id.text);
}

static bool print_screens(struct run *run, struct yk_refusal *why)
{
    const struct screen **list = yk_new((run->screens.count + 1) * sizeof *list, why);
    const struct screen *screen = yk_table_oldest(&run->screens);
    size_t count = 0;

    if (list == NULL) {
        return false;
    }
    for (; screen != NULL; screen = yk_table_next(&run->screens, screen)) {
        list[count++] = screen;
    }
    qsort(list, count, sizeof *list, by_id);
    for (size_t i = 0; i < count; i++) {
        yk_writer(run->options->json)
            ->screen(stdout, &run->context->observer->site.peers, &list[i]->entry.id,
                     list[i]->is_shown);
    }
    fflush(stdout); /* so that it appears before the explanation on a terminal */
    free(list);
    return true;
}

static size_t count_unshown(const struct run *run, enum yk_unshown reason)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    const struct screen *screen = yk_table_oldest(&run->screens);
    size_t count = 0;

    for (; screen != NULL; screen = yk_table_next(&run->screens, screen)) {
        count +=
            !screen->is_shown && yk_unshown_of(yk_peers_find(peers, &screen->entry.id)) == reason;
    }
    return count;
}

/* Prints why not every screen shows its name. */
static void explain(const struct run *run)
{
    static const char *const reasons[] = {
        [YK_UNSHOWN_UNKNOWN] = "did not respond: they are offline, have no TV, have neither a "
                               "working built-in player nor a Just Add Power receiver, or have a "
                               "clock offset of more than an hour; see yoke list",
        [YK_UNSHOWN_OFFLINE] = "did not show the name: the receiver is offline; see yoke list",
        [YK_UNSHOWN_NO_BROWSER] = "did not show the name: the browser is closed or hidden",
        [YK_UNSHOWN_NO_OUTPUT] = "did not show the name: no working player or no TV; see yoke list",
        [YK_UNSHOWN_UNSUPPORTED] =
            "did not show the name: the switcher or receiver cannot show text"};

    if (run->transmitter.error != 0) {
        yk_context_explain_send_error(run->context, run->transmitter.error);
        return;
    }
    if (run->screens.count == 0) {
        yk_print_error("no screens found");
        yk_context_explain_silence(run->context);
    }
    for (enum yk_unshown reason = 0; reason < sizeof reasons / sizeof *reasons; reason++) {
        size_t count = count_unshown(run, reason);

        if (count > 0) {
            yk_print_error("%zu of %u screen%s %s", count, run->screens.count,
                           run->screens.count == 1 ? "" : "s", reasons[reason]);
        }
    }
}

static int identify(struct run *run, struct yk_refusal *why)
{
    struct yk_local local = {.agents = 0};

    for (size_t i = 0; i < run->options->word_count; i++) {
        if (!yk_names_check(run->options->words[i], why)) {
            return (int)why->exit;
        }
    }
    run->context = yk_context_open(run->options, why);
    if (run->context == NULL || !yk_transmitter_init(&run->transmitter, run->context, why)) {
        return (int)why->exit;
    }
    yk_local_learn(&local, run->context);
    yk_local_print_isolation(&local, run->context);
    if (!yk_context_join(run->context, why)) {
        return (int)why->exit;
    }
    if (run->options->word_count > 0) {
        learn_named(run);
        if (!add_named(run)) {
            return YK_EXIT_USAGE;
        }
    }
    ask(run);
    if (!print_screens(run, why)) {
        return (int)why->exit;
    }
    if (run->screens.count > 0 && run->silent == 0) {
        return YK_EXIT_OK;
    }
    explain(run);
    yk_local_print_findings(&local, run->context);
    return YK_EXIT_UNANSWERED;
}

static int run_identify(const struct yk_options *options)
{
    struct yk_refusal why = {.exit = YK_EXIT_OK};
    struct run run = {.options = options};
    void *memory = yk_new(yk_table_memory(YK_TRACKED_DEFAULT, sizeof(struct screen)), &why);
    int status = (int)why.exit;

    if (memory != NULL) {
        yk_table_init(&run.screens, memory, YK_TRACKED_DEFAULT, sizeof(struct screen), 0);
        status = identify(&run, &why);
    }
    if (why.exit != YK_EXIT_OK) {
        yk_print_error("%s", why.text);
    }
    if (run.context != NULL) {
        yk_context_close(run.context);
    }
    free(memory);
    return status;
}

const struct yk_verb yk_verb_identify = {
    .name = "identify",
    .words = "[SCREEN...]",
    .word_values = {YK_VALUE_CONSUMER},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_SITE | YK_TAKES_JSON | YK_TAKES_IDENTIFY,
    .summary = "show each screen's name on its display",
    .about = "Displays each SCREEN's name over its video for one minute, and lists the screens\n"
             "that responded. SCREEN is a node ID or a unique display name. Without arguments,\n"
             "all screens are identified. Pairings are not changed.\n",
    .exit_statuses =
        "  0   all selected screens show their names\n"
        "  64  invalid command line, or a SCREEN was not found or is not a screen\n"
        "  69  a screen did not respond or cannot show text, or no screens were found\n"
        "  70  internal error, or cannot write to standard output\n"
        "  77  a configuration or key file has unsafe permissions or ownership\n"
        "  78  configuration, key or network error\n",
    .run = run_identify,
};
