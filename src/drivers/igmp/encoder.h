/* encoder.h - the igmp driver's connection to yoke-encoder, the encoder that it starts. It asks for
 * key frames, and hears whether the encoder sends. */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "drivers/igmp/command.h"

struct yk_igmp_encoder;

/* `changed` is called from the loop when the answer of one of the next two functions has changed.
 * NULL when there is no memory. */
struct yk_igmp_encoder *yk_igmp_encoder_open(uv_loop_t *loop, void *owner,
                                             void (*changed)(void *owner));
/* The loop has to run once more, to free the memory. */
void yk_igmp_encoder_close(struct yk_igmp_encoder *encoder);

/* False until all other producers have had the time to announce themselves. So the log says which
 * of them has the same group before two encoders send to it. */
bool yk_igmp_encoder_may_start(const struct yk_igmp_encoder *encoder);
/* True while the encoder says that it sends. */
bool yk_igmp_encoder_sends(const struct yk_igmp_encoder *encoder);

/* Makes a connection for an encoder that is about to be started. Returns its standard input, to be
 * closed when it has started; -1 and errno on an error. */
int yk_igmp_encoder_connect(struct yk_igmp_encoder *encoder);
/* Asks for a key frame. */
void yk_igmp_encoder_refresh(struct yk_igmp_encoder *encoder);

/* Calls `note` with a line about what this host lacks for this command of yoke-encoder. */
void yk_igmp_encoder_survey(const struct yk_command *command, void (*note)(const char *line));
