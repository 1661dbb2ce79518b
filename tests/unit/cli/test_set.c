/* The arguments of `yoke set`, and when its request for one node ends. */
#include "cli/message_text.h"
#include "cli/set_request.h"
#include "cli/set_words.h"
#include "lib/suite.h"

#define VOLUME YK_SETTING_BIT(YK_SETTING_VOLUME)
#define POWER YK_SETTING_BIT(YK_SETTING_POWER)
#define NOW_MS 1796000000000

/* The settings as text, or the error. */
static const char *read_words(const char *first, const char *second, const char *third)
{
    static struct yk_set_words read;
    static struct yk_refusal why;
    const char *words[] = {first, second, third};

    if (!yk_set_words_read(&read, words, third != NULL ? 3 : 2, &why)) {
        ck_assert_int_eq(why.exit, YK_EXIT_USAGE);
        return why.text;
    }
    return yk_settings_format(&read.values, read.keys, why.text, sizeof why.text);
}

START_TEST(common_spellings_are_accepted)
{
    ck_assert_str_eq(read_words("tv", "Volume=40%", "MUTE=True"), "mute=on volume=40");
    ck_assert_str_eq(read_words("tv", "power=Standby", "rotate="), "power=off rotate=");
    ck_assert_str_eq(read_words("a=b", "name= Bar = 1 ", NULL), "name=Bar = 1");
    ck_assert_str_eq(read_words("power", "tv", NULL), "");
}
END_TEST

START_TEST(errors_have_the_argument_and_the_remedy)
{
    static const char *const cases[][4] = {
        {"tv", "volume=101", NULL, "volume=101: invalid value; use a whole number from 0 to 100"},
        {"tv", "volume=+5", NULL, "volume=+5: invalid value"},
        {"tv", "volume=%", NULL, "volume=%: invalid value"},
        {"tv", "volume=0000000000000009x", NULL, "invalid value"},
        {"tv", "rotate=45", NULL, "use 0, 90, 180 or 270"},
        {"tv", "bezel=12", NULL, "bezel=12: invalid value"},
        {"tv", "tile=", NULL, "use yoke pair with --wall"},
        {"tv", "volme=4", NULL, "volme=4: unknown setting; did you mean volume?"},
        {"tv", "input=4", NULL,
         "use one of bezel, captions, fallback, message, mode, mute, name, power, rotate, "
         "tv_channel, volume"},
        {"sat", "tv_channel=ESPN", NULL, "use a channel number such as 206, 5.1 or 5-1"},
        {"tv", "mute=on", "mute=off", "mute=off: mute is given twice"},
        {"tv", "volume", "40", "write a setting as volume=VALUE"},
        {"power=off", "tv", NULL, "the screens come first"},
        {"tv", "name=Front", "door", "door: expected KEY=VALUE"},
        {"tv", "name= ", NULL, "no visible characters"},
        {"tv", "name=a\tb", NULL, "without control characters"},
        {"tv", "message=a\nb", NULL, "message: the text has a line break"},
        {"tv", "message=a", "for=10", "for=10: invalid value; use a duration"},
        {"tv", "message=a", "style=big", "style=big: invalid value; use banner or full"},
        {"tv", "message=", "until=23:00", "until=23:00: applies to a message; add message=TEXT"},
        {"tv", "for=1m", "FOR=2m", "FOR=2m: for is given twice"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *text = read_words(cases[i][0], cases[i][1], cases[i][2]);

        ck_assert_msg(strstr(text, cases[i][3]) != NULL, "%s", text);
    }
}
END_TEST

/* The seconds from `now_s` to the end of a message until this time of day. */
static int64_t seconds_until(const char *time, int64_t now_s)
{
    const char *const words[] = {"tv", "message= a=b ", "STYLE=Full", time, "for=1m"};
    struct yk_set_words read;
    struct yk_refusal why;

    ck_assert(!yk_set_words_read(&read, words, 5, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "a message has one end"));
    ck_assert(yk_set_words_read(&read, words, 4, &why));
    ck_assert_str_eq(read.message.message.text, "a=b");
    ck_assert_int_eq(read.message.message.style, YK_MESSAGE_FULL);
    return yk_message_here(&read.message, now_s * 1000).end - now_s;
}

START_TEST(a_message_ends_when_the_local_clock_next_shows_its_time)
{
    const int64_t spring = 1806195600, autumn = 1824944400; /* when the clocks change in 2027 */

    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    ck_assert_int_eq(seconds_until("until=1:30", spring - 3590), 1790);
    ck_assert_int_eq(seconds_until("until=02:30", spring - 3600), 3600); /* skipped */
    ck_assert_int_eq(seconds_until("until=01:00", spring - 3600), 23 * 3600);
    ck_assert_int_eq(seconds_until("until=02:30", autumn - 3600), 1800);
    ck_assert_int_eq(seconds_until("until=02:30", autumn - 600), 2400);
    ck_assert_int_eq(seconds_until("until=24:00", autumn - 3600), 23 * 3600);
}
END_TEST

static struct yk_peer peer;
static struct yk_set_request request;

/* Requests power=off volume=40 at 1 s, and sends the first copy. */
static bool start(enum yk_presence presence, yk_setting_set can)
{
    const struct yk_settings values = {
        .has_value = VOLUME | POWER, .volume = 40, .power = YK_POWER_OFF};

    peer.presence = presence;
    peer.traits.can = can;
    yk_set_request_start(&request, &peer.entry.id, &peer, &values, VOLUME | POWER, NOW_MS);
    request.offline_until = YK_SECOND + YK_SET_OFFLINE_TIME;
    request.until = 6 * YK_SECOND;
    return yk_set_request_step(&request, &peer, YK_SECOND);
}

/* Steps until there is an outcome, and returns the time. */
static yk_time finish(const struct yk_peer *known)
{
    yk_time now = 0;

    while (yk_set_request_deadline(&request) != YK_TIME_NEVER) {
        now = yk_set_request_deadline(&request);
        yk_set_request_step(&request, known, now);
    }
    return now;
}

START_TEST(only_the_announcement_of_every_key_confirms)
{
    peer.settings.stamps[YK_SETTING_POWER] = 2 * NOW_MS; /* from a clock that was ahead */
    ck_assert(start(YK_PRESENCE_LIVE, VOLUME | POWER));
    ck_assert_uint_eq(request.settings.stamps[YK_SETTING_POWER], 2 * NOW_MS + 1);
    yk_peer_set_settings(&peer, &request.settings);
    peer.settings.stamps[YK_SETTING_POWER]--;
    ck_assert(yk_set_request_step(&request, &peer, 2 * YK_SECOND));
    yk_peer_set_settings(&peer, &request.settings);
    peer.settings.stamps[YK_SETTING_VOLUME]++; /* somebody else wanted the same */
    ck_assert(!yk_set_request_step(&request, &peer, 3 * YK_SECOND));
    ck_assert_int_eq(request.outcome, YK_SET_SAVED);
}
END_TEST

START_TEST(a_saved_request_waits_for_the_device_until_its_timeout)
{
    for (int responds = 0; responds <= 1; responds++) {
        ck_assert(start(YK_PRESENCE_LIVE, VOLUME | POWER));
        yk_peer_set_settings(&peer, &request.settings);
        peer.traits.is_applying = true;
        peer.faults = YK_FAULTS(YK_FAULT_DISPLAY_NOT_SWITCHED);
        ck_assert(!yk_set_request_step(&request, &peer, 2 * YK_SECOND));
        ck_assert_int_eq(request.outcome, YK_SET_RUNNING);
        peer.traits.is_applying = !responds;
        ck_assert((finish(&peer) < request.until) == responds);
        ck_assert_int_eq(request.outcome, YK_SET_SAVED);
        ck_assert_int_eq(request.fault, responds ? YK_FAULT_DISPLAY_NOT_SWITCHED : YK_FAULT_NONE);
    }
}
END_TEST

START_TEST(a_newer_different_value_supersedes)
{
    start(YK_PRESENCE_LIVE, VOLUME | POWER);
    yk_peer_set_settings(&peer, &request.settings);
    peer.settings.stamps[YK_SETTING_VOLUME]++;
    peer.settings.volume = 10;
    finish(&peer);
    ck_assert(request.outcome == YK_SET_SUPERSEDED && request.superseded == VOLUME);
}
END_TEST

START_TEST(unsupported_keys_are_never_sent)
{
    ck_assert(start(YK_PRESENCE_LIVE, POWER));
    ck_assert(yk_settings_written(&request.settings) == POWER && request.unsupported == VOLUME);
    ck_assert(!start(YK_PRESENCE_LIVE, YK_SETTING_BIT(YK_SETTING_NAME)));
    ck_assert_int_eq(request.outcome, YK_SET_UNSUPPORTED);
    ck_assert(!start(YK_PRESENCE_LIVE, 0));
    ck_assert_int_eq(request.outcome, YK_SET_UPGRADE);
}
END_TEST

START_TEST(each_kind_of_silence_has_its_outcome)
{
    ck_assert(start(YK_PRESENCE_LOST, VOLUME | POWER));
    ck_assert(finish(&peer) < 2 * YK_SECOND && request.outcome == YK_SET_WAITING);
    start(YK_PRESENCE_LIVE, VOLUME | POWER);
    ck_assert(finish(NULL) < 2 * YK_SECOND && request.outcome == YK_SET_WAITING);
    start(YK_PRESENCE_LIVE, VOLUME | POWER);
    ck_assert(finish(&peer) >= request.until && request.outcome == YK_SET_UNANSWERED);
    peer.faults = YK_FAULTS(YK_FAULT_SETTINGS_NOT_SAVED);
    start(YK_PRESENCE_LIVE, VOLUME | POWER);
    finish(&peer);
    ck_assert_int_eq(request.outcome, YK_SET_NOT_SAVED);
}
END_TEST

START_TEST(a_tv_channel_waits_for_the_result_of_its_own_stamp)
{
    static const struct {
        int newer_by;
        enum yk_tune_result result;
        enum yk_set_outcome outcome;
    } cases[] = {{-1, YK_TUNE_DONE, YK_SET_UNANSWERED},
                 {0, YK_TUNE_TUNING, YK_SET_UNANSWERED},
                 {0, YK_TUNE_DONE, YK_SET_SAVED},
                 {0, YK_TUNE_BUSY, YK_SET_NOT_TUNED},
                 {1, YK_TUNE_DONE, YK_SET_SUPERSEDED}};
    const struct yk_settings values = {.has_value = YK_SOURCE_SETTINGS, .tv_channel = {"206"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        start(YK_PRESENCE_LIVE, YK_SOURCE_SETTINGS);
        yk_set_request_start(&request, &peer.entry.id, &peer, &values, YK_SOURCE_SETTINGS, NOW_MS);
        request.until = 30 * YK_SECOND;
        yk_peer_set_settings(&peer, &request.settings);
        peer.traits.tuned.stamp =
            request.settings.stamps[YK_SETTING_TV_CHANNEL] + (uint64_t)cases[i].newer_by;
        peer.traits.tuned.result = cases[i].result;
        ck_assert((finish(&peer) >= request.until) == (cases[i].outcome == YK_SET_UNANSWERED));
        ck_assert_int_eq(request.outcome, cases[i].outcome);
    }
    request.outcome = YK_SET_RUNNING;
    peer.traits.tuned.stamp = 0;
    peer.presence = YK_PRESENCE_LOST;
    ck_assert(finish(&peer) < request.until && request.outcome == YK_SET_UNANSWERED);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        common_spellings_are_accepted,
        errors_have_the_argument_and_the_remedy,
        a_message_ends_when_the_local_clock_next_shows_its_time,
        only_the_announcement_of_every_key_confirms,
        a_saved_request_waits_for_the_device_until_its_timeout,
        a_newer_different_value_supersedes,
        unsupported_keys_are_never_sent,
        each_kind_of_silence_has_its_outcome,
        a_tv_channel_waits_for_the_result_of_its_own_stamp,
        NULL,
    };

    return suite_main("set", tests);
}
