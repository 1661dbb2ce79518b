/* gadget_report.h - the HID reports of a boot keyboard and a boot mouse (HID 1.11, appendix B). The
 * same reports serve the report protocol, because f_hid does not tell which is in use. No I/O. */
#pragma once

#include "drivers/input/state.h"

enum yk_output_device { YK_OUTPUT_KEYBOARD, YK_OUTPUT_MOUSE, YK_OUTPUT_DEVICES };

struct yk_gadget_function {
    const char *name; /* in configfs */
    uint8_t protocol, report_size;
    uint8_t held_size; /* the first bytes of a report are keys or buttons, and the rest is motion */
    const char *descriptor;
    size_t descriptor_size;
};
extern const struct yk_gadget_function yk_gadget_functions[YK_OUTPUT_DEVICES];

/* All zeros: everything is released. */
struct yk_gadget_report {
    uint8_t bytes[8];
};

/* True if the keyboard's report leaves out a key: one without a usage, or more than six. */
bool yk_gadget_report_omits_key(const struct yk_input_state *state);
/* The mouse's report takes as much motion out of `state` as it can hold. */
struct yk_gadget_report yk_gadget_report_next(enum yk_output_device device,
                                              struct yk_input_state *state);
