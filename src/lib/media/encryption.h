/* encryption.h - who can show a source, as its "driver.encrypt" says. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

enum yk_encryption {
    YK_ENCRYPTION_SITE,    /* absent: yoke's players and browser screens; plain in an open site */
    YK_ENCRYPTION_PLAYERS, /* true: only yoke's players; needs a site key */
    YK_ENCRYPTION_NONE     /* false, or yoke's encoder does not send the stream: anyone */
};

/* Why a screen cannot show an encrypted source, and the way out, in a shell and on a box. */
#define YK_NOT_FOR_BROWSERS "the source is encrypted for yoke's players only"
#define YK_ADMIT_BROWSERS                                                                         \
    "admit browser screens with \"yoke change SOURCE --reset encrypt\", or on a box under \"Who " \
    "can watch\" in the source's form"
#define YK_NOT_FOR_OTHERS "the source is encrypted, and the screen does not use yoke's own player"
#define YK_ADMIT_OTHERS                                                                         \
    "run \"yoke change SOURCE --plain\", or on a box change \"Who can watch\" in the source's " \
    "form, but anyone on the network can then watch"
/* Ends a refusal of media that have no room for the seal. */
#define YK_OR_OMIT_SEAL ", or set \"encrypt\": false in driver, which lets anyone watch"

enum yk_encryption yk_encryption_of(const json_t *driver);
/* True if such a source is encrypted on a host that has a site key, or has none. */
bool yk_encryption_applies(enum yk_encryption encryption, bool has_key);
