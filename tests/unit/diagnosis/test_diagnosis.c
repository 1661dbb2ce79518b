#include "diagnosis/diagnosis.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/suite.h"
#include "unit/cli_rig.h"

#define WALL ((int64_t)1800000000 * (int64_t)YK_SECOND)

static struct cli_rig rig;
static struct yk_evidence evidence;
static struct yk_findings findings;

/* A node with a key that receives two others. Each test causes one problem. */
static void begin(void)
{
    static const struct yk_id id = {.size = 3, .text = "dec"};

    cli_rig_init(&rig);
    cli_hear(&rig, cli_producer("enc-1", "", YK_KIND_HDMI, "{\"port\":1}"));
    rig.from.ip[3]++;
    cli_hear(&rig, cli_producer("enc-2", "", YK_KIND_HDMI, "{\"port\":2}"));
    evidence = (struct yk_evidence){.site = &rig.observer.site,
                                    .key = "1692b369",
                                    .now = rig.now,
                                    .is_settled = true,
                                    .wall_ns = WALL,
                                    .built_ns = WALL,
                                    .interface = "eth0",
                                    .network_problem = "",
                                    .send_failure = "",
                                    .save_failure = "",
                                    .id = &id};
}

static void fall_silent(void)
{
    evidence.now = rig.now + YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, evidence.now);
}

static void begin_alone(void)
{
    begin();
    cli_rig_fini(&rig);
    cli_rig_init(&rig);
}

/* Expects exactly this problem, with `word` in its text. */
static void expect(enum yk_cause cause, const char *word)
{
    yk_diagnose(&findings, &evidence);
    ck_assert_msg(findings.count == 1, "%zu findings, the first: %s", findings.count,
                  findings.list[0].text);
    ck_assert_str_eq(yk_cause_name(findings.list[0].cause), yk_cause_name(cause));
    ck_assert_msg(strstr(findings.list[0].text, word) != NULL, "%s", findings.list[0].text);
    cli_rig_fini(&rig);
}

START_TEST(nothing_is_wrong_where_all_is_well)
{
    begin();
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(each_fault_of_the_host_is_named_with_what_helps)
{
    const struct yk_address other = {.ip = {10, 0, 0, 9}, .port = 9753};

    begin();
    evidence.network_problem = "interface \"eth9\": does not exist";
    expect(YK_CAUSE_NETWORK, "eth9");
    begin();
    evidence.is_loopback = true;
    expect(YK_CAUSE_LOOPBACK, "network.interface");
    begin();
    evidence.receive_error = EPERM;
    expect(YK_CAUSE_RECEIVING, "receiving on eth0 failed: Operation not permitted");
    begin();
    evidence.send_failure = "Operation not permitted";
    expect(YK_CAUSE_SENDING, "firewall");
    begin();
    evidence.save_failure = "fsync: Input/output error";
    expect(YK_CAUSE_SAVING, "fsync");
    begin();
    evidence.save_failure = "No space left on device";
    evidence.is_mute = true; /* one cause, not two */
    expect(YK_CAUSE_NUMBERS, "No space left on device; free disk space");
    begin();
    evidence.state_file = "/var/lib/yoke/dec.json";
    evidence.saving_for = 9 * YK_SECOND;
    expect(YK_CAUSE_DISK_SLOW, "saving /var/lib/yoke/dec.json has taken 9.0 s: ");
    begin();
    evidence.wall_ns = 0;
    expect(YK_CAUSE_CLOCK_UNSET, "clock reads 1970-01-01");
    begin();
    evidence.is_ahead = true;
    expect(YK_CAUSE_CLOCK_AHEAD, "synchronize the clocks");
    begin();
    evidence.is_ahead = true;
    evidence.seq_bound = (uint64_t)WALL + 25 * YK_HOUR;
    expect(YK_CAUSE_CLOCK_AHEAD, "for the next 24 h: they were saved while the clock was ahead");
    begin();
    evidence.clocks = &(const struct yk_clocks){.peers = 1, .ahead_ms = -7200000};
    expect(YK_CAUSE_CLOCK_APART, "this host is 2 h behind the only other");
    begin();
    evidence.conflict = &other;
    expect(YK_CAUSE_ID_CONFLICT, "10.0.0.9 port 9753");
    begin();
    evidence.media = yk_slice_of("{\"port\":2}");
    expect(YK_CAUSE_SAME_MEDIA, "enc-2 announces the same media");
    begin();
    evidence.filtered = 7;
    expect(YK_CAUSE_PATH_FILTER, "if they belong to the site, add a route");
    begin();
    evidence.kernel_drops = 3;
    expect(YK_CAUSE_LOSSES, "3 datagrams");
    begin();
    evidence.stream = &(const struct yk_stream_seen){.lost_percent = 7};
    expect(YK_CAUSE_STREAM, "7 % of the stream's packets are lost in transit");
    begin();
    evidence.stream = &(const struct yk_stream_seen){.second_sender = "10.0.0.8:5004"};
    expect(YK_CAUSE_STREAM, "a second encoder, 10.0.0.8:5004, is sending to this stream's group");
    begin();
    evidence.unfenced = EPERM;
    expect(YK_CAUSE_UNFENCED, "drop-in stream.conf");
    begin();
    evidence.threadless = EAGAIN;
    expect(YK_CAUSE_THREADS, "TasksMax=");
    begin();
    evidence.status_problem = "status_socket /x: No such file or directory";
    expect(YK_CAUSE_STATUS_SOCKET, "/x: No such file or directory; continuing without it");
    begin();
    evidence.telemetry_problem = "telemetry.listen: 10.0.0.9:9754: Address already in use";
    expect(YK_CAUSE_TELEMETRY, "Address already in use; continuing without");
    begin();
    evidence.key = "";
    expect(YK_CAUSE_OPEN, "yoke keygen");
}
END_TEST

START_TEST(a_save_that_takes_a_moment_is_no_fault)
{
    begin();
    evidence.state_file = "/var/lib/yoke/dec.json";
    evidence.saving_for = 2 * YK_SECOND;
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_host_that_has_heard_nobody_says_why)
{
    static const struct {
        enum yk_drop drop;
        enum yk_cause cause;
        const char *word;
    } cases[] = {{YK_DROP_AUTH, YK_CAUSE_OTHER_KEY, "another key, not 1692b369"},
                 {YK_DROP_VERSION, YK_CAUSE_OTHER_VERSION, "a yoke update"},
                 {YK_DROP_MALFORMED, YK_CAUSE_OTHER_PROGRAM, "another program"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        begin_alone();
        rig.observer.site.receiver.last_at[cases[i].drop] = evidence.now - YK_SECOND;
        expect(cases[i].cause, cases[i].word);
    }
    begin();
    rig.observer.site.receiver.last_at[YK_DROP_AUTH] = evidence.now; /* a frame from another site */
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    cli_rig_fini(&rig);
}
END_TEST

static void refuse_for_its_key(const char *id)
{
    rig.observer.site.receiver.last_at[YK_DROP_AUTH] = evidence.now;
    rig.observer.site.refused[0] =
        (struct yk_refused){.origin = cli_id(id), .why = YK_REFUSED_KEY, .at = evidence.now};
}

START_TEST(a_site_that_went_on_to_another_key_or_version_is_noticed)
{
    begin();
    fall_silent();
    refuse_for_its_key("enc-2");
    expect(YK_CAUSE_OTHER_KEY, "another key, not 1692b369");
    begin();
    fall_silent();
    rig.observer.site.receiver.last_at[YK_DROP_VERSION] = evidence.now;
    expect(YK_CAUSE_OTHER_VERSION, "a yoke update");
}
END_TEST

/* Anybody can send them, and the reason for the silence has to be found all the same. */
START_TEST(frames_of_strangers_do_not_explain_why_known_nodes_are_silent)
{
    begin();
    fall_silent();
    refuse_for_its_key("stranger");
    rig.observer.site.receiver.last_at[YK_DROP_MALFORMED] = evidence.now;
    rig.observer.site.receiver.last_at[YK_DROP_OVERSIZE] = evidence.now;
    expect(YK_CAUSE_SILENCE, "no querier, or a firewall");
}
END_TEST

START_TEST(frames_from_the_future_mean_that_the_own_clock_is_behind)
{
    begin_alone();
    rig.observer.site.refused[0] =
        (struct yk_refused){.origin = cli_id("enc-1"), .why = YK_REFUSED_AHEAD, .at = evidence.now};
    expect(YK_CAUSE_CLOCK_BEHIND, "set it");
}
END_TEST

START_TEST(frames_that_only_count_ahead_accuse_no_clock)
{
    begin_alone();
    rig.observer.site.refused[0] =
        (struct yk_refused){.origin = cli_id("enc-1"), .why = YK_REFUSED_HIGH, .at = evidence.now};
    expect(YK_CAUSE_OTHERS_AHEAD, "although their clocks are correct");
}
END_TEST

START_TEST(one_silent_host_is_no_missing_querier)
{
    begin_alone();
    cli_hear(&rig, cli_producer("enc-1", "", YK_KIND_HDMI, "{\"port\":1}"));
    cli_hear(&rig, cli_producer("enc-2", "", YK_KIND_HDMI, "{\"port\":2}"));
    fall_silent();
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(all_that_fall_silent_at_once_have_one_cause)
{
    static const struct yk_querier_seen querier = {.known = true, .listened = YK_HOUR};

    begin();
    fall_silent();
    expect(YK_CAUSE_SILENCE, "no querier, or a firewall");
    begin();
    evidence.querier = &querier;
    fall_silent();
    expect(YK_CAUSE_SILENCE, "no querier (no query received for 60 min), or");
    begin();
    rig.now += 2 * YK_PEER_TIMEOUT; /* lost at different times: no common cause */
    cli_hear(&rig, cli_producer("enc-2", "", YK_KIND_HDMI, "{\"port\":2}"));
    fall_silent();
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_move_explains_only_the_silence_that_follows_it)
{
    for (int apart = -1; apart <= 1; apart++) {
        begin();
        evidence.move = (struct yk_interface_move){
            .at = rig.now + (yk_time)apart * YK_PEER_TIMEOUT, .from = "eth0", .to = "tun0"};
        yk_diagnose(&findings, &evidence);
        ck_assert_uint_eq(findings.count, 0);
        fall_silent();
        expect(YK_CAUSE_SILENCE, apart == 0 ? "moved from eth0 to tun0" : "no querier");
    }
}
END_TEST

START_TEST(nothing_at_all_is_said_when_everybody_had_the_time_to_announce_itself)
{
    begin_alone();
    evidence.is_settled = false;
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 0);
    evidence.is_settled = true;
    expect(YK_CAUSE_ALONE, "yoke snoop");
}
END_TEST

START_TEST(own_faults_come_first)
{
    begin();
    yk_peers_note_two(&rig.observer.site.peers, &(struct yk_id){5, "enc-1"},
                      (const uint8_t[]){10, 0, 0, 1}, (const uint8_t[]){10, 0, 0, 2}, rig.now);
    evidence.key = "";
    evidence.send_failure = "x";
    yk_diagnose(&findings, &evidence);
    ck_assert_uint_eq(findings.count, 3);
    ck_assert_int_eq(findings.list[0].cause, YK_CAUSE_SENDING);
    ck_assert_int_eq(findings.list[2].cause, YK_CAUSE_TWO_SENDERS);
    ck_assert_str_eq(findings.list[2].node.text, "enc-1");
    cli_rig_fini(&rig);
}
END_TEST

static void note(void *owner, enum yk_cause cause, bool has_begun, const char *text)
{
    char *texts = owner;

    (void)text;
    sprintf(texts + strlen(texts), "%s%s ", has_begun ? "+" : "-", yk_cause_name(cause));
}

START_TEST(that_nobody_is_heard_ends_when_somebody_is)
{
    uint32_t reported = 0;
    char texts[256] = "";

    begin_alone();
    evidence.is_settled = false;
    rig.observer.site.receiver.last_at[YK_DROP_AUTH] = evidence.now;
    yk_diagnose(&findings, &evidence);
    yk_findings_follow(&reported, &findings, texts, note);
    evidence.now += YK_REFUSED_RECENT; /* no frame arrives any more */
    yk_diagnose(&findings, &evidence);
    yk_findings_follow(&reported, &findings, texts, note);
    evidence.is_settled = true;
    yk_diagnose(&findings, &evidence);
    yk_findings_follow(&reported, &findings, texts, note);
    ck_assert_str_eq(texts, "+other-key +alone ");
    cli_hear(&rig, cli_producer("enc-1", "", YK_KIND_HDMI, "{\"port\":1}"));
    yk_diagnose(&findings, &evidence);
    yk_findings_follow(&reported, &findings, texts, note);
    ck_assert_str_eq(texts, "+other-key +alone -alone ");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(causes_are_known_by_their_names)
{
    for (int cause = YK_CAUSE_NONE + 1; cause < YK_CAUSE_END; cause++) {
        ck_assert_int_eq(yk_cause_parse(yk_cause_name((enum yk_cause)cause)), cause);
    }
    ck_assert_int_eq(yk_cause_parse("of a later version"), YK_CAUSE_NONE);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        nothing_is_wrong_where_all_is_well,
        each_fault_of_the_host_is_named_with_what_helps,
        a_save_that_takes_a_moment_is_no_fault,
        a_host_that_has_heard_nobody_says_why,
        a_site_that_went_on_to_another_key_or_version_is_noticed,
        frames_of_strangers_do_not_explain_why_known_nodes_are_silent,
        frames_from_the_future_mean_that_the_own_clock_is_behind,
        frames_that_only_count_ahead_accuse_no_clock,
        all_that_fall_silent_at_once_have_one_cause,
        a_move_explains_only_the_silence_that_follows_it,
        one_silent_host_is_no_missing_querier,
        nothing_at_all_is_said_when_everybody_had_the_time_to_announce_itself,
        own_faults_come_first,
        that_nobody_is_heard_ends_when_somebody_is,
        causes_are_known_by_their_names,
        NULL,
    };

    return suite_main("diagnosis", tests);
}
