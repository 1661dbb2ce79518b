#include "encoder/network/network_retune.h"

#include <libavutil/avstring.h>
#include <libavutil/time.h>
#include <stdio.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/network_clues.h"

#define TRIAL_US 15000000
#define RELEASE_US 1500000 /* a tuner may need this long to notice that its connection has ended */
#define RETRY_US 100000

static struct {
    enum { PLAYING, TRYING, RETURNING } state;
    int64_t since;
    char previous[YK_URL_MAX];
} retune;

bool yk_retune_begin(char url[YK_URL_MAX])
{
    if (!yk_status_wants_channel()) {
        return false;
    }
    if (retune.state == PLAYING) {
        av_strlcpy(retune.previous, url, sizeof retune.previous);
    }
    yk_status_pop_channel(url);
    retune.state = TRYING;
    retune.since = av_gettime_relative();
    yk_clues.has_played = false;
    return true;
}

bool yk_retune_must_abort(void)
{
    return yk_status_wants_channel() ||
           (retune.state == TRYING && av_gettime_relative() > retune.since + TRIAL_US);
}

void yk_retune_played(void)
{
    if (retune.state == TRYING) {
        yk_status_tuned(YK_TUNE_DONE);
    }
    retune.state = PLAYING;
}

/* FFmpeg 5 does not read the headers of an error response, so there every 503 is BUSY. */
static enum yk_tune_result result_of(const struct yk_failure *failure)
{
    int status = yk_clues.cause == YK_CAUSE_STATUS ? yk_clues.status : 0;
    int error = yk_clues.hdhomerun_error;
    enum yk_fault fault = failure->fault;

    if (status == 404 || status == 410) {
        return YK_TUNE_UNKNOWN_CHANNEL;
    }
    if (error == 811 || fault == YK_FAULT_SCRAMBLED || fault == YK_FAULT_ENCRYPTED) {
        return YK_TUNE_PROTECTED;
    }
    if (error == 806 || error == 807 || fault == YK_FAULT_SERVER_STALLED ||
        fault == YK_FAULT_NO_VIDEO || fault == YK_FAULT_EMPTY_STREAM) {
        return YK_TUNE_NO_SIGNAL;
    }
    return status == 503                          ? YK_TUNE_BUSY
           : fault == YK_FAULT_LOGIN_REFUSED      ? YK_TUNE_REFUSED
           : fault == YK_FAULT_SERVER_UNREACHABLE ? YK_TUNE_UNREACHABLE
                                                  : YK_TUNE_FAILED;
}

bool yk_retune_failed(char url[YK_URL_MAX], const struct yk_failure *failure)
{
    enum yk_tune_result result = result_of(failure);

    if (failure->needs_restart || yk_status_wants_channel() || retune.state == PLAYING) {
        return !failure->needs_restart && yk_status_wants_channel();
    }
    if ((result == YK_TUNE_BUSY || result == YK_TUNE_UNREACHABLE) &&
        av_gettime_relative() < retune.since + RELEASE_US) {
        av_usleep(RETRY_US);
        return true;
    }
    if (retune.state == RETURNING) {
        retune.state = PLAYING;
        return false;
    }
    fprintf(stderr, "raw answer to a change of channel: %s; X-HDHomeRun-Error: %d\n",
            failure->cause, yk_clues.hdhomerun_error);
    yk_status_tuned(result);
    av_strlcpy(url, retune.previous, YK_URL_MAX);
    retune.state = RETURNING;
    retune.since = av_gettime_relative();
    return true;
}
