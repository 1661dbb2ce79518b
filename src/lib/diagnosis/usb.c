#include "diagnosis/usb.h"

#include "base/refusal.h"

enum hold { HOLD_NONE, HOLD_OFFLINE, HOLD_POSSIBLE, HOLD_CONFIRMED };

static enum hold hold_of(const struct yk_peer *port)
{
    if (port->presence == YK_PRESENCE_LIVE) {
        return port->state == YK_STATE_ACTIVE ? HOLD_CONFIRMED : HOLD_POSSIBLE;
    }
    return port->presence == YK_PRESENCE_LOST ? HOLD_OFFLINE : HOLD_NONE;
}

bool yk_usb_keeps_disk(const struct yk_peer *port)
{
    return port->presence == YK_PRESENCE_LIVE &&
           yk_faults_has(port->faults, YK_FAULT_USB_DISK_BUSY);
}

const struct yk_peer *yk_usb_holder(const struct yk_peers *peers, const struct yk_peer *port)
{
    const struct yk_peer *other = NULL, *holder = NULL;
    enum hold best = HOLD_NONE;

    if (port->kind != YK_KIND_USB || port->pairing.producer.size == 0 ||
        hold_of(port) != HOLD_POSSIBLE) {
        return NULL;
    }
    while ((other = yk_peers_next(peers, other)) != NULL) {
        if (other->kind != YK_KIND_USB || yk_id_equal(&other->entry.id, &port->entry.id)) {
            continue;
        }
        if (yk_usb_keeps_disk(other) &&
            yk_id_equal(&other->traits.keeps, &port->pairing.producer)) {
            return other;
        }
        if (hold_of(other) > best &&
            yk_id_equal(&other->pairing.producer, &port->pairing.producer)) {
            holder = other;
            best = hold_of(other);
        }
    }
    return holder;
}

enum yk_fault yk_usb_fault(const struct yk_peers *peers, const struct yk_peer *port,
                           const struct yk_peer *source, enum yk_fault own)
{
    const struct yk_peer *holder = NULL;

    if (port->kind != YK_KIND_USB || port->role != YK_ROLE_CONSUMER || source == NULL) {
        return own;
    }
    if (own == YK_FAULT_SOURCE_NOT_READY && yk_usb_is_empty(source)) {
        return YK_FAULT_NONE;
    }
    if (own == YK_FAULT_USB_FAILED || own == YK_FAULT_USB_NOT_ATTACHED ||
        own == YK_FAULT_DRIVER_FAILED) {
        holder = yk_usb_holder(peers, port);
    }
    if (holder != NULL && yk_id_equal(&holder->traits.keeps, &source->entry.id)) {
        return YK_FAULT_USB_DISK_BUSY;
    }
    return holder != NULL && hold_of(holder) == HOLD_CONFIRMED ? YK_FAULT_USB_IN_USE : own;
}

bool yk_usb_is_empty(const struct yk_peer *source)
{
    return source != NULL && source->kind == YK_KIND_USB && source->role == YK_ROLE_PRODUCER &&
           source->presence == YK_PRESENCE_LIVE && source->state == YK_STATE_ACTIVE &&
           !source->has_media;
}

bool yk_usb_is_partial(const struct yk_peer *source)
{
    return source != NULL && source->kind == YK_KIND_USB && source->role == YK_ROLE_PRODUCER &&
           source->presence == YK_PRESENCE_LIVE && source->state == YK_STATE_ERROR &&
           source->has_media;
}

const char *yk_consumer_noun(const struct yk_peer *peer)
{
    return peer != NULL && peer->kind == YK_KIND_USB ? "USB port" : "screen";
}

size_t yk_usb_count(const struct yk_peer *const *peers, size_t count)
{
    size_t found = 0;

    for (size_t i = 0; i < count; i++) {
        found += peers[i]->kind == YK_KIND_USB ? 1 : 0;
    }
    return found;
}

const char *yk_consumers_text(char out[YK_CONSUMERS_TEXT_MAX], size_t count, size_t ports)
{
    size_t screens = count - ports;

    out[0] = '\0';
    if (screens > 0 || ports == 0) {
        yk_append(out, YK_CONSUMERS_TEXT_MAX, "", "%zu screen%s", screens, screens == 1 ? "" : "s");
    }
    if (ports > 0) {
        yk_append(out, YK_CONSUMERS_TEXT_MAX, " and ", "%zu USB port%s", ports,
                  ports == 1 ? "" : "s");
    }
    return out;
}
