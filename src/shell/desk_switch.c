#include "shell/desk_switch.h"

#include "core/site/operations.h"
#include "diagnosis/decoding.h"
#include "diagnosis/desk.h"

enum cause { BY_NETWORK, BY_SWITCH, BY_HOTKEY }; /* BY_SWITCH: the screen has a new source */

/* Returns `peer` if it is live and the only node with its ID, else NULL. */
static const struct yk_peer *usable(const struct yk_peer *peer)
{
    return peer != NULL && peer->presence == YK_PRESENCE_LIVE && !peer->source.is_two ? peer : NULL;
}

static const struct yk_peer *screen_of(const struct yk_desk_switch *desk)
{
    return yk_desk_screen_by_id(desk->requests.peers, &desk->input);
}

static struct yk_id newest_source(const struct yk_desk_switch *desk, const struct yk_peer *consumer)
{
    return yk_desk_requests_newest(&desk->requests, consumer).producer;
}

static bool is_ours(const struct yk_desk_switch *desk, const struct yk_peer *port)
{
    const struct yk_id source = newest_source(desk, port);

    return yk_id_equal(&source, &desk->input);
}

/* The computer's position on the list, from 1; 0: it is not listed. */
static size_t number_of(const struct yk_desk_switch *desk, const struct yk_id *computer)
{
    for (size_t i = 0; i < desk->computer_count; i++) {
        if (yk_id_equal(&desk->computers[i], computer)) {
            return i + 1;
        }
    }
    return 0;
}

/* True once `delay` has passed since `*since`, which is set if it is 0. Until then, schedules an
 * update. */
static bool has_waited(struct yk_desk_switch *desk, yk_time *since, yk_time delay, yk_time now)
{
    if (*since == 0) {
        *since = now;
    }
    if (now < *since + delay && *since + delay < desk->due) {
        desk->due = *since + delay;
    }
    return now >= *since + delay;
}

/* Pairs the target's port if it is unpaired, or if its desk is offline. */
static void claim_port(struct yk_desk_switch *desk, const struct yk_peer *port, enum cause cause,
                       yk_time now)
{
    if (port == NULL || number_of(desk, &desk->target) == 0 || is_ours(desk, port)) {
        desk->free_since = 0;
        return;
    }

    const struct yk_id holder = newest_source(desk, port);
    const bool is_being_claimed = holder.size > 0 && !yk_id_equal(&holder, &port->pairing.producer);
    const yk_time delay = holder.size > 0 ? YK_DESK_RESTART_GRACE : YK_DESK_GRACE;
    /* If the switch also assigns this port, its request has our counter and wins the tie. */
    const bool is_immediate =
        cause == BY_HOTKEY || (cause == BY_SWITCH && port->pairing.producer.size == 0 &&
                               yk_id_equal(&desk->shown, &desk->target));

    if (is_being_claimed ||
        (holder.size > 0 && yk_desk_port_is_busy(desk->requests.peers, port, &desk->input))) {
        desk->free_since = 0;
    } else if (is_immediate || has_waited(desk, &desk->free_since, delay, now)) {
        yk_desk_requests_add(&desk->requests, port, &desk->input, now);
        desk->free_since = 0;
    }
}

/* Unpairs the ports of other computers. One that is offline is unpaired when it returns. */
static void release_ports(struct yk_desk_switch *desk, yk_time delay, yk_time now)
{
    const struct yk_id wanted = yk_input_id(&desk->target);
    /* The screen may yet refuse someone else's intent. */
    const struct yk_id kept = desk->hotkey_at == 0 ? yk_input_id(&desk->shown) : wanted;
    const struct yk_peer *port = NULL;
    bool is_waiting = false;

    while ((port = yk_peers_next_live(desk->requests.peers, port)) != NULL) {
        if (port->kind != YK_KIND_USB || port->role != YK_ROLE_CONSUMER ||
            yk_id_equal(&port->entry.id, &wanted) || yk_id_equal(&port->entry.id, &kept) ||
            !is_ours(desk, port)) {
            continue;
        }
        if (has_waited(desk, &desk->stray_since, delay, now)) {
            yk_desk_requests_add(&desk->requests, port, NULL, now);
        } else {
            is_waiting = true;
        }
    }
    if (!is_waiting) {
        desk->stray_since = 0;
    }
}

static enum yk_input_gate gate_for(const struct yk_desk_switch *desk, const struct yk_peer *screen,
                                   const struct yk_peer *port, yk_time now)
{
    if (port == NULL || !is_ours(desk, port)) {
        return YK_GATE_CLOSED;
    }
    /* While our request is open, the port may still apply an earlier release and drop input. */
    if (yk_id_equal(&desk->shown, &desk->target) && screen->traits.showing.size == 0 &&
        !yk_desk_requests_has(&desk->requests, port)) {
        return YK_GATE_OPEN;
    }
    /* After someone else's switch, the keys being typed are meant for the previous computer. */
    return desk->hotkey_at != 0 && now < desk->hotkey_at + YK_OPERATION_TIMEOUT ? YK_GATE_HOLD
                                                                                : YK_GATE_CLOSED;
}

static void follow_screen(struct yk_desk_switch *desk, const struct yk_peer *screen,
                          enum cause cause, yk_time now)
{
    const struct yk_id target = newest_source(desk, screen);
    const struct yk_peer *port = usable(yk_desk_port(desk->requests.peers, &target));

    if (!yk_id_equal(&target, &desk->target)) {
        desk->hotkey_at = desk->free_since = 0;
    }
    if (cause == BY_HOTKEY) {
        desk->hotkey_at = now;
    } else if (!yk_id_equal(&desk->shown, &screen->pairing.producer)) {
        cause = BY_SWITCH;
    }
    desk->shown = screen->pairing.producer;
    desk->target = target;
    claim_port(desk, port, cause, now);
    release_ports(desk, cause == BY_NETWORK ? YK_DESK_GRACE : 0, now);
    desk->gate = gate_for(desk, screen, port, now);
}

static void update(struct yk_desk_switch *desk, enum cause cause, yk_time now)
{
    const struct yk_peer *screen = screen_of(desk);

    yk_desk_requests_prune(&desk->requests, now);
    desk->has_screen = desk->has_screen || screen != NULL;
    desk->due = YK_TIME_NEVER;
    desk->gate = YK_GATE_CLOSED;
    if (usable(screen) != NULL) {
        follow_screen(desk, screen, cause, now);
    } else if (desk->has_screen || desk->computer_count > 0) {
        desk->shown = desk->target = (struct yk_id){0};
        release_ports(desk, YK_DESK_RESTART_GRACE, now);
    } else if (yk_video_id(&desk->input).size == 0 ||
               has_waited(desk, &desk->started_at, YK_LISTEN_TIME, now)) {
        desk->gate = YK_GATE_ANY;
    }
    desk->port = yk_input_id(&desk->target);
}

void yk_desk_switch_update(struct yk_desk_switch *desk, yk_time now)
{
    update(desk, BY_NETWORK, now);
}

static bool can_show(const struct yk_peers *peers, const struct yk_peer *screen,
                     const struct yk_id *computer)
{
    const struct yk_peer *source = yk_peers_find(peers, computer);

    return source == NULL || (source->role == YK_ROLE_PRODUCER && source->kind == screen->kind &&
                              yk_can_decode(screen, source));
}

/* The number of the first computer after the target that is online; 0: none is. */
static size_t next_number(const struct yk_desk_switch *desk, const struct yk_peer *screen)
{
    const struct yk_peers *peers = desk->requests.peers;
    const size_t current = number_of(desk, &desk->target);

    for (size_t step = 0; step < desk->computer_count; step++) {
        const size_t index = (current + step) % desk->computer_count;
        const struct yk_id *computer = &desk->computers[index];

        if ((yk_peers_is_live(peers, computer) || usable(yk_desk_port(peers, computer)) != NULL) &&
            can_show(peers, screen, computer)) {
            return index + 1;
        }
    }
    return 0;
}

enum yk_hotkey_result yk_desk_switch_hotkey(struct yk_desk_switch *desk, unsigned number,
                                            yk_time now)
{
    const struct yk_peer *screen = usable(screen_of(desk));

    update(desk, BY_NETWORK, now);
    if (screen == NULL) {
        return YK_HOTKEY_NO_SCREEN;
    }

    const size_t chosen = number == YK_HOTKEY_NEXT ? next_number(desk, screen) : number;

    if (chosen == 0 || chosen > desk->computer_count) {
        return YK_HOTKEY_NO_COMPUTER;
    }

    const struct yk_id *computer = &desk->computers[chosen - 1];

    if (!can_show(desk->requests.peers, screen, computer)) {
        return YK_HOTKEY_CANNOT_SHOW;
    }
    if (!yk_id_equal(computer, &desk->target)) {
        yk_desk_requests_add(&desk->requests, screen, computer, now);
    }
    update(desk, BY_HOTKEY, now);
    return YK_HOTKEY_SELECTED;
}
