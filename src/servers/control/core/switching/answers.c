#include "control/core/switching/answers.h"

#include <stdio.h>

#include "control/core/model/author.h"
#include "control/core/model/desks.h"
#include "control/core/model/device_status.h"
#include "control/core/model/notes.h"
#include "control/core/model/outages.h"
#include "control/core/model/tiles.h"
#include "control/core/switching/choices.h"
#include "control/core/switching/colours.h"
#include "control/core/switching/name_sync.h"
#include "control/core/switching/removal.h"
#include "control/core/switching/replacing.h"
#include "control/core/switching/route.h"
#include "control/core/switching/setting_sender.h"
#include "control/core/switching/setting_watch.h"
#include "control/core/switching/tuning.h"
#include "core/wire/node_event.h"
#include "diagnosis/decoding.h"
#include "diagnosis/desk.h"
#include "diagnosis/label.h"
#include "diagnosis/location.h"
#include "diagnosis/trouble.h"

#define NUMBER_DELAY (10 * YK_SECOND) /* what is first heard within it is numbered together */

static const struct yk_operation *find_operation(const struct yk_control *control,
                                                 const struct yk_device *screen,
                                                 const struct yk_version *version)
{
    const struct yk_operation *list[YK_OPERATIONS_MAX];
    size_t count = yk_operations_of(&control->observer.operations, &screen->entry.id, list);

    for (size_t i = 0; i < count; i++) {
        if (yk_version_compare(&list[i]->version, version) == 0 && list[i]->op != YK_OP_NONE) {
            return list[i];
        }
    }
    return NULL;
}

/* ---- a screen has a new pairing */

/* Returns the switch for a change that no call waits for. Screens that one sender changes together
 * share a row. It owns `who`. */
static struct yk_switch *switch_for_heard(struct yk_control *control,
                                          const struct yk_device *screen, json_t *who)
{
    struct yk_switch *request = control->switches;

    while (request != NULL && request->next != NULL) {
        request = request->next;
    }
    if (request == NULL || request->is_answered || yk_switch_find(request, screen) != NULL ||
        yk_switch_find_settings(request, screen) != NULL ||
        request->request < screen->position.request ||
        !yk_text_is(yk_text_of(request->row, "sender"), yk_text_of(who, "sender"))) {
        request = yk_switch_new(control, who, "switch");
        yk_switch_keep(request);
    }
    json_decref(who);
    return request;
}

static struct yk_switch_line *add_heard(struct yk_control *control, const struct yk_device *screen,
                                        const struct yk_position *wanted, json_t *who)
{
    struct yk_switch_line *line =
        yk_switch_add(switch_for_heard(control, screen, who), screen, wanted->source);

    line->wanted.tile = wanted->tile;
    yk_switch_decide(line, YK_RESULT_SAVED, NULL, NULL);
    return line;
}

static void move_to(struct yk_device *screen, struct yk_position position)
{
    if (position.talk.number == 0) { /* otherwise it has its way back */
        yk_position_follow(&position, &screen->position);
    }
    screen->position = position;
}

static void confirm_ours(struct yk_control *control, struct yk_device *screen)
{
    struct yk_asked *asked = &screen->asked;
    struct yk_switch_line *line = screen->sent;
    bool may_follow = line != NULL || control->now >= control->heard_at;

    if (line == NULL) { /* it was asked long ago, or before a restart */
        line = add_heard(control, screen, &asked->position,
                         json_pack("{s:o, s:s}", "account", yk_text_value(asked->account),
                                   "surface", "network"));
        line->of->undoes = asked->undoes;
        line->of->panel = asked->undoes != 0 ? asked->panel : asked->position.panel;
        line->wanted = asked->position;
        yk_switch_hold(&screen->sent, line);
    }
    asked->version.n = 0;
    yk_switch_note_before(line, screen);
    line->send_at = YK_TIME_NEVER;
    if (line->restores) {
        screen->position = line->wanted;
        screen->position.is_unset = false;
    } else {
        move_to(screen, line->wanted);
    }
    yk_switch_decide(line, YK_RESULT_SAVED, NULL, NULL);
    if (may_follow) {
        yk_route_follow(line);
    } else {
        screen->position.missed = screen->position.request;
    }
}

static struct yk_switch_line *log_foreign(struct yk_control *control, struct yk_device *screen,
                                          const struct yk_pairing *pairing,
                                          const struct yk_operation *operation, const char *sender)
{
    /* The address of a relay says nothing about who switched. */
    const uint8_t *ip =
        operation != NULL && operation->from.network == YK_OWN_NETWORK ? operation->from.ip : NULL;
    const struct yk_position wanted = {.source = pairing->producer,
                                       .tile = yk_tile_heard(control, screen, &pairing->version)};
    const bool is_locked = yk_lock_against(control, screen, NULL) != NULL;
    /* A desk's keyboard follows its screen, whose switch has the log entry. Without a sender, the
     * line shares its request with no other. */
    const bool is_implied =
        screen->kind == YK_KIND_USB && yk_is_desk_author(&pairing->version.author) && !is_locked;
    struct yk_switch_line *line = add_heard(
        control, screen, &wanted,
        json_pack("{s:s, s:s?, s:o?}", "surface", "network", "sender", is_implied ? NULL : sender,
                  "address",
                  ip != NULL ? json_sprintf("%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]) : NULL));

    line->of->is_implied = is_implied;
    if (is_locked) {
        json_object_set(line->of->row, "past_lock", json_true());
    }
    screen->position = yk_position_after(&screen->position, &screen->position, &wanted, line->of);
    return line;
}

/* A higher version than ours governs. One that we could not know of is no answer to the request. */
static void give_way(struct yk_control *control, struct yk_device *screen, const char *sender,
                     bool was_heard)
{
    struct yk_switch_line *line = screen->sent;

    if (line != NULL && line->result == YK_RESULT_OPEN && line->is_guessed && !was_heard &&
        line->of->undoes == 0 && yk_switch_lock(line, screen) == nullptr) {
        line->wanted.request = line->of->request;
        line->wanted.panel = line->of->panel;
        yk_choice_note(&line->wanted, line->of->panel);
        yk_position_follow(&line->wanted, &screen->position);
        yk_switch_remember(line, &screen->position);
        yk_route_author(control, screen);
    } else {
        screen->asked.version.n = 0;
        yk_route_supersede(&screen->sent, sender);
    }
}

static void confirm(struct yk_control *control, struct yk_device *screen,
                    const struct yk_pairing *pairing)
{
    const struct yk_operation *operation = find_operation(control, screen, &pairing->version);
    const char *sender = operation != NULL ? operation->sender.text : pairing->version.author.text;
    int order = yk_version_compare(&pairing->version, &screen->asked.version);
    const struct yk_switch_line *line = NULL;

    if (yk_version_compare(&pairing->version, &screen->foreign.version) >= 0) {
        screen->foreign.version.n = 0;
    }
    screen->version = pairing->version;
    screen->confirmed_at = control->now;
    yk_device_changed(control, screen);
    if (order == 0 && yk_id_equal(&pairing->producer, &screen->asked.position.source)) {
        confirm_ours(control, screen);
        return;
    }
    if (yk_author_is_ours(control, screen, &pairing->version)) { /* a line that was given up */
        move_to(screen,
                (struct yk_position){.source = pairing->producer,
                                     .tile = yk_tile_heard(control, screen, &pairing->version),
                                     .request = yk_control_next_request(control)});
        yk_choice_note(&screen->position, 0);
    } else {
        line = log_foreign(control, screen, pairing, operation, sender);
    }
    if (order >= 0) {
        give_way(control, screen, sender, operation != NULL);
    }
    /* Last, because it may switch this port again. */
    if (line != NULL && (screen->is_heard || operation != NULL)) {
        yk_route_follow(line);
    } else if (line != NULL) {
        /* Our start, because a follower that was switched in the outage too gets a later number. */
        screen->position.missed = yk_control_wall_ms(control) -
                                  (json_int_t)((control->now - control->started_at) / YK_MS);
    }
}

/* ---- acknowledgments */

static void on_ack(struct yk_control *control, struct yk_device *screen, const struct yk_ack *ack)
{
    const struct yk_operation *operation = find_operation(control, screen, &ack->version);

    if (ack->applied && operation != NULL && operation->outcome != YK_SEEN_AMBIGUOUS &&
        yk_version_compare(&ack->version, &screen->version) > 0) {
        confirm(control, screen, &(struct yk_pairing){operation->producer, ack->version});
    }
    if (!ack->applied && ack->reason != YK_REASON_SUPERSEDED &&
        yk_version_compare(&ack->version, &screen->foreign.version) == 0) {
        screen->foreign.version.n = 0;
        yk_device_changed(control, screen);
    }
    if (!ack->applied && ack->reason == YK_REASON_SUPERSEDED &&
        yk_version_compare(&ack->version, &screen->asked.version) == 0) {
        yk_route_on_superseded(control, screen);
    }
    if (!ack->applied && ack->reason != YK_REASON_SUPERSEDED &&
        yk_version_compare(&ack->version, &screen->asked.version) == 0) {
        screen->asked.version.n = 0;
        yk_device_changed(control, screen);
        if (screen->sent != NULL) {
            yk_switch_decide(
                screen->sent, YK_RESULT_REFUSED, yk_reason_name(ack->reason),
                json_sprintf("rejected by the screen: %s", yk_reason_name(ack->reason)));
            yk_switch_remember(screen->sent, NULL);
            yk_switch_hold(&screen->sent, NULL);
        }
    }
    yk_route_advance(control, screen);
}

/* ---- announcements */

/* The line that was acknowledged gets the screen's state, until that is well. */
static void note_state(struct yk_control *control, struct yk_device *screen,
                       const struct yk_peer *peer)
{
    enum yk_result result = peer->state == YK_STATE_PENDING ? YK_RESULT_PENDING : YK_RESULT_ERROR;
    struct yk_trouble trouble = {0};

    if (peer->state == (screen->position.source.size > 0 ? YK_STATE_ACTIVE : YK_STATE_IDLE) &&
        !yk_tile_is_unconfirmed(control, screen)) {
        yk_switch_decide(screen->sent, YK_RESULT_ACTIVE, NULL, NULL);
        yk_switch_hold(&screen->sent, NULL);
    } else if ((peer->state == YK_STATE_PENDING || peer->state == YK_STATE_ERROR) &&
               screen->sent->result != result && screen->sent->result != YK_RESULT_ERROR) {
        struct yk_node_verdict verdict = yk_verdict_of(&control->observer.site.peers, peer);

        if (!yk_is_awaited(control, &verdict.node)) {
            yk_control_locate(control, &verdict);
            yk_trouble_describe(&trouble, &control->observer.site, peer, &verdict, control->now);
        }
        yk_switch_decide(screen->sent, result,
                         screen->is_unplugged ? yk_fault_info(YK_FAULT_DEVICE_OFFLINE)->code : NULL,
                         yk_text_value(trouble.text));
    }
}

static void on_pairing(struct yk_control *control, struct yk_device *screen,
                       const struct yk_peer *peer)
{
    int order = yk_version_compare(&peer->pairing.version, &screen->version);
    /* Two intents shared this version, and the acknowledgment was for the one we did not hear. */
    bool is_corrected = order == 0 && screen->version.n > 0 &&
                        !yk_id_equal(&peer->pairing.producer, &screen->position.source);

    if (order > 0 || is_corrected) {
        confirm(control, screen, &peer->pairing);
    } else if (order < 0 && (screen->confirmed_at == 0 ||
                             control->now > screen->confirmed_at + YK_PEER_TIMEOUT)) {
        /* It is no late announcement: the screen has lost its state. */
        screen->last_counter =
            screen->version.n > screen->last_counter ? screen->version.n : screen->last_counter;
        screen->version = peer->pairing.version;
        move_to(screen, (struct yk_position){.source = peer->pairing.producer,
                                             .tile = yk_peer_tile(peer),
                                             .is_unset = screen->version.n == 0,
                                             .request = yk_control_next_request(control)});
        yk_switch_hold(&screen->sent, screen->asked.version.n != 0 ? screen->sent : NULL);
        yk_device_changed(control, screen);
    }
    if (yk_is_asked(control, &screen->asked) && screen->asked.is_promised) {
        yk_route_repeat(control,
                        screen); /* the agents that were to remember it may have been off too */
    } else if (order >= 0 && screen->sent != NULL && screen->asked.version.n == 0) {
        note_state(control, screen, peer);
    }
    yk_route_advance(control, screen);
}

static void note_facts(struct yk_control *control, struct yk_device *device,
                       const struct yk_peer *peer)
{
    char name[sizeof device->announced_name], alias[sizeof device->announced_alias];

    yk_plain(name, sizeof name, yk_peer_text(peer).name);
    yk_plain(alias, sizeof alias, yk_peer_text(peer).alias);
    if (device->role != peer->role || device->kind != peer->kind ||
        strcmp(name, device->announced_name) != 0 || strcmp(alias, device->announced_alias) != 0) {
        bool is_another = device->role != YK_ROLE_NONE &&
                          (device->role != peer->role || device->kind != peer->kind);

        device->role = peer->role;
        device->kind = peer->kind;
        if (is_another) { /* its id is used again; number and follows were the old device's */
            yk_record_drop(control, "settings", yk_device_id(device));
            yk_devices_index(control);
        }
        memcpy(device->announced_name, name, sizeof name);
        memcpy(device->announced_alias, alias, sizeof alias);
        control->is_ordered = false;
        yk_device_changed(control, device);
    }
    if (((device->kind == YK_KIND_HDMI && yk_integer_of(device->settings, "number") == 0) ||
         yk_lacks_colour(device)) &&
        control->number_at == YK_TIME_NEVER) {
        control->number_at = control->now + NUMBER_DELAY;
    }
}

static void note_traits(struct yk_control *control, struct yk_device *device,
                        const struct yk_peer *peer)
{
    yk_formats formats =
        peer->role == YK_ROLE_CONSUMER ? peer->traits.decodes : yk_formats_of(peer);

    if (peer->role == YK_ROLE_PRODUCER && !peer->has_media) { /* as while it has failed */
        formats = device->formats;
    }
    yk_outages_note_place(control, device, peer);
    if (!device->has_traits || formats != device->formats ||
        !yk_traits_equal(&device->traits, &peer->traits)) {
        device->has_traits = true;
        device->traits = peer->traits;
        device->formats = formats;
        yk_device_changed(control, device);
    }
}

/* An agent that tries its appliance again is pending, which says nothing new. */
static void note_appliance(struct yk_device *device, const struct yk_peer *peer)
{
    bool is_unplugged = yk_faults_has(yk_faults_of(peer), YK_FAULT_DEVICE_OFFLINE) ||
                        (device->is_unplugged && peer->state == YK_STATE_PENDING);

    if (!device->is_heard || (!is_unplugged && peer->state != YK_STATE_PENDING)) {
        device->played = peer->pairing.producer;
    }
    device->own_faults = yk_faults_merge(
        yk_faults_in(yk_faults_of(peer), YK_IS_NO_PLAYER | YK_IS_UNCOMMANDED),
        peer->state == YK_STATE_PENDING ? yk_faults_in(device->own_faults, YK_IS_OF_DEVICE)
                                        : YK_NO_FAULTS);
    device->is_unplugged = is_unplugged;
}

static json_t *who_set(const struct yk_setting_state *state)
{
    return json_pack("{s:s, s:s}", "surface", "network", "sender",
                     state->sender.size > 0 ? state->sender.text : "unknown");
}

/* Settings that were changed past control are logged, as such switches are. `name` is the one that
 * the device had before this announcement; "": it was not known. `before` has its traits from then.
 * It cannot have accepted settings that it did not offer, but announces their old values when it
 * offers them again, as the agent of a receiver does after each restart. */
static void note_settings(struct yk_control *control, struct yk_device *device,
                          const struct yk_peer *peer, const char *name,
                          const struct yk_traits *before)
{
    const struct yk_setting_state *state = &device->setting_state;
    struct yk_settings earlier = state->confirmed;
    yk_setting_set keys = yk_settings_announced(control, device, peer);
    bool is_known = name[0] != 0;
    struct yk_switch_line *line;

    yk_name_sync(control, device);
    if (is_known && yk_setting_in(keys, YK_SETTING_NAME) &&
        !yk_text_is(name, yk_device_name(device))) {
        yk_name_log(control, device, who_set(state), name);
    }
    keys &= yk_line_settings_of(device->role) & before->can;
    if (keys == 0 || !is_known) {
        return;
    }
    yk_settings_set_channel(&earlier, before->tuned.channel);
    line = yk_switch_add_settings(switch_for_heard(control, device, who_set(state)), device);
    *line->set = (struct yk_line_settings){
        .values = state->confirmed, .earlier = earlier, .keys = keys, .has_earlier = true};
    YK_EACH_SETTING (key, keys) {
        device->setting_state.origins[key].request = line->of->request;
    }
    if (yk_is_tuning(line) ? yk_tuning_list_screens(line, NULL) != NULL
                           : yk_lock_against(control, device, NULL) != NULL) {
        json_object_set(line->of->row, "past_lock", json_true());
    }
    yk_switch_decide(line, YK_RESULT_SAVED, NULL, NULL);
    yk_settings_watch(control, device, keys, line);
    yk_settings_review_channel(control, device, peer);
}

void yk_answers_announced(struct yk_control *control, const struct yk_peer *peer)
{
    struct yk_device *device = yk_table_find(&control->devices, &peer->entry.id);
    char name[YK_NAME_BYTES_MAX + 1] = "";
    struct yk_traits before = {0};
    bool has_successor = device == NULL && yk_has_successor(control, peer->entry.id.text);

    if (device != NULL && device->has_traits) {
        before = device->traits;
        yk_append(name, sizeof name, "", "%s", yk_device_name(device));
    }
    if (device == NULL) {
        if (yk_stays_replaced(control, peer) ||
            (device = yk_device_add(control, &peer->entry.id)) == NULL) {
            return;
        }
        device->version = peer->pairing.version;
        device->position.source = peer->pairing.producer;
        device->position.is_unset = device->version.n == 0;
    }
    yk_removal_announced(control, device, peer);
    note_facts(control, device, peer);
    note_traits(control, device, peer);
    note_appliance(device, peer);
    if (device->role == YK_ROLE_CONSUMER) {
        on_pairing(control, device, peer);
        yk_route_catch_up(control, device);
    }
    note_settings(control, device, peer, name, &before);
    yk_tile_review(control, device, peer);
    if (has_successor) { /* it still announces the name and the tile that it has handed over */
        yk_name_yield(control, device);
        yk_tile_drop(control, device);
    }
    if (!device->is_heard) {
        device->is_heard = true;
        yk_desk_show_computer(control, device);
        yk_device_heard_change(control, &peer->entry.id);
    }
}

/* Most announcements repeat the one before, and change no view. */
static void on_announcement(struct yk_control *control, const struct yk_peer *peer)
{
    const struct yk_decoder *decoder = &control->observer.site.receiver.decoder;
    json_int_t checksum = yk_checksum(peer->source.is_two | peer->lacks_stream << 1,
                                      yk_json_encoded(&decoder->json, decoder->body_token));
    struct yk_device *device = NULL;

    yk_answers_announced(control, peer);
    device = yk_table_find(&control->devices, &peer->entry.id);
    if (device != NULL && device->announced != checksum) {
        device->announced = checksum;
        yk_device_heard_change(control, &peer->entry.id);
    }
}

/* ---- intents of others */

/* From now on undo leaves the screen alone, even while it is off. */
static void on_intent(struct yk_control *control, const struct yk_intent *intent)
{
    struct yk_device *screen = yk_table_find(&control->devices, &intent->consumer);
    const struct yk_version *version = &intent->version;

    if (screen != NULL && !yk_author_is_ours(control, screen, version) &&
        yk_version_compare(version, &screen->version) > 0 &&
        yk_version_compare(version, &screen->asked.version) > 0 &&
        yk_version_compare(version, &screen->foreign.version) > 0) {
        yk_route_expect_foreign(control, screen, version, intent->producer);
        yk_route_advance(control, screen);
    }
}

static void note_other_control(struct yk_control *control, const struct yk_frame *frame,
                               struct yk_address from)
{
    const struct yk_device *screen = yk_table_find(&control->devices, &frame->as.intent.consumer);
    char text[YK_REFUSAL_MAX];

    if (strncmp(frame->origin.text, "control-", strlen("control-")) == 0 &&
        !yk_id_equal(&frame->origin, &control->observer.site.self) &&
        !yk_author_is_ours(control, screen, &frame->as.intent.version)) {
        snprintf(text, sizeof text, "another control server is switching screens: %s at %s",
                 frame->origin.text, YK_SENDER_TEXT(from));
        yk_note_advise(control, "other-control", text, "locks are not shared, so stop one of them");
    }
}

/* A node that cannot save sends no announcement, so this event may be all that is heard of it. */
static void on_cannot_save(struct yk_control *control, const struct yk_frame *frame)
{
    struct yk_site *site = &control->observer.site;
    const struct yk_peer *peer;
    struct yk_device *device;
    struct yk_ann ann;
    struct yk_id id;

    if (yk_cannot_save_event_read(frame, &site->receiver.decoder, &id, &ann) &&
        (peer = yk_peers_find(&site->peers, &id)) != NULL && yk_peer_is_silenced(peer) &&
        yk_device_find(control, id.text) == NULL &&
        yk_text_of(yk_record(control, "replaced", id.text), "device") == NULL &&
        (device = yk_device_add(control, &id)) != NULL) {
        device->position.is_unset = true;
        note_facts(control, device, peer);
        yk_outages_note_place(control, device, peer);
    }
}

void yk_answers_receive(struct yk_control *control, const struct yk_frame *frame,
                        struct yk_address from)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &frame->origin);
    struct yk_device *device = yk_table_find(&control->devices, &frame->origin);

    if (device != NULL) { /* a node counts up from the time of its start, in nanoseconds */
        device->started_ms = (json_int_t)(frame->seq / YK_MS);
    }
    if (frame->type == YK_TYPE_ANN && peer != NULL) {
        on_announcement(control, peer);
    } else if (frame->type == YK_TYPE_ACK && device != NULL) {
        on_ack(control, device, &frame->as.ack);
    } else if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_SET) {
        yk_settings_overhear(control, frame);
    } else if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_REMOVED) {
        yk_removal_receive(control, frame, from);
    } else if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_CANNOT_SAVE) {
        on_cannot_save(control, frame);
    } else if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_IDENTIFIED &&
               device != NULL) {
        device->identified_ms = yk_control_wall_ms(control);
        yk_record_show(control, "devices", yk_device_id(device));
    } else if (frame->type == YK_TYPE_INTENT) {
        on_intent(control, &frame->as.intent);
        if (device == NULL) {
            note_other_control(control, frame, from);
        }
    }
}
