#include "control/core/alerts/destinations.h"

#include <stdlib.h>
#include <string.h>

#include "control/core/model/devices.h"

#define TABLE "alert_destinations"

struct yk_destinations {
    json_t *(*read)(enum yk_channel channel, const json_t *record, struct yk_refusal *why);
    struct {
        bool is_fixed;
        json_t *fixed_view;
        json_t *reviewed; /* the stored record at the last review; NULL: none */
    } channels[YK_CHANNELS];
};

static const struct {
    const char *name, *noun;
} words[YK_CHANNELS] = {[YK_CHANNEL_WEBHOOK] = {"webhook", "the webhook for alerts"},
                        [YK_CHANNEL_MAIL] = {"mail", "the mail settings for alerts"},
                        [YK_CHANNEL_HEARTBEAT] = {"heartbeat", "the heartbeat"}};

const char *yk_channel_name(enum yk_channel channel)
{
    return words[channel].name;
}

enum yk_channel yk_channel_find(const char *name)
{
    enum yk_channel channel = 0;

    while (channel < YK_CHANNELS && !yk_text_is(name, yk_channel_name(channel))) {
        channel++;
    }
    return channel;
}

void yk_destinations_init(struct yk_control *control, const struct yk_control_options *options)
{
    control->destinations = yk_allocate(sizeof *control->destinations);
    control->destinations->read = options->read_destination;
    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        control->has_channel[channel] = options->has_channel[channel];
        control->destinations->channels[channel].is_fixed = options->has_channel[channel];
        control->destinations->channels[channel].fixed_view = options->channel_views[channel];
    }
}

void yk_destinations_free(struct yk_control *control)
{
    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        json_decref(control->destinations->channels[channel].fixed_view);
        json_decref(control->destinations->channels[channel].reviewed);
    }
    free(control->destinations);
}

static bool is_fixed(const struct yk_control *control, enum yk_channel channel)
{
    return control->destinations->channels[channel].is_fixed;
}

json_t *yk_control_destination(const struct yk_control *control, enum yk_channel channel)
{
    return is_fixed(control, channel) ? NULL : yk_record(control, TABLE, yk_channel_name(channel));
}

/* An edit replaces the record, so comparing pointers is enough. */
bool yk_destination_review(struct yk_control *control, enum yk_channel channel)
{
    json_t **reviewed = &control->destinations->channels[channel].reviewed;
    json_t *record = yk_control_destination(control, channel);

    if (record == *reviewed) {
        return false;
    }
    json_decref(*reviewed);
    *reviewed = json_incref(record);
    control->has_channel[channel] = record != NULL;
    return true;
}

static void add_appliance(json_t *list, const char *device)
{
    if (device[0] != 0) {
        json_array_append_new(list, json_stringn(device, strcspn(device, ":")));
    }
}

/* Saved devices cover those that are offline, and peers those that an admin has removed. */
json_t *yk_control_appliances(const struct yk_control *control)
{
    const struct yk_peer *peer = NULL;
    json_t *list = json_array();

    for (struct yk_device *device = yk_table_oldest(&control->devices); device != NULL;
         device = yk_table_next(&control->devices, device)) {
        add_appliance(list, device->traits.device);
    }
    while ((peer = yk_peers_next(&control->observer.site.peers, peer)) != NULL) {
        add_appliance(list, peer->traits.device);
    }
    return list;
}

/* NULL: there is none, or only a newer version can read it. */
static json_t *view_of(const struct yk_control *control, enum yk_channel channel)
{
    const json_t *record = yk_control_destination(control, channel);
    struct yk_refusal ignored;

    return record != NULL ? control->destinations->read(channel, record, &ignored)
                          : json_incref(control->destinations->channels[channel].fixed_view);
}

json_t *yk_destinations_view(const struct yk_control *control)
{
    json_t *view = json_object(), *fixed = json_array();

    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        json_t *one = view_of(control, channel);

        json_object_set_new(view, yk_channel_name(channel), one != NULL ? one : json_null());
        if (is_fixed(control, channel)) {
            json_array_append_new(fixed, json_string(yk_channel_name(channel)));
        }
    }
    json_object_set_new(view, "fixed", fixed);
    return view;
}

/* ---- calls */

static bool check_not_fixed(struct yk_call *call, enum yk_channel channel)
{
    const char *name = yk_channel_name(channel);

    return !is_fixed(call->control, channel) ||
           yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                          "%s: set by alerts.%s in /etc/yoke/control.json; change or remove it "
                          "there, then restart yoke-control",
                          name, name);
}

static void answer(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_call_answer(call, "alert-destinations", yk_destinations_view(call->control));
}

/* Accounts that are not admins read the log too, so an entry has no values. Takes over `summary`. */
static void keep(struct yk_call *call, json_t *summary)
{
    call->row = yk_row_new(call->control, call->who, "alerts");
    json_object_set_new(call->row, "summary", summary);
    call->then = answer;
}

/* True if a login that was meant for one of the views may go to the other. */
static bool is_same_login(const json_t *old, const json_t *new)
{
    static const char *const members[] = {"host", "port", "tls"};
    bool is_same = yk_text_of(new, "user") != NULL;

    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        is_same = is_same &&
                  json_equal(json_object_get(old, members[i]), json_object_get(new, members[i]));
    }
    return is_same;
}

/* Returns the stored record with the body's members, and without its old password. */
static json_t *edit(struct yk_call *call, enum yk_channel channel)
{
    json_t *record = yk_call_edit(call, TABLE, yk_channel_name(channel)), *value = NULL;
    const char *member = NULL;

    json_object_del(record, "password");
    json_object_foreach (call->body, member, value) {
        if (json_is_null(value)) {
            json_object_del(record, member);
        } else {
            json_object_set(record, member, value);
        }
    }
    return record;
}

/* The secrets of a webhook are in its URL, which can only be replaced as a whole. */
static void put(struct yk_call *call, enum yk_channel channel)
{
    const json_t *old = yk_control_destination(call->control, channel);
    json_t *password = json_object_get(old, "password");
    bool is_cleared = false;
    struct yk_refusal why;

    if (!check_not_fixed(call, channel)) {
        return;
    }

    json_t *record = edit(call, channel);
    json_t *view = call->control->destinations->read(channel, record, &why);
    json_t *old_view = view_of(call->control, channel);

    if (password != NULL && json_object_get(call->body, "password") == NULL) {
        is_cleared = !is_same_login(old_view, view);
        if (!is_cleared) {
            json_object_set(record, "password", password);
        }
    }
    if (view == NULL) {
        yk_call_refuse_with(call, YK_ERROR_SYNTAX,
                            json_pack("{s:o}", "text", yk_text_value(why.text)));
    } else {
        keep(call, json_sprintf("%s %s%s", old != NULL ? "changed" : "added", words[channel].noun,
                                is_cleared ? ", which cleared the password" : ""));
    }
    json_decref(view);
    json_decref(old_view);
}

static void remove_destination(struct yk_call *call, enum yk_channel channel)
{
    if (!check_not_fixed(call, channel)) {
        return;
    }
    if (yk_control_destination(call->control, channel) == NULL) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN, "%s: not set, so there is nothing to remove",
                       yk_channel_name(channel));
        return;
    }
    yk_call_put(call, TABLE, yk_channel_name(channel), NULL);
    keep(call, json_sprintf("removed %s", words[channel].noun));
}

void yk_put_webhook(struct yk_call *call)
{
    put(call, YK_CHANNEL_WEBHOOK);
}

void yk_put_mail(struct yk_call *call)
{
    put(call, YK_CHANNEL_MAIL);
}

void yk_put_heartbeat(struct yk_call *call)
{
    put(call, YK_CHANNEL_HEARTBEAT);
}

void yk_delete_webhook(struct yk_call *call)
{
    remove_destination(call, YK_CHANNEL_WEBHOOK);
}

void yk_delete_mail(struct yk_call *call)
{
    remove_destination(call, YK_CHANNEL_MAIL);
}

void yk_delete_heartbeat(struct yk_call *call)
{
    remove_destination(call, YK_CHANNEL_HEARTBEAT);
}
