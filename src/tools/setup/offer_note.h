/* offer_note.h - tells an installer who cannot use a new source that has no room. */
#pragma once

#include <jansson.h>

/* `sources` has an item of PUT /devices for each one, and `subject` names them. Owns `sources`. */
void yk_offer_note_print(json_t *sources, const char *subject);
