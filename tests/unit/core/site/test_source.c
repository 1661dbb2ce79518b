/* Which address a node sends from, and what looks like two senders. */
#include <stdlib.h>

#include "core/site/source.h"
#include "lib/suite.h"

#define SENT_MAX 200

static const struct yk_address home = {.ip = {192, 0, 2, 1}, .port = 9753},
                               away = {.ip = {192, 0, 2, 2}, .port = 9753},
                               third = {.ip = {192, 0, 2, 3}, .port = 9753};
static struct yk_source source;
static uint64_t highest; /* the highest number received */
static bool is_reported;
static yk_time now;

static void start(void)
{
    source = (struct yk_source){.is_two = false};
    highest = 0;
    is_reported = false;
    now = 100 * YK_SECOND;
}

/* Receives a frame. The frames of these tests differ only in number and timestamp. */
static void come(uint64_t seq, int64_t ts_ms, struct yk_address from)
{
    static int64_t highest_ms;
    struct yk_frame frame = {.type = YK_TYPE_ANN, .seq = seq, .ts_ms = ts_ms};
    enum yk_drop drop = seq > highest                           ? YK_DROP_NONE
                        : seq == highest && ts_ms == highest_ms ? YK_DROP_DUP
                                                                : YK_DROP_STALE;

    if (drop == YK_DROP_NONE) {
        highest = seq;
        highest_ms = ts_ms;
    }
    is_reported |= yk_source_note(&source, &frame, drop, from, now);
}

static int64_t clock_ms(void)
{
    return (int64_t)(now / YK_MS);
}

static void expect_two(struct yk_address one, struct yk_address other)
{
    ck_assert(source.is_two && is_reported);
    ck_assert_int_eq(source.address.ip[3] + source.other.ip[3], one.ip[3] + other.ip[3]);
    ck_assert_int_ne(source.address.ip[3], source.other.ip[3]);
}

START_TEST(who_started_first_counts_below_the_other_and_is_found)
{
    start();
    for (uint64_t i = 1; i <= 3; i++) {
        come(1000 + i, clock_ms(), home);
        now += YK_SECOND;
        ck_assert(!is_reported); /* one frame is not enough */
        come(i, clock_ms(), away);
        now += YK_SECOND;
        if (i == 2) {
            break;
        }
    }
    expect_two(home, away);
}
END_TEST

START_TEST(two_that_were_started_in_the_same_second_share_numbers_and_are_found)
{
    start();
    for (uint64_t i = 1; i <= 4; i++) {
        come(i, clock_ms(), home);
        now += YK_SECOND;
        come(i, clock_ms(), away);
        now += YK_SECOND;
    }
    expect_two(home, away);
}
END_TEST

START_TEST(one_whose_clock_is_behind_is_found_when_it_is_past_the_first_of_the_other)
{
    start();
    for (uint64_t i = 1; i <= 40; i++) {
        come(1000 + i, clock_ms(), home);
        now += YK_SECOND;
        come(i, clock_ms() - 60000, away);
        now += YK_SECOND;
    }
    expect_two(home, away);
}
END_TEST

START_TEST(two_senders_are_one_again_when_nothing_proved_them_for_a_minute)
{
    start();
    for (uint64_t i = 1; i <= 3; i++) {
        come(1000 + i, clock_ms(), home);
        come(i, clock_ms() + 1, away);
        now += 2 * YK_SECOND;
    }
    expect_two(home, away);
    now += YK_SOURCE_MEMORY;
    come(2000, clock_ms(), home);
    ck_assert(!source.is_two);
}
END_TEST

/* Every frame is repeated from another address, at once and again later. A third of all is lost,
 * and the sender's clock is set back. */
START_TEST(copies_are_never_a_second_sender)
{
    int64_t stamps[SENT_MAX + 1];

    for (unsigned seed = 1; seed <= 500; seed++) {
        int64_t ahead_ms = 30000;

        srand(seed);
        start();
        for (uint64_t seq = 1; seq <= SENT_MAX; seq++) {
            uint64_t old = seq - (uint64_t)rand() % seq;

            ahead_ms = seq == SENT_MAX / 2 ? 0 : ahead_ms;
            stamps[seq] = clock_ms() + ahead_ms;
            if (rand() % 3 > 0 || seq == SENT_MAX / 2 - 1) {
                come(seq, stamps[seq], home);
            }
            if (rand() % 3 > 0) {
                come(seq, stamps[seq], away);
            }
            if (rand() % 3 > 0) {
                come(old, stamps[old], away);
            }
            now += 2 * YK_SECOND;
        }
        ck_assert_msg(!is_reported, "seed %u", seed);
    }
}
END_TEST

START_TEST(a_restart_elsewhere_under_a_clock_that_was_lost_is_one_sender)
{
    start();
    come(10, clock_ms(), home);
    for (uint64_t i = 0; i < 10; i++) {
        now += 2 * YK_SECOND;
        come(5000 + i, (int64_t)i, away);
        come(10, 100000, home); /* somebody repeats an old frame */
    }
    ck_assert(!is_reported);
    ck_assert_int_eq(source.address.ip[3], away.ip[3]);
}
END_TEST

START_TEST(address_is_of_who_sends_first_and_moves_with_the_sender)
{
    start();
    come(1, 1, home);
    come(1, 1, away);
    come(2, 2, away); /* the original was lost */
    ck_assert_int_eq(source.address.ip[3], home.ip[3]);
    now += YK_SOURCE_HOLD;
    come(3, 3, away);
    ck_assert_int_eq(source.address.ip[3], away.ip[3]);
    come(4, 4, home);
    come(4, 4, away); /* so this one is only repeated */
    ck_assert_int_eq(source.address.ip[3], home.ip[3]);
    now += YK_SOURCE_HOLD;
    come(5, 5, third);
    ck_assert_int_eq(source.address.ip[3], third.ip[3]);
    ck_assert(!is_reported);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        who_started_first_counts_below_the_other_and_is_found,
        two_that_were_started_in_the_same_second_share_numbers_and_are_found,
        one_whose_clock_is_behind_is_found_when_it_is_past_the_first_of_the_other,
        two_senders_are_one_again_when_nothing_proved_them_for_a_minute,
        copies_are_never_a_second_sender,
        a_restart_elsewhere_under_a_clock_that_was_lost_is_one_sender,
        address_is_of_who_sends_first_and_moves_with_the_sender,
        NULL,
    };

    return suite_main("source", tests);
}
