/* Tests single decisions of the reconciler: what is wanted, seen and known results in one
 * action. test_usbip_chaos tests longer histories. */
#include <stdio.h>
#include <string.h>

#include "drivers/usbip/port/claim.h"
#include "drivers/usbip/port/reconcile.h"
#include "lib/suite.h"

#define T0 (100 * YK_SECOND)

static struct yk_usbip_reconciler reconciler;
static struct yk_usbip_seen seen;
static struct yk_usbip_journal journal;
static char log_text[4096];
static char text[YK_USBIP_TEXT_MAX];

static void next_line(void *owner, const char *line)
{
    (void)owner;
    snprintf(log_text + strlen(log_text), sizeof log_text - strlen(log_text), "%s\n", line);
}

static struct yk_usbip_target target_of(const char *busid, uint8_t mark)
{
    struct yk_usbip_target target = {.host = "10.77.0.1", .port = 3240, .mark = mark};

    snprintf(target.busid, sizeof target.busid, "%s", busid);
    return target;
}

/* Adds a port with the record of that target; state 4 is free. */
static struct yk_usbip_port *see(unsigned number, enum yk_usbip_state state, const char *busid,
                                 uint8_t mark, uint64_t inode)
{
    struct yk_usbip_port *port = &seen.ports[seen.count++];

    memset(port, 0, sizeof *port);
    port->status.number = number;
    port->status.state = state;
    if (state == YK_USBIP_IN_USE) {
        port->status.devid = 0x10002;
        port->devnum = 2;
        snprintf(port->status.local, sizeof port->status.local, "3-%u", number + 1);
    }
    if (busid != NULL) {
        port->has_target = true;
        port->target = target_of(busid, mark);
        port->stamp = (struct yk_usbip_stamp){inode, 1};
    }
    return port;
}

static struct yk_usbip_entry *know(enum yk_usbip_stage stage, const char *busid, unsigned port)
{
    struct yk_usbip_entry *entry = &journal.entries[journal.count++];

    *entry = (struct yk_usbip_entry){.target = target_of(busid, 1),
                                     .stage = stage,
                                     .port = port,
                                     .stamp = {10 + port, 1},
                                     .devid = stage == YK_USBIP_HELD ? 0x10002 : 0,
                                     .devnum = stage == YK_USBIP_HELD ? 2 : 0};
    return entry;
}

static void clear_sight(void)
{
    memset(&seen, 0, sizeof seen);
    seen.readiness = YK_USBIP_CLEAR;
    seen.may_attach = seen.may_record = true;
}

static void begin(void)
{
    memset(&journal, 0, sizeof journal);
    log_text[0] = 0;
    clear_sight();
}

/* Starts a new reconciler with that journal, which wants the first `count` of 1-1 and 1-2. */
static void want(size_t count)
{
    struct yk_usbip_media media = {.count = count,
                                   .targets = {target_of("1-1", 0), target_of("1-2", 0)}};

    yk_usbip_reconciler_init(&reconciler, &journal, 0, NULL, next_line);
    yk_usbip_want(&reconciler, &media, T0);
}

/* Devices have no disk here, so a flush ends at once. */
static struct yk_usbip_action next(bool locked, yk_time now)
{
    struct yk_usbip_action action = yk_usbip_next(&reconciler, &seen, locked, now);

    if (action.what != YK_USBIP_FLUSH) {
        return action;
    }
    yk_usbip_flushed(&reconciler, action.port, now, 0);
    return yk_usbip_next(&reconciler, &seen, locked, now);
}

static void expect(enum yk_usbip_do what, bool locked, yk_time now)
{
    struct yk_usbip_action action = next(locked, now);

    ck_assert_int_eq(action.what, what);
}

static void save(bool locked, yk_time now)
{
    expect(YK_USBIP_SAVE, locked, now);
    yk_usbip_saved(&reconciler, "journal", "", now);
}

static enum yk_report verdict(void)
{
    return yk_usbip_verdict(&reconciler, &seen, text);
}

/* ---- claims */

START_TEST(an_import_is_ours_when_every_fact_agrees)
{
    static const struct {
        enum yk_usbip_stage stage;
        enum yk_usbip_state state;
        const char *busid; /* of the record; NULL: none */
        uint8_t mark;
        uint64_t inode;
        uint32_t devid, devnum;
        enum yk_usbip_claim claim;
    } cases[] = {
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10002, 2, YK_USBIP_OURS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10002, 0, YK_USBIP_DOUBTFUL},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10002, 3, YK_USBIP_DOUBTFUL},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10003, 2, YK_USBIP_OTHERS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 1, 14, 0x10002, 2, YK_USBIP_OTHERS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 2, 13, 0x10002, 2, YK_USBIP_OTHERS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-1", 0, 13, 0x10002, 2, YK_USBIP_OTHERS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, "1-2", 1, 13, 0x10002, 2, YK_USBIP_OTHERS},
        {YK_USBIP_HELD, YK_USBIP_IN_USE, NULL, 0, 0, 0x10002, 2, YK_USBIP_DOUBTFUL},
        {YK_USBIP_HELD, YK_USBIP_INITIALIZING, "1-1", 1, 13, 0, 0, YK_USBIP_DOUBTFUL},
        {YK_USBIP_HELD, YK_USBIP_BROKEN, "1-1", 1, 13, 0, 0, YK_USBIP_DOUBTFUL},
        {YK_USBIP_HELD, YK_USBIP_FREE, "1-1", 1, 13, 0, 0, YK_USBIP_GONE},
        {YK_USBIP_MADE, YK_USBIP_INITIALIZING, "1-1", 1, 13, 0, 0, YK_USBIP_COMING},
        {YK_USBIP_MADE, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10002, 0, YK_USBIP_COMING},
        {YK_USBIP_MADE, YK_USBIP_IN_USE, "1-1", 1, 13, 0x10002, 2, YK_USBIP_OURS},
        {YK_USBIP_MADE, YK_USBIP_IN_USE, "1-1", 1, 14, 0x10002, 2, YK_USBIP_OTHERS},
        {YK_USBIP_MADE, YK_USBIP_INITIALIZING, NULL, 0, 0, 0, 0, YK_USBIP_DOUBTFUL},
        {YK_USBIP_MADE, YK_USBIP_FREE, "1-1", 1, 13, 0, 0, YK_USBIP_GONE},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct yk_usbip_entry *entry;
        struct yk_usbip_port *port;

        begin();
        entry = know(cases[i].stage, "1-1", 3);
        port = see(3, cases[i].state, cases[i].busid, cases[i].mark, cases[i].inode);
        port->status.devid = cases[i].devid;
        port->devnum = cases[i].devnum;
        ck_assert_msg(yk_usbip_claim(entry, port) == cases[i].claim, "case %zu: %d", i,
                      yk_usbip_claim(entry, port));
        ck_assert_int_eq(yk_usbip_claim(entry, NULL), YK_USBIP_GONE);
    }
}
END_TEST

START_TEST(a_device_that_went_before_our_eyes_is_lost_and_else_doubtful)
{
    struct yk_usbip_entry *entry;
    struct yk_usbip_port *port;

    begin();
    entry = know(YK_USBIP_HELD, "1-1", 3);
    port = see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    port->devnum = 0;
    ck_assert_int_eq(yk_usbip_claim(entry, port), YK_USBIP_DOUBTFUL);
    entry->now.met = true;
    ck_assert_int_eq(yk_usbip_claim(entry, port), YK_USBIP_LOST);
}
END_TEST

/* ---- releasing */

START_TEST(what_a_former_life_holds_is_detached_when_proven)
{
    struct yk_usbip_action action;

    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(0);
    action = next(false, T0);
    ck_assert_int_eq(action.what, YK_USBIP_DETACH);
    ck_assert_uint_eq(action.port, 3);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    expect(YK_USBIP_WAIT, false, T0); /* the detach was requested */
    clear_sight();
    see(3, YK_USBIP_FREE, "1-1", 1, 13);
    expect(YK_USBIP_UNLINK, false, T0);
    clear_sight();
    expect(YK_USBIP_SAVE, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_IDLE);
}
END_TEST

START_TEST(a_port_over_255_is_detached_and_no_remedy_hits_another)
{
    struct yk_usbip_action action;

    begin();
    know(YK_USBIP_HELD, "1-1", 258);
    see(258, YK_USBIP_IN_USE, "1-1", 1, 268);
    want(0);
    action = next(false, T0);
    ck_assert_int_eq(action.what, YK_USBIP_DETACH);
    ck_assert_uint_eq(action.port, 258);
    begin();
    know(YK_USBIP_HELD, "1-1", 258);
    see(258, YK_USBIP_IN_USE, NULL, 0, 0);
    want(0);
    expect(YK_USBIP_WAIT, false, T0);
    next(false, T0 + YK_USBIP_SETTLE);
    ck_assert(strstr(log_text, "echo 258 > /sys/devices/platform/vhci_hcd.0/detach") != NULL);
    ck_assert(strstr(log_text, "detach -p") == NULL); /* the tool reads 258 as 2 */
}
END_TEST

START_TEST(what_is_not_proven_is_never_detached)
{
    static const struct {
        const char *busid;
        uint8_t mark;
        uint64_t inode;
        uint32_t devid, devnum;
    } cases[] = {{NULL, 0, 0, 0x10002, 2},   {"1-1", 0, 13, 0x10002, 2},
                 {"1-1", 1, 99, 0x10002, 2}, {"1-1", 1, 13, 0x10007, 2},
                 {"1-1", 1, 13, 0x10002, 7}, {"1-2", 1, 13, 0x10002, 2}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct yk_usbip_port *port;

        begin();
        know(YK_USBIP_HELD, "1-1", 3);
        port = see(3, YK_USBIP_IN_USE, cases[i].busid, cases[i].mark, cases[i].inode);
        port->status.devid = cases[i].devid;
        port->devnum = cases[i].devnum;
        want(0);
        for (yk_time now = T0; now < T0 + 10 * YK_SECOND; now += 100 * YK_MS) {
            struct yk_usbip_action action = next(false, now);

            ck_assert_msg(action.what == YK_USBIP_WAIT || action.what == YK_USBIP_SAVE,
                          "case %zu: %d", i, action.what);
            if (action.what == YK_USBIP_SAVE) {
                yk_usbip_saved(&reconciler, "journal", "", now);
            }
        }
        ck_assert_int_eq(verdict(), YK_REPORT_IDLE); /* it does not block a release */
    }
}
END_TEST

START_TEST(a_port_that_stays_is_an_error_and_asked_again)
{
    unsigned detaches = 0;

    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(0);
    for (yk_time now = T0; now <= T0 + YK_USBIP_FREEING; now += YK_USBIP_SCAN) {
        detaches += next(false, now).what == YK_USBIP_DETACH;
    }
    ck_assert_uint_ge(detaches, 4);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert_str_eq(text, "1-1: port 3 was not released; check the kernel log");
}
END_TEST

START_TEST(a_device_that_is_being_detached_is_not_active_when_it_is_wanted_again)
{
    const struct yk_usbip_media back = {.count = 1, .targets = {target_of("1-1", 0)}};

    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(0);
    expect(YK_USBIP_DETACH, false, T0);
    yk_usbip_want(&reconciler, &back, T0);
    for (int i = 0; i < 3; i++) {
        next(false, T0);
        ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    }
}
END_TEST

START_TEST(a_release_does_not_wait_for_the_disk)
{
    begin();
    know(YK_USBIP_MADE, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13); /* it is HELD now, which is not saved yet */
    want(0);
    expect(YK_USBIP_DETACH, false, T0);
}
END_TEST

START_TEST(an_intent_of_a_former_life_waits_for_the_lock)
{
    begin();
    know(YK_USBIP_INTENT, "1-1", 0);
    want(0);
    expect(YK_USBIP_LOCK, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    expect(YK_USBIP_LOCK, false, T0 + YK_USBIP_LOCK_WAIT);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);         /* reported, and still tried */
    expect(YK_USBIP_SAVE, true, T0 + YK_USBIP_LOCK_WAIT); /* the call created nothing */
    ck_assert_uint_eq(reconciler.journal.count, 0);
}
END_TEST

START_TEST(the_fruit_of_a_former_lifes_intent_is_known_by_its_mark)
{
    begin();
    know(YK_USBIP_INTENT, "1-1", 0);
    see(0, YK_USBIP_IN_USE, "1-1", 0, 77); /* imported by a person */
    see(1, YK_USBIP_IN_USE, "1-1", 2, 78); /* imported by another agent */
    see(2, YK_USBIP_IN_USE, "1-1", 1, 79);
    want(0);
    yk_usbip_next(&reconciler, &seen, true, T0);
    ck_assert_uint_eq(reconciler.journal.count, 1);
    ck_assert_uint_eq(reconciler.journal.entries[0].port, 2);
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_MADE);
}
END_TEST

START_TEST(an_old_record_with_our_mark_is_no_fruit)
{
    begin();
    know(YK_USBIP_INTENT, "1-1", 0);
    see(2, YK_USBIP_IN_USE, "1-1", 1, 79);
    journal.before_count = 1;
    journal.before[0] = (struct yk_usbip_before){.port = 2, .stamp = {79, 1}};
    want(0);
    next(true, T0);
    expect(YK_USBIP_WAIT, true, T0 + YK_USBIP_SETTLE - 1); /* its record may still come */
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_INTENT);
    for (yk_time now = T0; now <= T0 + YK_USBIP_SETTLE + YK_SECOND; now += YK_USBIP_SCAN) {
        if (next(true, now).what == YK_USBIP_SAVE) {
            yk_usbip_saved(&reconciler, "journal", "", now);
        }
    }
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_SUSPECT);
    ck_assert(
        strstr(log_text, "manual recovery required: port 2 may hold this node's import of 1-1") !=
        NULL);
    ck_assert_int_eq(verdict(), YK_REPORT_IDLE);
}
END_TEST

/* ---- attaching */

/* Continues until the tool is called for the first target. */
static void come_to_attach(void)
{
    expect(YK_USBIP_LOCK, false, T0);
    expect(YK_USBIP_SAVE, true, T0);
    ck_assert_int_eq(reconciler.journal.entries[reconciler.journal.count - 1].stage,
                     YK_USBIP_INTENT);
    yk_usbip_saved(&reconciler, "journal", "", T0);
    expect(YK_USBIP_ATTACH, true, T0);
}

static void end_tool(const char *words, bool transient)
{
    struct yk_usbip_outcome outcome = {.transient = transient};

    snprintf(outcome.text, sizeof outcome.text, "%s", words);
    yk_usbip_attached(&reconciler, &outcome);
}

START_TEST(the_intent_is_durable_before_the_tool_is_called_and_the_fact_behind_it)
{
    begin();
    want(1);
    come_to_attach();
    end_tool("", false);
    see(0, YK_USBIP_INITIALIZING, "1-1", reconciler.journal.entries[0].target.mark, 5);
    expect(YK_USBIP_SAVE, true, T0);
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_MADE);
    yk_usbip_saved(&reconciler, "journal", "", T0);
    expect(YK_USBIP_WAIT, true, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    clear_sight();
    see(0, YK_USBIP_IN_USE, "1-1", reconciler.journal.entries[0].target.mark, 5);
    expect(YK_USBIP_SAVE, true, T0);
    ck_assert_int_ne(verdict(), YK_REPORT_ACTIVE); /* not before it is saved */
    yk_usbip_saved(&reconciler, "journal", "", T0);
    next(true, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ACTIVE);
    ck_assert_str_eq(text, "1-1 on port 0 as 3-1");
}
END_TEST

START_TEST(without_a_durable_intent_the_tool_is_not_called)
{
    begin();
    want(1);
    expect(YK_USBIP_LOCK, false, T0);
    expect(YK_USBIP_SAVE, true, T0);
    yk_usbip_saved(&reconciler, "/var/lib/yoke/j", "write: No space left on device", T0);
    ck_assert_int_ne(next(true, T0).what, YK_USBIP_ATTACH);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert(strstr(text, "journal_file /var/lib/yoke/j: write: No space left") != NULL);
    ck_assert_uint_eq(reconciler.journal.count, 0);
}
END_TEST

START_TEST(each_attach_has_another_mark)
{
    uint8_t first;

    begin();
    want(1);
    come_to_attach();
    first = reconciler.journal.entries[0].target.mark;
    end_tool("1-1 is busy", true);
    expect(YK_USBIP_SAVE, true, T0);
    yk_usbip_saved(&reconciler, "journal", "", T0);
    expect(YK_USBIP_WAIT, true, T0);
    expect(YK_USBIP_LOCK, false, T0 + YK_USBIP_TRY_AGAIN);
    expect(YK_USBIP_SAVE, true, T0 + YK_USBIP_TRY_AGAIN);
    ck_assert_uint_ne(reconciler.journal.entries[0].target.mark, first);
    ck_assert_uint_ne(first, 0);
}
END_TEST

START_TEST(usbip_port_can_read_every_new_mark)
{
    struct yk_usbip_media media = {.count = 1, .targets = {target_of("1-1", 0)}};
    char port[YK_USBIP_PORT_TEXT_MAX];

    media.targets[0].port = UINT16_MAX;
    for (unsigned first_mark = 0; first_mark < 64; first_mark++) {
        begin();
        yk_usbip_reconciler_init(&reconciler, &journal, first_mark, NULL, next_line);
        yk_usbip_want(&reconciler, &media, T0);
        come_to_attach();
        yk_usbip_port_text(port, &reconciler.journal.entries[0].target);
        ck_assert_int_eq(port[0], '0');
        ck_assert_uint_le(strlen(port), 31);
    }
}
END_TEST

START_TEST(imports_with_the_marks_of_0_6_0_stay_ours)
{
    for (int zeros = 1; zeros <= 32; zeros++) {
        struct yk_usbip_port *port;
        struct yk_refusal why;
        char file[512];

        begin();
        snprintf(file, sizeof file,
                 "{\"v\":1,\"node\":\"port\",\"boot\":\"b\",\"before\":[],\"entries\":[{"
                 "\"stage\":\"held\",\"host\":\"10.77.0.1\",\"tcp\":\"%0*d3240\",\"busid\":\"1-1\","
                 "\"port\":3,\"inode\":13,\"mtime\":1,\"devid\":65538,\"devnum\":2}]}",
                 zeros, 0);
        ck_assert(
            yk_usbip_journal_decode(&journal, yk_slice_of(file), "journal", "port", "b", &why));
        port = see(3, YK_USBIP_IN_USE, "1-1", 0, 13);
        snprintf(file, sizeof file, "10.77.0.1 %0*d3240 1-1\n", zeros, 0);
        ck_assert(yk_usbip_record_parse(&port->target, yk_slice_of(file)));
        want(0);
        expect(YK_USBIP_DETACH, false, T0);
    }
}
END_TEST

START_TEST(a_busy_device_neither_delays_nor_releases_another)
{
    begin();
    want(2);
    come_to_attach();
    end_tool("1-1 is busy", true);
    save(true, T0);
    come_to_attach();
    ck_assert_str_eq(reconciler.journal.entries[0].target.busid, "1-2");
    end_tool("", false);
    see(0, YK_USBIP_IN_USE, "1-2", reconciler.journal.entries[0].target.mark, 5);
    for (yk_time now = T0; now < T0 + 10 * YK_SECOND; now += YK_USBIP_SCAN) {
        struct yk_usbip_action action = next(true, now);

        ck_assert_int_ne(action.what, YK_USBIP_DETACH);
        if (action.what == YK_USBIP_SAVE) {
            yk_usbip_saved(&reconciler, "journal", "", now);
        } else if (action.what == YK_USBIP_ATTACH) {
            end_tool("1-1 is busy", true);
        }
    }
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert_str_eq(text, "1-1 is busy");
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_HELD);
}
END_TEST

START_TEST(a_lost_device_does_not_wait_for_the_retry_of_a_failed_one)
{
    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(2);
    come_to_attach();
    end_tool("1-2 is not exported", false);
    save(true, T0);
    next(false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    clear_sight();
    save(false, T0);
    come_to_attach();
    ck_assert_str_eq(reconciler.journal.entries[0].target.busid, "1-1");
}
END_TEST

/* Starts to flush 1-2 on port 4, which has left the list. 1-1 is wanted. */
static void start_flush(void)
{
    struct yk_usbip_action action;

    begin();
    know(YK_USBIP_HELD, "1-2", 4);
    see(4, YK_USBIP_IN_USE, "1-2", 1, 14);
    want(1);
    action = yk_usbip_next(&reconciler, &seen, false, T0);
    ck_assert_int_eq(action.what, YK_USBIP_FLUSH);
    snprintf(action.entry->now.mount, sizeof action.entry->now.mount, "/mnt");
}

START_TEST(a_flush_that_hangs_delays_no_other_device_and_only_a_stop_ends_it)
{
    const yk_time stop = T0 + 10 * YK_USBIP_FLUSH_LIMIT, limit = stop + YK_USBIP_FLUSH_LIMIT;

    start_flush();
    come_to_attach();
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, stop).what, YK_USBIP_WAIT);
    ck_assert(yk_faults_equal(yk_usbip_verdict_faults(&reconciler, verdict()),
                              YK_FAULTS(YK_FAULT_USB_DISK_BUSY)));
    ck_assert_str_eq(text, "disk 1-2 at /mnt is still being flushed; wait until it has finished");
    reconciler.goal = YK_USBIP_TO_STOP;
    yk_usbip_want(&reconciler, &(struct yk_usbip_media){0}, stop);
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, limit - 1).what, YK_USBIP_WAIT);
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, limit).what, YK_USBIP_DETACH);
    ck_assert_str_eq(log_text, "1-2 was detached while mounted at /mnt without a complete flush "
                               "(timed out after 30 s); check its file system\n");
    yk_usbip_expire_notice(&reconciler, limit + YK_USBIP_NOTICE - 1);
    ck_assert(yk_faults_equal(yk_usbip_verdict_faults(&reconciler, verdict()),
                              YK_FAULTS(YK_FAULT_USB_NOT_FLUSHED)));
    ck_assert_ptr_nonnull(strstr(text, "without a complete flush"));
    yk_usbip_expire_notice(&reconciler, limit + YK_USBIP_NOTICE);
    ck_assert(!yk_faults_any(yk_usbip_verdict_faults(&reconciler, verdict())));
}
END_TEST

START_TEST(a_flush_that_hangs_ends_at_its_limit_if_nothing_is_mounted)
{
    const yk_time limit = T0 + YK_USBIP_FLUSH_LIMIT;

    start_flush();
    reconciler.journal.entries[0].now.mount[0] = 0;
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, limit - 1).what, YK_USBIP_WAIT);
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, limit).what, YK_USBIP_DETACH);
}
END_TEST

START_TEST(a_mounted_disk_is_given_up_when_its_source_has_another_address)
{
    const struct yk_usbip_media moved = {.count = 1, .targets = {{"10.77.0.9", 3240, 0, "1-2"}}};

    start_flush();
    reconciler.journal.entries[0].now.is_cut_off = true;
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, T0).what, YK_USBIP_WAIT);
    yk_usbip_want(&reconciler, &moved, T0);
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, T0).what, YK_USBIP_DETACH);
}
END_TEST

START_TEST(a_device_that_returns_to_the_list_is_flushed_again_before_its_detach)
{
    const struct yk_usbip_media back = {.count = 1, .targets = {target_of("1-2", 0)}}, none = {0};
    const yk_time later = T0 + YK_SECOND;

    start_flush();
    yk_usbip_want(&reconciler, &back, later);
    yk_usbip_want(&reconciler, &none, later);
    ck_assert_int_eq(yk_usbip_next(&reconciler, &seen, false, later).what, YK_USBIP_FLUSH);
    yk_usbip_flushed(&reconciler, 4, T0, 0); /* the first one */
    expect(YK_USBIP_WAIT, false, later);
    yk_usbip_flushed(&reconciler, 4, later, 0);
    expect(YK_USBIP_DETACH, false, later);
    ck_assert_str_eq(log_text, "1-2 was flushed and detached while mounted at /mnt; unmount it\n");
}
END_TEST

START_TEST(an_unreachable_host_releases_only_hid_devices_even_while_the_tool_runs)
{
    struct yk_usbip_action action;

    begin();
    know(YK_USBIP_HELD, "1-1", 3)->now.is_cut_off = true;
    know(YK_USBIP_HELD, "1-2", 4)->now.is_cut_off = true;
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    see(4, YK_USBIP_IN_USE, "1-2", 1, 14)->has_hid = true;
    want(2);
    /* Its flush does not end, as for a keyboard with a disk in it. */
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, T0).what, YK_USBIP_FLUSH);
    action = yk_usbip_next_release(&reconciler, &seen, T0);
    ck_assert_int_eq(action.what, YK_USBIP_DETACH);
    ck_assert_uint_eq(action.port, 4);
    ck_assert_int_eq(yk_usbip_next_release(&reconciler, &seen, T0).what, YK_USBIP_WAIT);
    ck_assert_ptr_nonnull(strstr(log_text, "(host 10.77.0.1 is unreachable)"));
}
END_TEST

START_TEST(a_device_that_never_appears_is_let_go_and_told)
{
    begin();
    know(YK_USBIP_MADE, "1-1", 3);
    see(3, YK_USBIP_INITIALIZING, "1-1", 1, 13);
    want(1);
    expect(YK_USBIP_WAIT, false, T0 + YK_USBIP_APPEAR - 1);
    expect(YK_USBIP_DETACH, false, T0 + YK_USBIP_APPEAR);
    clear_sight();
    save(false, T0 + YK_USBIP_APPEAR);
    next(false, T0 + YK_USBIP_APPEAR);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert(strstr(text, "the device did not appear") != NULL);
}
END_TEST

START_TEST(what_is_under_way_belongs_to_the_attempt_that_asks_again)
{
    struct yk_usbip_media media = {.count = 2,
                                   .targets = {target_of("1-1", 0), target_of("1-2", 0)}};

    begin();
    want(2);
    come_to_attach();
    yk_usbip_want(&reconciler, &media, T0); /* while the tool runs */
    end_tool("1-1 is not exported", false);
    save(true, T0);
    come_to_attach();
    end_tool("1-2 is not exported", false);
    save(true, T0);
    next(true, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert_str_eq(text, "1-1 is not exported; 1-2 is not exported");
}
END_TEST

START_TEST(an_intent_for_what_is_not_wanted_any_more_is_dropped_before_the_tool)
{
    struct yk_usbip_media other = {.count = 1, .targets = {target_of("1-2", 0)}};

    begin();
    want(1);
    expect(YK_USBIP_LOCK, false, T0);
    expect(YK_USBIP_SAVE, true, T0);
    yk_usbip_want(&reconciler, &other, T0); /* while it is saved */
    yk_usbip_saved(&reconciler, "journal", "", T0);
    expect(YK_USBIP_SAVE, true, T0);
    ck_assert_uint_eq(reconciler.journal.count, 0);
}
END_TEST

START_TEST(who_may_not_attach_or_record_is_told_before_anything_is_done)
{
    begin();
    seen.may_attach = false;
    want(1);
    expect(YK_USBIP_WAIT, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert(strstr(text, "run the agent as root with a writable /sys") != NULL);
    begin();
    seen.may_record = false;
    want(1);
    expect(YK_USBIP_WAIT, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert(strstr(text, "/var/run/vhci_hcd") != NULL);
}
END_TEST

START_TEST(a_tool_that_does_not_end_keeps_the_intent_for_later)
{
    struct yk_usbip_outcome outcome = {.stuck = true, .text = "usbip does not end"};

    begin();
    want(1);
    come_to_attach();
    yk_usbip_attached(&reconciler, &outcome);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    expect(YK_USBIP_LOCK, false, T0);
    ck_assert_int_eq(reconciler.journal.entries[0].stage, YK_USBIP_INTENT);
}
END_TEST

/* ---- holding */

static void hold(void)
{
    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(1);
    ck_assert_int_eq(next(false, T0).what, YK_USBIP_LOCK);
    ck_assert_int_eq(verdict(), YK_REPORT_ACTIVE);
}

START_TEST(a_dead_import_is_known_by_the_producers_list)
{
    hold();
    reconciler.list_due = T0 + YK_SECOND;
    ck_assert_int_eq(next(true, T0 + YK_SECOND).what, YK_USBIP_LIST);
    yk_usbip_listed(&reconciler, yk_slice_of("        1-2: another\n"));
    expect(YK_USBIP_WAIT, true, T0 + YK_SECOND);
    ck_assert_int_eq(next(true, T0 + YK_SECOND + YK_USBIP_LIST_EVERY).what, YK_USBIP_LIST);
    yk_usbip_listed(&reconciler, yk_slice_of("        1-1: it\n"));
    expect(YK_USBIP_DETACH, true, T0 + YK_SECOND + YK_USBIP_LIST_EVERY);
    ck_assert(strstr(log_text, "stale import") != NULL);
}
END_TEST

START_TEST(a_plain_import_is_not_active_after_its_sources_absence_until_it_is_checked)
{
    begin();
    ck_assert(yk_id_parse(&know(YK_USBIP_HELD, "1-1", 3)->terms.source, yk_slice_of("devices")));
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(1);
    yk_usbip_follow_pairing(&reconciler, "devices", false, "");
    expect(YK_USBIP_LIST, true, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    yk_usbip_listed(&reconciler, yk_slice_of(""));
    ck_assert_int_eq(verdict(), YK_REPORT_ACTIVE);
}
END_TEST

START_TEST(a_plain_import_does_not_serve_for_an_encrypted_source)
{
    const struct yk_usbip_media media = {
        .is_encrypted = true, .count = 1, .targets = {target_of("1-1", 0)}};

    begin();
    know(YK_USBIP_HELD, "1-1", 3);
    see(3, YK_USBIP_IN_USE, "1-1", 1, 13);
    want(1);
    yk_usbip_want(&reconciler, &media, T0);
    expect(YK_USBIP_DETACH, false, T0);
}
END_TEST

START_TEST(a_device_missing_for_a_moment_is_no_loss)
{
    hold();
    reconciler.list_due = YK_TIME_NEVER;
    seen.ports[0].devnum = 0;
    expect(YK_USBIP_WAIT, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
    seen.ports[0].devnum = 2;
    expect(YK_USBIP_WAIT, false, T0 + YK_USBIP_MISSING);
    ck_assert_int_eq(verdict(), YK_REPORT_ACTIVE);
    seen.ports[0].devnum = 0;
    expect(YK_USBIP_WAIT, false, T0 + 2 * YK_USBIP_MISSING);
    expect(YK_USBIP_DETACH, false, T0 + 3 * YK_USBIP_MISSING);
}
END_TEST

START_TEST(what_cannot_be_seen_is_an_error_and_changes_nothing)
{
    hold();
    seen.readiness = YK_USBIP_UNCLEAR;
    snprintf(seen.cause, sizeof seen.cause, "status cannot be read");
    seen.count = 0;
    expect(YK_USBIP_WAIT, false, T0);
    ck_assert_int_eq(verdict(), YK_REPORT_ERROR);
    ck_assert_str_eq(text, "status cannot be read");
    ck_assert_uint_eq(reconciler.journal.count, 1);
}
END_TEST

START_TEST(the_imports_go_with_the_module)
{
    hold();
    seen.readiness = YK_USBIP_ABSENT;
    seen.count = 0;
    expect(YK_USBIP_SAVE, false, T0);
    ck_assert_uint_eq(reconciler.journal.count, 0);
    ck_assert_int_eq(verdict(), YK_REPORT_PENDING);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_import_is_ours_when_every_fact_agrees,
        a_device_that_went_before_our_eyes_is_lost_and_else_doubtful,
        what_a_former_life_holds_is_detached_when_proven,
        a_port_over_255_is_detached_and_no_remedy_hits_another,
        what_is_not_proven_is_never_detached,
        a_port_that_stays_is_an_error_and_asked_again,
        a_device_that_is_being_detached_is_not_active_when_it_is_wanted_again,
        a_release_does_not_wait_for_the_disk,
        an_intent_of_a_former_life_waits_for_the_lock,
        the_fruit_of_a_former_lifes_intent_is_known_by_its_mark,
        an_old_record_with_our_mark_is_no_fruit,
        the_intent_is_durable_before_the_tool_is_called_and_the_fact_behind_it,
        without_a_durable_intent_the_tool_is_not_called,
        each_attach_has_another_mark,
        usbip_port_can_read_every_new_mark,
        imports_with_the_marks_of_0_6_0_stay_ours,
        a_busy_device_neither_delays_nor_releases_another,
        a_lost_device_does_not_wait_for_the_retry_of_a_failed_one,
        a_flush_that_hangs_delays_no_other_device_and_only_a_stop_ends_it,
        a_flush_that_hangs_ends_at_its_limit_if_nothing_is_mounted,
        a_mounted_disk_is_given_up_when_its_source_has_another_address,
        a_device_that_returns_to_the_list_is_flushed_again_before_its_detach,
        an_unreachable_host_releases_only_hid_devices_even_while_the_tool_runs,
        a_device_that_never_appears_is_let_go_and_told,
        what_is_under_way_belongs_to_the_attempt_that_asks_again,
        an_intent_for_what_is_not_wanted_any_more_is_dropped_before_the_tool,
        who_may_not_attach_or_record_is_told_before_anything_is_done,
        a_tool_that_does_not_end_keeps_the_intent_for_later,
        a_dead_import_is_known_by_the_producers_list,
        a_plain_import_is_not_active_after_its_sources_absence_until_it_is_checked,
        a_plain_import_does_not_serve_for_an_encrypted_source,
        a_device_missing_for_a_moment_is_no_loss,
        what_cannot_be_seen_is_an_error_and_changes_nothing,
        the_imports_go_with_the_module,
        NULL,
    };

    return suite_main("usbip reconcile", tests);
}
