/* output.h - presents a desk's keyboard and mouse to a computer: to this host through uinput, or to
 * another one as a USB gadget. The devices exist from open to close, whichever desk is paired. */
#pragma once

#include <uv.h>

#include "base/refusal.h"
#include "core/wire/fault.h"
#include "drivers/input/loss.h"

#define YK_INPUT_CONTROLLER_MAX 64 /* with the terminator */
/* The start of EVIOCGPHYS of the uinput devices, which a desk must not read. */
#define YK_INPUT_OUTPUT_PHYS "yoke/"

struct yk_input_state;
struct yk_input_output;

enum yk_input_output_kind { YK_INPUT_UINPUT, YK_INPUT_GADGET };

struct yk_input_output_settings {
    enum yk_input_output_kind kind;
    char controller[YK_INPUT_CONTROLLER_MAX]; /* a name in /sys/class/udc; "": the first free one */
};

struct yk_input_output_status {
    enum yk_fault fault; /* NONE: the computer accepts input */
    char detail[256];    /* the fault's place, cause and remedy */
    uint8_t leds;        /* bit N is evdev's LED N: Num, Caps and Scroll Lock, Compose, Kana */
    struct yk_input_loss loss;
};

/* Creates the devices. If that fails, the status has a fault, and the output keeps trying.
 * `changed` is called when the status has changed, but never from inside a function of this file.
 * `settings` and `node_id` are copied. NULL and `why` only without memory. */
struct yk_input_output *yk_input_output_open(uv_loop_t *loop,
                                             const struct yk_input_output_settings *settings,
                                             const char *node_id, void (*changed)(void *owner),
                                             void *owner, struct yk_refusal *why);
const struct yk_input_output_status *yk_input_output_status(const struct yk_input_output *output);
/* Presents the keys and buttons that are down, and the motion since the last call. Never blocks.
 * Input that the computer does not accept in time is discarded. */
void yk_input_output_send(struct yk_input_output *output, const struct yk_input_state *state);
/* Releases all keys and buttons, after the input that was sent before. */
void yk_input_output_release(struct yk_input_output *output);
/* Removes the devices, which releases all keys. Later frees `output` and calls `closed`. */
void yk_input_output_close(struct yk_input_output *output, void (*closed)(void *owner));

/* For "agent --check": fills in the fault for what this host lacks, or NONE. Changes nothing. */
void yk_input_output_survey(const struct yk_input_output_settings *settings,
                            struct yk_input_output_status *status);
