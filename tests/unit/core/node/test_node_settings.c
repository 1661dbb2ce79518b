/* A node saves, announces and resends settings (docs/spec/extensions.md#settings). */
#include "core/node/producer.h"
#include "lib/suite.h"
#include "unit/rig.h"

#define VOLUME YK_SETTING_BIT(YK_SETTING_VOLUME)
#define POWER YK_SETTING_BIT(YK_SETTING_POWER)
#define NAME YK_SETTING_BIT(YK_SETTING_NAME)
#define MESSAGE YK_SETTING_BIT(YK_SETTING_MESSAGE)
#define NOT_SAVED YK_FAULTS(YK_FAULT_SETTINGS_NOT_SAVED)
#define X_16 "xxxxxxxxxxxxxxxx"
#define X_64 X_16 X_16 X_16 X_16

static struct rig rig;

static struct yk_node_view view(void)
{
    struct yk_node_view seen;

    yk_node_view(rig.node, &seen);
    return seen;
}

static void start_screen(yk_setting_set can)
{
    rig_start_consumer(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = can}, YK_NO_FAULTS);
    rig_pass(&rig, YK_SECOND / 2);
    rig_forget(&rig);
}

static void hear_set(const char *screen, const char *object)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};
    char detail[YK_FRAME_MAX];

    snprintf(detail, sizeof detail, "{\"screen\":\"%s\",\"settings\":%s}", screen, object);
    frame.as.evt.detail = yk_slice_of(detail);
    rig_hear(&rig, "cli-1", &frame);
}

/* Another screen announces itself, with volume 40 unless its stamp is 0. */
static void hear_screen(const char *id, struct yk_ann ann, uint64_t volume_stamp)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN};

    ann.role = YK_ROLE_CONSUMER;
    ann.kind = YK_KIND_HDMI;
    ann.state = YK_STATE_PENDING;
    if (volume_stamp != 0) {
        ann.listed |= VOLUME;
        ann.settings = (struct yk_settings){
            .stamps[YK_SETTING_VOLUME] = volume_stamp, .has_value = VOLUME, .volume = 40};
    }
    frame.as.ann = ann;
    rig_hear(&rig, id, &frame);
}

static const struct yk_ann able = {.traits.can = VOLUME | POWER};

static unsigned resends_within(yk_time duration)
{
    rig_forget(&rig);
    rig_pass(&rig, duration);
    return rig_count(&rig, "evt set");
}

START_TEST(settings_are_saved_before_they_are_in_effect_or_announced)
{
    start_screen(VOLUME | POWER);
    hear_set("dec-1", "{\"mute\":[5,true],\"volume\":[5,40]}");
    rig_expect(&rig, "save settings {\"volume\":[5,40]}\n");
    hear_set("dec-1", "{\"volume\":[5,40]}");
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert(rig.last.listed == 0 && view().settings->has_value == 0);
    rig_forget(&rig);
    rig_settings_saved(&rig, true);
    rig_expect(&rig, "note settings-applied\nann idle never\n");
    ck_assert(rig.last.listed == VOLUME && rig.last.settings.volume == 40);
    ck_assert_int_eq(view().settings->volume, 40);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_slider_causes_one_save_at_a_time_and_the_newest_wins)
{
    start_screen(VOLUME | POWER);
    hear_set("dec-1", "{\"volume\":[5,10]}");
    hear_set("dec-1", "{\"volume\":[8,30]}");
    hear_set("dec-1", "{\"power\":[2,\"on\"],\"volume\":[7,20]}");
    rig_expect(&rig, "save settings {\"volume\":[5,10]}\n");
    rig_settings_saved(&rig, true);
    rig_expect_has(&rig, "save settings {\"power\":[2,\"on\"],\"volume\":[8,30]}\n");
    ck_assert_int_eq(rig.last.settings.volume, 10);
    rig_settings_saved(&rig, true);
    ck_assert_int_eq(rig.last.settings.volume, 30);
    rig_fini(&rig);
}
END_TEST

START_TEST(an_event_that_changes_nothing_gets_an_early_announcement)
{
    start_screen(VOLUME);
    hear_set("dec-1", "{\"volume\":[\"x\",40]}");
    rig_expect(&rig, "");
    hear_set("dec-1", "{\"power\":[5,\"off\"]}");
    hear_set("dec-1", "{\"power\":[5,\"off\"]}");
    rig_expect(&rig, "ann idle never\n");
    rig_settings_saved(&rig, true); /* none is running */
    ck_assert_int_eq(view().settings->has_value, 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_failed_save_is_reported_and_retried_with_backoff)
{
    static const unsigned delays_s[] = {1, 2, 4, 8, 16, 30, 30};

    start_screen(VOLUME);
    hear_set("dec-1", "{\"volume\":[4,39]}");
    hear_set("dec-1", "{\"volume\":[5,40]}"); /* while the first is being saved */
    for (size_t i = 0; i < sizeof delays_s / sizeof *delays_s; i++) {
        rig_settings_saved(&rig, false);
        rig_forget(&rig);
        hear_set("dec-1", "{\"volume\":[5,40]}");
        rig_pass(&rig, delays_s[i] * YK_SECOND - YK_MS);
        rig_expect_not(&rig, "save settings");
        ck_assert(yk_faults_equal(rig.announced, NOT_SAVED) && rig.last.listed == 0);
        rig_pass(&rig, YK_MS);
        rig_expect_has(&rig, "save settings");
    }
    rig_settings_saved(&rig, false);
    rig_forget(&rig);
    hear_set("dec-1", "{\"volume\":[6,41]}");
    rig_expect_has(&rig, "save settings {\"volume\":[6,41]}");
    rig_settings_saved(&rig, true);
    ck_assert(!yk_faults_any(rig.announced) && rig.last.settings.volume == 41);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_blocked_save_of_settings_does_not_delay_a_pairing)
{
    start_screen(VOLUME);
    hear_set("dec-1", "{\"volume\":[5,40]}");
    rig_intent(&rig, "dec-1", "enc-1", 7, "op-a");
    rig_expect_has(&rig, "ack 7/op-a applied");
    hear_set("dec-1", "{\"volume\":[6,41]}");
    rig.answer_detach = false;
    rig_stop(&rig);
    rig_forget(&rig);
    rig_settings_saved(&rig, true);
    rig_expect_not(&rig, "save settings"); /* a stop starts no save */
    rig_fini(&rig);
}
END_TEST

START_TEST(saved_settings_count_only_while_the_node_supports_them)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.settings = (struct yk_settings){.stamps = {[YK_SETTING_VOLUME] = 3, [YK_SETTING_NAME] = 2},
                                        .has_value = VOLUME | NAME,
                                        .volume = 9,
                                        .name = "Bar"};
    rig_start(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = NAME}, YK_FAULTS(YK_FAULT_SOUND_BUSY));
    rig_pass(&rig, YK_SECOND);
    ck_assert(rig.last.listed == NAME &&
              yk_faults_equal(rig.announced, YK_FAULTS(YK_FAULT_SOUND_BUSY)));
    ck_assert_str_eq(rig.last.settings.name, "Bar");
    hear_set("dec-1", "{\"name\":[4,null]}");
    rig_expect_has(&rig, "save settings {\"name\":[4,null],\"volume\":[3,9]}");
    rig_settings_saved(&rig, true);
    ck_assert(yk_slice_equal(view().options->name, yk_slice_of("under test")));
    rig_fini(&rig);
}
END_TEST

/* The longest ID, pairing, name, error text, traits and settings. */
static void start_widest(void)
{
    static char name[YK_NAME_MAX + 1];
    struct yk_traits traits = {
        .can = YK_SETTINGS_ALL,
        .display = YK_DISPLAY_CHANGING,
        .decodes = YK_FORMAT_CHANNEL | YK_FORMAT_STREAM,
        .showing = {64, X_64},
        .address = {{255, 255, 255, 255}, 32},
        .device = X_16 X_16 "xxxxxxxxxxxxxxx",
        .tv = {"HDMI-A-1", "SAMSUNG", {3840, 2160, 60}, 1, {{1920, 1080, 50}}}};

    rig_init(&rig, YK_ROLE_CONSUMER);
    memset(name, 1, YK_NAME_MAX);
    rig.options.name = yk_slice_of(name);
    rig.options.id = traits.showing;
    rig.disk.pairing =
        (struct yk_pairing){{63, X_16 X_16 X_16 "xxxxxxxxxxxxxxx"}, {YK_INT_MAX, {64, X_64}}};
    rig.settings = (struct yk_settings){.has_value = YK_SETTINGS_ALL & ~NAME & ~POWER & ~MESSAGE,
                                        .tv_channel = {"99999.999"},
                                        .fallback = {64, X_64},
                                        .rotate = 270,
                                        .bezel = {250, 250},
                                        .mode = {16384, 16384, 999, true},
                                        .tile = {16, 16, 16, 16},
                                        .tile_version = {YK_INT_MAX, UINT32_MAX},
                                        .volume = 100};
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        rig.settings.stamps[key] = key == YK_SETTING_POWER ? 0 : YK_STAMP_MAX;
    }
    rig_start(&rig);
    rig_traits(&rig, &traits, YK_NO_FAULTS);
}

START_TEST(the_widest_announcement_keeps_can_and_lists_every_setting_in_turn)
{
    yk_setting_set listed = 0;

    start_widest();
    for (int i = 0; i < 20 * YK_SETTING_END; i++) {
        rig_pass(&rig, YK_SECOND / 4);
        ck_assert(rig.last.traits.can == (YK_SETTINGS_ALL & ~MESSAGE) && rig.last.is_partial);
        ck_assert_int_eq(yk_settings_newer(&rig.settings, &rig.last.settings) & rig.last.listed, 0);
        listed |= rig.last.listed;
        rig_forget(&rig);
    }
    ck_assert_int_eq(listed, YK_SETTINGS_ALL & ~MESSAGE);
    hear_set(X_64, "{\"power\":[5,\"off\"]}");
    rig_settings_saved(&rig, true);
    ck_assert_int_eq(rig.last.settings.power, YK_POWER_OFF); /* the confirmation comes first */
    rig_fini(&rig);
}
END_TEST

START_TEST(as_many_settings_are_listed_as_fit)
{
    const struct yk_traits traits = {.can =
                                         YK_SETTINGS_ALL & ~YK_SETTING_BIT(YK_SETTING_TV_CHANNEL)};

    start_widest();
    rig_traits(&rig, &traits, YK_NO_FAULTS);
    hear_set(X_64, "{\"name\":[9007199254740991,\"x\"],\"power\":[5,\"off\"]}");
    rig_settings_saved(&rig, true);
    ck_assert(rig.last.is_partial && __builtin_popcount(rig.last.listed) > 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_source_whose_media_leave_no_room_keeps_its_media_and_its_name)
{
    char media[800];

    rig_init(&rig, YK_ROLE_PRODUCER);
    rig.settings =
        (struct yk_settings){.stamps[YK_SETTING_NAME] = 2, .has_value = NAME, .name = X_64};
    rig_start(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = NAME}, YK_NO_FAULTS);
    rig_pass(&rig, YK_SECOND);
    ck_assert_str_eq(rig.last.settings.name, X_64);
    snprintf(media, sizeof media, "{\"z\":\"%0790d\"}", 0);
    rig_media(&rig, media);
    ck_assert_uint_eq(rig.last.media.size, strlen(media));
    ck_assert(rig.last.traits.can == 0 && rig.last.name.size == strlen("under test"));
    rig_fini(&rig);
}
END_TEST

static void rename_to(const char *name, int stamp)
{
    char object[128];

    snprintf(object, sizeof object, "{\"name\":[%d,%s]}", stamp, name);
    hear_set("dec-1", object);
    rig_settings_saved(&rig, true);
    rig_pass(&rig, 3 * YK_SECOND);
}

START_TEST(the_configured_name_is_announced_as_an_alias_while_another_is_in_use)
{
    start_screen(NAME);
    ck_assert_uint_eq(rig.last.alias.size, 0);
    rename_to("\"Bar\"", 1);
    ck_assert(yk_slice_equal(rig.last.alias, yk_slice_of("under test")));
    rename_to("\"Patio\"", 2);
    ck_assert(yk_slice_equal(view().alias, yk_slice_of("under test")));
    rename_to("\"under test\"", 3);
    ck_assert_uint_eq(rig.last.alias.size, 0);
    rename_to("null", 4);
    ck_assert_uint_eq(rig.last.alias.size, 0);
    rig_fini(&rig);

    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.name = yk_slice_of("dec-1");
    rig_start(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = NAME}, YK_NO_FAULTS);
    rename_to("\"Bar\"", 1);
    ck_assert(rig.last.name.size == strlen("Bar") && rig.last.alias.size == 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(an_alias_is_left_out_only_when_the_media_leave_no_room)
{
    char media[YK_FRAME_MAX], name[YK_NAME_BYTES_MAX + 1] = "";
    char err[YK_REPORT_DETAIL_MAX];
    bool outranked_err = false, was_left_out = false;

    for (int i = 0; i < YK_NAME_MAX; i++) {
        strcat(name, "\xF0\x9F\x93\xBA");
    }
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig.options.name = yk_slice_of(name);
    rig.settings = (struct yk_settings){.stamps[YK_SETTING_NAME] = 2, .has_value = NAME};
    strcpy(rig.settings.name, name + 4);
    rig_start(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = NAME, .is_private = true}, YK_NO_FAULTS);
    snprintf(err, sizeof err, "%0100d", 0);
    for (int digits = 200; digits < 500; digits += 10) {
        snprintf(media, sizeof media, "{\"z\":\"%0*d\"}", digits, 0);
        rig_media(&rig, media);
        rig_report(&rig, YK_REPORT_ERROR, err);
        rig_pass(&rig, YK_SECOND / 2);
        ck_assert(rig.last.media.size == strlen(media) && rig.last.traits.is_private);
        ck_assert_str_eq(rig.last.settings.name, name + 4);
        outranked_err |= rig.last.has_err && rig.last.err.size < strlen(err) &&
                         yk_slice_equal(rig.last.alias, yk_slice_of(name));
        was_left_out |= rig.last.alias.size == 0 && rig.last.err.size == strlen(err);
        rig_forget(&rig);
    }
    ck_assert(outranked_err && was_left_out);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_desktop_stays_marked_private_while_the_mark_fits)
{
    struct yk_traits traits = {.is_private = true, .address = {{10, 0, 0, 1}, 8}, .device = "d"};
    bool was_alone = false;
    char media[YK_FRAME_MAX];
    size_t over = 0;

    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    rig_traits(&rig, &traits, YK_NO_FAULTS);
    for (int digits = 700; rig.last.traits.is_private || digits == 700; digits++) {
        struct yk_node_options options = rig.options;

        snprintf(media, sizeof media, "{\"z\":\"%0*d\"}", digits, 0);
        options.media = yk_slice_of(media);
        ck_assert(yk_node_fits(&options, &over));
        rig_media(&rig, media);
        rig_pass(&rig, 3 * YK_SECOND);
        ck_assert_uint_eq(rig.last.media.size, strlen(media));
        was_alone |= rig.last.traits.is_private && rig.last.traits.address.ip[0] == 0;
        rig_forget(&rig);
    }
    ck_assert(was_alone);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_returns_gets_what_it_missed_and_supports)
{
    rig_start_consumer(&rig);
    hear_set("tv", "{\"mute\":[5,true],\"power\":[5,\"off\"],\"volume\":[5,40]}");
    ck_assert_uint_eq(resends_within(10 * YK_SECOND), 0);
    hear_screen("tv", (struct yk_ann){0}, 0); /* too old */
    ck_assert_uint_eq(resends_within(10 * YK_SECOND), 0);
    hear_screen("tv", able, 5);
    hear_screen("tv", able, 5);
    ck_assert_uint_eq(resends_within(YK_REISSUE_MIN - 1), 0);
    ck_assert_uint_eq(resends_within(10 * YK_SECOND), 1);
    rig_expect_has(
        &rig,
        "evt set {\"screen\":\"tv\",\"settings\":{\"power\":[5,\"off\"]}}\nnote settings-resent");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_node_without_sequence_numbers_resends_nothing)
{
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig.disk.seq = YK_INT_MAX - 2;
    rig.wall_ns = INT64_MAX / 2;
    rig_start(&rig);
    rig_report(&rig, YK_REPORT_ACTIVE, "streaming");
    hear_set("tv", "{\"power\":[5,\"off\"]}");
    hear_screen("tv", able, 5);
    ck_assert_uint_eq(view().seq_left, 0);
    ck_assert_uint_eq(resends_within(10 * YK_SECOND), 0);
    rig_expect_not(&rig, "settings-resent");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_lost_file_is_restored_from_announcements_for_a_day)
{
    rig_start_consumer(&rig);
    hear_screen("tv", able, 5);
    for (int hour = 0; hour < 47; hour++) {
        resends_within(YK_HOUR / 8);
        rig.now += YK_HOUR * 7 / 8;
        hear_screen("tv", able, hour < 24 ? 5 : 0);
        ck_assert_uint_eq(resends_within(2 * YK_SECOND), hour >= 24);
    }
    rig.now += YK_HOUR;
    resends_within(YK_SECOND);
    hear_screen("tv", able, 0);
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

static void hear_removed(const char *detail)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .as.evt = {.event = YK_EVENT_REMOVED, .detail = yk_slice_of(detail)}};

    rig_hear(&rig, "cli-1", &frame);
}

START_TEST(a_removal_resets_a_new_node_but_not_the_original)
{
    rig_start_consumer(&rig);
    hear_screen("tv", able, 5);
    hear_removed("{\"node\":\"tv\"}");
    hear_screen("tv", (struct yk_ann){.traits.can = NAME}, 0); /* its driver is not ready yet */
    hear_screen("tv", able, 5);
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 0);
    hear_removed("{\"node\":[\"tv\"]}");
    hear_removed("{\"node\":\"unknown\"}");
    rig.wall_ns -= 2 * (int64_t)YK_HOUR; /* a replay */
    hear_removed("{\"node\":\"tv\"}");
    rig.wall_ns += 2 * (int64_t)YK_HOUR;
    hear_screen("tv", able, 0);
    resends_within(2 * YK_SECOND);
    rig_expect_has(&rig, "\"settings\":{\"volume\":[5,40]}}");
    hear_removed("{\"node\":\"tv\"}");
    hear_set("tv", "{\"power\":[9,\"off\"]}");
    hear_screen("tv", able, 0);
    resends_within(2 * YK_SECOND);
    rig_expect_has(&rig, "\"settings\":{\"power\":[9,\"off\"],\"volume\":[6,null]}}");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_reset_ends_the_warning_for_that_setting_only)
{
    const yk_setting_set rotate = YK_SETTING_BIT(YK_SETTING_ROTATE);

    start_screen(VOLUME);
    rig_traits(&rig, &(struct yk_traits){.can = VOLUME},
               YK_FAULTS(YK_FAULT_POWER_UNSUPPORTED, YK_FAULT_ROTATE_UNSUPPORTED));
    hear_set("dec-1", "{\"rotate\":[5,90]}");
    rig_expect_not(&rig, "save settings");
    hear_set("dec-1", "{\"rotate\":[6,null]}");
    rig_settings_saved(&rig, true);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_eq(rig.last.traits.can, VOLUME | rotate);
    ck_assert(!yk_faults_has(rig.announced, YK_FAULT_ROTATE_UNSUPPORTED));
    ck_assert(yk_faults_has(rig.announced, YK_FAULT_POWER_UNSUPPORTED));
    rig_fini(&rig);
}
END_TEST

START_TEST(a_resend_is_suppressed_key_by_key)
{
    rig_start_consumer(&rig);
    hear_set("tv", "{\"power\":[5,\"off\"],\"volume\":[5,40]}");
    hear_screen("tv", able, 0);
    hear_set("tv", "{\"power\":[5,\"off\"],\"volume\":[4,10]}");
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 1);
    rig_expect_has(&rig, "\"settings\":{\"volume\":[5,40]}}");
    hear_screen("tv", able, 0);
    hear_set("tv", "{\"power\":[6,\"on\"]}");
    hear_screen("tv", (struct yk_ann){.traits.can = VOLUME | POWER, .is_partial = true}, 5);
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_partial_announcement_says_nothing_of_the_other_keys)
{
    struct yk_ann partial = {.traits.can = VOLUME | POWER, .is_partial = true, .listed = POWER};
    struct yk_id tv = {2, "tv"};

    rig_start_consumer(&rig);
    hear_screen("tv", able, 5);
    hear_screen("tv", partial, 0);
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 0);
    ck_assert_int_eq(yk_peers_find(view().peers, &tv)->settings.volume, 40);
    partial.listed = VOLUME;
    hear_screen("tv", partial, 0);
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), 1);
    ck_assert_int_eq(yk_peers_find(view().peers, &tv)->settings.has_value, 0);
    hear_screen("tv",
                (struct yk_ann){
                    .name = yk_slice_of("Bar"),
                    .listed = NAME,
                    .settings = {.stamps[YK_SETTING_NAME] = 1, .has_value = NAME, .name = "Bar"}},
                0);
    ck_assert_int_eq(strcmp(yk_peer_settings(yk_peers_find(view().peers, &tv)).name, "Bar"), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(the_cache_and_the_waiting_resends_are_bounded)
{
    char id[16];

    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.tracked = 100;
    rig_start(&rig);
    for (int i = 0; i < 110; i++) {
        snprintf(id, sizeof id, "tv-%d", i);
        hear_set(id, "{\"volume\":[5,40]}");
    }
    ck_assert_uint_eq(view().settings_cache->table.count, 100);
    for (int i = 0; i < 90; i++) {
        snprintf(id, sizeof id, "tv-%d", i);
        hear_screen(id, able, 0);
    }
    ck_assert_uint_eq(resends_within(2 * YK_SECOND), YK_SETTINGS_RESENDS_MAX);
    rig_expect_not(&rig, "\"tv-9\"");
    rig.now += YK_INTENT_CACHE_TTL;
    rig_pass(&rig, YK_SECOND);
    ck_assert_uint_eq(view().settings_cache->table.count, 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_fallback_source_sends_key_frames_for_a_screen_that_begins_to_show_it)
{
    struct yk_ann ann = {.traits.showing = {5, "enc-1"}, .pairing = {{5, "enc-2"}, {1, {1, "a"}}}};

    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    rig_forget(&rig);
    hear_screen("tv", ann, 0);
    rig_expect_has(&rig, "refresh");
    rig_pass(&rig, YK_KEY_FRAME_FALLBACK_WAIT + YK_KEY_FRAME_APART);
    rig_forget(&rig);
    hear_screen("tv", ann, 0);
    rig_expect_not(&rig, "refresh");
    ann.wants_key_frame = true;
    hear_screen("tv", ann, 0);
    rig_expect_has(&rig, "refresh");
    rig_fini(&rig);
}
END_TEST

START_TEST(the_paired_source_sends_key_frames_when_the_fallback_ends)
{
    struct yk_ann ann = {.traits.showing = {5, "enc-2"}, .pairing = {{5, "enc-1"}, {1, {1, "a"}}}};

    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    for (int i = 0; i < 20; i++) {
        hear_screen("tv", ann, 0);
        rig_pass(&rig, 2 * YK_SECOND);
    }
    rig_expect_not(&rig, "refresh");
    ann.traits.showing = (struct yk_id){0};
    hear_screen("tv", ann, 0);
    rig_expect_has(&rig, "refresh");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_with_a_fallback_requests_key_frames_in_any_state)
{
    start_screen(YK_SETTINGS_ALL);
    hear_set("dec-1", "{\"fallback\":[5,\"enc-2\"]}");
    rig_settings_saved(&rig, true);
    rig_damage(&rig);
    rig_pass(&rig, YK_SECOND);
    ck_assert_uint_eq(rig.key_frame_requests, 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(only_a_paired_screen_without_its_picture_announces_a_fallback)
{
    rig_start_paired(&rig);
    rig_traits(&rig, &(struct yk_traits){.showing = {5, "enc-2"}}, YK_NO_FAULTS);
    rig_report(&rig, YK_REPORT_PENDING, "no stream");
    ck_assert_str_eq(rig.last.traits.showing.text, "enc-2");
    rig_report(&rig, YK_REPORT_ACTIVE, "video");
    ck_assert_str_eq(rig.last.traits.showing.text, "");
    rig.faults = YK_FAULTS(YK_FAULT_OFF_HOURS);
    rig_report(&rig, YK_REPORT_ACTIVE, "outside its hours");
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_str_eq(rig.last.traits.showing.text, "enc-2");
    rig_intent(&rig, "dec-1", NULL, 8, "op-a");
    ck_assert_str_eq(rig.last.traits.showing.text, "");
    rig_fini(&rig);
}
END_TEST

START_TEST(fallbacks_hear_of_a_presentation_at_once)
{
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    rig_report(&rig, YK_REPORT_ACTIVE, "video");
    for (int turn = 0; turn < 4; turn++) {
        yk_faults faults = turn % 2 == 0 ? YK_FAULTS(YK_FAULT_NO_PRESENTER) : YK_NO_FAULTS;

        rig.faults = faults;
        rig_report(&rig, YK_REPORT_ACTIVE, "video");
        rig_pass(&rig, 250 * YK_MS);
        ck_assert(yk_faults_equal(rig.last.faults, faults));
    }
    rig_fini(&rig);
}
END_TEST

static void save_tile_for(uint64_t n)
{
    struct yk_version version = {.n = n};
    char value[64], object[128];

    ck_assert(yk_id_parse(&version.author, yk_slice_of("op-a")));
    yk_tile_format(value, sizeof value, (struct yk_tile){2, 2, 1, 2}, yk_version_tag(&version));
    snprintf(object, sizeof object, "{\"tile\":[%u,\"%s\"]}", (unsigned)n, value);
    rig_forget(&rig);
    hear_set("dec-1", object);
    rig_settings_saved(&rig, true);
}

static void pair_again(uint64_t n)
{
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", "enc-1", n, "op-a");
}

static void expect_new_picture(void)
{
    rig_expect_has(&rig, "ann pending");
    rig_expect_not(&rig, "ann active");
    rig_expect_not(&rig, "detach");
    ck_assert_uint_eq(rig_count(&rig, "attach "), 1);
    rig_report(&rig, YK_REPORT_ACTIVE, "");
    ck_assert_int_eq(rig.last.state, YK_STATE_ACTIVE);
}

START_TEST(another_tile_of_the_same_source_is_pending_until_the_driver_confirms_it)
{
    rig_start_paired(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = YK_SETTING_BIT(YK_SETTING_TILE)}, YK_NO_FAULTS);
    save_tile_for(8);
    rig_expect_not(&rig, "ann pending");
    pair_again(8);
    expect_new_picture();
    pair_again(9); /* the whole picture */
    expect_new_picture();
    pair_again(10);
    rig_expect_not(&rig, "ann pending");
    save_tile_for(10); /* it has arrived after its pairing */
    expect_new_picture();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        settings_are_saved_before_they_are_in_effect_or_announced,
        a_slider_causes_one_save_at_a_time_and_the_newest_wins,
        an_event_that_changes_nothing_gets_an_early_announcement,
        a_failed_save_is_reported_and_retried_with_backoff,
        a_blocked_save_of_settings_does_not_delay_a_pairing,
        saved_settings_count_only_while_the_node_supports_them,
        the_widest_announcement_keeps_can_and_lists_every_setting_in_turn,
        as_many_settings_are_listed_as_fit,
        a_source_whose_media_leave_no_room_keeps_its_media_and_its_name,
        the_configured_name_is_announced_as_an_alias_while_another_is_in_use,
        an_alias_is_left_out_only_when_the_media_leave_no_room,
        a_desktop_stays_marked_private_while_the_mark_fits,
        a_screen_that_returns_gets_what_it_missed_and_supports,
        a_node_without_sequence_numbers_resends_nothing,
        a_lost_file_is_restored_from_announcements_for_a_day,
        a_removal_resets_a_new_node_but_not_the_original,
        a_reset_ends_the_warning_for_that_setting_only,
        a_resend_is_suppressed_key_by_key,
        a_partial_announcement_says_nothing_of_the_other_keys,
        the_cache_and_the_waiting_resends_are_bounded,
        a_fallback_source_sends_key_frames_for_a_screen_that_begins_to_show_it,
        the_paired_source_sends_key_frames_when_the_fallback_ends,
        a_screen_with_a_fallback_requests_key_frames_in_any_state,
        only_a_paired_screen_without_its_picture_announces_a_fallback,
        fallbacks_hear_of_a_presentation_at_once,
        another_tile_of_the_same_source_is_pending_until_the_driver_confirms_it,
        NULL,
    };

    return suite_main("node_settings", tests);
}
