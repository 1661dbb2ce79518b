/* Where a web page may connect. Nothing here opens a socket. */
#include <netdb.h>
#include <string.h>

#include "lib/suite.h"
#include "web/gate.h"

static struct yk_gate gate;

static socklen_t parse(struct sockaddr_storage *address, const char *ip, const char *port)
{
    struct addrinfo *found = NULL;
    socklen_t size;

    ck_assert_int_eq(getaddrinfo(ip, port, &(struct addrinfo){.ai_flags = AI_NUMERICHOST}, &found),
                     0);
    size = found->ai_addrlen;
    memcpy(address, found->ai_addr, size);
    freeaddrinfo(found);
    return size;
}

/* The host has 10.0.9.2/24, 198.51.100.2/24 and 2001:db8:1::2/64. */
static bool admits(const char *ip, const char *port, bool is_own_name)
{
    static const char *const texts[] = {"10.0.9.2",      "255.255.255.0", "198.51.100.2",
                                        "255.255.255.0", "2001:db8:1::2", "ffff:ffff:ffff:ffff::"};
    struct sockaddr_storage address, parts[6];
    struct ifaddrs own[3];

    for (size_t i = 0; i < 3; i++) {
        parse(&parts[2 * i], texts[2 * i], "0");
        parse(&parts[2 * i + 1], texts[2 * i + 1], "0");
        own[i] = (struct ifaddrs){.ifa_next = i < 2 ? &own[i + 1] : NULL,
                                  .ifa_addr = (struct sockaddr *)&parts[2 * i],
                                  .ifa_netmask = (struct sockaddr *)&parts[2 * i + 1]};
    }
    parse(&address, ip, port);
    return yk_gate_admits(&gate, (struct sockaddr *)&address, is_own_name, own);
}

static void start(const char *home, const char *allow)
{
    gate = (struct yk_gate){.home_size = 0};
    gate.home_size = home != NULL ? parse(&gate.home, home, "80") : 0;
    ck_assert(yk_page_rules_parse(&gate.rules, allow, "allow", &(struct yk_refusal){0}));
}

START_TEST(only_public_addresses_are_open_to_every_page)
{
    static const char *const closed[] = {"10.0.0.0",
                                         "10.255.255.255",
                                         "172.16.0.0",
                                         "172.31.255.255",
                                         "192.168.7.7",
                                         "100.64.0.0",
                                         "100.127.255.255",
                                         "198.19.0.1",
                                         "127.0.0.1",
                                         "169.254.7.7",
                                         "0.0.0.0",
                                         "239.1.1.1",
                                         "198.51.100.2",
                                         "198.51.100.77",
                                         "::1",
                                         "::",
                                         "fd00::5",
                                         "fe80::5",
                                         "2001:db8:1::77",
                                         "::ffff:10.1.1.1",
                                         "2002:a01:101::",
                                         "64:ff9b::192.168.1.1",
                                         "::ffff:198.51.100.77"};
    static const char *const open[] = {"9.255.255.255", "11.0.0.0",          "172.15.255.255",
                                       "172.32.0.0",    "100.128.0.0",       "203.0.113.5",
                                       "2001:db8:2::1", "::ffff:203.0.113.5"};

    start("10.0.5.5", "");
    for (size_t i = 0; i < sizeof closed / sizeof *closed; i++) {
        ck_assert_msg(!admits(closed[i], "80", false), "%s is open", closed[i]);
    }
    for (size_t i = 0; i < sizeof open / sizeof *open; i++) {
        ck_assert_msg(admits(open[i], "80", false), "%s is closed", open[i]);
    }
}
END_TEST

START_TEST(the_own_name_may_lead_anywhere_but_only_once)
{
    start(NULL, "");
    ck_assert(admits("10.0.5.5", "80", true) && admits("127.0.0.1", "80", true));
    ck_assert(!admits("10.0.5.5", "80", false) && !admits("0.0.0.0", "80", true));
    start("10.0.5.5", "");
    ck_assert(admits("10.0.5.5", "80", true) && admits("10.0.5.5", "80", false));
    ck_assert(!admits("10.0.5.5", "81", false));
    ck_assert(!admits("10.0.5.6", "80", true) && !admits("203.0.113.5", "80", true));
    start("203.0.113.5", "");
    ck_assert(admits("203.0.113.6", "80", true) && !admits("10.0.5.5", "80", true));
}
END_TEST

START_TEST(a_redirect_to_https_opens_one_port_of_the_same_address)
{
    start("10.0.5.5", "");
    ck_assert(!admits("10.0.5.5", "443", false));
    gate.secure_port = 443;
    ck_assert(admits("10.0.5.5", "443", false) && admits("10.0.5.5", "80", true));
    ck_assert(!admits("10.0.5.6", "443", false) && !admits("10.0.5.5", "444", false));
    start("fd00::5", "");
    gate.secure_port = 8443;
    ck_assert(admits("fd00::5", "8443", false) && !admits("fd00::6", "8443", false));
}
END_TEST

START_TEST(listed_addresses_are_open_but_a_range_spares_the_host)
{
    start("10.0.5.5", "10.0.5.9:8086, 10.0.9.0/24,127.0.0.1:9090");
    ck_assert(admits("10.0.5.9", "8086", false) && !admits("10.0.5.9", "80", false));
    ck_assert(admits("10.0.9.3", "80", false) && !admits("10.0.9.2", "80", false));
    ck_assert(admits("127.0.0.1", "9090", false) && !admits("127.0.0.1", "9754", false));
    start("10.0.5.5", "0.0.0.0/0");
    ck_assert(!admits("127.0.0.1", "80", false) && !admits("fd00::5", "80", false));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_public_addresses_are_open_to_every_page,
                                  the_own_name_may_lead_anywhere_but_only_once,
                                  a_redirect_to_https_opens_one_port_of_the_same_address,
                                  listed_addresses_are_open_but_a_range_spares_the_host, NULL};

    return suite_main("web gate", tests);
}
