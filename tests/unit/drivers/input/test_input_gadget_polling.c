/* The gadget and a computer that stops polling. Like f_hid, a pipe of one page is writable only
 * after its report was fetched. */
#include <fcntl.h>
#include <linux/input-event-codes.h>
#include <unistd.h>

#include "drivers/input/output_internal.h"
#include "lib/suite.h"
#include "unit/kernel.h"

#define WAIT(holds) for (deadline = uv_hrtime() + LIMIT; !(holds); step(#holds))
#define LIMIT (20 * YK_SECOND * (yk_time)suite_margin())

static uv_loop_t loop;
static yk_time deadline;
static struct yk_input_output *output;
static int bus[YK_OUTPUT_DEVICES];
static bool polls[YK_OUTPUT_DEVICES];
static unsigned connects, letters;

bool yk_gadget_survey(const struct yk_input_output_settings *settings, struct yk_refusal *why)
{
    (void)settings;
    (void)why;
    return true;
}

bool yk_gadget_create(struct yk_gadget_config *config, const char *node_id, const char *controller,
                      int fds[YK_OUTPUT_DEVICES], struct yk_refusal *why)
{
    (void)config;
    (void)node_id;
    (void)controller;
    (void)why;
    for (size_t i = 0; i < YK_OUTPUT_DEVICES; i++) {
        int ends[2];

        ck_assert(pipe2(ends, O_NONBLOCK) == 0 && fcntl(ends[1], F_SETPIPE_SZ, 1) > 0);
        bus[i] = ends[0];
        fds[i] = ends[1];
    }
    connects++;
    return true;
}

void yk_gadget_remove(const struct yk_gadget_config *config)
{
    (void)config;
}

enum yk_gadget_bus yk_gadget_bus(const struct yk_gadget_config *config)
{
    (void)config;
    return YK_GADGET_AWAKE;
}

static void ignore(void *owner)
{
    (void)owner;
}

static void step(const char *awaited)
{
    uint8_t report[8];

    ck_assert_msg(uv_hrtime() < deadline, "timed out: %s", awaited);
    for (size_t i = 0; i < YK_OUTPUT_DEVICES; i++) {
        if (polls[i] && read(bus[i], report, sizeof report) == sizeof report) {
            letters += report[2] != 0;
        }
    }
    usleep(1000);
    uv_run(&loop, UV_RUN_NOWAIT);
}

static const struct yk_gadget_endpoint *mouse(void)
{
    return &output->gadget.endpoints[YK_OUTPUT_MOUSE];
}

static bool has_lost(const char *what)
{
    const char *text = yk_input_output_status(output)->loss.text;

    return text != NULL && strstr(text, what) != NULL;
}

static void tap(unsigned code)
{
    struct yk_input_state state = {0};

    state.keys[code / 8] = (uint8_t)(1U << code % 8);
    yk_input_output_send(output, &state);
    yk_input_output_release(output);
}

static void start(void)
{
    kernel_need(KERNEL_PIPE_SLOTS);
    connects = letters = 0;
    polls[YK_OUTPUT_KEYBOARD] = polls[YK_OUTPUT_MOUSE] = true;
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    output =
        yk_input_output_open(&loop, &(struct yk_input_output_settings){.kind = YK_INPUT_GADGET},
                             "pc-input", ignore, NULL, &(struct yk_refusal){0});
    WAIT(output->status.fault == YK_FAULT_NONE && mouse()->is_polled);
}

static void finish(void)
{
    yk_input_output_close(output, ignore);
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
}

START_TEST(an_unread_click_neither_stalls_nor_unplugs_the_keyboard)
{
    start();
    polls[YK_OUTPUT_MOUSE] = false;
    yk_input_output_send(output, &(struct yk_input_state){.buttons = 1});
    yk_input_output_release(output);
    tap(KEY_A);
    WAIT(letters == 1);
    ck_assert(!has_lost("mouse")); /* the key came before the mouse counted as stalled */
    WAIT(has_lost("mouse"));
    tap(KEY_B);
    WAIT(letters == 2);
    ck_assert_uint_eq(connects, 1);
    polls[YK_OUTPUT_MOUSE] = true;
    WAIT(mouse()->is_polled);
    ck_assert_uint_eq(mouse()->last.bytes[0], 0);
    finish();
}
END_TEST

START_TEST(keys_that_the_computer_does_not_get_are_reported)
{
    start();
    tap(KEY_A);
    WAIT(letters == 1 && output->queue.count == 0);
    ck_assert(!has_lost(""));
    tap(KEY_PLAYPAUSE);
    WAIT(has_lost("media keys"));
    polls[YK_OUTPUT_KEYBOARD] = false;
    tap(KEY_B);
    WAIT(connects == 2);
    ck_assert(has_lost("did not read its USB keyboard"));
    finish();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_unread_click_neither_stalls_nor_unplugs_the_keyboard,
        keys_that_the_computer_does_not_get_are_reported,
        NULL,
    };

    return suite_main("input gadget polling", tests);
}
