#include "screen/cable.h"

#include <stdio.h>
#include <stdlib.h>
#include <zlib.h>

#include "screen/kms.h"
#include "screen/mpv_settings.h"

/* "INDEX PORT CARD", where INDEX is that of the mode, or NO_TV. Unset: mpv chooses. */
#define VARIABLE "YOKE_SCREEN_PORT"
#define NO_TV "none"
#define LOOK_PERIOD YK_SECOND
#define PROBE_PERIOD (4 * YK_SECOND) /* while there is no EDID: nothing announces a late one */
#define RESTART_PERIOD (10 * YK_SECOND)

void yk_cable_init(struct yk_cable *cable, const char *const *options, size_t count)
{
    const char *output = yk_mpv_find_option(options, count, "vo=");

    memset(cable, 0, sizeof *cable);
    cable->card = yk_mpv_find_option(options, count, "drm-device=");
    cable->port = yk_mpv_find_option(options, count, "drm-connector=");
    cable->has_mode_option = yk_mpv_find_option(options, count, "drm-mode=") != NULL;
    cable->is_followed =
        !yk_mpv_has_display("DISPLAY") && !yk_mpv_has_display("WAYLAND_DISPLAY") &&
        (output == NULL || strstr(output, "gpu") != NULL || strstr(output, "drm") != NULL);
}

static uint32_t hash_modes(const struct yk_port *port)
{
    uint32_t hash = 0;

    for (size_t i = 0; port != NULL && i < port->mode_count; i++) {
        const struct yk_port_mode *mode = &port->modes[i];
        const uint32_t numbers[] = {mode->width, mode->height, mode->millihertz};

        hash = (uint32_t)crc32(hash, (const uint8_t *)numbers, sizeof numbers);
    }
    return hash;
}

/* Updates `tv`, except for the mode in use, and writes the target that suits now. */
static const struct yk_port *choose(struct yk_cable *cable, char target[YK_CABLE_TARGET_SIZE])
{
    const struct yk_port *port = yk_ports_choose(&cable->ports, cable->has_had_tv);
    struct yk_screen_tv *tv = memset(&cable->tv, 0, sizeof *tv);
    size_t mode = 0;

    if (port == NULL) {
        /* Without a card, mpv tells what is wrong. Ports of docks and adapters come and go. */
        tv->state = cable->ports.has_card || cable->has_had_tv ? YK_TV_ABSENT : YK_TV_UNKNOWN;
        snprintf(target, YK_CABLE_TARGET_SIZE, "%s", tv->state == YK_TV_ABSENT ? NO_TV : "");
        return NULL;
    }
    /* The EDID tells a TV from the firmware's framebuffer, which precedes the real driver. */
    cable->has_had_tv |= yk_port_is_tv(port) && port->has_edid;
    tv->state = YK_TV_CONNECTED;
    memcpy(tv->port, port->name, sizeof tv->port);
    memcpy(tv->name, port->tv, sizeof tv->name);
    if (!cable->has_mode_option) {
        mode = yk_port_choose_mode(port, cable->wanted, &tv->is_mode_missing);
        yk_port_list_modes(port, tv->modes, sizeof tv->modes);
    }
    snprintf(target, YK_CABLE_TARGET_SIZE, "%zu %s %s", mode, port->name, port->card);
    return port;
}

void yk_cable_want(struct yk_cable *cable, const char *mode)
{
    snprintf(cable->wanted, sizeof cable->wanted, "%s", mode);
    cable->look_at = 0;
}

void yk_cable_prepare(struct yk_cable *cable)
{
    if (cable->is_followed) {
        yk_kms_survey(&cable->ports, cable->card, cable->port, true);
        cable->target_modes = hash_modes(choose(cable, cable->target));
        cable->look_at = 0;
    }
    if (cable->target[0] != '\0') {
        setenv(VARIABLE, cable->target, 1);
    } else {
        unsetenv(VARIABLE);
    }
}

bool yk_cable_claim_restart(struct yk_cable *cable, yk_time now)
{
    if (cable->is_followed && now < cable->restart_at) {
        return false;
    }
    cable->restart_at = now + RESTART_PERIOD;
    return true;
}

struct yk_cable_advice yk_cable_turn(struct yk_cable *cable, bool has_player, yk_time now)
{
    struct yk_cable_advice advice = {0};
    uint64_t before = cable->ports.events;
    char target[YK_CABLE_TARGET_SIZE];
    const struct yk_port *port;
    bool is_suited;

    if (!cable->is_followed || now < cable->look_at) {
        return advice;
    }
    cable->look_at = now + LOOK_PERIOD;
    yk_kms_survey(&cable->ports, cable->card, cable->port, false);
    port = yk_ports_choose(&cable->ports, cable->has_had_tv);
    advice.must_probe =
        cable->ports.events != before ||
        (now >= cable->probe_at && (port == NULL || (yk_port_is_tv(port) && !port->has_edid)));
    if (advice.must_probe) {
        cable->probe_at = now + PROBE_PERIOD;
        yk_kms_survey(&cable->ports, cable->card, cable->port, true);
    }
    port = choose(cable, target);
    /* The player stays when its TV leaves, as many do in standby. */
    if (port == NULL || !has_player) {
        return advice;
    }
    is_suited = strcmp(target, cable->target) == 0 && hash_modes(port) == cable->target_modes &&
                !port->is_link_bad;
    if (is_suited && port->current.width > 0) {
        yk_port_name_mode(cable->tv.mode, port->current);
    }
    advice.must_restart = !is_suited && yk_cable_claim_restart(cable, now);
    return advice;
}

bool yk_cable_read_target(struct yk_cable_target *target)
{
    const char *text = getenv(VARIABLE);

    return text != NULL &&
           sscanf(text, "%7s %23s %199[^\n]", target->mode, target->port, target->card) == 3;
}

bool yk_cable_is_unplugged(void)
{
    const char *text = getenv(VARIABLE);

    return text != NULL && strcmp(text, NO_TV) == 0;
}
