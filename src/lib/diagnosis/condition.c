#include "diagnosis/condition.h"

#include "diagnosis/label.h"

/* The fallback while it is on the screen, or else the source. */
static const struct yk_id *shown_source(const struct yk_peer *screen)
{
    return yk_fallback_of(screen)->size > 0 ? yk_fallback_of(screen) : &screen->pairing.producer;
}

static bool is_on(const struct yk_peer *screen)
{
    return screen != NULL && screen->presence == YK_PRESENCE_LIVE && yk_off_of(screen) == YK_OFF_NO;
}

enum yk_fault yk_caution_with(const struct yk_peer *screen, const struct yk_peer *source)
{
    yk_faults shared = yk_is_in_standby(source) ? YK_FAULTS(YK_FAULT_TUNER_STANDBY) : YK_NO_FAULTS;

    return is_on(screen) ? yk_caution_in(yk_faults_merge(screen->faults, shared)) : YK_FAULT_NONE;
}

/* The source on the screen's TV; NULL: there is none, or the TV is off. */
static const struct yk_peer *watched_source(const struct yk_peers *peers,
                                            const struct yk_peer *screen)
{
    return is_on(screen) ? yk_peers_find(peers, shown_source(screen)) : NULL;
}

static bool is_watched(const struct yk_peers *peers, const struct yk_peer *source)
{
    const struct yk_peer *screen = NULL;

    while ((screen = yk_peers_next(peers, screen)) != NULL) {
        if (watched_source(peers, screen) == source) {
            return true;
        }
    }
    return false;
}

static bool is_relevant(const struct yk_peer *peer, enum yk_fault warning)
{
    return yk_fault_info(warning)->hint == NULL || is_on(peer);
}

bool yk_warning_report(char out[YK_REPORT_DETAIL_MAX + 1], const struct yk_peer *peer,
                       enum yk_fault warning)
{
    return yk_fault_is(warning, YK_IS_SELF_DESCRIBED) &&
           yk_plain(out, YK_REPORT_DETAIL_MAX + 1, yk_peer_text(peer).evidence)[0] != '\0';
}

/* A Laptop source announces off-hours only so that screens fall back, and they then repeat it. */
static enum yk_fault meaning_of(const struct yk_peers *peers, const struct yk_peer *peer,
                                enum yk_fault warning)
{
    if (warning != YK_FAULT_OFF_HOURS) {
        return warning;
    }

    const struct yk_peer *source =
        peer->role == YK_ROLE_PRODUCER ? peer : yk_peers_find(peers, &peer->pairing.producer);

    /* No other private source has hours. A screen's warning outlasts the source's for a moment. */
    return source != NULL && source->traits.is_private ? YK_FAULT_NO_PRESENTER : warning;
}

static yk_faults warnings_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    yk_faults warnings = YK_NO_FAULTS;

    for (yk_faults faults = yk_faults_of(peer); yk_faults_any(faults);) {
        enum yk_fault fault = yk_faults_next(&faults);

        if (yk_fault_info(fault)->impact == YK_IMPACT_NONE && is_relevant(peer, fault)) {
            yk_faults_add(&warnings, meaning_of(peers, peer, fault));
        }
    }
    if (yk_is_in_standby(watched_source(peers, peer)) ||
        (yk_is_in_standby(peer) && is_watched(peers, peer))) {
        yk_faults_add(&warnings, YK_FAULT_TUNER_STANDBY);
    }
    return warnings;
}

struct yk_condition yk_condition_given(const struct yk_peers *peers, const struct yk_peer *peer,
                                       struct yk_node_verdict verdict)
{
    struct yk_condition condition = {.verdict = verdict};

    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        return condition;
    }
    condition.warnings = yk_faults_without(
        warnings_of(peers, peer), yk_faults_in(YK_FAULTS(verdict.cause), YK_IS_OF_SWITCHER));
    condition.caution = yk_caution_in(condition.warnings);

    bool has_picture = verdict.impact <= YK_IMPACT_DEGRADED || yk_fallback_of(peer)->size > 0;

    if (has_picture && condition.caution == YK_FAULT_NONE && is_on(peer) &&
        peer->traits.display != YK_DISPLAY_CHANGING) {
        condition.playing = *shown_source(peer);
    }
    return condition;
}

struct yk_condition yk_condition_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    return yk_condition_given(peers, peer, yk_verdict_of(peers, peer));
}
