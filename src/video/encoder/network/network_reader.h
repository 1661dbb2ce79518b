/* network_reader.h - the thread that reads a network source and reconnects forever. */
#pragma once

#include "encoder/network/network_queue.h"
#include "media/encoder_settings.h"

/* Fills the queue with packets and failures until the process ends. Keeps both arguments. Returns 0
 * or a libav error. */
int yk_network_reader_start(const struct yk_encoder_settings *settings, struct yk_queue *queue);
