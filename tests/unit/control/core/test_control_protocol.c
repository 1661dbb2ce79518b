/* Control as a protocol client: version authors, acknowledgments and frame admission. */
#include <stdio.h>

#include "core/wire/identify_event.h"
#include "unit/control_trace.h"

#define SUPERSEDED "'applied':false,'reason':'superseded'"
#define APPLIED "'applied':true,'reason':'applied'"
#define SENT_MAX 16

static struct {
    struct yk_version versions[SENT_MAX];
    size_t count;
} sent;

static void record_intent(const struct yk_intent *intent)
{
    ck_assert_uint_lt(sent.count, SENT_MAX);
    sent.versions[sent.count++] = intent->version;
}

static void open_site(void)
{
    trace_open();
    bar_pass(5 * YK_SECOND);
    sent.count = 0;
    bar.on_intent = record_intent;
}

/* Delivers a frame to control only. The body uses ' for ". Its sequence number is above those of
 * the real nodes. */
static void receive(const char *origin, const char *type, const char *body, const char *sig)
{
    static unsigned long long seq = 1800001000ULL * YK_SECOND;
    char text[2 * YK_FRAME_MAX];
    int size = snprintf(text, sizeof text,
                        "{'body':{%s},'origin':'%s','seq':%llu,'sig':'%s','ts':%llu,"
                        "'type':'%s','v':1}",
                        body, origin, ++seq, sig, 1800000000ULL + bar.now / YK_SECOND, type);

    ck_assert_int_lt(size, (int)sizeof text);
    for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\'')) {
        *quote = '"';
    }
    bar_step((struct yk_control_input){
        .kind = YK_CONTROL_DATAGRAM,
        .as.datagram = {yk_slice_of(text), {.ip = {10, 0, 0, 1}, .port = 9753}}});
}

static void acknowledge(struct yk_version version, const char *members, const char *sig)
{
    char body[2 * YK_FRAME_MAX] = "";

    yk_append(body, sizeof body, "", "%s,'version':[%llu,'%s']", members,
              (unsigned long long)version.n, version.author.text);
    receive("tv-1", "ack", body, sig);
}

/* Starts a switch that tv-1 does not answer, so that the test can answer in its place. */
static uint64_t start_switch(unsigned timeout_ms)
{
    bar_power("tv-1", false);
    return bar_call("anna POST /switch {'screens':['tv-1'],'source':'sat','timeout_ms':%u}",
                    timeout_ms);
}

START_TEST(each_operation_has_a_fresh_author)
{
    open_site();
    CALL(SWITCH("anna", "*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_control(true); /* before the save, so the counters repeat */
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    ck_assert_uint_ge(sent.count, 5);
    for (size_t i = 0; i < sent.count; i++) {
        for (size_t j = 0; j < i; j++) {
            ck_assert_str_ne(sent.versions[i].author.text, sent.versions[j].author.text);
        }
    }
}
END_TEST

START_TEST(a_late_ack_of_an_earlier_switch_is_neither_an_answer_nor_foreign)
{
    uint64_t ticket;

    open_site();
    ANSWER(start_switch(20), "tv-1>sat unanswered");
    ticket = bar_call("anna POST /switch {'screens':['tv-1'],'source':'news','timeout_ms':1000}");
    acknowledge(sent.versions[0], APPLIED, "");
    ANSWER(ticket, "tv-1>news unanswered");
    STATE("anna", "screens", "shows", "sat - -");
    ck_assert_ptr_null(yk_text_of(NEWEST_ROW("anna"), "sender"));
}
END_TEST

START_TEST(own_intents_under_an_earlier_origin_are_not_another_control)
{
    uint64_t ticket;

    open_site();
    ticket = bar_call(SWITCH("anna", "tv-1", "sat"));
    bar_step_clock(-600);
    ANSWER(ticket, "tv-1>sat saved");
    STATE("root", "notes", "what", "open");
}
END_TEST

/* Version 0.1 stored its origin as the author of every pending switch. */
START_TEST(a_stored_pending_switch_keeps_its_version_and_account)
{
    const char *author = "control-old-0123456789abcdef";
    json_t *devices;

    open_site();
    trace_switch_off("tv-1");
    bar.loss = 1000;
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat waiting");
    bar_pass(2 * YK_SECOND);
    devices = json_object_get(json_object_get(bar.disk, "records"), "devices");
    json_object_set_new(json_object_get(json_object_get(devices, "tv-1"), "asked"), "author",
                        json_string(author));
    bar.loss = 0;
    bar_control(true);
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    ck_assert_str_eq(bar_node("tv-1")->disk.pairing.version.author.text, author);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-1>sat active");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("anna"), "account"), "anna");
    CALL("anna POST /undo", "tv-1> saved");
}
END_TEST

START_TEST(superseded_is_reported_without_an_announcement)
{
    static const unsigned timeouts_ms[] = {20, 60000};

    for (size_t i = 0; i < sizeof timeouts_ms / sizeof *timeouts_ms; i++) {
        uint64_t ticket;

        open_site();
        ticket = start_switch(timeouts_ms[i]);
        acknowledge(sent.versions[0], SUPERSEDED, "");
        bar_pass(150 * YK_MS);
        ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-1>sat superseded");
        bar_pass(YK_SECOND);
        STATE("anna", "screens", "asked", "- - -");
        ANSWER(ticket, "tv-1>sat superseded");
        CALL("anna POST /undo", "tv-1> superseded");
        SENT("tv-1>sat");
    }
}
END_TEST

START_TEST(superseded_is_reported_for_a_guessed_version)
{
    uint64_t ticket;

    open_site();
    bar_control(true);
    ticket = start_switch(5000);
    bar_pass(YK_SECOND);
    acknowledge(sent.versions[0], SUPERSEDED, "");
    ANSWER(ticket, "tv-1>sat superseded");
}
END_TEST

START_TEST(superseded_is_reported_at_shutdown)
{
    uint64_t ticket;

    open_site();
    ticket = start_switch(5000);
    acknowledge(sent.versions[0], SUPERSEDED, "");
    bar_step((struct yk_control_input){.kind = YK_CONTROL_STOP});
    ANSWER(ticket, "tv-1>sat superseded");
}
END_TEST

START_TEST(a_late_superseded_corrects_the_log)
{
    for (int offline = 0; offline < 2; offline++) {
        open_site();
        ANSWER(start_switch(offline ? 60000 : 20),
               offline ? "tv-1>sat waiting" : "tv-1>sat unanswered");
        acknowledge(sent.versions[0], SUPERSEDED, "");
        bar_pass(150 * YK_MS);
        ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-1>sat superseded");
        STATE("anna", "screens", "asked", "- - -");
    }
}
END_TEST

START_TEST(superseded_cancels_a_pending_switch_from_before_a_restart)
{
    open_site();
    ANSWER(start_switch(60000), "tv-1>sat waiting");
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(YK_SECOND);
    acknowledge(sent.versions[0], SUPERSEDED, "");
    STATE("anna", "screens", "asked", "- - -");
}
END_TEST

START_TEST(the_announcement_decides_between_two_intents_with_one_version)
{
    for (int heard_both = 0; heard_both < 2; heard_both++) {
        open_site();
        receive("a", "int", "'consumer':'tv-1','op':'pair','producer':'sat','version':[1,'x']", "");
        if (heard_both) {
            receive("b", "int", "'consumer':'tv-1','op':'pair','producer':'pc','version':[1,'x']",
                    "");
        }
        acknowledge((struct yk_version){1, yk_id_from("x")}, APPLIED, "");
        STATE("anna", "screens", "shows", heard_both ? "- - -" : "sat - -");
        receive("tv-1", "ann",
                "'err':null,'kind':'hdmi','media':null,'name':'TV 1','role':'consumer',"
                "'state':'active','pairing':{'producer':'pc','version':[1,'x']}",
                "");
        STATE("anna", "screens", "shows", "pc - -");
    }
}
END_TEST

START_TEST(bad_signatures_and_oversize_frames_confirm_nothing)
{
    char padded[YK_FRAME_MAX + 100] = "";
    uint64_t ticket;

    open_site();
    ticket = start_switch(100);
    yk_append(padded, sizeof padded, "", APPLIED ",'pad':'%*s'", YK_FRAME_MAX, "");
    acknowledge(sent.versions[0], padded, "");
    acknowledge(sent.versions[0], APPLIED, "not hex");
    acknowledge(sent.versions[0], APPLIED,
                "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef");
    ANSWER(ticket, "tv-1>sat unanswered");
    STATE("anna", "screens", "shows", "- - -");
}
END_TEST

START_TEST(unknown_members_and_fractions_are_ignored)
{
    uint64_t ticket;

    open_site();
    ticket = start_switch(100);
    acknowledge(sent.versions[0], APPLIED ",'extra':{'load':0.5}", "");
    ANSWER(ticket, "tv-1>sat saved");
}
END_TEST

START_TEST(the_largest_identify_event_fits_a_frame)
{
    struct yk_id screens[YK_IDENTIFY_SCREENS_MAX];
    uint8_t detail[YK_FRAME_MAX];
    uint8_t bytes[YK_FRAME_MAX];
    char longest[YK_ID_MAX + 1] = "";
    struct yk_frame frame = {.type = YK_TYPE_EVT, .seq = YK_INT_MAX, .ts_ms = 9999999999999};
    struct yk_auth auth;

    memset(longest, 'x', YK_ID_MAX);
    frame.origin = yk_id_from(longest);
    for (size_t i = 0; i < YK_IDENTIFY_SCREENS_MAX; i++) {
        screens[i] = frame.origin;
    }
    frame.as.evt.event = YK_EVENT_IDENTIFY;
    frame.as.evt.detail =
        (struct yk_slice){detail, yk_identify_write(screens, YK_IDENTIFY_SCREENS_MAX,
                                                    YK_IDENTIFY_SECONDS_MAX, detail)};
    yk_auth_init(&auth, yk_slice_of("key"), yk_slice_of(""));
    ck_assert_uint_gt(yk_frame_encode(&frame, &auth, bytes), frame.as.evt.detail.size);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_operation_has_a_fresh_author,
        a_late_ack_of_an_earlier_switch_is_neither_an_answer_nor_foreign,
        own_intents_under_an_earlier_origin_are_not_another_control,
        a_stored_pending_switch_keeps_its_version_and_account,
        superseded_is_reported_without_an_announcement,
        superseded_is_reported_for_a_guessed_version,
        superseded_is_reported_at_shutdown,
        a_late_superseded_corrects_the_log,
        superseded_cancels_a_pending_switch_from_before_a_restart,
        the_announcement_decides_between_two_intents_with_one_version,
        bad_signatures_and_oversize_frames_confirm_nothing,
        unknown_members_and_fractions_are_ignored,
        the_largest_identify_event_fits_a_frame,
        NULL,
    };

    return suite_main("control protocol", tests);
}
