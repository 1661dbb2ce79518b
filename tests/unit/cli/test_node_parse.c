/* What an agent writes about a node is what a tool reads. */
#include "cli/node_parse.h"
#include "lib/suite.h"
#include "monitor/line.h"
#include "unit/cli_rig.h"

static void parse_again(struct yk_node_parsed *parsed, struct yk_frame frame)
{
    static struct cli_rig rig;
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;
    json_t *object;

    cli_rig_init(&rig);
    cli_hear(&rig, frame);
    yk_line_open(&line, bytes, sizeof bytes, "node");
    yk_line_node(&line, yk_peers_find(&rig.observer.site.peers, &frame.origin), rig.now);
    yk_json_close(&line, '}');
    object = json_loadb((const char *)bytes, line.size, 0, NULL);
    ck_assert(yk_node_parse(parsed, object));
    ck_assert(yk_traits_equal(&parsed->frame.as.ann.traits, &frame.as.ann.traits));
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        ck_assert_msg(
            yk_setting_compare(&parsed->frame.as.ann.settings, &frame.as.ann.settings, key) == 0,
            "%s", yk_setting_name(key));
    }
    json_decref(object);
    cli_rig_fini(&rig);
}

START_TEST(traits_and_settings_keep_their_values_and_stamps)
{
    static const char *const values[][YK_SETTING_END] = {
        {"12,250", "on", "signage", "full:99999999999:a \"b\"", "1920x1080@50", "on",
         "Caf\u00e9 \"1\"", "auto", "270", "2x3:2,1@17.89abcdef", "5.1", "100"},
        {"0,0", "off", "", "", "", "off", "", "off", "0", "", "206", "0"},
        {"", "", "", "", "", "", "", "", "", "", "", ""}};
    struct yk_frame frame = cli_consumer("tv", "", YK_STATE_IDLE, NULL, 0, "");
    struct yk_ann *ann = &frame.as.ann;
    struct yk_node_parsed parsed;

    parse_again(&parsed, frame);
    ck_assert_uint_eq(parsed.frame.as.ann.listed, 0);
    ann->traits =
        (struct yk_traits){.display = YK_DISPLAY_CHANGING,
                           .preview_port = 8080,
                           .address = {{10, 3, 0, 21}, 24},
                           .is_private = true,
                           .decodes = YK_FORMAT_CHANNEL,
                           .can = YK_SETTINGS_ALL,
                           .showing = cli_id("signage"),
                           .device = "10.0.5.20:8080",
                           .tuned = {7, YK_TUNE_BUSY, {"206"}, .name = "ESPN", .title = "\"A\""},
                           .tv = {"DP-1", "\"TV\"", {1920, 1080, 50, true}, 1, {{1280, 720, 60}}}};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
            ck_assert(yk_setting_parse(&ann->settings, key, yk_slice_of(values[i][key])));
            ann->settings.stamps[key] = YK_STAMP_MAX - key;
        }
        ann->name = yk_slice_of(values[i][YK_SETTING_NAME]); /* as on the wire */
        parse_again(&parsed, frame);
        ck_assert_uint_eq(parsed.frame.as.ann.listed, YK_SETTINGS_ALL);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {traits_and_settings_keep_their_values_and_stamps, NULL};

    return suite_main("node parse", tests);
}
