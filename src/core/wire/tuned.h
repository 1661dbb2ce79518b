/* tuned.h - the trait `tuned`: what a source's TV tuner shows, and what came of the last request
 * to change it (docs/spec/extensions.md#tv-channels). */
#pragma once

#include "core/wire/json.h"
#include "core/wire/tv_channel.h"

#define YK_TUNED_NAME_MAX 32 /* bytes */
#define YK_TUNED_TITLE_MAX 64
/* How long the author of a request waits for its result. A slow receiver takes 8 s for each answer:
 * three for a read in progress, five to wake up and tune, and six to read the channel back twice. */
#define YK_TUNE_WAIT (120 * YK_SECOND)

/* NAME, name on the wire, "cause; remedy" for people */
#define YK_TUNE_RESULTS(X)                                                                         \
    X(NONE, "", "")                                                                                \
    X(TUNING, "tuning", "the tuner has not confirmed the channel yet; check the picture")          \
    X(DONE, "done", "")                                                                            \
    X(UNKNOWN_CHANNEL, "unknown-channel",                                                          \
      "the tuner does not have this channel; check the number")                                    \
    X(BUSY, "busy", "the tuner is busy, or cannot receive this channel now; try again")            \
    X(NO_SIGNAL, "no-signal", "the channel has no signal; check the antenna or cable")             \
    X(PROTECTED, "protected", "the channel is encrypted or copy-protected; choose another")        \
    X(REFUSED, "refused", "the tuner refuses remote control; allow it in the tuner's settings")    \
    X(UNREACHABLE, "unreachable", "the tuner does not respond; check its power and network")       \
    X(WRONG_DEVICE, "wrong-device", "another device has the tuner's address; set it up again")     \
    X(LATE, "late", "the request arrived too late; try again, and check the clocks if it repeats") \
    X(FAILED, "failed", "the tuner did not change the channel; see the source's log")

#define YK_TUNE_ENUM(NAME, ...) YK_TUNE_##NAME,
enum yk_tune_result { YK_TUNE_RESULTS(YK_TUNE_ENUM) YK_TUNE_END };

/* A zeroed struct is not announced. */
struct yk_tuned {
    uint64_t stamp;               /* of the `tv_channel` that `result` is about; 0: none yet */
    enum yk_tune_result result;   /* NONE without a stamp */
    struct yk_tv_channel channel; /* not set: unknown */
    bool is_assumed;              /* the tuner cannot be read, so `channel` is the last one sent */
    bool is_standby;
    char name[YK_TUNED_NAME_MAX + 1];   /* "ESPN" */
    char title[YK_TUNED_TITLE_MAX + 1]; /* of the programme */
};

const char *yk_tune_result_name(enum yk_tune_result result);
/* A name that this version does not know is YK_TUNE_FAILED. */
enum yk_tune_result yk_tune_result_find(struct yk_slice name);
/* "cause; remedy", or "" for NONE and DONE. */
const char *yk_tune_result_text(enum yk_tune_result result);
/* What came of the request with this stamp: TUNING until the source has finished it, and NONE once
 * a newer one has replaced it. */
enum yk_tune_result yk_tuned_result(const struct yk_tuned *tuned, uint64_t stamp);

/* Takes any bytes. Drops control characters and invalid UTF-8, and cuts at a character. */
void yk_tuned_set_texts(struct yk_tuned *tuned, struct yk_slice name, struct yk_slice title);
bool yk_tuned_equal(const struct yk_tuned *a, const struct yk_tuned *b);

/* Writes the member `tuned` into an open object, unless there is nothing to say. */
void yk_tuned_write(struct yk_json_writer *writer, const struct yk_tuned *tuned);
/* Reads its value from canonical JSON into zeroed `tuned`. Parts of any other form are skipped. */
void yk_tuned_read(const struct yk_json *json, size_t object, struct yk_tuned *tuned);
