#include "drivers/igmp/standby.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "drivers/igmp/carrier.h"
#include "drivers/igmp/failover.h"
#include "drivers/igmp/igmp_internal.h"

#define STEP_MS 100
#define CHECK_PERIOD YK_SECOND  /* of the fallback's membership */
#define SILENCE (2 * YK_SECOND) /* without a datagram, until a stream counts as missing */

enum fallback { FALLBACK_NONE, FALLBACK_UNUSABLE, FALLBACK_USABLE };

struct yk_igmp_standby {
    struct yk_igmp *driver;
    void (*changed)(void *driver);
    uv_timer_t timer; /* runs while the fallback is usable */
    struct yk_failover failover;

    enum fallback fallback;
    struct yk_igmp_media media; /* valid if it is usable */
    struct yk_igmp_interface at;
    struct yk_igmp_membership membership;
    uint32_t carrier_changes; /* at the time of joining */
    yk_time check_due;

    yk_time source_heard_at, fallback_heard_at; /* 0: never */
    bool source_arrives, is_off_hours;
    yk_faults source_faults; /* when the player last had it; empty: unknown */
    char source_problem[YK_REFUSAL_MAX];

    enum yk_failover_phase applied; /* what the player and the host were last told */
    enum yk_fallback_use use;
    bool was_showing, had_failed, was_available;
};

static yk_time loop_time(const struct yk_igmp_standby *standby)
{
    return uv_now(standby->timer.loop) * YK_MS;
}

static bool is_recent(yk_time heard_at, yk_time now)
{
    return heard_at != 0 && now - heard_at < SILENCE;
}

/* ---- the fallback's group */

static void leave(struct yk_igmp_standby *standby)
{
    yk_igmp_leave(&standby->membership);
    standby->fallback_heard_at = standby->check_due = 0;
}

static bool is_still_joined(struct yk_igmp_standby *standby)
{
    struct yk_carrier carrier;
    struct yk_refusal why;

    return yk_igmp_is_joined(&standby->membership, &why) &&
           yk_igmp_interface_holds(&standby->at, &why) && yk_igmp_renew(&standby->membership) &&
           !(yk_carrier_read(&carrier, standby->at.index) && carrier.up &&
             carrier.changes != standby->carrier_changes);
}

static void play_fallback(const struct yk_igmp_standby *standby)
{
    yk_igmp_screen_divert(standby->driver->screen, standby->membership.fd, &standby->media);
}

/* A failure is retried at the next check, and meanwhile looks like a fallback that is silent. */
static void ensure_membership(struct yk_igmp_standby *standby, yk_time now)
{
    const struct yk_igmp *driver = standby->driver;
    const struct yk_igmp_media *media = &standby->media;
    struct yk_carrier carrier;
    struct yk_refusal why;

    if (now < standby->check_due) {
        return;
    }
    standby->check_due = now + CHECK_PERIOD;
    if (is_still_joined(standby) ||
        !yk_igmp_interface_find(&standby->at, driver->settings.interface, media->group, &why)) {
        return;
    }
    yk_carrier_read(&carrier, standby->at.index);
    standby->carrier_changes = carrier.changes;
    if (!yk_igmp_join(&standby->membership, media->group, media->sender, media->port, &standby->at,
                      &why)) {
        driver->env.log(driver->env.host, YK_LOG_DEBUG, "fallback: %s", why.text);
    }
    if (standby->applied == YK_FAILOVER_FALLBACK) {
        play_fallback(standby); /* the socket has changed */
    }
}

/* True if the player found more wrong with the source than that its stream was missing. */
static bool is_unplayable(const struct yk_igmp_standby *standby)
{
    yk_faults faults = standby->source_faults;

    return yk_faults_any(faults) && !yk_faults_equal(faults, YK_FAULTS(YK_FAULT_NO_STREAM));
}

/* ---- decisions */

static void remember_source_problem(struct yk_igmp_standby *standby)
{
    const struct yk_igmp *driver = standby->driver;

    if (driver->membership.fd < 0 ||
        yk_igmp_screen_shows(driver->screen, &standby->source_faults, standby->source_problem)) {
        standby->source_faults = YK_NO_FAULTS;
    }
    if (is_unplayable(standby)) {
        standby->source_heard_at = loop_time(standby);
    }
}

static void log_phase(const struct yk_igmp_standby *standby)
{
    const struct yk_driver_env *env = &standby->driver->env;
    enum yk_failover_phase phase = standby->failover.phase;

    if (standby->applied == YK_FAILOVER_SOURCE) {
        env->log(env->host, YK_LOG_INFO, "%s; switching to the fallback %s",
                 standby->is_off_hours ? "the source is idle" : "no video", standby->media.text);
    } else if (phase == YK_FAILOVER_SOURCE) {
        env->log(env->host, YK_LOG_INFO, "%s",
                 standby->failover.has_failed ? "the fallback has no video" : "fallback ended");
    }
}

static void change_phase(struct yk_igmp_standby *standby)
{
    struct yk_igmp *driver = standby->driver;
    enum yk_failover_phase phase = standby->failover.phase;

    log_phase(standby);
    if (phase == YK_FAILOVER_FALLBACK) {
        play_fallback(standby);
    } else if (standby->applied == YK_FAILOVER_FALLBACK) {
        yk_igmp_screen_divert(driver->screen, -1, NULL);
    }
    if (phase == YK_FAILOVER_FALLBACK || standby->applied == YK_FAILOVER_FALLBACK) {
        driver->env.request_key_frame(driver->env.host);
    }
    standby->applied = phase;
}

/* Makes player, membership and host follow the state machine. */
static void apply(struct yk_igmp_standby *standby)
{
    const struct yk_failover *failover = &standby->failover;
    struct yk_igmp *driver = standby->driver;
    enum yk_fallback_use use = failover->phase != YK_FAILOVER_FALLBACK ? YK_FALLBACK_UNUSED
                               : failover->picture_at == 0             ? YK_FALLBACK_STARTING
                                                                       : YK_FALLBACK_PLAYING;

    if (failover->phase != standby->applied) {
        change_phase(standby);
    }
    if (failover->wants_fallback) {
        ensure_membership(standby, loop_time(standby));
    } else {
        leave(standby);
    }
    if (use != standby->use || failover->is_showing != standby->was_showing ||
        failover->has_failed != standby->had_failed ||
        failover->is_available != standby->was_available) {
        standby->use = use;
        standby->was_available = failover->is_available;
        standby->was_showing = failover->is_showing;
        standby->had_failed = failover->has_failed;
        driver->env.changed(driver->env.host);
    }
}

static bool source_has_datagrams(const struct yk_igmp_standby *standby)
{
    struct pollfd source = {.fd = standby->driver->membership.fd, .events = POLLIN};

    if (standby->failover.return_wait == 0) {
        return poll(&source, 1, 0) > 0 && (source.revents & POLLIN) != 0;
    }
    return yk_igmp_discard(source.fd);
}

/* Nobody else reads the socket that the player does not have. */
static void listen_to_idle_stream(struct yk_igmp_standby *standby, yk_time now)
{
    if (standby->applied != YK_FAILOVER_FALLBACK) {
        if (yk_igmp_discard(standby->membership.fd)) {
            standby->fallback_heard_at = now;
        }
    } else if (source_has_datagrams(standby)) {
        standby->source_heard_at = now;
    } else if (!is_recent(standby->source_heard_at, now)) {
        standby->source_faults = YK_NO_FAULTS; /* it may return with another stream */
    }
}

static bool is_the_source(const struct yk_igmp_standby *standby)
{
    const struct yk_igmp_media *a = &standby->media, *b = &standby->driver->media;

    return standby->driver->wanted && a->group.s_addr == b->group.s_addr && a->port == b->port &&
           a->sender.s_addr == b->sender.s_addr && a->program == b->program;
}

static void step(uv_timer_t *timer)
{
    struct yk_igmp_standby *standby = timer->data;
    struct yk_igmp_progress progress = yk_igmp_screen_progress(standby->driver->screen);
    enum yk_failover_phase before = standby->failover.phase;
    bool arrived = yk_igmp_standby_source_arrives(standby);
    bool was_planned = standby->failover.is_planned;
    yk_time now = loop_time(standby);

    listen_to_idle_stream(standby, now);
    yk_failover_step(
        &standby->failover,
        &(struct yk_failover_input){.has_fallback = progress.has_player && !is_the_source(standby),
                                    .source_arrives = is_recent(standby->source_heard_at, now),
                                    .fallback_arrives = is_recent(standby->fallback_heard_at, now),
                                    .is_off_hours = standby->is_off_hours,
                                    .picture_at = progress.picture_at,
                                    .key_interval = progress.key_interval,
                                    .reception = progress.reception},
        now);
    if (standby->failover.phase == YK_FAILOVER_FALLBACK && before != YK_FAILOVER_FALLBACK) {
        remember_source_problem(standby);
    }
    standby->source_arrives =
        standby->failover.phase == YK_FAILOVER_TRIAL || is_recent(standby->source_heard_at, now);
    apply(standby);
    if (standby->failover.phase != before || standby->failover.is_planned != was_planned ||
        (before != YK_FAILOVER_SOURCE && standby->source_arrives != arrived)) {
        standby->changed(standby->driver);
    }
}

/* ---- the driver's calls */

static void play_with_new_key(const struct yk_igmp_standby *standby)
{
    if (standby->applied == YK_FAILOVER_FALLBACK) {
        play_fallback(standby);
        standby->driver->env.request_key_frame(standby->driver->env.host);
    }
}

void yk_igmp_standby_follow(struct yk_igmp_standby *standby, const char *notice)
{
    const struct yk_igmp *driver = standby->driver;
    struct yk_driver_credentials ours = driver->env.credentials(driver->env.host);

    if (yk_igmp_sealing_follow(driver, &standby->media, ours.fallback, ours.is_fallback_live,
                               notice)) {
        play_with_new_key(standby);
    }
}

/* If at most the seal has changed, as in a key rotation, the fallback plays on with the new key. */
static bool keep_playing(struct yk_igmp_standby *standby, const struct yk_igmp_media *media)
{
    struct yk_igmp_media resealed = standby->media;
    bool has_new_seal = strcmp(resealed.seal, media->seal) != 0;

    memcpy(resealed.seal, media->seal, sizeof resealed.seal);
    if (!yk_igmp_media_equal(&resealed, media)) {
        return false;
    }
    if (has_new_seal) {
        standby->media = *media;
        play_with_new_key(standby);
    }
    return true;
}

void yk_igmp_standby_set(struct yk_igmp_standby *standby, struct yk_slice json, bool is_off_hours)
{
    struct yk_igmp *driver = standby->driver;
    bool was_in_use = yk_igmp_standby_is_in_use(standby);
    struct yk_igmp_media media = {0};
    struct yk_refusal why;
    enum fallback fallback = json.size == 0 ? FALLBACK_NONE
                             : yk_igmp_media_read(&media, json, driver->control_group, &why) &&
                                     yk_igmp_sealing_unlock(driver, &media, &why)
                                 ? FALLBACK_USABLE
                                 : FALLBACK_UNUSABLE;

    standby->is_off_hours = is_off_hours;
    if (fallback == standby->fallback &&
        (fallback != FALLBACK_USABLE || keep_playing(standby, &media))) {
        return;
    }
    if (fallback == FALLBACK_UNUSABLE) {
        driver->env.log(driver->env.host, YK_LOG_WARNING,
                        "fallback: this screen cannot play that source; choose another one (%s)",
                        why.text);
    }
    yk_failover_reset(&standby->failover, loop_time(standby));
    apply(standby);
    standby->fallback = fallback;
    standby->media = media;
    if (fallback == FALLBACK_USABLE) {
        uv_timer_start(&standby->timer, step, STEP_MS, STEP_MS);
    } else {
        uv_timer_stop(&standby->timer);
    }
    driver->env.changed(driver->env.host);
    if (was_in_use) {
        standby->changed(driver);
    }
}

void yk_igmp_standby_source_changed(struct yk_igmp_standby *standby)
{
    standby->source_faults = YK_NO_FAULTS;
    standby->source_heard_at = 0;
    standby->source_arrives = false;
    yk_failover_source_changed(&standby->failover, loop_time(standby));
    apply(standby);
}

bool yk_igmp_standby_is_in_use(const struct yk_igmp_standby *standby)
{
    return standby->applied != YK_FAILOVER_SOURCE;
}

bool yk_igmp_standby_source_arrives(const struct yk_igmp_standby *standby)
{
    return standby->source_arrives;
}

yk_faults yk_igmp_standby_explain(const struct yk_igmp_standby *standby, char text[YK_REFUSAL_MAX])
{
    if (standby->failover.is_planned) {
        snprintf(text, YK_REFUSAL_MAX, "the source has nothing to show now");
        return YK_FAULTS(YK_FAULT_OFF_HOURS);
    }
    if (!standby->source_arrives) {
        snprintf(text, YK_REFUSAL_MAX, "%s", yk_igmp_nothing_arrives);
        return YK_FAULTS(YK_FAULT_NO_STREAM);
    }
    if (is_unplayable(standby)) {
        snprintf(text, YK_REFUSAL_MAX, "%s", standby->source_problem);
        return standby->source_faults;
    }
    snprintf(text, YK_REFUSAL_MAX, "receiving the stream, waiting for it to be stable");
    return YK_FAULTS(YK_FAULT_NO_PICTURE);
}

enum yk_fallback_use yk_igmp_standby_use(const struct yk_igmp_standby *standby)
{
    return standby->use;
}

void yk_igmp_standby_describe(const struct yk_igmp_standby *standby, struct yk_driver_traits *out)
{
    out->is_on_fallback = standby->failover.is_showing;
    out->has_fallback = standby->failover.is_available;
    if (standby->failover.has_failed || standby->fallback == FALLBACK_UNUSABLE) {
        yk_faults_add(&out->faults, YK_FAULT_FALLBACK_FAILED);
    }
}

struct yk_igmp_standby *yk_igmp_standby_open(struct yk_igmp *driver, void (*changed)(void *driver))
{
    struct yk_igmp_standby *standby = calloc(1, sizeof *standby);

    if (standby != NULL) {
        standby->driver = driver;
        standby->changed = changed;
        yk_igmp_membership_init(&standby->membership);
        uv_timer_init(driver->env.loop, &standby->timer);
        standby->timer.data = standby;
        yk_failover_reset(&standby->failover, loop_time(standby));
    }
    return standby;
}

static void free_standby(uv_handle_t *timer)
{
    free(timer->data);
}

void yk_igmp_standby_close(struct yk_igmp_standby *standby)
{
    leave(standby);
    uv_close((uv_handle_t *)&standby->timer, free_standby);
}
