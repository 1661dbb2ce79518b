/* sound_card.c - an ALSA plugin that plays its buffer in real time, to nowhere. It appends lines
 * "EVENT SECONDS" to the file named by its setting "log": beep, silence, underrun or stop, and when
 * a listener would have noticed it, on the monotonic clock. */
#define PIC /* makes ALSA's headers declare a loadable plugin */

#include <alsa/asoundlib.h>
#include <alsa/pcm_external.h>
#include <stdbool.h>
#include <stdint.h>

#define RATE 48000
#define CHANNELS 2
#define BEEP_LEVEL 8000
#define BEEP_GAP (RATE / 10)        /* quiet frames before a new beep */
#define SILENCE_LENGTH (RATE / 200) /* consecutive zeros that count as silence */

struct card {
    snd_pcm_ioplug_t plug;
    int log;
    bool is_playing;
    double started_at;
    snd_pcm_uframes_t played; /* frames since the start */
    unsigned long quiet, zeros;
};

static double now_s(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void log_event(const struct card *card, const char *event)
{
    dprintf(card->log, "%s %.6f\n", event, card->started_at + (double)card->played / RATE);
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
    card->played++;
}

/* Plays what has become due since the last call. False if the buffer did not hold that much. */
static bool catch_up(struct card *card)
{
    const int16_t *buffer = snd_pcm_ioplug_mmap_areas(&card->plug)->addr;
    snd_pcm_uframes_t due = (snd_pcm_uframes_t)((now_s() - card->started_at) * RATE);

    while (card->played < due) {
        if (card->played == card->plug.appl_ptr) {
            log_event(card, "underrun");
            card->is_playing = false;
            return false;
        }
        play_frame(card, abs(buffer[card->played % card->plug.buffer_size * CHANNELS]));
    }
    return true;
}

static snd_pcm_sframes_t on_pointer(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    return card->is_playing && !catch_up(card) ? -EPIPE : (snd_pcm_sframes_t)card->played;
}

static int on_prepare(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    card->is_playing = false;
    card->played = card->quiet = card->zeros = 0;
    return 0;
}

static int on_start(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    card->is_playing = true;
    card->started_at = now_s();
    return 0;
}

static int on_stop(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    if (card->is_playing && catch_up(card)) {
        log_event(card, "stop");
    }
    card->is_playing = false;
    return 0;
}

static int on_close(snd_pcm_ioplug_t *plug)
{
    struct card *card = plug->private_data;

    close(card->log);
    free(card);
    return 0;
}

static int set_capabilities(snd_pcm_ioplug_t *plug)
{
    static const unsigned access = SND_PCM_ACCESS_RW_INTERLEAVED, format = SND_PCM_FORMAT_S16;
    static const struct {
        int parameter;
        unsigned min, max;
    } ranges[] = {
        {SND_PCM_IOPLUG_HW_RATE, RATE, RATE},
        {SND_PCM_IOPLUG_HW_CHANNELS, CHANNELS, CHANNELS},
        {SND_PCM_IOPLUG_HW_PERIODS, 2, 32},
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

SND_PCM_PLUGIN_DEFINE_FUNC(simulated);

SND_PCM_PLUGIN_DEFINE_FUNC(simulated)
{
    static const snd_pcm_ioplug_callback_t callbacks = {.pointer = on_pointer,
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
    result = set_capabilities(&card->plug);
    if (result < 0) {
        snd_pcm_ioplug_delete(&card->plug);
        return result;
    }
    *pcmp = card->plug.pcm;
    return 0;
}

/* SND_PCM_PLUGIN_SYMBOL without its extra semicolon, which -Wpedantic rejects. */
SND_DLSYM_BUILD_VERSION(SND_PCM_PLUGIN_ENTRY(simulated), SND_PCM_DLSYM_VERSION)
