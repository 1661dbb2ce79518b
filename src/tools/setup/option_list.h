/* option_list.h - lists of option names, with or without dashes, such as the value of --reset. */
#pragma once

#include "command/options.h"

/* Returns the next name without its dashes, and moves `list` past it. */
struct yk_slice yk_option_list_next(const char **list);
/* `list` may be NULL. */
bool yk_option_list_has(const char *list, struct yk_slice name);
/* True when --reset lists `option`, such as "--size". */
bool yk_option_is_reset(const struct yk_options *options, const char *option);
/* Sets a member to `value`, which it owns, or removes it if `option` is reset. NULL: not given. */
void yk_option_set_member(json_t *object, const char *member, json_t *value,
                          const struct yk_options *options, const char *option);
