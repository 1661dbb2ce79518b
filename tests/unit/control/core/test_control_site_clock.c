/* Errands, by the example of `time`. The test replies for the boxes. */
#include "control/core/model/state.h"
#include "unit/schedule_trace.h"

#define BOXES_MAX 100

static struct fake_box {
    enum { CURRENT, OFF, OLD } state;
    bool is_first, is_restored;
    json_int_t ahead_s;
    unsigned requests, times;
    uint64_t job;
    yk_time reply_at;
} boxes[BOXES_MAX];

static json_int_t wall_s(void)
{
    return yk_control_wall_ms(bar.control) / 1000;
}

static void on_errand(const struct yk_box_job *job)
{
    struct fake_box *box = &boxes[strtoul(job->request.box + strlen("box-"), NULL, 10)];

    ck_assert_uint_eq(box->job, 0);
    box->job = job->number;
    box->reply_at = bar.now + (box->state == OFF ? YK_BOX_CONNECT_LIMIT : 0);
    box->requests += job->request.verb == YK_BOX_TIME;
    if (box->state == CURRENT && json_object_get(job->request.arguments, "time") != NULL) {
        box->times++;
        box->is_restored = false;
    }
}

static void reply(struct fake_box *box)
{
    static struct yk_box_results results;
    json_t *result = json_pack("{s:I, s:b, s:b}", "time", wall_s() + box->ahead_s, "is_first",
                               box->is_first, "is_restored", box->is_restored);

    results.number = box->job;
    results.peers[0] =
        box->state == CURRENT
            ? (struct yk_box_result){YK_BOX_DONE, {.result = result}}
            : (struct yk_box_result){
                  box->state == OLD ? YK_BOX_REFUSED : YK_BOX_UNREACHABLE,
                  {.error = "any text", .reason = YK_BOX_INVALID, .version = "0.9.0"}};
    box->job = 0;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_BOX_RESULTS, .as.box_results = &results});
    json_decref(result);
}

static void pass(unsigned seconds)
{
    for (unsigned i = 0; i < 2 * seconds; i++) {
        bar_pass(YK_SECOND / 2);
        for (struct fake_box *box = boxes; box < boxes + BOXES_MAX; box++) {
            if (box->job != 0 && bar.now >= box->reply_at) {
                reply(box);
            }
        }
    }
}

static void open_boxes(unsigned count)
{
    json_t *records = json_object();

    for (unsigned i = 0; i < count; i++) {
        char id[YK_BOX_ID_SIZE] = "";

        yk_append(id, sizeof id, "", "box-%08u", i);
        json_object_set_new(
            records, id,
            json_pack("{s:b, s:o}", "adopted", true, "address", json_sprintf("10.0.1.%u", i + 1)));
    }
    bar_open(1);
    bar_control(false);
    json_object_set_new(bar.disk, "records", json_pack("{s:o}", "boxes", records));
    bar.on_box_errand = on_errand;
    bar.alert_after = 60 * YK_SECOND;
    bar_control(true);
    bar.control->is_on_box = boxes[0].is_first;
    pass(15);
}

static void open_site(struct fake_box first, struct fake_box other)
{
    memset(boxes, 0, sizeof boxes);
    boxes[0] = first;
    boxes[1] = other;
    open_boxes(2);
}

static uint64_t press(json_int_t ahead_s)
{
    uint64_t ticket =
        bar_call("root POST /clock {'time':%" JSON_INTEGER_FORMAT "}", wall_s() + ahead_s);

    pass(5);
    return ticket;
}

START_TEST(an_errand_is_repeated_until_the_box_replies)
{
    open_site((struct fake_box){.is_first = true}, (struct fake_box){.state = OFF});
    pass(120);
    ck_assert_uint_eq(boxes[0].requests, 1);
    ck_assert(boxes[1].requests > 4 && boxes[1].requests < 10);

    unsigned before = boxes[1].requests;

    boxes[1].state = CURRENT;
    pass(120);
    ck_assert_uint_eq(boxes[1].requests, before + 1);
}

START_TEST(boxes_that_are_off_starve_no_other)
{
    struct fake_box *last = &boxes[BOXES_MAX - 1], *late = last - 1;

    for (struct fake_box *box = boxes; box < last; box++) {
        *box = (struct fake_box){.state = OFF};
    }
    *last = (struct fake_box){0};
    open_boxes(BOXES_MAX);
    pass(60);
    ck_assert_uint_eq(last->requests, 1);
    pass(300);
    late->state = CURRENT; /* its nodes stay unheard */

    uint64_t ticket = press(0);

    ck_assert_uint_eq(last->times, 1);
    pass(60);
    ck_assert_uint_eq(late->times, 1);
    ANSWER(ticket, "ok");
}

START_TEST(a_box_that_refuses_is_asked_less_often_and_named)
{
    open_site((struct fake_box){.is_first = true}, (struct fake_box){.state = OLD});
    pass(120);
    ck_assert_uint_eq(boxes[1].requests, 6); /* after pauses of 2, 6, 14, 30 and 62 s */

    uint64_t ticket = press(0);

    ANSWER(ticket, "ok");
    ck_assert_pstr_eq(
        yk_text_of(json_array_get(json_object_get(bar_wait(ticket), "boxes"), 1), "problem"),
        "any text; the box runs yoke 0.9.0, and may need an update");
}

START_TEST(no_box_gets_a_time_that_the_server_cannot_take)
{
    open_site((struct fake_box){0}, (struct fake_box){0});
    CALL("marc POST /clock {'time':1}", "403 forbidden");
    CALL("root POST /clock {}", "400 syntax");
    CALL("root POST /clock {'time':1800000000000}", "400 syntax");
    ANSWER(press(3600), "409 box-refused");
    ck_assert_uint_eq(boxes[0].times + boxes[1].times, 0);
    ANSWER(press(0), "ok");
    ck_assert_uint_eq(boxes[0].times + boxes[1].times, 2);
}

START_TEST(a_restored_time_yields_only_to_a_plausible_clock)
{
    static const struct {
        struct fake_box other;
        unsigned times;
    } rows[] = {{{.ahead_s = 36000}, 1},
                {{.ahead_s = 36000, .is_restored = true}, 0},
                {{.ahead_s = -36000}, 0},
                {{.ahead_s = 30000000}, 0}};

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        open_site((struct fake_box){.is_first = true, .is_restored = true}, rows[i].other);
        ck_assert_uint_eq(boxes[0].times, rows[i].times);
        ck_assert_int_eq(json_object_get(bar.control->notes, YK_NOTE_BOX_CLOCK) == NULL,
                         rows[i].times);
    }
}

START_TEST(a_restored_time_raises_an_alert_that_names_the_button)
{
    open_site((struct fake_box){.is_first = true, .is_restored = true},
              (struct fake_box){.state = OFF});
    pass(300);

    char *alerts = json_dumps(bar_wait(bar_call("root GET /alerts")), 0);

    ck_assert_msg(strstr(alerts, "Use this device's time") != NULL, "%s", alerts);
    free(alerts);
}

int main(void)
{
    const TTest *const tests[] = {an_errand_is_repeated_until_the_box_replies,
                                  boxes_that_are_off_starve_no_other,
                                  a_box_that_refuses_is_asked_less_often_and_named,
                                  no_box_gets_a_time_that_the_server_cannot_take,
                                  a_restored_time_yields_only_to_a_plausible_clock,
                                  a_restored_time_raises_an_alert_that_names_the_button,
                                  NULL};

    return suite_main("control site clock", tests);
}
