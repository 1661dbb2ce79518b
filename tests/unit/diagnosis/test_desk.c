#include "diagnosis/desk.h"
#include "diagnosis/path.h"
#include "lib/suite.h"
#include "media/protocol.h"
#include "unit/cli_rig.h"

#define INPUT_MEDIA(host) "{\"host\":\"10.0.0." #host "\",\"input_port\":3241}"

static struct cli_rig rig;
static struct yk_path_checks checks;

static void hear_port_of(const char *id, const char *source, enum yk_state state,
                         enum yk_fault fault)
{
    struct yk_frame frame = cli_consumer(id, "", state, source, 1, "op");

    frame.as.ann.kind = YK_KIND_USB;
    frame.as.ann.faults = YK_FAULTS(fault);
    cli_hear(&rig, frame);
}

static void hear_port(const char *source, enum yk_state state, enum yk_fault fault)
{
    hear_port_of("pc-input", source, state, fault);
}

static void begin(void)
{
    cli_rig_fini(&rig);
    cli_rig_init(&rig);
    cli_hear(&rig, cli_producer("pc", "", YK_KIND_HDMI, "{\"channel\":7}"));
    cli_hear(&rig, cli_consumer("a", "", YK_STATE_ACTIVE, "pc", 1, "op"));
    cli_hear(&rig, cli_consumer("b", "Desk B", YK_STATE_ACTIVE, "pc", 1, "op"));
    cli_hear(&rig, cli_producer("a-input", "", YK_KIND_USB, INPUT_MEDIA(1)));
    cli_hear(&rig, cli_producer("b-input", "", YK_KIND_USB, INPUT_MEDIA(2)));
}

static bool check_path(void)
{
    static const struct yk_findings host;
    const struct yk_path_facts facts = {.site = &rig.observer.site,
                                        .consumer = cli_id("a"),
                                        .host = &host,
                                        .key = "",
                                        .network = "",
                                        .options = "",
                                        .now = rig.now,
                                        .arrival = YK_ARRIVAL_ELSEWHERE};

    return yk_path_check(&checks, &facts);
}

/* Checks desk A's state, the line on its screen, and a part of the last check of `yoke why`. */
static void expect(const char *state, const char *notice, const char *why)
{
    const struct yk_id screen = cli_id("a");
    const struct yk_peers *peers = &rig.observer.site.peers;
    const struct yk_desk desk = yk_desk_of(peers, yk_peers_find(peers, &screen));
    char text[YK_DESK_NOTICE_MAX];

    ck_assert_str_eq(yk_desk_state_name(desk.state), state);
    yk_desk_notice(text, peers, &desk);
    ck_assert_str_eq(text, notice);
    ck_assert(check_path() == (desk.state != YK_DESK_FAULT));
    ck_assert_ptr_nonnull(strstr(checks.checks[checks.count - 1].text, why));
}

START_TEST(the_id_rule_works_both_ways_up_to_the_longest_id)
{
    struct yk_id video = {.size = YK_DESK_ID_MAX};
    struct yk_id input;

    memset(video.text, 'x', video.size);
    input = yk_input_id(&video);
    ck_assert_uint_eq(input.size, YK_ID_MAX);
    ck_assert_uint_eq(yk_input_id(&input).size, 0);
    ck_assert_uint_eq(yk_video_id(&video).size, 0);
    input = yk_video_id(&input);
    ck_assert_mem_eq(&input, &video, sizeof video);
}
END_TEST

START_TEST(the_state_follows_the_port)
{
    begin();
    expect("no-keyboard", "", "no known computer");
    hear_port(NULL, YK_STATE_IDLE, YK_FAULT_NONE);
    expect("no-keyboard", "View only: pc is not on this desk's list", "list of computers");
    hear_port("a-input", YK_STATE_PENDING, YK_FAULT_USB_NOT_ATTACHED);
    expect("connecting", "", "connecting to pc");
    hear_port("a-input", YK_STATE_ACTIVE, YK_FAULT_NONE);
    expect("connected", "", "connected to pc");
}
END_TEST

START_TEST(a_desk_watches_while_anyone_hears_the_holder)
{
    begin();
    hear_port("b-input", YK_STATE_ACTIVE, YK_FAULT_NONE);
    expect("watching", "View only: Desk B has the keyboard", "view only: b \"Desk B\"");
    cli_hear(&rig, cli_bye("b-input"));
    expect("watching", "View only: Desk B has the keyboard", "view only");
    ck_assert_ptr_null(checks.warned);
    hear_port("b-input", YK_STATE_PENDING, YK_FAULT_SOURCE_UNREACHABLE);
    expect("no-keyboard", "", "not connected");
    ck_assert_pstr_eq(checks.warned, "keyboard");
}
END_TEST

START_TEST(a_fault_names_its_node)
{
    begin();
    hear_port("a-input", YK_STATE_ERROR, YK_FAULT_NO_UINPUT);
    expect("fault", "Keyboard problem at pc-input: No input device", "[no-uinput]");
    cli_hear(&rig, cli_bye("pc-input"));
    expect("fault", "Keyboard problem at pc-input: Offline", "pc-input: ");
    cli_hear(&rig, cli_bye("a-input"));
    expect("fault", "Keyboard problem at a-input: Offline", "a-input: ");
}
END_TEST

START_TEST(a_picture_fault_does_not_hide_the_keyboard)
{
    begin();
    hear_port("a-input", YK_STATE_ACTIVE, YK_FAULT_NONE);
    cli_hear(&rig, cli_bye("pc"));
    ck_assert(!check_path());
    ck_assert_str_eq(checks.checks[checks.count - 2].text, "connected to pc");
    ck_assert_int_eq(checks.checks[checks.count - 1].verdict, YK_CHECK_BROKEN);
}
END_TEST

START_TEST(a_usbip_source_with_a_matching_id_makes_no_desk)
{
    begin();
    cli_hear(&rig, cli_producer("a-input", "", YK_KIND_USB,
                                "{\"busids\":[\"1-1\"],\"host\":\"10.0.0.1\",\"port\":3240}"));
    expect("", "", "");
    cli_hear(&rig, cli_producer("a-input", "", YK_KIND_USB, NULL));
    cli_hear(&rig, cli_bye("a-input"));
    expect("", "", "");
    ck_assert_str_ne(checks.checks[checks.count - 1].name, "keyboard");
}
END_TEST

START_TEST(why_has_the_warnings_of_both_input_nodes)
{
    struct yk_frame input = cli_producer("a-input", "", YK_KIND_USB, INPUT_MEDIA(1));

    begin();
    input.as.ann.has_evidence = true;
    input.as.ann.faults = YK_FAULTS(YK_FAULT_POINTER_UNSUPPORTED);
    input.as.ann.evidence = yk_slice_of("Pad");
    cli_hear(&rig, input);
    hear_port("a-input", YK_STATE_ACTIVE, YK_FAULT_INPUT_DISCARDED);
    expect("connected", "", "connected to pc");
    ck_assert(yk_faults_equal(checks.warnings,
                              YK_FAULTS(YK_FAULT_INPUT_DISCARDED, YK_FAULT_POINTER_UNSUPPORTED)));
    ck_assert_str_eq(checks.checks[checks.count - 3].text, "a-input: Pad [pointer-unsupported]");
}
END_TEST

static const char *guide_for(const char *media)
{
    static char text[YK_SCREEN_TEXT_MAX + 1];
    const struct yk_id screen = cli_id("a");
    const struct yk_peers *peers = &rig.observer.site.peers;
    struct yk_desk desk;

    cli_hear(&rig, cli_producer("a-input", "", YK_KIND_USB, media));
    desk = yk_desk_of(peers, yk_peers_find(peers, &screen));
    return yk_desk_guide(text, sizeof text, peers, &desk) ? text : "none";
}

#define GUIDE_FOR(list) \
    guide_for("{\"computers\":" list ",\"hotkey\":\"caps-lock\",\"input_port\":1}")

START_TEST(an_idle_desk_shows_its_hotkey_and_computers)
{
    begin();
    cli_hear(&rig, cli_producer("pc", "Edit PC", YK_KIND_HDMI, "{\"channel\":7}"));
    ck_assert_str_eq(GUIDE_FOR("[\"pc\",\"mac\"]"),
                     "Hold Caps Lock and press a number\n\n1: Edit PC\n2: mac (offline)");
    ck_assert_str_eq(GUIDE_FOR("[]"), "none");
    ck_assert_str_eq(GUIDE_FOR("7"), "none");
    ck_assert_str_eq(guide_for(INPUT_MEDIA(1)), "none");
}
END_TEST

#define BOX_DESK "box-7kq2m9xd"
#define BOX_PC "box-1g1rvea0-exsx7n89"

static void expect_box_notice(const char *holder, enum yk_fault fault, const char *notice)
{
    const struct yk_id screen = cli_id(BOX_DESK);
    const struct yk_peers *peers = &rig.observer.site.peers;
    const enum yk_state state = holder == NULL           ? YK_STATE_IDLE
                                : fault == YK_FAULT_NONE ? YK_STATE_ACTIVE
                                                         : YK_STATE_ERROR;
    char text[YK_DESK_NOTICE_MAX];
    struct yk_desk desk;

    hear_port_of(BOX_PC "-input", holder, state, fault);
    desk = yk_desk_of(peers, yk_peers_find(peers, &screen));
    yk_desk_notice(text, peers, &desk);
    ck_assert_str_eq(text, notice);
}

START_TEST(no_text_has_an_id_that_a_box_has_made)
{
    begin();
    cli_hear(&rig, cli_consumer(BOX_DESK, "", YK_STATE_ACTIVE, BOX_PC, 1, "op"));
    cli_hear(&rig, cli_producer(BOX_DESK "-input", "", YK_KIND_USB, INPUT_MEDIA(3)));
    expect_box_notice(NULL, YK_FAULT_NONE, "View only: the computer is not on this desk's list");
    ck_assert_str_eq(GUIDE_FOR("[\"" BOX_PC "\",\"box-office\"]"),
                     "Hold Caps Lock and press a number\n\n"
                     "1: Computer (offline)\n2: box-office (offline)");
    cli_hear(&rig, cli_producer(BOX_PC, "Edit PC", YK_KIND_HDMI, "{\"channel\":8}"));
    expect_box_notice(NULL, YK_FAULT_NONE, "View only: Edit PC is not on this desk's list");
    expect_box_notice("box-4tfb0000-input", YK_FAULT_NONE,
                      "View only: another desk has the keyboard");
    expect_box_notice(BOX_DESK "-input", YK_FAULT_NO_UINPUT,
                      "Keyboard problem at the computer: No input device");
    cli_hear(&rig, cli_bye(BOX_DESK "-input"));
    expect_box_notice(BOX_DESK "-input", YK_FAULT_NONE, "Keyboard problem at this desk: Offline");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_id_rule_works_both_ways_up_to_the_longest_id,
        the_state_follows_the_port,
        a_desk_watches_while_anyone_hears_the_holder,
        a_fault_names_its_node,
        a_usbip_source_with_a_matching_id_makes_no_desk,
        a_picture_fault_does_not_hide_the_keyboard,
        why_has_the_warnings_of_both_input_nodes,
        an_idle_desk_shows_its_hotkey_and_computers,
        no_text_has_an_id_that_a_box_has_made,
        NULL,
    };

    return suite_main("desk", tests);
}
