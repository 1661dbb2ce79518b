/* Recording over a preset keeps the settings that cannot be recorded. */
#include "unit/control_trace.h"

#define RECORD(who, body, wanted) \
    ck_assert_str_eq(list_lines(bar_wait(bar_call("%s", who " PUT /salvos/Late " body))), wanted)

static const char *list_lines(const json_t *preset)
{
    const json_t *line = nullptr;
    size_t i = 0;

    ck_assert_msg(yk_text_of(preset, "error") == nullptr, "%s", yk_text_of(preset, "text"));
    trace[0] = 0;
    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        yk_append(trace, sizeof trace, ", ", "%s", yk_text_of(line, "screen"));
        if (yk_text_of(line, "source") != nullptr) {
            yk_append(trace, sizeof trace, "", ">%s", yk_text_of(line, "source"));
        }
        trace_settings(json_object_get(line, "set"));
    }
    return trace;
}

/* The Bar's TVs show news. */
static void open_preset(const char *lines)
{
    trace_open();
    bar_wait(bar_call(SWITCH("anna", "tv-*", "news")));
    ck_assert_ptr_null(
        yk_text_of(bar_wait(bar_call("root PUT /salvos/Late {'lines':[%s]}", lines)), "error"));
}

START_TEST(screens_that_stay_keep_all_but_power_volume_and_mute)
{
    open_preset("{'screen':'tv-1','source':'sat','set':{'captions':true,'power':'off','volume':7,'"
                "mute':true}},"
                "{'screen':'tv-2','set':{'captions':true}}");
    RECORD("anna", "{'record':['tv-1','tv-10']}", "tv-1>news captions=true, tv-10>news");
    RECORD("anna", "{'record':['tv-1'],'settings':true}",
           "tv-1>news mute=null power=on volume=null captions=true");
    RECORD("anna", "{'record':['tv-1']}", "tv-1>news captions=true");
}
END_TEST

START_TEST(a_message_and_an_admins_setting_are_kept_too)
{
    open_preset("{'screen':'room:Bar','set':{'fallback':'sat','message':{'text':'Bye','for':60}}}");
    bar_wait(bar_call("anna PUT /salvos/Late {'record':['tv-1']}"));

    const json_t *set =
        json_object_get(json_array_get(trace_get("root GET /salvos/Late", "lines"), 0), "set");

    ck_assert_str_eq(yk_text_of(set, "fallback"), "sat");
    ck_assert_int_eq(yk_integer_of(json_object_get(set, "message"), "for"), 60);
}
END_TEST

START_TEST(a_room_or_pattern_keeps_its_line_while_all_its_screens_stay)
{
    static const char *const words[] = {"room:Bar", "tv-*"};

    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        char lines[256] = "", wanted[256] = "";

        yk_append(lines, sizeof lines, "",
                  "{'screen':'%s','source':'sat','set':{'captions':true,'power':'on'}},"
                  "{'screen':'tv-2','set':{'captions':false}}",
                  words[i]);
        yk_append(wanted, sizeof wanted, "", "tv-2 captions=false, %s>news captions=true",
                  words[i]);
        open_preset(lines);
        RECORD("root", "{'record':['room:Bar']}", wanted);
        RECORD("root", "{'record':['tv-1','tv-2']}",
               "tv-1>news captions=true, tv-2>news captions=false");
    }
}
END_TEST

START_TEST(a_screen_does_not_inherit_what_its_rooms_line_has_skipped)
{
    open_preset("{'screen':'room:Bar','set':{'captions':true}}");
    bar_node("tv-2")->traits.can &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_CAPTIONS);
    bar_describe("tv-2");
    bar_pass(YK_SECOND);
    RECORD("anna", "{'record':['tv-1','tv-2']}", "tv-1>news captions=true, tv-2>news");
}
END_TEST

START_TEST(a_rooms_line_gets_what_all_its_screens_agree_on)
{
    open_preset("{'screen':'room:Bar','source':'sat','set':{'volume':5}}");
    RECORD("anna", "{'record':['room:Bar'],'settings':true}",
           "room:Bar>news mute=null power=on volume=null");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-2'],'set':{'volume':9}}"));
    RECORD("anna", "{'record':['room:Bar'],'settings':true}",
           "tv-1 volume=null, tv-2 volume=9, tv-10 volume=null, room:Bar>news mute=null power=on");
    bar_wait(bar_call(SWITCH("anna", "tv-2", "sat")));
    RECORD("anna", "{'record':['room:Bar']}", "tv-1>news, tv-2>sat, tv-10>news");
}
END_TEST

static const char *list_losses(const char *body)
{
    const json_t *answer = bar_wait(bar_call(
        "anna POST /impact {'edits':[{'method':'PUT','path':'/salvos/Late','body':%s}]}", body));

    return trace_members(json_object_get(answer, "dependents"), "name");
}

START_TEST(the_check_names_what_a_recording_drops_and_the_log_what_it_saves)
{
    open_preset("{'screen':'room:Bar','source':'sat','set':{'volume':5}}");
    bar_add_tuner("sat");
    CALL("root PUT /salvos/Late {'channels':{'sat':'206'}}", "ok");
    ck_assert(json_is_true(trace_get("anna GET /salvos/Late", "has_recorded_settings")));
    ck_assert_str_eq(list_losses("{'record':['room:Bar'],'settings':true,'record_channels':true}"),
                     "Satellite");
    ck_assert_str_eq(list_losses("{'record':['tv-1']}"), "Satellite volume room:Bar");
    ck_assert_str_eq(list_losses("{'lines':[{'screen':'tv-1','source':'sat'}]}"), "");

    RECORD("anna", "{'record':['room:Bar'],'settings':false,'record_channels':true}",
           "room:Bar>news");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated preset Late: current routing recorded");
    ck_assert_ptr_null(trace_get("anna GET /salvos/Late", "has_recorded_settings"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {screens_that_stay_keep_all_but_power_volume_and_mute,
                                  a_message_and_an_admins_setting_are_kept_too,
                                  a_room_or_pattern_keeps_its_line_while_all_its_screens_stay,
                                  a_screen_does_not_inherit_what_its_rooms_line_has_skipped,
                                  a_rooms_line_gets_what_all_its_screens_agree_on,
                                  the_check_names_what_a_recording_drops_and_the_log_what_it_saves,
                                  nullptr};

    return suite_main("control recording", tests);
}
