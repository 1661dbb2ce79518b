#include "control/core/calls/previews.h"

#include "control/core/access/names.h"
#include "control/core/calls/presentations.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/desks.h"
#include "control/core/model/device_status.h"

#define PROBLEMS "preview_problems"

/* Why a source may have no preview, whatever the service could do. */
enum barrier {
    NO_BARRIER,
    NOT_VIDEO,
    NOT_INSTALLED,
    SITE_OFF,
    DISABLED,
    OFFLINE,
    OTHER_NETWORK,
    APPLIANCE_OFF,
    NO_STREAM,
    PRIVATE,
    NO_PRESENTER,
    OLD_AGENT,
    FAULT
};

struct reason {
    const char *code, *text;
};

static const struct reason barriers[] = {
    [NOT_VIDEO] = {"unsupported", "USB sources have no preview"},
    [NOT_INSTALLED] = {"not-installed",
                       "the preview service is not installed; install the package yoke-preview on "
                       "the control server's host"},
    [SITE_OFF] = {"site-off", "previews are turned off in control.json"},
    [DISABLED] = {"disabled", "an admin has turned this preview off"},
    [OFFLINE] = {"offline", "the source is offline"},
    [OTHER_NETWORK] = {"other-network", "the source is in another network, and its stream does not "
                                        "reach the control server's host"},
    [APPLIANCE_OFF] = {"appliance-off", "the transmitter does not offer a preview; set "
                                        "driver.preview to true in its configuration"},
    [NO_STREAM] = {"unsupported", "the source does not announce a video stream"},
    [PRIVATE] = {"private", "the source shows a desktop; an admin can turn its preview on"},
    [NO_PRESENTER] = {"no-signal", "nobody is presenting"},
    [OLD_AGENT] = {"old-agent", "the source may be a desktop, and its agent does not say; "
                                "an admin can turn its preview on"},
    [FAULT] = {"fault", "the source is starting or has a fault"},
};

static const struct yk_peer *peer_of(const struct yk_control *control,
                                     const struct yk_device *source)
{
    return yk_peers_find(&control->observer.site.peers, &source->entry.id);
}

/* Otherwise its group, or its appliance's address, may belong to another source in this network. */
static bool is_in_reach(const struct yk_peer *source)
{
    struct yk_place place = yk_peer_place(source);

    place.is_confined |= source->stream.port == 0;
    return yk_reaches(place, YK_OWN_NETWORK);
}

/* What a live source announces decides. An agent without `can` predates the trait `private`. */
static enum barrier barrier_of_live(struct yk_control *control, const struct yk_device *source)
{
    const struct yk_peer *peer = peer_of(control, source);
    bool is_enabled = yk_flag_of(source->settings, "preview");

    if ((peer->traits.is_private || yk_is_computer(control, source)) && !is_enabled) {
        return PRIVATE;
    }
    if (yk_device_verdict(control, source).fault != YK_FAULT_NONE) {
        return FAULT;
    }
    if (yk_is_laptop(control, source) && yk_presentation_on(control, source) == NULL) {
        return NO_PRESENTER;
    }
    if (!peer->stream.is_usable) {
        return NO_STREAM;
    }
    if (!is_in_reach(peer)) {
        return OTHER_NETWORK;
    }
    if (peer->stream.port == 0 && peer->traits.preview_port == 0) {
        return APPLIANCE_OFF;
    }
    return peer->traits.can == 0 && !is_enabled ? OLD_AGENT : NO_BARRIER;
}

static enum barrier barrier_of(struct yk_control *control, const struct yk_device *source)
{
    if (source->role != YK_ROLE_PRODUCER || source->kind != YK_KIND_HDMI) {
        return NOT_VIDEO;
    }
    if (control->previews.seconds == 0) {
        return control->previews.is_off ? SITE_OFF : NOT_INSTALLED;
    }
    if (json_is_false(json_object_get(source->settings, "preview"))) {
        return DISABLED;
    }
    return yk_device_is_live(control, source) ? barrier_of_live(control, source) : OFFLINE;
}

struct yk_preview_source yk_control_preview_source(struct yk_control *control, const char *id)
{
    const struct yk_device *source = yk_device_find(control, id);
    const struct yk_peer *peer;
    const struct yk_presenting *presentation;
    json_int_t series;

    if (source == NULL || barrier_of(control, source) != NO_BARRIER) {
        return (struct yk_preview_source){0};
    }
    peer = peer_of(control, source);
    series = yk_checksum((json_int_t)(peer->state_since / 2), yk_peer_text(peer).media);
    presentation = yk_presentation_on(control, source);
    series ^= presentation != NULL ? presentation->number : 0;
    series = yk_checksum(series ^ peer->traits.preview_port, yk_slice_of(peer->traits.device));
    return (struct yk_preview_source){peer, (uint32_t)series | 1};
}

/* The code is NULL if nothing is known to be wrong. */
static struct reason reason_of(struct yk_control *control, const struct yk_device *source)
{
    const json_t *problem = yk_record(control, PROBLEMS, yk_device_id(source));
    uint32_t series = yk_control_preview_source(control, yk_device_id(source)).series;

    if (barrier_of(control, source) == OFFLINE && yk_is_awaited(control, &source->entry.id)) {
        return barriers[NO_BARRIER];
    }
    return series != 0 && yk_integer_of(problem, "series") == series
               ? (struct reason){yk_text_of(problem, "reason"), yk_text_of(problem, "text")}
               : barriers[barrier_of(control, source)];
}

json_t *yk_preview_status(struct yk_control *control, const struct yk_device *source)
{
    uint32_t series = yk_control_preview_source(control, yk_device_id(source)).series;
    struct reason reason = reason_of(control, source);
    unsigned seconds = control->previews.seconds;

    if (control->is_on_box && yk_text_is(reason.code, "no-service")) {
        reason.text =
            "the preview service does not work; if this persists, restart the control server's box";
    } else if (yk_text_is(reason.code, barriers[APPLIANCE_OFF].code) &&
               yk_box_of(control, yk_device_id(source)) != NULL) {
        reason.text = "the transmitter does not offer a preview";
    }
    return json_pack("{s:o?, s:o?, s:s?, s:s?}", "seconds",
                     seconds != 0 ? json_integer(seconds) : NULL, "series",
                     series != 0 ? json_integer(series) : NULL, "reason", reason.code, "text",
                     reason.text);
}

void yk_get_preview(struct yk_call *call)
{
    const struct yk_device *source = yk_call_device(call, call->name, YK_ROLE_PRODUCER);
    struct reason reason;
    json_t *answer;

    if (source == NULL) {
        return;
    }
    reason = reason_of(call->control, source);
    if (reason.code == NULL) {
        reason = (struct reason){"pending", "the first picture is being taken; try again shortly"};
    }
    answer = json_pack("{s:s, s:s}", "reason", reason.code, "text", reason.text);
    if (barrier_of(call->control, source) != NO_BARRIER) {
        yk_call_refuse_with(call, YK_ERROR_NO_PREVIEW, answer);
        return;
    }
    json_object_set_new(answer, "id", json_string(yk_device_id(source)));
    yk_call_answer(call, "preview", answer);
}

void yk_previews_set_service(struct yk_control *control, struct yk_preview_service service)
{
    control->previews = service;
}

void yk_previews_set_problem(struct yk_control *control, const struct yk_preview_problem *problem)
{
    json_t *problems = yk_records(control, PROBLEMS), *old = json_object_get(problems, problem->id);
    json_t *record =
        problem->reason != NULL
            ? json_pack("{s:I, s:s, s:o}", "series", (json_int_t)problem->series, "reason",
                        problem->reason, "text", yk_text_value(problem->text))
            : NULL;

    if (record != old && !json_equal(record, old)) {
        json_object_del(problems, problem->id);
        yk_object_make_room(problems, YK_PREVIEWS_MAX);
        json_object_set(problems, problem->id, record);
        yk_record_show(control, "devices", problem->id);
    }
    json_decref(record);
}
