#include "encoder/audio_input.h"

#include <alsa/asoundlib.h>
#include <libavutil/time.h>
#include <pthread.h>
#include <stdatomic.h>

#include "media/alsa.h"
#include "media/card_sound.h"

#define CHANNELS 2
#define PREFERRED_RATE 48000
#define PERIOD_US 10000
#define BUFFER_US 1000000 /* adds no delay; bridges the time in which video is encoded */
#define READ_MAX 4096     /* samples */
#define POLL_US 100000
#define STALL_US 2000000
#define RETRY_US 1000000
#define AUDIO_WAIT_US 150000

#define SMOOTHING_US 1000000 /* time constant of the clock filter */
#define JUMP_US 100000       /* a larger clock error means that samples were lost */
#define MEASUREMENT_MAX_US 5000

struct yk_audio_input {
    const struct yk_source *source;
    const char *name; /* the configured device, or `own` */
    char own[YK_CARD_SOUND_MAX];
    pthread_t thread;
    atomic_bool is_closing;
    snd_pcm_t *pcm;
    unsigned rate;
    AVFrame *frame;
    int64_t end_us; /* capture time of the next sample; 0: unknown */
};

/* ---- the device */

static void discard_message(const char *file, int line, const char *function, int error,
                            const char *format, ...)
{
    (void)file, (void)line, (void)function, (void)error, (void)format;
}

static int configure(struct yk_audio_input *input, snd_pcm_hw_params_t *params)
{
    unsigned period = PERIOD_US, buffer = BUFFER_US;
    snd_pcm_t *pcm = input->pcm;
    int error;

    /* The device keeps its native rate, because the output has the better resampler. */
    input->rate = PREFERRED_RATE;
    if ((error = snd_pcm_hw_params_any(pcm, params)) < 0 ||
        (error = snd_pcm_hw_params_set_rate_resample(pcm, params, 0)) < 0 ||
        (error = snd_pcm_hw_params_set_access(pcm, params, SND_PCM_ACCESS_RW_INTERLEAVED)) < 0 ||
        (error = snd_pcm_hw_params_set_format(pcm, params, SND_PCM_FORMAT_S16)) < 0 ||
        (error = snd_pcm_hw_params_set_channels(pcm, params, CHANNELS)) < 0 ||
        (error = snd_pcm_hw_params_set_rate_near(pcm, params, &input->rate, NULL)) < 0 ||
        (error = snd_pcm_hw_params_set_period_time_near(pcm, params, &period, NULL)) < 0 ||
        (error = snd_pcm_hw_params_set_buffer_time_near(pcm, params, &buffer, NULL)) < 0) {
        return error;
    }
    return snd_pcm_hw_params(pcm, params);
}

static int start(struct yk_audio_input *input)
{
    int error = snd_pcm_prepare(input->pcm);

    input->end_us = 0;
    return error < 0 ? error : snd_pcm_start(input->pcm);
}

/* The plug layer converts any sample format and channel count. */
static int open_named(struct yk_audio_input *input, const char *device)
{
    char name[512] = "plug:'";

    input->name = device;
    for (const char *c = device; *c != '\0'; c++) {
        yk_append(name, sizeof name, *c == '\'' || *c == '\\' ? "\\" : "", "%c", *c);
    }
    yk_append(name, sizeof name, "", "'");
    return snd_pcm_open(&input->pcm, name, SND_PCM_STREAM_CAPTURE, SND_PCM_NONBLOCK);
}

/* A device that ALSA's configuration calls "auto" takes precedence over the card's own. */
static bool lacks_own_sound(const struct yk_audio_input *input, int error)
{
    return error == -ENOENT && strcmp(input->name, YK_CARD_SOUND) == 0;
}

static int open_device(struct yk_audio_input *input)
{
    const struct yk_source *source = input->source;
    snd_pcm_hw_params_t *params = NULL;
    int error = open_named(input, source->settings->audio);

    if (lacks_own_sound(input, error) && source->settings->kind->type == YK_SOURCE_CAPTURE &&
        yk_card_sound_find(input->own, source->path)) {
        error = open_named(input, input->own);
    }
    if (error < 0) {
        input->pcm = NULL;
        return error;
    }
    error = snd_pcm_hw_params_malloc(&params);
    if (error == 0) {
        error = configure(input, params);
        snd_pcm_hw_params_free(params);
    }
    return error < 0 ? error : start(input);
}

/* ALSA reports a card that it may not open as missing. */
static bool is_denied(void)
{
    int fd = open("/dev/snd/timer", O_RDONLY | O_CLOEXEC);

    if (fd >= 0) {
        close(fd);
    }
    return fd < 0 && (errno == EACCES || errno == EPERM);
}

static void warn(const struct yk_audio_input *input, int error)
{
    const char *cause = snd_strerror(error);
    const char *remedy =
        "choose a sound card from \"arecord -L\"; PipeWire and PulseAudio are not supported";
    struct yk_failure warning;

    if (lacks_own_sound(input, error)) {
        cause = "the input has no sound of its own on USB";
        remedy = "choose a device from \"arecord -L\", or remove driver.audio";
    } else if (error == -EBUSY) {
        cause = "device is busy";
        remedy = "stop the program that is using it (fuser -v /dev/snd/*)";
    } else if (error == -ETIMEDOUT || error == -EIO) {
        cause = "no audio is received";
        remedy = "check the device and its input signal";
    } else if (error == -EACCES || is_denied()) {
        cause = "permission denied";
        remedy = "add the agent's user to the group audio, and restart the agent";
    } else if (error == -ENOENT || error == -ENODEV || error == -ENXIO || error == -EBADFD) {
        cause = "device not found";
        remedy = "plug it in, or choose one from \"arecord -L\"";
    }
    yk_fail(&warning, YK_FAULT_AUDIO_INPUT_FAILED, remedy, "audio device \"%s\": %s", input->name,
            cause);
    yk_status_warn(&warning);
}

/* ---- samples */

/* The capture time of the samples just read. Counting samples gives a smooth time that drifts, and
 * the device's delay a noisy one that does not. So the count is pulled slowly toward the delay. */
static int64_t capture_time(struct yk_audio_input *input, int count)
{
    int64_t duration = av_rescale(count, AV_TIME_BASE, input->rate), before, now, error;
    snd_pcm_sframes_t delay = 0;

    input->end_us += duration;
    yk_sleep_until(input->end_us); /* plugins without a clock deliver as fast as they are read */
    before = av_gettime_relative();
    (void)snd_pcm_delay(input->pcm, &delay);
    now = av_gettime_relative();
    error = now - av_rescale(FFMAX(delay, 0), AV_TIME_BASE, input->rate) - input->end_us;
    /* A measurement during which the thread was preempted is used only if it is the first. */
    if (now - before <= MEASUREMENT_MAX_US || input->end_us == duration) {
        input->end_us += FFABS(error) > JUMP_US ? error : error * duration / SMOOTHING_US;
    }
    return input->end_us - duration;
}

/* Returns the number of samples, which may be 0, or a negative errno. */
static int forward_samples(struct yk_audio_input *input)
{
    AVFrame *frame = input->frame;
    int count;

    av_frame_unref(frame);
    frame->format = AV_SAMPLE_FMT_S16;
    frame->sample_rate = (int)input->rate;
    frame->nb_samples = READ_MAX;
    av_channel_layout_default(&frame->ch_layout, CHANNELS);
    if (av_frame_get_buffer(frame, 0) < 0) {
        return -ENOMEM;
    }
    (void)snd_pcm_wait(input->pcm, POLL_US / 1000); /* the read reports any error */
    count = (int)snd_pcm_readi(input->pcm, frame->data[0], READ_MAX);
    if (count == -EPIPE || count == -ESTRPIPE) { /* overrun, or resume from suspend */
        return start(input);
    }
    if (count > 0) {
        frame->nb_samples = count;
        frame->pts = capture_time(input, count);
        (void)yk_output_audio(input->source->output, frame); /* the video reports a broken output */
    }
    return count == -EAGAIN || count == -EINTR ? 0 : count;
}

/* Returns a negative errno, or 0 when the input is closed. */
static int record(struct yk_audio_input *input)
{
    int64_t stalls_at = INT64_MAX;
    int result = open_device(input);

    while (result >= 0 && !input->is_closing) {
        result = forward_samples(input);
        if (result > 0) {
            stalls_at = INT64_MAX;
            yk_status_warn(NULL);
        } else if (av_gettime_relative() > stalls_at) {
            result = -ETIMEDOUT;
        } else if (stalls_at == INT64_MAX) {
            stalls_at = av_gettime_relative() + STALL_US;
        }
    }
    if (input->pcm != NULL) {
        snd_pcm_close(input->pcm);
    }
    snd_config_update_free_global(); /* the cached configuration lacks cards plugged in later */
    return FFMIN(result, 0);
}

static void *run_thread(void *argument)
{
    struct yk_audio_input *input = argument;
    int error;

    snd_lib_error_set_handler(discard_message);
    while (!input->is_closing && (error = record(input)) < 0) {
        warn(input, error);
        for (int waited = 0; waited < RETRY_US && !input->is_closing; waited += POLL_US) {
            av_usleep(POLL_US);
        }
    }
    return NULL;
}

/* ---- the source */

static struct yk_audio_input *start_thread(struct yk_source *source)
{
    struct yk_audio_input *input = calloc(1, sizeof *input);
    struct yk_failure warning;

    if (input != NULL) {
        input->source = source;
        input->frame = av_frame_alloc();
        if (input->frame != NULL && pthread_create(&input->thread, NULL, run_thread, input) == 0) {
            return input;
        }
        av_frame_free(&input->frame);
        free(input);
    }
    yk_fail(&warning, YK_FAULT_AUDIO_INPUT_FAILED, "check the service's memory and task limits",
            "cannot start the audio thread");
    yk_status_warn(&warning);
    return NULL;
}

struct yk_audio_input *yk_audio_input_confine(struct yk_source *source, const char *const *paths)
{
    if (source->settings->audio[0] == '\0') {
        yk_source_confine(YK_SANDBOX_ENCODER, paths);
        return NULL;
    }
    yk_alsa_prepare();
    yk_source_confine(YK_SANDBOX_RECORDER, paths);
    return start_thread(source);
}

void yk_audio_input_close(struct yk_audio_input *input)
{
    if (input != NULL) {
        input->is_closing = true;
        pthread_join(input->thread, NULL);
        av_frame_free(&input->frame);
        free(input);
    }
}

int yk_audio_input_start_output(struct yk_source *source)
{
    struct yk_output_format format = yk_source_format(source);

    format.has_audio = source->settings->audio[0] != '\0';
    format.has_low_delay = format.has_audio && source->settings->has_low_delay;
    format.audio_wait_us = AUDIO_WAIT_US;
    return yk_output_start(source->output, &format);
}
