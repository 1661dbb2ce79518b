/* Which nodes a pairing means, and which of their frames it waits for before it is sent. */
#include "lib/suite.h"
#include "unit/pair_rig.h"

START_TEST(known_nodes_need_no_listening)
{
    pair_room();
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert_uint_eq(pair.rig.now, pair.operation.started);
    ck_assert(pair_was_told(YK_PROGRESS_CONSUMER_THERE) &&
              !pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
}
END_TEST

static struct yk_frame screen_of(const char *id, yk_formats decodes, const char *producer)
{
    struct yk_frame frame = cli_consumer(id, "", YK_STATE_ACTIVE, producer, 6, "op-before");

    frame.as.ann.traits.decodes = decodes;
    return frame;
}

START_TEST(a_source_that_cannot_be_decoded_is_waited_for_and_never_sent)
{
    cli_rig_init(&pair.rig);
    cli_hear(&pair.rig, screen_of("dec-1", YK_FORMAT_CHANNEL, "sky"));
    cli_hear(&pair.rig, screen_of("dec-2", YK_FORMAT_STREAM, "enc-1"));
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_producer("enc-1", "Lobby", YK_KIND_HDMI, PAIR_MEDIA));
    PAIR_ENDS_AS(YK_OUTCOME_CANNOT_DECODE);
    ck_assert_uint_eq(pair.operation.sent, 0);
}
END_TEST

START_TEST(an_external_player_waits_for_a_source_that_may_be_encrypted)
{
    cli_rig_init(&pair.rig);
    cli_hear(&pair.rig, screen_of("dec-1", 0, "sky"));
    cli_hear(&pair.rig, screen_of("dec-2", YK_FORMAT_STREAM | YK_FORMAT_SEALED, "enc-1"));
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_producer("enc-1", "Lobby", YK_KIND_HDMI, PAIR_MEDIA));
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(a_source_that_a_screen_of_the_same_kind_shows_is_not_waited_for)
{
    cli_rig_init(&pair.rig);
    cli_hear(&pair.rig, screen_of("dec-1", YK_FORMAT_STREAM, "sky"));
    cli_hear(&pair.rig, screen_of("dec-2", YK_FORMAT_STREAM, "enc-1"));
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(an_announcement_heard_ends_the_listening)
{
    cli_rig_init(&pair.rig);
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair.rig.now += 400 * YK_MS;
    pair_hear(cli_producer("enc-1", "Lobby", YK_KIND_HDMI, PAIR_MEDIA));
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair.rig.now += 400 * YK_MS;
    pair_hear(cli_consumer("dec-1", "Room 3", YK_STATE_IDLE, NULL, 6, "op-before"));
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert_uint_eq(pair.operation.intent.version.n, 7);
}
END_TEST

START_TEST(a_consumer_not_heard_still_gets_the_intent)
{
    yk_time started;

    pair_empty_room();
    pair_start_pair("dec-1", "enc-1");
    started = pair.rig.now;
    ck_assert_uint_eq(pair_pass(started + YK_LISTEN_TIME - 1), 0);
    pair.rig.now++;
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert_str_eq(pair.operation.intent.consumer.text, "dec-1");
    ck_assert_str_eq(pair.operation.intent.producer.text, "enc-1");
    ck_assert(pair.operation.version_guessed);
    ck_assert_uint_eq(pair.operation.intent.version.n, 1);
    ck_assert(pair_was_told(YK_PROGRESS_CONSUMER_ABSENT) &&
              pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
    pair_pass(started + 5 * YK_SECOND);
    PAIR_ENDS_AS(YK_OUTCOME_UNANSWERED);
}
END_TEST

START_TEST(a_consumer_not_heard_of_a_known_version_is_not_blind)
{
    pair_empty_room();
    cli_hear(&pair.rig, cli_intent("enc-9", "dec-1", 4, "op-y"));
    pair_start_pair("dec-1", "enc-1");
    pair_pass(pair.rig.now + 5 * YK_SECOND);
    PAIR_ENDS_AS(YK_OUTCOME_UNANSWERED);
    ck_assert(!pair.operation.version_guessed);
    ck_assert_uint_eq(pair.operation.intent.version.n, 5);
}
END_TEST

START_TEST(a_short_timeout_leaves_a_quarter_for_sending)
{
    yk_time started;

    pair_empty_room();
    pair_start(YK_OP_PAIR, "dec-1", "enc-1", YK_STATE_NONE, YK_SECOND);
    started = pair.rig.now;
    ck_assert_uint_eq(pair_pass(started + 750 * YK_MS - 1), 0);
    ck_assert_uint_ge(pair_pass(started + YK_SECOND), 3);
    PAIR_ENDS_AS(YK_OUTCOME_UNANSWERED);
}
END_TEST

START_TEST(however_short_the_timeout_it_is_sent_once)
{
    pair_empty_room();
    pair_start(YK_OP_PAIR, "dec-1", "enc-1", YK_STATE_NONE, 0);
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    PAIR_ENDS_AS(YK_OUTCOME_UNANSWERED);
}
END_TEST

START_TEST(a_complete_picture_needs_no_listening_for_who_is_not_in_it)
{
    pair_room();
    pair.rig.is_complete = true;
    pair.is_blind = true;
    pair_start_pair("dec-1", "enc-9");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert(pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
}
END_TEST

/* Another decoder shows enc-9, so that is an id and not a name. */
static void room_with_a_silent_producer(void)
{
    pair_room();
    cli_hear(&pair.rig, cli_consumer("dec-2", "", YK_STATE_ACTIVE, "enc-9", 3, "op-y"));
    pair_start_pair("dec-1", "enc-9");
}

START_TEST(an_id_in_use_is_sent_before_its_producer_is_heard)
{
    room_with_a_silent_producer();
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert_str_eq(pair.operation.intent.producer.text, "enc-9");
    ck_assert(!pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
    pair_answer(true, YK_REASON_APPLIED);
    pair_hear(cli_consumer("dec-1", "", YK_STATE_ACTIVE, "enc-9", 7, "op-first"));
    PAIR_ENDS_AS(YK_OUTCOME_APPLIED);
    ck_assert(!pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
}
END_TEST

START_TEST(a_silent_producer_is_warned_of_when_it_had_the_time_to_speak)
{
    yk_time answered;

    room_with_a_silent_producer();
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    pair.rig.now += 20 * YK_MS;
    answered = pair.rig.now;
    pair_answer(true, YK_REASON_APPLIED);
    pair_hear(cli_consumer("dec-1", "", YK_STATE_PENDING, "enc-9", 7, "op-first"));
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_pass(pair.operation.learn_until);
    PAIR_ENDS_AS(YK_OUTCOME_APPLIED);
    ck_assert(pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
    ck_assert_uint_eq(pair.operation.ended, answered);
}
END_TEST

START_TEST(a_producer_heard_after_the_save_ends_the_waiting)
{
    room_with_a_silent_producer();
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    pair_answer(true, YK_REASON_APPLIED);
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_producer("enc-9", "", YK_KIND_HDMI, PAIR_MEDIA));
    PAIR_ENDS_AS(YK_OUTCOME_APPLIED);
    ck_assert(!pair_was_told(YK_PROGRESS_PRODUCER_ABSENT));
}
END_TEST

START_TEST(a_word_nobody_used_as_an_id_may_be_a_name_still_to_be_heard)
{
    pair_room();
    pair_start_pair("dec-1", "Foyer");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_producer("enc-5", "Foyer", YK_KIND_HDMI, PAIR_MEDIA));
    ck_assert_uint_eq(pair_pass(pair.operation.learn_until), 1);
    ck_assert_str_eq(pair.operation.intent.producer.text, "enc-5");
}
END_TEST

#define IS_MISTAKE(wanted)                                    \
    do {                                                      \
        PAIR_ENDS_AS(YK_OUTCOME_USAGE_ERROR);                 \
        ck_assert_int_eq(pair.operation.usage_error, wanted); \
        ck_assert_uint_eq(pair.operation.sent, 0);            \
    } while (0)

static void expect_refusal_at_the_deadline(const char *producer, enum yk_usage_error error)
{
    pair_room();
    pair.rig.is_complete = true; /* the producer may still be starting */
    pair_start_pair("dec-1", producer);
    ck_assert_uint_eq(pair_pass(pair.operation.deadline - 1), 0);
    ck_assert_int_eq(pair.operation.outcome, YK_OUTCOME_NONE);
    pair.rig.now = pair.operation.deadline;
    IS_MISTAKE(error);
    ck_assert_ptr_eq(pair.operation.wrong_endpoint, &pair.operation.producer);
}

START_TEST(a_producer_that_nobody_knows_is_refused_when_it_had_the_time_to_speak)
{
    expect_refusal_at_the_deadline("enc-9", YK_USAGE_ERROR_NO_PRODUCER);
    expect_refusal_at_the_deadline("Sky Sports", YK_USAGE_ERROR_UNKNOWN);
}
END_TEST

START_TEST(without_an_agent_one_lost_announcement_makes_no_typing_error)
{
    pair_room();
    pair.rig.is_complete = false;
    pair_start_pair("dec-1", "enc-9");
    ck_assert_uint_eq(pair_pass(pair.operation.deadline - 1), 0);
    ck_assert_int_eq(pair.operation.outcome, YK_OUTCOME_NONE);
    ck_assert_uint_eq(yk_request_deadline(&pair.operation), pair.operation.deadline);
    pair.rig.now = pair.operation.deadline;
    IS_MISTAKE(YK_USAGE_ERROR_NO_PRODUCER);
}
END_TEST

START_TEST(a_producer_that_speaks_while_it_is_looked_for_is_taken)
{
    pair_room();
    pair.rig.is_complete = true;
    pair_start_pair("dec-1", "enc-9");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_producer("enc-9", "", YK_KIND_HDMI, PAIR_MEDIA));
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(a_producer_that_is_off_is_taken_at_once)
{
    pair_room();
    cli_hear(&pair.rig, cli_bye("enc-1"));
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);

    pair_room(); /* nobody remembers it, but a screen waits for it */
    cli_hear(&pair.rig, cli_consumer("dec-2", "", YK_STATE_PENDING, "enc-9", 3, "op-y"));
    pair.rig.is_complete = true;
    pair_start_pair("dec-1", "enc-9");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(human_names_are_taken_when_everybody_had_time_to_speak)
{
    pair_room();
    pair_start_pair("Room 3", "Lobby");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair.rig.now = pair.operation.learn_until;
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert_str_eq(pair.operation.intent.consumer.text, "dec-1");
    ck_assert_str_eq(pair.operation.intent.producer.text, "enc-1");
}
END_TEST

START_TEST(human_names_are_taken_at_once_from_a_complete_picture)
{
    pair_room();
    pair.rig.is_complete = true;
    pair_start_pair("Room 3", "Lobby");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(a_name_of_two_nodes_is_refused)
{
    pair_room();
    pair_start_pair("Room 3", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_WAIT);
    pair_hear(cli_consumer("dec-0", "Room 3", YK_STATE_IDLE, NULL, 0, ""));
    pair.rig.now = pair.operation.learn_until;
    IS_MISTAKE(YK_USAGE_ERROR_AMBIGUOUS);
    ck_assert_uint_eq(pair.operation.wrong_endpoint->found.count, 2);
    ck_assert_str_eq(pair.operation.wrong_endpoint->found.nodes[0].text, "dec-0");
    ck_assert_str_eq(pair.operation.wrong_endpoint->found.nodes[1].text, "dec-1");
}
END_TEST

START_TEST(what_is_neither_id_nor_a_known_name_is_refused)
{
    pair_room();
    pair_start_pair("bad id!", "enc-1");
    pair.rig.now = pair.operation.learn_until;
    IS_MISTAKE(YK_USAGE_ERROR_UNKNOWN);
}
END_TEST

START_TEST(one_node_by_id_and_by_name_is_a_self_pair)
{
    pair_room();
    pair.rig.is_complete = true;
    pair_start_pair("dec-1", "Room 3");
    IS_MISTAKE(YK_USAGE_ERROR_SELF);
}
END_TEST

START_TEST(a_producer_in_the_place_of_the_consumer_is_refused)
{
    pair_room();
    pair_start_pair("enc-1", "dec-1");
    IS_MISTAKE(YK_USAGE_ERROR_ROLE);
    ck_assert_ptr_eq(pair.operation.wrong_endpoint, &pair.operation.consumer);
}
END_TEST

START_TEST(a_consumer_in_the_place_of_the_producer_is_refused)
{
    pair_room();
    cli_hear(&pair.rig, cli_consumer("dec-2", "", YK_STATE_IDLE, NULL, 0, ""));
    pair_start_pair("dec-1", "dec-2");
    IS_MISTAKE(YK_USAGE_ERROR_ROLE);
    ck_assert_ptr_eq(pair.operation.wrong_endpoint, &pair.operation.producer);
}
END_TEST

START_TEST(the_role_of_a_node_that_is_gone_binds_nobody)
{
    pair_room();
    cli_hear(&pair.rig, cli_bye("enc-1"));
    pair_start(YK_OP_UNPAIR, "enc-1", NULL, YK_STATE_NONE, YK_SECOND);
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(kinds_are_judged_by_the_consumer)
{
    pair_room();
    cli_hear(&pair.rig, cli_producer("kb-1", "", YK_KIND_USB, NULL));
    pair_start_pair("dec-1", "kb-1");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
}
END_TEST

START_TEST(a_consumer_that_said_goodbye_counts_as_not_heard)
{
    pair_room();
    cli_hear(&pair.rig, cli_bye("dec-1"));
    pair_start_pair("dec-1", "enc-1");
    ck_assert_int_eq(pair_next(), YK_WANT_SEND);
    ck_assert(pair_was_told(YK_PROGRESS_CONSUMER_ABSENT));
    ck_assert(!pair.operation.version_guessed);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        known_nodes_need_no_listening,
        a_source_that_cannot_be_decoded_is_waited_for_and_never_sent,
        an_external_player_waits_for_a_source_that_may_be_encrypted,
        a_source_that_a_screen_of_the_same_kind_shows_is_not_waited_for,
        an_announcement_heard_ends_the_listening,
        a_consumer_not_heard_still_gets_the_intent,
        a_consumer_not_heard_of_a_known_version_is_not_blind,
        a_short_timeout_leaves_a_quarter_for_sending,
        however_short_the_timeout_it_is_sent_once,
        a_complete_picture_needs_no_listening_for_who_is_not_in_it,
        an_id_in_use_is_sent_before_its_producer_is_heard,
        a_silent_producer_is_warned_of_when_it_had_the_time_to_speak,
        a_producer_heard_after_the_save_ends_the_waiting,
        a_word_nobody_used_as_an_id_may_be_a_name_still_to_be_heard,
        a_producer_that_nobody_knows_is_refused_when_it_had_the_time_to_speak,
        without_an_agent_one_lost_announcement_makes_no_typing_error,
        a_producer_that_speaks_while_it_is_looked_for_is_taken,
        a_producer_that_is_off_is_taken_at_once,
        human_names_are_taken_when_everybody_had_time_to_speak,
        human_names_are_taken_at_once_from_a_complete_picture,
        a_name_of_two_nodes_is_refused,
        what_is_neither_id_nor_a_known_name_is_refused,
        one_node_by_id_and_by_name_is_a_self_pair,
        a_producer_in_the_place_of_the_consumer_is_refused,
        a_consumer_in_the_place_of_the_producer_is_refused,
        the_role_of_a_node_that_is_gone_binds_nobody,
        kinds_are_judged_by_the_consumer,
        a_consumer_that_said_goodbye_counts_as_not_heard,
        NULL,
    };

    return suite_main("pair_nodes", tests);
}
