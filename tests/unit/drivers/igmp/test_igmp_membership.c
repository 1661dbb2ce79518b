#include "drivers/igmp/membership.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/suite.h"
#include "unit/igmp_rig.h"

static const struct in_addr *group(const char *text)
{
    static struct in_addr address;

    ck_assert_int_eq(inet_pton(AF_INET, text, &address), 1);
    return &address;
}

static void join_on_loopback(struct yk_igmp_membership *membership)
{
    struct yk_igmp_interface loopback;
    struct yk_refusal why;

    ck_assert(yk_igmp_interface_find(&loopback, "127.0.0.1", *group("239.10.0.5"), &why));
    yk_igmp_membership_init(membership);
    ck_assert_msg(
        yk_igmp_join(membership, *group("239.10.0.5"), (struct in_addr){0}, 0, &loopback, &why),
        "%s", why.text);
}

START_TEST(what_was_joined_is_read_back)
{
    struct yk_igmp_membership membership;
    struct yk_refusal why;

    join_on_loopback(&membership);
    ck_assert(yk_igmp_is_joined(&membership, &why));
    yk_igmp_leave(&membership);
    ck_assert(!yk_igmp_is_joined(&membership, &why));
}
END_TEST

START_TEST(a_group_the_kernel_does_not_list_is_no_evidence)
{
    struct yk_igmp_membership membership;
    struct yk_refusal why;

    join_on_loopback(&membership);
    membership.group = *group("239.10.0.6");
    ck_assert(!yk_igmp_is_joined(&membership, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "group 239.10.0.6: membership lost"));
    yk_igmp_leave(&membership);
}
END_TEST

START_TEST(a_group_joined_on_another_interface_is_no_evidence)
{
    struct yk_igmp_membership membership;
    struct yk_refusal why;

    join_on_loopback(&membership);
    membership.index += 1000;
    ck_assert(!yk_igmp_is_joined(&membership, &why));
    yk_igmp_leave(&membership);
}
END_TEST

START_TEST(a_join_that_the_kernel_refuses_says_why)
{
    struct yk_igmp_interface nowhere = {.name = "none9", .index = 1000000};
    struct yk_igmp_membership membership;
    struct yk_refusal why;

    yk_igmp_membership_init(&membership);
    ck_assert(
        !yk_igmp_join(&membership, *group("239.10.0.5"), (struct in_addr){0}, 0, &nowhere, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "group 239.10.0.5: cannot join on none9: "));
    ck_assert_int_eq(membership.fd, -1);
}
END_TEST

START_TEST(a_port_that_another_program_holds_alone_is_named_as_the_cause)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    int other = socket(AF_INET, SOCK_DGRAM, 0);
    struct yk_igmp_interface loopback;
    struct yk_igmp_membership membership;
    socklen_t size = sizeof address;
    struct yk_refusal why;

    ck_assert_int_eq(bind(other, (struct sockaddr *)&address, size), 0);
    ck_assert_int_eq(getsockname(other, (struct sockaddr *)&address, &size), 0);
    ck_assert(yk_igmp_interface_find(&loopback, "127.0.0.1", *group("239.10.0.5"), &why));
    yk_igmp_membership_init(&membership);
    ck_assert(!yk_igmp_join(&membership, *group("239.10.0.5"), (struct in_addr){0},
                            ntohs(address.sin_port), &loopback, &why));
    ck_assert_ptr_nonnull(
        strstr(why.text, "stop the program that has bound the stream's port exclusively"));
    close(other);
}
END_TEST

START_TEST(a_group_is_joined_again_after_two_minutes_unless_a_querier_of_version_2_asks)
{
    struct yk_igmp_membership membership;
    struct yk_refusal why;
    yk_time joined;

    igmp_enter_namespace();
    if (suite_lacks_sysctl()) {
        return;
    }
    igmp_run("ip link set lo up");
    join_on_loopback(&membership);
    joined = membership.reported;
    ck_assert(yk_igmp_renew(&membership));
    ck_assert_uint_eq(membership.reported, joined);
    membership.reported = joined - YK_IGMP_RENEWAL;
    igmp_run("echo 2 >/proc/sys/net/ipv4/conf/lo/force_igmp_version");
    ck_assert(yk_igmp_renew(&membership));
    ck_assert_uint_eq(membership.reported, joined - YK_IGMP_RENEWAL);
    membership.reported = joined - 2 * YK_IGMP_RENEWAL - 15 * YK_SECOND; /* two queries later */
    ck_assert(yk_igmp_renew(&membership));
    ck_assert_uint_ge(membership.reported, joined);
    membership.reported = joined - YK_IGMP_RENEWAL;
    igmp_run("echo 0 >/proc/sys/net/ipv4/conf/lo/force_igmp_version");
    ck_assert(yk_igmp_renew(&membership));
    ck_assert_uint_ge(membership.reported, joined);
    ck_assert(yk_igmp_is_joined(&membership, &why));
    yk_igmp_leave(&membership);
}
END_TEST

START_TEST(the_kernels_answer_to_a_query_of_version_2_is_seen)
{
    struct yk_igmp_interface eth1;
    struct yk_igmp_membership membership;
    struct yk_refusal why;
    yk_time joined;

    igmp_enter_namespace();
    if (suite_lacks_sysctl()) {
        return;
    }
    igmp_make_host();
    /* After joining it reports several times, each after a timer like that of an answer. */
    igmp_run("echo 7 >/proc/sys/net/ipv4/igmp_qrv;"
             "echo 2 >/proc/sys/net/ipv4/conf/eth1/force_igmp_version;"
             "echo 1000000 >/proc/sys/net/ipv4/conf/eth1/igmpv2_unsolicited_report_interval");
    ck_assert(yk_igmp_interface_find(&eth1, "eth1", *group("239.10.0.5"), &why));
    yk_igmp_membership_init(&membership);
    ck_assert(yk_igmp_join(&membership, *group("239.10.0.5"), (struct in_addr){0}, 0, &eth1, &why));
    joined = membership.reported;
    membership.reported = joined - YK_IGMP_RENEWAL;
    ck_assert(yk_igmp_is_joined(&membership, &why));
    ck_assert_uint_ge(membership.reported, joined);
    yk_igmp_leave(&membership);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        what_was_joined_is_read_back,
        a_group_the_kernel_does_not_list_is_no_evidence,
        a_group_joined_on_another_interface_is_no_evidence,
        a_join_that_the_kernel_refuses_says_why,
        a_port_that_another_program_holds_alone_is_named_as_the_cause,
        a_group_is_joined_again_after_two_minutes_unless_a_querier_of_version_2_asks,
        the_kernels_answer_to_a_query_of_version_2_is_seen,
        NULL,
    };

    return suite_main("igmp membership", tests);
}
