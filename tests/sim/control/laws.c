#include "laws.h"

#include <inttypes.h>
#include <stdio.h>

#include "control/core/switching/goal.h"
#include "control/core/switching/switch.h"
#include "history.h"
#include "setting_laws.h"

#define EVENTS_MAX 4096 /* of one screen */

/* An intent that control has sent, or heard. */
struct event {
    struct yk_pairing pairing;
    yk_time at;
    json_int_t request, panel; /* panel 0: foreign, and `request` is the last one before it */
    json_int_t undoes;
    unsigned run;       /* of control, counted from 0 */
    bool is_lost;       /* control may have forgotten it */
    bool changes;       /* the source, and was neither undone nor lost in a crash */
    bool is_superseded; /* control has received that answer */
};

static struct screen {
    struct event events[EVENTS_MAX];
    struct yk_pairing saved[EVENTS_MAX];
    size_t event_count, saved_count;
    const char *owner;
    yk_time locked_at, locked_until;
} screens[BAR_SCREENS];

static struct {
    size_t first_call;  /* of this run of control */
    size_t followed;    /* the leader's pairing that was followed last */
    json_t *refused;    /* "REQUEST SCREEN" */
    json_t *operations; /* {AUTHOR: [screen, counter, source]} of all runs */
    json_t *sequences;  /* {ORIGIN: the last sequence number} */
    unsigned run;
} laws;

static void print_events(const struct screen *screen)
{
    for (size_t i = screen->event_count > 8 ? screen->event_count - 8 : 0; i < screen->event_count;
         i++) {
        const struct event *event = &screen->events[i];

        printf("%9.3f %-4s version %" PRIu64 " %s request %lld panel %lld undoes %lld%s\n",
               (double)event->at / 1e9, event->pairing.producer.text, event->pairing.version.n,
               event->pairing.version.author.text, event->request, event->panel % 1000,
               event->undoes, event->changes ? " changes" : "");
    }
}

static void require(bool holds, const char *law, const char *screen)
{
    if (!holds) {
        for (size_t i = 0; i < BAR_SCREENS; i++) {
            if (yk_text_is(bar.nodes[i].id, screen)) {
                print_events(&screens[i]);
            }
        }
        history_fail(law, "%s", screen);
    }
}

static void require_none(const char *broken_law, const char *screen)
{
    require(broken_law == NULL, broken_law, screen);
}

static struct screen *screen_of(const char *id)
{
    return &screens[bar_node(id) - bar.nodes];
}

static void add_event(const struct yk_intent *intent, json_int_t request, json_int_t panel,
                      json_int_t undoes)
{
    struct screen *screen = screen_of(intent->consumer.text);
    const struct event *last = &screen->events[screen->event_count - 1];
    const struct yk_pairing *shown = &bar_node(intent->consumer.text)->disk.pairing;
    bool is_new = !last->is_lost && !yk_id_equal(&last->pairing.producer, &intent->producer) &&
                  (panel == 0 || !yk_id_equal(&shown->producer, &intent->producer));

    /* The numbers of requests that a crash has lost can be used again. */
    for (struct event *old = screen->events; last->run != laws.run && old <= last; old++) {
        old->request = old->request > bar.control->last_request ? 0 : old->request;
    }
    require(screen->event_count < EVENTS_MAX, "bounded", intent->consumer.text);
    screen->events[screen->event_count++] = (struct event){{intent->producer, intent->version},
                                                           bar.now,
                                                           request,
                                                           panel,
                                                           undoes,
                                                           laws.run,
                                                           false,
                                                           undoes == 0 && is_new,
                                                           false};
}

static void on_heard(const struct yk_frame *frame)
{
    setting_laws_heard(frame);
    if (frame->type == YK_TYPE_ACK && frame->as.ack.reason == YK_REASON_SUPERSEDED) {
        struct screen *screen = screen_of(frame->origin.text);

        for (size_t i = 0; i < screen->event_count; i++) {
            screen->events[i].is_superseded |=
                yk_version_compare(&screen->events[i].pairing.version, &frame->as.ack.version) == 0;
        }
    }
    if (frame->type == YK_TYPE_INTENT && frame->as.intent.version.author.text[0] == 'o') {
        const struct screen *screen = screen_of(frame->as.intent.consumer.text);

        if (yk_version_compare(&frame->as.intent.version,
                               &screen->events[screen->event_count - 1].pairing.version) > 0) {
            add_event(&frame->as.intent, bar.control->last_request, 0, 0);
        }
    }
}

static void on_saved(const struct bar_node *node)
{
    if (node->role == YK_ROLE_CONSUMER) {
        struct screen *screen = screen_of(node->id);

        require(screen->saved_count < EVENTS_MAX, "bounded", node->id);
        screen->saved[screen->saved_count++] = node->disk.pairing;
    }
}

static void check_undo(const struct yk_switch *undo, const char *id)
{
    struct screen *screen = screen_of(id);
    size_t i = screen->event_count;
    bool stays = yk_id_equal(&screen->events[i - 1].pairing.producer,
                             &screen->events[i - 2].pairing.producer);

    while (i > 0 &&
           (screen->events[i - 1].request != undo->undoes || screen->events[i - 1].panel == 0)) {
        i--;
    }
    for (struct event *event = screen->events + i - (i > 0);
         i > 0 && event < screen->events + screen->event_count; event++) {
        require(stays || !event->changes || event->panel == undo->panel,
                "undo-takes-back-nothing-of-others", id);
        event->changes = false;
    }
    history_count(EVENT_UNDO, true);
}

/* tv-2 follows tv-1: to a source that this has saved, and to none before the last. */
static void check_follower(const struct yk_intent *intent)
{
    const struct screen *leader = screen_of("tv-1");

    while (laws.followed < leader->saved_count &&
           !yk_id_equal(&leader->saved[laws.followed].producer, &intent->producer)) {
        laws.followed++;
    }
    require(laws.followed < leader->saved_count, "a-follower-goes-where-its-leader-went",
            intent->consumer.text);
    history_count(EVENT_FOLLOWER, true);
}

static json_t *operation_of(const struct yk_intent *intent)
{
    return json_pack("[s, I, s]", intent->consumer.text, (json_int_t)intent->version.n,
                     intent->producer.text);
}

static bool is_retry(const struct yk_intent *intent)
{
    json_t *operation = operation_of(intent);
    bool is_same =
        json_equal(operation, json_object_get(laws.operations, intent->version.author.text));

    json_decref(operation);
    return is_same;
}

static bool passes_lock(const struct yk_switch_line *line, const struct screen *screen)
{
    return line != NULL && line->sent_at > screen->locked_at &&
           line->sent_at < screen->locked_until && !yk_text_is(screen->owner, line->of->account);
}

/* The first copy goes out when the request is admitted, so the routes are still those of then. */
static void check_channel(const struct yk_frame *frame)
{
    struct yk_settings values = {0};
    struct yk_id node;

    if (!yk_set_event_read(frame->as.evt.detail, &node, &values) ||
        values.stamps[YK_SETTING_TV_CHANNEL] == 0) {
        return;
    }

    const struct yk_device *source = yk_device_find(bar.control, node.text);
    const struct yk_switch_line *line = source->setting_state.lines[YK_SETTING_TV_CHANNEL];

    require(line != NULL && line->result == YK_RESULT_OPEN && !line->of->is_dry,
            "a-channel-is-sent-only-while-its-request-waits", yk_device_id(source));
    for (size_t i = 0; line->sent_at == bar.now && i < BAR_SCREENS; i++) {
        const char *id = bar.nodes[i].id;
        const struct yk_device *screen = yk_device_find(bar.control, id);

        if (screen != NULL &&
            yk_id_equal(&yk_route_goal(bar.control, screen)->source, &source->entry.id)) {
            require(yk_list_has(line->set->screens, id), "a-channel-change-names-its-screens", id);
            require(!passes_lock(line, &screens[i]), "nobody-passes-a-lock", id);
            require(!yk_text_is(line->of->account, "vera") &&
                        (!yk_text_is(line->of->account, "anna") || strncmp(id, "tv-1", 4) == 0),
                    "nobody-leaves-their-rooms", id);
        }
    }
    history_count(EVENT_CHANNEL_SENT, true);
}

/* A lock stops the requests that come after it. */
static void check_settings(const struct yk_frame *frame)
{
    struct yk_id id = {0};
    const char *broken_law = setting_laws_sent(frame, &id);

    require_none(broken_law, id.text);
    if (id.size > 0 && bar_node(id.text)->role == YK_ROLE_PRODUCER) {
        check_channel(frame);
        return;
    }
    YK_EACH_SETTING (key, id.size > 0 ? YK_SETTINGS_ALL : 0) {
        require(!passes_lock(yk_device_find(bar.control, id.text)->setting_state.lines[key],
                             screen_of(id.text)),
                "nobody-passes-a-lock", id.text);
    }
}

static void on_sent(const struct yk_frame *frame)
{
    const char *origin = frame->origin.text;

    require((json_int_t)frame->seq > yk_integer_of(laws.sequences, origin),
            "sequence-numbers-increase", origin);
    json_object_set_new(laws.sequences, origin, json_integer((json_int_t)frame->seq));
    check_settings(frame);
    if (frame->type == YK_TYPE_INTENT) {
        require(is_retry(&frame->as.intent), "a-retry-repeats-its-intent",
                frame->as.intent.consumer.text);
    }
}

static void on_intent(const struct yk_intent *intent)
{
    const char *id = intent->consumer.text;
    const struct screen *screen = screen_of(id);
    const struct yk_device *device = yk_device_find(bar.control, id);
    const struct yk_switch_line *line = device->sent;

    /* The step that repeats it may go on to send a new line, as for a follower that catches up. */
    if ((line == NULL || yk_version_compare(&intent->version, &device->asked.version) < 0) &&
        is_retry(intent)) {
        return; /* a promise of an earlier run, which was judged then */
    }
    require(json_object_get(laws.operations, intent->version.author.text) == NULL,
            "each-operation-has-a-fresh-author", id);
    json_object_set_new(laws.operations, intent->version.author.text, operation_of(intent));
    require(line != NULL && !line->of->is_dry, "what-was-refused-never-happened", id);
    require(!yk_list_has(json_object_get(laws.refused, YK_KEY_OF(line->of->request)), id),
            "what-was-refused-never-happened", id);
    require(bar.now >= screen->locked_until || yk_text_is(screen->owner, line->of->account),
            "nobody-passes-a-lock", id);
    require(!yk_text_is(line->of->account, "vera") &&
                (!yk_text_is(line->of->account, "anna") || line->is_follower ||
                 strncmp(id, "tv-1", 4) == 0),
            "nobody-leaves-their-rooms", id);
    add_event(intent, line->of->request, line->of->panel, line->of->undoes);
    if (line->is_follower) {
        check_follower(intent);
    }
    if (line->of->undoes != 0) {
        check_undo(line->of, id);
    }
}

static bool has_saved(const struct screen *screen, const struct event *event, struct yk_id source)
{
    for (size_t i = 0; i < screen->saved_count; i++) {
        if (yk_version_compare(&screen->saved[i].version, &event->pairing.version) == 0) {
            return yk_id_equal(&screen->saved[i].producer, &source);
        }
    }
    return false;
}

static void check_result(json_int_t request, const json_t *line)
{
    const char *id = yk_text_of(line, "screen"), *outcome = yk_text_of(line, "outcome");
    const struct screen *screen = screen_of(id);
    bool was_sent = false, was_saved = false, was_superseded = false;

    for (const struct event *event = screen->events; event < screen->events + screen->event_count;
         event++) {
        if (event->request == request && event->run == laws.run &&
            json_object_get(laws.operations, event->pairing.version.author.text) != NULL) {
            was_sent = true;
            was_superseded = event->is_superseded;
            was_saved =
                was_saved || has_saved(screen, event, yk_id_from(yk_text_of(line, "source")));
        }
    }
    if (strstr("saved active pending error", outcome) != NULL) {
        require(was_saved, "what-was-answered-saved-is-so", id);
        history_count(EVENT_SWITCH_SAVED, true);
    } else if (strstr("locked forbidden refused", outcome) != NULL) {
        require(!was_sent, "what-was-refused-never-happened", id);
        json_object_update_missing_new(laws.refused, json_pack("{s:[]}", YK_KEY_OF(request)));
        json_array_append_new(json_object_get(laws.refused, YK_KEY_OF(request)), json_string(id));
        history_count(EVENT_SWITCH_REFUSED, true);
    } else if (was_superseded) {
        require(yk_text_is(outcome, "superseded"), "superseded-is-an-answer", id);
    }
}

static void on_answer(uint64_t ticket, const json_t *answer)
{
    json_int_t request = yk_integer_of(answer, "request");
    const json_t *line;
    size_t i;

    json_array_foreach (request != 0 ? json_object_get(answer, "results") : NULL, i, line) {
        if (json_object_get(line, "set") == NULL) {
            check_result(request, line);
        } else {
            require_none(setting_laws_result(line), yk_text_of(line, "screen"));
            history_count(EVENT_SETTING_SAVED, yk_text_is(yk_text_of(line, "outcome"), "saved"));
        }
    }
    json_array_foreach (
        yk_text_is(yk_text_of(answer, "type"), "locks") ? json_object_get(answer, "locks") : NULL,
        i, line) {
        struct screen *screen = screen_of(yk_text_of(line, "screen"));

        screen->locked_at = bar.now;
        screen->owner = yk_text_of(line, "by");
        screen->locked_until = yk_text_is(yk_text_of(line, "outcome"), "locked")
                                   ? bar.now + 59 * YK_SECOND
                                   : 0; /* its minute began before the save */
    }
    for (const struct yk_switch *at = bar.control->switches; at != NULL; at = at->next) {
        require(at->ticket != ticket, "what-was-refused-never-happened", "a whole request");
    }
}

void laws_begin(void)
{
    static const char *const calls[] = {
        "rooms/Bar {'screens':['tv-1','tv-10']}",
        "accounts/anna {'role':'operator','rooms':['Bar']}", "accounts/marc {'role':'operator'}",
        "accounts/vera {'role':'viewer'}", "screens/tv-2 {'follows':'tv-1'}"};

    json_decref(laws.refused);
    json_decref(laws.operations);
    json_decref(laws.sequences);
    memset(&laws, 0, sizeof laws);
    setting_laws_begin();
    laws.refused = json_object();
    laws.operations = json_object();
    laws.sequences = json_object();
    for (struct screen *screen = screens; screen < screens + BAR_SCREENS; screen++) {
        screen->event_count = 1; /* it shows nothing */
        screen->saved_count = screen->locked_until = 0;
    }
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        require(yk_integer_of(bar_wait(bar_call("root PUT /%s", calls[i])), "status") == 200,
                "set-up", calls[i]);
    }
    bar.on_intent = on_intent;
    bar.on_sent = on_sent;
    bar.on_heard = on_heard;
    bar.on_saved = on_saved;
    bar.on_answer = on_answer;
}

void laws_killed(yk_time lost)
{
    laws.first_call = json_array_size(bar.answers);
    laws.run++;
    laws.followed = 0;
    json_object_clear(
        laws.refused); /* with a clock that went back, a lost request's number comes again */
    for (struct screen *screen = screens; screen < screens + BAR_SCREENS; screen++) {
        for (struct event *event = screen->events; event < screen->events + screen->event_count;
             event++) {
            event->is_lost = event->is_lost || event->at + lost >= bar.now;
            event->changes = event->changes && !event->is_lost;
        }
    }
}

void laws_end(void)
{
    const json_t *state = bar_wait(bar_call("root GET /state")), *screen;
    size_t i;

    for (i = laws.first_call; i < json_array_size(bar.answers); i++) {
        require(json_array_get(bar.answers, i) != json_null(), "each-call-is-answered", "a call");
    }
    require(json_array_size(json_object_get(state, "screens")) == BAR_SCREENS, "the-state-is-true",
            "all screens");
    json_array_foreach (json_object_get(state, "screens"), i, screen) {
        struct yk_id shows = yk_id_from(yk_text_of(screen, "shows"));

        require(yk_id_equal(&shows, &bar_node(yk_text_of(screen, "id"))->disk.pairing.producer) &&
                    yk_text_is(yk_text_of(screen, "look"), "ok") &&
                    json_object_get(screen, "asked") == json_null(),
                "the-state-is-true", yk_text_of(screen, "id"));
        require_none(setting_laws_end(screen), yk_text_of(screen, "id"));
    }
}
