#include "screen/ports.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#define EDID_BLOCK 128
#define EDID_DESCRIPTORS 54 /* offset */
#define DESCRIPTOR_SIZE 18
#define NAME_TAG "\0\0\0\xfc\0"

#define VIDEO_HZ 60
#define SMOOTH_HZ 50
#define SHAPE_PERCENT 2 /* 1360x768 is 16:9, and 2560x1080 is the shape of 3440x1440 */

/* ---- ports */

static bool is_edid(struct yk_slice edid)
{
    static const uint8_t header[] = {0, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0};
    uint8_t sum = 0;

    if (edid.size < EDID_BLOCK || memcmp(edid.data, header, sizeof header) != 0) {
        return false;
    }
    for (size_t i = 0; i < EDID_BLOCK; i++) {
        sum += edid.data[i];
    }
    return sum == 0;
}

void yk_port_read_edid(struct yk_port *port, struct yk_slice edid)
{
    const size_t tag = sizeof NAME_TAG - 1;
    char name[DESCRIPTOR_SIZE] = "";
    size_t size;

    port->has_edid = is_edid(edid);
    for (size_t at = EDID_DESCRIPTORS; port->has_edid && at + DESCRIPTOR_SIZE < EDID_BLOCK;
         at += DESCRIPTOR_SIZE) {
        if (name[0] == '\0' && memcmp(edid.data + at, NAME_TAG, tag) == 0) {
            memcpy(name, edid.data + at + tag, DESCRIPTOR_SIZE - tag);
        }
    }
    yk_screen_fact_set(port->tv, sizeof port->tv, name);
    for (size = strlen(port->tv); size > 0 && port->tv[size - 1] == ' '; size--) {
        port->tv[size - 1] = '\0';
    }
}

bool yk_port_is_tv(const struct yk_port *port)
{
    return port->kind == YK_PORT_DIGITAL || (port->kind == YK_PORT_ANALOG && port->has_edid);
}

static unsigned rank_port(const struct yk_port *port)
{
    return 2U * yk_port_is_tv(port) + port->has_edid;
}

const struct yk_port *yk_ports_choose(const struct yk_ports *ports, bool only_tv)
{
    const struct yk_port *best = NULL;

    for (const struct yk_port *port = ports->ports; port < ports->ports + ports->count; port++) {
        if (port->mode_count > 0 && (yk_port_is_tv(port) || !only_tv) &&
            (best == NULL || rank_port(port) > rank_port(best))) {
            best = port;
        }
    }
    return best;
}

/* ---- modes */

static unsigned hertz_of(struct yk_port_mode mode)
{
    return (mode.millihertz + 500) / 1000;
}

static int64_t distance(struct yk_port_mode mode, unsigned hertz)
{
    return llabs((int64_t)mode.millihertz - hertz * INT64_C(1000));
}

void yk_port_name_mode(char out[YK_SCREEN_MODE_SIZE], struct yk_port_mode mode)
{
    snprintf(out, YK_SCREEN_MODE_SIZE, "%ux%u%s@%u", mode.width, mode.height,
             mode.is_interlaced ? "i" : "", (uint16_t)hertz_of(mode));
}

/* The kernel drops a preferred mode that is too fast for the port. The first is then the largest. */
static struct yk_port_mode native_mode(const struct yk_port *port)
{
    struct yk_port_mode native = port->modes[0];

    for (size_t i = 1; i < port->mode_count && !native.is_preferred; i++) {
        native = port->modes[i].is_preferred ? port->modes[i] : native;
    }
    if (native.width == 4096 && native.height == 2160) { /* a TV accepts this, and scales it down */
        native.width = 3840;
    }
    return native;
}

static bool fits(struct yk_port_mode mode, struct yk_port_mode native)
{
    int64_t wide = (int64_t)mode.width * native.height, high = (int64_t)mode.height * native.width;

    return mode.width <= native.width && mode.height <= native.height &&
           llabs(wide - high) * 100 <= high * SHAPE_PERCENT;
}

/* Each list of merits has the most important first. */
enum { MERITS = 5 };
struct merits {
    int64_t of[MERITS];
};

static bool is_better(struct merits a, struct merits b)
{
    size_t i = 0;

    while (i < MERITS - 1 && a.of[i] == b.of[i]) {
        i++;
    }
    return a.of[i] > b.of[i];
}

static struct merits merits_for_video(struct yk_port_mode mode, struct yk_port_mode native)
{
    return (struct merits){{fits(mode, native), hertz_of(mode) >= SMOOTH_HZ, !mode.is_interlaced,
                            (int64_t)mode.width * mode.height, -distance(mode, VIDEO_HZ)}};
}

static struct merits merits_in_list(struct yk_port_mode mode, struct yk_port_mode native)
{
    return (struct merits){{fits(mode, native), mode.width, mode.height, hertz_of(mode)}};
}

size_t yk_port_choose_mode(const struct yk_port *port, const char *wanted, bool *is_missing)
{
    const struct yk_port_mode *modes = port->modes, *best = modes, *named = NULL;
    struct yk_port_mode native = native_mode(port);
    char name[YK_SCREEN_MODE_SIZE];

    assert(port->mode_count > 0);
    for (const struct yk_port_mode *mode = modes; mode < modes + port->mode_count; mode++) {
        unsigned hertz = hertz_of(*mode);

        if (is_better(merits_for_video(*mode, native), merits_for_video(*best, native))) {
            best = mode;
        }
        yk_port_name_mode(name, *mode);
        if (strcmp(name, wanted) == 0 &&
            (named == NULL || distance(*mode, hertz) < distance(*named, hertz))) {
            named = mode;
        }
    }
    *is_missing = wanted[0] != '\0' && named == NULL;
    return (size_t)((named != NULL ? named : best) - modes);
}

void yk_port_list_modes(const struct yk_port *port, char *out, size_t capacity)
{
    struct yk_port_mode native = native_mode(port);
    struct merits last = {{INT64_MAX}};
    size_t size = 0;

    out[0] = '\0';
    while (size + YK_SCREEN_MODE_SIZE < capacity) {
        struct merits next = {{-1}};
        char name[YK_SCREEN_MODE_SIZE] = "";

        for (size_t i = 0; i < port->mode_count; i++) {
            struct merits merits = merits_in_list(port->modes[i], native);

            if (!port->modes[i].is_interlaced && is_better(last, merits) &&
                is_better(merits, next)) {
                next = merits;
                yk_port_name_mode(name, port->modes[i]);
            }
        }
        if (name[0] == '\0') {
            return;
        }
        size += (size_t)snprintf(out + size, capacity - size, "%s%s", size > 0 ? " " : "", name);
        last = next;
    }
}
