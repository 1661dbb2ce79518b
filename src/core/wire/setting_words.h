/* setting_words.h - the values of settings as people type them, on every surface. */
#pragma once

#include "core/wire/settings.h"

/* Like yk_setting_parse, but power and switches may have any case or a common synonym ("Standby",
 * "yes"), a number may end in ".0", and a volume in "%". */
YK_MUST_USE bool yk_setting_parse_typed(struct yk_settings *settings, enum yk_setting key,
                                        const char *text);
