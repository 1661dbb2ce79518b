/* Where a stream starts, how loss is counted, and which sender is used. */
#include "lib/suite.h"
#include "unit/mux_rig.h"

#define VIDEO 0x100
#define RANDOM_ACCESS 0x40
#define DISCONTINUITY 0x80

static const struct yk_address other = {.ip = {10, 0, 0, 8}, .port = 5000};
static struct mux_track *const video = &mux.programs[0].tracks[0];

static void start_playing(void)
{
    mux_start();
    mux_play(40);
    ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 2);
}

static struct yk_slice video_packet(void)
{
    return mux_packet(VIDEO, false, BYTES("data"));
}

static void wait_for_reordering(void)
{
    mux.now += YK_REORDER_WAIT_MAX;
    yk_receiver_tick(&mux.receiver, mux.now);
}

START_TEST(a_stream_starts_at_a_keyframe)
{
    mux_start();
    video->frame = BYTES(H264_DELTA);
    mux_play(80);
    ck_assert_uint_eq(mux_read(), 0);
    ck_assert_uint_eq(mux_facts()->waiting_ms, 40);
    video->frame = BYTES(H264_KEY);
    mux_play(40);
    ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 2);
    ck_assert_uint_eq(mux_facts()->waiting_ms, 0);
    video->frame = BYTES(H264_DELTA);
    mux_play(440);
    video->frame = BYTES(H264_KEY);
    mux_play(40);
    ck_assert_uint_eq(mux_facts()->key_frame_ms, 480);
    ck_assert_uint_eq(mux_facts()->frame_rate, 25);
}
END_TEST

START_TEST(keyframes_are_found_by_content_at_any_offset)
{
    const struct {
        struct yk_slice bytes;
        uint8_t type, flags;
        bool is_key;
    } frames[] = {
        {BYTES(H264_KEY), 0x1b, 0, true},
        {BYTES(H264_SPS "\0\0\1\x41\x88.."), 0x1b, 0, true},        /* open GOP */
        {BYTES(H264_SPS "\0\0\1\6\6.." H264_DELTA), 0x1b, 0, true}, /* recovery point */
        {BYTES(H264_SPS H264_DELTA), 0x1b, 0, false},
        {BYTES(H264_DELTA), 0x1b, RANDOM_ACCESS, false},
        {BYTES(HEVC_KEY), 0x24, 0, true},
        {BYTES("\0\0\1\x42\1sps\0\0\1\x2a\1.."), 0x24, 0, true}, /* CRA */
        {BYTES("\0\0\1\x42\1sps\0\0\1\2\1.."), 0x24, 0, false},
        {BYTES("\0\0\1\xb3...\0\0\1\0\0\x0f."), 0x02, 0, true},
        {BYTES("\0\0\1\xb3...\0\0\1\0\0\x17."), 0x02, 0, false},
    };
    uint8_t frame[512];

    for (size_t i = 0; i < sizeof frames / sizeof *frames; i++) {
        for (size_t offset = 0; offset < 360; offset += offset < 320 ? 160 : 1) {
            mux_start();
            memset(frame, '.', sizeof frame);
            memcpy(frame + offset, frames[i].bytes.data, frames[i].bytes.size);
            video->type = frames[i].type;
            mux_send_tables();
            mux.flags = frames[i].flags;
            mux_send_frame((struct mux_track){VIDEO, .frame = {frame, sizeof frame}});
            ck_assert_msg(mux_read() == (frames[i].is_key ? MUX_OWN_PACKETS + 3 : 0),
                          "frame %zu at %zu", i, offset);
        }
    }
}
END_TEST

/* Sends a frame of three packets, which ends with `tail`. */
static void send_with_tail(struct yk_slice picture, struct yk_slice tail)
{
    uint8_t frame[512];

    memset(frame, '.', sizeof frame);
    memcpy(frame, picture.data, picture.size);
    memcpy(frame + sizeof frame - tail.size, tail.data, tail.size);
    mux.now += 40 * YK_MS;
    mux_send_tables();
    mux_send_frame((struct mux_track){VIDEO, .frame = {frame, sizeof frame}});
}

START_TEST(parameter_sets_may_end_the_frame_before_their_keyframe)
{
    const struct {
        uint8_t type;
        struct yk_slice delta, parameters, key;
    } codecs[] = {
        {0x1b, BYTES(H264_DELTA), BYTES(H264_SPS), BYTES("\0\0\1\x65\x88..")},
        {0x24, BYTES("\0\0\1\2\1.."), BYTES("\0\0\1\x42\1sps"), BYTES("\0\0\1\x26\1..")},
        {0x02, BYTES("\0\0\1\0\0\x17."), BYTES("\0\0\1\xb3..."), BYTES("\0\0\1\0\0\x0f.")},
    };

    for (size_t i = 0; i < sizeof codecs / sizeof *codecs; i++) {
        mux_start();
        video->type = codecs[i].type;
        send_with_tail(codecs[i].key, BYTES(""));
        mux.flags = RANDOM_ACCESS; /* it says nothing about the next frame */
        send_with_tail(codecs[i].delta, codecs[i].parameters);
        send_with_tail(codecs[i].delta, BYTES(""));
        send_with_tail(codecs[i].delta, codecs[i].parameters);
        ck_assert_uint_eq(mux_read(), 0);
        send_with_tail(codecs[i].key, BYTES(""));
        ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 6);

        send_with_tail(codecs[i].delta, BYTES(""));
        send_with_tail(codecs[i].delta, codecs[i].parameters);
        send_with_tail(codecs[i].key, BYTES(""));
        ck_assert_uint_eq(mux_read(), 9);
        ck_assert_uint_eq(mux_facts()->key_frame_ms, 120);
    }
}
END_TEST

START_TEST(early_parameter_sets_are_kept_only_for_a_bounded_number_of_packets)
{
    mux_start();
    send_with_tail(BYTES(H264_DELTA), BYTES(H264_SPS));
    for (size_t i = 0; i < YK_REMUX_STAGED_MAX; i++) {
        mux_send(video_packet());
    }
    send_with_tail(BYTES("\0\0\1\x65\x88.."), BYTES(""));
    ck_assert_uint_eq(mux_read(), 0);
    send_with_tail(BYTES(H264_KEY), BYTES(""));
    ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 3);
}
END_TEST

START_TEST(a_stream_without_keyframes_starts_after_three_seconds)
{
    mux_start();
    video->frame = BYTES(H264_SPS H264_DELTA);
    mux_play(3000);
    ck_assert_uint_eq(mux_read(), 0);
    mux_play(40);
    ck_assert_uint_eq(mux_playing(YK_SLOT_VIDEO), VIDEO);
}
END_TEST

START_TEST(lost_packets_are_counted)
{
    start_playing();
    mux_send(video_packet());
    mux.counters[VIDEO]--;
    mux_send(video_packet());
    ck_assert_uint_eq(mux_facts()->lost, 0);
    mux.counters[VIDEO] += 3;
    mux_send(video_packet());
    wait_for_reordering();
    ck_assert_uint_eq(mux_facts()->lost, 3);
    mux.counters[VIDEO] += 5;
    mux.flags = DISCONTINUITY;
    mux_send(video_packet());
    ck_assert_uint_eq(mux_facts()->lost, 3);
    ck_assert_uint_eq(mux_read(), 3);
}
END_TEST

START_TEST(a_truncated_packet_is_dropped)
{
    start_playing();
    mux_send((struct yk_slice){video_packet().data, 100});
    mux_send(video_packet());
    wait_for_reordering();
    ck_assert_uint_eq(mux_read(), 1);
    ck_assert_uint_eq(mux_facts()->lost, 1);
}
END_TEST

START_TEST(a_second_sender_waits_until_the_first_is_silent)
{
    start_playing();

    const struct yk_address first = mux.from;

    mux.now += 499 * YK_MS;
    mux.from = other;
    mux_send_frame(*video);
    ck_assert_uint_eq(mux_read(), 0);
    ck_assert_str_eq(mux_facts()->sender, "10.0.0.7:5000");
    ck_assert_str_eq(mux_facts()->second_sender, "10.0.0.8:5000");
    mux.now += YK_MS;
    mux_send_frame(*video);
    ck_assert_uint_eq(mux.ended, 1);
    ck_assert_str_eq(mux_facts()->sender, "10.0.0.8:5000");
    ck_assert_str_eq(mux_facts()->second_sender, ""); /* it is no rival of itself */
    mux.from = first;
    mux_send_frame(*video);
    ck_assert_str_eq(mux_facts()->second_sender, "10.0.0.7:5000");
    mux.now += 11 * YK_SECOND;
    ck_assert_str_eq(mux_facts()->second_sender, "");
}
END_TEST

static void play_marked(bool sends_key_frames)
{
    uint8_t packet[YK_TS_SIZE];

    yk_marker_write(packet, (struct yk_marker){.sends_key_frames = sends_key_frames});
    mux_play(40);
    mux_send((struct yk_slice){packet, sizeof packet});
}

START_TEST(a_live_stream_resumes_at_a_requested_keyframe_after_an_outage)
{
    const struct {
        unsigned silence_ms;
        bool is_live, restarts;
    } outages[] = {{2900, true, false}, {3000, true, true}, {3000, false, false}};

    for (size_t i = 0; i < sizeof outages / sizeof *outages; i++) {
        start_playing();
        video->frame = BYTES(H264_DELTA);
        play_marked(outages[i].is_live);
        mux_read();
        mux.now += outages[i].silence_ms * YK_MS;
        play_marked(outages[i].is_live);
        ck_assert_uint_eq(mux.ended, outages[i].restarts);
        ck_assert_int_eq(mux_read() == 0, outages[i].restarts);
        ck_assert_int_eq(yk_receiver_supply(&mux.receiver, mux.now).wants_key_frame,
                         outages[i].restarts);
        video->frame = BYTES(H264_KEY);
        play_marked(outages[i].is_live);
        ck_assert_uint_gt(mux_read(), 0);
        ck_assert(!yk_receiver_supply(&mux.receiver, mux.now).wants_key_frame);
    }
}
END_TEST

START_TEST(a_restarted_encoder_is_asked_for_the_keyframe_that_came_too_early)
{
    start_playing();
    mux.from = other;
    play_marked(true);
    mux.now += 500 * YK_MS;
    video->frame = BYTES(H264_DELTA);
    play_marked(true);
    ck_assert(yk_receiver_supply(&mux.receiver, mux.now).wants_key_frame);
    video->frame = BYTES(H264_KEY);
    play_marked(true);
    ck_assert_uint_gt(mux_read(), 0);
    ck_assert(!yk_receiver_supply(&mux.receiver, mux.now).wants_key_frame);
}
END_TEST

/* As in a folder with an image and a prepared video. */
START_TEST(a_gap_between_keyframes_does_not_count_while_they_come_on_request)
{
    start_playing();
    video->frame = BYTES(H264_DELTA);
    for (int i = 0; i < 125; i++) {
        play_marked(true);
    }
    play_marked(false);
    video->frame = BYTES(H264_KEY);
    play_marked(false);
    ck_assert(yk_receiver_supply(&mux.receiver, mux.now).starts_quickly);
    video->frame = BYTES(H264_DELTA);
    mux_play(3000);
    ck_assert(!yk_receiver_supply(&mux.receiver, mux.now).starts_quickly);
}
END_TEST

START_TEST(a_cut_sender_is_replaced_at_once)
{
    start_playing();
    yk_receiver_cut_sender(&mux.receiver);
    mux.from = other;
    mux_play(40);
    ck_assert_str_eq(mux_facts()->sender, "10.0.0.8:5000");
}
END_TEST

START_TEST(a_sender_without_video_gives_way_to_one_with_a_stream)
{
    mux_start();
    for (int i = 0; i < 200; i++, mux.now += 10 * YK_MS) {
        yk_receiver_handle(&mux.receiver, other, BYTES("G"), mux.now);
        mux_send_pat();
    }
    mux_send(BYTES("G"));
    ck_assert_str_eq(mux_facts()->sender, "10.0.0.8:5000");
    for (int i = 0; i < 100; i++) {
        mux_play(40);
        yk_receiver_handle(&mux.receiver, other, mux_packet(0x200, false, BYTES("x")), mux.now);
        ck_assert_str_eq(mux_facts()->sender, "10.0.0.7:5000");
    }
}
END_TEST

START_TEST(a_full_buffer_restarts_the_stream_at_a_keyframe)
{
    start_playing();
    for (size_t i = 0; i <= YK_RING_SIZE / YK_TS_SIZE; i++) {
        mux_send(video_packet());
    }
    ck_assert_uint_eq(mux.ended, 1);
    ck_assert_uint_eq(mux_read(), 0);
    mux_play(40);
    ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 2);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_stream_starts_at_a_keyframe,
        keyframes_are_found_by_content_at_any_offset,
        parameter_sets_may_end_the_frame_before_their_keyframe,
        early_parameter_sets_are_kept_only_for_a_bounded_number_of_packets,
        a_stream_without_keyframes_starts_after_three_seconds,
        lost_packets_are_counted,
        a_truncated_packet_is_dropped,
        a_second_sender_waits_until_the_first_is_silent,
        a_live_stream_resumes_at_a_requested_keyframe_after_an_outage,
        a_restarted_encoder_is_asked_for_the_keyframe_that_came_too_early,
        a_gap_between_keyframes_does_not_count_while_they_come_on_request,
        a_cut_sender_is_replaced_at_once,
        a_sender_without_video_gives_way_to_one_with_a_stream,
        a_full_buffer_restarts_the_stream_at_a_keyframe,
        NULL};

    return suite_main("screen receiver", tests);
}
