#include <string.h>

#include "diagnosis/verdict.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

static struct cli_rig rig;

/* Sentences of 9424c83, and the verdict on an agent of that release. */
static const struct {
    const char *text;
    enum yk_state state;
    enum yk_fault fault;
} sentences[] = {
    {"picture seen", YK_STATE_ACTIVE, YK_FAULT_NONE},
    {"picture seen, up to 5 % of its packets are lost", YK_STATE_ACTIVE, YK_FAULT_PACKET_LOSS},
    {"picture seen, 10.0.0.9 sends to the same group", YK_STATE_ACTIVE, YK_FAULT_SHARED_GROUP},
    {"screen: no display", YK_STATE_PENDING, YK_FAULT_PLAYER_FAILED},
    {"no player at /run/x (Connection refused)", YK_STATE_PENDING, YK_FAULT_PLAYER_MISSING},
    {"no datagram of the stream has come yet", YK_STATE_PENDING, YK_FAULT_NO_STREAM},
    {"nothing of the stream comes in", YK_STATE_PENDING, YK_FAULT_NO_STREAM},
    {"big-screen: asked for channel 7", YK_STATE_PENDING, YK_FAULT_NO_PICTURE},
    {"", YK_STATE_ERROR, YK_FAULT_DRIVER_FAILED},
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
    frame.as.ann.has_faults = true;
    frame.as.ann.faults = YK_FAULT_BIT(fault);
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
        report(saying(node, state, sentences[i].text), fault);
        after = verdict("tv");
        ck_assert_msg(after.fault == before.fault && after.impact == before.impact &&
                          after.owner == before.owner && yk_id_equal(&after.node, &before.node),
                      "%s: %s", yk_fault_info(fault)->code, sentences[i].text);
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
        ck_assert_int_eq(verdict("tv").fault,
                         yk_fault_info(fault)->impact != YK_IMPACT_NONE ? fault : YK_FAULT_NONE);
    }
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(agents_without_codes_are_understood)
{
    begin();
    for (size_t i = 0; i < SENTENCES; i++) {
        cli_hear(&rig, saying(screen(), sentences[i].state, sentences[i].text));
        ck_assert_int_eq(verdict("tv").fault, sentences[i].fault);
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

START_TEST(a_screen_inherits_the_fault_of_its_source)
{
    begin();
    report(saying(source(), YK_STATE_ERROR, ""), YK_FAULT_DEVICE_OFFLINE);
    expect_blamed_source(YK_FAULT_SOURCE_FAILED);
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

int main(void)
{
    const TTest *const tests[] = {rewording_a_sentence_changes_no_verdict,
                                  agents_without_codes_are_understood,
                                  a_screen_inherits_the_fault_of_its_source,
                                  a_host_is_down_while_all_its_nodes_are_silent, NULL};

    return suite_main("verdict", tests);
}
