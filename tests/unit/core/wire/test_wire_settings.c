/* Values, order and JSON of settings and traits (docs/spec/extensions.md#settings). */
#include "core/wire/frame.h"

#include "core/wire/setting_words.h"
#include "lib/suite.h"

#define TV "\xf0\x9f\x93\xba"
#define TV_8 TV TV TV TV TV TV TV TV
#define TV_64 TV_8 TV_8 TV_8 TV_8 TV_8 TV_8 TV_8 TV_8
#define X_16 "xxxxxxxxxxxxxxxx"
#define X_64 X_16 X_16 X_16 X_16

static struct yk_settings one(enum yk_setting key, uint64_t stamp, const char *value)
{
    struct yk_settings settings = {0};

    ck_assert(yk_setting_parse(&settings, key, yk_slice_of(value)));
    settings.stamps[key] = stamp;
    return settings;
}

/* The settings that a `set` event with this object carries, as text; "!": none. */
static const char *read_event(const char *object)
{
    static char text[512];
    char detail[YK_FRAME_MAX];
    struct yk_settings settings;
    struct yk_id id;

    snprintf(detail, sizeof detail, "{\"screen\":\"tv\",\"settings\":%s}", object);
    if (!yk_set_event_read(yk_slice_of(detail), &id, &settings)) {
        return "!";
    }
    ck_assert_str_eq(id.text, "tv");
    return yk_settings_format(&settings, yk_settings_written(&settings), text, sizeof text);
}

static struct yk_ann read_ann(const char *before, const char *after)
{
    static struct yk_decoder decoder;
    static char text[YK_FRAME_MAX];
    struct yk_frame frame;

    snprintf(text, sizeof text,
             "{\"body\":{%s\"err\":null,\"kind\":\"hdmi\",\"media\":null,\"name\":\"Bar\","
             "\"pairing\":null,\"role\":\"producer\",%s\"state\":\"active\"},\"origin\":\"a\","
             "\"seq\":1,\"sig\":\"\",\"ts\":1,\"type\":\"ann\",\"v\":1}",
             before, after);
    ck_assert(yk_frame_read_envelope(&decoder, yk_slice_of(text), YK_PATH_AUTO, &frame) ==
              YK_DROP_NONE);
    ck_assert(yk_frame_read_body(&decoder, &frame));
    return frame.as.ann;
}

START_TEST(valid_values_come_back_as_text_and_through_an_event)
{
    static const char *const valid[YK_SETTING_END][4] = {
        {"12,20", "0,0", "", "250,250"},
        {"on", "off", "", "on"},
        {"sky-1", X_64, "", "0"},
        {"banner:1:a", "full:99999999999:\"a\": \\", "", "banner:90:" X_64 X_64 X_16 X_16},
        {"1920x1080@50", "16384x16384i@999", "", "1x1@1"},
        {"on", "off", "", "on"},
        {"A \"B\" \\", TV_64, "", "\xc2\xa3"},
        {"on", "off", "", "auto"},
        {"0", "90", "", "270"},
        {"2x2:1,2@17.e40c292c", "1x2:1,1@0.00000000", "",
         "16x16:16,16@9223372036854775807.ffffffff"},
        {"206", "5.1", "", "99999.999"},
        {"0", "100", "", "40"},
    };
    char text[YK_SETTING_TEXT_MAX];
    uint8_t detail[YK_FRAME_MAX];
    struct yk_id id = {2, "tv"};

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        ck_assert_int_eq(yk_setting_find(yk_slice_of(yk_setting_name(key))), key);
        ck_assert_str_ne(yk_setting_values(key), "");
        for (size_t i = 0; i < 4; i++) {
            struct yk_settings sent = one(key, YK_STAMP_MAX, valid[key][i]), got;
            struct yk_slice bytes = {detail, yk_set_event_write(&id, &sent, detail)};

            ck_assert(yk_set_event_read(bytes, &id, &got));
            ck_assert_str_eq(yk_setting_format(&got, key, text), valid[key][i]);
            ck_assert_int_eq(yk_setting_compare(&sent, &got, key), 0);
        }
    }
}
END_TEST

START_TEST(an_invalid_value_changes_nothing)
{
    static const char *const invalid[YK_SETTING_END][6] = {
        {"12"},
        {"true", "On", "1"},
        {"a b", X_64 "x", "\xc3\xa4"},
        {"Last orders", "banner:1:"},
        {"1920x1080", "auto"},
        {"true", "On", "1"},
        {"a\nb", "a\x7f", "a\xc2\x85", "\xff", TV_64 "x"},
        {"standby", "o"},
        {"45", "360", "-90", "90.0"},
        {"2x2"},
        {"0", "5.", "ESPN", "5.1.2", "100000"},
        {"101", "-1", "4x", "4294967336", " 4"},
    };
    struct yk_settings settings = one(YK_SETTING_VOLUME, 3, "7");

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        for (size_t i = 0; invalid[key][i] != NULL; i++) {
            ck_assert_msg(!yk_setting_parse(&settings, key, yk_slice_of(invalid[key][i])), "%s",
                          invalid[key][i]);
        }
    }
    ck_assert_int_eq(settings.has_value, YK_SETTING_BIT(YK_SETTING_VOLUME));
    ck_assert_int_eq(settings.volume, 7);
}
END_TEST

START_TEST(invalid_entries_and_unknown_keys_are_skipped)
{
    static const char *const skipped[] = {
        "\"bezel\":[1,2]",     "\"mute\":[1,\"on\"]",
        "\"mute\":true",       "\"mute\":[1]",
        "\"mute\":[1,true,2]", "\"mute\":[0,true]",
        "\"mute\":[-1,true]",  "\"mute\":[9007199254740992,true]",
        "\"mute\":[[1],true]", "\"name\":[1,true]",
        "\"name\":[1,\"\"]",   "\"name\":[1,\"" TV_64 TV "\"]",
        "\"power\":[1,1]",     "\"rotate\":[1,\"90\"]",
        "\"rotate\":[1,90.0]", "\"rotate\":[1,91]",
    };
    char object[YK_FRAME_MAX / 2];

    for (size_t i = 0; i < sizeof skipped / sizeof *skipped; i++) {
        snprintf(object, sizeof object, "{%s,\"volume\":[5,40]}", skipped[i]);
        ck_assert_str_eq(read_event(object), "volume=40");
    }
    ck_assert_str_eq(read_event("{\"later\":[1,2],\"volume\":[5,40]}"), "volume=40");
    ck_assert_str_eq(read_event("{\"mute\":[2,null],\"power\":[1,\"off\"]}"), "mute= power=off");
    ck_assert_str_eq(read_event("{\"mute\":[0,null]}"), "!");
    ck_assert_str_eq(read_event("[1]"), "!");
}
END_TEST

START_TEST(an_event_without_a_node_or_settings_is_ignored)
{
    static const char *const details[] = {
        "",
        "[]",
        "{}",
        "{\"screen\":\"tv\"}",
        "{\"screen\":1,\"settings\":{\"mute\":[1,true]}}",
        "{\"screen\":\"t v\",\"settings\":{\"mute\":[1,true]}}",
    };
    struct yk_settings settings;
    struct yk_id id;

    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        ck_assert(!yk_set_event_read(yk_slice_of(details[i]), &id, &settings));
    }
}
END_TEST

START_TEST(the_higher_stamp_wins_and_then_the_greater_canonical_value)
{
    struct yk_settings ascending[] = {
        one(YK_SETTING_VOLUME, 0, ""),    one(YK_SETTING_VOLUME, 1, "10"),
        one(YK_SETTING_VOLUME, 1, "100"), one(YK_SETTING_VOLUME, 1, "9"),
        one(YK_SETTING_VOLUME, 1, ""),    one(YK_SETTING_VOLUME, 2, "0"),
    };
    size_t count = sizeof ascending / sizeof *ascending;

    for (size_t a = 0; a < count; a++) {
        for (size_t b = 0; b < count; b++) {
            struct yk_settings merged = ascending[a];

            ck_assert_int_eq(yk_settings_merge(&merged, &ascending[b]),
                             b > a ? YK_SETTING_BIT(YK_SETTING_VOLUME) : 0);
            ck_assert_int_eq(
                yk_setting_compare(&merged, &ascending[a > b ? a : b], YK_SETTING_VOLUME), 0);
        }
    }
}
END_TEST

START_TEST(a_new_stamp_is_above_the_known_one_whatever_the_clock_says)
{
    ck_assert_uint_eq(yk_setting_next_stamp(0, 1796000000512), 1796000000512);
    ck_assert_uint_eq(yk_setting_next_stamp(1796000000512, 1796000000512), 1796000000513);
    ck_assert_uint_eq(yk_setting_next_stamp(7, -5), 8);
    ck_assert_uint_eq(yk_setting_next_stamp(7, INT64_MAX), 8);
    ck_assert_uint_eq(yk_setting_next_stamp(YK_STAMP_MAX, 5), YK_STAMP_MAX);
}
END_TEST

START_TEST(text_is_cut_between_characters)
{
    struct yk_settings settings = one(YK_SETTING_NAME, 1, TV_8);
    char text[12];

    ck_assert_str_eq(
        yk_settings_format(&settings, YK_SETTING_BIT(YK_SETTING_NAME), text, sizeof text),
        "name=" TV);
}
END_TEST

START_TEST(traits_are_read_and_written_alike)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    const char *before = "\"address\":\"10.3.0.21/24\",\"applying\":true,"
                         "\"can\":[\"name\",\"power\"],"
                         "\"decodes\":[\"channel\",\"stream\"],"
                         "\"device\":\"10.0.5.1:80\",\"display\":\"changing\",";
    const char *after = "\"settings\":{\"name\":[4,true],\"power\":[0,null]},"
                        "\"settings_partial\":true,\"showing\":\"sky\",";
    uint8_t bytes[YK_FRAME_MAX + 1] = {0};
    struct yk_auth open = {0};

    frame.as.ann = read_ann(before, after);
    ck_assert_str_eq(frame.as.ann.settings.name, "Bar");
    ck_assert_int_eq(frame.as.ann.traits.display, YK_DISPLAY_CHANGING);
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, before));
    ck_assert_ptr_nonnull(strstr((char *)bytes, after));
    after = "\"preview\":{\"port\":65535},\"private\":true,";
    frame.as.ann = read_ann("", after);
    ck_assert(frame.as.ann.traits.preview_port == 65535 && frame.as.ann.traits.is_private);
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, after));
}
END_TEST

START_TEST(a_mac_address_is_read_in_any_usual_form)
{
    static const char *const forms[] = {"C2:00:0A:6C:32:DB", "c2-00-0a-6c-32-db", "c200.0a6c.32db",
                                        "C2000A6C32DB"};
    static const char *const others[] = {"",
                                         "C2:00:0A:6C:32",
                                         "C2:00:0A:6C:32:DB:00",
                                         "C2:00:0A:6C:32:DG",
                                         "00:00:00:00:00:00",
                                         "ff:ff:ff:ff:ff:ff",
                                         "1.2E+11"};
    const char *both = "\"mac\":\"C2:00:0A:6C:32:DB\",\"mac_found\":\"C2:00:00:00:00:01\",";
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    uint8_t bytes[YK_FRAME_MAX + 1] = {0};
    struct yk_auth open = {0};

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const char *text = YK_MAC_TEXT(yk_mac_parse(yk_slice_of(forms[i])));

        ck_assert_str_eq(text, forms[0]);
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        struct yk_mac mac = yk_mac_parse(yk_slice_of(others[i]));

        ck_assert_msg(YK_MAC_TEXT(mac)[0] == '\0' && !yk_mac_matches(mac, mac), "%s", others[i]);
    }
    frame.as.ann = read_ann(both, "");
    ck_assert(yk_mac_matches(frame.as.ann.traits.mac, yk_mac_parse(yk_slice_of(forms[0]))));
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, both));
}
END_TEST

START_TEST(traits_of_another_form_count_as_absent)
{
    static const char *const others[] = {
        "\"can\":\"power\",\"decodes\":7,\"device\":[],\"display\":true,",
        "\"can\":[\"zoom\",[\"power\"]],\"decodes\":[\"ndi\"],\"device\":\"a b\",",
        "\"device\":\"" X_64 X_16 X_16 "\",",
        "\"device\":\"a\\\\\",",
        "\"address\":\"10.3.0.21\",\"preview\":80,\"private\":1,",
        "\"address\":\"10.3.0.21/33\",\"preview\":{},",
        "\"address\":\"10.3.0.21/24 \",\"preview\":{\"port\":65536},",
        "\"address\":\"0.3.0.21/24\",\"preview\":{\"port\":\"80\"},",
        "\"device\":\"\xc3\xa4\",",
    };
    static const struct yk_traits none;

    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        struct yk_ann ann = read_ann(
            others[i],
            "\"settings\":{\"name\":[1,\"Pub\"]},\"settings_partial\":1,\"showing\":\"a b\",");

        ck_assert(yk_traits_equal(&ann.traits, &none));
        ck_assert(ann.listed == 0 && !ann.is_partial);
    }
    ck_assert_int_eq(read_ann("\"display\":\"dimmed\",", "").traits.display, YK_DISPLAY_UNKNOWN);
}
END_TEST

START_TEST(an_alias_is_any_valid_name)
{
    static const struct yk_auth open;
    const char *members =
        "\"address\":\"10.3.0.21/24\",\"alias\":\"55\\\" TV\",\"can\":[\"name\"],";
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    uint8_t bytes[YK_FRAME_MAX + 1] = "";

    frame.as.ann = read_ann(members, "");
    ck_assert(yk_slice_equal(frame.as.ann.alias, yk_slice_of("55\" TV")));
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, members));
    ck_assert_uint_eq(read_ann("\"alias\":\"" TV_64 "\",", "").alias.size, strlen(TV_64));
    ck_assert_uint_eq(read_ann("\"alias\":\"" X_64 "x\",", "").alias.size, 0);
    ck_assert_uint_eq(read_ann("\"alias\":7,", "").alias.size, 0);
}
END_TEST

START_TEST(a_switcher_is_announced_as_the_device)
{
    static const struct yk_auth open;
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    uint8_t bytes[YK_FRAME_MAX + 1] = "";

    frame.as.ann = read_ann("", "\"system\":\"bar\",");
    ck_assert_str_eq(yk_device_text(&frame.as.ann.traits), "bar");
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, "\"state\":\"active\",\"system\":\"bar\""));
}
END_TEST

START_TEST(traits_differ_in_every_member)
{
    struct yk_traits each[] = {
        {.can = 0},
        {.display = YK_DISPLAY_ON},
        {.decodes = YK_FORMAT_STREAM},
        {.can = 1},
        {.showing = {1, "a"}},
        {.device = "a"},
        {.release = "1"},
        {.keeps = {1, "a"}},
        {.system = {1, "a"}},
        {.preview_port = 80},
        {.is_private = true},
        {.address.prefix = 8},
        {.mac = {{1}}},
        {.mac_found = {{1}}},
        {.is_applying = true},
        {.has_volume = true},
        {.volume = 1},
        {.wake = {{1}}},
        {.tv.port = "A"},
        {.tuned.stamp = 1},
        {.tuned.result = YK_TUNE_DONE},
        {.tuned.channel = {"5"}},
        {.tuned.is_assumed = true},
        {.tuned.is_standby = true},
        {.tuned.name = "A"},
        {.tuned.title = "A"},
    };

    for (size_t i = 1; i < sizeof each / sizeof *each; i++) {
        ck_assert(!yk_traits_equal(&each[0], &each[i]));
    }
    yk_traits_set_device(&each[0], yk_slice_of("a\""));
    ck_assert_str_eq(each[0].device, "");
}
END_TEST

START_TEST(a_volume_of_0_to_100_is_a_trait)
{
    static const struct yk_auth open;
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = {1, "a"}, .seq = 1};
    uint8_t bytes[YK_FRAME_MAX + 1] = "";

    frame.as.ann = read_ann("", "\"volume\":100,");
    ck_assert(frame.as.ann.traits.has_volume && frame.as.ann.traits.volume == 100);
    ck_assert_uint_gt(yk_frame_encode(&frame, &open, bytes), 0);
    ck_assert_ptr_nonnull(strstr((char *)bytes, "\"volume\":100}"));
    ck_assert(read_ann("", "\"volume\":0,").traits.has_volume);
    ck_assert(!read_ann("", "\"volume\":101,").traits.has_volume);
    ck_assert(!read_ann("", "\"volume\":\"40\",").traits.has_volume);
}
END_TEST

START_TEST(a_typed_number_may_end_in_a_zero_fraction)
{
    struct yk_settings settings = {0};

    ck_assert(yk_setting_parse_typed(&settings, YK_SETTING_VOLUME, "40.00"));
    ck_assert(!yk_setting_parse_typed(&settings, YK_SETTING_VOLUME, "50.50"));
    ck_assert(!yk_setting_parse_typed(&settings, YK_SETTING_VOLUME, "50."));
    ck_assert_uint_eq(settings.volume, 40);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        valid_values_come_back_as_text_and_through_an_event,
        an_invalid_value_changes_nothing,
        invalid_entries_and_unknown_keys_are_skipped,
        an_event_without_a_node_or_settings_is_ignored,
        the_higher_stamp_wins_and_then_the_greater_canonical_value,
        a_new_stamp_is_above_the_known_one_whatever_the_clock_says,
        text_is_cut_between_characters,
        traits_are_read_and_written_alike,
        a_mac_address_is_read_in_any_usual_form,
        traits_of_another_form_count_as_absent,
        an_alias_is_any_valid_name,
        a_switcher_is_announced_as_the_device,
        traits_differ_in_every_member,
        a_volume_of_0_to_100_is_a_trait,
        a_typed_number_may_end_in_a_zero_fraction,
        NULL,
    };

    return suite_main("wire_settings", tests);
}
