/* The words that released programs match (docs/spec/extensions.md#fixed-words). Never update
 * them. */
#include <string.h>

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

int main(void)
{
    const TTest *const tests[] = {a_waiting_usb_port_says_that_the_device_is_busy, NULL};

    return suite_main("fixed_words", tests);
}
