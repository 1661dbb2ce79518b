#include "drivers/igmp/tv_channel.h"

#include <string.h>

#include "base/file.h"
#include "drivers/igmp/igmp_internal.h"

static void save(struct yk_igmp *self)
{
    struct yk_igmp_tv_channel *tv = &self->tv;

    if (!tv->saver.busy && !yk_tv_channel_equal(&tv->stored, &tv->playing)) {
        tv->stored = tv->playing;
        yk_saver_save(&tv->saver, self->env.loop, strdup(tv->stored.text));
    }
}

static void on_saved(void *owner, const char *cause)
{
    struct yk_igmp *self = owner;

    if (cause[0] != '\0') {
        self->env.log(self->env.host, YK_LOG_WARNING,
                      "%s: %s; until its directory is writable and has free space, a restart "
                      "returns to an earlier TV channel",
                      self->tv.saver.path, cause);
    }
    save(self);
}

void yk_igmp_tv_channel_open(struct yk_igmp *self)
{
    struct yk_igmp_tv_channel *tv = &self->tv;
    char path[PATH_MAX], cause[YK_CAUSE_MAX];
    uint8_t text[sizeof tv->playing.text];
    struct stat facts;
    size_t size;

    tv->playing = self->settings.encoder.first_channel;
    if (yk_tv_channel_is_set(&tv->playing)) {
        snprintf(path, sizeof path, "%s.channel", self->env.site.state_file);
        yk_saver_init(&tv->saver, path, self, on_saved);
        tv->saver.work.is_background = true;
        if (yk_file_read(path, false, text, sizeof text, &size, &facts, cause) &&
            yk_tv_channel_parse((struct yk_slice){text, size}, &tv->stored)) {
            tv->playing = tv->stored;
        }
    }
}

const char *yk_igmp_tv_channel_url(const struct yk_igmp *self, char out[YK_URL_MAX])
{
    if (!yk_tv_channel_is_set(&self->tv.playing)) {
        return yk_igmp_settings_url(&self->settings);
    }
    yk_tv_channel_insert(out, self->settings.encoder.source, &self->tv.playing);
    return out;
}

void yk_igmp_tv_channel_tune(void *context, const struct yk_tv_channel *channel, void *owner,
                             yk_driver_tuned *tuned)
{
    struct yk_igmp *self = context;

    self->tv.asked = *channel;
    self->tv.owner = owner;
    self->tv.tuned = tuned;
    yk_igmp_tv_channel_send(self);
}

void yk_igmp_tv_channel_send(struct yk_igmp *self)
{
    char url[YK_URL_MAX];

    if (self->tv.tuned != NULL) {
        yk_tv_channel_insert(url, self->settings.encoder.source, &self->tv.asked);
        yk_igmp_encoder_retune(self->encoder, url);
    }
}

void yk_igmp_tv_channel_finish(void *context, enum yk_tune_result result)
{
    struct yk_igmp *self = context;
    yk_driver_tuned *tuned = self->tv.tuned;

    if (tuned != NULL) {
        self->tv.tuned = NULL;
        if (result == YK_TUNE_DONE) {
            self->tv.playing = self->tv.asked;
            save(self);
        }
        tuned(self->tv.owner, result);
    }
}
