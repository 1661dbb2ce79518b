#include "drivers/input/hotkey.h"

#include <linux/input-event-codes.h>

#include "drivers/driver.h"

static bool find_number(unsigned code, unsigned *number)
{
    static const unsigned keypad[] = {KEY_KP1, KEY_KP2, KEY_KP3, KEY_KP4, KEY_KP5,
                                      KEY_KP6, KEY_KP7, KEY_KP8, KEY_KP9};

    for (unsigned i = 0; i < sizeof keypad / sizeof *keypad; i++) {
        if (code == KEY_1 + i || code == keypad[i]) {
            *number = i + 1;
            return true;
        }
    }
    *number = YK_HOTKEY_NEXT;
    return code == KEY_SPACE;
}

void yk_hotkey_flush(struct yk_hotkey *hotkey)
{
    if (hotkey->stage == YK_HOTKEY_WITHHELD) {
        hotkey->stage = YK_HOTKEY_INACTIVE;
        hotkey->pass(hotkey->owner, hotkey->code, true);
    }
}

void yk_hotkey_key(struct yk_hotkey *hotkey, unsigned code, bool is_down)
{
    bool is_held_key = code != 0 && code == hotkey->code;
    unsigned number;

    if (is_held_key && is_down) {
        hotkey->stage = YK_HOTKEY_WITHHELD;
    } else if (is_held_key) {
        yk_hotkey_flush(hotkey);
        hotkey->stage = YK_HOTKEY_INACTIVE;
        hotkey->pass(hotkey->owner, code, false);
    } else if (is_down && hotkey->stage != YK_HOTKEY_INACTIVE && find_number(code, &number) &&
               number <= hotkey->count) {
        hotkey->stage = YK_HOTKEY_USED;
        hotkey->select(hotkey->owner, number);
    } else {
        if (is_down) {
            yk_hotkey_flush(hotkey);
        }
        hotkey->pass(hotkey->owner, code, is_down);
    }
}
