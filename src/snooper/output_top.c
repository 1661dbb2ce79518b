#include "snooper/outputs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

#include "base/clock.h"
#include "command/print.h"
#include "snooper/top_screen.h"

#define REDRAW_EVERY (500 * YK_MS)
#define PRINT_EVERY (2 * YK_SECOND) /* time between printed pages where there is no screen */
/* The most keys handled at once, so that frames are handled in between. */
#define KEYS_MAX 64
#define ENDS_MAX 3    /* reads in a row without data: the terminal is gone */
#define PRINT_ROWS 60 /* lines of a printed page */
#define PRINT_COLUMNS 120

struct output {
    struct yk_top top;
    struct yk_top_page page;
    void *memory;
    bool screen; /* a terminal is drawn on; else pages are printed one after the other */
    yk_time due;
    yk_time follow_at; /* for a capture from a pipe: the next drawing, by this host's clock */
    size_t scroll;
    unsigned ends;
};

static bool is_wanted(const struct yk_options *options)
{
    return options->top;
}

static yk_time interval_of(const struct output *output)
{
    return output->screen ? REDRAW_EVERY : PRINT_EVERY;
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;
    const struct yk_table *table = &snoop->observer->site.peers.table;

    output->memory = yk_new(yk_rates_memory(table->capacity), why);
    if (output->memory == NULL) {
        return false;
    }
    yk_rates_init(&output->top.rates, output->memory, table->capacity, table->seed);
    output->screen = yk_screen_open();
    output->follow_at = yk_now() + interval_of(output);
    return true;
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    struct output *output = self;

    (void)snoop;
    (void)at;
    yk_rates_receive(&output->top.rates, received);
}

static void reported(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_history_entry *entry)
{
    struct output *output = self;

    yk_top_add_event(&output->top, &snoop->observer->site, at, entry);
}

/* ---- keys */

static int descriptor(const void *self)
{
    const struct output *output = self;

    return output->screen ? yk_screen_input() : -1;
}

static void scroll(struct output *output, enum yk_top_key key)
{
    size_t page = output->page.nodes_shown > 1 ? output->page.nodes_shown - 1 : 1;
    size_t last = output->page.nodes_all - output->page.nodes_shown;
    size_t up = key == YK_TOP_KEY_UP        ? 1
                : key == YK_TOP_KEY_PAGE_UP ? page
                : key == YK_TOP_KEY_HOME    ? last
                                            : 0;
    size_t down = key == YK_TOP_KEY_DOWN        ? 1
                  : key == YK_TOP_KEY_PAGE_DOWN ? page
                  : key == YK_TOP_KEY_END       ? last
                                                : 0;

    output->scroll -= up < output->scroll ? up : output->scroll;
    output->scroll = output->scroll + down < last ? output->scroll + down : last;
}

static bool ready(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;
    enum yk_top_key key = YK_TOP_KEY_OTHER;
    int waiting = 0;

    (void)snoop;
    (void)at;
    if (ioctl(yk_screen_input(), FIONREAD, &waiting) != 0 || waiting == 0) {
        output->ends++;
        return output->ends < ENDS_MAX;
    }
    output->ends = 0;
    for (int i = 0; i < KEYS_MAX && key != YK_TOP_KEY_NONE; i++) {
        key = yk_screen_key();
        if (key == YK_TOP_KEY_QUIT) {
            return false;
        }
        scroll(output, key);
    }
    output->due = output->follow_at = 0; /* redraws at once after a key */
    return true;
}

/* ---- drawing */

static void print_page(const struct yk_top_page *page)
{
    for (size_t i = 0; i < page->count; i++) {
        const char *text = page->lines[i].text;
        size_t size = strlen(text);

        while (size > 0 && text[size - 1] == ' ') {
            size--;
        }
        if (size > 0) {
            printf("%.*s\n", (int)size, text);
        }
    }
    printf("\n");
}

static bool draw(struct output *output, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct yk_top_view view = {.snoop = snoop,
                               .at = at,
                               .rows = PRINT_ROWS,
                               .columns = PRINT_COLUMNS,
                               .scroll = output->scroll,
                               .keys = descriptor(output) >= 0};

    if (output->screen) {
        yk_screen_size(&view.rows, &view.columns);
        yk_screen_notice(output->top.notice, sizeof output->top.notice);
    }
    if (!yk_top_layout(&output->page, &output->top, &view)) {
        return false;
    }
    output->scroll = output->page.nodes_first;
    if (output->screen) {
        yk_screen_draw(&output->page);
    } else {
        print_page(&output->page);
    }
    return true;
}

static yk_time deadline(const void *self)
{
    return ((const struct output *)self)->due;
}

static bool is_due(const struct output *output, const struct yk_snoop *snoop)
{
    if (snoop->options->read == NULL) {
        return snoop->passed.now >= output->due;
    }
    /* A file is read too fast to watch: only its end is drawn. */
    return snoop->ended || (snoop->feed != YK_FEED_FLOWING && yk_now() >= output->follow_at);
}

static bool flush(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;
    struct yk_timestamp at = snoop->passed;

    yk_rates_pass(&output->top.rates, at.now);
    if (!is_due(output, snoop)) {
        return true;
    }
    if (!draw(output, snoop, at)) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    }
    output->due = at.now + interval_of(output);
    output->follow_at = yk_now() + interval_of(output);
    return yk_snoop_flush_output(self, snoop, why);
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;
    char sum[YK_REFUSAL_MAX];

    (void)at;
    if (output->screen) {
        yk_screen_close();
    }
    if (snoop->started) {
        yk_snoop_sum(snoop, sum);
        yk_print_error("%s", sum);
    }
    free(output->memory);
    return YK_EXIT_OK;
}

const struct yk_output yk_output_top = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .reported = reported,
    .flush = flush,
    .descriptor = descriptor,
    .ready = ready,
    .deadline = deadline,
    .close = close_output,
};
