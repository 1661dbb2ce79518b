/* sound_card.c - an ALSA plugin that plays its buffer in real time, to nowhere. It appends lines
 * "EVENT SECONDS" to the file named by its setting "log": beep, silence, underrun or stop, and when
 * a listener would have noticed it, on the monotonic clock. It records quiet noise, with a beep at
 * each whole second of that clock. sound_card.py describes its other settings.
 *
 * Deleting the log unplugs the card. Linux then fails each call on an open device with ENODEV, also
 * after the card has returned (snd_shutdown_f_ops in sound/core/init.c). A plugin cannot make all of
 * them fail, so this needs the same file in LD_PRELOAD. */
#define PIC /* makes ALSA's headers declare a loadable plugin */

#include <alsa/asoundlib.h>
#include <alsa/pcm_external.h>
#include <dlfcn.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#define RATE 48000
#define CHANNELS 2
#define BEEP_LEVEL 8000
#define BEEP_GAP (RATE / 10)        /* quiet frames before a new beep */
#define SILENCE_LENGTH (RATE / 200) /* consecutive zeros that count as silence */
#define BEEP_LENGTH (RATE / 25)
#define BEEP_WAVE 48 /* frames */
#define NOISE_LEVEL 1000
#define FRAME_BYTES (CHANNELS * 2)

struct card {
    snd_pcm_ioplug_t plug;
    int log;
    double rate;               /* by the monotonic clock */
    snd_pcm_sframes_t latency; /* frames between the buffer and the listener */
    bool is_batch;             /* the position moves in whole periods */
    bool is_running;
    double started_at;
    snd_pcm_uframes_t position; /* frames since the start */
    unsigned long quiet, zeros;
    unsigned seed;
};

static const struct card *output; /* the open one */

static double now_s(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static double time_of(const struct card *card, snd_pcm_uframes_t position)
{
    return card->started_at + (double)position / card->rate;
}

static bool is_recording(const struct card *card)
{
    return card->plug.stream == SND_PCM_STREAM_CAPTURE;
}

static void log_event(const struct card *card, const char *event)
{
    if (!is_recording(card)) {
        dprintf(card->log, "%s %.6f\n", event,
                time_of(card, card->position) + (double)card->latency / RATE);
    }
}

static void play_frame(struct card *card, int level)
{
    if (level >= BEEP_LEVEL && card->quiet >= BEEP_GAP) {
        log_event(card, "beep");
    }
    card->quiet = level >= BEEP_LEVEL ? 0 : card->quiet + 1;
    card->zeros = level == 0 ? card->zeros + 1 : 0;
    if (card->zeros == SILENCE_LENGTH) {
        log_event(card, "silence");
    }
    card->position++;
}

static void record_frame(struct card *card, int16_t *frame)
{
    int64_t phase = (int64_t)(time_of(card, card->position) * RATE) % RATE;
    int beep = phase % BEEP_WAVE < BEEP_WAVE / 2 ? 2 * BEEP_LEVEL : -2 * BEEP_LEVEL;
    int noise = rand_r(&card->seed) % (2 * NOISE_LEVEL) - NOISE_LEVEL;

    frame[0] = frame[1] = (int16_t)(phase < BEEP_LENGTH ? beep : noise);
    card->position++;
}

/* Plays or records what has become due since the last call. False if the buffer ended before that. */
static bool catch_up(struct card *card)
{
    const snd_pcm_ioplug_t *plug = &card->plug;
    int16_t *buffer = snd_pcm_ioplug_mmap_areas(&card->plug)->addr;
    snd_pcm_uframes_t due = (snd_pcm_uframes_t)((now_s() - card->started_at) * card->rate);
    snd_pcm_uframes_t end = plug->appl_ptr + (is_recording(card) ? plug->buffer_size : 0);

    while (card->position < due) {
        int16_t *frame = buffer + card->position % plug->buffer_size * CHANNELS;

        if (card->position == end) {
            log_event(card, "underrun");
            card->is_running = false;
            return false;
        }
        if (is_recording(card)) {
            record_frame(card, frame);
        } else {
            play_frame(card, abs(*frame));
        }
    }
    return true;
}

static snd_pcm_sframes_t on_pointer(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;
    snd_pcm_uframes_t step = card->is_batch ? plug->period_size : 1;

    if (card->is_running && !catch_up(card)) {
        return -EPIPE;
    }
    return (snd_pcm_sframes_t)(card->position / step * step);
}

static int on_delay(snd_pcm_ioplug_t *plug, snd_pcm_sframes_t *delay)
{
    const struct card *card = plug->private_data;
    snd_pcm_sframes_t position = on_pointer(plug);

    *delay = labs((snd_pcm_sframes_t)plug->appl_ptr - position) + card->latency;
    return position < 0 ? (int)position : 0;
}

/* The descriptor is always ready, so this waits until a period can be read or written. */
static int on_poll(snd_pcm_ioplug_t *plug, struct pollfd *fds, unsigned count,
                   unsigned short *events)
{
    const struct card *card = plug->private_data;
    double buffered = is_recording(card) ? 0 : (double)plug->buffer_size / card->rate;
    double rest = time_of(card, plug->appl_ptr + plug->period_size + 1) - buffered - now_s();

    (void)fds, (void)count;
    if (card->is_running && rest > 0) {
        usleep((useconds_t)(rest * 1e6));
    }
    *events = is_recording(card) ? POLLIN : POLLOUT;
    return 0;
}

static int on_prepare(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    card->is_running = false;
    card->position = card->quiet = card->zeros = 0;
    return 0;
}

static int on_start(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    card->is_running = true;
    card->started_at = now_s();
    return 0;
}

static int on_stop(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    if (card->is_running && catch_up(card)) {
        log_event(card, "stop");
    }
    card->is_running = false;
    return 0;
}

static int on_close(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    output = output == card ? NULL : output;
    close(card->log);
    free(card);
    return 0;
}

/* `buffer_min` is in bytes. */
static int set_capabilities(snd_pcm_ioplug_t *plug, unsigned buffer_min)
{
    static const unsigned access = SND_PCM_ACCESS_RW_INTERLEAVED, format = SND_PCM_FORMAT_S16;
    const struct {
        int parameter;
        unsigned min, max;
    } ranges[] = {
        {SND_PCM_IOPLUG_HW_RATE, RATE, RATE},
        {SND_PCM_IOPLUG_HW_CHANNELS, CHANNELS, CHANNELS},
        {SND_PCM_IOPLUG_HW_PERIODS, 2, plug->stream == SND_PCM_STREAM_CAPTURE ? 128 : 32},
        {SND_PCM_IOPLUG_HW_BUFFER_BYTES, buffer_min, 1 << 21},
        {SND_PCM_IOPLUG_HW_PERIOD_BYTES, 128, 1 << 16},
    };
    int result = snd_pcm_ioplug_set_param_list(plug, SND_PCM_IOPLUG_HW_ACCESS, 1, &access);

    if (result >= 0) {
        result = snd_pcm_ioplug_set_param_list(plug, SND_PCM_IOPLUG_HW_FORMAT, 1, &format);
    }
    for (size_t i = 0; result >= 0 && i < sizeof ranges / sizeof *ranges; i++) {
        result = snd_pcm_ioplug_set_param_minmax(plug, ranges[i].parameter, ranges[i].min,
                                                 ranges[i].max);
    }
    return result;
}

static int open_log(snd_config_t *settings)
{
    snd_config_t *setting;
    const char *path;

    if (snd_config_search(settings, "log", &setting) < 0 ||
        snd_config_get_string(setting, &path) < 0) {
        errno = EINVAL;
        return -1;
    }
    return open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
}

/* 0 if it is not given. */
static long number_of(snd_config_t *settings, const char *name)
{
    snd_config_t *setting;
    long number = 0;

    if (snd_config_search(settings, name, &setting) == 0) {
        (void)snd_config_get_integer(setting, &number);
    }
    return number;
}

static bool is_unplugged(void)
{
    struct stat log;

    return output != NULL && fstat(output->log, &log) == 0 && log.st_nlink == 0;
}

#define FAIL_IF_UNPLUGGED(name, ...)        \
    void *symbol = dlsym(RTLD_NEXT, #name); \
    __typeof__(name) *next;                 \
                                            \
    memcpy(&next, &symbol, sizeof next);    \
    return is_unplugged() ? -ENODEV : next(__VA_ARGS__)

int snd_pcm_status(snd_pcm_t *pcm, snd_pcm_status_t *status)
{
    FAIL_IF_UNPLUGGED(snd_pcm_status, pcm, status);
}

int snd_pcm_prepare(snd_pcm_t *pcm)
{
    FAIL_IF_UNPLUGGED(snd_pcm_prepare, pcm);
}

int snd_pcm_start(snd_pcm_t *pcm)
{
    FAIL_IF_UNPLUGGED(snd_pcm_start, pcm);
}

int snd_pcm_drop(snd_pcm_t *pcm)
{
    FAIL_IF_UNPLUGGED(snd_pcm_drop, pcm);
}

snd_pcm_sframes_t snd_pcm_writei(snd_pcm_t *pcm, const void *buffer, snd_pcm_uframes_t size)
{
    FAIL_IF_UNPLUGGED(snd_pcm_writei, pcm, buffer, size);
}

SND_PCM_PLUGIN_DEFINE_FUNC(simulated);

SND_PCM_PLUGIN_DEFINE_FUNC(simulated)
{
    static const snd_pcm_ioplug_callback_t callbacks = {.pointer = on_pointer,
                                                        .delay = on_delay,
                                                        .poll_revents = on_poll,
                                                        .prepare = on_prepare,
                                                        .start = on_start,
                                                        .stop = on_stop,
                                                        .close = on_close};
    struct card *card = calloc(1, sizeof *card);
    int result;

    (void)root;
    if (card == NULL) {
        return -ENOMEM;
    }
    card->log = open_log(conf);
    card->rate = RATE * (1 + (double)number_of(conf, "fast_ppm") / 1e6);
    card->latency = number_of(conf, "latency_ms") * RATE / 1000;
    card->is_batch = number_of(conf, "is_batch") != 0;
    card->plug = (snd_pcm_ioplug_t){.version = SND_PCM_IOPLUG_VERSION,
                                    .name = "simulated sound card",
                                    .flags = SND_PCM_IOPLUG_FLAG_BOUNDARY_WA,
                                    .mmap_rw = 1,         /* ALSA keeps the ring buffer */
                                    .poll_fd = card->log, /* always ready */
                                    .poll_events = POLLOUT,
                                    .callback = &callbacks,
                                    .private_data = card};
    result = card->log < 0 ? -errno : snd_pcm_ioplug_create(&card->plug, name, stream, mode);
    if (result < 0) {
        on_close(&card->plug);
        return result;
    }
    result = set_capabilities(&card->plug,
                              (unsigned)number_of(conf, "buffer_ms") * (RATE / 1000) * FRAME_BYTES);
    if (result < 0) {
        snd_pcm_ioplug_delete(&card->plug);
        return result;
    }
    output = is_recording(card) ? output : card;
    *pcmp = card->plug.pcm;
    return 0;
}

/* SND_PCM_PLUGIN_SYMBOL without its extra semicolon, which -Wpedantic rejects. */
SND_DLSYM_BUILD_VERSION(SND_PCM_PLUGIN_ENTRY(simulated), SND_PCM_DLSYM_VERSION)
