/* hardware.h - finds the sound cards and video decoders that the player can open. Call it inside
 * the sandbox, so that the answers hold for mpv. `root` contains dev and sys: "" outside tests. */
#pragma once

#include "media/playback.h"

struct yk_decoder_support {
    bool has_v4l2;   /* a stateful V4L2 decoder for H.264, as on a Raspberry Pi 4 */
    bool has_device; /* mpv may decode some format in hardware */
    /* To report when mpv decodes in software. YK_PLAYBACK_OFF: nothing can be done about it. */
    enum yk_playback_state software_cause;
};

/* Opens each device, which may wait for a GPU to wake up. */
struct yk_decoder_support yk_hardware_decoders(const char *root);
/* Initializes NVIDIA's driver, if the host has it. Call this before yk_sandbox_calls. */
void yk_hardware_start_cuda(void);
/* Why the sound device did not open. `error` is the message of mpv's audio output, or "". */
enum yk_playback_state yk_hardware_sound_failure(const char *root, const char *error);
