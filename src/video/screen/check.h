/* check.h - for "yoke screen --check": tries what a stream needs, and says what will be used. */
#pragma once

#include "screen/desktop.h"
#include "screen/picture.h"

/* Decodes a picture and plays silence, for some seconds at most. Prints output, decoder and sound
 * device, a line each, and advice about a TV and the desktop. */
void yk_screen_check(struct yk_picture *picture, enum yk_desktop desktop);
