/* When an import's local address counts as replaced, and when a source is in another subnet. Each
 * test has a network namespace of its own. tests/lab/usb_address.py does the same with real imports. */
#include "drivers/link/endpoint.h"
#include "drivers/usbip/port/origin.h"
#include "lib/suite.h"
#include "unit/igmp_rig.h"

static const struct yk_usbip_target source = {.host = "10.77.0.1", .port = 3240};
static struct yk_usbip_origin origin;

static bool is_replaced_after(const char *command)
{
    igmp_run(command);
    yk_usbip_origin_review(&origin, &source, YK_SECOND);
    return origin.replaced_at != 0;
}

/* The import is made from 10.77.0.2, beside the static address 192.168.1.100. */
static void import(void)
{
    igmp_enter_namespace();
    ck_assert(
        !is_replaced_after("ip link add eth0 type veth peer name wlan0 && ip link set eth0 up && "
                           "ip link set wlan0 up && ip address add 10.77.0.2/24 dev eth0 && "
                           "ip address add 192.168.1.100/24 dev eth0"));
}

START_TEST(a_new_address_replaces_one_that_is_gone)
{
    import();
    ck_assert(!is_replaced_after("ip address add 10.77.0.12/23 dev eth0"));
    ck_assert(is_replaced_after("ip address del 10.77.0.2/24 dev eth0"));
    ck_assert(!is_replaced_after("ip address add 10.77.0.2/24 dev eth0"));
    ck_assert(!is_replaced_after("ip address flush dev eth0"));
    ck_assert(is_replaced_after("ip address add 10.77.0.13/24 dev eth0"));
}
END_TEST

START_TEST(an_earlier_or_link_local_address_or_another_interface_is_no_replacement)
{
    import();
    ck_assert(!is_replaced_after(
        "ip address del 10.77.0.2/24 dev eth0 && ip route add default dev eth0"));
    ck_assert(
        !is_replaced_after("ip address flush dev eth0 && ip address add 169.254.3.4/16 dev eth0 && "
                           "ip route replace default dev eth0"));
    ck_assert(!is_replaced_after("ip address add 10.77.0.50/24 dev wlan0"));
}
END_TEST

START_TEST(only_a_source_outside_all_subnets_gets_the_advice_on_its_address)
{
    char text[YK_REFUSAL_MAX] = "no answer";

    import();
    ck_assert(!yk_link_add_subnet_advice(text, sizeof text, "10.77.0.1"));
    ck_assert(!yk_link_add_subnet_advice(text, sizeof text, "192.168.1.7"));
    ck_assert_str_eq(text, "no answer");
    ck_assert(yk_link_add_subnet_advice(text, sizeof text, "10.77.1.1"));
    ck_assert_ptr_nonnull(strstr(text, "driver.host"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_new_address_replaces_one_that_is_gone,
        an_earlier_or_link_local_address_or_another_interface_is_no_replacement,
        only_a_source_outside_all_subnets_gets_the_advice_on_its_address, NULL};

    return suite_main("usbip origin", tests);
}
