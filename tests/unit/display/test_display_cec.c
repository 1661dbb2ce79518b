/* The parts of CEC without I/O; tests/lab/cec.py has the rest. */
#include "display/cec_follower.h"
#include "display/edid.h"
#include "display/settings.h"
#include "lib/suite.h"
#include "unit/files.h"

static struct yk_cec_follower follower = {.physical = 0x1000, .logical = 4};

/* Both are bytes in hexadecimal, as in "0f:85". "" is no reply. */
static void expect(const char *received, const char *wanted)
{
    struct cec_msg message = {0}, reply = {0};
    char found[3 * CEC_MAX_MSG_SIZE + 1] = "";

    for (size_t at = 0; at < strlen(received); at += 3) {
        message.msg[message.len++] = (uint8_t)strtoul(received + at, NULL, 16);
    }
    if (yk_cec_follow(&follower, &message, &reply)) {
        for (size_t i = 0; i < reply.len; i++) {
            yk_append(found, sizeof found, ":", "%02x", reply.msg[i]);
        }
    }
    ck_assert_str_eq(found, wanted);
}

START_TEST(the_input_is_claimed_only_while_it_is_selected)
{
    static const char *const deselections[] = {"8f:82:20:00", "0f:80:10:00:20:00", "0f:86:20:00",
                                               "0f:36"};

    for (size_t i = 0; i < sizeof deselections / sizeof *deselections; i++) {
        expect("0f:85", "");
        expect("0f:86:10:00", "4f:82:10:00");
        expect("0f:85", "4f:82:10:00");
        expect(deselections[i], "");
    }
    expect("0f:86:10", "");
    expect("0f:80:20:00:10:00", "");
    expect("0f:85", "4f:82:10:00");
}
END_TEST

START_TEST(the_input_is_not_claimed_while_a_switch_shows_another)
{
    follower.physical = 0x1100;
    expect("0f:86:11:00", "4f:82:11:00");
    expect("5f:81:12:00", "");
    expect("0f:85", "");
    expect("5f:81:11:00", "");
    expect("0f:85", "4f:82:11:00");
    follower = (struct yk_cec_follower){.physical = 0x1000, .logical = 4};
}
END_TEST

START_TEST(another_input_is_noted_only_when_a_message_names_one)
{
    static const struct {
        const char *message;
        bool is_displaced;
    } steps[] = {{"8f:82:20:00", true},       {"0f:80:20:00:10:00", false}, /* our AV receiver */
                 {"5f:81:12:00", true},       {"5f:81:11:00", false},
                 {"5f:82:10:00", true},       {"0f:36", false},
                 {"0f:82:00", false},         {"0f:82:00:00", true},
                 {"0f:80:00:00:11:00", false}};

    follower.physical = 0x1100;
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        expect(steps[i].message, "");
        ck_assert_msg(follower.is_displaced == steps[i].is_displaced, "%s", steps[i].message);
        ck_assert(follower.is_on_tv == (strcmp(steps[i].message, "0f:82:00:00") == 0));
    }
    follower = (struct yk_cec_follower){.physical = 0x1000, .logical = 4};
}
END_TEST

START_TEST(questions_get_an_answer_or_a_feature_abort)
{
    expect("04:8f", "40:90:00");
    expect("04:1a:01", "40:00:1a:00");
    expect("04:00:36:00", "");
    expect("0f:87:00:00:f0", "");
    expect("f4:8f", "");
    expect("04", "");
}
END_TEST

START_TEST(the_address_is_found_in_an_edid_and_never_beyond_it)
{
    /* A CTA extension with a video block, another vendor's block and HDMI's. */
    static const uint8_t extension[] = {2,    3, 19, 0,    0x42, 16, 4, 0x65, 0xd8, 0x5d,
                                        0xc4, 1, 0,  0x65, 3,    12, 0, 0x21, 0};
    uint8_t edid[256] = {0};
    uint16_t address = 0;

    memcpy(edid + 128, extension, sizeof extension);
    ck_assert_uint_eq(yk_edid_cec_address((struct yk_slice){edid, 256}), 0x2100);
    ck_assert_uint_eq(yk_edid_cec_address((struct yk_slice){edid, 255}), YK_CEC_NO_ADDRESS);
    files_write("a.edid", edid, 256, 0644);
    files_write("dvi.edid", edid, 128, 0644);
    ck_assert_uint_eq(yk_edid_find_cec_address(files_path("*.edid"), &address), 1);
    ck_assert_uint_eq(address, 0x2100);
    files_write("b.edid", edid, 256, 0644);
    ck_assert_uint_eq(yk_edid_find_cec_address(files_path("*.edid"), &address), 2);
    edid[130] = 18; /* the data blocks end inside the address */
    ck_assert_uint_eq(yk_edid_cec_address((struct yk_slice){edid, 256}), YK_CEC_NO_ADDRESS);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_input_is_claimed_only_while_it_is_selected,
        the_input_is_not_claimed_while_a_switch_shows_another,
        another_input_is_noted_only_when_a_message_names_one,
        questions_get_an_answer_or_a_feature_abort,
        the_address_is_found_in_an_edid_and_never_beyond_it,
        NULL,
    };

    return suite_main("display cec", tests);
}
