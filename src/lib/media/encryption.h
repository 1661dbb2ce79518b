/* encryption.h - who can show a source, as its "driver.encrypt" says. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

enum yk_encryption {
    YK_ENCRYPTION_SITE,    /* absent: yoke's players and browser screens; plain in an open site */
    YK_ENCRYPTION_PLAYERS, /* true: only yoke's players; needs a site key */
    YK_ENCRYPTION_NONE     /* false, or yoke's encoder does not send the stream: anyone */
};

/* Why a screen cannot show an encrypted source, and the way out. That takes the source's ID. */
#define YK_NOT_FOR_BROWSERS "the source is encrypted for yoke's players only"
#define YK_ADMIT_BROWSERS                                                                        \
    "to admit browser screens, run \"yoke change %s --reset encrypt\" on its host, or on a box " \
    "set \"Who can watch\" to \"This site's screens\""
#define YK_NOT_FOR_OTHERS "the source is encrypted, and the screen does not use yoke's own player"
#define YK_ADMIT_OTHERS                                                                          \
    "run \"yoke change %s --plain\" on its host, or on a box set \"Who can watch\" to \"Anyone " \
    "on the network\"; anyone on the network can then watch"
/* Ends a refusal of media that have no room for the seal. */
#define YK_OR_OMIT_SEAL ", or set \"encrypt\": false in driver, which lets anyone watch"

enum yk_encryption yk_encryption_of(const json_t *driver);
/* True if such a source is encrypted on a host that has a site key, or has none. */
bool yk_encryption_applies(enum yk_encryption encryption, bool has_key);
