#include <linux/input-event-codes.h>

#include "drivers/input/gadget_report.h"
#include "lib/suite.h"

static void press(struct yk_input_state *state, unsigned code)
{
    state->keys[code / 8] |= (uint8_t)(1U << code % 8);
}

static void expect(enum yk_output_device device, struct yk_input_state *state, const char *bytes)
{
    const struct yk_gadget_report report = yk_gadget_report_next(device, state);

    ck_assert_mem_eq(report.bytes, bytes, yk_gadget_functions[device].report_size);
}

START_TEST(a_key_without_a_usage_is_left_out)
{
    struct yk_input_state state = {0};

    press(&state, KEY_RESERVED);
    press(&state, KEY_PLAYPAUSE);
    press(&state, KEY_LEFTCTRL);
    press(&state, KEY_RIGHTALT);
    press(&state, KEY_DELETE);
    expect(YK_OUTPUT_KEYBOARD, &state, "\x41\0\x4c\0\0\0\0\0");
    ck_assert(yk_gadget_report_omits_key(&state));
}
END_TEST

START_TEST(a_seventh_key_reports_rollover_and_keeps_the_modifiers)
{
    struct yk_input_state state = {0};

    press(&state, KEY_LEFTSHIFT);
    for (unsigned code = KEY_1; code <= KEY_6; code++) {
        press(&state, code);
    }
    expect(YK_OUTPUT_KEYBOARD, &state, "\x02\0\x1e\x1f\x20\x21\x22\x23");
    ck_assert(!yk_gadget_report_omits_key(&state));
    press(&state, KEY_7);
    expect(YK_OUTPUT_KEYBOARD, &state, "\x02\0\1\1\1\1\1\1");
    ck_assert(yk_gadget_report_omits_key(&state));
}
END_TEST

START_TEST(a_long_move_is_split_without_loss)
{
    struct yk_input_state state = {.buttons = 0x81, .motion = {200, -128, 1, -1}};

    expect(YK_OUTPUT_MOUSE, &state, "\x81\x7f\x81\x01\xff");
    expect(YK_OUTPUT_MOUSE, &state, "\x81\x49\xff\0\0");
    ck_assert(!yk_input_has_motion(&state));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_key_without_a_usage_is_left_out,
        a_seventh_key_reports_rollover_and_keeps_the_modifiers,
        a_long_move_is_split_without_loss,
        NULL,
    };

    return suite_main("input gadget", tests);
}
