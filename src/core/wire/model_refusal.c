#include "core/wire/model_refusal.h"

static yk_setting_set key_of(enum yk_fault fault)
{
    if (fault == YK_FAULT_POWER_UNSUPPORTED) {
        return YK_SETTING_BIT(YK_SETTING_POWER);
    }
    return fault == YK_FAULT_ROTATE_UNSUPPORTED ? YK_SETTING_BIT(YK_SETTING_ROTATE) : 0;
}

yk_setting_set yk_refusals_reset_by(yk_faults faults, const struct yk_settings *values)
{
    yk_setting_set refused = 0;

    while (yk_faults_any(faults)) {
        refused |= key_of(yk_faults_next(&faults));
    }
    return refused & (yk_setting_set)~values->has_value;
}

yk_faults yk_refusals_clear(yk_faults faults, yk_setting_set keys)
{
    yk_faults kept = YK_NO_FAULTS;

    while (yk_faults_any(faults)) {
        enum yk_fault fault = yk_faults_next(&faults);

        if ((key_of(fault) & keys) == 0) {
            yk_faults_add(&kept, fault);
        }
    }
    return kept;
}
