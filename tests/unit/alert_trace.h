/* alert_trace.h - control_trace.h for alerts: a site with a webhook, and its messages as text. */
#pragma once

#include "control/core/model/state.h"
#include "core/wire/node_event.h"
#include "schedule_trace.h"

#define MINUTE (60 * YK_SECOND)
#define POWER(screens, value)                                                                    \
    bar_wait(bar_call("root POST /switch {'screens':['" screens "'],'set':{'power':'" value "'}" \
                      "}"))
#define AFTER (10 * YK_SECOND)
#define NOTICED (YK_PEER_TIMEOUT + AFTER + 3 * YK_SECOND)
/* The messages since the last look: "EVENT CODE NODES / SCREENS". */
#define POSTED(wanted) ck_assert_str_eq(list_posts(), wanted)

static json_t *posts;
static size_t posts_seen, posts_ended;
static const char *webhook_problem;

static inline void on_post(json_t *message)
{
    ck_assert_uint_eq(json_array_size(posts), posts_ended);
    json_array_append_new(posts, json_deep_copy(message));
}

static inline void end_post(bool is_permanent)
{
    posts_ended++;
    bar_step((struct yk_control_input){
        .kind = YK_CONTROL_POSTED,
        .as.posted = {.problem = webhook_problem, .is_permanent = is_permanent}});
}

static inline void pass(yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until; bar_pass(YK_SECOND)) {
        while (posts_ended < json_array_size(posts)) {
            end_post(false);
        }
    }
}

static inline const char *list_posts(void)
{
    static char text[1024];

    for (text[0] = 0; posts_seen < json_array_size(posts); posts_seen++) {
        const json_t *message = json_array_get(posts, posts_seen);
        const json_t *alert = json_object_get(message, "alert");

        yk_append(text, sizeof text, ", ", "%s %s %s", yk_text_of(message, "event"),
                  yk_text_of(alert, "code"), trace_members(json_object_get(alert, "nodes"), "id"));
        yk_append(text, sizeof text, " / ", "%s",
                  trace_members(json_object_get(alert, "screens"), "id"));
    }
    return text;
}

static inline const char *last_text(void)
{
    return yk_text_of(json_array_get(posts, json_array_size(posts) - 1), "text");
}

/* The Bar's TVs show sat, and share a host. */
static inline void open_site(void)
{
    trace_open();
    json_decref(posts);
    posts = json_array();
    posts_seen = posts_ended = 0;
    webhook_problem = "";
    bar.on_post = on_post;
    bar.alert_after = AFTER;
    bar_node("tv-1")->host = bar_node("tv-2")->host = bar_node("tv-10")->host = 1;
    CALL(SWITCH("anna", "tv-*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    bar_pass(YK_SECOND);
    bar_control(true);
    pass(SETTLED);
}

static inline void power_tvs(bool on)
{
    bar_power("tv-1", on);
    bar_power("tv-2", on);
    bar_power("tv-10", on);
}

static inline void power_all(bool on)
{
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, on);
    }
}

static inline void pass_from(const char *utc)
{
    trace_leap(utc);
    pass(MINUTE);
}

/* Gives control an event about a node from the host 10.0.0.HOST. */
static inline void receive_event(enum yk_event event, const char *id, uint8_t host)
{
    static const struct yk_auth open_mode;
    static uint64_t seq;
    const struct yk_id node = yk_id_from(id);
    const struct yk_ann ann = {
        .role = YK_ROLE_CONSUMER, .kind = YK_KIND_HDMI, .state = YK_STATE_IDLE};
    uint8_t detail[YK_FRAME_MAX], bytes[YK_FRAME_MAX];
    const struct yk_frame frame = {
        .type = YK_TYPE_EVT,
        .origin = yk_id_from("cli-host"),
        .seq = ++seq,
        .ts_ms = yk_control_wall_ms(bar.control),
        .as.evt = {.event = event,
                   .detail = yk_node_event_write(&node, event == YK_EVENT_REMOVED ? NULL : &ann,
                                                 nullptr, detail)}};
    struct yk_slice raw = {bytes, yk_frame_encode(&frame, &open_mode, bytes)};

    bar_step((struct yk_control_input){.kind = YK_CONTROL_DATAGRAM,
                                       .as.datagram = {raw, {.ip = {10, 0, 0, host}}}});
}
