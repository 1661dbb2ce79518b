/* The words that released programs match (docs/protocol.md#fixed-words). Never update them. */
#include <string.h>

#include "drivers/igmp/screen_internal.h"
#include "drivers/usbip/outcome.h"
#include "lib/suite.h"

static void expect_start(const char *text, const char *start)
{
    ck_assert_msg(strncmp(text, start, strlen(start)) == 0, "%s", text);
}

/* test_usbip_parsers.c has the same words for a source without encryption. */
START_TEST(a_waiting_usb_port_says_that_the_device_is_busy)
{
    const struct yk_usbip_target target = {.host = "10.0.0.1", .port = 3240, .busid = "1-1"};
    struct yk_usbip_outcome outcome;

    yk_usbip_outcome_link(&outcome, &target, yk_usbip_link_busy, true);
    expect_start(outcome.text, "1-1 is busy");
}
END_TEST

START_TEST(a_screen_reports_its_player_and_packet_loss)
{
    static struct yk_igmp_screen screen = {.fallback.socket = -1};
    static uv_poll_t connection;
    char text[YK_REFUSAL_MAX];
    yk_faults faults;

    ck_assert(!yk_igmp_screen_shows(&screen, &faults, text));
    expect_start(text, "no player at ");
    screen.connection = &connection;
    strcpy(screen.facts.trouble, "no display");
    ck_assert(!yk_igmp_screen_shows(&screen, &faults, text));
    expect_start(text, "screen: ");
    screen.facts.picture_ms = 1;
    screen.lost_percent = 10;
    ck_assert(yk_igmp_screen_shows(&screen, &faults, text));
    ck_assert_msg(strstr(text, "up to 10 % of its packets are lost") != NULL, "%s", text);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_waiting_usb_port_says_that_the_device_is_busy,
                                  a_screen_reports_its_player_and_packet_loss, NULL};

    return suite_main("fixed_words", tests);
}
