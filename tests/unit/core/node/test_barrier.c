/* What a node does while a save runs: all that it does otherwise, with the pairing that was saved
 * last (docs/protocol.md#barrier). */
#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

/* A consumer that shows enc-1, with a save of 8/op-b to enc-2 that does not end. */
static void begin_save(void)
{
    rig_start_paired(&rig);
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig.hold_saves = true;
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_expect(&rig, "note peer-new\npersist bound+0 enc-2 8/op-b\n");
}

START_TEST(it_announces_what_was_saved_last)
{
    begin_save();
    for (int i = 0; i < 10; i++) {
        rig_pass(&rig, YK_ANN_INTERVAL + YK_ANN_INTERVAL / 4);
        rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
        rig_expect_has(&rig, "ann active enc-1 7/op-a evidence=\"joined\"\n");
        rig_expect_not(&rig, "8/op-b");
        rig_forget(&rig);
    }
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ack 8/op-b applied\n");
}
END_TEST

START_TEST(it_follows_its_producer_and_its_driver)
{
    begin_save();
    rig_report(&rig, YK_REPORT_ERROR, "the cable is out");
    rig_expect_has(&rig, "ann error enc-1 7/op-a");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "attach " MEDIA_5);
    rig_pass(&rig, YK_PEER_TIMEOUT);
    rig_expect_has(&rig, "evt peer-lost\n");
}
END_TEST

START_TEST(it_answers_what_needs_no_save)
{
    begin_save();
    rig_intent(&rig, "dec-1", "enc-1", 7, "op-a");
    rig_expect(&rig, "ack 7/op-a applied\n");
    rig_intent(&rig, "dec-1", "enc-1", 6, "op-a");
    rig_expect_has(&rig, "ack 6/op-a refused superseded\n");
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", "dec-1", 9, "op-a");
    rig_expect_has(&rig, "ack 9/op-a refused self-pair\n");
}
END_TEST

START_TEST(a_repetition_is_answered_by_the_acknowledgment_after_the_save)
{
    begin_save();
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_pass(&rig, 5 * YK_SECOND); /* it offers itself what is cached */
    rig_expect_not(&rig, "ack");
    rig_forget(&rig);
    rig_saved(&rig, true);
    ck_assert_uint_eq(rig_count(&rig, "ack 8/op-b applied\n"), 1);
    rig_expect_not(&rig, "persist");
}
END_TEST

START_TEST(of_further_intents_the_newest_is_saved_next)
{
    begin_save();
    rig_intent(&rig, "dec-1", NULL, 9, "op-a");
    rig_intent(&rig, "dec-1", "enc-1", 11, "op-a");
    rig_intent(&rig, "dec-1", "enc-2", 10, "op-a");
    rig_expect(&rig, "");
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ack 8/op-b applied\n");
    rig_expect_has(&rig, "persist bound+0 enc-1 11/op-a\n");
    rig_forget(&rig);
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ack 11/op-a applied\n");
    rig_expect_not(&rig, "persist");
}
END_TEST

START_TEST(a_failed_save_is_not_answered_and_holds_up_no_other)
{
    begin_save();
    rig_intent(&rig, "dec-1", "enc-2", 9, "op-a");
    rig_saved(&rig, false);
    rig_expect(&rig, "note save-failed\npersist bound+0 enc-2 9/op-a\n");
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ack 9/op-a applied\n");
}
END_TEST

START_TEST(a_retry_that_falls_due_during_a_save_wakes_nobody)
{
    rig_start_paired(&rig);
    rig.hold_saves = true;
    while (rig.request == 0) {
        rig_intent(&rig, "dec-1", "enc-1", 7, "op-a"); /* each is answered, and uses a number */
    }
    rig_saved(&rig, false); /* it will be tried again after a second */
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_forget(&rig);
    rig_pass(&rig, 5 * YK_SECOND); /* would not end if the node was due all the time */
    rig_expect_not(&rig, "persist");
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ack 8/op-b applied\n");
}
END_TEST

START_TEST(it_stops_and_what_was_saved_counts_from_the_next_start)
{
    begin_save();
    rig.answer_detach = false;
    rig_stop(&rig);
    rig_expect(&rig, "evt stopping\ndetach stop\n");
    rig_saved(&rig, true);
    rig_expect(&rig, "");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "bye\nstopped\n");
    rig_restart(&rig);
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ann pending enc-2 8/op-b");
}
END_TEST

START_TEST(at_the_start_the_driver_shows_what_was_saved_before)
{
    rig_start_paired(&rig);
    rig.hold_saves = true;
    rig_restart(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "attach " MEDIA_5);
    rig_report(&rig, YK_REPORT_ACTIVE, "joined");
    rig_pass(&rig, 5 * YK_SECOND);
    rig_expect_not(&rig, "ann");
    rig_expect_not(&rig, "evt");
    rig_expect_not(&rig, "note seq-exhausted"); /* it is not mute yet, it has not begun */
    rig_saved(&rig, true);
    rig_expect_has(&rig, "evt started\n");
    rig_expect_has(&rig, "ann active enc-1 7/op-a evidence=\"joined\"\n");
}
END_TEST

START_TEST(without_numbers_it_says_so_and_uses_none_that_are_not_saved)
{
    unsigned said = 0;

    begin_save();
    for (unsigned i = 0; i < YK_SEQ_BLOCK; i++) {
        rig_intent(&rig, "dec-1", "enc-1", 7, "op-a"); /* each is answered */
        said += rig_count(&rig, "note seq-exhausted\n");
        rig_forget(&rig);
    }
    ck_assert_uint_eq(said, 1);
    rig_pass(&rig, 2 * YK_ANN_INTERVAL);
    rig_expect(&rig, "");
    rig_saved(&rig, true); /* it was begun when there were enough numbers, and brings none */
    rig_expect_has(&rig, "persist bound+4096 enc-2 8/op-b\n");
    rig_expect_not(&rig, "ack");
    rig_forget(&rig);
    rig_saved(&rig, true);
    rig_expect_has(&rig, "ann pending enc-2 8/op-b");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        it_announces_what_was_saved_last,
        it_follows_its_producer_and_its_driver,
        it_answers_what_needs_no_save,
        a_repetition_is_answered_by_the_acknowledgment_after_the_save,
        of_further_intents_the_newest_is_saved_next,
        a_failed_save_is_not_answered_and_holds_up_no_other,
        a_retry_that_falls_due_during_a_save_wakes_nobody,
        it_stops_and_what_was_saved_counts_from_the_next_start,
        at_the_start_the_driver_shows_what_was_saved_before,
        without_numbers_it_says_so_and_uses_none_that_are_not_saved,
        NULL,
    };

    return suite_main("barrier", tests);
}
