#include <stdio.h>

#include "lib/suite.h"
#include "unit/snoop_rig.h"

static struct snoop_rig rig;

static struct yk_id id_of(const char *text)
{
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static const struct yk_operation *newest_of(const char *consumer)
{
    const struct yk_operation *list[YK_OPERATIONS_MAX];
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(consumer)));
    ck_assert_uint_gt(yk_operations_of(&rig.observer->operations, &id, list), 0);
    return list[0];
}

/* ---- nodes */

START_TEST(nodes_come_fall_silent_and_return)
{
    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    snoop_expect(&rig, "node-new enc-1 idle\n");
    snoop_pass(&rig, YK_PEER_TIMEOUT - 1);
    snoop_expect(&rig, "");
    snoop_pass(&rig, 1);
    snoop_expect(&rig, "lost enc-1\n");
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    snoop_expect(&rig, "returned enc-1\n");
    snoop_bye(&rig, "enc-1");
    snoop_bye(&rig, "enc-1");
    snoop_expect(&rig, "node-gone enc-1\n");
    snoop_pass(&rig, 2 * YK_PEER_TIMEOUT);
    snoop_expect(&rig, "");
    snoop_fini(&rig);
}
END_TEST

START_TEST(only_announcements_keep_a_node_live)
{
    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    snoop_pass(&rig, YK_PEER_TIMEOUT - YK_SECOND);
    snoop_event(&rig, "enc-1", YK_EVENT_STARTED);
    snoop_pass(&rig, YK_SECOND);
    snoop_expect(&rig, "node-new enc-1 idle\nevent enc-1 started {}\nlost enc-1\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_state_is_told_once_by_event_or_by_announcement)
{
    snoop_init(&rig);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_PENDING);
    snoop_event(&rig, "dec-1", YK_EVENT_MEDIA_UP);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_ACTIVE);
    snoop_expect(&rig, "node-new dec-1 pending\nevent dec-1 media-up {}\n");
    /* The events about these two were lost. */
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_ERROR);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_ACTIVE);
    snoop_expect(&rig, "state dec-1 active error\nstate dec-1 error active\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(nodes_are_forgotten_after_a_day)
{
    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_pass(&rig, YK_PEER_FORGET);
    ck_assert_uint_eq(rig.observer->site.peers.table.count, 0);
    ck_assert_uint_eq(rig.observer->operations.table.count, 0);
    ck_assert_uint_eq(yk_observer_discarded(rig.observer), 0);
    snoop_fini(&rig);
}
END_TEST

START_TEST(two_senders_under_one_id_are_noticed)
{
    struct yk_id id;

    snoop_init(&rig);
    ck_assert(yk_id_parse(&id, yk_slice_of("enc-1")));
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    ck_assert(!yk_peers_find(&rig.observer->site.peers, &id)->source.is_two);
    snoop_two_senders(&rig, "enc-1");
    ck_assert(yk_peers_find(&rig.observer->site.peers, &id)->source.is_two);
    snoop_fini(&rig);
}
END_TEST

/* ---- operations */

START_TEST(an_operation_is_followed_to_active)
{
    snoop_init(&rig);
    snoop_consumer(&rig, "dec-1", NULL, 0, "", YK_STATE_IDLE);
    snoop_expect(&rig, "node-new dec-1 idle\n");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n");
    snoop_ack(&rig, "dec-1", 1, "op-a", true, YK_REASON_APPLIED);
    snoop_ack(&rig, "dec-1", 1, "op-a", true, YK_REASON_APPLIED);
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 applied\n");
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_PENDING);
    snoop_expect(&rig, "state dec-1 idle pending\n");
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_ACTIVE);
    snoop_expect(&rig, "state dec-1 pending active\noperation dec-1 1/op-a pair enc-1 active\n");
    ck_assert_uint_eq(newest_of("dec-1")->intents, 2);
    ck_assert_str_eq(newest_of("dec-1")->sender.text, "cli-1");
    snoop_fini(&rig);
}
END_TEST

START_TEST(an_unpair_is_followed_to_idle)
{
    snoop_init(&rig);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_IDLE);
    snoop_intent(&rig, "cli-1", "dec-1", NULL, 2, "op-b");
    snoop_ack(&rig, "dec-1", 2, "op-b", true, YK_REASON_APPLIED);
    snoop_consumer(&rig, "dec-1", NULL, 2, "op-b", YK_STATE_IDLE);
    snoop_expect(&rig, "node-new dec-1 idle\n"
                       "operation dec-1 2/op-b unpair - waiting\n"
                       "operation dec-1 2/op-b unpair - applied\n"
                       "operation dec-1 2/op-b unpair - idle\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(an_announcement_proves_what_an_ack_that_was_lost_would_have)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_pass(&rig, YK_OPERATION_TIMEOUT);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_PENDING);
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n"
                       "operation dec-1 1/op-a pair enc-1 unanswered\n"
                       "node-new dec-1 pending\n"
                       "operation dec-1 1/op-a pair enc-1 applied\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_refusal_has_its_reason)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "dec-1", 1, "op-a");
    snoop_ack(&rig, "dec-1", 1, "op-a", false, YK_REASON_SELF_PAIR);
    snoop_expect(&rig, "operation dec-1 1/op-a pair dec-1 waiting\n"
                       "operation dec-1 1/op-a pair dec-1 refused self-pair\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_newer_version_supersedes_what_waits)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_intent(&rig, "cli-1", "dec-2", "enc-1", 1, "op-b");
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n"
                       "operation dec-2 1/op-b pair enc-1 waiting\n");
    snoop_consumer(&rig, "dec-1", "enc-2", 2, "op-c", YK_STATE_PENDING);
    snoop_ack(&rig, "dec-2", 1, "op-b", false, YK_REASON_SUPERSEDED);
    snoop_expect(&rig, "node-new dec-1 pending\n"
                       "operation dec-1 1/op-a pair enc-1 superseded\n"
                       "operation dec-2 1/op-b pair enc-1 superseded\n");
    /* An old intent for a consumer that has a newer one. */
    snoop_intent(&rig, "enc-1", "dec-1", "enc-1", 1, "op-0");
    snoop_expect(&rig, "operation dec-1 1/op-0 pair enc-1 superseded\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(that_it_governs_is_proof_against_an_ack_about_another_body)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_ack(&rig, "dec-1", 1, "op-a", false, YK_REASON_SUPERSEDED);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_PENDING);
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n"
                       "operation dec-1 1/op-a pair enc-1 superseded\n"
                       "node-new dec-1 pending\n"
                       "operation dec-1 1/op-a pair enc-1 applied\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(an_ack_may_come_before_its_intent)
{
    snoop_init(&rig);
    snoop_ack(&rig, "dec-1", 1, "op-a", true, YK_REASON_APPLIED);
    snoop_expect(&rig, "");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 applied\n");
    snoop_pass(&rig, 2 * YK_OPERATION_TIMEOUT);
    snoop_expect(&rig, "");
    snoop_fini(&rig);
}
END_TEST

START_TEST(two_bodies_of_one_version_are_ambiguous_whatever_is_acked)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_intent(&rig, "cli-2", "dec-1", "enc-2", 1, "op-a");
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n"
                       "operation dec-1 1/op-a pair enc-1 ambiguous\n");
    snoop_ack(&rig, "dec-1", 1, "op-a", true, YK_REASON_APPLIED);
    snoop_consumer(&rig, "dec-1", "enc-1", 1, "op-a", YK_STATE_ACTIVE);
    snoop_pass(&rig, YK_SECOND);
    snoop_expect(&rig, "node-new dec-1 active\n");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 2, "op-b");
    snoop_expect(&rig, "operation dec-1 2/op-b pair enc-1 waiting\n");
    snoop_fini(&rig);
}
END_TEST

START_TEST(another_body_than_the_one_heard_that_governs_is_ambiguous)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_consumer(&rig, "dec-1", "enc-2", 1, "op-a", YK_STATE_ACTIVE);
    snoop_expect(&rig, "operation dec-1 1/op-a pair enc-1 waiting\n"
                       "node-new dec-1 active\n"
                       "operation dec-1 1/op-a pair enc-1 ambiguous\n");
    snoop_fini(&rig);
}
END_TEST

static struct yk_pairing waiting_for(const char *consumer)
{
    struct yk_id id = id_of(consumer);

    return yk_observer_waiting(rig.observer, &id);
}

START_TEST(the_newest_unanswered_switch_waits_for_an_offline_consumer)
{
    snoop_init(&rig);
    snoop_consumer(&rig, "dec-1", "enc-1", 2, "op-b", YK_STATE_ACTIVE);
    snoop_pass(&rig, YK_PEER_TIMEOUT);
    ck_assert_uint_eq(waiting_for("dec-1").version.n, 0);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-2", 1, "op-a"); /* older than its pairing */
    ck_assert_uint_eq(waiting_for("dec-1").version.n, 0);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-4", 4, "op-d");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-3", 3, "op-c");
    ck_assert_uint_eq(waiting_for("dec-1").version.n, 4);
    ck_assert_str_eq(waiting_for("dec-1").producer.text, "enc-4");
    snoop_ack(&rig, "dec-1", 4, "op-d", true, YK_REASON_APPLIED);
    ck_assert_uint_eq(waiting_for("dec-1").version.n, 0);
    snoop_fini(&rig);
}
END_TEST

START_TEST(no_switch_waits_for_a_producer_or_for_a_live_or_unknown_consumer)
{
    static const char *const nodes[] = {"enc-2", "live", "unknown"};

    snoop_init(&rig);
    snoop_producer(&rig, "enc-2", YK_STATE_IDLE);
    snoop_pass(&rig, YK_PEER_TIMEOUT);
    snoop_consumer(&rig, "live", NULL, 0, "", YK_STATE_IDLE);
    for (size_t i = 0; i < sizeof nodes / sizeof *nodes; i++) {
        snoop_intent(&rig, "cli-1", nodes[i], "enc-1", 1, "op-a");
        ck_assert_uint_eq(newest_of(nodes[i])->version.n, 1);
        ck_assert_uint_eq(waiting_for(nodes[i]).version.n, 0);
    }
    snoop_fini(&rig);
}
END_TEST

START_TEST(the_four_highest_versions_of_a_consumer_are_kept)
{
    const struct yk_operation *list[YK_OPERATIONS_MAX];
    struct yk_id id;

    snoop_init(&rig);
    ck_assert(yk_id_parse(&id, yk_slice_of("dec-1")));
    for (uint64_t n = 6; n >= 2; n--) { /* the last one is too old to be kept */
        snoop_intent(&rig, "cli-1", "dec-1", "enc-1", n, "op-a");
    }
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 7, "op-a");  /* removes the lowest version */
    ck_assert_uint_eq(yk_observer_discarded(rig.observer), 0); /* no table was full */
    ck_assert_uint_eq(yk_operations_of(&rig.observer->operations, &id, list), YK_OPERATIONS_MAX);
    for (size_t i = 0; i < YK_OPERATIONS_MAX; i++) {
        ck_assert_uint_eq(list[i]->version.n, 7 - i);
    }
    rig.trace[0] = '\0';
    snoop_pass(&rig, YK_OPERATION_TIMEOUT); /* in the order of their first intent */
    snoop_expect(&rig, "operation dec-1 6/op-a pair enc-1 unanswered\n"
                       "operation dec-1 5/op-a pair enc-1 unanswered\n"
                       "operation dec-1 4/op-a pair enc-1 unanswered\n"
                       "operation dec-1 7/op-a pair enc-1 unanswered\n");
    snoop_fini(&rig);
}
END_TEST

/* ---- what changes nothing */

START_TEST(a_bad_signature_is_shown_and_changes_nothing)
{
    snoop_init_keys(&rig, "their-key", "our-key");
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    ck_assert_int_eq(rig.received.verdict, YK_DROP_AUTH);
    ck_assert(!rig.received.trusted && rig.received.has_envelope && rig.received.has_body);
    ck_assert_str_eq(rig.received.frame.origin.text, "enc-1");
    ck_assert(rig.received.frame.as.ann.role == YK_ROLE_PRODUCER);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_expect(&rig, "");
    ck_assert_uint_eq(rig.observer->site.peers.table.count, 0);
    ck_assert_uint_eq(rig.observer->operations.table.count, 0);
    ck_assert_uint_eq(rig.observer->site.receiver.replay.table.count, 0);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_frame_that_is_dropped_has_no_key)
{
    snoop_init(&rig);
    snoop_bytes(&rig, "{}", 2);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    rig.bytes[rig.size - 10] ^= 1; /* inside sig, which is near the end of the frame */
    snoop_again(&rig);
    ck_assert_int_ne(rig.received.verdict, YK_DROP_NONE);
    ck_assert_str_eq(rig.received.key, "");
    snoop_fini(&rig);
}
END_TEST

START_TEST(the_same_and_older_frames_change_nothing_but_are_trusted)
{
    struct yk_frame old = {.type = YK_TYPE_BYE, .seq = SNOOP_WALL_NS - 1};

    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    ck_assert_str_eq(rig.received.key, rig.auth.key.fingerprint);
    rig.trace[0] = '\0';
    ck_assert_int_eq(snoop_again(&rig), YK_DROP_DUP);
    ck_assert(rig.received.trusted && rig.received.has_body);
    ck_assert_int_eq(snoop_frame(&rig, "enc-1", &old), YK_DROP_STALE);
    ck_assert(rig.received.trusted && rig.received.has_body);
    snoop_expect(&rig, "");
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_sequence_over_an_hour_ahead_is_refused_as_nodes_do)
{
    struct yk_frame ahead = {.type = YK_TYPE_BYE, .seq = SNOOP_WALL_NS + YK_SEQ_FUTURE + 1};

    snoop_init(&rig);
    ck_assert_int_eq(snoop_frame(&rig, "enc-1", &ahead), YK_DROP_STALE);
    snoop_pass(&rig, 1);
    ck_assert_int_eq(snoop_frame(&rig, "enc-1", &ahead), YK_DROP_NONE);
    ahead.seq += YK_SEQ_FUTURE;
    ck_assert_int_eq(snoop_frame(&rig, "enc-1", &ahead), YK_DROP_STALE);
    yk_observer_wall(rig.observer, (struct yk_wall){SNOOP_WALL_NS + (int64_t)YK_HOUR + 1, rig.now});
    ck_assert_int_eq(snoop_frame(&rig, "enc-1", &ahead), YK_DROP_NONE);
    snoop_fini(&rig);
}
END_TEST

/* ---- what is shown */

START_TEST(another_spelling_is_accepted_and_marked)
{
    static uint8_t encoded[YK_FRAME_MAX + 1];
    size_t size;

    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    ck_assert(rig.received.is_canonical);
    ck_assert(yk_slice_equal(rig.received.canonical, rig.received.raw));
    snoop_fini(&rig);
    snoop_init(&rig);
    rig.trace[0] = '\0';
    snoop_bye(&rig, "enc-2");
    size = rig.size;
    encoded[0] = ' ';
    memcpy(encoded + 1, rig.bytes, size);
    snoop_fini(&rig);
    snoop_init(&rig);
    ck_assert_int_eq(snoop_bytes(&rig, encoded, size + 1), YK_DROP_NONE);
    ck_assert(!rig.received.is_canonical);
    ck_assert_uint_eq(rig.received.canonical.size, size);
    snoop_fini(&rig);
}
END_TEST

START_TEST(what_is_no_json_has_no_canonical_form)
{
#define SIXTY_FOUR "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
    static const char *const junk[] = {
        "",
        "{",
        "junk",
        "{\"a\":1,\"a\":2}",
        "\xff",
        /* Only the end looks like a frame, so its origin must not be shown. */
        SIXTY_FOUR ",\"origin\":\"enc-1\",\"seq\":17,\"sig\":\"" SIXTY_FOUR
                   "\",\"ts\":1.5,\"type\":\"evt\",\"v\":1}",
    };

    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    for (size_t i = 0; i < sizeof junk / sizeof junk[0]; i++) {
        ck_assert_int_eq(snoop_bytes(&rig, junk[i], strlen(junk[i])), YK_DROP_MALFORMED);
        ck_assert_uint_eq(rig.received.canonical.size, 0);
        ck_assert(!rig.received.has_envelope && !rig.received.is_canonical &&
                  !rig.received.trusted);
    }
    ck_assert_int_eq(snoop_bytes(&rig, "{\"v\":2}", 7), YK_DROP_VERSION);
    ck_assert_uint_eq(rig.received.canonical.size, 7);
    ck_assert(!rig.received.has_envelope);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_bad_body_keeps_its_envelope)
{
    struct yk_frame frame = {.type = YK_TYPE_ACK};
    char *reason;

    snoop_init_keys(&rig, "", "");
    frame.as.ack = (struct yk_ack){{1, {1, "a"}}, true, YK_REASON_APPLIED};
    snoop_frame(&rig, "dec-1", &frame);
    reason = strstr((char *)rig.bytes, "\"applied\",\"version\"");
    ck_assert_ptr_nonnull(reason);
    reason[1] = 'A';
    ck_assert_int_eq(snoop_again(&rig), YK_DROP_MALFORMED);
    ck_assert(rig.received.has_envelope && !rig.received.has_body && !rig.received.trusted);
    ck_assert_int_eq(rig.received.frame.type, YK_TYPE_ACK);
    snoop_fini(&rig);
}
END_TEST

START_TEST(an_oversize_datagram_is_named_and_not_looked_into)
{
    static uint8_t big[YK_FRAME_MAX + 1];

    snoop_init(&rig);
    memset(big, ' ', sizeof big);
    ck_assert_int_eq(snoop_bytes(&rig, big, sizeof big), YK_DROP_OVERSIZE);
    ck_assert_uint_eq(rig.received.canonical.size, 0);
    snoop_fini(&rig);
}
END_TEST

START_TEST(the_words_of_changes_are_slugs)
{
    struct yk_change change = {.kind = YK_CHANGE_STATE, .event = YK_EVENT_MEDIA_UP};

    ck_assert(yk_slice_equal(yk_change_name(&change), yk_slice_of("media-up")));
    change.kind = YK_CHANGE_OPERATION;
    ck_assert(yk_slice_equal(yk_change_name(&change), yk_slice_of("operation")));
    for (int outcome = 1; outcome < YK_SEEN_END; outcome++) {
        ck_assert_str_ne(yk_operation_outcome_name((enum yk_operation_outcome)outcome), "");
    }
}
END_TEST

/* ---- bounds */

START_TEST(a_flood_of_origins_stays_within_the_tables_and_is_counted)
{
    char id[32];

    snoop_init(&rig);
    for (unsigned i = 0; i < 10 * SNOOP_TRACKED; i++) {
        snprintf(id, sizeof id, "node-%u", i);
        snoop_producer(&rig, id, YK_STATE_IDLE);
        snoop_intent(&rig, id, id, "enc-1", 1, "op-a");
        rig.trace[0] = '\0';
    }
    ck_assert_uint_eq(rig.observer->site.peers.table.count, SNOOP_TRACKED);
    ck_assert_uint_eq(rig.observer->site.peers.table.count, SNOOP_TRACKED);
    ck_assert_uint_eq(rig.observer->operations.table.count, SNOOP_TRACKED);
    ck_assert_uint_eq(yk_observer_discarded(rig.observer), 2 * 9 * SNOOP_TRACKED);
    snoop_pass(&rig, YK_PEER_TIMEOUT); /* causes more changes than one call can report */
    ck_assert_uint_eq(rig.observer->site.peers.live_count, 0);
    ck_assert_uint_eq(rig.observer->operations.waiting_first, 0);
    ck_assert_ptr_nonnull(strstr(rig.trace, "lost node-159\n"));
    ck_assert_ptr_nonnull(strstr(rig.trace, "operation node-159 1/op-a pair enc-1 unanswered\n"));
    snoop_fini(&rig);
}
END_TEST

START_TEST(time_never_goes_back)
{
    snoop_init(&rig);
    rig.now = 10 * YK_SECOND;
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    rig.now = YK_SECOND;
    snoop_intent(&rig, "cli-1", "dec-2", "enc-1", 1, "op-a");
    ck_assert_uint_eq(newest_of("dec-2")->asked, 10 * YK_SECOND);
    snoop_fini(&rig);
}
END_TEST

/* ---- rare cases */

START_TEST(a_frame_numbered_zero_has_no_envelope)
{
    const char *frame = "{\"body\":{},\"origin\":\"enc-1\",\"seq\":0,\"sig\":\"\",\"ts\":1,"
                        "\"type\":\"bye\",\"v\":1}";

    snoop_init_keys(&rig, "", "");
    ck_assert_int_eq(snoop_bytes(&rig, frame, strlen(frame)), YK_DROP_MALFORMED);
    ck_assert_str_eq(rig.received.frame.origin.text, "enc-1");
    ck_assert(!rig.received.has_envelope);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_tool_does_not_record_its_own_frames)
{
    snoop_init(&rig);
    rig.observer->site.self = id_of("cli-1");
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    ck_assert_int_eq(rig.received.verdict, YK_DROP_NONE);
    snoop_expect(&rig, "");
    snoop_fini(&rig);
}
END_TEST

START_TEST(an_outcome_that_is_not_on_the_list_has_no_name)
{
    ck_assert_str_eq(yk_operation_outcome_name(0), "");
    ck_assert_str_eq(yk_operation_outcome_name(YK_SEEN_END), "");
}
END_TEST

START_TEST(the_count_of_intents_does_not_wrap)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    ((struct yk_operation *)newest_of("dec-1"))->intents = UINT32_MAX;
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    ck_assert_uint_eq(newest_of("dec-1")->intents, UINT32_MAX);
    snoop_fini(&rig);
}
END_TEST

START_TEST(one_call_forgets_a_limited_number_of_operations)
{
    snoop_init(&rig);
    snoop_intent(&rig, "cli-1", "dec-1", "enc-1", 1, "op-a");
    snoop_intent(&rig, "cli-1", "dec-2", "enc-1", 1, "op-a");
    yk_operations_expire(&rig.observer->operations, rig.now + YK_INTENT_CACHE_TTL, 1);
    ck_assert_uint_eq(rig.observer->operations.table.count, 1);
    ck_assert_uint_eq(newest_of("dec-2")->intents, 1);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_refused_frame_is_remembered_for_a_short_time_under_its_origin)
{
    struct yk_id id = id_of("enc-1"), none = {.size = 0};

    snoop_init_keys(&rig, "the key of the others", "the key that we have");
    snoop_producer(&rig, "enc-1", YK_STATE_IDLE);
    ck_assert_ptr_nonnull(
        yk_site_refused(&rig.observer->site, &id, rig.now + YK_REFUSED_RECENT - 1));
    ck_assert_ptr_null(yk_site_refused(&rig.observer->site, &id, rig.now + YK_REFUSED_RECENT));
    ck_assert_ptr_null(yk_site_refused(&rig.observer->site, &none, 0)); /* not a free entry */
    snoop_fini(&rig);
}
END_TEST

static void refuse_at(const char *origin, uint8_t host, uint16_t network)
{
    rig.now += YK_MS;
    yk_site_note_refused(&rig.observer->site,
                         (struct yk_refused){.origin = id_of(origin),
                                             .from = {.ip = {10, 9, 0, host}, .network = network},
                                             .why = YK_REFUSED_KEY,
                                             .at = rig.now});
}

static void refuse_rack(int count, uint8_t host, uint16_t network)
{
    char origin[32];

    for (int i = 0; i < count; i++) {
        snprintf(origin, sizeof origin, "tv-%d-%d", host, i);
        refuse_at(origin, host, network);
    }
}

static bool is_explained(const char *node, uint8_t host)
{
    struct yk_id id = id_of(node);
    struct yk_refused refused =
        yk_site_why_unheard(&rig.observer->site, &id, (uint8_t[]){10, 9, 0, host}, rig.now);

    return refused.why == YK_REFUSED_KEY && yk_id_equal(&refused.origin, &id);
}

START_TEST(only_recent_refusals_with_the_given_reason_are_listed)
{
    snoop_init(&rig);
    refuse_at("earlier", 1, YK_OWN_NETWORK);
    rig.now += YK_REFUSED_RECENT;
    refuse_at("recent", 2, YK_OWN_NETWORK);

    const struct yk_site *site = &rig.observer->site;
    const struct yk_refused *refused = yk_site_next_refused(site, YK_REFUSED_KEY, NULL, rig.now);

    ck_assert_ptr_nonnull(refused);
    ck_assert_str_eq(refused->origin.text, "recent");
    ck_assert_ptr_null(yk_site_next_refused(site, YK_REFUSED_KEY, refused, rig.now));
    ck_assert_ptr_null(yk_site_next_refused(site, YK_REFUSED_AHEAD, NULL, rig.now));
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_host_stands_for_its_nodes_only_while_too_many_are_refused)
{
    snoop_init_keys(&rig, "the key", "the key");
    snoop_producer(&rig, "heard", YK_STATE_IDLE);
    refuse_rack(YK_REFUSED_MAX - 1, 1, YK_OWN_NETWORK);
    ck_assert(!is_explained("stopped", 1));
    refuse_rack(100, 1, YK_OWN_NETWORK);
    ck_assert(is_explained("tv-1-0", 1));
    ck_assert(!is_explained("elsewhere", 2));
    ck_assert(!is_explained("heard", 1));
    rig.now += YK_REFUSED_RECENT;
    ck_assert(!is_explained("tv-1-0", 1));
    refuse_rack(100, 1, YK_OWN_NETWORK + 1);
    ck_assert(!is_explained("behind-the-relay", 1));
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_rack_displaces_neither_other_hosts_nor_the_sought_node)
{
    struct yk_id sought = id_of("tv-1-0");

    snoop_init_keys(&rig, "the key", "the key");
    rig.observer->site.sought = sought;
    refuse_rack(100, 1, YK_OWN_NETWORK);
    refuse_rack(100, 3, YK_OWN_NETWORK);
    ck_assert_ptr_nonnull(yk_site_refused(&rig.observer->site, &sought, rig.now));
    ck_assert(is_explained("tv-1-1", 1) && is_explained("tv-3-1", 3));
    refuse_at("lobby", 2, YK_OWN_NETWORK);
    refuse_rack(100, 1, YK_OWN_NETWORK);
    refuse_at("patio", 4, YK_OWN_NETWORK);
    refuse_rack(100, 1, YK_OWN_NETWORK);
    ck_assert(is_explained("lobby", 2) && is_explained("patio", 4));
    snoop_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        nodes_come_fall_silent_and_return,
        only_announcements_keep_a_node_live,
        a_state_is_told_once_by_event_or_by_announcement,
        nodes_are_forgotten_after_a_day,
        only_recent_refusals_with_the_given_reason_are_listed,
        a_host_stands_for_its_nodes_only_while_too_many_are_refused,
        a_rack_displaces_neither_other_hosts_nor_the_sought_node,
        two_senders_under_one_id_are_noticed,
        an_operation_is_followed_to_active,
        an_unpair_is_followed_to_idle,
        an_announcement_proves_what_an_ack_that_was_lost_would_have,
        a_refusal_has_its_reason,
        a_newer_version_supersedes_what_waits,
        that_it_governs_is_proof_against_an_ack_about_another_body,
        an_ack_may_come_before_its_intent,
        two_bodies_of_one_version_are_ambiguous_whatever_is_acked,
        another_body_than_the_one_heard_that_governs_is_ambiguous,
        the_newest_unanswered_switch_waits_for_an_offline_consumer,
        no_switch_waits_for_a_producer_or_for_a_live_or_unknown_consumer,
        the_four_highest_versions_of_a_consumer_are_kept,
        a_bad_signature_is_shown_and_changes_nothing,
        a_frame_that_is_dropped_has_no_key,
        the_same_and_older_frames_change_nothing_but_are_trusted,
        a_sequence_over_an_hour_ahead_is_refused_as_nodes_do,
        another_spelling_is_accepted_and_marked,
        what_is_no_json_has_no_canonical_form,
        a_bad_body_keeps_its_envelope,
        an_oversize_datagram_is_named_and_not_looked_into,
        the_words_of_changes_are_slugs,
        a_flood_of_origins_stays_within_the_tables_and_is_counted,
        time_never_goes_back,
        a_frame_numbered_zero_has_no_envelope,
        a_tool_does_not_record_its_own_frames,
        an_outcome_that_is_not_on_the_list_has_no_name,
        the_count_of_intents_does_not_wrap,
        one_call_forgets_a_limited_number_of_operations,
        a_refused_frame_is_remembered_for_a_short_time_under_its_origin,
        NULL,
    };

    return suite_main("observer", tests);
}
