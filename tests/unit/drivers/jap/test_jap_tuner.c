/* Tests the tuner's requests and reports. Each history is a table of events and their expected
 * results. */
#include <stdio.h>
#include <string.h>

#include "drivers/jap/tuner.h"
#include "lib/suite.h"

#define HOST "10.0.5.20"
#define PARK 9999

enum happens {
    TUNE = 1, /* attach: `value` is the channel */
    UNPAIR,
    LEAVE,
    DEVICE,    /* answer: it is the node's own device */
    WRONG,     /* it is another */
    UNDECIDED, /* it may be a spare */
    NO_INPUT,  /* the same from an encoder without a signal */
    CHANNEL,   /* answer: the device is on channel `value` */
    OK,        /* answer: the command succeeded */
    REFUSED,
    SPOILT,
    UNSENT,
    LATER,     /* `value` seconds pass */
    SUSPENDED, /* the same, and the next event comes before any request */
    WAIT       /* until the tuner's next request, which takes at least `value` ms */
};

enum follows { NOTHING = 0, ASKS_DEVICE, ASKS_CHANNEL, SETS };

/* An event, and the expected request (with its channel) and report (0: none). */
struct row {
    enum happens what;
    unsigned value;
    enum follows next;
    unsigned channel;
    enum yk_report status;
    const char *detail; /* a part of it; NULL: any */
};

static struct yk_jap_tuner tuner;
static yk_time now;
static enum yk_jap_ask asked;
static enum yk_fault input;

static const char *name_of(enum yk_jap_ask ask)
{
    static const char *const names[] = {
        [YK_JAP_ASK_DEVICE] = "device", [YK_JAP_ASK_CHANNEL] = "channel", [YK_JAP_ASK_SET] = "set"};

    return names[ask];
}

static void tune(unsigned channel)
{
    struct yk_jap_media media = {
        .channel = (uint16_t)channel,
        .audio_channel = (uint16_t)channel,
        .group = {239, 92, (uint8_t)(channel / 100), (uint8_t)(channel % 100)}};

    snprintf(media.text, sizeof media.text, "channel %u (239.92.%u.%u)", channel, channel / 100,
             channel % 100);
    yk_jap_tuner_tune(&tuner, &media, now);
}

static void give(enum yk_jap_fate fate, unsigned channel, const char *reason)
{
    struct yk_jap_answer answer = {.ask = asked, .fate = fate, .channel = (uint16_t)channel};

    answer.device.input = input;
    snprintf(answer.device.model, sizeof answer.device.model, "\"3G\"");
    snprintf(answer.device.status, sizeof answer.device.status, "\"Fine\"");
    snprintf(answer.reason, sizeof answer.reason, "%s", reason);
    now += 50 * YK_MS; /* an answer takes some time */
    yk_jap_tuner_answer(&tuner, &answer, now);
}

static void happen(size_t number, const struct row *row)
{
    switch (row->what) {
    case TUNE:
        tune(row->value);
        break;
    case UNPAIR:
        yk_jap_tuner_park(&tuner, PARK, now);
        break;
    case LEAVE:
        yk_jap_tuner_leave(&tuner, now);
        break;
    case DEVICE:
    case NO_INPUT:
        input = row->what == NO_INPUT ? YK_FAULT_NO_SIGNAL : YK_FAULT_NONE;
        ck_assert_int_eq(asked, YK_JAP_ASK_DEVICE);
        give(YK_JAP_ANSWERED, 0, "");
        break;
    case WRONG:
        yk_jap_tuner_reject(&tuner, "is another", now);
        break;
    case UNDECIDED:
        yk_jap_tuner_postpone(&tuner, now);
        break;
    case CHANNEL:
        ck_assert_int_eq(asked, YK_JAP_ASK_CHANNEL);
        give(YK_JAP_ANSWERED, row->value, "");
        break;
    case OK:
        ck_assert_int_eq(asked, YK_JAP_ASK_SET);
        give(YK_JAP_ANSWERED, 0, "");
        break;
    case REFUSED:
        give(YK_JAP_REFUSED, 0, "says no");
        break;
    case SPOILT:
        give(YK_JAP_INVALID, 0, "says nothing");
        break;
    case UNSENT:
        give(YK_JAP_UNSENT, 0, "is away");
        break;
    case LATER:
    case SUSPENDED:
        now += row->value * YK_SECOND;
        break;
    case WAIT:
        ck_assert_msg(yk_jap_tuner_deadline(&tuner) != YK_TIME_NEVER, "row %zu: waits for nothing",
                      number);
        ck_assert_msg(yk_jap_tuner_deadline(&tuner) >= now + row->value * YK_MS,
                      "row %zu: asks already after %llu ms", number,
                      (unsigned long long)((yk_jap_tuner_deadline(&tuner) - now) / YK_MS));
        now = yk_jap_tuner_deadline(&tuner);
        break;
    }
}

static void check_next(size_t number, const struct row *row)
{
    static const enum yk_jap_ask asks[] = {[ASKS_DEVICE] = YK_JAP_ASK_DEVICE,
                                           [ASKS_CHANNEL] = YK_JAP_ASK_CHANNEL,
                                           [SETS] = YK_JAP_ASK_SET};
    uint16_t channel;
    bool next = yk_jap_tuner_next(&tuner, now, &asked, &channel);

    ck_assert_msg(next == (row->next != NOTHING), "row %zu: asks %s", number,
                  next ? name_of(asked) : "nothing");
    if (next) {
        ck_assert_msg(asked == asks[row->next], "row %zu: asks %s", number, name_of(asked));
        ck_assert_msg(row->next != SETS || channel == row->channel, "row %zu: sets %u", number,
                      channel);
        /* One request at a time. */
        ck_assert(!yk_jap_tuner_next(&tuner, now + YK_HOUR, &asked, &channel));
        asked = asks[row->next];
    }
}

static void check_report(size_t number, const struct row *row)
{
    ck_assert_msg(tuner.event_log == (row->status != 0), "row %zu: reports %d: %s", number,
                  tuner.event_log ? (int)tuner.status : 0, tuner.detail);
    if (tuner.event_log) {
        ck_assert_msg(tuner.status == row->status, "row %zu: reports %d: %s", number,
                      (int)tuner.status, tuner.detail);
    }
    if (row->detail != NULL) {
        ck_assert_msg(strstr(tuner.detail, row->detail) != NULL, "row %zu: no \"%s\" in: %s",
                      number, row->detail, tuner.detail);
    }
    tuner.event_log = false;
}

static void run(const struct row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        happen(i, &rows[i]);
        if (rows[i].what != SUSPENDED) {
            check_next(i, &rows[i]);
        }
        check_report(i, &rows[i]);
    }
}

static void start(enum yk_role role)
{
    now = 1000 * YK_SECOND;
    yk_jap_tuner_init(&tuner, role, HOST, YK_JAP_MODE_AUTO, 4711);
}

#define PENDING YK_REPORT_PENDING
#define ACTIVE YK_REPORT_ACTIVE
#define IDLE YK_REPORT_IDLE
#define ERROR YK_REPORT_ERROR
#define READ_BACK "channel 7 (239.92.0.7), verified"
#define THEN(...)                                       \
    do {                                                \
        static const struct row rows[] = {__VA_ARGS__}; \
        run(rows, sizeof rows / sizeof *rows);          \
    } while (0)
#define HISTORY(role, ...) \
    do {                   \
        start(role);       \
        THEN(__VA_ARGS__); \
    } while (0)
#define CONSUMER(...) HISTORY(YK_ROLE_CONSUMER, __VA_ARGS__)
#define PRODUCER(...) HISTORY(YK_ROLE_PRODUCER, __VA_ARGS__)
/* From channel 3 to channel 7. */
#define TUNED                                                                  \
    {TUNE, 7, ASKS_DEVICE, 0, PENDING, HOST ": requested channel 7"},          \
        {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, SETS, 7, 0, NULL}, \
        {OK, 0, ASKS_CHANNEL, 0, 0, NULL},                                     \
    {                                                                          \
        CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK                              \
    }

/* An encoder on channel 7. */
#define SENDING                                                                      \
    {TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, \
    {                                                                                \
        CHANNEL, 7, NOTHING, 0, ACTIVE, "status \"Fine\""                            \
    }

/* Answers the requests of a decoder on channel 7 for `seconds`, and returns their number. */
static unsigned watch_decoder(unsigned seconds, enum yk_fault video)
{
    yk_time until = now + seconds * YK_SECOND;
    unsigned requests = 0;
    uint16_t channel;

    input = video;
    for (; yk_jap_tuner_deadline(&tuner) < until; requests++) {
        now = yk_jap_tuner_deadline(&tuner);
        ck_assert(yk_jap_tuner_next(&tuner, now, &asked, &channel));
        ck_assert_int_ne(asked, YK_JAP_ASK_SET);
        give(YK_JAP_ANSWERED, 7, "");
    }
    return requests;
}

START_TEST(only_what_is_read_back_is_active)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(a_device_that_is_there_already_is_not_commanded)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK}, {TUNE, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(channel_zero_is_a_channel)
{
    CONSUMER({TUNE, 0, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, SETS, 0, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 0, NOTHING, 0, ACTIVE, "channel 0 (239.92.0.0), verified"});
}
END_TEST

START_TEST(a_read_back_may_lag)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, NOTHING, 0, 0, NULL}, {WAIT, 500, ASKS_CHANNEL, 0, 0, NULL},
             {SPOILT, 0, NOTHING, 0, 0, NULL}, {WAIT, 500, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(a_lost_answer_is_read_back_before_anything_else)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {SPOILT, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

/* Rows until the time for settling has passed: ten reads, and the last one. */
static void never_settles(unsigned channel, const char *detail)
{
    struct row wait = {WAIT, 500, ASKS_CHANNEL, 0, 0, NULL};
    struct row there = {CHANNEL, channel, NOTHING, 0, 0, NULL};
    struct row over = {CHANNEL, channel, NOTHING, 0, ERROR, detail};
    unsigned reads = 0;

    for (; now + 50 * YK_MS < tuner.settled; reads++) {
        run(&there, 1);
        run(&wait, 1);
    }
    run(&over, 1);
    ck_assert_uint_ge(reads, 5);
}

START_TEST(an_ok_that_moves_nothing_is_an_error_with_both_channels)
{
    start(YK_ROLE_CONSUMER);
    yk_jap_tuner_init(&tuner, YK_ROLE_CONSUMER, HOST, YK_JAP_UNIFIED, 4711);
    THEN({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
         {CHANNEL, 3, SETS, 7, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL});
    never_settles(3, HOST ": is on channel 3, not channel 7 (239.92.0.7), although it returned OK");
}
END_TEST

START_TEST(a_lost_answer_that_moved_nothing_keeps_its_reason)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {SPOILT, 0, ASKS_CHANNEL, 0, 0, NULL});
    never_settles(3,
                  "is on channel 3, not channel 7 (239.92.0.7); switching failed: it says nothing");
}
END_TEST

START_TEST(a_refused_command_is_read_back_once)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {REFUSED, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, NOTHING, 0, ERROR, "switching failed: it says no"},
             /* Not switched again without a new attempt. */
             {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, NOTHING, 0, 0, NULL},
             {TUNE, 7, ASKS_CHANNEL, 0, PENDING, NULL}, {CHANNEL, 3, SETS, 7, 0, NULL});
}
END_TEST

START_TEST(a_command_that_was_not_sent_is_not_read_back)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {UNSENT, 0, NOTHING, 0, ERROR, HOST ": is away"});
}
END_TEST

START_TEST(who_comes_back_is_asked_what_it_is_and_tuned_without_being_asked_for)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {UNSENT, 0, NOTHING, 0, ERROR, HOST ": is away"},
             {TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {SPOILT, 0, NOTHING, 0, ERROR, "nothing"},
             {WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 0, SETS, 7, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(a_channel_that_others_change_is_set_again_when_asked_for_and_later_each_time)
{
    static const struct row again[] = {
        {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
        {CHANNEL, 5, NOTHING, 0, PENDING, "changed from channel 7"},
        {TUNE, 7, ASKS_CHANNEL, 0, PENDING, "changed from channel 7"}};
    static const struct row held[] = {{CHANNEL, 5, NOTHING, 0, 0, NULL},
                                      {WAIT, 0, SETS, 7, 0, NULL},
                                      {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
                                      {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK}};
    static const unsigned waits_ms[] = {1000, 2000, 4000, 8000, 16000, 30000, 30000};
    char times[32];

    CONSUMER(TUNED);
    for (size_t i = 0; i < sizeof waits_ms / sizeof *waits_ms; i++) {
        yk_time drifted;

        run(again, 2);
        drifted = now;
        snprintf(times, sizeof times, "%zu times", i + 1);
        ck_assert_msg(i == 0 || strstr(tuner.detail, times) != NULL, "%s", tuner.detail);
        run(&again[2], 1);
        run(held, 2);
        ck_assert_uint_eq(now, drifted + waits_ms[i] * YK_MS);
        run(&held[2], 2);
    }
}
END_TEST

START_TEST(another_channel_is_not_held_back_by_a_fight_over_the_last)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 5, NOTHING, 0, PENDING, "changed from channel 7"},
             {TUNE, 8, ASKS_CHANNEL, 0, PENDING, NULL}, {CHANNEL, 5, SETS, 8, 0, NULL},
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 8, NOTHING, 0, ACTIVE, NULL},
             {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 5, NOTHING, 0, PENDING,
              "changed from channel 8 (239.92.0.8) to channel 5; switching"});
}
END_TEST

START_TEST(who_was_away_once_is_not_commanded_by_a_poll_for_ever)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {UNSENT, 0, NOTHING, 0, ERROR, "is away"},
             {WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK}, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 5, NOTHING, 0, PENDING, NULL}, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 5, NOTHING, 0, 0, NULL});
}
END_TEST

START_TEST(a_lost_command_that_was_read_back_is_forgotten)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {SPOILT, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK}, {LEAVE, 0, NOTHING, 0, IDLE, ""},
             {TUNE, 7, ASKS_CHANNEL, 0, PENDING, NULL}, {CHANNEL, 7, NOTHING, 0, ACTIVE, NULL});
}
END_TEST

START_TEST(a_channel_that_held_for_a_minute_was_not_fought_over)
{
    static const struct row left[] = {{WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
                                      {CHANNEL, 5, NOTHING, 0, PENDING, "switching it back"}};
    static const struct row back[] = {{WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
                                      {CHANNEL, 7, NOTHING, 0, ACTIVE, NULL}};

    CONSUMER(TUNED);
    for (int i = 0; i < 3; i++) {
        watch_decoder(70, YK_FAULT_NONE);
        while (tuner.channel_polls == 0) {
            watch_decoder(7, YK_FAULT_NONE);
        }
        tuner.event_log = false;
        run(left, 2);
        run(back, 2);
    }
}
END_TEST

START_TEST(parking_says_nothing_before_it_is_read_back)
{
    CONSUMER(TUNED, {UNPAIR, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 7, SETS, PARK, 0, NULL},
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 7, NOTHING, 0, 0, NULL},
             {WAIT, 500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, PARK, NOTHING, 0, IDLE, ""});
    /* During the pause before it is parked again, a detach is answered at once. */
    THEN({WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 5, NOTHING, 0, ERROR, "to channel 5"},
         {UNPAIR, 0, ASKS_CHANNEL, 0, ERROR, "to channel 5"}, {CHANNEL, 5, NOTHING, 0, 0, NULL},
         {WAIT, 950, SETS, PARK, 0, NULL});
}
END_TEST

START_TEST(parking_that_is_not_confirmed_is_an_error_and_is_never_given_up)
{
    CONSUMER(TUNED, {UNPAIR, 0, ASKS_CHANNEL, 0, 0, NULL}, {UNSENT, 0, NOTHING, 0, ERROR, "away"},
             {UNPAIR, 0, ASKS_DEVICE, 0, 0, NULL}, {SPOILT, 0, NOTHING, 0, ERROR, "nothing"},
             {WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, SETS, PARK, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, PARK, NOTHING, 0, IDLE, ""});
}
END_TEST

START_TEST(a_device_that_is_parked_already_is_done)
{
    CONSUMER({UNPAIR, 0, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, PARK, NOTHING, 0, IDLE, ""});
}
END_TEST

START_TEST(after_a_lost_command_being_there_is_no_proof_of_staying_there)
{
    CONSUMER({UNPAIR, 0, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, PARK, NOTHING, 0, IDLE, ""}, {TUNE, 7, ASKS_CHANNEL, 0, PENDING, NULL},
             {CHANNEL, PARK, SETS, 7, 0, NULL},
             {UNPAIR, 0, NOTHING, 0, 0, NULL}, /* while the command is in progress */
             {SPOILT, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, PARK, SETS, PARK, 0, NULL}, /* it may still execute the lost command */
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, PARK, NOTHING, 0, IDLE, ""});
}
END_TEST

START_TEST(a_lost_command_is_not_forgotten_over_one_that_was_never_sent)
{
    CONSUMER({UNPAIR, 0, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, PARK, NOTHING, 0, IDLE, ""}, {TUNE, 7, ASKS_CHANNEL, 0, PENDING, NULL},
             {CHANNEL, PARK, SETS, 7, 0, NULL}, {UNPAIR, 0, NOTHING, 0, 0, NULL},
             {SPOILT, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, PARK, SETS, PARK, 0, NULL},
             {UNSENT, 0, NOTHING, 0, ERROR, "is away"}, {UNPAIR, 0, ASKS_DEVICE, 0, 0, NULL},
             {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, PARK, SETS, PARK, 0, NULL},
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, PARK, NOTHING, 0, IDLE, ""});
}
END_TEST

START_TEST(another_wish_waits_for_the_question_under_way)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {LEAVE, 0, NOTHING, 0, IDLE, NULL},
             {TUNE, 8, NOTHING, 0, PENDING, "channel 8"}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, SETS, 8, 0, NULL}, {OK, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 8, NOTHING, 0, ACTIVE, "channel 8 (239.92.0.8), verified"});
}
END_TEST

START_TEST(a_device_that_is_left_is_not_commanded_or_reported)
{
    PRODUCER(SENDING, {LEAVE, 0, NOTHING, 0, IDLE, ""});
    ck_assert_uint_eq(yk_jap_tuner_deadline(&tuner), YK_TIME_NEVER);
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {LEAVE, 0, NOTHING, 0, IDLE, ""},
             {UNSENT, 0, NOTHING, 0, 0, ""});
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {LEAVE, 0, NOTHING, 0, IDLE, ""},
             {UNSENT, 0, NOTHING, 0, 0, ""});
}
END_TEST

START_TEST(who_was_not_heard_for_a_minute_is_asked_again_what_it_is)
{
    CONSUMER(TUNED, {LEAVE, 0, NOTHING, 0, IDLE, ""}, {SUSPENDED, 50, NOTHING, 0, 0, NULL},
             {TUNE, 8, ASKS_CHANNEL, 0, PENDING, NULL}, {CHANNEL, 7, SETS, 8, 0, NULL},
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 8, NOTHING, 0, ACTIVE, NULL},
             {LEAVE, 0, NOTHING, 0, IDLE, ""}, {SUSPENDED, 61, NOTHING, 0, 0, NULL},
             {TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL});
    /* A poll after a suspension: only a channel that was read makes it active. */
    CONSUMER(TUNED, {LATER, 70, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(contact_that_is_lost_while_it_is_left_is_lost_all_the_same)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL}, {LEAVE, 0, NOTHING, 0, IDLE, ""},
             {UNSENT, 0, NOTHING, 0, 0, NULL}, {TUNE, 8, ASKS_DEVICE, 0, PENDING, NULL});
}
END_TEST

START_TEST(the_same_wish_disturbs_nothing_that_is_under_way)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {TUNE, 7, NOTHING, 0, PENDING, NULL},
             {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, {TUNE, 7, NOTHING, 0, PENDING, NULL},
             {CHANNEL, 3, SETS, 7, 0, NULL}, {TUNE, 7, NOTHING, 0, PENDING, NULL},
             {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {TUNE, 7, NOTHING, 0, PENDING, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, READ_BACK});
}
END_TEST

START_TEST(a_wrong_device_is_reported_and_the_right_one_is_tuned_when_it_returns)
{
    CONSUMER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL},
             {WRONG, 0, NOTHING, 0, ERROR, HOST ": is another"});
    ck_assert_int_eq(tuner.fault, YK_FAULT_WRONG_DEVICE);
    THEN({WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
         {CHANNEL, 3, SETS, 7, 0, NULL});
    PRODUCER(SENDING, {WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {UNDECIDED, 0, NOTHING, 0, 0, NULL});
    ck_assert(!yk_jap_tuner_is_free(&tuner));
}
END_TEST

START_TEST(a_switch_that_the_check_prevented_is_sent_when_the_device_is_accepted)
{
    CONSUMER(TUNED, {TUNE, 8, ASKS_CHANNEL, 0, PENDING, NULL}, {CHANNEL, 7, SETS, 8, 0, NULL},
             {UNDECIDED, 0, NOTHING, 0, 0, NULL}, {WAIT, 2000, ASKS_DEVICE, 0, 0, NULL},
             {DEVICE, 0, SETS, 8, 0, NULL});
    asked = YK_JAP_ASK_DEVICE; /* the check gets no answer, twice */
    THEN({SPOILT, 0, NOTHING, 0, 0, NULL}, {WAIT, 500, ASKS_DEVICE, 0, 0, NULL},
         {DEVICE, 0, SETS, 8, 0, NULL});
    asked = YK_JAP_ASK_DEVICE;
    THEN({SPOILT, 0, NOTHING, 0, ERROR, "says nothing"});
}
END_TEST

START_TEST(a_device_that_is_on_the_new_channel_by_itself_is_checked_first)
{
    CONSUMER(TUNED, {TUNE, 8, ASKS_CHANNEL, 0, PENDING, NULL},
             {CHANNEL, 8, ASKS_DEVICE, 0, 0, NULL}, {WRONG, 0, NOTHING, 0, ERROR, "is another"});
}
END_TEST

START_TEST(an_idle_decoder_is_checked_at_every_third_poll)
{
    CONSUMER({LATER, 0, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, NOTHING, 0, 0, NULL},
             {WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, NOTHING, 0, 0, NULL},
             {WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, NOTHING, 0, 0, NULL},
             {WAIT, 7500, ASKS_DEVICE, 0, 0, NULL}, {WRONG, 0, NOTHING, 0, 0, NULL});
    ck_assert_int_eq(tuner.health, YK_FAULT_WRONG_DEVICE);
    ck_assert(!yk_jap_tuner_is_free(&tuner));
    THEN({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL});
}
END_TEST

START_TEST(a_producer_sets_nothing)
{
    PRODUCER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 9, NOTHING, 0, ERROR,
              "sends on channel 9, but channel 7 (239.92.0.7) is announced"},
             {WAIT, 3750, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, "encoder \"3G\", channel 7 (239.92.0.7), status"});
}
END_TEST

#define POLLS                               \
    {                                       \
        WAIT, 3750, ASKS_DEVICE, 0, 0, NULL \
    }
#define CONFIRMS                            \
    {                                       \
        WAIT, 2000, ASKS_DEVICE, 0, 0, NULL \
    }

START_TEST(each_poll_of_an_encoder_reads_its_status_and_every_third_its_channel)
{
    PRODUCER(SENDING, POLLS, {DEVICE, 0, NOTHING, 0, ACTIVE, NULL}, POLLS,
             {DEVICE, 0, NOTHING, 0, ACTIVE, NULL}, POLLS, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 9, NOTHING, 0, ERROR, "sends on"},
             /* A good status does not hide the wrong channel. */
             POLLS, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 9, NOTHING, 0, ERROR, "sends on"});
}
END_TEST

START_TEST(a_change_of_the_input_counts_when_it_is_read_twice)
{
    PRODUCER(SENDING, POLLS, {NO_INPUT, 0, NOTHING, 0, 0, NULL});
    ck_assert_uint_eq(yk_jap_tuner_deadline(&tuner), now + 2 * YK_SECOND);
    THEN(CONFIRMS, {NO_INPUT, 0, NOTHING, 0, ERROR, HOST ": has no input signal"});
    ck_assert_int_eq(tuner.fault, YK_FAULT_NO_SIGNAL);
    /* The core's retry costs no request. */
    THEN({TUNE, 7, NOTHING, 0, ERROR, "no input signal"}, POLLS,
         {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 7, NOTHING, 0, 0, NULL}, CONFIRMS,
         {DEVICE, 0, NOTHING, 0, ACTIVE, NULL});
}
END_TEST

START_TEST(a_decoder_without_video_is_a_fault_after_a_grace_time)
{
    CONSUMER(TUNED);
    watch_decoder(15, YK_FAULT_NO_SIGNAL);
    ck_assert_int_eq(tuner.status, ACTIVE);
    watch_decoder(20, YK_FAULT_NO_SIGNAL);
    tune(7); /* the core's retry */
    ck_assert_int_eq(tuner.status, PENDING);
    ck_assert_int_eq(tuner.fault, YK_FAULT_NO_STREAM);
    watch_decoder(7, YK_FAULT_NONE);
    ck_assert_int_eq(tuner.status, ACTIVE);
    ck_assert_uint_le(watch_decoder(5000, YK_FAULT_NONE), 1020); /* one for each poll */
    watch_decoder(60, YK_FAULT_NO_SIGNAL);
    ck_assert_int_eq(tuner.fault, YK_FAULT_NO_STREAM);
    THEN({TUNE, 8, ASKS_CHANNEL, 0, PENDING, "requested"}, {CHANNEL, 7, SETS, 8, 0, NULL},
         {OK, 0, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 8, NOTHING, 0, ACTIVE, NULL});
}
END_TEST

START_TEST(a_dropout_does_not_flap)
{
    PRODUCER(SENDING, POLLS, {NO_INPUT, 0, NOTHING, 0, 0, NULL}, CONFIRMS,
             {DEVICE, 0, NOTHING, 0, ACTIVE, NULL});
    PRODUCER({TUNE, 7, ASKS_DEVICE, 0, PENDING, NULL}, {NO_INPUT, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ERROR, "no input signal"}, POLLS,
             {DEVICE, 0, NOTHING, 0, 0, NULL}, CONFIRMS,
             {NO_INPUT, 0, NOTHING, 0, ERROR, "no input signal"});
}
END_TEST

START_TEST(one_slow_answer_is_not_offline_but_two_are)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL}, {SPOILT, 0, NOTHING, 0, 0, NULL},
             {WAIT, 500, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL},
             {CHANNEL, 7, NOTHING, 0, ACTIVE, NULL}, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL},
             {SPOILT, 0, NOTHING, 0, 0, NULL}, {WAIT, 500, ASKS_DEVICE, 0, 0, NULL},
             {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL}, {SPOILT, 0, NOTHING, 0, ERROR, "says nothing"});
    ck_assert_int_eq(tuner.health, YK_FAULT_DEVICE_OFFLINE);
}
END_TEST

START_TEST(a_decoder_that_was_never_paired_is_only_read)
{
    CONSUMER({LATER, 0, ASKS_DEVICE, 0, 0, NULL}, {DEVICE, 0, NOTHING, 0, 0, NULL},
             {WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, NOTHING, 0, 0, NULL},
             {WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {UNSENT, 0, NOTHING, 0, 0, NULL});
    ck_assert_int_eq(tuner.health, YK_FAULT_DEVICE_OFFLINE);
    ck_assert(!yk_jap_tuner_is_free(&tuner));
    THEN(POLLS, {DEVICE, 0, ASKS_CHANNEL, 0, 0, NULL});
    ck_assert_int_eq(tuner.health, YK_FAULT_DEVICE_OFFLINE);
    THEN({CHANNEL, 0, NOTHING, 0, 0, NULL});
    ck_assert_int_eq(tuner.health, YK_FAULT_NONE);
    ck_assert_int_eq(tuner.status, YK_REPORT_IDLE);
    ck_assert(yk_jap_tuner_is_free(&tuner));
}
END_TEST

START_TEST(a_switch_does_not_hide_that_the_device_is_offline)
{
    CONSUMER(TUNED, {WAIT, 3750, ASKS_CHANNEL, 0, 0, NULL}, {UNSENT, 0, NOTHING, 0, ERROR, "away"},
             {LEAVE, 0, NOTHING, 0, IDLE, ""}, {TUNE, 8, ASKS_DEVICE, 0, PENDING, NULL});
    ck_assert_int_eq(tuner.health, YK_FAULT_DEVICE_OFFLINE);
}
END_TEST

START_TEST(polls_are_spread_by_a_quarter)
{
    static const struct row poll[] = {{WAIT, 0, ASKS_CHANNEL, 0, 0, NULL},
                                      {CHANNEL, 7, NOTHING, 0, ACTIVE, NULL}};
    static const struct row status[] = {{WAIT, 0, ASKS_DEVICE, 0, 0, NULL},
                                        {DEVICE, 0, NOTHING, 0, 0, NULL}};
    yk_time least = YK_TIME_NEVER, most = 0;

    CONSUMER(TUNED);
    for (int i = 0; i < 1000; i++) {
        yk_time gap = yk_jap_tuner_deadline(&tuner) - now;

        least = gap < least ? gap : least;
        most = gap > most ? gap : most;
        run(i % YK_JAP_STATUS_EVERY == 1 ? status : poll, 2);
    }
    ck_assert_uint_ge(least, 3750 * YK_MS);
    ck_assert_uint_lt(least, 3800 * YK_MS);
    ck_assert_uint_le(most, 6250 * YK_MS);
    ck_assert_uint_gt(most, 6200 * YK_MS);
}
END_TEST

START_TEST(what_cannot_be_served_is_said_and_the_device_left_alone)
{
    CONSUMER(TUNED);
    yk_jap_tuner_refuse(&tuner, "media: no", now);
    ck_assert_int_eq(tuner.status, YK_REPORT_ERROR);
    ck_assert_str_eq(tuner.detail, "media: no");
    tuner.event_log = false;
    THEN({WAIT, 7500, ASKS_CHANNEL, 0, 0, NULL}, {CHANNEL, 3, NOTHING, 0, 0, "media: no"});
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_what_is_read_back_is_active,
        a_device_that_is_there_already_is_not_commanded,
        channel_zero_is_a_channel,
        a_read_back_may_lag,
        a_lost_answer_is_read_back_before_anything_else,
        an_ok_that_moves_nothing_is_an_error_with_both_channels,
        a_lost_answer_that_moved_nothing_keeps_its_reason,
        a_refused_command_is_read_back_once,
        a_command_that_was_not_sent_is_not_read_back,
        who_comes_back_is_asked_what_it_is_and_tuned_without_being_asked_for,
        a_channel_that_others_change_is_set_again_when_asked_for_and_later_each_time,
        another_channel_is_not_held_back_by_a_fight_over_the_last,
        who_was_away_once_is_not_commanded_by_a_poll_for_ever,
        a_lost_command_that_was_read_back_is_forgotten,
        a_channel_that_held_for_a_minute_was_not_fought_over,
        parking_says_nothing_before_it_is_read_back,
        parking_that_is_not_confirmed_is_an_error_and_is_never_given_up,
        a_device_that_is_parked_already_is_done,
        after_a_lost_command_being_there_is_no_proof_of_staying_there,
        a_lost_command_is_not_forgotten_over_one_that_was_never_sent,
        another_wish_waits_for_the_question_under_way,
        a_device_that_is_left_is_not_commanded_or_reported,
        who_was_not_heard_for_a_minute_is_asked_again_what_it_is,
        contact_that_is_lost_while_it_is_left_is_lost_all_the_same,
        the_same_wish_disturbs_nothing_that_is_under_way,
        a_wrong_device_is_reported_and_the_right_one_is_tuned_when_it_returns,
        a_switch_that_the_check_prevented_is_sent_when_the_device_is_accepted,
        a_device_that_is_on_the_new_channel_by_itself_is_checked_first,
        an_idle_decoder_is_checked_at_every_third_poll,
        a_producer_sets_nothing,
        each_poll_of_an_encoder_reads_its_status_and_every_third_its_channel,
        a_change_of_the_input_counts_when_it_is_read_twice,
        a_decoder_without_video_is_a_fault_after_a_grace_time,
        a_dropout_does_not_flap,
        one_slow_answer_is_not_offline_but_two_are,
        a_decoder_that_was_never_paired_is_only_read,
        a_switch_does_not_hide_that_the_device_is_offline,
        polls_are_spread_by_a_quarter,
        what_cannot_be_served_is_said_and_the_device_left_alone,
        NULL,
    };

    return suite_main("jap tuner", tests);
}
