#include <stdio.h>
#include <string.h>

#include "core/site/peers.h"
#include "lib/suite.h"

#define TEXT_MAX (YK_FRAME_MAX - YK_ANN_OVERHEAD_MIN)

static struct yk_peers peers;
static void *memory;

static void make(uint32_t tracked)
{
    free(memory);
    memory = calloc(1, yk_peers_memory(tracked));
    ck_assert_ptr_nonnull(memory);
    yk_peers_init(&peers, memory, tracked, 1);
}

static void announce(const char *origin, const char *name)
{
    struct yk_ann ann = {.role = YK_ROLE_PRODUCER, .name = yk_slice_of(name)};
    static const char key[YK_FINGERPRINT_SIZE];
    struct yk_peer_change change;
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(origin)));
    yk_peers_announce(&peers, &id, &ann, key, 1, &change);
}

static void expect_name(const char *origin, const char *name)
{
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(origin)));
    ck_assert_ptr_nonnull(yk_peers_find(&peers, &id));
    ck_assert(yk_slice_equal(yk_peer_text(yk_peers_find(&peers, &id)).name, yk_slice_of(name)));
}

START_TEST(texts_of_all_sizes_are_kept_whole)
{
    char long_name[YK_FRAME_MAX + 1], name[YK_FRAME_MAX + 1];

    make(16);
    for (size_t i = 0; i < YK_FRAME_MAX; i++) {
        long_name[i] = (char)('a' + i % 26);
    }
    for (size_t size = 0; size <= TEXT_MAX; size++) {
        size_t other = TEXT_MAX - size;

        snprintf(name, sizeof name, "%.*s", (int)size, long_name);
        announce("enc", name);
        expect_name("enc", name);
        snprintf(name, sizeof name, "%.*s", (int)other, long_name);
        announce("enc", name);
        expect_name("enc", name);
    }
}
END_TEST

START_TEST(no_announcement_has_more_text_than_a_record_holds)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    static const struct yk_auth open;
    uint8_t bytes[YK_FRAME_MAX];

    frame.as.ann = (struct yk_ann){.role = YK_ROLE_PRODUCER,
                                   .kind = YK_KIND_USB,
                                   .state = YK_STATE_IDLE,
                                   .has_err = true,
                                   .media = yk_slice_of("{}")};
    ck_assert_uint_ge(yk_frame_encode(&frame, &open, bytes) - strlen("{}"),
                      YK_ANN_OVERHEAD_MIN + strlen(".000"));
}
END_TEST

START_TEST(an_alias_is_kept_whole_or_not_at_all)
{
    static const uint8_t media[TEXT_MAX];
    struct yk_peer_text text = {.media = {media, TEXT_MAX - 6},
                                .name = yk_slice_of("Pub"),
                                .alias = yk_slice_of("Bar"),
                                .err = yk_slice_of("failed")};
    struct yk_peer peer = {0};

    yk_peer_set_text(&peer, text);
    ck_assert(yk_slice_equal(yk_peer_text(&peer).alias, text.alias) && peer.err_size == 0);
    text.media.size++;
    yk_peer_set_text(&peer, text);
    ck_assert(peer.alias_size == 0 && yk_slice_equal(yk_peer_text(&peer).err, yk_slice_of("fa")));
}
END_TEST

START_TEST(a_message_outlasts_new_texts_while_they_leave_room)
{
    static const uint8_t filler[YK_FRAME_MAX];
    struct yk_settings settings = {.stamps[YK_SETTING_MESSAGE] = 7}, kept;
    struct yk_peer peer = {0};
    struct yk_peer_text text = {.media = {filler, sizeof peer.text - strlen("Last orders")}};

    ck_assert(yk_setting_parse(&settings, YK_SETTING_MESSAGE, yk_slice_of("full:9:Last orders")));
    yk_peer_set_settings(&peer, &settings);
    yk_peer_set_text(&peer, text);
    kept = yk_peer_settings(&peer);
    ck_assert_int_eq(yk_setting_compare(&kept, &settings, YK_SETTING_MESSAGE), 0);
    text.media.size++;
    yk_peer_set_text(&peer, text);
    kept = yk_peer_settings(&peer);
    ck_assert(yk_settings_written(&kept) == 0 && kept.has_value == 0 && kept.message.end == 0);
    ck_assert_uint_eq(yk_peer_text(&peer).media.size, text.media.size);
}
END_TEST

START_TEST(a_report_of_two_senders_does_not_add_a_node)
{
    const uint8_t here[4] = {10, 0, 0, 1}, there[4] = {10, 0, 0, 2};
    struct yk_id id;

    make(16);
    ck_assert(yk_id_parse(&id, yk_slice_of("enc")));
    yk_peers_note_two(&peers, &id, here, there, 1);
    ck_assert_ptr_null(yk_peers_find(&peers, &id));
}
END_TEST

START_TEST(a_second_deadline_in_one_pause_does_not_end_the_grace_period)
{
    const yk_time resumed = 4 * YK_PEER_TIMEOUT;

    make(16);
    announce("enc", "Camera");
    yk_peers_resume(&peers, YK_SECOND, resumed);
    yk_peers_resume(&peers, 2 * YK_PEER_TIMEOUT, resumed);
    ck_assert_ptr_null(yk_peers_expire(&peers, resumed));
    ck_assert_ptr_nonnull(yk_peers_expire(&peers, resumed + YK_PAUSE_GRACE));
}
END_TEST

START_TEST(a_peer_takes_the_presence_that_an_agent_reports)
{
    const struct yk_id id = {3, "enc"};

    make(16);
    for (enum yk_presence presence = YK_PRESENCE_LIVE; presence <= YK_PRESENCE_GONE; presence++) {
        for (yk_time now = 1; now < 3 * YK_PEER_TIMEOUT; now += 2 * YK_PEER_TIMEOUT) {
            announce("enc", "Camera");
            yk_peers_note_presence(&peers, &id, presence, now);
            ck_assert_int_eq(yk_peers_find(&peers, &id)->presence, presence);
            ck_assert((yk_peers_next_live(&peers, NULL) != NULL) == (presence == YK_PRESENCE_LIVE));
        }
    }
}
END_TEST

START_TEST(the_twin_of_a_node_is_the_host_that_announced_before)
{
    static const char key[YK_FINGERPRINT_SIZE];
    const struct yk_id id = {3, "enc"};
    struct yk_peer_change change;

    make(16);
    for (uint8_t host = 1; host <= 2; host++) {
        struct yk_ann ann = {.role = YK_ROLE_PRODUCER, .traits.address = {{10, 0, 0, host}, 24}};

        yk_peers_announce(&peers, &id, &ann, key, host, &change);
    }
    ck_assert(!change.peer->source.is_two);
    ck_assert_mem_eq(yk_peer_twin_host(change.peer), ((uint8_t[]){10, 0, 0, 1}), 4);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        texts_of_all_sizes_are_kept_whole,
        no_announcement_has_more_text_than_a_record_holds,
        an_alias_is_kept_whole_or_not_at_all,
        a_message_outlasts_new_texts_while_they_leave_room,
        a_report_of_two_senders_does_not_add_a_node,
        a_second_deadline_in_one_pause_does_not_end_the_grace_period,
        a_peer_takes_the_presence_that_an_agent_reports,
        the_twin_of_a_node_is_the_host_that_announced_before,
        NULL,
    };

    return suite_main("peers", tests);
}
