#include <linux/input-event-codes.h>

#include "base/refusal.h"
#include "drivers/input/hotkey.h"
#include "lib/suite.h"

/* A negative code is a release. */
#define RESULT(...) result((const int[]){__VA_ARGS__, 0})
#define HOT KEY_RIGHTCTRL

static char trace[128];
static unsigned count = 9;

static void pass(void *owner, unsigned code, bool is_down)
{
    static bool down[KEY_CNT];

    (void)owner;
    if (down[code] != is_down) {
        yk_append(trace, sizeof trace, " ", "%c%s", is_down ? '+' : '-',
                  code == HOT ? "ctrl" : "key");
    }
    down[code] = is_down;
}

static void select_computer(void *owner, unsigned number)
{
    (void)owner;
    yk_append(trace, sizeof trace, " ", "%u", number);
}

static const char *result(const int *codes)
{
    struct yk_hotkey hotkey = {
        .code = HOT, .count = count, .pass = pass, .select = select_computer};

    trace[0] = 0;
    for (; *codes != 0; codes++) {
        yk_hotkey_key(&hotkey, (unsigned)abs(*codes), *codes > 0);
    }
    return trace;
}

START_TEST(nothing_of_a_hotkey_is_passed_on)
{
    ck_assert_str_eq(RESULT(HOT, KEY_1, -KEY_1, -HOT), "1");
    ck_assert_str_eq(RESULT(HOT, KEY_KP9, -HOT, -KEY_KP9), "9");
    ck_assert_str_eq(RESULT(HOT, KEY_SPACE, -KEY_SPACE, KEY_SPACE, -KEY_SPACE, -HOT), "0 0");
}
END_TEST

START_TEST(typing_may_overlap_a_hotkey)
{
    ck_assert_str_eq(RESULT(KEY_A, HOT, -KEY_A, KEY_2, KEY_B, -HOT, -KEY_2, -KEY_B),
                     "+key -key 2 +key -key");
}
END_TEST

START_TEST(the_keys_keep_their_other_uses)
{
    ck_assert_str_eq(RESULT(HOT, -HOT, KEY_1, -KEY_1), "+ctrl -ctrl +key -key");
    ck_assert_str_eq(RESULT(HOT, KEY_0, -KEY_0, -HOT), "+ctrl +key -key -ctrl");
    ck_assert_str_eq(RESULT(HOT, BTN_LEFT, -HOT, -BTN_LEFT), "+ctrl +key -ctrl -key");
    ck_assert_str_eq(RESULT(HOT, KEY_LEFTSHIFT, KEY_1), "+ctrl +key +key");
}
END_TEST

START_TEST(a_digit_beyond_the_list_is_an_ordinary_key)
{
    count = 2;
    ck_assert_str_eq(RESULT(HOT, KEY_3, -KEY_3, -HOT), "+ctrl +key -key -ctrl");
    ck_assert_str_eq(RESULT(HOT, KEY_KP7, -KEY_KP7, -HOT), "+ctrl +key -key -ctrl");
    ck_assert_str_eq(RESULT(HOT, KEY_2, -KEY_2, KEY_SPACE, -KEY_SPACE, -HOT), "2 0");
    count = 9;
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        nothing_of_a_hotkey_is_passed_on,
        typing_may_overlap_a_hotkey,
        the_keys_keep_their_other_uses,
        a_digit_beyond_the_list_is_an_ordinary_key,
        NULL,
    };

    return suite_main("input hotkey", tests);
}
