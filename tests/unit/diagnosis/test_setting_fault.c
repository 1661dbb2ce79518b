/* Which faults count against which settings. */
#include "diagnosis/setting_fault.h"
#include "lib/suite.h"

START_TEST(only_the_settings_of_a_device_have_faults)
{
    struct yk_peer screen = {.settings.power = YK_POWER_ON};

    for (enum yk_fault fault = YK_FAULT_FIRST_ANNOUNCED; fault < YK_FAULT_END; fault++) {
        yk_faults_add(&screen.faults, fault);
    }
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        bool has_fault = yk_setting_fault(&screen, YK_SETTING_BIT(key)) != YK_FAULT_NONE;

        ck_assert_msg(has_fault == yk_setting_in(YK_DEVICE_SETTINGS, key),
                      "%s must be in both faults_against and YK_DEVICE_SETTINGS, or in neither",
                      yk_setting_name(key));
    }
}
END_TEST

START_TEST(a_fault_counts_only_against_its_own_setting)
{
    const struct yk_peer screen = {.settings.power = YK_POWER_ON,
                                   .faults = YK_FAULTS(YK_FAULT_ROTATE_FAILED)};
    const yk_setting_set rotate = YK_SETTING_BIT(YK_SETTING_ROTATE);

    ck_assert_int_eq(yk_setting_fault(&screen, rotate), YK_FAULT_ROTATE_FAILED);
    ck_assert_int_eq(yk_setting_fault(&screen, YK_SETTINGS_ALL & ~rotate), YK_FAULT_NONE);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_the_settings_of_a_device_have_faults,
                                  a_fault_counts_only_against_its_own_setting, nullptr};

    return suite_main("setting faults", tests);
}
