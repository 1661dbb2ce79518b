#include <string.h>

#include "diagnosis/decoding.h"
#include "diagnosis/notes.h"
#include "diagnosis/path.h"
#include "diagnosis/problems.h"
#include "diagnosis/trouble.h"
#include "diagnosis/verdict.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

static struct cli_rig rig;

/* Texts that name a fault, which only a code may report. */
static const char *const sentences[] = {
    "picture seen, up to 5 % of its packets are lost",
    "screen: no display",
    "no player at /run/x (Connection refused)",
    "",
};
#define SENTENCES (sizeof sentences / sizeof *sentences)

static struct yk_frame screen(void)
{
    return cli_consumer("tv", "TV", YK_STATE_ACTIVE, "sky", 1, "op");
}

static struct yk_frame source(void)
{
    return cli_producer("sky", "Sky", YK_KIND_HDMI, "{\"channel\":7}");
}

static struct yk_frame saying(struct yk_frame frame, enum yk_state state, const char *text)
{
    struct yk_ann *ann = &frame.as.ann;

    ann->state = state;
    ann->has_evidence = state == YK_STATE_ACTIVE;
    ann->has_err = !ann->has_evidence;
    *(ann->has_err ? &ann->err : &ann->evidence) = yk_slice_of(text);
    return frame;
}

static void report(struct yk_frame frame, enum yk_fault fault)
{
    frame.as.ann.faults = YK_FAULTS(fault);
    cli_hear(&rig, frame);
}

static struct yk_node_verdict verdict(const char *node)
{
    const struct yk_peers *peers = &rig.observer.site.peers;
    struct yk_id id = cli_id(node);

    return yk_verdict_of(peers, yk_peers_find(peers, &id));
}

static void begin(void)
{
    cli_rig_init(&rig);
    cli_hear(&rig, source());
    cli_hear(&rig, screen());
}

static void expect_any_text(struct yk_frame node, enum yk_state state, enum yk_fault fault)
{
    struct yk_node_verdict before, after;

    report(saying(node, state, "kein Bild"), fault);
    before = verdict("tv");
    for (size_t i = 0; i < SENTENCES; i++) {
        report(saying(node, state, sentences[i]), fault);
        after = verdict("tv");
        ck_assert_msg(after.fault == before.fault && after.impact == before.impact &&
                          after.owner == before.owner && yk_id_equal(&after.node, &before.node),
                      "%s: %s", yk_fault_info(fault)->code, sentences[i]);
    }
    cli_hear(&rig, node);
}

START_TEST(rewording_a_sentence_changes_no_verdict)
{
    begin();
    for (enum yk_fault fault = YK_FAULT_NONE; fault < YK_FAULT_END; fault++) {
        for (enum yk_state state = YK_STATE_ACTIVE; state <= YK_STATE_ERROR; state++) {
            expect_any_text(screen(), state, fault);
            expect_any_text(source(), state, fault);
        }
        report(screen(), fault);
        ck_assert_int_eq(verdict("tv").fault, yk_faults_any(YK_FAULTS(fault)) &&
                                                      yk_fault_info(fault)->impact != YK_IMPACT_NONE
                                                  ? fault
                                                  : YK_FAULT_NONE);
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_node_without_codes_is_judged_by_its_state)
{
    begin();
    for (size_t i = 0; i < SENTENCES; i++) {
        cli_hear(&rig, saying(screen(), YK_STATE_ACTIVE, sentences[i]));
        ck_assert_int_eq(verdict("tv").fault, YK_FAULT_NONE);
        cli_hear(&rig, saying(screen(), YK_STATE_PENDING, sentences[i]));
        ck_assert_int_eq(verdict("tv").fault, YK_FAULT_NO_PICTURE);
        cli_hear(&rig, saying(screen(), YK_STATE_ERROR, sentences[i]));
        ck_assert_int_eq(verdict("tv").fault, YK_FAULT_DRIVER_FAILED);
    }
    cli_rig_fini(&rig);
}
END_TEST

static void expect_blamed_source(enum yk_fault fault)
{
    struct yk_node_verdict found = verdict("tv");

    ck_assert_int_eq(found.fault, fault);
    ck_assert_int_eq(found.owner, YK_BLAME_SOURCE);
    ck_assert_str_eq(found.node.text, "sky");
}

static void expect_label(const char *label)
{
    struct yk_node_verdict found = verdict("tv");
    struct yk_verdict_members members;

    yk_verdict_members(&members, &found);
    ck_assert_str_eq(members.list[3].name, "label");
    ck_assert_str_eq(members.list[3].value, label);
}

START_TEST(a_screen_inherits_the_fault_of_its_source)
{
    begin();
    report(saying(source(), YK_STATE_ERROR, ""), YK_FAULT_DEVICE_REFUSED);
    expect_label("Source failed");
    report(saying(source(), YK_STATE_ERROR, ""), YK_FAULT_DEVICE_OFFLINE);
    expect_blamed_source(YK_FAULT_SOURCE_FAILED);
    expect_label("Source offline");
    report(saying(screen(), YK_STATE_ERROR, ""), YK_FAULT_DEVICE_OFFLINE);
    ck_assert_int_eq(verdict("tv").fault, YK_FAULT_DEVICE_OFFLINE);
    ck_assert_str_eq(verdict("tv").node.text, "tv");
    cli_hear(&rig, screen());
    report(saying(source(), YK_STATE_PENDING, ""), YK_FAULT_NONE);
    ck_assert_int_eq(verdict("tv").fault, YK_FAULT_NONE);
    report(saying(screen(), YK_STATE_PENDING, ""), YK_FAULT_NO_STREAM);
    expect_blamed_source(YK_FAULT_SOURCE_NOT_READY);
    report(saying(source(), YK_STATE_PENDING, ""), YK_FAULT_ENCODER_SILENT);
    expect_blamed_source(YK_FAULT_ENCODER_SILENT);
    cli_hear(&rig, cli_bye("sky"));
    expect_blamed_source(YK_FAULT_SOURCE_OFFLINE);
    cli_hear(&rig, source());
    ck_assert_int_eq(verdict("tv").owner, YK_BLAME_NETWORK);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_host_is_down_while_all_its_nodes_are_silent)
{
    begin();
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_HOST_DOWN);
    cli_hear(&rig, cli_consumer("third", "", YK_STATE_IDLE, NULL, 0, ""));
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_OFFLINE);
    cli_rig_fini(&rig);
}
END_TEST

static const struct yk_peer *peer_of(const char *node)
{
    struct yk_id id = cli_id(node);

    return yk_peers_find(&rig.observer.site.peers, &id);
}

static struct yk_frame with_power(struct yk_frame frame, const char *power, enum yk_display display)
{
    struct yk_ann *ann = &frame.as.ann;

    ann->traits = (struct yk_traits){.can = YK_SETTINGS_ALL, .display = display};
    ck_assert(yk_setting_parse(&ann->settings, YK_SETTING_POWER, yk_slice_of(power)));
    return frame;
}

static void expect_note(size_t index, const char *words)
{
    struct yk_condition condition = yk_condition_of(&rig.observer.site.peers, peer_of("tv"));
    struct yk_notes notes;

    yk_notes_of(&notes, &rig.observer.site.peers, peer_of("tv"), &condition);
    ck_assert_uint_gt(notes.count, index);
    ck_assert_msg(strstr(notes.list[index].text, words) != NULL, "%s", notes.list[index].text);
}

START_TEST(a_tv_that_is_off_keeps_its_fault_but_is_no_problem)
{
    static const struct {
        const char *power;
        enum yk_display display;
        enum yk_fault fault;
        enum yk_off off;
        const char *note;
    } cases[] = {
        {"off", YK_DISPLAY_OFF, YK_FAULT_NONE, YK_OFF_BY_SETTING, "is off (power=off)"},
        {"off", YK_DISPLAY_UNKNOWN, YK_FAULT_NONE, YK_OFF_BY_SETTING, "as far as is known"},
        {"off", YK_DISPLAY_ON, YK_FAULT_NONE, YK_OFF_NO, "is on, although"},
        {"off", YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_NOT_SWITCHED, YK_OFF_NO, NULL},
        {"on", YK_DISPLAY_OFF, YK_FAULT_NONE, YK_OFF_BY_REMOTE, "remote control"},
        {"auto", YK_DISPLAY_OFF, YK_FAULT_NONE, YK_OFF_BY_REMOTE, "remote control"},
        {"on", YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED, YK_OFF_NO, NULL},
        {"", YK_DISPLAY_UNKNOWN, YK_FAULT_NONE, YK_OFF_NO, NULL},
    };

    begin();
    report(saying(source(), YK_STATE_ERROR, ""), YK_FAULT_NO_SIGNAL);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_node_verdict found;

        report(with_power(screen(), cases[i].power, cases[i].display), cases[i].fault);
        found = verdict("tv");
        ck_assert_msg(found.off == cases[i].off && found.fault == YK_FAULT_NO_SIGNAL, "case %zu",
                      i);
        ck_assert(yk_verdict_is_problem(&found) == (cases[i].off == YK_OFF_NO));
        if (cases[i].note != NULL) {
            expect_note(0, cases[i].note);
        }
    }
    cli_hear(&rig, with_power(cli_consumer("tv", "", YK_STATE_IDLE, NULL, 2, "op"), "auto",
                              YK_DISPLAY_OFF));
    expect_note(0, "power=auto");
    cli_hear(&rig, with_power(screen(), "on", YK_DISPLAY_OFF));
    cli_hear(&rig, cli_bye("tv"));
    ck_assert_int_eq(verdict("tv").off, YK_OFF_NO);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_tv_whose_receiver_gets_no_commands_is_off_only_if_it_says_so)
{
    static const struct {
        enum yk_fault fault;
        enum yk_display display;
        enum yk_off off;
    } cases[] = {
        {YK_FAULT_WRONG_DEVICE, YK_DISPLAY_UNKNOWN, YK_OFF_NO},
        {YK_FAULT_DEVICE_REFUSED, YK_DISPLAY_UNKNOWN, YK_OFF_NO},
        {YK_FAULT_WRONG_DEVICE, YK_DISPLAY_OFF, YK_OFF_BY_SETTING},
        {YK_FAULT_DEVICE_OFFLINE, YK_DISPLAY_UNKNOWN, YK_OFF_BY_SETTING},
    };

    begin();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        report(with_power(screen(), "off", cases[i].display), cases[i].fault);
        ck_assert_msg(verdict("tv").off == cases[i].off, "case %zu", i);
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_fallback_does_not_hide_the_fault)
{
    struct yk_frame frame = with_power(saying(screen(), YK_STATE_PENDING, ""), "", YK_DISPLAY_NONE);
    struct yk_node_verdict found;

    begin();
    frame.as.ann.traits.showing = cli_id("signage");
    ck_assert(yk_setting_parse(&frame.as.ann.settings, YK_SETTING_MUTE, yk_slice_of("on")));
    report(frame, YK_FAULT_NO_STREAM);
    found = verdict("tv");
    ck_assert(found.fault == YK_FAULT_NO_STREAM && yk_verdict_is_problem(&found));
    expect_note(0, "showing the fallback signage until sky");
    expect_note(1, "muted");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(only_formats_that_are_known_to_differ_are_refused)
{
    static const struct {
        const char *media;
        bool by_receiver, by_player;
    } cases[] = {{"{\"channel\":7,\"group\":\"239.92.0.7\"}", true, false},
                 {"{\"group\":\"239.10.0.5\",\"port\":5004}", false, true},
                 {"{\"channel\":7,\"group\":\"239.92.0.7\",\"port\":5004}", true, true},
                 {"{\"busids\":[],\"host\":\"10.0.0.1\",\"port\":3240}", true, true}};

    begin();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct yk_id none = {0};
        yk_formats formats;

        cli_hear(&rig, cli_producer("sky", "", YK_KIND_HDMI, cases[i].media));
        formats = yk_formats_of(peer_of("sky"));
        ck_assert(yk_formats_fit(YK_FORMAT_CHANNEL, formats) == cases[i].by_receiver);
        ck_assert((yk_decoding_misfit((struct yk_decoding_end){YK_FORMAT_STREAM, &none, "tv"},
                                      (struct yk_decoding_end){formats, &none, "sky"})
                       .cause == NULL) == cases[i].by_player);
        ck_assert(yk_can_decode(peer_of("tv"), peer_of("sky")));
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_host_that_is_down_is_one_problem)
{
    struct yk_problems problems;
    char id[16], text[YK_PROBLEM_TEXT_MAX];

    begin();
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
    rig.from.ip[3] = 2;
    for (int i = 1; i <= 13; i++) {
        snprintf(id, sizeof id, "b-%d", i);
        cli_hear(&rig, cli_consumer(id, "", YK_STATE_PENDING, "sky", 1, "op"));
    }
    ck_assert(yk_problems_find(&problems, &rig.observer.site.peers));
    ck_assert_uint_eq(problems.count, 1);
    ck_assert_str_eq(
        yk_problem_text(text, &problems, &problems.list[0]),
        "the host 10.0.0.1: Offline; affects 14 screens: b-1, b-2, b-3, b-4, b-5, b-6, "
        "b-7, b-8, b-9, b-10, b-11, b-12 and 2 more");
    ck_assert_ptr_eq(yk_problem_of(&problems, &peer_of("tv")->entry.id), &problems.list[0]);
    yk_problems_free(&problems);
    cli_rig_fini(&rig);
}
END_TEST

static void expect_only_problem(const char *expected)
{
    struct yk_problems problems;
    char text[YK_PROBLEM_TEXT_MAX];

    ck_assert(yk_problems_find(&problems, &rig.observer.site.peers));
    ck_assert_uint_eq(problems.count, 1);
    ck_assert_str_eq(yk_problem_text(text, &problems, &problems.list[0]), expected);
    yk_problems_free(&problems);
}

START_TEST(a_host_whose_agents_were_stopped_is_one_problem)
{
    cli_rig_init(&rig);
    cli_hear(&rig, cli_consumer("a", "", YK_STATE_IDLE, NULL, 0, ""));
    cli_hear(&rig, cli_bye("a"));
    expect_only_problem("a: Offline; affects 1 screen: a");
    cli_hear(&rig, cli_consumer("b", "", YK_STATE_IDLE, NULL, 0, ""));
    expect_only_problem("a: Offline; affects 1 screen: a");
    cli_hear(&rig, cli_bye("b"));
    expect_only_problem("the agents on the host 10.0.0.1: Offline; affects 2 screens: a, b");
    ck_assert_int_eq(verdict("b").fault, YK_FAULT_OFFLINE);
    ck_assert_str_eq(verdict("b").node.text, "b");
    cli_hear(&rig, cli_consumer("c", "", YK_STATE_IDLE, NULL, 0, ""));
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
    expect_only_problem("the host 10.0.0.1: Offline; affects 3 screens: a, b, c");
    cli_rig_fini(&rig);
}
END_TEST

static struct yk_frame appliance(struct yk_frame frame)
{
    strcpy(frame.as.ann.traits.device, "10.0.5.20");
    return frame;
}

static void expect_words(const char *node, enum yk_fault fault, const char *label)
{
    struct yk_node_verdict found = verdict(node);

    ck_assert_int_eq(found.fault, fault);
    ck_assert(yk_verdict_is_problem(&found));
    ck_assert_str_eq(yk_verdict_words(&found)->label, label);
    ck_assert_int_eq(found.is_uncontrolled, strstr(label, "be controlled") != NULL);
}

START_TEST(appliances_without_their_agents_are_uncontrolled)
{
    cli_rig_init(&rig);
    cli_hear(&rig, appliance(source()));
    cli_hear(&rig, appliance(screen()));
    cli_hear(&rig, cli_bye("sky"));
    report(saying(appliance(screen()), YK_STATE_PENDING, ""), YK_FAULT_SOURCE_UNREACHABLE);
    expect_words("sky", YK_FAULT_OFFLINE, "Cannot be controlled");
    expect_words("tv", YK_FAULT_SOURCE_OFFLINE, "Source cannot be controlled");
    cli_hear(&rig, cli_bye("tv"));
    expect_words("tv", YK_FAULT_OFFLINE, "Cannot be controlled");

    cli_hear(&rig, appliance(source()));
    cli_hear(&rig, appliance(screen()));
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
    expect_words("tv", YK_FAULT_HOST_DOWN, "Cannot be controlled");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_is_known_to_be_dark_is_not_uncontrolled)
{
    begin();
    cli_hear(&rig, cli_bye("tv")); /* its agent is its player */
    expect_words("tv", YK_FAULT_OFFLINE, "Offline");

    report(saying(appliance(screen()), YK_STATE_ERROR, ""), YK_FAULT_DEVICE_OFFLINE);
    cli_hear(&rig, cli_bye("tv"));
    expect_words("tv", YK_FAULT_OFFLINE, "Offline");

    cli_hear(&rig, appliance(screen()));
    cli_hear(&rig, cli_bye("tv"));
    report(saying(appliance(source()), YK_STATE_ERROR, ""), YK_FAULT_NO_SIGNAL);
    expect_words("tv", YK_FAULT_OFFLINE, "Offline");
    cli_hear(&rig, cli_bye("sky"));
    expect_words("tv", YK_FAULT_OFFLINE, "Offline");
    cli_hear(&rig, appliance(screen()));
    expect_words("tv", YK_FAULT_SOURCE_OFFLINE, "Source offline");
    cli_rig_fini(&rig);
}
END_TEST

/* The screen tv-N runs at 10.0.0.`host`. */
static void report_tv(int number, uint8_t host, uint64_t version, enum yk_fault fault)
{
    char id[16];

    snprintf(id, sizeof id, "tv-%d", number);
    rig.from.ip[3] = host;
    report(cli_consumer(id, "", fault == YK_FAULT_NONE ? YK_STATE_ACTIVE : YK_STATE_PENDING, "sky",
                        version, "op"),
           fault);
}

static void expect_suspect(const char *id)
{
    struct yk_node_verdict found = verdict("tv-1");

    ck_assert_int_eq(found.fault, YK_FAULT_NO_STREAM);
    ck_assert_str_eq(found.node.text, id);
    ck_assert_int_eq(verdict("sky").fault,
                     strcmp(id, "sky") == 0 ? YK_FAULT_SOURCE_SILENT : YK_FAULT_NONE);
}

START_TEST(a_stream_that_two_hosts_miss_and_none_receives_is_the_sources_problem)
{
    struct yk_frame on_fallback = cli_consumer("lobby", "", YK_STATE_PENDING, "news", 1, "op");

    cli_rig_init(&rig);
    cli_hear(&rig, source());
    report_tv(1, 11, 1, YK_FAULT_NO_STREAM);
    report_tv(2, 11, 1, YK_FAULT_NO_STREAM);
    expect_suspect("tv-1");
    report_tv(3, 13, 1, YK_FAULT_NONE);
    report_tv(3, 13, 1, YK_FAULT_NO_STREAM);
    expect_only_problem("sky \"Sky\": No signal; affects 3 screens: tv-1, tv-2, tv-3");
    report_tv(4, 14, 1, YK_FAULT_PLAYER_MISSING);
    expect_suspect("sky");
    ck_assert(!verdict("tv-4").is_inherited);
    report_tv(4, 14, 1, YK_FAULT_SCRAMBLED);
    ck_assert_str_eq(verdict("tv-1").node.text, "tv-1");
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_SCRAMBLED);
    report_tv(4, 14, 1, YK_FAULT_NONE);
    expect_suspect("tv-1");
    yk_peers_bye(&rig.observer.site.peers, &peer_of("tv-4")->entry.id);
    expect_suspect("sky");
    for (int i = 0; i < 2000; i++) { /* some share a bucket with "sky" */
        char other[32];

        snprintf(other, sizeof other, "other-%d", i);
        on_fallback.as.ann.traits.showing = cli_id(other);
        cli_hear(&rig, on_fallback);
        expect_suspect("sky");
    }
    on_fallback.as.ann.traits.showing = cli_id("sky");
    cli_hear(&rig, on_fallback);
    expect_suspect("tv-1");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(one_screen_is_enough_for_a_source_that_was_silent)
{
    cli_rig_init(&rig);
    cli_hear(&rig, source());
    report_tv(1, 11, 1, YK_FAULT_NO_STREAM);
    yk_peers_remember_silence(&rig.observer.site.peers, &peer_of("sky")->entry.id, true);
    expect_suspect("sky");
    report_tv(2, 12, 1, YK_FAULT_NONE);
    expect_suspect("tv-1");
    cli_rig_fini(&rig);
}
END_TEST

static void expect_stream_fault(enum yk_fault fault)
{
    struct yk_frame other = cli_consumer("tv-2", "", YK_STATE_ACTIVE, "sky", 1, "op");
    char text[YK_TROUBLE_MAX];

    cli_rig_init(&rig);
    report(saying(source(), YK_STATE_ACTIVE, "announced"), YK_FAULT_NONE);
    report_tv(1, 11, 1, fault);
    ck_assert_int_eq(verdict("sky").fault, fault);
    ck_assert(yk_trouble_of(text, &rig.observer.site, peer_of("sky"), rig.now));
    ck_assert_ptr_eq(strstr(text, yk_fault_info(fault)->detail), text);
    report_tv(2, 12, 1, YK_FAULT_NO_PICTURE); /* it has just been switched */
    ck_assert_int_eq(verdict("sky").fault, fault);
    report(other, YK_FAULT_BROWSER_HIDDEN);
    ck_assert_int_eq(verdict("sky").fault, fault);
    report(other, YK_FAULT_PACKET_LOSS);
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_NONE);
    yk_peers_bye(&rig.observer.site.peers, &peer_of("tv-1")->entry.id);
    other.as.ann.traits.display = YK_DISPLAY_OFF;
    report(other, fault);
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_NONE);
    cli_rig_fini(&rig);
}

START_TEST(a_source_has_the_stream_fault_that_its_screens_announce)
{
    expect_stream_fault(YK_FAULT_NO_VIDEO);
    expect_stream_fault(YK_FAULT_EMPTY_STREAM);
    expect_stream_fault(YK_FAULT_UNSUPPORTED_PAYLOAD);
    expect_stream_fault(YK_FAULT_PROGRAM_MISSING);
    expect_stream_fault(YK_FAULT_SCRAMBLED);
    expect_stream_fault(YK_FAULT_PICTURE_FROZEN);
}
END_TEST

static void expect_playing(struct yk_frame frame, enum yk_fault fault, const char *id)
{
    report(frame, fault);

    struct yk_condition condition = yk_condition_of(&rig.observer.site.peers, peer_of("tv"));

    ck_assert_str_eq(condition.playing.text, id);
}

START_TEST(a_screen_plays_only_what_people_can_see)
{
    struct yk_frame tv = screen();

    begin();
    expect_playing(tv, YK_FAULT_NONE, "sky");
    expect_playing(tv, YK_FAULT_PACKET_LOSS, "sky");
    expect_playing(tv, YK_FAULT_BROWSER_CLOSED, "");
    expect_playing(tv, YK_FAULT_NO_STREAM, "");
    tv.as.ann.traits.showing = cli_id("menu");
    expect_playing(tv, YK_FAULT_NO_STREAM, "menu");
    expect_playing(tv, YK_FAULT_BROWSER_HIDDEN, "");
    tv.as.ann.traits.display = YK_DISPLAY_CHANGING;
    expect_playing(tv, YK_FAULT_NO_STREAM, "");
    tv.as.ann.traits.display = YK_DISPLAY_OFF;
    expect_playing(tv, YK_FAULT_NO_STREAM, "");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_sources_warning_has_its_remedy)
{
    static struct yk_path_checks checks;
    const struct yk_path_facts facts = {.site = &rig.observer.site,
                                        .consumer = cli_id("sky"),
                                        .host = &(struct yk_findings){0},
                                        .key = "",
                                        .options = ""};
    size_t remedies = 0;

    begin();
    report(saying(source(), YK_STATE_ACTIVE, "in use"), YK_FAULT_USB_UNKNOWN_IMPORTER);
    ck_assert(yk_path_check(&checks, &facts));
    for (size_t i = 0; i < checks.count; i++) {
        remedies +=
            strstr(checks.checks[i].next, "find its address in the log of yoke-agent@sky") != NULL;
    }
    ck_assert_uint_eq(remedies, 1);
    cli_rig_fini(&rig);
}
END_TEST

static void announce_program(const char *id, int port, int program, int sender)
{
    char media[128];

    snprintf(media, sizeof media,
             "{\"group\":\"232.1.1.5\",\"port\":%d,\"program\":%d,\"sender\":\"10.0.7.%d\"}", port,
             program, sender);
    rig.from.ip[3] = 1;
    cli_hear(&rig, cli_producer(id, "", YK_KIND_HDMI, media));
}

START_TEST(the_programs_of_a_multiplex_share_their_evidence)
{
    cli_rig_init(&rig);
    announce_program("sky", 5000, 1, 9);
    announce_program("unwatched", 5000, 3, 9);
    report_tv(1, 11, 1, YK_FAULT_NO_STREAM);
    rig.from.ip[3] = 12;
    report(cli_consumer("tv-2", "", YK_STATE_PENDING, "news", 1, "op"), YK_FAULT_NO_STREAM);
    for (int port = 5001; port < 6000; port++) { /* some share a bucket with 5000 */
        announce_program("news", port, 2, 9);
        expect_suspect("tv-1");
    }
    announce_program("news", 5000, 2, 8);
    expect_suspect("tv-1");
    announce_program("news", 5000, 2, 9);
    expect_suspect("sky");
    ck_assert_int_eq(verdict("news").fault, YK_FAULT_SOURCE_SILENT);
    ck_assert_int_eq(verdict("unwatched").fault, YK_FAULT_NONE);
    report_tv(3, 13, 1, YK_FAULT_NO_STREAM);
    report(cli_consumer("tv-4", "", YK_STATE_ACTIVE, "news", 1, "op"), YK_FAULT_NONE);
    expect_suspect("tv-1");
    yk_peers_bye(&rig.observer.site.peers, &peer_of("news")->entry.id);
    expect_suspect("sky");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(screens_that_have_just_been_switched_do_not_blame_the_source)
{
    cli_rig_init(&rig);
    cli_hear(&rig, source());
    report_tv(1, 11, 1, YK_FAULT_NONE);
    report_tv(2, 12, 1, YK_FAULT_NONE);
    for (int round = 0; round < 2; round++) {
        report_tv(1, 11, 2, YK_FAULT_NO_STREAM);
        report_tv(2, 12, 2, YK_FAULT_NO_STREAM);
        expect_suspect(round == 0 ? "tv-1" : "sky");
        rig.now += YK_ANN_INTERVAL;
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_tuner_in_standby_is_noted_and_explains_a_missing_signal)
{
    struct yk_frame asleep = source();
    struct yk_notes notes;
    char text[YK_TROUBLE_MAX];

    asleep.as.ann.traits.can = YK_SETTING_BIT(YK_SETTING_TV_CHANNEL);
    asleep.as.ann.traits.tuned.is_standby = true;
    cli_rig_init(&rig);
    cli_hear(&rig, asleep);
    cli_hear(&rig, screen());

    struct yk_condition condition = yk_condition_of(&rig.observer.site.peers, peer_of("tv"));
    struct yk_node_verdict found = condition.verdict;

    ck_assert_int_eq(found.fault, YK_FAULT_NONE);
    yk_notes_of(&notes, &rig.observer.site.peers, peer_of("tv"), &condition);
    ck_assert_uint_eq(notes.count, 1);
    ck_assert_ptr_nonnull(strstr(notes.list[0].text, "in standby; choose a channel"));
    report(saying(asleep, YK_STATE_ERROR, "no signal; check the cable"), YK_FAULT_NO_SIGNAL);
    found = verdict("tv");
    ck_assert_int_eq(found.fault, YK_FAULT_NO_SIGNAL);
    yk_verdict_text(text, &rig.observer.site, peer_of("tv"), &found, rig.now);
    ck_assert_ptr_nonnull(strstr(text, "in standby; choose a channel"));
    cli_rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        rewording_a_sentence_changes_no_verdict,
        a_node_without_codes_is_judged_by_its_state,
        a_screen_inherits_the_fault_of_its_source,
        a_host_is_down_while_all_its_nodes_are_silent,
        a_tv_that_is_off_keeps_its_fault_but_is_no_problem,
        a_tv_whose_receiver_gets_no_commands_is_off_only_if_it_says_so,
        a_fallback_does_not_hide_the_fault,
        only_formats_that_are_known_to_differ_are_refused,
        a_host_that_is_down_is_one_problem,
        a_host_whose_agents_were_stopped_is_one_problem,
        appliances_without_their_agents_are_uncontrolled,
        a_screen_that_is_known_to_be_dark_is_not_uncontrolled,
        a_stream_that_two_hosts_miss_and_none_receives_is_the_sources_problem,
        one_screen_is_enough_for_a_source_that_was_silent,
        a_source_has_the_stream_fault_that_its_screens_announce,
        a_screen_plays_only_what_people_can_see,
        a_sources_warning_has_its_remedy,
        the_programs_of_a_multiplex_share_their_evidence,
        screens_that_have_just_been_switched_do_not_blame_the_source,
        a_tuner_in_standby_is_noted_and_explains_a_missing_signal,
        NULL};

    return suite_main("verdict", tests);
}
