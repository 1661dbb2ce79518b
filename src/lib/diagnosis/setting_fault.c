#include "diagnosis/setting_fault.h"

static yk_faults faults_against(const struct yk_peer *screen, enum yk_setting key)
{
    yk_faults device = yk_faults_in(screen->faults, YK_IS_OF_DEVICE);

    switch (key) {
    case YK_SETTING_ROTATE:
        return yk_faults_merge(device, YK_FAULTS(YK_FAULT_ROTATE_FAILED));
    case YK_SETTING_BEZEL:
        return yk_faults_merge(device, YK_FAULTS(YK_FAULT_WALL_FAILED));
    case YK_SETTING_POWER: /* another input is a person's choice, and no failure of the setting */
        return screen->settings.power == YK_POWER_UNSET
                   ? YK_NO_FAULTS
                   : yk_faults_merge(device, yk_faults_in(screen->faults, YK_IS_AGAINST_POWER));
    default:
        return YK_NO_FAULTS;
    }
}

enum yk_fault yk_setting_fault(const struct yk_peer *screen, yk_setting_set keys)
{
    yk_faults faults = YK_NO_FAULTS;

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys, key)) {
            faults = yk_faults_merge(faults, faults_against(screen, key));
        }
    }
    faults = yk_faults_common(faults, screen->faults);
    return yk_faults_next(&faults);
}
