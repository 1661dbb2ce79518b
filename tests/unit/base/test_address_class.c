/* Which addresses a destination from the web UI may not have. Nothing here opens a socket. */
#include <arpa/inet.h>
#include <net/if.h>
#include <string.h>

#include "base/address_class.h"
#include "lib/suite.h"

union address {
    struct sockaddr any;
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
};

static union address parse(const char *text)
{
    union address address = {.any.sa_family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET};
    void *ip = address.any.sa_family == AF_INET ? (void *)&address.ipv4.sin_addr
                                                : (void *)&address.ipv6.sin6_addr;

    ck_assert_msg(inet_pton(address.any.sa_family, text, ip) == 1, "%s is no address", text);
    return address;
}

/* The host has 10.0.9.2/24 and fd00::2, and 10.8.0.1/24 on its loopback interface. */
static void expect(enum yk_address_class wanted, const char *const *texts)
{
    union address ipv4 = parse("10.0.9.2"), ipv6 = parse("fd00::2"), extra = parse("10.8.0.1");
    union address mask = parse("255.255.255.0");
    struct ifaddrs own[] = {
        {.ifa_next = own + 1}, /* a tunnel may have no address */
        {.ifa_next = own + 2, .ifa_addr = &ipv4.any, .ifa_netmask = &mask.any},
        {.ifa_next = own + 3, .ifa_addr = &ipv6.any},
        {.ifa_flags = IFF_LOOPBACK, .ifa_addr = &extra.any, .ifa_netmask = &mask.any}};
    struct in_addr appliances[] = {parse("10.0.9.31").ipv4.sin_addr,
                                   parse("10.0.9.47").ipv4.sin_addr};

    for (; *texts != NULL; texts++) {
        union address address = parse(*texts);
        enum yk_address_class found =
            yk_address_classify(&address.any, own, (struct yk_appliances){appliances, 2});

        ck_assert_msg(found == wanted, "%s has class %d, not %d", *texts, found, wanted);
    }
}

#define EXPECT(wanted, ...) expect(wanted, (const char *const[]){__VA_ARGS__, NULL})

START_TEST(special_ranges_are_recognized_to_their_ends)
{
    EXPECT(YK_ADDRESS_LOOPBACK, "127.0.0.0", "127.0.0.1", "127.255.255.255", "::1");
    EXPECT(YK_ADDRESS_LINK_LOCAL, "169.254.0.0", "169.254.255.255", "fe80::1", "febf:ffff::1");
    EXPECT(YK_ADDRESS_NOT_UNICAST, "0.0.0.0", "0.255.255.255", "224.0.0.0", "239.255.255.255",
           "240.0.0.1", "255.255.255.255", "::", "ff02::1", "ffff::");
    EXPECT(YK_ADDRESS_ORDINARY, "1.0.0.0", "126.255.255.255", "128.0.0.0", "169.253.255.255",
           "169.255.0.0", "223.255.255.255", "192.168.1.10", "fe7f::1", "fec0::1", "2001:db8::1");
    ck_assert_int_eq(yk_address_classify(&(struct sockaddr){.sa_family = AF_UNIX}, NULL,
                                         (struct yk_appliances){0}),
                     YK_ADDRESS_NOT_UNICAST);
}
END_TEST

START_TEST(the_host_and_appliances_are_refused_but_not_their_neighbours)
{
    EXPECT(YK_ADDRESS_OWN, "10.0.9.2", "fd00::2", "10.8.0.1", "10.8.0.200");
    EXPECT(YK_ADDRESS_APPLIANCE, "10.0.9.31", "10.0.9.47");
    EXPECT(YK_ADDRESS_ORDINARY, "10.0.9.3", "10.0.9.32", "fd00::3", "10.8.1.1", "a00:902::");
}
END_TEST

START_TEST(an_ipv4_address_keeps_its_class_inside_ipv6)
{
    EXPECT(YK_ADDRESS_LOOPBACK, "::ffff:127.0.0.1", "::127.0.0.1", "::ffff:0:127.0.0.1",
           "64:ff9b::127.0.0.1", "2002:7f00:1::");
    EXPECT(YK_ADDRESS_LINK_LOCAL, "::ffff:169.254.7.7", "64:ff9b:1::169.254.7.7");
    EXPECT(YK_ADDRESS_NOT_UNICAST, "::ffff:0.0.0.0", "::ffff:239.1.1.1");
    EXPECT(YK_ADDRESS_OWN, "::ffff:10.0.9.2");
    EXPECT(YK_ADDRESS_APPLIANCE, "::ffff:10.0.9.31", "64:ff9b::10.0.9.47", "2002:a00:91f::1");
    EXPECT(YK_ADDRESS_ORDINARY, "::ffff:192.0.2.1", "64:ff9b::192.0.2.1", "2001:db8::127.0.0.1");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {special_ranges_are_recognized_to_their_ends,
                                  the_host_and_appliances_are_refused_but_not_their_neighbours,
                                  an_ipv4_address_keeps_its_class_inside_ipv6, NULL};

    return suite_main("address class", tests);
}
