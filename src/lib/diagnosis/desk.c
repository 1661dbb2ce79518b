#include "diagnosis/desk.h"

#include <ctype.h>
#include <stdio.h>

#include "diagnosis/label.h"
#include "diagnosis/media.h"
#include "media/announced.h"
#include "media/protocol.h"

#define GUIDE_NAME_MAX 26 /* bytes; nine such lines fit in a screen's text */

static bool is_node(const struct yk_peer *peer, enum yk_role role, enum yk_kind kind)
{
    return peer != NULL && peer->role == role && peer->kind == kind;
}

/* The ID is not enough: a USB/IP source may have the same suffix. */
static bool is_input(const struct yk_peer *peer)
{
    return is_node(peer, YK_ROLE_PRODUCER, YK_KIND_USB) &&
           yk_media_is_input(yk_peer_text(peer).media);
}

static const struct yk_peer *find_input_node(const struct yk_peers *peers,
                                             const struct yk_id *video)
{
    struct yk_id id = yk_input_id(video);

    return id.size > 0 ? yk_peers_find(peers, &id) : NULL;
}

const struct yk_peer *yk_desk_screen_by_id(const struct yk_peers *peers, const struct yk_id *input)
{
    struct yk_id id = yk_video_id(input);
    const struct yk_peer *screen = id.size > 0 ? yk_peers_find(peers, &id) : NULL;

    return is_node(screen, YK_ROLE_CONSUMER, YK_KIND_HDMI) ? screen : NULL;
}

const struct yk_peer *yk_desk_screen(const struct yk_peers *peers, const struct yk_peer *input)
{
    return is_input(input) ? yk_desk_screen_by_id(peers, &input->entry.id) : NULL;
}

const struct yk_peer *yk_desk_port(const struct yk_peers *peers, const struct yk_id *computer)
{
    const struct yk_peer *port = find_input_node(peers, computer);

    return is_node(port, YK_ROLE_CONSUMER, YK_KIND_USB) ? port : NULL;
}

bool yk_desk_port_is_busy(const struct yk_peers *peers, const struct yk_peer *port,
                          const struct yk_id *input)
{
    const struct yk_id *holder = &port->pairing.producer;

    return port->presence == YK_PRESENCE_LIVE && holder->size > 0 && !yk_id_equal(holder, input) &&
           (yk_peers_is_live(peers, holder) ||
            !yk_faults_has(port->faults, YK_FAULT_SOURCE_UNREACHABLE));
}

/* Stores the verdict on `peer`, unless it is healthy or only waits for its connection. */
static bool note_fault(struct yk_desk *desk, const struct yk_peers *peers,
                       const struct yk_peer *peer)
{
    struct yk_node_verdict verdict = yk_verdict_of(peers, peer);

    if (verdict.fault == YK_FAULT_NONE || verdict.fault == YK_FAULT_NOT_READY ||
        verdict.fault == YK_FAULT_USB_NOT_ATTACHED || verdict.fault == YK_FAULT_USB_IN_USE) {
        return false;
    }
    desk->verdict = verdict;
    return true;
}

static enum yk_desk_state find_state(struct yk_desk *desk, const struct yk_peers *peers,
                                     const struct yk_peer *screen)
{
    const struct yk_id *input = &desk->input->entry.id;
    const struct yk_peer *port = desk->port;

    if (note_fault(desk, peers, desk->input)) {
        return YK_DESK_FAULT;
    }
    if (port == NULL || screen->presence != YK_PRESENCE_LIVE || screen->traits.showing.size > 0) {
        return YK_DESK_NO_KEYBOARD;
    }
    if (yk_desk_port_is_busy(peers, port, input)) {
        const struct yk_peer *other = yk_desk_screen_by_id(peers, &port->pairing.producer);

        desk->holder = other != NULL ? other->entry.id : port->pairing.producer;
        return YK_DESK_WATCHING;
    }
    if (port->presence == YK_PRESENCE_LIVE && !yk_id_equal(&port->pairing.producer, input)) {
        return YK_DESK_NO_KEYBOARD;
    }
    if (note_fault(desk, peers, port)) {
        return YK_DESK_FAULT;
    }
    return port->state == YK_STATE_ACTIVE ? YK_DESK_CONNECTED : YK_DESK_CONNECTING;
}

struct yk_desk yk_desk_of(const struct yk_peers *peers, const struct yk_peer *screen)
{
    const struct yk_peer *input = is_node(screen, YK_ROLE_CONSUMER, YK_KIND_HDMI)
                                      ? find_input_node(peers, &screen->entry.id)
                                      : NULL;
    struct yk_desk desk = {.state = YK_DESK_NONE};

    if (is_input(input)) {
        desk.input = input;
        desk.computer = screen->pairing.producer;
        desk.port = yk_desk_port(peers, &desk.computer);
        desk.state = find_state(&desk, peers, screen);
    }
    return desk;
}

void yk_desk_notice(char out[YK_DESK_NOTICE_MAX], const struct yk_peers *peers,
                    const struct yk_desk *desk)
{
    char name[YK_NAME_BYTES_MAX + 1];

    out[0] = '\0';
    if (desk->state == YK_DESK_WATCHING) {
        snprintf(out, YK_DESK_NOTICE_MAX, "View only: %s has the keyboard",
                 yk_name_of(name, peers, &desk->holder, "another desk"));
    } else if (desk->state == YK_DESK_FAULT && desk->port != NULL) {
        bool is_own = yk_id_equal(&desk->verdict.node, &desk->input->entry.id);

        snprintf(
            out, YK_DESK_NOTICE_MAX, "Keyboard problem at %s: %s",
            yk_name_of(name, peers, &desk->verdict.node, is_own ? "this desk" : "the computer"),
            yk_fault_info(desk->verdict.fault)->label);
    } else if (desk->state == YK_DESK_NO_KEYBOARD && desk->port != NULL &&
               desk->port->pairing.producer.size == 0) {
        snprintf(out, YK_DESK_NOTICE_MAX, "View only: %s is not on this desk's list",
                 yk_name_of(name, peers, &desk->computer, "the computer"));
    }
}

bool yk_desk_guide(char *out, size_t capacity, const struct yk_peers *peers,
                   const struct yk_desk *desk)
{
    char key[16], name[YK_NAME_BYTES_MAX + 1];
    struct yk_json media;
    size_t list;

    if (desk->input == NULL || desk->input->presence != YK_PRESENCE_LIVE ||
        !yk_announced_index(&media, yk_peer_text(desk->input).media) ||
        !yk_announced_string(key, sizeof key, &media, yk_json_member(&media, 0, "hotkey")) ||
        (list = yk_json_member(&media, 0, "computers")) == 0 ||
        media.tokens[list].next == list + 1) {
        return false;
    }
    for (char *at = key; *at != '\0'; at++) { /* "right-ctrl" becomes "Right Ctrl" */
        *at = (char)(*at == '-' ? ' ' : at == key || at[-1] == ' ' ? toupper((uint8_t)*at) : *at);
    }
    snprintf(out, capacity, "Hold %s and press a number" YK_SCREEN_SMALL_PRINT, key);
    for (size_t number = 1; number <= YK_DESK_DIGITS && list + number < media.tokens[list].next;
         number++) {
        struct yk_id id;

        if (yk_announced_string(name, sizeof name, &media, list + number) &&
            yk_id_parse(&id, yk_slice_of(name))) {
            yk_name_of(name, peers, &id, "Computer");
            name[yk_utf8_cut(yk_slice_of(name), GUIDE_NAME_MAX)] = '\0';
            yk_append(out, capacity, number > 1 ? "\n" : "", "%zu: %s%s", number, name,
                      yk_peers_is_live(peers, &id) ? "" : " (offline)");
        }
    }
    return true;
}

const char *yk_desk_state_name(enum yk_desk_state state)
{
    static const char *const names[] = {[YK_DESK_NONE] = "",
                                        [YK_DESK_NO_KEYBOARD] = "no-keyboard",
                                        [YK_DESK_CONNECTING] = "connecting",
                                        [YK_DESK_CONNECTED] = "connected",
                                        [YK_DESK_WATCHING] = "watching",
                                        [YK_DESK_FAULT] = "fault"};

    return names[state];
}
