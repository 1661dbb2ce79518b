/* traits.h - the optional members of an announcement that describe a node's device and abilities
 * (docs/spec/extensions.md#traits). */
#pragma once

#include "core/wire/mac.h"
#include "core/wire/settings.h"
#include "core/wire/tuned.h"
#include "core/wire/tv.h"

#define YK_DEVICE_MAX 47 /* bytes of a device's address; a longer one is not announced */
constexpr size_t YK_RELEASE_MAX = 15; /* likewise */

/* Kinds of media that a screen can decode. */
enum yk_format {
    YK_FORMAT_CHANNEL = 1 << 0, /* a Just Add Power channel */
    YK_FORMAT_STREAM = 1 << 1,  /* an MPEG transport stream */
    YK_FORMAT_SEALED = 1 << 2,  /* an encrypted one */
    YK_FORMAT_BROWSER = 1 << 3  /* a browser screen, or beside SEALED a source that admits one */
};
typedef uint8_t yk_formats;

/* The power state of a screen's display, as read back. */
enum yk_display {
    YK_DISPLAY_NONE, /* not announced: the display is not controlled */
    YK_DISPLAY_ON,
    YK_DISPLAY_OFF,
    YK_DISPLAY_CHANGING,
    YK_DISPLAY_UNKNOWN
};

/* A node's own address on its control interface. */
struct yk_host_address {
    uint8_t ip[4];  /* ip[0] is 0: none */
    uint8_t prefix; /* bits of the subnet */
};
#define YK_HOST_ADDRESS_TEXT_MAX sizeof "255.255.255.255/255"

/* A zeroed struct announces nothing. */
struct yk_traits {
    enum yk_display display;
    uint16_t preview_port; /* where `device` serves a picture of its input; 0: it does not */
    struct yk_host_address address;
    bool is_private;  /* a source that shows somebody's desktop */
    bool is_applying; /* its device has yet to take or refuse `power` or `rotate` */
    bool has_volume;
    uint8_t volume;       /* as read from its device, where the setting does not tell; 0 to 100 */
    yk_formats decodes;   /* 0: not stated, so the screen is offered every source */
    yk_setting_set can;   /* 0: the node supports no settings */
    struct yk_id showing; /* the fallback source, while the screen plays it */
    struct yk_id keeps;   /* the source of a disk that a USB port cannot release yet */
    struct yk_id system;  /* the switcher of which the node is an input or output */
    /* host or host:port of the appliance that the node drives; "": none */
    char device[YK_DEVICE_MAX + 1];
    char release[YK_RELEASE_MAX + 1]; /* of the node's agent; "": not stated */
    struct yk_mac mac;                /* of the node's own appliance */
    struct yk_mac mac_found;          /* of another device that answers at its address */
    struct yk_mac wake;               /* of its host, which a desk may wake (Wake-on-LAN) */
    struct yk_tv tv;
    struct yk_tuned tuned;
};

/* "" for YK_DISPLAY_NONE. */
const char *yk_display_name(enum yk_display display);
/* A name that this version does not know is YK_DISPLAY_UNKNOWN. */
enum yk_display yk_display_find(struct yk_slice name);
const char *yk_format_name(enum yk_format format);
/* 0 for a name that this version does not know. */
yk_formats yk_format_find(struct yk_slice name);

/* Reads "10.3.0.21/24". Any other text gives a zeroed address. */
struct yk_host_address yk_host_address_parse(struct yk_slice text);
/* Returns `out`. */
const char *yk_host_address_format(char out[YK_HOST_ADDRESS_TEXT_MAX],
                                   struct yk_host_address address);

/* Sets `device`. It stays empty if the address is too long or has other characters than printable
 * ASCII without space, quote and backslash. */
void yk_traits_set_device(struct yk_traits *traits, struct yk_slice address);
/* The same for `release`. */
void yk_traits_set_release(struct yk_traits *traits, struct yk_slice release);
/* True for a node that stands for a device, which keeps working without the node's agent. */
bool yk_is_appliance(const struct yk_traits *traits);
/* The address of that device, or the name of its switcher; "" for other nodes. */
const char *yk_device_text(const struct yk_traits *traits);
bool yk_traits_equal(const struct yk_traits *a, const struct yk_traits *b);

/* Write an array of names. */
void yk_can_write(struct yk_json_writer *writer, yk_setting_set can);
void yk_formats_write(struct yk_json_writer *writer, yk_formats formats);
