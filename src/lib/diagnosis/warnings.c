#include "diagnosis/warnings.h"

#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/verdict.h"

enum yk_fault yk_caution_in(yk_faults warnings)
{
    enum yk_fault caution = YK_FAULT_NONE;

    while (yk_faults_any(warnings)) {
        enum yk_fault warning = yk_faults_next(&warnings);

        if (yk_fault_info(warning)->hint != NULL &&
            (caution == YK_FAULT_NONE || yk_fault_info(caution)->owner == YK_BLAME_SOURCE)) {
            caution = warning;
        }
    }
    return caution;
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
    if (!is_on(screen)) {
        return NULL;
    }
    return yk_peers_find(peers, screen->traits.showing.size > 0 ? &screen->traits.showing
                                                                : &screen->pairing.producer);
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

/* A browser screen announces no-tv only for older releases. */
static bool is_relevant(const struct yk_peer *peer, enum yk_fault warning)
{
    return warning == YK_FAULT_NO_TV ? !yk_is_browser(peer)
                                     : yk_fault_info(warning)->hint == NULL || is_on(peer);
}

bool yk_warning_report(char out[YK_REPORT_DETAIL_MAX + 1], const struct yk_peer *peer,
                       enum yk_fault warning)
{
    return yk_fault_is(warning, YK_IS_SELF_DESCRIBED) &&
           yk_plain(out, YK_REPORT_DETAIL_MAX + 1, yk_peer_text(peer).evidence)[0] != '\0';
}

yk_faults yk_warnings_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    yk_faults warnings = YK_NO_FAULTS;

    if (peer == NULL) {
        return warnings;
    }
    for (yk_faults faults = yk_faults_of(peer); yk_faults_any(faults);) {
        enum yk_fault fault = yk_faults_next(&faults);

        if (yk_fault_info(fault)->impact == YK_IMPACT_NONE && is_relevant(peer, fault)) {
            yk_faults_add(&warnings, fault);
        }
    }
    if (yk_is_in_standby(watched_source(peers, peer)) ||
        (yk_is_in_standby(peer) && is_watched(peers, peer))) {
        yk_faults_add(&warnings, YK_FAULT_TUNER_STANDBY);
    }
    return warnings;
}
