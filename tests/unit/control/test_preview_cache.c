/* When control asks the preview service, and which pictures it keeps; and the configuration. */
#include "control/previews/preview_cache.h"

#include "control/core/model/values.h"
#include "control/previews/preview_config.h"
#include "lib/suite.h"

#define START (1000 * YK_SECOND)
#define AT(seconds) (START + (seconds) * YK_SECOND)

static struct yk_preview_cache cache = {.interval = 10 * YK_SECOND};

static struct yk_preview_entry *want(const char *id, uint32_t series, yk_time now)
{
    struct yk_id parsed = yk_id_from(id);

    return yk_preview_want(&cache, &parsed, series, now);
}

static uint32_t ask(struct yk_preview_entry *entry, yk_time now)
{
    ck_assert(yk_preview_is_due(entry, now));
    entry->asked_at = now;
    return entry->request = yk_preview_next_request(&cache);
}

/* `picture` NULL: there is no signal. */
static struct yk_preview_entry *answer(uint32_t request, const char *picture, yk_time now)
{
    const struct yk_preview_answer given = {.id = request,
                                            .result = picture != NULL ? YK_PREVIEW_OK
                                                                      : YK_PREVIEW_NO_SIGNAL,
                                            .jpeg = yk_slice_of(picture != NULL ? picture : "")};

    return yk_preview_answered(&cache, &given, now);
}

/* The viewers poll every second for a minute, and the service takes 1 s. */
static unsigned count_requests(const char *id, unsigned viewers)
{
    struct yk_preview_entry *entry = NULL;
    unsigned requests = 0;

    for (unsigned second = 0; second < 300; second++) {
        for (unsigned i = 0; second < 60 && i < viewers; i++) {
            entry = want(id, 1, AT(second));
        }
        answer(entry->request, "picture", AT(second));
        if (yk_preview_is_due(entry, AT(second))) {
            ask(entry, AT(second));
            requests++;
        }
    }
    return requests;
}

START_TEST(twenty_viewers_cost_as_much_as_one_and_nothing_30_s_after_the_last)
{
    ck_assert_uint_eq(count_requests("one", 1), 9); /* at 0, 10, ... 80 s */
    ck_assert_uint_eq(count_requests("twenty", 20), 9);
}
END_TEST

START_TEST(a_failed_attempt_keeps_the_picture_and_its_age_for_ten_minutes)
{
    struct yk_preview_entry *entry = want("sat", 1, AT(0));

    answer(ask(entry, AT(0)), "first", AT(1));
    ck_assert_ptr_eq(answer(ask(entry, AT(10)), NULL, AT(16)), entry);
    ck_assert(!yk_preview_is_due(entry, AT(24)) && yk_preview_is_due(entry, AT(25)));
    ck_assert_mem_eq(want("sat", 1, AT(600))->jpeg, "first", 5);
    ck_assert_uint_eq(entry->taken_at, AT(1));
    ck_assert_ptr_null(want("sat", 1, AT(601))->jpeg);
    ck_assert(!yk_preview_is_expired(entry, AT(1200)) && yk_preview_is_expired(entry, AT(1201)));
}
END_TEST

START_TEST(a_new_series_gets_neither_the_old_picture_nor_the_late_answer)
{
    struct yk_preview_entry *entry = want("sat", 1, AT(0));
    uint32_t late;

    answer(ask(entry, AT(0)), "old", AT(1));
    late = ask(entry, AT(10));
    ck_assert_ptr_null(want("sat", 3, AT(11))->jpeg);
    ask(entry, AT(11));
    ck_assert_ptr_null(answer(late, "old", AT(12)));
    ck_assert_ptr_null(entry->jpeg);
}
END_TEST

START_TEST(an_unanswered_request_is_not_repeated_but_becomes_late)
{
    struct yk_preview_entry *entry = want("sat", 1, AT(0));

    cache.last_request = UINT32_MAX;
    ck_assert_uint_eq(ask(entry, AT(0)), 1);
    ck_assert(!yk_preview_is_due(entry, AT(20)));
    ck_assert(!yk_preview_is_late(entry, START + YK_PREVIEW_ANSWER_TIME));
    ck_assert(yk_preview_is_late(entry, AT(50)));
}
END_TEST

START_TEST(a_full_cache_gives_up_only_what_nobody_views)
{
    struct yk_preview_entry *oldest = NULL;

    for (unsigned i = 0; i < YK_PREVIEWS_MAX; i++) {
        char id[16];

        snprintf(id, sizeof id, "sat-%u", i);
        ck_assert_ptr_nonnull(want(id, 1, AT(i == 7 ? 0 : 1)));
    }
    oldest = want("sat-7", 1, AT(0));
    answer(ask(oldest, AT(0)), "seven", AT(1));
    ck_assert_ptr_null(want("more", 1, AT(29)));
    ck_assert_ptr_eq(want("more", 1, AT(31)), oldest);
    ck_assert_ptr_null(oldest->jpeg);
}
END_TEST

static const char *read_config(struct yk_preview_config *config, const char *text)
{
    static struct yk_refusal why;
    json_t *value = text != NULL ? json_loads(text, JSON_DECODE_ANY, NULL) : NULL;
    bool good = yk_preview_config_read(config, value, &why);

    json_decref(value);
    return good ? "" : why.text;
}

START_TEST(the_configuration_is_false_true_or_an_object)
{
    static const char *const bad[][2] = {
        {"\"off\"", "previews: invalid value \"off\""},
        {"null", "previews: invalid value null"},
        {"{\"second\":5}", "seconds"},
        {"{\"seconds\":1}", "previews.seconds"},
        {"{\"seconds\":61}", "previews.seconds"},
        {"{\"seconds\":\"10\"}", "previews.seconds"},
        {"{\"interface\":\"\"}", "previews.interface"},
        {"{\"interface\":\"sixteen-letters-\"}", "previews.interface"},
        {"{\"interface\":\"eth1 \"}", "\"eth1 \" is not an interface name"},
        {"{\"interface\":\"10.0.5.1\"}", "\"10.0.5.1\" is not an interface name"}};
    struct yk_preview_config config;

    ck_assert_str_eq(read_config(&config, NULL), "");
    ck_assert(!config.is_off && !config.is_expected && config.seconds == 10);
    ck_assert_str_eq(read_config(&config, "true"), "");
    ck_assert(!config.is_off && config.is_expected && config.seconds == 10);
    ck_assert_str_eq(read_config(&config, "false"), "");
    ck_assert(config.is_off);
    ck_assert_str_eq(read_config(&config, "{\"seconds\":60,\"interface\":\"eth1.20\"}"), "");
    ck_assert(config.seconds == 60 && strcmp(config.interface, "eth1.20") == 0);
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        const char *text = read_config(&config, bad[i][0]);

        ck_assert_msg(strstr(text, bad[i][1]) != NULL, "%s: \"%s\"", bad[i][0], text);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        twenty_viewers_cost_as_much_as_one_and_nothing_30_s_after_the_last,
        a_failed_attempt_keeps_the_picture_and_its_age_for_ten_minutes,
        a_new_series_gets_neither_the_old_picture_nor_the_late_answer,
        an_unanswered_request_is_not_repeated_but_becomes_late,
        a_full_cache_gives_up_only_what_nobody_views,
        the_configuration_is_false_true_or_an_object,
        NULL};

    return suite_main("preview cache", tests);
}
