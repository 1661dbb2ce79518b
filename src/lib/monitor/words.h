/* words.h - describes frames and changes for people. All texts are escaped for terminals. */
#pragma once

#include "monitor/reception.h"

/* Bytes of one description; a longer one is cut between characters. */
#define YK_TEXT_MAX_BYTES 1024

/* Writes the content of a frame, without its origin and type: "pending, shows enc-1 (7/op-a)". */
void yk_frame_text(char out[YK_TEXT_MAX_BYTES], const struct yk_received_frame *received);
/* Writes what changed, without the id: "unanswered: pair with enc-1 (7/op-a), by cli-desk-1f". */
void yk_change_text(char out[YK_TEXT_MAX_BYTES], const struct yk_observer *observer,
                    const struct yk_change *change);
/* Writes the local time of day: "09:30:00.250". */
void yk_clock_text(char out[16], struct yk_timestamp at);
/* Writes the date and the local time of day: "2026-01-31 09:30:00.250". */
void yk_date_words(char out[28], struct yk_timestamp at);
