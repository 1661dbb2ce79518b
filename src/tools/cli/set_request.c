#include "cli/set_request.h"

#include "core/site/resend.h"
#include "core/wire/model_refusal.h"
#include "diagnosis/setting_fault.h"

/* Stops sending the keys that the node does not support. */
static void drop_unsupported(struct yk_set_request *request, const struct yk_peer *peer)
{
    static const struct yk_settings none;
    yk_setting_set accepted =
        peer->traits.can | yk_refusals_reset_by(peer->faults, &request->settings);

    request->unsupported |= yk_settings_written(&request->settings) & (yk_setting_set)~accepted;
    yk_settings_copy(&request->settings, &none, request->unsupported);
    if (yk_settings_written(&request->settings) == 0) {
        request->outcome = peer->traits.can == 0 ? YK_SET_UPGRADE : YK_SET_UNSUPPORTED;
    }
}

void yk_set_request_start(struct yk_set_request *request, const struct yk_id *node,
                          const struct yk_peer *peer, const struct yk_settings *values,
                          yk_setting_set keys, int64_t unix_ms)
{
    *request = (struct yk_set_request){.node = *node, .delay = YK_RESEND_MIN};
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys, key)) {
            yk_setting_copy(&request->settings, values, key);
            request->settings.stamps[key] =
                yk_setting_next_stamp(peer != NULL ? peer->settings.stamps[key] : 0, unix_ms);
        }
    }
}

/* Ends the request once no key is newer than the node's own. */
static void check_confirmed(struct yk_set_request *request, const struct yk_peer *peer)
{
    struct yk_settings announced = yk_peer_settings(peer);
    struct yk_settings same_age = request->settings;
    yk_setting_set sent = yk_settings_written(&request->settings);

    if (yk_settings_newer(&request->settings, &announced) != 0) {
        return;
    }
    memcpy(same_age.stamps, announced.stamps, sizeof same_age.stamps);
    request->superseded = sent & (yk_settings_newer(&same_age, &announced) |
                                  yk_settings_newer(&announced, &same_age));
    request->outcome = request->superseded != 0 ? YK_SET_SUPERSEDED : YK_SET_SAVED;
}

/* The device may still refuse what its node has saved. */
static void check_device(struct yk_set_request *request, const struct yk_peer *peer, yk_time now)
{
    yk_setting_set sent = yk_settings_written(&request->settings);

    request->saved_at = request->saved_at != 0 ? request->saved_at : now;
    request->is_applying = peer->traits.is_applying && (sent & YK_AWAITED_SETTINGS) != 0;
    if (!request->is_applying) {
        request->fault = yk_setting_fault(peer, sent);
    } else if (now < request->until && now < request->saved_at + YK_APPLYING_WAIT) {
        request->outcome = YK_SET_RUNNING;
        request->send_at = now + YK_RESEND_MIN; /* for the next step; nothing is sent */
    }
}

static void check_tuner(struct yk_set_request *request, const struct yk_peer *peer, yk_time now)
{
    request->tuned =
        yk_tuned_result(&peer->traits.tuned, request->settings.stamps[YK_SETTING_TV_CHANNEL]);
    if (request->tuned == YK_TUNE_NONE) {
        request->outcome = YK_SET_SUPERSEDED;
        request->superseded = YK_SETTING_BIT(YK_SETTING_TV_CHANNEL);
    } else if (request->tuned == YK_TUNE_TUNING) {
        bool may_finish = peer->presence == YK_PRESENCE_LIVE && now < request->until;

        request->outcome = may_finish ? YK_SET_RUNNING : YK_SET_UNANSWERED;
        request->send_at = now + YK_RESEND_MIN; /* for the next step; nothing is sent */
    } else if (request->tuned != YK_TUNE_DONE) {
        request->outcome = YK_SET_NOT_TUNED;
    }
}

static void check_time(struct yk_set_request *request, const struct yk_peer *peer, yk_time now)
{
    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        if (now >= request->offline_until || now >= request->until) {
            request->outcome = YK_SET_WAITING;
        }
    } else if (now >= request->until) {
        request->outcome = yk_faults_has(peer->faults, YK_FAULT_SETTINGS_NOT_SAVED)
                               ? YK_SET_NOT_SAVED
                               : YK_SET_UNANSWERED;
    }
}

bool yk_set_request_step(struct yk_set_request *request, const struct yk_peer *peer, yk_time now)
{
    if (request->outcome == YK_SET_RUNNING && peer != NULL) {
        drop_unsupported(request, peer);
    }
    if (request->outcome == YK_SET_RUNNING && peer != NULL) {
        check_confirmed(request, peer);
        if (request->outcome == YK_SET_SAVED) {
            check_device(request, peer, now);
            if (yk_setting_in(request->settings.has_value, YK_SETTING_TV_CHANNEL)) {
                check_tuner(request, peer, now);
            }
            return false;
        }
    }
    if (request->outcome == YK_SET_RUNNING && request->send_at != 0) { /* it was sent once */
        check_time(request, peer, now);
    }
    if (request->outcome != YK_SET_RUNNING || now < request->send_at) {
        return false;
    }
    request->send_at = now + request->delay;
    request->delay = yk_resend_next(request->delay);
    return true;
}

yk_time yk_set_request_deadline(const struct yk_set_request *request)
{
    return request->outcome == YK_SET_RUNNING ? request->send_at : YK_TIME_NEVER;
}
