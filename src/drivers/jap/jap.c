#include "drivers/jap/jap.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/handle.h"
#include "base/module.h"
#include "drivers/jap/firmware.h"
#include "drivers/jap/inspect.h"
#include "drivers/jap/jap_internal.h"
#include "drivers/jap/media.h"
#include "drivers/jap/mismatch.h"
#include "drivers/jap/probe.h"

/* At a stop the device stays as it is. The driver waits only for a parking command in progress. */
#define STOP_LIMIT_MS 1000
/* A request of the controls that takes longer than this is abandoned when a switch waits. */
#define CONTROL_GRACE YK_SECOND
#define RAW_LINES_MAX 2

static void *parse(json_t *config, const struct yk_driver_facts *site, struct yk_refusal *why)
{
    struct jap *self = calloc(1, sizeof *self);

    if (self == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
        return NULL;
    }
    self->site = *site;
    self->announced = -1;
    if (!yk_jap_settings_parse(&self->settings, config, site->role, why)) {
        free(self);
        return NULL;
    }
    return self;
}

static bool check_media(void *context, struct yk_slice media, struct yk_refusal *why)
{
    struct jap *self = context;
    struct yk_jap_media read;

    if (!yk_jap_media_check(&read, media, self->site.control_group, why)) {
        return false;
    }
    self->announced = read.channel;
    return true;
}

/* ---- requests and reports */

static void note_power(struct jap *self, yk_time now)
{
    enum yk_jap_progress progress = progress_of(self, YK_JAP_POWER);

    if (!self->owes_power || yk_jap_controls_is_power_pending(&self->controls)) {
        return;
    }
    self->owes_power = false;
    self->env.power_done(self->env.host);
    if (progress == YK_JAP_WORKING || progress == YK_JAP_DONE) {
        self->env.log(self->env.host, YK_LOG_INFO, "%s: sent the power command \"%s\"",
                      self->settings.host, self->controls.is_on ? "on" : "off");
    } else if (now >= self->controls.power_expires_at) {
        self->env.log(self->env.host, YK_LOG_WARNING,
                      "%s: the power command expired before it could be sent; set the power again",
                      self->settings.host);
    }
}

static void answered(void *context, const struct yk_jap_answer *answer);

static bool awaits_tile(const struct jap *self)
{
    return self->tuner.status == YK_REPORT_ACTIVE &&
           yk_jap_controls_is_tile_pending(&self->controls);
}

static void report(struct jap *self)
{
    self->tuner.event_log = false;
    self->awaits_tile = awaits_tile(self);
    if (self->awaits_tile) {
        self->env.report(self->env.host, self->generation, YK_REPORT_PENDING, YK_NO_FAULTS,
                         "setting the wall layout");
        return;
    }
    self->env.report(self->env.host, self->generation, self->tuner.status,
                     YK_FAULTS(self->tuner.fault), self->tuner.detail);
}

static void due(uv_timer_t *timer);

static void wait_until(struct jap *self, yk_time deadline)
{
    yk_timer_start_at(&self->timer, due, deadline);
}

static void tune(struct jap *self, yk_time now)
{
    struct yk_jap_answer failure;
    enum yk_jap_ask ask;
    uint16_t channel;

    if (!yk_jap_tuner_next(&self->tuner, now, &ask, &channel)) {
        return;
    }
    if (!yk_jap_client_ask(self->client, ask, channel)) {
        yk_jap_answer_fail(&failure, ask, YK_JAP_UNSENT, "could not be queried: out of memory");
        yk_jap_tuner_answer(&self->tuner, &failure, now);
    }
}

static void control(struct jap *self, yk_time now)
{
    char body[YK_JAP_COMMAND_MAX];
    enum yk_jap_ask ask;

    if (!yk_jap_controls_next(&self->controls, now, &ask, body)) {
        return;
    }
    if (yk_jap_client_send(self->client, ask, body)) {
        self->control_sent = now;
    } else {
        yk_jap_controls_answer(&self->controls,
                               &(struct yk_jap_answer){.ask = ask, .fate = YK_JAP_UNSENT}, now);
    }
}

static yk_time next_deadline(const struct jap *self)
{
    yk_time tuner = yk_jap_tuner_deadline(&self->tuner);
    yk_time controls = yk_jap_controls_deadline(&self->controls);

    if (self->control_sent != 0) {
        return yk_jap_tuner_is_switching(&self->tuner) ? self->control_sent + CONTROL_GRACE
                                                       : YK_TIME_NEVER;
    }
    return yk_jap_tuner_is_free(&self->tuner) && controls < tuner ? controls : tuner;
}

/* Sends the next request, one at a time and the tuner's first, and passes on what has changed. */
static void advance(struct jap *self)
{
    yk_time now = uv_hrtime();

    if (self->control_sent != 0 && now >= next_deadline(self)) {
        yk_jap_client_cancel(self->client);
        self->control_sent = 0;
    }
    if (self->control_sent == 0) {
        tune(self, now);
        if (yk_jap_tuner_is_free(&self->tuner)) {
            control(self, now);
        }
    }
    note_power(self, now);
    yk_jap_note_changes(self);
    if (self->tuner.event_log || self->awaits_tile != awaits_tile(self)) {
        report(self);
    }
    wait_until(self, next_deadline(self));
}

static void due(uv_timer_t *timer)
{
    advance(timer->data);
}

static void note_model(struct jap *self, const struct yk_jap_device *device)
{
    char text[sizeof self->known_as];
    char warning[YK_JAP_REASON_MAX];

    snprintf(text, sizeof text, "%s, firmware %s", device->model, device->firmware);
    if (strcmp(text, self->known_as) == 0) {
        return;
    }
    memcpy(self->known_as, text, sizeof text);
    yk_jap_controls_new_model(&self->controls);
    self->env.log(self->env.host, YK_LOG_INFO, "%s: detected %s", self->settings.host, text);
    if (yk_jap_firmware_warning(device->firmware, warning)) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s: %s", self->settings.host, warning);
    }
}

static struct yk_identity_result check_device(struct jap *self, const struct yk_jap_device *device)
{
    struct yk_identity_result result =
        self->env.check_device(self->env.host, yk_jap_identity_of(device));

    if (result.verdict == YK_IDENTITY_SPARE) {
        self->env.log(self->env.host, YK_LOG_WARNING,
                      "%s: the device with MAC %s has replaced %s, and takes over this node",
                      self->settings.host, YK_MAC_TEXT(device->parsed_mac),
                      YK_MAC_TEXT(result.expected));
    }
    /* A spare needs all settings, even if it is the same model. So does the node's device when it
     * returns, because they may have been read back from another. */
    if (result.verdict != YK_IDENTITY_OWN) {
        self->known_as[0] = '\0';
    }
    if (yk_identity_allows_commands(result.verdict)) {
        note_model(self, device);
    }
    return result;
}

static bool may_command(void *context, const struct yk_jap_device *device, enum yk_jap_ask command,
                        const char *body)
{
    struct jap *self = context;
    bool is_allowed = yk_identity_allows_commands(check_device(self, device).verdict);

    if (is_allowed && yk_jap_is_switch(command)) {
        self->env.log(self->env.host, YK_LOG_INFO, "%s: set to %s%s", self->settings.host,
                      command == YK_JAP_ASK_SET ? "channel " : "", body);
    }
    return is_allowed;
}

static void device_answered(struct jap *self, const struct yk_jap_answer *answer)
{
    struct yk_identity_result result = check_device(self, &answer->device);
    char reason[YK_REPORT_DETAIL_MAX];

    if (yk_identity_allows_commands(result.verdict)) {
        if (result.refuses_audio && self->described.uptime_at == 0) { /* its first answer */
            yk_jap_method_recall_refusal(&self->tuner.method);
        }
        self->described.uptime_s = answer->device.uptime_s;
        self->described.uptime_at = uv_hrtime();
        yk_jap_controls_uptime(&self->controls, answer->device.uptime_s, uv_hrtime());
        yk_jap_tuner_answer(&self->tuner, answer, uv_hrtime());
    } else if (result.verdict == YK_IDENTITY_UNDECIDED) {
        yk_jap_tuner_postpone(&self->tuner, uv_hrtime());
    } else {
        yk_jap_explain_mismatch(reason, self->site.role, &answer->device, &result);
        yk_jap_tuner_reject(&self->tuner, reason, uv_hrtime());
    }
}

static void control_answered(struct jap *self, const struct yk_jap_answer *answer)
{
    const char *what = yk_jap_control_name(answer->ask);
    bool is_known = self->controls.has_volume_failed &&
                    (answer->ask == YK_JAP_ASK_LEVEL || answer->ask == YK_JAP_ASK_VOLUME);

    if (answer->is_unsupported && !is_known) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s: this model does not support %s",
                      self->settings.host, what);
    } else if (answer->fate != YK_JAP_ANSWERED && !is_known) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s: %s failed: it %s", self->settings.host,
                      what, answer->reason);
    }
    self->control_sent = 0;
    yk_jap_controls_answer(&self->controls, answer, uv_hrtime());
}

/* For `yoke report`: the first answers in a switch show how a real device behaves. */
static void log_raw(struct jap *self, const struct yk_jap_answer *answer)
{
    if (answer->ask != YK_JAP_ASK_DEVICE && answer->raw[0] != '\0' &&
        self->tuner.step == YK_JAP_SETTLE_DOWN && self->tuner.method.mode != YK_JAP_UNIFIED &&
        self->raw_lines[answer->ask] < RAW_LINES_MAX) {
        self->raw_lines[answer->ask]++;
        self->env.log(self->env.host, YK_LOG_INFO, "%s: raw answer to %s, for channel %u: %s",
                      self->settings.host, yk_jap_request_name(answer->ask), self->tuner.want,
                      answer->raw);
    }
}

static void tuner_answered(struct jap *self, const struct yk_jap_answer *answer)
{
    enum yk_fault health = self->tuner.health;

    log_raw(self, answer);
    if (yk_jap_is_switch(answer->ask) && answer->fate != YK_JAP_ANSWERED && !answer->is_declined) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s: %s; verifying its channel",
                      self->settings.host, answer->reason);
    }
    if (answer->ask == YK_JAP_ASK_DEVICE && answer->fate == YK_JAP_ANSWERED) {
        device_answered(self, answer);
    } else {
        yk_jap_tuner_answer(&self->tuner, answer, uv_hrtime());
    }
    if (self->described.uptime_at != 0) {
        self->env.note_audio(self->env.host, self->tuner.method.refuses_audio);
    }
    if (health != YK_FAULT_NONE && self->tuner.health == YK_FAULT_NONE) {
        yk_jap_controls_check_wall(&self->controls); /* it may have been reset or replaced */
        if (self->settings.has_preview) {
            yk_jap_controls_pull(&self->controls);
        }
    }
    /* With a route, the report is logged. */
    if (!yk_jap_tuner_is_idle(&self->tuner) || self->tuner.health == health) {
        return;
    }
    if (self->tuner.health != YK_FAULT_NONE) {
        self->env.log(self->env.host, YK_LOG_WARNING, "%s", self->tuner.health_detail);
    } else {
        self->env.log(self->env.host, YK_LOG_INFO, "%s: responds again", self->settings.host);
    }
}

static void answered(void *context, const struct yk_jap_answer *answer)
{
    struct jap *self = context;

    if (answer->ask == YK_JAP_ASK_DEVICE) {
        self->control_sent = 0; /* a command that it has prevented is repeated later */
    }
    if (self->control_sent != 0) {
        control_answered(self, answer);
    } else {
        tuner_answered(self, answer);
    }
    advance(self);
}

/* ---- called by the host */

static bool open_driver(void *context, const struct yk_driver_env *env, struct yk_refusal *why)
{
    struct jap *self = context;
    uint64_t seed;

    self->env = *env;
    if (!yk_random(&seed, sizeof seed, why)) {
        return false;
    }
    yk_jap_tuner_init(&self->tuner, self->site.role, self->settings.host, self->settings.mode,
                      seed);
    yk_jap_controls_init(&self->controls, self->settings.hdmi_input);
    self->controls.selects_before_off = self->settings.selects_before_off;
    if (self->settings.has_preview) {
        yk_jap_controls_pull(&self->controls);
    }
    yk_jap_describe_device(self);
    self->client = yk_jap_client_open(env->loop, self->settings.host, self->settings.port, self,
                                      answered, why);
    if (self->client == NULL) {
        return false;
    }
    yk_jap_client_allow_commands(self->client, may_command);
    uv_timer_init(env->loop, &self->timer);
    self->timer.data = self;
    wait_until(self, next_deadline(self));
    return true;
}

static void attach(void *context, uint64_t generation, struct yk_slice json)
{
    struct jap *self = context;
    struct yk_jap_media media;
    struct yk_refusal why;

    self->generation = generation;
    if (!yk_jap_media_read(&media, json, self->site.control_group, &why)) {
        yk_jap_tuner_refuse(&self->tuner, why.text, uv_hrtime());
    } else if (self->site.role == YK_ROLE_CONSUMER &&
               media.channel == self->settings.park_channel) {
        yk_refuse(&why, YK_EXIT_CONFIG,
                  "media.channel: %u is this decoder's park_channel; change one of them",
                  media.channel);
        yk_jap_tuner_refuse(&self->tuner, why.text, uv_hrtime());
    } else {
        yk_jap_tuner_tune(&self->tuner, &media, uv_hrtime());
        yk_jap_controls_check_wall(&self->controls);
    }
    advance(self);
}

static void detach(void *context, uint64_t generation, enum yk_detach_reason reason)
{
    struct jap *self = context;

    self->generation = generation;
    if (reason == YK_DETACH_UNPAIR && self->site.role == YK_ROLE_CONSUMER) {
        yk_jap_tuner_park(&self->tuner, self->settings.park_channel, uv_hrtime());
    } else {
        /* The next channel replaces this one, without a dark screen in between. */
        yk_jap_tuner_leave(&self->tuner, uv_hrtime());
    }
    advance(self);
}

static void reselect(void *context)
{
    struct jap *self = context;

    yk_jap_tuner_reselect(&self->tuner, uv_hrtime());
    advance(self);
}

static void poll_driver(void *context)
{
    struct jap *self = context;

    yk_jap_controls_watch_wall(&self->controls, uv_hrtime());
    wait_until(self, next_deadline(self));
    report(self);
}

/* Only the name is shown: without a route the device shows its own image. */
static bool say(void *context, const char *text, bool is_large)
{
    struct jap *self = context;

    if (self->site.role != YK_ROLE_CONSUMER) {
        return false;
    }
    yk_jap_controls_text(&self->controls, is_large ? text : "");
    advance(self);
    return is_large && progress_of(self, YK_JAP_TEXT) == YK_JAP_DONE;
}

static void set_power(void *context, enum yk_power power, yk_time expires_at)
{
    struct jap *self = context;

    self->owes_power = self->site.role == YK_ROLE_CONSUMER && power != YK_POWER_UNSET;
    if (self->owes_power) {
        yk_jap_controls_power(&self->controls, power == YK_POWER_ON, expires_at);
    } else {
        yk_jap_controls_cancel_power(&self->controls);
    }
    yk_jap_note_changes(self);
    wait_until(self, next_deadline(self));
}

/* Without the setting, a rotation or bezel that was set on the device itself stays. */
static void set_output(void *context, const struct yk_presentation *output)
{
    struct jap *self = context;
    /* The setting also disappears when the model has refused it. */
    bool is_reset = self->has_rotation && progress_of(self, YK_JAP_ROTATE) != YK_JAP_UNSUPPORTED;

    if (self->site.role == YK_ROLE_CONSUMER && (output->has_rotate || is_reset)) {
        self->has_rotation = output->has_rotate;
        yk_jap_controls_rotate(&self->controls, output->screen.rotate);
    }
    if (self->settings.has_volume) {
        yk_jap_controls_volume(&self->controls,
                               output->has_volume ? output->screen.volume : YK_JAP_NO_VOLUME);
    }
    if (self->settings.has_walls) {
        yk_jap_controls_tile(&self->controls, output->tile);
        self->has_bezel = self->has_bezel || output->has_bezel;
        if (self->has_bezel && yk_tile_is_set(output->tile)) {
            yk_jap_controls_bezel(&self->controls, output->bezel);
        }
    }
    yk_jap_note_changes(self);
    wait_until(self, next_deadline(self)); /* not at once: an attach may follow, and goes first */
}

static void timer_closed(uv_handle_t *timer)
{
    struct jap *self = timer->data;

    self->closed(self->env.host);
}

static void client_closed(void *context)
{
    struct jap *self = context;

    uv_close((uv_handle_t *)&self->timer, timer_closed);
}

static void close_driver(void *context, void (*closed)(void *host))
{
    struct jap *self = context;

    self->closed = closed;
    uv_timer_stop(&self->timer);
    yk_jap_client_close(self->client, client_closed);
}

static bool inspect(void *context, void (*fact)(const char *line), void (*warn)(const char *line),
                    struct yk_refusal *why)
{
    struct jap *self = context;

    return yk_jap_inspect(&self->settings, &self->site, self->announced, fact, warn, why);
}

const struct yk_driver_ops yk_driver_jap = {
    .name = "jap",
    .stop_limit_ms = STOP_LIMIT_MS,
    .parse = parse,
    .check_media = check_media,
    .open = open_driver,
    .attach = attach,
    .detach = detach,
    .poll = poll_driver,
    .device.reselect = reselect,
    .screen.say = say,
    .status.describe = yk_jap_describe,
    .screen.set_output = set_output,
    .device.set_power = set_power,
    .close = close_driver,
    .device.inspect = inspect,
    .device.probe = yk_jap_probe,
    .free = free,
};
YK_MODULE(yk_driver_jap);
