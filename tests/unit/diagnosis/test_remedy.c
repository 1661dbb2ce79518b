#include <string.h>

#include "diagnosis/label.h"
#include "diagnosis/report.h"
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

START_TEST(a_report_is_split_at_its_advice)
{
    static const struct {
        const char *text, *cause;
        enum yk_fault fault;
        bool is_on_box, is_about_appliance;
    } cases[] = {
        {"a; b; check c; check d", "a; b", YK_FAULT_DRIVER_FAILED, false, false},
        {"a; scale it down", "a", YK_FAULT_PICTURE_TOO_LARGE, false, false},
        {"/x: a; run b", "/x: a; run b", YK_FAULT_DRIVER_FAILED, false, false},
        {"/x y: a; run b", "a", YK_FAULT_DRIVER_FAILED, true, false},
        {"/x", "/x", YK_FAULT_DRIVER_FAILED, true, false},
        {"a; lower its resolution", "a; lower its resolution", YK_FAULT_NO_SIGNAL, true, false},
        {"10.0.5.1: has no signal; check it", "has no signal", YK_FAULT_NO_SIGNAL, false, true},
        {"10.0.5.11: has no signal", "10.0.5.11: has no signal", YK_FAULT_NO_SIGNAL, false, false},
        {"10.0.5.1: no route", "10.0.5.1: no route", YK_FAULT_DEVICE_OFFLINE, false, false},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_node_verdict verdict = {.fault = cases[i].fault, .is_on_box = cases[i].is_on_box};
        struct yk_report_parts parts = yk_report_split(cases[i].text, "10.0.5.1", &verdict);

        ck_assert_uint_eq(parts.cause_end - parts.cause_at, strlen(cases[i].cause));
        ck_assert_mem_eq(cases[i].text + parts.cause_at, cases[i].cause, strlen(cases[i].cause));
        ck_assert(parts.is_about_appliance == cases[i].is_about_appliance);
    }
}
END_TEST

START_TEST(a_sender_is_known_by_its_prefix_and_its_random_suffix)
{
    static const char *const cases[][3] = {
        {"desk-desk-1-0123456789abcdef", "desk", "desk-1"},
        {"agent-take-0123456789abcdef", "desk", ""},
        {"cli-0123456789abcdef", "cli", ""},
        {"control-bar-0123456789abcdef", "control", "bar"},
        {"agent-other-0123456789abcdef", NULL, ""},
        {"desk-1-0123456789abcdeg", NULL, ""},
        {"desk-1", NULL, ""},
        {NULL, NULL, ""},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_origin_parts sender = yk_origin_parse(cases[i][0]);

        ck_assert_pstr_eq(sender.program, cases[i][1]);
        ck_assert_str_eq(sender.name, cases[i][2]);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_remedy_names_the_unit_of_the_node,
        every_remedy_fits_with_the_longest_id_and_keeps_no_placeholder,
        the_verdict_on_an_appliance_names_the_shared_unit,
        a_report_is_split_at_its_advice,
        a_sender_is_known_by_its_prefix_and_its_random_suffix,
        NULL,
    };

    return suite_main("remedy", tests);
}
