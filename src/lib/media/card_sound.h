/* card_sound.h - finds the sound of a USB capture card. Linux numbers and names sound cards in the
 * order of their detection, so only the USB device tells identical cards apart. */
#pragma once

#include <stdbool.h>

#define YK_CARD_SOUND "auto" /* the value of "driver.audio" that stands for it */
#define YK_CARD_SOUND_MAX 32 /* bytes */

/* Writes the ALSA device, such as "hw:2,0", of the card whose video device is `path`. It is valid
 * only until the card is unplugged. False if the card has none, or is not on USB. */
bool yk_card_sound_find(char out[YK_CARD_SOUND_MAX], const char *path);
