/* hdmi.h - finds the HDMI or DisplayPort audio output that leads to the screen's TV. Everything
 * that it reads is allowed inside the player's sandbox. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define YK_HDMI_MAX 32 /* connectors, and TVs */
#define YK_HDMI_DEVICE_MAX 48

/* A video output of a graphics card. */
struct yk_hdmi_connector {
    char name[32]; /* as X calls it: "HDMI-1" */
    bool is_connected;
    bool is_silent; /* its display declares that it has no audio */
    uint32_t model; /* manufacturer and product code of the display; 0: unknown */
};

/* An audio output to which a display with audio is connected. */
struct yk_hdmi_tv {
    char device[YK_HDMI_DEVICE_MAX]; /* ALSA's name */
    uint32_t model;
    int card;
    int switch_index; /* of a mixer switch that the device does not turn on itself; -1: none */
};

struct yk_hdmi {
    size_t connector_count, tv_count;
    struct yk_hdmi_connector connectors[YK_HDMI_MAX];
    struct yk_hdmi_tv tvs[YK_HDMI_MAX];
};

struct yk_hdmi_choice {
    const struct yk_hdmi_tv *tv; /* NULL: none */
    bool is_matched;             /* to one of the window's displays; otherwise it is the first TV */
};

/* `root` is the folder that contains dev and sys: "" outside tests. */
void yk_hdmi_survey(struct yk_hdmi *hdmi, const char *root);
/* `displays` names the video outputs that show the window, separated by commas; "": unknown. */
struct yk_hdmi_choice yk_hdmi_choose(const struct yk_hdmi *hdmi, const char *displays);
/* Call this before the TV's device is opened. */
void yk_hdmi_unmute(const struct yk_hdmi_tv *tv, const char *root);
