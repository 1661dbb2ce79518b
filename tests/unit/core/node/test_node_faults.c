#include <stdio.h>
#include <string.h>

#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

START_TEST(every_row_has_its_own_code_and_all_texts)
{
    yk_faults none = YK_NO_FAULTS;

    for (enum yk_fault fault = YK_FAULT_NONE + 1; fault < YK_FAULT_END; fault++) {
        const struct yk_fault_info *info = yk_fault_info(fault);

        ck_assert_int_eq(yk_fault_parse(yk_slice_of(info->code)),
                         fault >= YK_FAULT_FIRST_ANNOUNCED ? fault : YK_FAULT_UNKNOWN);
        ck_assert(yk_faults_any(YK_FAULTS(fault)) == (fault >= YK_FAULT_FIRST_ANNOUNCED));
        ck_assert(info->label[0] != 0 && info->detail[0] != 0 && info->remedy[0] != 0);
        ck_assert_uint_le(strlen(info->label), 16); /* it has to fit a tile */
    }
    ck_assert_int_eq(yk_fault_parse(yk_slice_of("from-a-later-release")), YK_FAULT_UNKNOWN);
    ck_assert_int_eq(yk_faults_next(&none), YK_FAULT_NONE);
}
END_TEST

/* Every pair of faults, so within one word of the set and across both. */
START_TEST(sets_of_faults_are_merged_compared_and_listed_in_order)
{
    _Static_assert(YK_FAULT_END > 64, "the second word is in use");

    for (enum yk_fault a = YK_FAULT_FIRST_ANNOUNCED; a < YK_FAULT_END; a++) {
        for (enum yk_fault b = a + 1; b < YK_FAULT_END; b++) {
            yk_faults both = yk_faults_merge(YK_FAULTS(b), YK_FAULTS(a));

            ck_assert(
                yk_faults_has(both, a) && !yk_faults_has(YK_FAULTS(a), b) &&
                yk_faults_equal(both, YK_FAULTS(a, b)) && !yk_faults_equal(both, YK_FAULTS(a)) &&
                yk_faults_equal(yk_faults_common(both, YK_FAULTS(b)), YK_FAULTS(b)) &&
                !yk_faults_any(yk_faults_common(YK_FAULTS(a), YK_FAULTS(b))) &&
                yk_faults_next(&both) == a && yk_faults_next(&both) == b && !yk_faults_any(both));
        }
    }
}
END_TEST

START_TEST(codes_are_announced_while_they_last)
{
    rig_start_paired(&rig);
    rig.faults = YK_FAULTS(YK_FAULT_PACKET_LOSS, YK_FAULT_SOUND_BUSY, YK_FAULT_UNKNOWN_WARNING);
    rig_report(&rig, YK_REPORT_ACTIVE, "");
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert(yk_faults_equal(rig.announced, rig.faults));
    rig_bye(&rig, "enc-1");
    ck_assert(yk_faults_equal(rig.announced, YK_FAULTS(YK_FAULT_SOURCE_UNREACHABLE)));
    rig_intent(&rig, "dec-1", NULL, 8, "op-a");
    ck_assert(yk_faults_equal(rig.announced, YK_NO_FAULTS));
    rig_fini(&rig);
}
END_TEST

/* A row in the wrong place would turn the devices of a mixed site red, or hide a fault there. */
START_TEST(faults_has_no_warning_that_0_3_0_lacks_and_warnings_has_no_fault)
{
    static const char released[] =
        " file-skipped input-too-slow reduced-quality usb-unknown-importer audio-input-failed"
        " subtitles-unsupported sound-no-device sound-denied sound-busy sound-failed"
        " sound-unplayable hwdec-no-device hwdec-denied hwdec-failed hwdec-hung rotate-failed"
        " power-unsupported rotate-unsupported no-osd fallback-failed usb-not-flushed"
        " usb-was-mounted input-discarded settings-not-saved ";

    for (enum yk_fault fault = YK_FAULT_FIRST_ANNOUNCED; fault < YK_FAULT_END; fault++) {
        const struct yk_fault_info *info = yk_fault_info(fault);
        yk_faults faults = YK_FAULTS(fault), warnings = yk_faults_split(&faults);
        char word[64];

        snprintf(word, sizeof word, " %s ", info->code);

        bool is_new_warning = info->impact == YK_IMPACT_NONE && strstr(released, word) == NULL;

        ck_assert_msg(yk_faults_has(warnings, fault) == is_new_warning &&
                          yk_faults_has(faults, fault) != is_new_warning,
                      "%s: add new warnings at the end of faults.def, and faults above them",
                      info->code);
    }
}
END_TEST

START_TEST(a_new_warning_is_announced_outside_faults)
{
    static const struct yk_auth open_mode;
    struct yk_frame frame = {
        .type = YK_TYPE_ANN,
        .seq = 1,
        .as.ann = {.role = YK_ROLE_PRODUCER,
                   .kind = YK_KIND_HDMI,
                   .state = YK_STATE_ACTIVE,
                   .faults = YK_FAULTS(YK_FAULT_FILE_SKIPPED, YK_FAULT_UNKNOWN_WARNING)}};
    char text[YK_FRAME_MAX + 1];

    ck_assert(yk_id_parse(&frame.origin, yk_slice_of("menu")));
    text[yk_frame_encode(&frame, &open_mode, (uint8_t *)text)] = '\0';
    ck_assert_ptr_nonnull(strstr(text, "\"faults\":[\"file-skipped\"],"));
    ck_assert_ptr_nonnull(strstr(text, "\"active\",\"warnings\":[\"unknown-warning\"]}"));
    frame.as.ann.faults = YK_FAULTS(YK_FAULT_FILE_SKIPPED);
    text[yk_frame_encode(&frame, &open_mode, (uint8_t *)text)] = '\0';
    ck_assert_ptr_null(strstr(text, "warnings"));
    frame.as.ann.faults = YK_FAULTS(YK_FAULT_UNKNOWN_WARNING);
    text[yk_frame_encode(&frame, &open_mode, (uint8_t *)text)] = '\0';
    ck_assert_ptr_nonnull(strstr(text, "\"warnings\":[\"unknown-warning\"]"));
    ck_assert_ptr_null(strstr(text, "faults"));
}
END_TEST

START_TEST(no_entry_of_warnings_is_read_as_a_fault)
{
    const struct {
        const char *member;
        yk_faults wanted;
    } cases[] = {
        {"[\"from-a-later-release\"]", YK_FAULTS(YK_FAULT_UNKNOWN_WARNING)},
        {"[\"no-signal\",\"offline\",7,[\"no-osd\"]]", YK_FAULTS(YK_FAULT_UNKNOWN_WARNING)},
        {"[\"no-osd\"]", YK_FAULTS(YK_FAULT_NO_OSD)},
        {"\"no-osd\"", YK_NO_FAULTS},
    };
    static struct yk_decoder decoder;

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_frame frame;
        char text[YK_FRAME_MAX];

        snprintf(text, sizeof text,
                 "{\"body\":{\"err\":null,\"kind\":\"hdmi\",\"media\":null,\"name\":\"Menu\","
                 "\"pairing\":null,\"role\":\"producer\",\"state\":\"active\",\"warnings\":%s},"
                 "\"origin\":\"menu\",\"seq\":1,\"sig\":\"\",\"ts\":1,\"type\":\"ann\",\"v\":1}",
                 cases[i].member);
        ck_assert_int_eq(yk_frame_read_envelope(&decoder, yk_slice_of(text), YK_PATH_AUTO, &frame),
                         YK_DROP_NONE);
        ck_assert(yk_frame_read_body(&decoder, &frame));
        ck_assert_msg(yk_faults_equal(frame.as.ann.faults, cases[i].wanted), "%s", cases[i].member);
    }
}
END_TEST

START_TEST(a_new_cause_of_a_failure_does_not_wait_for_the_retry)
{
    rig_start_paired(&rig);
    rig.faults = YK_FAULTS(YK_FAULT_DEVICE_OFFLINE);
    rig_report(&rig, YK_REPORT_ERROR, "offline");
    rig.faults = YK_FAULTS(YK_FAULT_DEVICE_REFUSED);
    rig_report(&rig, YK_REPORT_ERROR, "refused");
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert(yk_faults_equal(rig.announced, rig.faults));
    rig_fini(&rig);
}
END_TEST

/* Returns the codes of a failed producer whose media leave `room` bytes in a frame. */
static yk_faults announced_with_room(int room, yk_faults faults)
{
    char media[2 * YK_FRAME_MAX];
    size_t over;
    yk_faults announced;

    rig_init(&rig, YK_ROLE_PRODUCER);
    snprintf(media, sizeof media, "{\"x\":\"%*s\"}", YK_FRAME_MAX, "");
    rig.options.media = yk_slice_of(media);
    ck_assert(!yk_node_fits(&rig.options, &over));
    snprintf(media, sizeof media, "{\"x\":\"%*s\"}", YK_FRAME_MAX - (int)over - room, "");
    rig.options.media = yk_slice_of(media);
    rig_start(&rig);
    rig.faults = faults;
    rig_report(&rig, YK_REPORT_ERROR, "a text that is longer than the room that the media leave");
    rig_pass(&rig, 3 * YK_SECOND);
    rig_expect_has(&rig, "ann error");
    announced = rig.announced;
    rig_fini(&rig);
    return announced;
}

START_TEST(a_full_frame_loses_text_first_and_codes_last)
{
    const yk_faults fault = YK_FAULTS(YK_FAULT_DEVICE_OFFLINE);
    const yk_faults with_warning = YK_FAULTS(YK_FAULT_DEVICE_OFFLINE, YK_FAULT_TUNER_FAILED);

    ck_assert(yk_faults_equal(announced_with_room(30, fault), fault));
    ck_assert(yk_faults_equal(announced_with_room(0, fault), YK_NO_FAULTS));
    /* A warning goes with the faults, although it would fit alone. */
    ck_assert(yk_faults_equal(announced_with_room(60, with_warning), with_warning));
    ck_assert(yk_faults_equal(announced_with_room(30, with_warning), YK_NO_FAULTS));
}
END_TEST

START_TEST(the_first_caution_of_a_screen_comes_before_that_of_its_source)
{
    ck_assert_int_eq(yk_caution_in(YK_FAULTS(YK_FAULT_TUNER_STANDBY, YK_FAULT_BROWSER_SLOW)),
                     YK_FAULT_BROWSER_SLOW);
    ck_assert_int_eq(yk_caution_in(YK_FAULTS(YK_FAULT_BROWSER_HIDDEN, YK_FAULT_BROWSER_SLOW)),
                     YK_FAULT_BROWSER_HIDDEN);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {every_row_has_its_own_code_and_all_texts,
                                  sets_of_faults_are_merged_compared_and_listed_in_order,
                                  codes_are_announced_while_they_last,
                                  faults_has_no_warning_that_0_3_0_lacks_and_warnings_has_no_fault,
                                  a_new_warning_is_announced_outside_faults,
                                  no_entry_of_warnings_is_read_as_a_fault,
                                  a_new_cause_of_a_failure_does_not_wait_for_the_retry,
                                  a_full_frame_loses_text_first_and_codes_last,
                                  the_first_caution_of_a_screen_comes_before_that_of_its_source,
                                  NULL};

    return suite_main("node_faults", tests);
}
