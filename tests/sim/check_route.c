/* Calls of the driver (docs/protocol.md#driver), checked from the calls and their answers: a
 * consumer is active only while the driver proves it for the present call; a changed producer is
 * first announced as pending; an old route is released, and the release confirmed, before
 * another one is attached; a picture that plays is not interrupted because its producer is
 * silent, stops, restarts or has a copy; a switch that no attach follows parks, and nothing else does. */
#include <inttypes.h>
#include <string.h>

#include "sim/heard.h"

enum question { ASKED_NOTHING, ASKED_ATTACH, ASKED_DETACH };

struct record {
    enum question question;
    uint64_t generation;
    enum yk_detach_reason reason; /* of the last detach */
    bool stuck;                   /* a release has failed, and is not confirmed yet */
    bool evidence;                /* the last answer to the attach was "active" */
    bool played;                  /* the driver was active since this media was first attached */
    /* The driver holds nothing: a release was confirmed, or nothing was ever attached. */
    bool clean;
    struct yk_id producer; /* of the last attach */
    size_t media_size;
    uint8_t media[YK_FRAME_MAX]; /* the media of the last attach */
    size_t detail_size;          /* size of the evidence */
    uint8_t detail[YK_REPORT_DETAIL_MAX];
    bool detail_usable;
    enum yk_state announced;
    size_t said_size; /* size of the producer's media as last announced */
    uint8_t said[YK_FRAME_MAX];
    bool stopping;
    /* The last tick after which nothing was due: silence until then was noticed. */
    yk_time ticked;
    /* The producer that an appliance would still show; empty: none that yoke has selected. */
    struct yk_id shown;
    yk_time left_at; /* since when another producer is paired; 0: it is not */
};

static void *make(const struct world *world)
{
    return check_records(world, sizeof(struct record));
}

static void boot(void *self, struct world *world, struct agent *agent)
{
    struct record *record = (struct record *)self + agent->number;

    (void)world;
    *record = (struct record){0};
    /* After an earlier pairing the driver may still hold something from before the start. */
    record->clean = agent->role == YK_ROLE_PRODUCER || agent->disk.seen.pairing.version.n == 0;
    if (agent->role == YK_ROLE_CONSUMER) {
        record->shown = agent->disk.seen.pairing.producer;
    }
}

static struct yk_slice media_of(const struct record *record)
{
    return (struct yk_slice){record->media, record->media_size};
}

static const struct received *producer_heard(const struct world *world, const struct agent *agent)
{
    uint32_t number = world_find(world, &agent->view.pairing->producer);

    return number == UINT32_MAX ? NULL : heard_of(world, agent, number);
}

/* ---- answers of the driver */

static void see_report(struct record *record, const struct yk_input *input)
{
    struct yk_slice detail = input->as.report.detail;

    if (input->as.report.generation != record->generation) {
        return;
    }
    if (record->question == ASKED_DETACH && input->as.report.status == YK_REPORT_IDLE) {
        record->clean = true;
        record->stuck = false;
    }
    if (record->question == ASKED_DETACH && input->as.report.status == YK_REPORT_ERROR) {
        record->stuck = !record->clean;
    }
    record->evidence =
        record->question == ASKED_ATTACH && input->as.report.status == YK_REPORT_ACTIVE;
    if (!record->evidence) {
        return;
    }
    record->played = true;
    record->detail_usable = yk_utf8_valid(detail, NULL);
    record->detail_size = record->detail_usable ? yk_utf8_cut(detail, YK_REPORT_DETAIL_MAX) : 0;
    if (record->detail_size > 0) {
        memcpy(record->detail, detail.data, record->detail_size);
    }
}

/* ---- calls of the driver */

static void see_attach(struct record *record, struct world *world, const struct agent *agent,
                       const struct yk_effect *effect)
{
    struct yk_slice media = effect->as.attach.media;
    bool other = !yk_slice_equal(media, media_of(record));
    /* A USB port keeps its imports while the same source changes its list of devices. */
    bool amends = agent->role == YK_ROLE_CONSUMER && agent->kind == YK_KIND_USB &&
                  yk_id_equal(&record->producer, &agent->view.pairing->producer);

    check_that(world, record->clean || (record->question == ASKED_ATTACH && (!other || amends)),
               "teardown-first", agent,
               "attaches %" PRIu64 " before the release of what was there is confirmed",
               effect->as.attach.generation);
    check_that(world, !other || record->announced != YK_STATE_ACTIVE || agent->view.seq_left == 0,
               "pending-first", agent, "attaches other media while it is announced as active");
    if (agent->role == YK_ROLE_CONSUMER) {
        record->producer = record->shown = agent->view.pairing->producer;
        record->left_at = 0;
    }
    record->question = ASKED_ATTACH;
    record->generation = effect->as.attach.generation;
    record->evidence = record->clean = false;
    record->played = record->played && !other;
    record->media_size = media.size;
    if (media.size > 0) {
        memcpy(record->media, media.data, media.size);
    }
}

/* True when the pairing has the same producer as before and that producer's media is what plays. */
static bool plays_on(const struct record *record, const struct world *world,
                     const struct agent *agent, const struct step *step)
{
    const struct received *received = producer_heard(world, agent);

    return record->question == ASKED_ATTACH && record->played && received != NULL &&
           received->media_ann != NULL &&
           yk_id_equal(&step->pairing_before.producer, &agent->view.pairing->producer) &&
           yk_slice_equal(received->media_ann->frame.as.ann.media, media_of(record));
}

/* True when the host that the picture is from has announced it lately, and another host since. */
static bool has_twin(const struct record *record, const struct world *world,
                     const struct agent *agent, const struct step *step)
{
    const struct received *received = producer_heard(world, agent);

    return agent->kind == YK_KIND_HDMI && record->question == ASKED_ATTACH && received != NULL &&
           received->twin != NULL &&
           yk_slice_equal(received->twin->frame.as.ann.media, media_of(record)) &&
           yk_id_equal(&step->pairing_before.producer, &agent->view.pairing->producer) &&
           step->input->now <
               received->twin_at + (record->evidence ? YK_SOURCE_HOLD : YK_LISTEN_TIME) &&
           world->agent_count <= world->plan.tracked;
}

static void see_switch(struct record *record, const struct agent *agent, yk_time now)
{
    if (record->shown.size == 0 || yk_id_equal(&record->shown, &agent->view.pairing->producer)) {
        record->left_at = 0;
    } else if (record->left_at == 0) {
        record->left_at = now;
    }
}

/* The reason of the detach differs from that of the last call. */
static void see_new_reason(struct record *record, struct world *world, const struct agent *agent,
                           enum yk_detach_reason reason, yk_time now)
{
    if (reason == YK_DETACH_UNPAIR) {
        check_that(world,
                   agent->view.pairing->producer.size == 0 ||
                       (agent->kind != YK_KIND_USB && record->left_at != 0 &&
                        now >= record->left_at + YK_REPLACE_WAIT),
                   "parks-for-cause", agent, "is parked, and no switch has waited for an attach");
        record->shown = (struct yk_id){0};
        record->left_at = 0;
    } else if (reason == YK_DETACH_REPLACE && record->question == ASKED_DETACH &&
               record->reason == YK_DETACH_UNPAIR) {
        yk_id_parse(&record->shown, yk_slice_of("unknown")); /* the parking was given up */
        record->left_at = now;
    }
}

static void see_old_route(const struct record *record, struct world *world,
                          const struct agent *agent, const struct step *step)
{
    check_that(world,
               step->input->kind != YK_INPUT_TICK || record->left_at == 0 || !record->clean ||
                   step->input->now < record->left_at + YK_REPLACE_WAIT ||
                   agent->kind == YK_KIND_USB || agent->view.settings->fallback.size > 0 ||
                   record->stopping,
               "switch-leaves-the-old-source", agent, "is still on %s", record->shown.text);
}

static void see_detach(struct record *record, struct world *world, const struct agent *agent,
                       const struct step *step, const struct yk_effect *effect)
{
    enum yk_detach_reason reason = effect->as.detach.reason;

    check_that(world, agent->role == YK_ROLE_CONSUMER || reason == YK_DETACH_STOP,
               "picture-outlives", agent, "a producer lets go without being stopped");
    check_that(world, reason == YK_DETACH_STOP || !plays_on(record, world, agent, step),
               "picture-outlives", agent, "a picture that plays is torn down");
    check_that(world, reason == YK_DETACH_STOP || !has_twin(record, world, agent, step),
               "picture-outlives-a-copy", agent, "a second sender replaces a working picture");
    /* A first call may also answer a driver that claims to hold something. */
    if (record->question == ASKED_ATTACH ||
        (record->question == ASKED_NOTHING ? step->input->kind != YK_INPUT_REPORT
                                           : reason != record->reason)) {
        see_new_reason(record, world, agent, reason, step->input->now);
    }
    /* A new unpairing or a stop is another release. */
    record->stuck = record->stuck && (reason == record->reason || reason == YK_DETACH_REPLACE);
    record->reason = reason;
    record->question = ASKED_DETACH;
    record->generation = effect->as.detach.generation;
    record->evidence = record->played = record->clean = false;
}

/* ---- announcements */

static void see_consumer_active(const struct record *record, struct world *world,
                                const struct agent *agent)
{
    const struct received *received = producer_heard(world, agent);
    const struct yk_ann *ann =
        received != NULL && received->ann != NULL ? &received->ann->frame.as.ann : NULL;

    check_that(world, ann != NULL && !received->gone, "active-evidence", agent,
               "announces active and its producer is not there");
    check_that(world, record->ticked < received->at + YK_PEER_TIMEOUT, "active-evidence", agent,
               "announces active and its producer has been silent for too long");
    if (agent->kind == YK_KIND_HDMI && received->twin != NULL &&
        received->at < received->twin_at + YK_SOURCE_HOLD) {
        return; /* it keeps the picture of the other host */
    }
    check_that(world,
               ann->role == YK_ROLE_PRODUCER && ann->kind == agent->kind && ann->media.size > 0,
               "active-evidence", agent, "announces active with a producer that it cannot show");
    check_that(world, yk_slice_equal(ann->media, media_of(record)), "active-evidence", agent,
               "announces active with media that its producer does not have any more");
}

static void see_announcement(struct record *record, struct world *world, const struct agent *agent,
                             const struct yk_ann *ann)
{
    record->announced = ann->state;
    record->said_size = ann->media.size;
    if (ann->media.size > 0) {
        memcpy(record->said, ann->media.data, ann->media.size);
    }
    check_that(world, ann->state != YK_STATE_IDLE || record->clean, "idle-is-released", agent,
               "announces idle before a release is confirmed");
    check_that(world, ann->state == YK_STATE_ERROR || !record->stuck, "failed-release-is-visible",
               agent, "announces %s after a failed release", yk_state_name(ann->state));
    if (ann->state != YK_STATE_ACTIVE) {
        return;
    }
    check_that(world, record->question == ASKED_ATTACH && record->evidence, "active-evidence",
               agent, "announces active without evidence for question %" PRIu64,
               record->generation);
    if (ann->has_evidence && record->detail_usable) {
        check_that(
            world,
            yk_slice_equal(ann->evidence, (struct yk_slice){record->detail, record->detail_size}),
            "active-evidence", agent, "announces evidence that the driver did not give");
    }
    if (agent->role == YK_ROLE_CONSUMER) {
        see_consumer_active(record, world, agent);
    }
}

static void see_media(const struct record *record, struct world *world, const struct agent *agent,
                      const struct step *step)
{
    struct yk_slice said = {record->said, record->said_size};

    check_that(world,
               step->input->kind != YK_INPUT_MEDIA || record->announced == YK_STATE_NONE ||
                   agent->view.seq_left == 0 || record->stopping ||
                   yk_slice_equal(said, agent->view.options->media),
               "announces-at-once", agent, "has other media and does not say so");
}

static void see_parking(const struct record *record, struct world *world, const struct agent *agent)
{
    const struct yk_peer *source;

    if (record->reason != YK_DETACH_UNPAIR || record->question != ASKED_DETACH) {
        return;
    }
    source = yk_peers_find(agent->view.peers, &agent->view.pairing->producer);
    check_that(world,
               source == NULL || source->presence != YK_PRESENCE_LIVE ||
                   source->role != YK_ROLE_PRODUCER || source->kind != agent->kind ||
                   !source->has_media,
               "source-replaces-parking", agent, "could show its source, and waits to be parked");
}

static void step(void *self, struct world *world, struct agent *agent, const struct step *step)
{
    struct record *record = (struct record *)self + agent->number;

    if (agent->deadline > step->input->now) {
        record->ticked = step->input->now;
    }
    if (step->input->kind == YK_INPUT_REPORT) {
        see_report(record, step->input);
    }
    see_switch(record, agent, step->input->now);
    for (size_t i = 0; i < step->effects->count; i++) {
        const struct yk_effect *effect = &step->effects->list[i];

        if (effect->kind == YK_EFFECT_ATTACH) {
            see_attach(record, world, agent, effect);
        } else if (effect->kind == YK_EFFECT_DETACH) {
            see_detach(record, world, agent, step, effect);
        } else if (step->sent[i] != NULL && step->sent[i]->frame.type == YK_TYPE_ANN) {
            see_announcement(record, world, agent, &step->sent[i]->frame.as.ann);
        }
    }
    record->stopping = record->stopping || step->input->kind == YK_INPUT_STOP;
    see_media(record, world, agent, step);
    see_parking(record, world, agent);
    see_old_route(record, world, agent, step);
}

const struct checker check_route = {.rule = "route", .make = make, .boot = boot, .step = step};
