/* The choice of program and tracks, and the fault when there is nothing to play. */
#include "lib/suite.h"
#include "unit/mux_rig.h"

static struct mux_program *const first = &mux.programs[0], *const second = &mux.programs[1];
static struct mux_track *const video = &mux.programs[0].tracks[0];
static struct mux_track *const audio = &mux.programs[0].tracks[1];

#define ASSERT_PLAYING(video_pid, audio_pid)                      \
    do {                                                          \
        ck_assert_uint_eq(mux_playing(YK_SLOT_VIDEO), video_pid); \
        ck_assert_uint_eq(mux_playing(YK_SLOT_AUDIO), audio_pid); \
        ck_assert_str_eq(mux_facts()->cause, "");                 \
    } while (0)

static void start_two_programs(uint16_t wanted)
{
    mux_start();
    yk_receiver_start(&mux.receiver, (struct yk_preferences){.selection.program = wanted});
    *second = *first;
    second->number = 2;
    second->map_pid = 0x31;
    second->tracks[0].pid = 0x200;
    second->tracks[1].pid = 0x201;
}

/* Plays, and requires that every video frame is passed on at once. */
static void play_without_a_gap(unsigned ms)
{
    for (unsigned played = 0; played < ms; played += 40) {
        mux_read();
        mux_play(40);
        mux_read();
        ck_assert_ptr_nonnull(memmem(mux.output, mux.size, video->frame.data, video->frame.size));
    }
}

START_TEST(only_the_first_or_the_requested_program_is_passed_on)
{
    for (uint16_t wanted = 0; wanted <= 2; wanted++) {
        unsigned pid = wanted == 2 ? 0x200 : 0x100;

        start_two_programs(wanted);
        mux_play(4000);
        ASSERT_PLAYING(pid, pid + 1);
        ck_assert_uint_eq(mux_read(), MUX_OWN_PACKETS + 200);
    }
}
END_TEST

START_TEST(an_unplayable_first_program_is_skipped)
{
    const struct mux_track tracks[] = {
        {0},                          /* no PMT */
        {.pid = 0x100, .type = 0x1b}, /* no data */
        {0x101, 0x0f, .frame = BYTES(ADTS_FRAME)},
        {0x100, 0x1b, BYTES(H264_KEY), .is_scrambled = true},
    };

    for (size_t i = 0; i < 2 * sizeof tracks / sizeof *tracks; i++) {
        start_two_programs(0);
        *first = (struct mux_program){1, i % 2 == 0 ? 0x30 : second->map_pid, {tracks[i / 2]}};
        mux_play(680);
        ASSERT_PLAYING(0x200, 0x201);
    }
}
END_TEST

START_TEST(a_program_that_becomes_scrambled_is_not_replaced)
{
    start_two_programs(0);
    mux_play(4000);
    video->is_scrambled = true;
    mux_play(600);
    ck_assert_str_eq(mux_facts()->cause, "scrambled");
    video->is_scrambled = false;
    mux_play(600);
    ASSERT_PLAYING(0x100, 0x101);
}
END_TEST

START_TEST(changed_tables_are_followed_without_a_new_version)
{
    mux_start();
    mux_play(4000);
    first->map_pid = 0x40;
    audio->descriptors = BYTES("\x0a\4eng\0");
    play_without_a_gap(200);
    ck_assert_uint_eq(mux.ended, 0);
    *video = (struct mux_track){0x100, 0x24, .frame = BYTES(HEVC_KEY)};
    play_without_a_gap(200);
    ck_assert_uint_eq(mux.receiver.remux.tracks[YK_SLOT_VIDEO].codec, YK_CODEC_HEVC);
    video->pid = 0x300;
    play_without_a_gap(200);
    ck_assert_uint_eq(mux.ended, 2);
    first->number = 9;
    play_without_a_gap(200);
    ASSERT_PLAYING(0x300, 0x101);
}
END_TEST

START_TEST(a_pmt_is_found_after_other_sections_and_across_packets)
{
    for (size_t private = 12; private < 150; private++) {
        uint8_t sections[1024] = {0xc0, 0, 0, 0, 1, 0xc1}, descriptor[250] = {0xf0, 248};
        size_t size = private;

        start_two_programs(0);
        second->map_pid = first->map_pid;
        video->descriptors = (struct yk_slice){descriptor, sizeof descriptor};
        mux_seal(sections, private);
        size += mux_pmt(sections + size, second);
        size += mux_pmt(sections + size, first);
        mux_send_pat();
        mux_send_sections(first->map_pid, (struct yk_slice){sections, size});
        mux_send_frame(*video);
        ASSERT_PLAYING(0x100, 0x101);
    }
}
END_TEST

START_TEST(a_pmt_with_any_flipped_bit_is_ignored)
{
    uint8_t pmt[64];

    mux_start();
    mux_play(200);
    for (size_t bit = 0, size; bit < 8 * (size = mux_pmt(pmt, first)); bit++) {
        pmt[bit / 8] ^= (uint8_t)(1u << bit % 8);
        mux_send_sections(first->map_pid, (struct yk_slice){pmt, size});
        ASSERT_PLAYING(0x100, 0x101);
    }
}
END_TEST

START_TEST(a_stream_without_tables_plays)
{
    mux_start();
    for (int i = 0; i < 45; i++, mux.now += 40 * YK_MS) {
        mux_send_frame(*video);
        mux_send_frame(*audio);
    }
    ASSERT_PLAYING(0x100, 0x101);
}
END_TEST

START_TEST(main_audio_wins_over_description_and_then_the_language)
{
    const struct {
        struct yk_slice first, second;
        struct yk_screen_selection selection;
        uint16_t pid;
    } cases[] = {
        {BYTES("\x0a\4eng\3"), BYTES("\x0a\4deu\0"), {.language = "eng"}, 0x102},
        {BYTES("\x0a\4qad\0"), BYTES(""), {0}, 0x102},
        {BYTES("\x7f\2\6\x84"), BYTES(""), {0}, 0x102},
        {BYTES("\x6a\2\x80\x52"), BYTES(""), {0}, 0x102},
        {BYTES("\x0a\4eng\0"), BYTES("\x0a\4GER\0"), {.language = "deu"}, 0x102},
        {BYTES("\x0a\4eng\0"), BYTES("\x0a\4deu\0"), {.language = "fra"}, 0x101},
        {BYTES("\x0a\4eng\0"), BYTES(""), {0}, 0x101},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        mux_start();
        yk_receiver_start(&mux.receiver, (struct yk_preferences){.selection = cases[i].selection});
        audio[0].descriptors = cases[i].first;
        audio[1] = (struct mux_track){0x102, 0x0f, audio->frame, .descriptors = cases[i].second};
        play_without_a_gap(2000);
        ASSERT_PLAYING(0x100, cases[i].pid);
        ck_assert_uint_eq(mux.ended, 0);
    }
}
END_TEST

START_TEST(missing_late_and_removed_audio_never_stops_the_video)
{
    mux_start();
    for (int i = 0; i < 2; i++) {
        audio->frame.size = 0;
        play_without_a_gap(1000);
        ASSERT_PLAYING(0x100, 0);
        audio->frame = BYTES(ADTS_FRAME);
        play_without_a_gap(1200);
        ASSERT_PLAYING(0x100, 0x101);
    }
    audio->pid = 0;
    play_without_a_gap(40);
    ASSERT_PLAYING(0x100, 0);
}
END_TEST

START_TEST(mislabelled_audio_is_relabelled_for_the_player)
{
    const struct mux_track real[] = {
        {0x101, 0x0f, .frame = BYTES(ADTS_FRAME)},
        {0x101, 0x11, .frame = BYTES("\x56\xe0....")},
        {0x101, 0x03, .frame = BYTES("\xff\xfd....")},
        {0x101, 0x81, .frame = BYTES("\x0b\x77...\x40")},
    };

    for (size_t i = 0; i < 16; i++) {
        const uint8_t entry[] = {real[i / 4].type, 0xe1, 0x01};

        mux_start();
        audio->frame = real[i / 4].frame;
        audio->type = real[i % 4].type;
        mux_play(400);
        mux_read();
        ASSERT_PLAYING(0x100, 0x101);
        ck_assert_ptr_nonnull(memmem(mux.output, mux.size, entry, sizeof entry));
    }
}
END_TEST

START_TEST(scrambled_or_distant_audio_is_muted_and_reported)
{
    for (int sign = -1; sign <= 1; sign++) {
        mux_start();
        audio->offset = sign * 20 * YK_SECOND;
        audio->is_scrambled = sign == 0;
        play_without_a_gap(1200);
        ASSERT_PLAYING(0x100, 0);
        ck_assert(yk_receiver_supply(&mux.receiver, mux.now).has_bad_audio);
    }
}
END_TEST

START_TEST(a_pause_or_a_timestamp_wrap_does_not_restart_the_stream)
{
    mux_start();
    mux.now = 95442 * YK_SECOND; /* 33 bits wrap at 95443.7 s */
    play_without_a_gap(4000);
    mux.now += 30 * YK_SECOND;
    ck_assert(!yk_receiver_tick(&mux.receiver, mux.now));
    video->offset = audio->offset = -30 * YK_SECOND;
    play_without_a_gap(2000);
    ASSERT_PLAYING(0x100, 0x101);
    ck_assert_uint_eq(mux.ended, 0);
}
END_TEST

/* With 32 bits, the ring's positions wrap after an hour at 10 Mbit/s. */
START_TEST(the_counters_of_bytes_and_datagrams_may_wrap)
{
    struct yk_remux *remux = &mux.receiver.remux;
    size_t packets;

    mux_start();
    play_without_a_gap(1000);
    remux->read = remux->written = SIZE_MAX - 1000;
    mux.receiver.reorder.arrivals = SIZE_MAX - 5;
    mux_play(1000);
    packets = mux_read();
    ck_assert_uint_eq(packets, 50);
    for (size_t i = 0; i < packets; i++) {
        ck_assert_uint_eq(mux.output[i * YK_TS_SIZE], 0x47);
    }
    ck_assert_uint_lt(mux.receiver.reorder.arrivals, 1000);
    ck_assert_uint_eq(mux.ended + mux_facts()->lost, 0);
}
END_TEST

static bool starts_quickly_after_gap(unsigned ms)
{
    video->frame = BYTES(H264_DELTA);
    mux_play(ms);
    video->frame = BYTES(H264_KEY);
    mux_play(40);
    mux_read();
    return yk_receiver_supply(&mux.receiver, mux.now).starts_quickly;
}

START_TEST(one_long_gap_between_keyframes_counts_for_ten_minutes)
{
    mux_start();
    mux_play(200);
    ck_assert(starts_quickly_after_gap(2000));
    ck_assert(!starts_quickly_after_gap(3000));
    for (int i = 1; i < 600; i++) {
        ck_assert(!starts_quickly_after_gap(960));
    }
    ck_assert(starts_quickly_after_gap(2000));
}
END_TEST

START_TEST(a_restart_does_not_wait_for_ever_when_keyframes_cease)
{
    mux_start();
    mux_play(200);
    video->frame = BYTES(H264_SPS H264_DELTA);
    mux.receiver.remux.wants_restart = true;
    mux_play(29000);
    ck_assert_uint_eq(mux.ended, 0);
    mux_play(2000);
    ck_assert_uint_eq(mux.ended, 1);
}
END_TEST

START_TEST(each_unplayable_program_has_its_fault_and_recovers)
{
    const struct {
        struct mux_track track;
        const char *cause;
    } cases[] = {
        {{0}, "empty-stream"},
        {{.pid = 0x100, .type = 0x1b}, "empty-stream"},
        {{0x101, 0x0f, .frame = BYTES(ADTS_FRAME)}, "no-video"},
        {{0x100, 0x1b, BYTES(H264_KEY), .is_scrambled = true}, "scrambled"},
        {{0x100, 0x99, .frame = BYTES("unknown")}, "unsupported-payload"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        mux_start();
        *first = (struct mux_program){1, 0x30, {cases[i].track}};
        mux_play(1960);
        ASSERT_PLAYING(0, 0);
        mux_play(120);
        ck_assert_str_eq(mux_facts()->cause, cases[i].cause);
        *video = (struct mux_track){0x100, 0x1b, .frame = BYTES(H264_KEY)};
        mux_play(600);
        ASSERT_PLAYING(0x100, 0);
    }
}
END_TEST

START_TEST(a_missing_program_is_reported_with_the_available_ones)
{
    start_two_programs(7);
    mux_play(2080);
    ck_assert_str_eq(mux_facts()->cause, "program-missing");
    ck_assert_str_eq(mux_facts()->cause_detail, "program 7; available: 1, 2");
}
END_TEST

START_TEST(other_payloads_are_unsupported_throughout)
{
    unsigned seed = 1;

    for (int is_rtp = 0; is_rtp <= 1; is_rtp++) {
        mux_start();
        for (int i = 0; i < 4000; i++, mux.now += 10 * YK_MS) {
            uint8_t datagram[400] = {0x80, 96};

            for (size_t at = is_rtp ? 12 : 0; at < sizeof datagram; at++) {
                datagram[at] = (uint8_t)rand_r(&seed);
            }
            mux_send((struct yk_slice){datagram, sizeof datagram});
            ck_assert_str_eq(mux_facts()->cause, i < 200 ? "" : "unsupported-payload");
        }
        ck_assert_str_eq(mux_facts()->cause_detail,
                         is_rtp ? "RTP payload type 96, not MPEG-TS" : "not MPEG-TS");
    }
}
END_TEST

START_TEST(padding_alone_is_an_empty_stream)
{
    mux_start();
    for (int i = 0; i < 60; i++, mux.now += 40 * YK_MS) {
        mux_send(mux_packet(YK_TS_NULL_PID, false, BYTES("")));
    }
    ck_assert_str_eq(mux_facts()->cause, "empty-stream");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_the_first_or_the_requested_program_is_passed_on,
                                  an_unplayable_first_program_is_skipped,
                                  a_program_that_becomes_scrambled_is_not_replaced,
                                  changed_tables_are_followed_without_a_new_version,
                                  a_pmt_is_found_after_other_sections_and_across_packets,
                                  a_pmt_with_any_flipped_bit_is_ignored,
                                  a_stream_without_tables_plays,
                                  main_audio_wins_over_description_and_then_the_language,
                                  missing_late_and_removed_audio_never_stops_the_video,
                                  mislabelled_audio_is_relabelled_for_the_player,
                                  scrambled_or_distant_audio_is_muted_and_reported,
                                  a_pause_or_a_timestamp_wrap_does_not_restart_the_stream,
                                  the_counters_of_bytes_and_datagrams_may_wrap,
                                  one_long_gap_between_keyframes_counts_for_ten_minutes,
                                  a_restart_does_not_wait_for_ever_when_keyframes_cease,
                                  each_unplayable_program_has_its_fault_and_recovers,
                                  a_missing_program_is_reported_with_the_available_ones,
                                  other_payloads_are_unsupported_throughout,
                                  padding_alone_is_an_empty_stream,
                                  NULL};

    return suite_main("screen tracks", tests);
}
