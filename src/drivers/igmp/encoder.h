/* encoder.h - the igmp driver's connection to yoke-encoder, the encoder that it starts. It asks for
 * key frames, and hears whether the encoder sends. */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "base/process.h"
#include "drivers/driver.h"
#include "drivers/igmp/settings.h"
#include "media/encoder_status.h"
#include "media/seal.h"

#define YK_IGMP_INSTALL_ENCODER "install the package yoke-encoder, or run \"make encoder\""

struct yk_igmp_encoder;

/* `changed` is called from the loop when the answer of one of the next two functions has changed.
 * NULL when there is no memory. */
struct yk_igmp_encoder *yk_igmp_encoder_open(uv_loop_t *loop, void *owner,
                                             void (*changed)(void *owner), yk_driver_tuned *tuned);
/* The loop has to run once more, to free the memory. */
void yk_igmp_encoder_close(struct yk_igmp_encoder *encoder);

/* True once, after the pause of yk_igmp_encoder_restart_soon. */
bool yk_igmp_encoder_pop_restart(struct yk_igmp_encoder *encoder);
/* The latest status of the encoder that was started last. */
const struct yk_encoder_status *yk_igmp_encoder_status(const struct yk_igmp_encoder *encoder);
/* The reported fault if it means that there is no video; otherwise NULL. */
const struct yk_encoder_problem *yk_igmp_encoder_failure(const struct yk_igmp_encoder *encoder);
/* Call this each second. Returns the seconds of silence once they show a hang, otherwise 0. It
 * counts calls, so that a pause of the whole host does not count. */
unsigned yk_igmp_encoder_count_silence(struct yk_igmp_encoder *encoder,
                                       const struct yk_process *process);
/* For an encoder that has exited to get a new sandbox. If it reported a failure, schedules a restart
 * and returns true: the node's own retries are up to 30 s apart. */
bool yk_igmp_encoder_restart_soon(struct yk_igmp_encoder *encoder);

/* Makes a connection for an encoder that is about to be started. Returns its standard input, to be
 * closed when it has started; -1 and errno on an error. Its first packets are `url` and `sealer`,
 * each unless NULL. */
int yk_igmp_encoder_connect(struct yk_igmp_encoder *encoder, const char *url,
                            const struct yk_sealer *sealer);
/* Asks a running encoder for another channel. `tuned` gets the result, or FAILED when any encoder
 * ends. */
void yk_igmp_encoder_retune(struct yk_igmp_encoder *encoder, const char *url);
/* Asks for a key frame. */
void yk_igmp_encoder_refresh(struct yk_igmp_encoder *encoder);

/* Calls `note` with a line about what this host lacks for yoke-encoder. */
void yk_igmp_encoder_survey(const struct yk_igmp_settings *settings,
                            void (*note)(const char *line));
