/* ports.h - chooses the video port and the mode for a screen without a display server. Does no I/O. */
#pragma once

#include "media/protocol.h"

#define YK_PORTS_MAX 16
#define YK_PORT_MODES_MAX 128

struct yk_port_mode {
    uint16_t width, height;
    uint32_t millihertz; /* of fields, if it is interlaced */
    bool is_interlaced, is_preferred;
};

enum yk_port_kind { YK_PORT_DIGITAL, YK_PORT_ANALOG, YK_PORT_BUILT_IN };

/* A video port to which something is connected. */
struct yk_port {
    char card[200]; /* "/dev/dri/card0" */
    char name[sizeof((struct yk_screen_tv *)0)->port];
    enum yk_port_kind kind;
    bool is_link_bad; /* it sends nothing until a mode is set again */
    bool has_edid;    /* with a valid first block */
    char tv[sizeof((struct yk_screen_tv *)0)->name];
    struct yk_port_mode current; /* zeroed: the port is off */
    size_t mode_count;
    struct yk_port_mode modes[YK_PORT_MODES_MAX]; /* in the kernel's order, which mpv counts */
};

struct yk_ports {
    bool has_card;   /* with video ports, and this user may open it */
    uint64_t events; /* how many the kernel has announced, for devices of any kind */
    size_t count;
    struct yk_port ports[YK_PORTS_MAX];
};

/* Sets `has_edid` and `tv`. Accepts any bytes. */
void yk_port_read_edid(struct yk_port *port, struct yk_slice edid);
/* False for a built-in panel, and for an analog port without an EDID: servers and some mini PCs
 * report those as connected all the time. */
bool yk_port_is_tv(const struct yk_port *port);
/* NULL: none. With `only_tv`, a TV that goes to standby does not lose its picture to a panel. */
const struct yk_port *yk_ports_choose(const struct yk_ports *ports, bool only_tv);

void yk_port_name_mode(char out[YK_SCREEN_MODE_SIZE], struct yk_port_mode mode);
/* Returns an index into the port's modes, of which it needs at least one. `wanted` is a mode's name,
 * or "". Sets `is_missing` if the port lacks that mode. */
size_t yk_port_choose_mode(const struct yk_port *port, const char *wanted, bool *is_missing);
/* Writes the member `modes` of a TV report. Names that do not fit are left out. */
void yk_port_list_modes(const struct yk_port *port, char *out, size_t capacity);
