/* source.h - the interface between the encoder's main loop and each kind of source. */
#pragma once

#include "encoder/output.h"
#include "encoder/sender.h"
#include "encoder/status.h"
#include "media/encoder_settings.h"
#include "media/sandbox.h"

struct yk_source {
    const struct yk_encoder_settings *settings;
    const char *path;         /* of the device, file or folder; NULL for other kinds */
    struct yk_output *output; /* takes decoded frames */
    struct yk_sender *sender; /* takes packets that are copied; NULL in a probe */
    void *state;              /* belongs to the kind of source; kept between runs */
};

struct yk_source_ops {
    /* Called once, before any thread exists. Opens what the sandbox would forbid, and enters the
     * sandbox. On false, the encoder reports `failure` and exits. */
    bool (*prepare)(struct yk_source *source, struct yk_failure *failure);
    /* Plays until the source fails, frees what it opened, and fills `failure`. It is called again
     * after a second, unless the failure needs a restart. */
    void (*run)(struct yk_source *source, struct yk_failure *failure);
};

extern const struct yk_source_ops yk_capture_source, yk_desktop_source, yk_file_source,
    yk_network_source, yk_page_source, yk_share_source, yk_test_source;

/* Enters the sandbox of a role, with access to `paths`, which ends with NULL. Logs a warning if the
 * kernel lacks a feature. */
void yk_source_confine(enum yk_sandbox_role role, const char *const *paths);
/* The configured or default size and rates, without audio. */
struct yk_output_format yk_source_format(const struct yk_source *source);
/* Fills `failure` from a libav error of the output. Always returns false. */
bool yk_fail_encoding(struct yk_failure *failure, int error);
/* Sleeps until a time on the clock of yk_sender_now. */
void yk_sleep_until(int64_t time);
