/* hotkey.h - takes the hotkey out of a desk's key events: one key that is held, and a digit or
 * Space. The held key is withheld until it is clear that it has its usual meaning. No I/O. */
#pragma once

#include <stdbool.h>

enum yk_hotkey_stage {
    YK_HOTKEY_INACTIVE, /* the key is up, or was passed on */
    YK_HOTKEY_WITHHELD,
    YK_HOTKEY_USED /* it has selected a computer, and is still down */
};

struct yk_hotkey {
    unsigned code;  /* Linux's, of the held key; 0: there is no hotkey */
    unsigned count; /* of computers; a higher digit is an ordinary key */
    void *owner;
    /* Also gets the release of a key whose press it did not get. */
    void (*pass)(void *owner, unsigned code, bool is_down);
    void (*select)(void *owner, unsigned number); /* from 1, or YK_HOTKEY_NEXT */
    enum yk_hotkey_stage stage;
};

/* For each change of a key or button. */
void yk_hotkey_key(struct yk_hotkey *hotkey, unsigned code, bool is_down);
/* Passes on a withheld key, because it modifies other input, such as the wheel. */
void yk_hotkey_flush(struct yk_hotkey *hotkey);
