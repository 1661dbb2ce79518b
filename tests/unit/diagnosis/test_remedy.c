#include <string.h>

#include "diagnosis/verdict.h"
#include "lib/suite.h"

START_TEST(a_remedy_names_the_unit_of_the_node)
{
    static const struct {
        const char *general;
        bool is_appliance;
        const char *wanted;
    } cases[] = {
        {"see yoke-agent@ID now", false, "see yoke-agent@tv-1 now"},
        {"see yoke-agent@ID now", true, "see yoke-appliances or yoke-agent@tv-1 now"},
        {"restart yoke-screen@ID", false, "restart yoke-screen@tv-1"},
        {"restart yoke-screen@ID", true, "restart yoke-screen@tv-1"},
        {"check the cable", true, "check the cable"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_remedy remedy = yk_remedy_fill(cases[i].general, "tv-1", cases[i].is_appliance);

        ck_assert_str_eq(remedy.text, cases[i].wanted);
    }
}
END_TEST

START_TEST(every_remedy_fits_with_the_longest_id_and_keeps_no_placeholder)
{
    char id[YK_ID_MAX + 1] = "";

    memset(id, 'x', YK_ID_MAX);
    for (enum yk_fault fault = YK_FAULT_NONE + 1; fault < YK_FAULT_END; fault++) {
        struct yk_remedy remedy = yk_remedy_fill(yk_fault_info(fault)->remedy, id, true);

        ck_assert_uint_lt(strlen(remedy.text), YK_REMEDY_MAX - 1);
        ck_assert_ptr_null(strstr(remedy.text, "@ID"));
    }
}
END_TEST

START_TEST(the_verdict_on_an_appliance_names_the_shared_unit)
{
    struct yk_peer source = {.role = YK_ROLE_PRODUCER,
                             .presence = YK_PRESENCE_LIVE,
                             .state = YK_STATE_ERROR,
                             .faults = YK_FAULTS(YK_FAULT_DRIVER_FAILED),
                             .traits = {.device = "10.0.5.11"}};
    struct yk_node_verdict verdict;
    struct yk_remedy remedy;

    ck_assert(yk_id_parse(&source.entry.id, yk_slice_of("sky")));
    remedy = yk_peer_remedy(&source, YK_FAULT_DRIVER_FAILED);
    ck_assert_str_eq(remedy.text, "check the log of yoke-appliances or yoke-agent@sky");
    verdict = yk_verdict_from_source(&source);
    ck_assert(verdict.is_appliance);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_remedy_names_the_unit_of_the_node,
        every_remedy_fits_with_the_longest_id_and_keeps_no_placeholder,
        the_verdict_on_an_appliance_names_the_shared_unit,
        NULL,
    };

    return suite_main("remedy", tests);
}
