#include "drivers/null/null.h"

#include <stdlib.h>

#include "base/members.h"

struct null {
    struct yk_driver_env env;
    uint64_t generation;
    bool attached;
    struct yk_tile tile;
    struct yk_bezel bezel;
    bool has_message;
};

static void *parse(json_t *config, const struct yk_driver_facts *site, struct yk_refusal *why)
{
    static const char *const known[] = {"type"};
    struct null *self;

    (void)site;
    if (!yk_members_check(config, "driver", known, sizeof known / sizeof known[0], why)) {
        return NULL;
    }
    self = calloc(1, sizeof *self);
    if (self == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
    }
    return self;
}

static bool check_media(void *self, struct yk_slice media, struct yk_refusal *why)
{
    (void)self;
    (void)media;
    (void)why;
    return true;
}

static bool open_driver(void *context, const struct yk_driver_env *env, struct yk_refusal *why)
{
    struct null *self = context;

    (void)why;
    self->env = *env;
    return true;
}

static void poll_driver(void *context)
{
    struct null *self = context;

    if (self->attached) {
        self->env.report(self->env.host, self->generation, YK_REPORT_ACTIVE, YK_NO_FAULTS,
                         "simulated, no video");
    } else {
        self->env.report(self->env.host, self->generation, YK_REPORT_IDLE, YK_NO_FAULTS, "");
    }
}

static void attach(void *context, uint64_t generation, struct yk_slice media)
{
    struct null *self = context;

    (void)media;
    self->generation = generation;
    self->attached = true;
    poll_driver(self);
}

static void detach(void *context, uint64_t generation, enum yk_detach_reason reason)
{
    struct null *self = context;

    (void)reason;
    self->generation = generation;
    self->attached = false;
    poll_driver(self);
}

static void refresh(void *context)
{
    struct null *self = context;

    self->env.log(self->env.host, YK_LOG_INFO, "keyframe requested");
}

static bool say(void *context, const char *text, bool is_large)
{
    struct null *self = context;

    (void)is_large;
    self->env.log(self->env.host, YK_LOG_INFO, "on the screen: \"%s\"", text);
    return true;
}

static bool is_screen(const struct null *self)
{
    return self->env.site.role == YK_ROLE_CONSUMER && self->env.site.kind == YK_KIND_HDMI;
}

static void describe(void *context, struct yk_driver_traits *out)
{
    if (is_screen(context)) {
        out->traits.can = YK_SETTING_BIT(YK_SETTING_MUTE) | YK_SETTING_BIT(YK_SETTING_POWER) |
                          YK_SETTING_BIT(YK_SETTING_ROTATE) | YK_SETTING_BIT(YK_SETTING_VOLUME) |
                          YK_SETTING_BIT(YK_SETTING_BEZEL) | YK_SETTING_BIT(YK_SETTING_TILE) |
                          YK_SETTING_BIT(YK_SETTING_CAPTIONS) | YK_SETTING_BIT(YK_SETTING_MESSAGE);
        /* A screen that lists no format is refused encrypted sources. */
        out->traits.decodes = YK_FORMAT_CHANNEL | YK_FORMAT_STREAM | YK_FORMAT_SEALED;
    }
}

static void set_tile(struct null *self, struct yk_tile tile, struct yk_bezel bezel)
{
    bool is_same_bezel = bezel.width == self->bezel.width && bezel.height == self->bezel.height;

    if (yk_tile_is_set(tile) && !(yk_tile_equal(tile, self->tile) && is_same_bezel)) {
        self->env.log(self->env.host, YK_LOG_INFO, "picture: tile %ux%u:%u,%u, bezel %u,%u",
                      tile.rows, tile.columns, tile.row, tile.column, bezel.width, bezel.height);
    } else if (!yk_tile_equal(tile, self->tile)) {
        self->env.log(self->env.host, YK_LOG_INFO, "picture: whole");
    }
    self->tile = tile;
    self->bezel = bezel;
}

static void set_output(void *context, const struct yk_presentation *output)
{
    struct null *self = context;
    const struct yk_screen_output screen = output->screen;

    if (is_screen(self)) {
        self->env.log(self->env.host, YK_LOG_INFO, "output: volume %u%s, rotation %u%s%s",
                      screen.volume, screen.is_muted ? ", muted" : "", screen.rotate,
                      screen.is_blank ? ", blank" : "", screen.has_captions ? ", captions" : "");
        set_tile(self, output->tile, output->bezel);
    }
}

static void show_message(void *context, const struct yk_message *message, yk_time until)
{
    struct null *self = context;
    bool has_message = message->text[0] != '\0';

    (void)until;
    if (has_message) {
        self->env.log(self->env.host, YK_LOG_INFO, "message: %s \"%s\"",
                      yk_message_style_name(message->style), message->text);
    } else if (self->has_message) {
        self->env.log(self->env.host, YK_LOG_INFO, "message: none");
    }
    self->has_message = has_message;
}

static void close_driver(void *context, void (*closed)(void *host))
{
    struct null *self = context;

    closed(self->env.host);
}

const struct yk_driver_ops yk_driver_null = {
    .name = "null",
    .stop_limit_ms = 0,
    .parse = parse,
    .check_media = check_media,
    .open = open_driver,
    .attach = attach,
    .detach = detach,
    .poll = poll_driver,
    .source.refresh = refresh,
    .screen.say = say,
    .status.describe = describe,
    .screen.set_output = set_output,
    .screen.show_message = show_message,
    .close = close_driver,
    .free = free,
};
