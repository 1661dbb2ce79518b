#include "control/core/model/networks.h"

#include <stdlib.h>

#include "control/core/model/notes.h"
#include "diagnosis/location.h"

static struct yk_stated_network *find(const struct yk_control *control, uint16_t number)
{
    struct yk_stated_network *network = control->stated_networks;

    while (network != NULL && network->number != number) {
        network = network->next;
    }
    return network;
}

static bool receives(const struct yk_stated_network *network, const struct yk_stated_network *other)
{
    return yk_id_equal(&network->name, &other->name) ||
           yk_relay_filter_includes(&network->filter, &other->name);
}

/* Screens that do not hear the server look healthy, but never get a switch. */
static void review_note(struct yk_control *control)
{
    const struct yk_stated_network *own = find(control, YK_OWN_NETWORK),
                                   *other = own != NULL ? control->stated_networks : NULL;
    char text[YK_REFUSAL_MAX] = "";

    while (other != NULL && receives(other, own)) {
        other = other->next;
    }
    if (other != NULL) {
        yk_append(text, sizeof text, "",
                  "screens in the network %s cannot be switched, because it does not hear %s",
                  other->name.text, own->name.text);
    }
    yk_note_advise(control, "one-way", text, "add that name to \"hear\" in its relay.json");
}

static void publish(struct yk_control *control)
{
    review_note(control);
    control->revision++;
}

static void forget(struct yk_control *control, struct yk_stated_network *network)
{
    struct yk_stated_network **link = &control->stated_networks;

    while (*link != network) {
        link = &(*link)->next;
    }
    *link = network->next;
    publish(control);
    free(network);
}

static struct yk_stated_network *add(struct yk_control *control, uint16_t number)
{
    struct yk_stated_network *oldest = control->stated_networks, *network;
    size_t count = 0;

    for (network = oldest; network != NULL; network = network->next, count++) {
        oldest = network->stated_at < oldest->stated_at ? network : oldest;
    }
    if (count == YK_STATED_NETWORKS_MAX) {
        forget(control, oldest);
    }
    network = yk_allocate(sizeof *network);
    network->number = number;
    network->next = control->stated_networks;
    return control->stated_networks = network;
}

static bool is_same_filter(const struct yk_relay_filter *a, const struct yk_relay_filter *b)
{
    size_t i = 0;

    while (i < a->count && i < b->count && yk_id_equal(&a->names[i], &b->names[i])) {
        i++;
    }
    return i == a->count && i == b->count;
}

static void on_event(struct yk_control *control, struct yk_slice detail, uint16_t number)
{
    struct yk_stated_network *network = find(control, number);
    struct yk_relay_filter filter;
    struct yk_id name;

    if (!yk_network_event_read(detail, &name, &filter)) {
        return;
    }
    if (network == NULL) {
        network = add(control, number);
    }
    if (!yk_id_equal(&name, &network->name) || !is_same_filter(&filter, &network->filter)) {
        network->name = name;
        network->filter = filter;
        publish(control);
    }
    network->stated_at = network->heard_at = control->now;
}

/* A relay that was restarted without a filter says nothing, so a statement ends when only other
 * frames arrive from its network. It lasts while that network is cut off. */
static void on_other_frame(struct yk_control *control, struct yk_stated_network *network)
{
    if (control->now - network->heard_at > 2 * YK_ANN_INTERVAL) {
        network->stated_at = control->now;
    }
    network->heard_at = control->now;
    if (control->now - network->stated_at > YK_NETWORK_STATEMENT_LIFE) {
        forget(control, network);
    }
}

void yk_stated_networks_receive(struct yk_control *control, const struct yk_frame *frame,
                                uint16_t number)
{
    struct yk_stated_network *network;

    if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_NETWORK) {
        on_event(control, frame->as.evt.detail, number);
    } else if ((network = find(control, number)) != NULL) {
        on_other_frame(control, network);
    }
}

void yk_stated_networks_free(struct yk_control *control)
{
    while (control->stated_networks != NULL) {
        struct yk_stated_network *first = control->stated_networks;

        control->stated_networks = first->next;
        free(first);
    }
}

static json_t *hearing_refusal(const struct yk_control *control, const struct yk_device *screen,
                               const struct yk_device *source)
{
    const struct yk_stated_network *here = find(control, screen->place.network),
                                   *there = find(control, source->place.network);

    if (here == NULL || there == NULL || receives(here, there)) {
        return NULL;
    }
    return json_sprintf("cannot show %s: it is in the network %s, which %s does not hear; add each "
                        "network to \"hear\" in the other's relay.json",
                        yk_device_name(source), there->name.text, here->name.text);
}

static bool exists_twice(const struct yk_control *control, const struct yk_device *device)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);

    return peer != NULL && peer->presence == YK_PRESENCE_LIVE && peer->source.is_two;
}

/* The network of an ID that exists twice is not known. */
json_t *yk_network_refusal(const struct yk_control *control, const struct yk_device *screen,
                           const struct yk_device *source)
{
    if (exists_twice(control, screen) || exists_twice(control, source)) {
        return NULL;
    }
    return yk_reaches(source->place, screen->place.network)
               ? hearing_refusal(control, screen, source)
               : json_sprintf("cannot show %s: %s", yk_device_name(source),
                              yk_reach_refusal(source->formats));
}

void yk_hearing_view(const struct yk_control *control, const struct yk_device *device, json_t *view)
{
    const struct yk_stated_network *network = find(control, device->place.network);
    json_t *names;

    if (network == NULL) {
        return;
    }
    json_object_set_new(view, "network_name", json_string(network->name.text));
    if (device->role != YK_ROLE_CONSUMER || network->filter.count == 0) {
        return;
    }
    names = json_array();
    for (size_t i = 0; i < network->filter.count; i++) {
        json_array_append_new(names, json_string(network->filter.names[i].text));
    }
    json_object_set_new(view, "receives_from", names);
}
