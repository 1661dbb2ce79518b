#include "lib/suite.h"
#include "shell/held_frame.h"
#include "shell/words.h"

#define START (100 * YK_SECOND)

static struct yk_words words;
static struct yk_pairing pairing;
static struct yk_traits traits;
static struct yk_peers peers;
static struct yk_node_view view = {.peers = &peers, .pairing = &pairing, .traits = &traits};

static void begin(const char *driver)
{
    json_t *config = json_loads(driver, JSON_DECODE_ANY, NULL);

    yk_words_init(&words, config);
    json_decref(config);
    pairing = (struct yk_pairing){.version.n = 1};
    view.is_attached = false;
}

static void pair(uint64_t version)
{
    yk_id_parse(&pairing.producer, yk_slice_of("enc"));
    pairing.version.n = version;
    view.is_attached = false;
}

static enum yk_topic after(double seconds)
{
    return yk_words_choose(&words, &view, START + (yk_time)(seconds * (double)YK_SECOND));
}

START_TEST(a_screen_without_a_source_says_so_unless_it_has_a_logo)
{
    begin("{\"player\": \"screen\"}");
    ck_assert_int_eq(after(0), YK_TOPIC_NO_SOURCE);
    begin("{\"player\": \"screen\", \"logo\": \"/logo.png\"}");
    ck_assert_int_eq(after(0), YK_TOPIC_NOTHING);
}
END_TEST

START_TEST(a_switch_has_three_seconds_before_its_trouble_is_named)
{
    begin("{\"player\": \"screen\"}");
    after(0);
    pair(2);
    ck_assert_int_eq(after(1), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(3.9), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(4), YK_TOPIC_TROUBLE);
    pair(3);
    ck_assert_int_eq(after(5), YK_TOPIC_NOTHING);
    view.is_attached = true;
    ck_assert_int_eq(after(60), YK_TOPIC_NOTHING);
    pair(4);
    ck_assert_int_eq(after(61), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(63.9), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(64), YK_TOPIC_TROUBLE);
}
END_TEST

/* Its player has waited before it reported that. */
START_TEST(a_picture_that_stands_still_is_explained_a_second_after_its_report)
{
    begin("{\"player\": \"screen\"}");
    pair(2);
    view.is_attached = true;
    after(0);
    view.is_attached = false;
    ck_assert_int_eq(after(10), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(11), YK_TOPIC_TROUBLE);
}
END_TEST

START_TEST(trouble_is_not_named_while_a_fallback_can_come)
{
    begin("{\"player\": \"screen\"}");
    words.has_fallback = true;
    pair(2);
    after(0);
    ck_assert_int_eq(after(30), YK_TOPIC_NOTHING);
    words.has_fallback = false;
    ck_assert_int_eq(after(30.5), YK_TOPIC_TROUBLE);
}
END_TEST

/* Its encoder may send although its agent is gone, or somebody floods the control network. */
START_TEST(a_picture_whose_producer_is_not_heard_stands_alone)
{
    begin("{\"player\": \"screen\"}");
    pair(2);
    view.is_attached = true;
    view.state = YK_STATE_PENDING;
    after(0);
    ck_assert_int_eq(after(60), YK_TOPIC_NOTHING);
}
END_TEST

START_TEST(whoever_looks_for_a_screen_comes_first)
{
    begin("{\"player\": \"screen\"}");
    words.identify_until = START + 60 * YK_SECOND;
    ck_assert_int_eq(after(0), YK_TOPIC_NAME);
    pair(2);
    ck_assert_int_eq(after(59), YK_TOPIC_NAME);
    ck_assert_int_eq(after(60), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(62), YK_TOPIC_TROUBLE);
}
END_TEST

START_TEST(a_driver_without_a_screen_is_told_only_the_name)
{
    begin("\"null\"");
    ck_assert_int_eq(after(0), YK_TOPIC_NOTHING);
    words.identify_until = START + 2 * YK_SECOND;
    ck_assert_int_eq(after(1), YK_TOPIC_NAME);
}
END_TEST

START_TEST(a_screen_without_words_shows_only_its_name)
{
    begin("{\"player\": \"screen\", \"words\": false}");
    ck_assert_int_eq(after(0), YK_TOPIC_NOTHING);
    pair(2);
    after(1);
    ck_assert_int_eq(after(60), YK_TOPIC_NOTHING);
    words.identify_until = START + 62 * YK_SECOND;
    ck_assert_int_eq(after(61), YK_TOPIC_NAME);
}
END_TEST

START_TEST(a_missing_picture_comes_before_the_keyboard)
{
    begin("{\"player\": \"screen\"}");
    words.has_keyboard_notice = words.is_watching = true;
    pair(2);
    ck_assert_int_eq(after(0), YK_TOPIC_KEYBOARD);
    ck_assert_int_eq(after(3), YK_TOPIC_TROUBLE);
    view.is_attached = true;
    ck_assert_int_eq(after(4), YK_TOPIC_KEYBOARD);
    words.is_watching = false; /* the desk may be about to connect */
    ck_assert_int_eq(after(5), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(8), YK_TOPIC_KEYBOARD);
}
END_TEST

static bool is_dark(void)
{
    static struct yk_held_frame frame;

    yk_held_frame_follow(&frame, &view, words.is_desk, YK_FALLBACK_UNUSED);
    words.awaits_computer = frame.is_of_last_computer;
    return frame.is_of_last_computer;
}

START_TEST(a_desk_hides_the_previous_computer_until_the_next_has_a_picture)
{
    begin("{\"player\": \"screen\", \"logo\": \"/logo.png\"}");
    pair(2);
    ck_assert(!is_dark()); /* a TV keeps its picture */
    words.is_desk = true;
    ck_assert(is_dark());
    ck_assert_int_eq(after(0), YK_TOPIC_NOTHING);
    ck_assert_int_eq(after(0.5), YK_TOPIC_SWITCHING);
    ck_assert_int_eq(after(3), YK_TOPIC_TROUBLE);
    view.is_attached = true;
    ck_assert(!is_dark());
    view.is_attached = false; /* a frozen picture is still that computer's */
    ck_assert(!is_dark());
    pair(3);
    ck_assert(is_dark());
    pairing = (struct yk_pairing){.version.n = 4};
    ck_assert(!is_dark());
    ck_assert_int_eq(after(4), YK_TOPIC_NO_SOURCE);
}
END_TEST

static bool has_web_ui(enum yk_topic topic, const char *line, unsigned seconds)
{
    return yk_words_add_web_ui(&words, topic, line, START + seconds * YK_SECOND);
}

START_TEST(the_web_uis_address_covers_a_picture_only_while_it_is_new)
{
    begin("{\"player\": \"screen\"}");
    ck_assert(!has_web_ui(YK_TOPIC_NO_SOURCE, "", 0));
    ck_assert(has_web_ui(YK_TOPIC_NOTHING, "old", 10));
    ck_assert(has_web_ui(YK_TOPIC_TROUBLE, "old", 69));
    ck_assert(!has_web_ui(YK_TOPIC_NAME, "old", 69));
    ck_assert(!has_web_ui(YK_TOPIC_NOTHING, "old", 70));
    ck_assert(has_web_ui(YK_TOPIC_NO_SOURCE, "old", 1000));
    ck_assert(has_web_ui(YK_TOPIC_NOTHING, "new", 1001));
    begin("{\"player\": \"screen\", \"words\": false}");
    ck_assert(!has_web_ui(YK_TOPIC_NOTHING, "new", 0));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_screen_without_a_source_says_so_unless_it_has_a_logo,
        a_switch_has_three_seconds_before_its_trouble_is_named,
        a_picture_that_stands_still_is_explained_a_second_after_its_report,
        trouble_is_not_named_while_a_fallback_can_come,
        a_picture_whose_producer_is_not_heard_stands_alone,
        whoever_looks_for_a_screen_comes_first,
        a_driver_without_a_screen_is_told_only_the_name,
        a_screen_without_words_shows_only_its_name,
        a_missing_picture_comes_before_the_keyboard,
        the_web_uis_address_covers_a_picture_only_while_it_is_new,
        a_desk_hides_the_previous_computer_until_the_next_has_a_picture,
        NULL,
    };

    return suite_main("words", tests);
}
