#include "drivers/input/gadget_report.h"

#include <linux/input-event-codes.h>
#include <string.h>

#include "base/clamp.h"

#define FIRST_SLOT 2
#define SLOTS 6
#define ERROR_ROLL_OVER 1

static const char keyboard[] =
    "\x05\x01\x09\x06\xa1\x01"                 /* application: keyboard */
    "\x15\x00\x25\x01\x75\x01"                 /* fields of one bit */
    "\x05\x07\x19\xe0\x29\xe7\x95\x08\x81\x02" /* in: 8 modifiers */
    "\x81\x01"                                 /* in: 8 reserved bits */
    "\x05\x08\x19\x01\x29\x05\x95\x05\x91\x02" /* out: 5 LEDs */
    "\x95\x03\x91\x01"                         /* out: padding */
    "\x26\xa4\x00\x75\x08"                     /* fields of one byte, up to 0xa4 */
    "\x05\x07\x19\x00\x29\xa4\x95\x06\x81\x00" /* in: an array of 6 keys */
    "\xc0";

/* Firmware reads only the first three bytes of a report. */
static const char mouse[] =
    "\x05\x01\x09\x02\xa1\x01\x09\x01\xa1\x00"         /* application: mouse; physical: pointer */
    "\x15\x00\x25\x01\x75\x01"                         /* fields of one bit */
    "\x05\x09\x19\x01\x29\x08\x95\x08\x81\x02"         /* in: 8 buttons */
    "\x15\x81\x25\x7f\x75\x08"                         /* fields of one byte, -127 to 127 */
    "\x05\x01\x09\x30\x09\x31\x09\x38\x95\x03\x81\x06" /* in: relative X, Y and wheel */
    "\x05\x0c\x0a\x38\x02\x95\x01\x81\x06"             /* in: relative pan */
    "\xc0\xc0";

const struct yk_gadget_function yk_gadget_functions[YK_OUTPUT_DEVICES] = {
    {"hid.keyboard", 1, FIRST_SLOT + SLOTS, FIRST_SLOT + SLOTS, keyboard, sizeof keyboard - 1},
    {"hid.mouse", 2, 1 + YK_INPUT_AXES, 1, mouse, sizeof mouse - 1},
};

static const uint8_t modifiers[] = {KEY_LEFTCTRL,  KEY_LEFTSHIFT,  KEY_LEFTALT,  KEY_LEFTMETA,
                                    KEY_RIGHTCTRL, KEY_RIGHTSHIFT, KEY_RIGHTALT, KEY_RIGHTMETA};

/* Linux's key for each usage of the keyboard page. Linux does not tell 0x32 from 0x31. */
/* clang-format off */
static const uint8_t keys[] = {
    [0x04] = KEY_A, KEY_B, KEY_C, KEY_D, KEY_E, KEY_F, KEY_G, KEY_H, KEY_I, KEY_J, KEY_K, KEY_L,
    [0x10] = KEY_M, KEY_N, KEY_O, KEY_P, KEY_Q, KEY_R, KEY_S, KEY_T, KEY_U, KEY_V, KEY_W, KEY_X,
    [0x1c] = KEY_Y, KEY_Z, KEY_1, KEY_2, KEY_3, KEY_4, KEY_5, KEY_6, KEY_7, KEY_8, KEY_9, KEY_0,
    [0x28] = KEY_ENTER, KEY_ESC, KEY_BACKSPACE, KEY_TAB, KEY_SPACE, KEY_MINUS, KEY_EQUAL,
    [0x2f] = KEY_LEFTBRACE, KEY_RIGHTBRACE, KEY_BACKSLASH,
    [0x33] = KEY_SEMICOLON, KEY_APOSTROPHE, KEY_GRAVE, KEY_COMMA, KEY_DOT, KEY_SLASH, KEY_CAPSLOCK,
    [0x3a] = KEY_F1, KEY_F2, KEY_F3, KEY_F4, KEY_F5, KEY_F6, KEY_F7, KEY_F8, KEY_F9, KEY_F10,
    [0x44] = KEY_F11, KEY_F12, KEY_SYSRQ, KEY_SCROLLLOCK, KEY_PAUSE, KEY_INSERT, KEY_HOME,
    [0x4b] = KEY_PAGEUP, KEY_DELETE, KEY_END, KEY_PAGEDOWN, KEY_RIGHT, KEY_LEFT, KEY_DOWN, KEY_UP,
    [0x53] = KEY_NUMLOCK, KEY_KPSLASH, KEY_KPASTERISK, KEY_KPMINUS, KEY_KPPLUS, KEY_KPENTER,
    [0x59] = KEY_KP1, KEY_KP2, KEY_KP3, KEY_KP4, KEY_KP5, KEY_KP6, KEY_KP7, KEY_KP8, KEY_KP9,
    [0x62] = KEY_KP0, KEY_KPDOT, KEY_102ND, KEY_COMPOSE, KEY_POWER, KEY_KPEQUAL, KEY_F13, KEY_F14,
    [0x6a] = KEY_F15, KEY_F16, KEY_F17, KEY_F18, KEY_F19, KEY_F20, KEY_F21, KEY_F22, KEY_F23,
    [0x73] = KEY_F24, KEY_OPEN, KEY_HELP, KEY_PROPS, KEY_FRONT, KEY_STOP, KEY_AGAIN, KEY_UNDO,
    [0x7b] = KEY_CUT, KEY_COPY, KEY_PASTE, KEY_FIND, KEY_MUTE, KEY_VOLUMEUP, KEY_VOLUMEDOWN,
    [0x85] = KEY_KPCOMMA,
    [0x87] = KEY_RO, KEY_KATAKANAHIRAGANA, KEY_YEN, KEY_HENKAN, KEY_MUHENKAN, KEY_KPJPCOMMA,
    [0x90] = KEY_HANGEUL, KEY_HANJA, KEY_KATAKANA, KEY_HIRAGANA, KEY_ZENKAKUHANKAKU,
};
/* clang-format on */

static struct yk_gadget_report keyboard_report(const struct yk_input_state *state)
{
    struct yk_gadget_report report = {0};
    unsigned count = 0;

    for (unsigned bit = 0; bit < sizeof modifiers; bit++) {
        report.bytes[0] |= (uint8_t)(yk_input_has_key(state, modifiers[bit]) << bit);
    }
    for (unsigned usage = 0; usage < sizeof keys; usage++) {
        if (keys[usage] == KEY_RESERVED || !yk_input_has_key(state, keys[usage])) {
            continue;
        }
        if (count == SLOTS) {
            memset(report.bytes + FIRST_SLOT, ERROR_ROLL_OVER, SLOTS);
            break;
        }
        report.bytes[FIRST_SLOT + count++] = (uint8_t)usage;
    }
    return report;
}

bool yk_gadget_report_omits_key(const struct yk_input_state *state)
{
    const struct yk_gadget_report report = keyboard_report(state);
    int omitted = -__builtin_popcount(report.bytes[0]);

    for (size_t i = 0; i < sizeof state->keys; i++) {
        omitted += __builtin_popcount(state->keys[i]);
    }
    for (size_t i = 0; i < SLOTS; i++) {
        omitted -= report.bytes[FIRST_SLOT + i] > ERROR_ROLL_OVER;
    }
    return omitted > 0;
}

static struct yk_gadget_report mouse_report(struct yk_input_state *state)
{
    struct yk_gadget_report report = {{state->buttons}};

    for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
        int step = (int)yk_clamp(state->motion[axis], -INT8_MAX, INT8_MAX);

        report.bytes[1 + axis] = (uint8_t)step;
        yk_input_move(state, axis, -step);
    }
    return report;
}

struct yk_gadget_report yk_gadget_report_next(enum yk_output_device device,
                                              struct yk_input_state *state)
{
    return device == YK_OUTPUT_KEYBOARD ? keyboard_report(state) : mouse_report(state);
}
