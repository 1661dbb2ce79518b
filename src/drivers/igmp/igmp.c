#include "drivers/igmp/igmp.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/interface.h"
#include "core/wire/stream_address.h"
#include "drivers/igmp/igmp_internal.h"

/* Longest time from detach to its report: the end of the process, and a margin for a busy
 * machine. */
#define STOP_LIMIT_MS (YK_PROCESS_OVERDUE_MS + 100)

static void *parse(json_t *config, const struct yk_driver_facts *site, struct yk_refusal *why)
{
    struct yk_igmp *self = calloc(1, sizeof *self);

    if (self == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
        return NULL;
    }
    self->role = site->role;
    memcpy(self->control_group, site->control_group, sizeof self->control_group);
    yk_igmp_membership_init(&self->membership);
    if (!yk_igmp_settings_parse(&self->settings, config, why)) {
        free(self);
        return NULL;
    }
    if ((self->settings.has_screen && self->role != YK_ROLE_CONSUMER) ||
        (self->settings.has_encoder && self->role != YK_ROLE_PRODUCER)) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  self->settings.has_screen
                      ? "driver.player: applies only to a consumer; remove it"
                      : "driver.source: applies only to a producer; remove it");
        yk_igmp_settings_fini(&self->settings);
        free(self);
        return NULL;
    }
    self->interface_given = json_object_get(config, "interface") != NULL;
    if (!self->interface_given && site->control_interface != NULL &&
        strcmp(site->control_interface, YK_INTERFACE_ANY) != 0) {
        snprintf(self->settings.interface, sizeof self->settings.interface, "%s",
                 site->control_interface);
    }
    return self;
}

static void free_driver(void *context)
{
    struct yk_igmp *self = context;

    yk_igmp_settings_fini(&self->settings);
    free(self);
}

static bool check_media(void *context, struct yk_slice media, struct yk_refusal *why)
{
    struct yk_igmp *self = context;

    if (yk_media_is_sealed(media)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "media.seal: only the agent sets it; remove it");
    }
    return yk_igmp_media_read(&self->media, media, self->control_group, why) &&
           (self->settings.encryption == YK_ENCRYPTION_NONE ||
            yk_igmp_sealing_init(self, media, why));
}

static bool needs_key(void *context)
{
    const struct yk_igmp *self = context;

    return self->settings.encryption == YK_ENCRYPTION_PLAYERS;
}

static const char *longest_media(void *context, bool has_key)
{
    const struct yk_igmp *self = context;

    return yk_encryption_applies(self->settings.encryption, has_key) ? self->sealing.media : NULL;
}

static void picture_damaged(void *context)
{
    struct yk_igmp *self = context;

    self->env.request_key_frame(self->env.host);
}

static void encoder_changed(void *context)
{
    struct yk_igmp *self = context;
    bool may_start = yk_igmp_encoder_pop_restart(self->encoder) || self->failure.text[0] == 0;

    if (yk_igmp_encoder_status(self->encoder)->is_sending) {
        self->is_retrying = false;
    }
    if (self->wanted && self->process == NULL && may_start) {
        yk_igmp_converge(self); /* it may start now */
    } else {
        yk_igmp_report_state(self);
    }
}

static void poll_driver(void *context)
{
    struct yk_igmp *self = context;

    if (self->encoder != NULL && self->process != NULL) {
        yk_igmp_replace_hung_encoder(self);
        yk_igmp_sealing_poll(self);
    }
    if (self->wanted && yk_igmp_needs_repair(self)) {
        yk_igmp_converge(self);
    } else {
        yk_igmp_report_state(self);
    }
}

static void source_changed(struct yk_igmp *self)
{
    if (self->standby != NULL) {
        yk_igmp_standby_source_changed(self->standby);
    }
}

/* Sets `failure` and `fault` if the media cannot be used. */
static bool read_media(struct yk_igmp *self, struct yk_igmp_media *media, struct yk_slice json)
{
    if (self->settings.encryption != YK_ENCRYPTION_NONE) {
        *media = self->media; /* the node has only what this driver announces */
        return true;
    }
    self->fault = YK_FAULT_BAD_MEDIA;
    if (!yk_igmp_media_read(media, json, self->control_group, &self->failure)) {
        return false;
    }
    self->fault = YK_FAULT_CANNOT_DECRYPT;
    return yk_igmp_sealing_unlock(self, media, &self->failure);
}

static void attach(void *context, uint64_t generation, struct yk_slice json)
{
    struct yk_igmp *self = context;
    struct yk_igmp_media media;

    self->generation = generation;
    self->failure.text[0] = 0;
    if (!read_media(self, &media, json)) {
        self->wanted = false;
        yk_igmp_release_route(self);
        if (self->settings.is_browser) {
            yk_igmp_screen_clear(self->screen);
        }
        yk_igmp_report_state(self);
        return;
    }
    if (self->wanted && yk_igmp_media_equal(&media, &self->media)) {
        media = self->media; /* with the key of a seal that it has followed */
    } else if (self->wanted) {
        yk_igmp_release_route(self);
        source_changed(self);
    } else {
        source_changed(self);
    }
    if (!self->wanted && media.warning[0] != 0) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s", media.warning);
    }
    self->wanted = true;
    self->media = media;
    yk_igmp_converge(self);
}

static void detach(void *context, uint64_t generation, enum yk_detach_reason reason)
{
    struct yk_igmp *self = context;

    /* A previous run left nothing to release: its membership ended with its socket, and the kernel
     * ended its process. */
    self->generation = generation;
    self->failure.text[0] = 0;
    self->wanted = false;
    yk_igmp_release_route(self);
    source_changed(self);
    if (self->screen != NULL && reason == YK_DETACH_UNPAIR) {
        yk_igmp_screen_clear(self->screen);
    }
    if (self->process == NULL) {
        yk_igmp_report(self, YK_REPORT_IDLE, YK_NO_FAULTS, "");
    } /* otherwise IDLE is reported when the process has ended */
}

static bool open_driver(void *context, const struct yk_driver_env *env, struct yk_refusal *why)
{
    struct yk_igmp *self = context;

    self->env = *env;
    yk_igmp_settings_place_cache(&self->settings, env->site.node_id, env->site.state_file);
    if (self->settings.has_screen) {
        self->screen =
            yk_igmp_screen_open(env->loop, env->site.node_id, &self->settings, self,
                                yk_igmp_stream_changed, picture_damaged, yk_igmp_decryption_failed);
        self->standby =
            self->screen != NULL ? yk_igmp_standby_open(self, yk_igmp_stream_changed) : NULL;
    }
    if (self->settings.has_encoder) {
        self->encoder =
            yk_igmp_encoder_open(env->loop, self, encoder_changed, yk_igmp_tv_channel_finish);
        yk_igmp_tv_channel_open(self);
    }
    return (self->settings.has_screen == (self->standby != NULL) &&
            self->settings.has_encoder == (self->encoder != NULL)) ||
           yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
}

static void set_link(void *context, const char *hash)
{
    struct yk_igmp *self = context;

    if (self->screen != NULL && yk_fingerprint_parse(self->settings.link.hex, hash)) {
        yk_igmp_screen_set_link(self->screen, &self->settings.link);
    }
}

static void see_stream(void *context, struct yk_stream_seen *stream)
{
    struct yk_igmp *self = context;

    if (self->arrival != NULL) {
        yk_igmp_arrival_see(self->arrival, stream);
    } else if (self->screen != NULL && yk_igmp_standby_is_in_use(self->standby)) {
        stream->is_known = self->membership.fd >= 0;
        stream->arrives = yk_igmp_standby_source_arrives(self->standby);
    } else if (self->screen != NULL) {
        yk_igmp_screen_see(self->screen, stream);
    }
}

static void refresh(void *context)
{
    struct yk_igmp *self = context;

    if (self->encoder != NULL) {
        yk_igmp_encoder_refresh(self->encoder);
    }
}

static bool say(void *context, const char *text, bool is_large)
{
    struct yk_igmp *self = context;

    return self->screen != NULL && yk_igmp_screen_say(self->screen, text, is_large);
}

/* Only yoke's own player is known: an external command may play anything. */
static void describe(void *context, struct yk_driver_traits *out)
{
    const struct yk_igmp *self = context;

    out->traits.is_private = self->settings.has_encoder && self->settings.encoder.kind->is_private;
    out->traits.tuned.channel = self->tv.playing;
    if (self->screen == NULL) {
        return;
    }
    out->traits.decodes = YK_FORMAT_STREAM;
    out->traits.can = YK_SETTING_BIT(YK_SETTING_FALLBACK) | YK_SETTING_BIT(YK_SETTING_MUTE) |
                      YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_ROTATE) |
                      YK_SETTING_BIT(YK_SETTING_VOLUME);
    yk_igmp_standby_describe(self->standby, out);
    if (self->settings.is_browser) {
        yk_igmp_screen_describe_browser(self->screen, out);
        return;
    }
    out->traits.can |= YK_SETTING_BIT(YK_SETTING_BEZEL) | YK_SETTING_BIT(YK_SETTING_TILE) |
                       YK_SETTING_BIT(YK_SETTING_CAPTIONS) | YK_SETTING_BIT(YK_SETTING_MESSAGE);
    out->traits.decodes |= YK_FORMAT_SEALED;
    yk_igmp_screen_describe_tv(self->screen, out);
}

static void set_output(void *context, const struct yk_presentation *output)
{
    struct yk_igmp *self = context;

    if (self->screen == NULL) {
        return;
    }
    yk_igmp_screen_set_output(self->screen, output->screen);
    yk_igmp_screen_set_mode(self->screen, output->mode);
    if (yk_igmp_screen_set_tile(self->screen, output->tile, output->bezel)) {
        yk_igmp_report_state(self); /* a screen that is pending gets a key frame */
    }
}

static void show_message(void *context, const struct yk_message *message, yk_time until)
{
    struct yk_igmp *self = context;

    if (self->screen != NULL) {
        yk_igmp_screen_show_message(self->screen, message, until);
    }
}

static enum yk_fallback_use fallback_use(void *context)
{
    const struct yk_igmp *self = context;

    return self->screen != NULL ? yk_igmp_standby_use(self->standby) : YK_FALLBACK_UNUSED;
}

static void stand_by(void *context, struct yk_slice media, bool is_off_hours)
{
    struct yk_igmp *self = context;

    if (self->standby != NULL) {
        yk_igmp_standby_set(self->standby, media, is_off_hours);
    }
}

static void close_driver(void *context, void (*closed)(void *host))
{
    struct yk_igmp *self = context;

    self->wanted = false;
    yk_igmp_release_route(self);
    if (self->screen != NULL) {
        yk_igmp_standby_close(self->standby);
        yk_igmp_screen_close(self->screen);
        self->standby = NULL;
        self->screen = NULL;
    }
    if (self->encoder != NULL) {
        yk_igmp_encoder_close(self->encoder);
        self->encoder = NULL;
    }
    if (self->process == NULL) {
        closed(self->env.host);
    } else {
        self->closed = closed;
    }
}

static void survey(void *context, void (*note)(const char *line))
{
    struct yk_igmp *self = context;

    if (self->settings.has_encoder) {
        yk_igmp_encoder_survey(&self->settings, note);
    }
    if (self->media.warning[0] != 0) {
        note(self->media.warning);
    }
}

const struct yk_driver_ops yk_driver_igmp = {
    .name = "igmp",
    .stop_limit_ms = STOP_LIMIT_MS,
    .parse = parse,
    .check_media = check_media,
    .source.longest_media = longest_media,
    .checks.needs_key = needs_key,
    .open = open_driver,
    .attach = attach,
    .detach = detach,
    .poll = poll_driver,
    .status.see_stream = see_stream,
    .status.last_line = yk_igmp_last_line,
    .source.refresh = refresh,
    .screen.say = say,
    .status.describe = describe,
    .screen.set_output = set_output,
    .screen.show_message = show_message,
    .screen.stand_by = stand_by,
    .screen.fallback_use = fallback_use,
    .screen.set_link = set_link,
    .source.tune = yk_igmp_tv_channel_tune,
    .close = close_driver,
    .free = free_driver,
    .checks.survey = survey,
};
