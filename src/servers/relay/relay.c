#include "relay/relay.h"

#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "config/guard.h"
#include "config/key.h"
#include "service/log.h"

static void warn(const char *line)
{
    yk_log(YK_LOG_WARNING, "%s", line);
}

/* Linux shuts an unconnected socket down, although it reports ENOTCONN. */
static bool mute(int fd)
{
    return shutdown(fd, SHUT_WR) == 0 || errno == ENOTCONN;
}

static void on_readable(void *owner)
{
    struct yk_relay *relay = owner;
    bool is_batch = relay->group.coalescer.pause_ms >= 0;

    yk_link_cork(&relay->link, is_batch);
    yk_group_read(&relay->group, 1);
    yk_link_cork(&relay->link, false);
}

static void on_network(void *owner)
{
    (void)owner; /* group.join.problem is polled */
}

bool yk_relay_open(struct yk_relay *relay, const char *path, bool is_check,
                   void (*datagram)(void *relay, const struct yk_datagram *datagram),
                   struct yk_link_callbacks callbacks, struct yk_refusal *why)
{
    const struct yk_group_callbacks of_group = {on_readable, datagram, on_network};
    uint64_t instance;

    relay->auth = yk_guard_allocate(sizeof *relay->auth);
    if (relay->auth == NULL || uv_loop_init(&relay->loop) != 0) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "out of memory or file descriptors; check the service's limits");
    }
    relay->settings = yk_relay_settings_load(path, relay->auth, warn, why);
    if (relay->settings == NULL || !yk_random(&instance, sizeof instance, why) ||
        !yk_gate_open(&relay->gate, relay->auth, &relay->problems, why) ||
        !yk_networks_open(&relay->networks, why)) {
        return false;
    }
    /* Two relays with one client ID would disconnect each other without end. */
    snprintf(relay->instance, sizeof relay->instance, "%016" PRIx64, instance);
    snprintf(relay->client_id, sizeof relay->client_id, "yoke-%s-%s", relay->settings->name.text,
             relay->instance);
    yk_heartbeat_write(relay->heartbeat, relay->settings, relay->instance, is_check);
    relay->network = relay->settings->shared.network;
    relay->node_heard_at = yk_now();
    relay->link = (struct yk_relay_link){.loop = &relay->loop,
                                         .settings = relay->settings,
                                         .client_id = relay->client_id,
                                         .heartbeat = relay->heartbeat,
                                         .receives = relay->receives,
                                         .subscribes_to_all = is_check,
                                         .owner = relay,
                                         .callbacks = callbacks};
    relay->group.coalescer.pause_max_ms = YK_RELAY_PAUSE_MS;
    yk_link_open(&relay->link);
    return yk_group_open(&relay->group, &relay->network, is_check ? mute : NULL, why) &&
           yk_group_start(&relay->group, &relay->loop, relay, of_group, why);
}

void yk_relay_close(struct yk_relay *relay)
{
    if (relay->link.loop != NULL) {
        yk_link_close(&relay->link);
        yk_group_close(&relay->group);
        uv_run(&relay->loop, UV_RUN_NOWAIT); /* does not wait for a name lookup */
    }
    yk_networks_close(&relay->networks);
    yk_gate_close(&relay->gate);
    yk_relay_settings_free(relay->settings);
    if (relay->auth != NULL) {
        yk_auth_fini(relay->auth);
    }
}

bool yk_relay_reload(struct yk_relay *relay, const char *path, struct yk_refusal *why)
{
    struct yk_relay_settings *fresh = yk_relay_settings_load(path, relay->auth, warn, why);
    const struct yk_network *old = &relay->network;

    if (fresh == NULL) {
        return false;
    }
    if (memcmp(old->group, fresh->shared.network.group, sizeof old->group) != 0 ||
        old->port != fresh->shared.network.port ||
        strcmp(old->interface, fresh->shared.network.interface) != 0) {
        warn("network: changing this setting requires a restart; keeping the current value");
    }
    yk_heartbeat_write(relay->heartbeat, fresh, relay->instance, false);
    yk_link_reconfigure(&relay->link, fresh);
    yk_relay_settings_free(relay->settings);
    relay->settings = fresh;
    return true;
}

bool yk_relay_admit(struct yk_relay *relay, const struct yk_id *network, struct yk_slice frame)
{
    static const struct yk_id local;
    yk_time now = yk_now();

    relay->gate.receiver.wall = (struct yk_wall){yk_wall_now(), now};
    return yk_gate_admit(&relay->gate, network != NULL ? network : &local, frame, now);
}

void yk_relay_note_node(struct yk_relay *relay, struct yk_slice datagram)
{
    struct yk_frame frame;

    if (yk_now() > relay->node_heard_at + YK_SECOND &&
        yk_receiver_verify(&relay->gate.receiver, datagram, &frame) && frame.type == YK_TYPE_ANN) {
        relay->node_heard_at = yk_now();
    }
}

void yk_relay_review_silence(struct yk_relay *relay, yk_time limit)
{
    const uint8_t *ip = relay->network.group;

    if (yk_now() < relay->node_heard_at + limit || relay->group.join.problem[0] != 0 ||
        yk_relay_problem_text(&relay->problems, YK_RELAY_LOCAL_KEY, yk_now()) != NULL) {
        relay->silence[0] = 0;
    } else if (relay->silence[0] == 0) {
        snprintf(relay->silence, sizeof relay->silence,
                 "no node is heard on %s; if this network has any, check network.interface, the "
                 "port's VLAN, and that the firewall allows IGMP and UDP to %u.%u.%u.%u port %u",
                 relay->group.join.joined_name, ip[0], ip[1], ip[2], ip[3], relay->network.port);
        warn(relay->silence);
    }
}
