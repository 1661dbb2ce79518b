#include "drivers/jap/method.h"

static bool is_flexible(const struct yk_jap_method *method)
{
    return method->mode == YK_JAP_FLEXIBLE;
}

bool yk_jap_method_has_reading(const struct yk_jap_method *method)
{
    return method->reading == YK_JAP_BY_DETAILS || method->reading == YK_JAP_BY_PARAMETER;
}

void yk_jap_method_init(struct yk_jap_method *method, enum yk_jap_mode setting)
{
    *method = (struct yk_jap_method){.setting = setting, .mode = setting, .channel = YK_JAP_UNREAD};
    method->is_certain = is_flexible(method);
    method->first = method->pending = is_flexible(method) ? YK_JAP_ASK_VIDEO : YK_JAP_ASK_SET;
}

void yk_jap_method_begin(struct yk_jap_method *method)
{
    method->pending = method->first;
    method->lost = 0;
    method->has_repeated = method->tries_parameter = false;
}

/* ASK_PARAMETER has to prove itself again, and ASK_CHANNEL has already failed to. */
static void distrust_parameter(struct yk_jap_method *method)
{
    if (method->reading == YK_JAP_BY_PARAMETER) {
        method->reading = YK_JAP_UNREADABLE;
    }
}

void yk_jap_method_forget(struct yk_jap_method *method)
{
    if (!is_flexible(method)) {
        method->mode = method->setting;
        method->reading = yk_jap_method_has_reading(method) ? YK_JAP_UNTESTED : method->reading;
    } else if (method->setting == YK_JAP_MODE_AUTO && method->is_certain) {
        method->first = YK_JAP_ASK_SET; /* its refusal costs no time */
    }
    distrust_parameter(method);
    method->lacks_parameter = false;
    method->channel = YK_JAP_UNREAD;
    yk_jap_method_begin(method);
}

/* ---- commands */

enum yk_jap_ask yk_jap_method_command(const struct yk_jap_method *method)
{
    return yk_jap_method_is_pending(method) ? method->pending : method->first;
}

bool yk_jap_method_is_pending(const struct yk_jap_method *method)
{
    return is_flexible(method) && method->pending != 0;
}

static void try_flexible(struct yk_jap_method *method)
{
    method->mode = YK_JAP_FLEXIBLE;
    method->pending = YK_JAP_ASK_VIDEO;
}

void yk_jap_method_recall_refusal(struct yk_jap_method *method)
{
    if (method->setting != YK_JAP_UNIFIED) {
        try_flexible(method);
        method->first = YK_JAP_ASK_VIDEO;
        method->refuses_audio = true;
    }
}

/* A device that has been switched in Unified mode has to fail once before it gets shell text. */
static void on_set(struct yk_jap_method *method, const struct yk_jap_answer *answer)
{
    method->is_certain = answer->is_declined;
    if (method->mode != YK_JAP_UNIFIED && answer->is_declined && answer->fate == YK_JAP_REFUSED) {
        try_flexible(method);
    } else if (is_flexible(method)) {
        method->mode = YK_JAP_MODE_AUTO;
        /* An unfinished switch may have moved the picture without moving an untested reading. */
        if (method->reading != YK_JAP_BY_DETAILS) {
            method->reading = YK_JAP_UNREADABLE;
        }
    }
}

void yk_jap_method_commanded(struct yk_jap_method *method, const struct yk_jap_answer *answer)
{
    if (answer->ask == YK_JAP_ASK_SET) {
        on_set(method, answer);
    } else if (answer->fate == YK_JAP_REFUSED) {
        /* Selecting the video again may interrupt the picture. */
        method->pending = method->lost != 0 ? method->lost : answer->ask;
        method->lost = 0;
        method->refuses_audio |= answer->ask == YK_JAP_ASK_AUDIO;
    } else {
        if (answer->fate == YK_JAP_INVALID && (method->lost == 0 || method->has_repeated)) {
            method->lost = answer->ask;
        }
        method->pending = answer->ask == YK_JAP_ASK_VIDEO ? YK_JAP_ASK_AUDIO : 0;
        if (method->pending == 0 && method->lost != 0 && !method->has_repeated) {
            method->pending = method->lost;
            method->lost = 0;
            method->has_repeated = true;
        }
    }
}

/* ---- readings */

enum yk_jap_ask yk_jap_method_read(const struct yk_jap_method *method)
{
    return method->tries_parameter || method->reading == YK_JAP_BY_PARAMETER ? YK_JAP_ASK_PARAMETER
                                                                             : YK_JAP_ASK_CHANNEL;
}

bool yk_jap_method_excuses(const struct yk_jap_method *method, const struct yk_jap_answer *answer)
{
    if (answer->ask == YK_JAP_ASK_PARAMETER) {
        return !yk_jap_method_has_reading(method) && answer->fate != YK_JAP_UNSENT;
    }
    return answer->ask == YK_JAP_ASK_CHANNEL && answer->is_declined &&
           (is_flexible(method)
                ? method->reading != YK_JAP_BY_DETAILS
                : method->mode == YK_JAP_MODE_AUTO && method->channel == YK_JAP_UNREAD);
}

bool yk_jap_method_weigh(struct yk_jap_method *method, enum yk_jap_ask ask, int channel, int want,
                         bool is_read_back)
{
    bool has_moved = channel == want && method->channel != want && method->channel != YK_JAP_UNREAD;

    if (ask == YK_JAP_ASK_PARAMETER) {
        method->tries_parameter = false;
        method->lacks_parameter = channel == YK_JAP_UNREAD;
        method->reading = channel == want ? YK_JAP_BY_PARAMETER : method->reading;
        return method->reading == YK_JAP_BY_PARAMETER;
    }
    method->channel = channel;
    if (has_moved && (is_read_back || method->reading == YK_JAP_UNREADABLE)) {
        method->reading = YK_JAP_BY_DETAILS;
        method->mode = is_flexible(method) ? YK_JAP_FLEXIBLE : YK_JAP_UNIFIED;
    }
    method->tries_parameter = is_read_back && is_flexible(method) &&
                              !yk_jap_method_has_reading(method) && !method->lacks_parameter;
    return channel != YK_JAP_UNREAD &&
           (method->reading == YK_JAP_BY_DETAILS ||
            (method->reading == YK_JAP_UNTESTED && !is_flexible(method)));
}

bool yk_jap_method_is_exhausted(const struct yk_jap_method *method)
{
    return is_flexible(method) && method->lacks_parameter &&
           (method->channel == YK_JAP_UNREAD ||
            (method->reading == YK_JAP_UNREADABLE && method->is_certain));
}

/* ---- the end of a switch */

/* A device whose reading is stuck on the wanted channel has got both kinds of command. */
bool yk_jap_method_may_assume(const struct yk_jap_method *method, int want)
{
    return is_flexible(method) && method->reading == YK_JAP_UNREADABLE && method->lost == 0 &&
           (method->is_certain || method->channel == want);
}

enum yk_jap_sequel yk_jap_method_conclude(struct yk_jap_method *method, int want, bool was_ok)
{
    if (method->mode == YK_JAP_MODE_AUTO && (was_ok || method->is_certain)) {
        try_flexible(method);
        return YK_JAP_TRY_FLEXIBLE;
    }
    if (!is_flexible(method) || yk_jap_method_has_reading(method)) {
        return YK_JAP_GIVE_UP;
    }
    method->reading = YK_JAP_UNREADABLE;
    method->lacks_parameter = true;
    return yk_jap_method_may_assume(method, want) ? YK_JAP_ASSUME : YK_JAP_GIVE_UP;
}

void yk_jap_method_succeeded(struct yk_jap_method *method)
{
    method->refuses_audio = false;
    /* A refusal proves nothing: a device in Unified mode may decline one switch. */
    if (is_flexible(method) && yk_jap_method_has_reading(method)) {
        method->first = YK_JAP_ASK_VIDEO;
    }
}

void yk_jap_method_failed(struct yk_jap_method *method)
{
    if (method->setting == YK_JAP_MODE_AUTO) {
        method->mode = is_flexible(method) ? YK_JAP_FLEXIBLE : YK_JAP_MODE_AUTO;
        method->first = YK_JAP_ASK_SET;
    }
    yk_jap_method_begin(method);
}
