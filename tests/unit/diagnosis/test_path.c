#include <string.h>

#include "diagnosis/path.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

#define MEDIA "{\"group\":\"239.10.0.5\",\"port\":5004}"

static struct cli_rig rig;
static struct yk_path_facts facts;
static struct yk_findings host;
static struct yk_path_checks checks;

static const struct yk_peer *peer(const char *text)
{
    struct yk_id id = cli_id(text);

    return yk_peers_find(&rig.observer.site.peers, &id);
}

/* How far the clocks of the two nodes are ahead of ours. */
static void set_clocks(int64_t consumer_ms, int64_t producer_ms)
{
    yk_peers_note_clock(&rig.observer.site.peers, peer("dec"), consumer_ms);
    yk_peers_note_clock(&rig.observer.site.peers, peer("enc"), producer_ms);
}

/* A pairing that works. Each test breaks one thing. */
static void begin(void)
{
    cli_rig_init(&rig);
    cli_hear(&rig, cli_producer("enc", "Player", YK_KIND_HDMI, MEDIA));
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_ACTIVE, "enc", 3, "op-1"));
    host.count = 0;
    facts = (struct yk_path_facts){.site = &rig.observer.site,
                                   .consumer = cli_id("dec"),
                                   .host = &host,
                                   .key = "",
                                   .network = "somewhere",
                                   .options = " --config x.json",
                                   .now = rig.now,
                                   .is_here = true,
                                   .retry_ms = -1,
                                   .arrival = YK_ARRIVAL_SOME,
                                   .arrived = 20};
}

static bool check(void)
{
    facts.newest = yk_observer_version(&rig.observer, &facts.consumer, NULL);
    return yk_path_check(&checks, &facts);
}

static const struct yk_check *last(void)
{
    return &checks.checks[checks.count - 1];
}

static void expect_whole(void)
{
    ck_assert_msg(check(), "%s: %s", last()->name, last()->text);
    for (size_t i = 0; i < checks.count; i++) {
        ck_assert_int_ne(checks.checks[i].verdict, YK_CHECK_BROKEN);
    }
    cli_rig_fini(&rig);
}

/* Expects this check to fail and to be the last one, with `word` in its text and a next step. */
static void expect_broken(const char *name, const char *word)
{
    ck_assert(!check());
    ck_assert_msg(strcmp(last()->name, name) == 0, "%s: %s", last()->name, last()->text);
    ck_assert_int_eq(last()->verdict, YK_CHECK_BROKEN);
    ck_assert_msg(strstr(last()->text, word) != NULL, "%s", last()->text);
    ck_assert(last()->next[0] != '\0' || strcmp(name, "host") == 0);
    cli_rig_fini(&rig);
}

START_TEST(a_picture_that_comes_is_whole)
{
    begin();
    expect_whole();
}
END_TEST

START_TEST(what_cannot_be_seen_from_here_breaks_nothing)
{
    begin();
    facts.is_here = false;
    facts.arrival = YK_ARRIVAL_ELSEWHERE;
    expect_whole();
}
END_TEST

START_TEST(an_id_nobody_has_is_not_heard)
{
    begin();
    facts.consumer = cli_id("dec-2");
    expect_broken("heard", "not found at somewhere");
}
END_TEST

START_TEST(a_switchers_unknown_input_is_sought_among_the_appliances)
{
    struct yk_peer output;

    begin();
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_PENDING, "sat", 4, "op-1"));
    ck_assert(!check());
    ck_assert_str_eq(last()->next, "on its host: systemctl status yoke-agent@sat");
    output = *peer("dec");
    output.traits.system = cli_id("matrix");
    facts.self = &output;
    expect_broken("producer", "sat was not found");
    ck_assert_ptr_nonnull(strstr(last()->next, "systemctl status yoke-appliances"));
}
END_TEST

static void refuse(const char *origin, enum yk_refused_why why)
{
    rig.observer.site.refused[0] = (struct yk_refused){.origin = cli_id(origin),
                                                       .from = {.ip = {10, 0, 0, 9}, .port = 1},
                                                       .why = why,
                                                       .at = rig.now};
}

START_TEST(frames_that_are_refused_say_why_whether_their_node_was_known_or_not)
{
    begin();
    facts.consumer = cli_id("dec-2");
    refuse("dec-2", YK_REFUSED_KEY);
    expect_broken("heard", "at 10.0.0.9 are dropped: they are signed, but this host has no key");
    begin();
    refuse("dec", YK_REFUSED_AHEAD);
    facts.now = rig.now + YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, facts.now);
    expect_broken("heard", "synchronize the clocks");
    begin();
    refuse("dec", YK_REFUSED_HIGH);
    facts.now = rig.now + YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, facts.now);
    expect_broken("heard", "were saved while its clock was over an hour ahead");
}
END_TEST

START_TEST(nobody_is_told_to_give_the_key_to_any_host_that_sends_under_an_id)
{
    static const struct yk_auth keyed = {.key = {.set = true, .fingerprint = "1692b369"}};

    begin();
    rig.observer.site.receiver.auth = &keyed;
    refuse("dec", YK_REFUSED_KEY);
    facts.now = rig.now + YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, facts.now);
    expect_broken("heard", "if that host belongs to this site, copy /etc/yoke/site.psk");
}
END_TEST

START_TEST(where_all_are_refused_this_host_is_named)
{
    begin();
    facts.consumer = cli_id("dec-2");
    host.list[host.count++] = (struct yk_finding){.cause = YK_CAUSE_OTHER_KEY, .text = "no key"};
    refuse("dec-2", YK_REFUSED_KEY);
    rig.observer.site.refused[1] = rig.observer.site.refused[0];
    rig.observer.site.refused[1].origin = cli_id("enc-2");
    expect_broken("host", "no key");
}
END_TEST

START_TEST(this_hosts_own_fault_comes_before_all_that_is_seen_from_it)
{
    begin();
    host.list[host.count++] =
        (struct yk_finding){.cause = YK_CAUSE_NETWORK, .text = "its cable is out"};
    expect_broken("host", "its cable is out");
}
END_TEST

START_TEST(what_silences_everybody_is_named_before_one_node_is_blamed)
{
    begin();
    host.list[host.count++] = (struct yk_finding){.cause = YK_CAUSE_SILENCE, .text = "no querier"};
    expect_whole(); /* both nodes are live */
    begin();
    host.list[host.count++] = (struct yk_finding){.cause = YK_CAUSE_SILENCE, .text = "no querier"};
    facts.now = rig.now + YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, facts.now);
    expect_broken("host", "no querier");
}
END_TEST

START_TEST(two_producers_of_one_group_are_both_named)
{
    begin();
    cli_hear(&rig, cli_producer("enc-2", "Copy", YK_KIND_HDMI, MEDIA));
    expect_broken("media", "two sources send to 239.10.0.5:5004: enc and enc-2");
}
END_TEST

START_TEST(a_command_to_run_next_has_the_options_it_needs)
{
    begin();
    facts.arrival = YK_ARRIVAL_NONE;
    ck_assert(!check());
    ck_assert_str_eq(last()->next, "yoke snoop --media enc --for 5 -q --config x.json");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(who_said_goodbye_and_who_fell_silent_differ)
{
    begin();
    cli_hear(&rig, cli_bye("dec"));
    expect_broken("heard", "stopped");
    begin();
    facts.now = rig.now + 2 * YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, facts.now);
    expect_broken("heard", "last seen");
}
END_TEST

START_TEST(two_senders_of_the_id_break_it)
{
    begin();
    yk_peers_note_two(&rig.observer.site.peers, &facts.consumer, (const uint8_t[]){10, 0, 0, 1},
                      (const uint8_t[]){10, 0, 0, 2}, rig.now);
    expect_broken("id", "10.0.0.1 and at 10.0.0.2");
}
END_TEST

START_TEST(clocks_over_an_hour_apart_break_it_and_less_does_not)
{
    begin();
    set_clocks(-3600001, 0);
    expect_broken("clock", "behind");
    begin();
    set_clocks(3600001, 0);
    expect_broken("clock", "ahead of");
    begin();
    set_clocks(-3599999, 0);
    expect_whole();
    ck_assert_str_eq(checks.warned, "clock");
}
END_TEST

START_TEST(where_several_agree_it_is_this_hosts_clock_that_is_wrong)
{
    begin();
    set_clocks(-7200000, -7300000);
    expect_broken("clock", "this host's clock is 2 h ahead of the 2 most recently seen nodes");
}
END_TEST

/* The last check of a pairing that works. */
static void expect_querier(enum yk_verdict verdict, const char *word)
{
    ck_assert(check());
    ck_assert_str_eq(last()->name, "querier");
    ck_assert_int_eq(last()->verdict, verdict);
    ck_assert_msg(strstr(last()->text, word) != NULL, "%s", last()->text);
    ck_assert_int_eq(last()->next[0] == '\0', verdict == YK_CHECK_OK);
    cli_rig_fini(&rig);
}

START_TEST(the_querier_is_told_by_the_agent_where_it_may_listen)
{
    struct yk_querier_seen received = {.known = true,
                                       .interface = "eth1",
                                       .listened = YK_HOUR,
                                       .received = true,
                                       .address = "10.0.0.1",
                                       .version = 2,
                                       .age = YK_QUERIER_GONE};

    begin();
    expect_querier(YK_CHECK_UNCHECKED, "the local agent did not respond");
    begin();
    facts.is_here = false;
    expect_querier(YK_CHECK_UNCHECKED, "only possible on the screen's host");
    begin();
    facts.querier = received;
    expect_querier(YK_CHECK_OK, "10.0.0.1 sent a query 4 min ago on eth1 (IGMPv2)");
    begin();
    facts.querier = received;
    facts.querier.age += YK_SECOND;
    expect_querier(YK_CHECK_UNCHECKED, "no query on eth1 for 4 min");
    begin();
    facts.querier = received;
    facts.querier.received = false;
    expect_querier(YK_CHECK_UNCHECKED, "no query on eth1 for 60 min");
    ck_assert_str_eq(checks.warned, "querier");
    begin();
    facts.querier = received;
    facts.querier.received = false;
    facts.querier.listened = YK_QUERIER_GONE;
    expect_querier(YK_CHECK_UNCHECKED, "yet");
    ck_assert_ptr_null(checks.warned);
    begin();
    facts.querier = (struct yk_querier_seen){
        .known = true, .interface = "eth1", .unheard = "Operation not permitted"};
    expect_querier(YK_CHECK_UNCHECKED, "(Operation not permitted); install the drop-in");
}
END_TEST

START_TEST(a_player_that_hangs_is_named)
{
    begin();
    facts.unread = facts.arrived;
    expect_broken("stream", "the player is not reading it");
}
END_TEST

START_TEST(a_stream_that_does_not_come_and_no_query_are_said_together)
{
    begin();
    facts.querier =
        (struct yk_querier_seen){.known = true, .interface = "eth1", .listened = YK_HOUR};
    facts.arrival = YK_ARRIVAL_NONE;
    expect_broken("stream", "no IGMP query received for 60 min");
}
END_TEST

START_TEST(an_empty_usb_socket_is_a_warning)
{
    struct yk_frame port = cli_consumer("dec", "Port", YK_STATE_ACTIVE, "enc", 3, "op-1");
    struct yk_frame source = cli_producer("enc", "Socket", YK_KIND_USB, NULL);

    begin();
    port.as.ann.kind = YK_KIND_USB;
    source.as.ann.state = YK_STATE_ACTIVE;
    cli_hear(&rig, port);
    cli_hear(&rig, source);
    expect_whole();
    ck_assert_pstr_eq(checks.warned, "media");
}
END_TEST

START_TEST(only_a_note_of_a_problem_is_a_warning)
{
    struct yk_peer screen;

    begin();
    screen = *peer("dec");
    facts.self = &screen;
    screen.traits.display = YK_DISPLAY_CHANGING;
    ck_assert(check());
    ck_assert_ptr_null(checks.warned);
    screen.traits.display = YK_DISPLAY_ON;
    screen.settings.power = YK_POWER_OFF;
    expect_whole();
    ck_assert_pstr_eq(checks.warned, "display");
}
END_TEST

START_TEST(a_screen_says_that_its_source_is_offline)
{
    char text[YK_NOTICE_MAX];

    begin();
    cli_hear(&rig, cli_bye("enc"));
    ck_assert(!check());
    yk_path_notice(text, &checks, "Lobby player");
    ck_assert_str_eq(text, "Lobby player is offline");
    host.list[host.count++] = (struct yk_finding){.cause = YK_CAUSE_NETWORK, .text = "no carrier"};
    ck_assert(!check());
    yk_path_notice(text, &checks, "Lobby player");
    ck_assert_str_eq(text,
                     "Lobby player: No signal\n\nthis screen has a network or system problem");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_reported_fault_is_never_whole)
{
    struct yk_frame frame = cli_consumer("dec", "Screen", YK_STATE_ACTIVE, "enc", 3, "op-1");

    begin();
    frame.as.ann.faults = YK_FAULTS(YK_FAULT_PACKET_LOSS);
    cli_hear(&rig, frame);
    expect_broken("picture", yk_fault_info(YK_FAULT_PACKET_LOSS)->detail);
}
END_TEST

START_TEST(a_fault_of_the_source_suggests_its_remedy)
{
    struct yk_peer self;

    begin();
    self = *peer("dec");
    self.state = YK_STATE_PENDING;
    facts.self = &self;
    ck_assert(!check());
    ck_assert_str_eq(last()->text, "pending: it has not confirmed playback yet");
    ck_assert_ptr_nonnull(strstr(last()->next, "journalctl"));
    self.faults = YK_FAULTS(YK_FAULT_PICTURE_FROZEN);
    ck_assert(!check());
    ck_assert_str_eq(last()->next, yk_fault_info(YK_FAULT_PICTURE_FROZEN)->remedy);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_source_warning_is_shown_and_breaks_nothing)
{
    struct yk_frame frame = cli_producer("enc", "Player", YK_KIND_HDMI, MEDIA);
    const char *warning = "";

    begin();
    frame.as.ann.has_evidence = true;
    frame.as.ann.faults = YK_FAULTS(YK_FAULT_FILE_SKIPPED);
    frame.as.ann.evidence = yk_slice_of("skipped bad.mp4");
    cli_hear(&rig, frame);
    ck_assert(check());
    for (size_t i = 0; i < checks.count; i++) {
        if (strcmp(checks.checks[i].name, "source") == 0) {
            warning = checks.checks[i].text;
        }
    }
    ck_assert_str_eq(warning, "skipped bad.mp4 [file-skipped]");
    ck_assert_str_eq(checks.warned, "source");
    yk_faults_add(&frame.as.ann.faults, YK_FAULT_SOURCE_TOO_SLOW);
    cli_hear(&rig, frame);
    expect_broken("source", "is degraded: skipped bad.mp4");
}
END_TEST

START_TEST(every_notice_is_brief)
{
    char text[YK_NOTICE_MAX];

    begin();
    facts.arrival = YK_ARRIVAL_NONE;
    ck_assert(!check());
    ck_assert_ptr_nonnull(strstr(last()->text, "IGMP"));
    checks.verdict.fault = YK_FAULT_NO_STREAM;
    yk_path_notice(text, &checks, "Lobby player");
    ck_assert_str_eq(text, "Lobby player: No signal\n\nthe screen is not receiving the stream");
    for (int i = 0; i < 2; i++) {
        checks.verdict.fault = i == 0 ? YK_FAULT_SERVER_STALLED : YK_FAULT_SERVER_UNREACHABLE;
        yk_path_notice(text, &checks, "Front door");
        ck_assert_str_eq(text, "Front door is offline");
        ck_assert_str_eq(yk_fault_info(checks.verdict.fault)->label, "Source offline");
    }
    for (enum yk_fault fault = YK_FAULT_NONE; fault < YK_FAULT_END; fault++) {
        checks.verdict.fault = fault;
        yk_path_notice(text, &checks, "");
        ck_assert_msg(strlen(text) < YK_NOTICE_MAX - YK_NAME_BYTES_MAX, "too long: %s", text);
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_newer_version_than_its_own_was_not_saved)
{
    begin();
    cli_hear(&rig, cli_intent("cli-x", "dec", 4, "op-2"));
    expect_broken("saved", "it still has version 3, but op-2 requested version 4");
}
END_TEST

START_TEST(a_disk_that_hangs_is_named_where_a_version_waits_for_it)
{
    begin();
    host.list[host.count++] =
        (struct yk_finding){.cause = YK_CAUSE_DISK_SLOW, .text = "saving takes long"};
    expect_whole();
    begin();
    host.list[host.count++] =
        (struct yk_finding){.cause = YK_CAUSE_DISK_SLOW, .text = "saving takes long"};
    cli_hear(&rig, cli_intent("cli-x", "dec", 4, "op-2"));
    expect_broken("host", "saving takes long");
}
END_TEST

START_TEST(who_is_paired_with_nobody_is_told_how)
{
    begin();
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_IDLE, NULL, 4, "op-2"));
    expect_broken("paired", "not paired");
}
END_TEST

START_TEST(a_source_is_checked_itself)
{
    begin();
    facts.consumer = cli_id("enc");
    ck_assert(check());
    ck_assert_str_eq(last()->text, "1 paired with it");
    ck_assert_ptr_null(checks.warned);
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_ERROR, "enc", 3, "op-1"));
    ck_assert(check());
    ck_assert_str_eq(last()->next, "yoke why dec --config x.json");
    ck_assert_str_eq(checks.warned, "screens");
    cli_hear(&rig, cli_producer("other", "Other", YK_KIND_HDMI, MEDIA));
    expect_broken("media", "two sources");
}
END_TEST

START_TEST(the_producer_must_be_there_of_the_kind_and_with_media)
{
    begin();
    cli_hear(&rig, cli_bye("enc"));
    expect_broken("producer", "stopped");
    begin();
    cli_hear(&rig, cli_producer("enc", "Player", YK_KIND_USB, MEDIA));
    expect_broken("kind", "enc is usb, dec is hdmi");
    begin();
    cli_hear(&rig, cli_producer("enc", "Player", YK_KIND_HDMI, NULL));
    expect_broken("media", "announces no media");
}
END_TEST

START_TEST(a_driver_in_error_names_its_next_try)
{
    begin();
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_ERROR, "enc", 3, "op-1"));
    facts.retry_ms = 4200;
    expect_broken("driver", "retrying in 4.2 s");
    ck_assert_ptr_nonnull(strstr(last()->next, "journalctl -n 20 -u 'yoke-*@dec.service'"));
}
END_TEST

START_TEST(a_stream_that_does_not_come_in_breaks_it)
{
    begin();
    facts.arrival = YK_ARRIVAL_NONE;
    expect_broken("stream", "no packets received");
}
END_TEST

START_TEST(an_extra_media_member_hides_no_fault)
{
    static const char media[] = "{\"format\":\"ts\",\"group\":\"239.10.0.5\",\"port\":5004}";

    begin();
    cli_hear(&rig, cli_producer("enc", "Player", YK_KIND_HDMI, media));
    facts.arrival = YK_ARRIVAL_NONE;
    expect_broken("stream", "no packets received");
    begin();
    cli_hear(&rig, cli_producer("enc-2", "Other", YK_KIND_HDMI, media));
    expect_broken("media", "two sources send to 239.10.0.5:5004: enc and enc-2");
}
END_TEST

START_TEST(a_driver_that_waits_for_the_stream_is_not_the_cause)
{
    begin();
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_PENDING, "enc", 3, "op-1"));
    facts.arrival = YK_ARRIVAL_NONE;
    facts.stream.is_known = true;
    expect_broken("stream", "no packets received");
    begin();
    cli_hear(&rig, cli_consumer("dec", "Screen", YK_STATE_PENDING, "enc", 3, "op-1"));
    facts.arrival =
        YK_ARRIVAL_NONE; /* its player does not run, so nothing is known of the stream */
    expect_broken("driver", "pending");
}
END_TEST

START_TEST(what_spoils_a_stream_that_comes_in_breaks_it)
{
    begin();
    facts.stream = (struct yk_stream_seen){.is_known = true, .arrives = true, .lost_percent = 1};
    expect_whole();
    begin();
    facts.stream = (struct yk_stream_seen){.is_known = true, .arrives = true, .lost_percent = 2};
    expect_broken("stream", "2 % of the stream's packets are lost in transit");
}
END_TEST

START_TEST(a_channel_cannot_be_listened_to)
{
    begin();
    cli_hear(&rig, cli_producer("enc", "Player", YK_KIND_HDMI,
                                "{\"channel\":7,\"group\":\"239.1.1.1\"}"));
    facts.arrival = YK_ARRIVAL_NONE;
    expect_whole();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_picture_that_comes_is_whole,
        what_cannot_be_seen_from_here_breaks_nothing,
        an_id_nobody_has_is_not_heard,
        a_switchers_unknown_input_is_sought_among_the_appliances,
        frames_that_are_refused_say_why_whether_their_node_was_known_or_not,
        nobody_is_told_to_give_the_key_to_any_host_that_sends_under_an_id,
        where_all_are_refused_this_host_is_named,
        this_hosts_own_fault_comes_before_all_that_is_seen_from_it,
        what_silences_everybody_is_named_before_one_node_is_blamed,
        two_producers_of_one_group_are_both_named,
        a_command_to_run_next_has_the_options_it_needs,
        who_said_goodbye_and_who_fell_silent_differ,
        two_senders_of_the_id_break_it,
        clocks_over_an_hour_apart_break_it_and_less_does_not,
        where_several_agree_it_is_this_hosts_clock_that_is_wrong,
        the_querier_is_told_by_the_agent_where_it_may_listen,
        a_player_that_hangs_is_named,
        a_stream_that_does_not_come_and_no_query_are_said_together,
        a_fault_of_the_source_suggests_its_remedy,
        every_notice_is_brief,
        a_source_warning_is_shown_and_breaks_nothing,
        an_empty_usb_socket_is_a_warning,
        only_a_note_of_a_problem_is_a_warning,
        a_screen_says_that_its_source_is_offline,
        a_reported_fault_is_never_whole,
        a_newer_version_than_its_own_was_not_saved,
        a_disk_that_hangs_is_named_where_a_version_waits_for_it,
        who_is_paired_with_nobody_is_told_how,
        a_source_is_checked_itself,
        the_producer_must_be_there_of_the_kind_and_with_media,
        a_driver_in_error_names_its_next_try,
        a_stream_that_does_not_come_in_breaks_it,
        an_extra_media_member_hides_no_fault,
        a_driver_that_waits_for_the_stream_is_not_the_cause,
        what_spoils_a_stream_that_comes_in_breaks_it,
        a_channel_cannot_be_listened_to,
        NULL,
    };
    return suite_main("chain", tests);
}
