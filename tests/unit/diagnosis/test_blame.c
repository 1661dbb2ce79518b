/* What other screens prove about a source: that it runs, that it sends, or that its packets are
 * lost for all of them. The source sky runs at 10.0.0.1. */
#include <string.h>

#include "base/refusal.h"
#include "diagnosis/path.h"
#include "diagnosis/problems.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

#define HAS(text, words) ck_assert_msg(strstr(text, words) != nullptr, "%s", text)
#define LACKS(text, words) ck_assert_msg(strstr(text, words) == nullptr, "%s", text)
#define PROBLEMS(wanted) ck_assert_str_eq(list_problems(), wanted)

static struct cli_rig rig;
static struct yk_peers *const peers = &rig.observer.site.peers;

static void hear(uint8_t host, struct yk_frame frame)
{
    rig.from.ip[3] = host;
    cli_hear(&rig, frame);
}

static void hear_sky(void)
{
    hear(1, cli_producer("sky", "", YK_KIND_HDMI, "{\"group\":\"239.10.0.5\",\"port\":5004}"));
}

static struct yk_frame screen(const char *id, enum yk_fault fault)
{
    bool plays = yk_fault_info(fault)->impact <= YK_IMPACT_DEGRADED;
    struct yk_frame frame =
        cli_consumer(id, "", plays ? YK_STATE_ACTIVE : YK_STATE_PENDING, "sky", 1, "op");

    frame.as.ann.faults = YK_FAULTS(fault);
    frame.as.ann.has_err = !plays;
    frame.as.ann.err = yk_slice_of(fault == YK_FAULT_NO_STREAM
                                       ? "no stream received; check that the source is sending"
                                   : plays ? ""
                                           : "source sky is offline or unreachable");
    return frame;
}

static void begin(void)
{
    cli_rig_init(&rig);
    hear_sky();
}

static void pass(yk_time time)
{
    rig.now += time;
    yk_peers_expire_all(peers, rig.now);
}

static const struct yk_peer *peer_of(const char *node)
{
    const struct yk_id id = cli_id(node);

    return yk_peers_find(peers, &id);
}

static struct yk_node_verdict verdict(const char *node)
{
    return yk_verdict_of(peers, peer_of(node));
}

static const char *list_problems(void)
{
    static char all[YK_PROBLEM_TEXT_MAX];
    char text[YK_PROBLEM_TEXT_MAX];
    struct yk_problems problems;

    ck_assert(yk_problems_find(&problems, peers));
    all[0] = '\0';
    for (size_t i = 0; i < problems.count; i++) {
        yk_append(all, sizeof all, " | ", "%s",
                  yk_problem_text(text, &problems, &problems.list[i]));
    }
    yk_problems_free(&problems);
    return all;
}

static const char *trouble(const char *node)
{
    static char text[YK_TROUBLE_MAX];

    ck_assert(yk_trouble_of(text, &rig.observer.site, peer_of(node), rig.now));
    return text;
}

/* "STEP: TEXT -> NEXT" of the failed step, or "" if none fails. */
static const char *why(const char *node, enum yk_arrival arrival)
{
    static struct yk_path_checks checks;
    static const struct yk_findings host;
    static char text[2 * YK_TROUBLE_MAX];
    const struct yk_path_facts facts = {.site = &rig.observer.site,
                                        .consumer = cli_id(node),
                                        .host = &host,
                                        .key = "",
                                        .network = "somewhere",
                                        .options = "",
                                        .now = rig.now,
                                        .is_here = arrival != YK_ARRIVAL_ELSEWHERE,
                                        .retry_ms = -1,
                                        .stream = {.is_known = arrival == YK_ARRIVAL_NONE},
                                        .arrival = arrival};

    text[0] = '\0';
    if (!yk_path_check(&checks, &facts)) {
        const struct yk_check *last = &checks.checks[checks.count - 1];

        yk_append(text, sizeof text, "", "%s: %s -> %s", last->name, last->text, last->next);
    }
    return text;
}

/* ---- a source that is not heard */

/* Only tv-2 hears sky. */
static void isolate(void)
{
    pass(10 * YK_SECOND);
    hear(2, screen("tv-1", YK_FAULT_SOURCE_UNREACHABLE));
    hear(3, screen("tv-2", YK_FAULT_NONE));
}

START_TEST(a_source_that_another_screen_plays_is_not_offline)
{
    begin();
    isolate();
    PROBLEMS("tv-1: Network fault; affects 1 screen: tv-1 | sky: No contact; affects 0 screens");
    ck_assert_str_eq(yk_state_label(peers, peer_of("sky")), "unheard");
    HAS(trouble("tv-1"), "it does not hear sky; check that the switches");
    HAS(why("tv-1", YK_ARRIVAL_SOME),
        "producer: this host does not hear sky at 10.0.0.1, although tv-2 plays it -> check");
    HAS(why("sky", YK_ARRIVAL_ELSEWHERE), "heard: this host does not hear sky");
    ck_assert_str_eq(why("tv-2", YK_ARRIVAL_ELSEWHERE), "");
    hear(3, screen("tv-2", YK_FAULT_PACKET_LOSS));
    ck_assert_int_eq(verdict("sky").fault, YK_FAULT_UNHEARD);
    ck_assert_int_eq(verdict("tv-2").fault, YK_FAULT_PACKET_LOSS);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_source_that_was_never_heard_is_not_offline_either)
{
    cli_rig_init(&rig);
    isolate();
    PROBLEMS("tv-1: Network fault; affects 1 screen: tv-1");
    HAS(why("tv-1", YK_ARRIVAL_SOME), "this host does not hear sky, although tv-2 plays it");
    hear(2, screen("tv-1", YK_FAULT_NO_STREAM)); /* it may have died since tv-2 last heard it */
    PROBLEMS("sky: Offline; affects 1 screen: tv-1");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(the_host_of_such_a_source_is_not_down)
{
    begin();
    hear(1, cli_producer("news", "", YK_KIND_HDMI, "{\"channel\":8}"));
    isolate();
    ck_assert_int_eq(verdict("news").fault, YK_FAULT_UNHEARD);
    HAS(why("news", YK_ARRIVAL_ELSEWHERE), "although a screen plays another source of its host");
    hear(3, screen("tv-2", YK_FAULT_SOURCE_UNREACHABLE));
    PROBLEMS("the host 10.0.0.1: Offline; affects 2 screens: tv-1, tv-2");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_dead_source_affects_all_its_screens_from_its_timeout_on)
{
    begin();
    pass(YK_PEER_TIMEOUT);
    /* A screen may have received one announcement more than this host. */
    for (yk_time late = 0; late <= YK_ANN_INTERVAL * 5 / 4; late += 500 * YK_MS) {
        hear(2, screen("tv-1", YK_FAULT_NONE));
        hear(3, screen("tv-2", YK_FAULT_NONE));
        PROBLEMS("sky: Offline; affects 2 screens: tv-1, tv-2");
        pass(500 * YK_MS);
    }
    hear_sky();
    cli_hear(&rig, cli_bye("sky"));
    isolate();
    PROBLEMS("sky: Offline; affects 2 screens: tv-1, tv-2");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_third_host_says_who_does_not_hear_whom)
{
    begin();
    hear(2, screen("tv-1", YK_FAULT_SOURCE_UNREACHABLE));
    HAS(why("tv-1", YK_ARRIVAL_ELSEWHERE),
        "network: sky is online, but tv-1 does not hear it -> check that the switches");
    LACKS(trouble("tv-1"), "offline");
    hear(1, screen("tv-3", YK_FAULT_SOURCE_UNREACHABLE));
    HAS(why("tv-3", YK_ARRIVAL_ELSEWHERE), "-> both have the same address");
    cli_rig_fini(&rig);
}
END_TEST

/* ---- loss */

#define ON_SKY "sky: Packet loss; affects 2 screens: tv-1, tv-2"
#define ON_EACH \
    "tv-1: Packet loss; affects 1 screen: tv-1 | tv-2: Packet loss; affects 1 screen: tv-2"

static void begin_with_loss(uint8_t second_host)
{
    begin();
    hear(2, screen("tv-1", YK_FAULT_PACKET_LOSS));
    hear(second_host, screen("tv-2", YK_FAULT_PACKET_LOSS));
}

START_TEST(loss_at_all_screens_is_one_problem_of_the_source)
{
    begin_with_loss(3);
    PROBLEMS(ON_SKY);
    ck_assert_int_eq(verdict("sky").owner, YK_BLAME_SOURCE);
    ck_assert_int_eq(verdict("tv-1").owner, YK_BLAME_SOURCE);
    HAS(why("sky", YK_ARRIVAL_ELSEWHERE), "the source's switch port, then of the uplinks");
    HAS(why("tv-1", YK_ARRIVAL_ELSEWHERE), "the source's switch port, then of the uplinks");

    struct yk_frame frozen = screen("tv-2", YK_FAULT_PACKET_LOSS);

    frozen.as.ann.state = YK_STATE_PENDING;
    hear(3, frozen);
    PROBLEMS(ON_SKY);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(loss_on_one_host_or_beside_a_healthy_screen_stays_with_the_screens)
{
    begin_with_loss(2);
    PROBLEMS(ON_EACH);
    cli_rig_fini(&rig);
    begin_with_loss(3);
    hear(4, screen("tv-3", YK_FAULT_NONE));
    PROBLEMS(ON_EACH);
    LACKS(trouble("tv-1"), "source");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_does_not_use_the_sources_cable_does_not_clear_it)
{
    begin_with_loss(3);
    hear(1, screen("local", YK_FAULT_NONE));
    PROBLEMS(ON_SKY);
    hear(4, screen("tv-3", YK_FAULT_PLAYER_MISSING));
    PROBLEMS(ON_SKY " | tv-3: Player failed; affects 1 screen: tv-3");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(loss_behind_tvs_that_are_off_is_no_problem)
{
    struct yk_frame first = screen("tv-1", YK_FAULT_PACKET_LOSS);
    struct yk_frame second = screen("tv-2", YK_FAULT_PACKET_LOSS);

    begin_with_loss(3);
    first.as.ann.traits.display = second.as.ann.traits.display = YK_DISPLAY_OFF;
    hear(2, first);
    PROBLEMS("sky: Packet loss; affects 1 screen: tv-2");
    hear(3, second);
    PROBLEMS("");
    cli_rig_fini(&rig);
}
END_TEST

/* ---- no stream */

START_TEST(a_source_that_another_screen_receives_is_not_suspected)
{
    begin();
    hear(2, screen("tv-1", YK_FAULT_NO_STREAM));
    HAS(trouble("tv-1"), "check that the source is sending");
    HAS(why("tv-1", YK_ARRIVAL_NONE), "the source is not sending");
    hear(3, screen("tv-2", YK_FAULT_NONE));
    ck_assert_str_eq(trouble("tv-1"), "no stream received; check the screen's uplinks, the "
                                      "firewall and the IGMP querier");
    LACKS(why("tv-1", YK_ARRIVAL_NONE), "source");
    HAS(why("tv-1", YK_ARRIVAL_ELSEWHERE), "no stream received -> check the screen's uplinks");
    cli_rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_source_that_another_screen_plays_is_not_offline,
        a_source_that_was_never_heard_is_not_offline_either,
        the_host_of_such_a_source_is_not_down,
        a_dead_source_affects_all_its_screens_from_its_timeout_on,
        a_third_host_says_who_does_not_hear_whom,
        loss_at_all_screens_is_one_problem_of_the_source,
        loss_on_one_host_or_beside_a_healthy_screen_stays_with_the_screens,
        a_screen_that_does_not_use_the_sources_cable_does_not_clear_it,
        loss_behind_tvs_that_are_off_is_no_problem,
        a_source_that_another_screen_receives_is_not_suspected,
        nullptr};

    return suite_main("blame", tests);
}
