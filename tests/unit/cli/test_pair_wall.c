/* A request for one screen of a video wall, and what tools say about the whole wall. */
#include "diagnosis/wall.h"
#include "lib/suite.h"
#include "unit/pair_rig.h"

static const struct yk_tile corner = {2, 2, 1, 2};

/* Without `stamp` it has no tile. */
static void announce(const char *id, struct yk_version version, struct yk_tile tile, uint64_t stamp)
{
    struct yk_frame frame =
        cli_consumer(id, id, YK_STATE_ACTIVE, "enc-1", version.n, version.author.text);
    struct yk_ann *ann = &frame.as.ann;

    ann->traits.can = YK_SETTINGS_ALL;
    if (stamp != 0) {
        yk_settings_set_tile(&ann->settings, tile, &version);
        ann->settings.stamps[YK_SETTING_TILE] = stamp;
        ann->listed = YK_SETTING_BIT(YK_SETTING_TILE);
    }
    pair_hear(frame);
}

static void begin(enum yk_state wait)
{
    pair_room();
    pair.operation = (struct yk_request){0};
    announce("dec-1", (struct yk_version){6, cli_id("op-before")}, corner, 0);
    pair_start(YK_OP_PAIR, "dec-1", "enc-1", wait, 5 * YK_SECOND);
    pair.operation.options.tile = corner;
}

static void sends_tile_for(uint64_t n)
{
    const struct yk_request *request = &pair.operation;

    ck_assert_uint_ge(pair_pass(pair.rig.now + YK_SECOND), 1);
    ck_assert(request->needs_tile);
    ck_assert_uint_eq(request->intent.version.n, n);
    ck_assert(
        yk_tile_equal(yk_settings_tile(&request->tile_setting, &request->intent.version), corner));
}

static uint64_t stamp(void)
{
    return pair.operation.tile_setting.stamps[YK_SETTING_TILE];
}

START_TEST(it_succeeds_only_when_the_tile_is_announced)
{
    for (int waits = 0; waits < 2; waits++) {
        begin(waits ? YK_STATE_ACTIVE : YK_STATE_NONE);
        sends_tile_for(7);
        pair_answer(true, YK_REASON_APPLIED);
        announce("dec-1", pair.operation.intent.version, corner, 0);
        sends_tile_for(7);
        announce("dec-1", pair.operation.intent.version, corner, stamp());
        PAIR_ENDS_AS(waits ? YK_OUTCOME_ACTIVE : YK_OUTCOME_APPLIED);
    }
}
END_TEST

START_TEST(a_pairing_without_its_tile_is_a_failure)
{
    begin(YK_STATE_NONE);
    sends_tile_for(7);
    pair_answer(true, YK_REASON_APPLIED);
    pair_pass(pair.rig.now + 5 * YK_SECOND);
    PAIR_ENDS_AS(YK_OUTCOME_TILE_UNCONFIRMED);

    begin(YK_STATE_NONE);
    sends_tile_for(7);
    pair_answer(true, YK_REASON_APPLIED);
    announce("dec-1", (struct yk_version){8, cli_id("op-other")}, corner, 0);
    PAIR_ENDS_AS(YK_OUTCOME_REFUSED);
}
END_TEST

START_TEST(a_newer_tile_of_another_request_is_replaced)
{
    uint64_t newer;

    begin(YK_STATE_NONE);
    sends_tile_for(7);
    newer = stamp() + 1000000;
    announce("dec-1", pair.operation.intent.version, (struct yk_tile){1, 2, 1, 1}, newer);
    sends_tile_for(7);
    ck_assert_uint_gt(stamp(), newer);
}
END_TEST

START_TEST(a_rewritten_intent_gets_a_new_tile)
{
    uint64_t first;

    pair_room();
    pair_start(YK_OP_PAIR, "late", "enc-1", YK_STATE_NONE, 10 * YK_SECOND);
    pair.operation.options.tile = corner;
    pair_pass(pair.rig.now + YK_LISTEN_TIME);
    sends_tile_for(1);
    first = stamp();
    announce("late", (struct yk_version){20, cli_id("op-before")}, corner, 0);
    sends_tile_for(21);
    ck_assert_uint_gt(stamp(), first);
}
END_TEST

START_TEST(a_source_of_another_kind_is_refused_beforehand)
{
    begin(YK_STATE_NONE);
    pair_hear(cli_producer("enc-1", "Lobby", YK_KIND_USB, PAIR_MEDIA));
    ck_assert_int_eq(yk_request_next(&pair.operation, pair.rig.now), YK_WANT_RELEASE);
    ck_assert(!yk_request_check_wall(&pair.operation, pair.rig.now));
    ck_assert_str_eq(yk_request_reason(&pair.operation), "kind-mismatch");
}
END_TEST

START_TEST(a_source_in_another_network_is_refused_beforehand)
{
    begin(YK_STATE_NONE);
    pair.rig.from.network = 20501;
    pair_hear(cli_producer("far", "Far", YK_KIND_HDMI, "{\"group\":\"239.10.0.9\",\"port\":5004}"));
    pair_start(YK_OP_PAIR, "dec-1", "far", YK_STATE_NONE, 5 * YK_SECOND);
    pair.operation.options.tile = corner;
    ck_assert_int_eq(yk_request_next(&pair.operation, pair.rig.now), YK_WANT_RELEASE);
    ck_assert(!yk_request_check_wall(&pair.operation, pair.rig.now));
    ck_assert_str_eq(yk_request_reason(&pair.operation), "other-network");
}
END_TEST

START_TEST(an_offline_screen_gets_one_more_chance)
{
    for (int returns = 0; returns < 2; returns++) {
        begin(YK_STATE_NONE);
        pair.operation.options.is_complete = true;
        pair_hear(cli_bye("dec-1"));
        ck_assert_int_eq(yk_request_next(&pair.operation, pair.rig.now), YK_WANT_WAIT);
        if (returns) {
            announce("dec-1", (struct yk_version){6, cli_id("op-before")}, corner, 0);
        } else {
            pair.rig.now = yk_request_deadline(&pair.operation);
        }
        ck_assert_int_eq(yk_request_next(&pair.operation, pair.rig.now), YK_WANT_RELEASE);
        ck_assert_int_eq(yk_request_check_wall(&pair.operation, pair.rig.now), returns);
    }
}
END_TEST

static void join(const char *id, struct yk_tile tile)
{
    announce(id, (struct yk_version){1, cli_id("op")}, tile, 1);
}

static const char *report_of(const char *id)
{
    static struct yk_wall_report report;
    const struct yk_peers *peers = &pair.rig.observer.site.peers;
    struct yk_id screen = cli_id(id);

    return yk_wall_report(&report, peers, yk_peers_find(peers, &screen)) ? report.text : "none";
}

START_TEST(a_second_wall_does_not_hide_a_gap)
{
    pair_room();
    pair.operation = (struct yk_request){0};
    ck_assert_str_eq(report_of("dec-1"), "none");
    join("a-1", (struct yk_tile){1, 2, 1, 1});
    join("a-2", (struct yk_tile){1, 2, 1, 2});
    join("large", (struct yk_tile){16, 16, 16, 16});
    ck_assert_str_eq(report_of("a-1"), "row 1, column 1 of a 1x2 wall");
    ck_assert_ptr_nonnull(strstr(report_of("large"), "column 3 is missing; and 252 more"));
    join("b-1", (struct yk_tile){1, 2, 1, 1});
    ck_assert_str_eq(report_of("b-1"), "row 1, column 1 of a 1x2 wall; the wall is incomplete: row "
                                       "1, column 2 is missing (of 2 such walls on this source)");
}
END_TEST

static bool reports_problem(const char *id, struct yk_wall_problem *problem)
{
    const struct yk_peers *peers = &pair.rig.observer.site.peers;
    struct yk_id screen = cli_id(id);

    return yk_wall_problem(problem, peers, yk_peers_find(peers, &screen));
}

START_TEST(missing_tiles_are_one_problem_but_an_offline_screen_is_its_own)
{
    struct yk_wall_problem problem;

    pair_room();
    pair.operation = (struct yk_request){0};
    join("tv-10", (struct yk_tile){1, 3, 1, 1});
    join("tv-9", (struct yk_tile){1, 3, 1, 2});
    ck_assert(!reports_problem("dec-1", &problem) && !reports_problem("tv-10", &problem));
    ck_assert(reports_problem("tv-9", &problem));
    ck_assert_uint_eq(problem.screen_count, 2);
    ck_assert_ptr_nonnull(strstr(problem.text, "1x3 video wall with tv-9: 1 tile is missing"));

    join("tv-1", (struct yk_tile){1, 3, 1, 3});
    pair_hear(cli_bye("tv-1"));
    ck_assert(!reports_problem("tv-1", &problem) && !reports_problem("tv-9", &problem));
    ck_assert_ptr_nonnull(strstr(report_of("tv-9"), "(tv-1) is offline"));
    ck_assert_str_eq(report_of("tv-1"), "row 1, column 3 of a 1x3 wall");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {it_succeeds_only_when_the_tile_is_announced,
                                  a_pairing_without_its_tile_is_a_failure,
                                  a_newer_tile_of_another_request_is_replaced,
                                  a_rewritten_intent_gets_a_new_tile,
                                  a_source_of_another_kind_is_refused_beforehand,
                                  a_source_in_another_network_is_refused_beforehand,
                                  an_offline_screen_gets_one_more_chance,
                                  a_second_wall_does_not_hide_a_gap,
                                  missing_tiles_are_one_problem_but_an_offline_screen_is_its_own,
                                  NULL};

    return suite_main("pair wall", tests);
}
