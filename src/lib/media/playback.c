#include "media/playback.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char *const names[YK_PLAYBACK_STATE_END] = {
    [YK_PLAYBACK_UNKNOWN] = "",      [YK_PLAYBACK_ON] = "on",
    [YK_PLAYBACK_OFF] = "off",       [YK_PLAYBACK_NO_DEVICE] = "no-device",
    [YK_PLAYBACK_DENIED] = "denied", [YK_PLAYBACK_BUSY] = "busy",
    [YK_PLAYBACK_FAILED] = "failed", [YK_PLAYBACK_BAD_TRACK] = "bad-track",
    [YK_PLAYBACK_HUNG] = "hung",
};

static const enum yk_fault codes[YK_PLAYBACK_FEATURE_END][YK_PLAYBACK_STATE_END] = {
    [YK_PLAYBACK_SOUND][YK_PLAYBACK_NO_DEVICE] = YK_FAULT_SOUND_NO_DEVICE,
    [YK_PLAYBACK_SOUND][YK_PLAYBACK_DENIED] = YK_FAULT_SOUND_DENIED,
    [YK_PLAYBACK_SOUND][YK_PLAYBACK_BUSY] = YK_FAULT_SOUND_BUSY,
    [YK_PLAYBACK_SOUND][YK_PLAYBACK_FAILED] = YK_FAULT_SOUND_FAILED,
    [YK_PLAYBACK_SOUND][YK_PLAYBACK_BAD_TRACK] = YK_FAULT_SOUND_UNPLAYABLE,
    [YK_PLAYBACK_DECODING][YK_PLAYBACK_NO_DEVICE] = YK_FAULT_HWDEC_NO_DEVICE,
    [YK_PLAYBACK_DECODING][YK_PLAYBACK_DENIED] = YK_FAULT_HWDEC_DENIED,
    [YK_PLAYBACK_DECODING][YK_PLAYBACK_FAILED] = YK_FAULT_HWDEC_FAILED,
    [YK_PLAYBACK_DECODING][YK_PLAYBACK_HUNG] = YK_FAULT_HWDEC_HUNG,
};

const char *yk_playback_name(enum yk_playback_state state)
{
    assert(state < YK_PLAYBACK_STATE_END);
    return names[state];
}

enum yk_playback_state yk_playback_parse(const char *name)
{
    for (enum yk_playback_state state = YK_PLAYBACK_ON; state < YK_PLAYBACK_STATE_END; state++) {
        if (strcmp(name, names[state]) == 0) {
            return state;
        }
    }
    return YK_PLAYBACK_UNKNOWN;
}

enum yk_fault yk_playback_fault(enum yk_playback_feature feature, enum yk_playback_state state)
{
    assert(feature < YK_PLAYBACK_FEATURE_END && state < YK_PLAYBACK_STATE_END);
    return codes[feature][state];
}

enum yk_playback_state yk_playback_find(enum yk_playback_feature feature, yk_faults faults)
{
    for (enum yk_playback_state state = YK_PLAYBACK_ON; state < YK_PLAYBACK_STATE_END; state++) {
        if (yk_faults_has(faults, yk_playback_fault(feature, state))) {
            return state;
        }
    }
    return YK_PLAYBACK_UNKNOWN;
}

bool yk_playback_describe(char out[YK_PLAYBACK_TEXT_MAX], enum yk_playback_feature feature,
                          enum yk_playback_state state)
{
    enum yk_fault fault = yk_playback_fault(feature, state);
    const struct yk_fault_info *info = yk_fault_info(fault);

    out[0] = '\0';
    if (fault != YK_FAULT_NONE) {
        snprintf(out, YK_PLAYBACK_TEXT_MAX, "%s; %s", info->detail, info->remedy);
    }
    return fault != YK_FAULT_NONE;
}
