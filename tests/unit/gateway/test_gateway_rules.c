#include "gateway/guesses.h"
#include "gateway/viewer.h"
#include "lib/suite.h"

#define FRAME_MS 100

static struct yk_backlog backlog;
static struct yk_viewer viewer;
static yk_time now;
static uint32_t frames;

/* Offers a record of each type. Each video frame takes FRAME_MS. */
static void offer(const char *types, size_t size)
{
    static uint8_t bytes[YK_RECORD_MAX];

    for (; *types != '\0'; types++) {
        bool is_frame = *types == YK_RECORD_KEYFRAME || *types == YK_RECORD_VIDEO;
        struct yk_record record = {
            (enum yk_gateway_record_type) * types, frames * FRAME_MS, {bytes, size}};

        frames += is_frame;
        now += is_frame ? FRAME_MS * YK_MS : 0;
        yk_backlog_add(&backlog, record);
        yk_viewer_offer(&viewer, record, &backlog, now);
    }
}

static const char *read_outbox(void)
{
    static char types[64];
    struct yk_slice rest = yk_bytes_slice(&viewer.outbox);
    struct yk_record record;
    size_t count = 0;

    while (count < sizeof types - 1 && yk_record_read(&record, &rest)) {
        types[count++] = (char)record.type;
    }
    types[count] = '\0';
    ck_assert_uint_eq(rest.size, 0);
    viewer.outbox.size = 0;
    return types;
}

static struct yk_page_report playing(void)
{
    return (struct yk_page_report){
        .sequence = viewer.sequence, .frames = frames, .position_ms = backlog.newest_ms};
}

static enum yk_viewer_state report(struct yk_page_report page, bool is_live)
{
    yk_viewer_handle_report(&viewer, page, &backlog, now);
    yk_viewer_update(&viewer, is_live, now);
    return viewer.state;
}

static void pass_video(unsigned seconds)
{
    for (; seconds > 0; seconds--) {
        offer("Kvvvvvvvvv", 1);
        read_outbox();
    }
}

static void begin_playing(void)
{
    now = 100 * YK_SECOND;
    yk_viewer_open(&viewer);
    offer("VKv", 1);
    ck_assert_str_eq(read_outbox(), "");
    offer("Aa", 1);
    ck_assert_str_eq(read_outbox(), "VAKva");
    ck_assert_int_eq(report((struct yk_page_report){0}, true), YK_VIEWER_ABSENT);
    ck_assert_int_eq(report(playing(), true), YK_VIEWER_VISIBLE);
}

START_TEST(a_late_browser_and_new_audio_start_at_the_last_keyframe)
{
    begin_playing();
    offer("vKva", 1);
    yk_viewer_open(&viewer);
    offer("v", 1);
    ck_assert_str_eq(read_outbox(), "VAKvav");
    offer("A", 0);
    ck_assert_str_eq(read_outbox(), "VAKvav");

    offer("vv", YK_BACKLOG_MAX / 2);
    yk_viewer_open(&viewer);
    offer("vavKa", 1);
    ck_assert_str_eq(read_outbox(), "VAKa");
}
END_TEST

START_TEST(a_next_header_continues_the_sequence_and_replaces_the_first)
{
    begin_playing();
    offer("vH", 2);
    ck_assert_str_eq(read_outbox(), "vH");
    ck_assert_uint_eq(backlog.video_header.size, 2);
    yk_viewer_open(&viewer);
    offer("aKa", 1);
    ck_assert_str_eq(read_outbox(), "VAKa");
}
END_TEST

START_TEST(a_slow_reader_skips_to_a_keyframe)
{
    begin_playing();
    offer("v", 1);
    now += YK_VIEWER_BEHIND_MAX;
    offer("vavKv", 1);
    ck_assert_str_eq(read_outbox(), "VAKv");
    offer("aaaaaaaa", YK_RECORD_MAX);
    ck_assert_str_eq(read_outbox(), "");
}
END_TEST

START_TEST(only_new_and_recent_frames_of_this_stream_count)
{
    for (int flaw = 0; flaw < 5; flaw++) {
        struct yk_page_report old, page;

        begin_playing();
        old = playing();
        pass_video(flaw == 0 ? 7 : 3);
        page = playing();
        if (flaw == 0) {
            page.position_ms -= YK_VIEWER_DELAY_MAX_MS;
        } else if (flaw == 1) {
            page.frames = old.frames;
        } else if (flaw == 2) {
            page.position_ms = old.position_ms;
        } else if (flaw == 3) {
            page.sequence++;
        } else {
            yk_viewer_switch(&viewer);
            offer("VAK", 1);
        }
        ck_assert_msg(report(page, true) == YK_VIEWER_STALLED, "flaw %d", flaw);
        pass_video(1);
        ck_assert_int_eq(report(playing(), true), YK_VIEWER_VISIBLE);
    }
}
END_TEST

/* Reports once a second. Of each second's ten frames, the page drops `dropped`. */
static bool is_slow_after(unsigned seconds, uint32_t delay_ms, uint32_t dropped)
{
    for (; seconds > 0; seconds--) {
        struct yk_page_report page = viewer.report;

        pass_video(1);
        page.frames += 10 - dropped;
        page.dropped_frames += dropped;
        page.position_ms = backlog.newest_ms - delay_ms;
        report(page, true);
    }
    ck_assert_int_eq(viewer.state, viewer.is_slow ? YK_VIEWER_STALLED : YK_VIEWER_VISIBLE);
    return viewer.is_slow;
}

START_TEST(a_picture_is_slow_while_it_stays_late_or_drops_most_frames)
{
    begin_playing();
    ck_assert(!is_slow_after(10, 0, 0) && !is_slow_after(60, 2500, 5));
    ck_assert(!is_slow_after(4, 3000, 0) && is_slow_after(1, 3000, 0));
    ck_assert(is_slow_after(60, 9000, 0));
    ck_assert(is_slow_after(14, 500, 0) && !is_slow_after(4, 500, 0));
    ck_assert(is_slow_after(5, 500, 8));
    yk_viewer_switch(&viewer);
    yk_viewer_update(&viewer, true, now);
    ck_assert(!viewer.is_slow);
}
END_TEST

START_TEST(repeated_skips_are_slow_but_one_outage_or_a_standstill_is_not)
{
    begin_playing();
    is_slow_after(10, 500, 0);
    pass_video(4);
    ck_assert(!is_slow_after(1, 4000, 0) && !is_slow_after(15, 500, 0));
    for (int skips = 0; skips < 4; skips++) {
        is_slow_after(2, 2500, 0);
        is_slow_after(1, 500, 0);
    }
    ck_assert(viewer.is_slow);
    pass_video(8);
    ck_assert(report(viewer.report, true) == YK_VIEWER_STALLED && !viewer.is_slow);
}
END_TEST

START_TEST(a_pause_of_the_source_is_no_stall)
{
    struct yk_page_report last;

    begin_playing();
    last = playing();
    now += 60 * YK_SECOND;
    ck_assert_int_eq(report(last, false), YK_VIEWER_VISIBLE);
    offer("K", 1);
    ck_assert_int_eq(report(last, true), YK_VIEWER_VISIBLE);
}
END_TEST

START_TEST(a_silent_page_stalls_and_is_then_gone)
{
    begin_playing();
    yk_viewer_update(&viewer, true, now + YK_VIEWER_BEHIND_MAX);
    ck_assert_int_eq(viewer.state, YK_VIEWER_STALLED);
    yk_viewer_update(&viewer, true, now + YK_VIEWER_GONE);
    ck_assert_int_eq(viewer.state, YK_VIEWER_ABSENT);
}
END_TEST

START_TEST(a_hidden_page_gets_no_video_and_must_show_some_again)
{
    begin_playing();
    ck_assert_int_eq(report((struct yk_page_report){.is_hidden = true}, true), YK_VIEWER_HIDDEN);
    offer("vKv", 1);
    ck_assert_str_eq(read_outbox(), "");
    ck_assert_int_eq(report(playing(), true), YK_VIEWER_HIDDEN);
    offer("v", 1);
    ck_assert_str_eq(read_outbox(), "VAKvv");
    ck_assert_int_eq(report(playing(), true), YK_VIEWER_VISIBLE);
}
END_TEST

START_TEST(only_different_wrong_links_count_as_guesses)
{
    static struct yk_guesses guesses;
    const struct yk_link_hash right = {"right"};

    for (int i = 0; i < 3 * YK_GUESSES_MAX; i++) {
        struct yk_link_hash wrong = {{(char)('A' + i / 3)}};

        ck_assert(yk_guesses_admit(&guesses, 1, &wrong, true, 0));
    }
    ck_assert(!yk_guesses_admit(&guesses, 1, &right, false, YK_GUESS_PERIOD - 1));
    ck_assert(yk_guesses_admit(&guesses, 2, &right, false, 0));
    ck_assert(yk_guesses_admit(&guesses, 1, &right, false, YK_GUESS_PERIOD));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_late_browser_and_new_audio_start_at_the_last_keyframe,
                                  a_next_header_continues_the_sequence_and_replaces_the_first,
                                  a_slow_reader_skips_to_a_keyframe,
                                  a_picture_is_slow_while_it_stays_late_or_drops_most_frames,
                                  repeated_skips_are_slow_but_one_outage_or_a_standstill_is_not,
                                  only_new_and_recent_frames_of_this_stream_count,
                                  a_pause_of_the_source_is_no_stall,
                                  a_silent_page_stalls_and_is_then_gone,
                                  a_hidden_page_gets_no_video_and_must_show_some_again,
                                  only_different_wrong_links_count_as_guesses,
                                  NULL};

    return suite_main("gateway rules", tests);
}
