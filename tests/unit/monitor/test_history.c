/* What the history tells, and what it leaves out. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/refusal.h"
#include "lib/suite.h"
#include "monitor/history.h"
#include "monitor/history_words.h"
#include "unit/snoop_rig.h"

#define CLI "cli-office-0123456789abcdef"
#define SERVER "control-rack-0123456789abcdef"
#define HERE 9 /* the listener's host */
#define LOST " gap: this host has lost its network, and cannot hear other hosts\n"
#define ENDED " the gap has ended\n"
#define TIMED_OUT \
    " the gap has ended; no other host is heard, so silent nodes now count as offline\n"
#define SILENT(age)                                   \
    " gap: all other hosts fell silent at once, " age \
    " ago; they are down, or their multicast no longer reaches this host\n"
#define FIREWALL                                                                               \
    "Firewall: the host's firewall drops incoming control traffic, so the device receives no " \
    "commands"
#define UNCLEAN "restarted without a clean stop (a crash or a power cut)"

static const uint8_t here[4] = {10, 0, 0, HERE};
static struct snoop_rig rig;
static struct yk_history *history;
static struct yk_ann cam, tv; /* announced every second while they have a role */
static struct yk_ann local;   /* likewise, from HERE */
static bool is_capture;
static uint8_t cam_host, tv_host; /* the last bytes of their addresses */
static bool is_forwarded;         /* frames of other hosts than HERE arrive */
static char lines[8192];
static unsigned condition_changes;

static void on_entry(void *owner, const struct yk_history_entry *entry)
{
    char text[YK_HISTORY_TEXT_MAX];

    (void)owner;
    condition_changes += entry->changes_condition;
    yk_append(lines, sizeof lines, "", "%s %s\n", entry->id.text,
              yk_history_text(text, &rig.observer->site, entry));
}

#define expect(text)                   \
    do {                               \
        ck_assert_str_eq(lines, text); \
        lines[0] = '\0';               \
    } while (0)

static struct yk_id id_of(const char *text)
{
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static void follow(void)
{
    yk_history_follow(history, &rig.received);
    rig.trace[0] = '\0';
}

static void announce(const char *id, const struct yk_ann *ann)
{
    rig.from.ip[3] = ann == &local ? HERE : ann == &tv ? tv_host : cam_host;
    if (ann->role != YK_ROLE_NONE && (is_forwarded || rig.from.ip[3] == HERE)) {
        snoop_frame(&rig, id, &(struct yk_frame){.type = YK_TYPE_ANN, .as.ann = *ann});
        follow();
    }
}

static void pass(unsigned seconds)
{
    for (; seconds > 0; seconds--) {
        announce("cam", &cam);
        announce("tv", &tv);
        announce("local", &local);
        rig.now += YK_SECOND;
        while (yk_history_deadline(history) <= rig.now) {
            yk_history_tick(history);
        }
        yk_observer_tick(rig.observer, rig.now);
        yk_history_follow(history, NULL);
    }
}

static void set(struct yk_ann *ann, enum yk_state state, enum yk_fault fault)
{
    ann->state = state;
    ann->faults = YK_FAULTS(fault);
}

static void switch_to(const char *source, const char *author)
{
    tv.pairing.producer = source != NULL ? id_of(source) : (struct yk_id){0};
    tv.pairing.version = (struct yk_version){tv.pairing.version.n + 1, id_of(author)};
}

static void start_on(uint8_t host_of_cam, uint8_t host_of_tv)
{
    snoop_init(&rig);
    history = yk_history_new(rig.observer, on_entry, NULL);
    if (!is_capture) {
        yk_history_network(history, true, here, rig.now);
    }
    local = (struct yk_ann){};
    cam_host = host_of_cam;
    tv_host = host_of_tv;
    is_forwarded = true;
    cam = (struct yk_ann){.role = YK_ROLE_PRODUCER,
                          .kind = YK_KIND_HDMI,
                          .name = yk_slice_of("cam"),
                          .state = YK_STATE_ACTIVE,
                          .media = yk_slice_of("{\"group\":\"239.10.0.5\",\"port\":5004}")};
    tv = cam;
    tv.role = YK_ROLE_CONSUMER;
    tv.name = yk_slice_of("tv");
    tv.media.size = 0;
    lines[0] = '\0';
    switch_to("cam", "op-a");
    announce("tv", &tv);
    pass(1);
    expect("cam online\ntv online; shows cam\n");
    condition_changes = 0;
}

static void start(void)
{
    start_on(1, 1);
}

static void stop(void)
{
    pass(60);
    expect("");
    is_capture = false;
    free(history);
    snoop_fini(&rig);
}

START_TEST(a_switch_hides_the_states_that_it_passes_through)
{
    const enum yk_fault passing[] = {YK_FAULT_NO_PICTURE, YK_FAULT_NO_STREAM,
                                     YK_FAULT_WRONG_CHANNEL};

    start();
    for (size_t i = 0; i < sizeof passing / sizeof *passing; i++) {
        switch_to(NULL, "op-b");
        set(&tv, YK_STATE_PENDING, YK_FAULT_NOT_READY);
        pass(2);
        set(&tv, YK_STATE_IDLE, YK_FAULT_NONE);
        pass(1);
        switch_to("cam", "op-c");
        set(&tv, YK_STATE_PENDING, passing[i]);
        pass(2);
        set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
        pass(1);
        expect("tv has no source\ntv shows cam\n");
    }
    ck_assert_uint_eq(condition_changes, 0);
    stop();
}
END_TEST

START_TEST(a_passing_state_that_lasts_is_told)
{
    start();
    switch_to("cam", "op-b");
    set(&tv, YK_STATE_PENDING, YK_FAULT_NO_PICTURE);
    pass(4);
    expect("");
    pass(1);
    expect("tv No picture: it has not confirmed playback yet [no-picture]\n");
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(1);
    expect("tv shows cam again\n");
    ck_assert_uint_eq(condition_changes, 2);
    stop();
}
END_TEST

START_TEST(a_driver_that_retries_gets_one_line)
{
    start();
    for (int attempt = 0; attempt < 5; attempt++) {
        set(&cam, YK_STATE_ERROR, YK_FAULT_PROCESS_FAILED);
        pass(1);
        set(&tv, YK_STATE_PENDING, YK_FAULT_NO_STREAM);
        pass(4);
        set(&cam, YK_STATE_PENDING, YK_FAULT_NOT_READY);
        pass(10);
        set(&cam, YK_STATE_ACTIVE, YK_FAULT_NONE);
        pass(2);
    }
    expect("cam Failed: it failed and will be retried [process-failed]\n"
           "tv Source failed: source cam has failed: it failed and will be retried "
           "[source-failed]\n");
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(4);
    expect("cam cleared: Failed [process-failed]\ntv shows cam again\n");
    stop();
}
END_TEST

START_TEST(a_player_that_keeps_crashing_is_told_twice)
{
    start();
    for (int attempt = 0; attempt < 9; attempt++) {
        set(&tv, YK_STATE_ERROR, YK_FAULT_PROCESS_FAILED);
        pass(1);
        set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
        pass(12);
    }
    expect("tv Failed: it failed and will be retried [process-failed]\ntv shows cam again\n"
           "tv Failed: it failed and will be retried [process-failed]\n");
    pass(30);
    expect("tv shows cam again\n");
    stop();
}
END_TEST

START_TEST(a_screen_that_returns_just_before_its_source_has_no_fault)
{
    start();
    cam.role = tv.role = YK_ROLE_NONE;
    pass(20);
    lines[0] = '\0';
    tv.role = YK_ROLE_CONSUMER;
    pass(2);
    cam.role = YK_ROLE_PRODUCER;
    set(&cam, YK_STATE_PENDING, YK_FAULT_NOT_READY);
    set(&tv, YK_STATE_PENDING, YK_FAULT_SOURCE_NOT_READY);
    pass(2);
    set(&cam, YK_STATE_ACTIVE, YK_FAULT_NONE);
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(1);
    ck_assert_ptr_null(strchr(lines, '['));
    ck_assert_ptr_nonnull(strstr(lines, "; shows cam\n"));
    lines[0] = '\0';
    stop();
}
END_TEST

START_TEST(a_source_that_times_out_takes_its_screens_picture)
{
    start();
    cam.role = YK_ROLE_NONE;
    pass(19);
    expect("cam Offline: last seen 7.0 s ago; last state: active [offline]\n"
           "tv Source offline: cam is offline [source-offline]\n");
    cam.role = YK_ROLE_PRODUCER;
    pass(1);
    expect("cam back after 20 s\ntv shows cam again\n");
    stop();
}
END_TEST

START_TEST(an_outage_does_not_end_before_the_source_sends)
{
    start_on(1, 2);
    for (int is_switched = 0; is_switched < 2; is_switched++) {
        snoop_bye(&rig, "cam");
        follow();
        lines[0] = '\0';
        set(&cam, YK_STATE_PENDING, YK_FAULT_NOT_READY);
        pass(3); /* the screen is still active */
        expect("");
        if (is_switched) {
            switch_to(nullptr, "op-b");
            set(&tv, YK_STATE_IDLE, YK_FAULT_NONE);
            announce("tv", &tv);
            expect("tv has no source\n");
        }
        set(&cam, YK_STATE_ACTIVE, YK_FAULT_NONE);
        pass(1);
        ck_assert_str_eq(lines, is_switched ? "cam back after 3.0 s\n"
                                            : "cam back after 3.0 s\ntv shows cam again\n");
        lines[0] = '\0';
    }
    stop();
}
END_TEST

START_TEST(a_warning_outlasts_a_switch_and_an_outage)
{
    start();
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_SOUND_BUSY);
    pass(3);
    expect("tv warning: no audio (device busy) [sound-busy]\n");
    switch_to("cam", "op-b");
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(2);
    set(&tv, YK_STATE_PENDING, YK_FAULT_NO_PICTURE);
    pass(10);
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_SOUND_BUSY);
    pass(10);
    expect("tv No picture: it has not confirmed playback yet [no-picture]\ntv shows cam again\n");
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(3);
    expect("tv cleared: No audio [sound-busy]\n");
    stop();
}
END_TEST

START_TEST(a_tv_that_stops_answering_is_not_said_to_be_on)
{
    start();
    tv.traits.display = YK_DISPLAY_OFF;
    pass(1);
    expect("tv the TV is off: switched at the TV or by remote control\n");
    tv.traits.display = YK_DISPLAY_UNKNOWN;
    pass(9);
    tv.traits.display = YK_DISPLAY_CHANGING;
    pass(9);
    expect("");
    tv.traits.display = YK_DISPLAY_ON;
    pass(1);
    expect("tv the TV is on\n");
    ck_assert_uint_eq(condition_changes, 2);
    stop();
}
END_TEST

START_TEST(a_tile_that_follows_its_pairing_adds_no_line)
{
    static const char detail[] =
        "{\"screen\":\"tv\",\"settings\":{\"tile\":[7,\"1x2:1,2@2.b1fefaf3\"]}}";
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .as.evt = {.event = YK_EVENT_SET, .detail = yk_slice_of(detail)}};
    struct yk_id screen;

    start();
    switch_to(NULL, "op-b");
    set(&tv, YK_STATE_IDLE, YK_FAULT_NONE);
    tv.pairing.version.n = 1;
    pass(1);
    expect("tv has no source\n");
    snoop_frame(&rig, CLI, &frame);
    follow();
    switch_to("cam", "op-81c59eb7edf5f1cf");
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    announce("tv", &tv);
    ck_assert(yk_set_event_read(yk_slice_of(detail), &screen, &tv.settings));
    tv.traits.can = tv.listed = YK_SETTING_BIT(YK_SETTING_TILE);
    pass(1);
    expect("tv shows cam as row 1, column 2 of a 1x2 wall\n");
    stop();
}
END_TEST

static void unpair_and_pair(const char *sender, const char *author)
{
    switch_to(NULL, "op-u");
    set(&tv, YK_STATE_IDLE, YK_FAULT_NONE);
    pass(1);
    expect("tv has no source\n");
    switch_to("cam", author);
    snoop_intent(&rig, sender, "tv", "cam", tv.pairing.version.n, author);
    follow();
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(1);
}

START_TEST(only_the_author_of_a_switch_is_named)
{
    start();
    unpair_and_pair(CLI, "op-b");
    expect("tv shows cam; switched by a command on office\n");
    unpair_and_pair("cam", "op-c");
    expect("tv shows cam\n");
    unpair_and_pair("cam", SERVER);
    expect("tv shows cam; switched by the control server on rack\n");
    stop();
}
END_TEST

START_TEST(a_stream_conflict_begins_and_ends_for_both_sources)
{
    struct yk_ann twin;

    start();
    twin = cam;
    for (int second = 0; second < 6; second++) {
        announce("twin", &twin);
        pass(1);
    }
    ck_assert_ptr_nonnull(strstr(lines, "cam Stream conflict: twin announces the same media"));
    ck_assert_ptr_nonnull(strstr(lines, "tv Stream conflict: "));
    lines[0] = '\0';
    snoop_bye(&rig, "twin");
    follow();
    pass(2);
    expect("twin Offline: agent stopped; last seen 1.0 s ago; last state: active [offline]\n"
           "cam cleared: Stream conflict [shared-group]\n"
           "tv cleared: Stream conflict [shared-group]\n");
    stop();
}
END_TEST

static unsigned forge(unsigned senders)
{
    unsigned count = 0;
    struct yk_auth site = rig.site;

    yk_auth_init(&rig.site, yk_slice_of("another key"), yk_slice_of(""));
    for (unsigned i = 0; i < senders; i++) {
        char id[24];

        snprintf(id, sizeof id, "forged-%u", i);
        announce(id, &cam);
    }
    yk_auth_fini(&rig.site);
    rig.site = site;
    for (const char *at = lines; (at = strstr(at, "signed with another key")) != NULL; at++) {
        count++;
    }
    lines[0] = '\0';
    return count;
}

START_TEST(a_sender_with_another_key_is_told_once_and_within_a_limit)
{
    start();
    ck_assert_uint_eq(forge(1), 1);
    ck_assert_uint_eq(forge(1), 0);
    ck_assert_uint_eq(forge(1000), 9);
    pass(120);
    ck_assert_uint_eq(forge(10), 0);
    ck_assert_uint_eq(forge(1000), 2);
    pass(3600);
    ck_assert_uint_eq(forge(1), 1);
    stop();
}
END_TEST

START_TEST(a_node_inherits_nothing_from_the_one_that_it_evicts)
{
    start();
    tv.role = YK_ROLE_NONE;
    cam.state = YK_STATE_IDLE;
    cam.media.size = 0;
    for (unsigned i = 0; i < 3 * SNOOP_TRACKED; i++) {
        char id[16], line[32];

        snprintf(id, sizeof id, "cam-%u", i);
        snprintf(line, sizeof line, "%s online\n", id);
        announce(id, &cam);
        expect(line);
    }
    free(history);
    snoop_fini(&rig);
}
END_TEST

/* ---- gaps */

static void set_carrier(bool has_carrier)
{
    yk_history_network(history, has_carrier, here, rig.now);
}

static void set_cable(bool is_plugged)
{
    is_forwarded = is_plugged;
    set_carrier(is_plugged);
}

START_TEST(a_lost_carrier_blames_nobody_and_dates_no_change)
{
    start_on(1, 2);
    set_cable(false);
    pass(600);
    set_cable(true);
    cam.role = YK_ROLE_NONE; /* it is heard after its screen */
    pass(3);
    cam.role = YK_ROLE_PRODUCER;
    pass(10);
    expect(LOST ENDED);
    set_cable(false);
    switch_to(NULL, "op-b");
    set(&tv, YK_STATE_IDLE, YK_FAULT_NONE);
    pass(20);
    set_cable(true);
    pass(1);
    tv.traits.display = YK_DISPLAY_OFF;
    pass(1);
    expect(LOST ENDED "tv meanwhile: has no source\n"
                      "tv the TV is off: switched at the TV or by remote control\n");
    stop();
}
END_TEST

START_TEST(a_node_that_dies_in_a_gap_is_told_afterwards)
{
    start_on(1, 2);
    set_cable(false);
    cam.role = YK_ROLE_NONE;
    set(&tv, YK_STATE_PENDING, YK_FAULT_SOURCE_UNREACHABLE);
    pass(20);
    set_cable(true);
    pass(7);
    expect(LOST ENDED "cam meanwhile: Offline: not heard since the gap [offline]\n"
                      "tv meanwhile: Source offline: cam is offline [source-offline]\n");
    pass(20);
    cam.role = YK_ROLE_PRODUCER;
    set(&tv, YK_STATE_ACTIVE, YK_FAULT_NONE);
    pass(1);
    expect("cam back\ntv shows cam again\n");
    stop();
}
END_TEST

START_TEST(a_gap_ends_40_s_after_the_carrier_returns)
{
    start_on(HERE, 2);
    set_cable(false);
    pass(100);
    set_carrier(true);
    pass(39); /* this host's own frames do not end it */
    expect(LOST);
    pass(2);
    expect(TIMED_OUT "tv meanwhile: Offline: not heard since the gap [offline]\n");
    stop();
}
END_TEST

START_TEST(a_flapping_link_postpones_no_report_for_ever)
{
    for (int is_heard = 0; is_heard < 2; is_heard++) {
        start_on(1, 2);
        tv.role = YK_ROLE_NONE;
        for (int flap = 0; flap < (is_heard ? 4 : 21); flap++) {
            set_cable(false);
            pass(10);
            set_carrier(true);
            is_forwarded = is_heard;
            pass(2);
        }
        ck_assert_ptr_nonnull(strstr(lines, "tv meanwhile: Offline"));
        ck_assert(!is_heard || strstr(lines, "cam") == NULL);
        free(history);
        snoop_fini(&rig);
    }
}
END_TEST

START_TEST(this_hosts_nodes_are_told_throughout_a_gap)
{
    start_on(1, HERE);
    set_cable(false);
    pass(7);
    set(&tv, YK_STATE_PENDING, YK_FAULT_SOURCE_UNREACHABLE);
    pass(6);
    expect(LOST "tv Network fault: it does not hear cam [source-unreachable]\n");
    set(&tv, YK_STATE_ERROR, YK_FAULT_PROCESS_FAILED);
    tv.has_err = true;
    tv.err = yk_slice_of("the player exited");
    pass(1);
    expect("tv Failed: the player exited [process-failed]\n");
    tv.role = YK_ROLE_NONE;
    pass(6);
    expect("tv Offline: last seen 7.0 s ago; last state: error [offline]\n");
    stop();
}
END_TEST

START_TEST(this_hosts_screen_learns_after_a_gap_that_its_source_has_died)
{
    start_on(1, HERE);
    set_cable(false);
    cam.role = YK_ROLE_NONE;
    pass(7);
    set(&tv, YK_STATE_PENDING, YK_FAULT_SOURCE_UNREACHABLE);
    pass(6);
    expect(LOST "tv Network fault: it does not hear cam [source-unreachable]\n");
    set_cable(true);
    pass(45);
    expect(TIMED_OUT "cam meanwhile: Offline: not heard since the gap [offline]\n"
                     "tv meanwhile: Source offline: cam is offline [source-offline]\n");
    stop();
}
END_TEST

START_TEST(without_an_address_this_hosts_nodes_are_not_blamed_either)
{
    start_on(HERE, HERE);
    cam.role = tv.role = YK_ROLE_NONE;
    for (int second = 0; second < 20; second++) {
        yk_history_network(history, false, NULL, rig.now);
        pass(1);
    }
    set_carrier(true);
    pass(2);
    cam.role = YK_ROLE_PRODUCER;
    tv.role = YK_ROLE_CONSUMER;
    pass(40);
    expect(LOST TIMED_OUT);
    stop();
}
END_TEST

START_TEST(this_hosts_nodes_are_told_as_usual_once_the_address_is_back)
{
    start_on(HERE, HERE);
    yk_history_network(history, false, NULL, rig.now);
    set_cable(false);
    pass(20);
    tv.role = YK_ROLE_NONE;
    pass(6);
    expect(LOST "tv Offline: last seen 7.0 s ago; last state: active [offline]\n");
    stop();
}
END_TEST

START_TEST(a_fault_that_screens_show_does_not_end_in_a_gap)
{
    start_on(HERE, 2);
    set(&tv, YK_STATE_PENDING, YK_FAULT_EMPTY_STREAM);
    pass(10);
    ck_assert_ptr_nonnull(strstr(lines, "cam Empty stream"));
    lines[0] = '\0';
    set_cable(false);
    pass(20);
    set_cable(true);
    pass(10);
    expect(LOST ENDED);
    stop();
}
END_TEST

START_TEST(a_switch_whose_answer_a_gap_may_hide_has_not_failed)
{
    start_on(1, 2);
    snoop_intent(&rig, CLI, "tv", "other", 9, "op-b");
    follow();
    set_cable(false);
    pass(10);
    set_cable(true);
    pass(1);
    expect(LOST ENDED);
    snoop_intent(&rig, CLI, "tv", "other", 10, "op-c");
    follow();
    pass(6);
    expect("tv did not answer the switch to other; sent by a command on office\n");
    stop();
}
END_TEST

START_TEST(a_clock_that_is_set_back_is_a_gap_while_frames_are_dropped)
{
    start_on(HERE, 2);
    yk_observer_wall(rig.observer, (struct yk_wall){SNOOP_WALL_NS - 2 * (int64_t)YK_HOUR, rig.now});
    yk_history_gap(history, YK_GAP_CLOCK_BACK, 2 * YK_HOUR, rig.now);
    pass(3500);
    expect(" gap: this host's clock was set back by 2 h, so it may drop frames\n");
    pass(200);
    expect(ENDED);
    stop();
}
END_TEST

/* ---- restarts */

static void send_event(uint8_t host, enum yk_event event)
{
    rig.from.ip[3] = host;
    snoop_event(&rig, "tv", event);
    follow();
}

START_TEST(a_start_without_a_stop_is_told)
{
    start_on(1, 2);
    send_event(2, YK_EVENT_STARTED);
    pass(5);
    expect("tv " UNCLEAN "\n");
    tv.role = YK_ROLE_NONE;
    pass(19);
    lines[0] = '\0';
    tv.role = YK_ROLE_CONSUMER;
    send_event(2, YK_EVENT_STARTED);
    pass(5);
    expect("tv back after 20 s; " UNCLEAN "; shows cam\n");
    stop();
}
END_TEST

START_TEST(other_starts_are_not_called_unclean)
{
    start_on(1, 2);
    send_event(2, YK_EVENT_STOPPING); /* its bye is lost */
    send_event(2, YK_EVENT_STARTED);
    pass(1);
    snoop_bye(&rig, "tv");
    follow();
    send_event(2, YK_EVENT_STARTED);
    pass(1);
    send_event(3, YK_EVENT_STARTED); /* a clone */
    pass(1);
    send_event(2, YK_EVENT_STARTED); /* a clone behind the same relay */
    tv.traits.address = (struct yk_host_address){.ip = {10, 1, 0, 7}, .prefix = 24};
    pass(1);
    set_cable(false); /* which hides a bye */
    pass(2);
    set_cable(true);
    send_event(2, YK_EVENT_STARTED);
    pass(1);
    ck_assert_ptr_null(strstr(lines, UNCLEAN));
    lines[0] = '\0';
    stop();
}
END_TEST

/* ---- silence that cannot be attributed */

static void add_local(void)
{
    local = (struct yk_ann){.role = YK_ROLE_CONSUMER,
                            .kind = YK_KIND_HDMI,
                            .name = yk_slice_of("local"),
                            .state = YK_STATE_IDLE};
    pass(1);
    expect("local online; has no source\n");
}

START_TEST(hosts_that_fall_silent_at_once_are_a_gap_live_and_in_a_capture)
{
    for (int variant = 0; variant < 4; variant++) {
        is_capture = variant & 1;
        start_on(1, 2);
        if (variant & 2) {
            add_local();
        }
        for (int time = 0; time < 2; time++) {
            is_forwarded = false;
            pass(30);
            is_forwarded = true;
            pass(3);
            expect(SILENT("7.0 s") ENDED);
        }
        stop();
    }
}
END_TEST

START_TEST(a_firewall_that_hides_this_hosts_nodes_too_blames_none)
{
    start_on(HERE, 2);
    cam.role = YK_ROLE_NONE; /* it is the first to time out */
    pass(1);
    tv.role = YK_ROLE_NONE;
    pass(20);
    cam.role = YK_ROLE_PRODUCER;
    tv.role = YK_ROLE_CONSUMER;
    pass(10);
    expect(SILENT("6.0 s") ENDED);
    stop();
}
END_TEST

START_TEST(one_dead_host_is_no_gap)
{
    for (int variant = 0; variant < 4; variant++) {
        is_capture = variant & 1;
        start_on(1, variant & 2 ? HERE : 2);
        cam.role = YK_ROLE_NONE;
        pass(6);
        expect("cam Offline: last seen 7.0 s ago; last state: active [offline]\n"
               "tv Source offline: cam is offline [source-offline]\n");
        tv.role = YK_ROLE_NONE;
        pass(6);
        expect("tv Offline: last seen 7.0 s ago; last state: active [offline]\n");
        stop();
    }
}
END_TEST

START_TEST(dead_hosts_are_no_gap_while_another_is_heard)
{
    start_on(1, 2);
    add_local();
    tv.role = local.role = YK_ROLE_NONE;
    pass(6);
    expect("tv Offline: last seen 7.0 s ago; last state: active [offline]\n"
           "local Offline: last seen 7.0 s ago; last state: idle [offline]\n");
    stop();
}
END_TEST

START_TEST(a_power_cut_of_the_site_stays_visible)
{
    start_on(1, 2);
    is_forwarded = false;
    pass(20);
    is_forwarded = true;
    send_event(2, YK_EVENT_STARTED);
    pass(10);
    expect(SILENT("7.0 s") ENDED "tv meanwhile: restarted\n");
    is_forwarded = false;
    pass(42);
    expect(SILENT("7.0 s") TIMED_OUT "cam meanwhile: Offline: not heard since the gap [offline]\n"
                                     "tv meanwhile: Offline: not heard since the gap [offline]\n");
    is_forwarded = true;
    send_event(2, YK_EVENT_STARTED);
    pass(10);
    expect("cam back\ntv back; restarted; shows cam\n");
    stop();
}
END_TEST

START_TEST(a_capture_without_frames_blames_only_who_stays_silent)
{
    is_capture = true;
    start_on(1, 2);
    add_local();
    is_forwarded = false; /* the capturing host becomes known */
    pass(10);
    is_forwarded = true;
    pass(10);
    expect(SILENT("7.0 s") ENDED);
    yk_history_gap(history, YK_GAP_CAPTURE, 600 * YK_SECOND, rig.now);
    cam.role = tv.role = local.role = YK_ROLE_NONE;
    lines[0] = '\0';
    pass(600);
    cam.role = YK_ROLE_PRODUCER;
    local.role = YK_ROLE_CONSUMER;
    pass(10);
    expect(ENDED "tv meanwhile: Offline: not heard since the gap [offline]\n");
    stop();
}
END_TEST

START_TEST(a_screen_behind_a_firewall_is_blamed_instead_of_its_source)
{
    start_on(1, 2);
    set(&cam, YK_STATE_ACTIVE, YK_FAULT_CONTROL_BLOCKED); /* which leaves its screens alone */
    pass(10);
    expect("cam " FIREWALL " [control-blocked]\n");
    tv.state = YK_STATE_PENDING;
    tv.faults = YK_FAULTS(YK_FAULT_SOURCE_UNREACHABLE, YK_FAULT_CONTROL_BLOCKED);
    pass(10);
    expect("tv " FIREWALL " [source-unreachable]\n");
    stop();
}
END_TEST

START_TEST(the_original_gets_time_to_return_when_its_clone_stops)
{
    struct yk_frame dropped = {.type = YK_TYPE_BYE, .seq = 3};

    start_on(1, 2);
    rig.from.ip[3] = cam_host;
    snoop_two_senders(&rig, "cam");
    pass(1);
    ck_assert_ptr_nonnull(strstr(lines, "[duplicate-id]"));
    lines[0] = '\0';
    rig.from.ip[3] = cam_host;
    snoop_bye(&rig, "cam");
    follow();
    cam.role = YK_ROLE_NONE;
    pass(15);
    expect("");
    rig.from.ip[3] = cam_host + 1;
    dropped.ts_ms = (int64_t)(rig.seq / YK_MS) + 15000;
    ck_assert_int_eq(snoop_frame(&rig, "cam", &dropped), YK_DROP_STALE);
    pass(6);
    expect(
        "cam Offline: control messages from cam at 10.0.0.2 are dropped: another device used its "
        "ID, and has stopped; restart it unless it returns within 10 s [offline]\n"
        "tv Source offline: cam is offline [source-offline]\n");
    stop();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_switch_hides_the_states_that_it_passes_through,
                                  a_passing_state_that_lasts_is_told,
                                  a_driver_that_retries_gets_one_line,
                                  a_player_that_keeps_crashing_is_told_twice,
                                  a_screen_that_returns_just_before_its_source_has_no_fault,
                                  a_source_that_times_out_takes_its_screens_picture,
                                  a_warning_outlasts_a_switch_and_an_outage,
                                  a_tv_that_stops_answering_is_not_said_to_be_on,
                                  a_tile_that_follows_its_pairing_adds_no_line,
                                  only_the_author_of_a_switch_is_named,
                                  a_stream_conflict_begins_and_ends_for_both_sources,
                                  a_sender_with_another_key_is_told_once_and_within_a_limit,
                                  a_node_inherits_nothing_from_the_one_that_it_evicts,
                                  a_lost_carrier_blames_nobody_and_dates_no_change,
                                  a_node_that_dies_in_a_gap_is_told_afterwards,
                                  a_gap_ends_40_s_after_the_carrier_returns,
                                  a_flapping_link_postpones_no_report_for_ever,
                                  this_hosts_nodes_are_told_throughout_a_gap,
                                  this_hosts_screen_learns_after_a_gap_that_its_source_has_died,
                                  without_an_address_this_hosts_nodes_are_not_blamed_either,
                                  this_hosts_nodes_are_told_as_usual_once_the_address_is_back,
                                  a_fault_that_screens_show_does_not_end_in_a_gap,
                                  a_switch_whose_answer_a_gap_may_hide_has_not_failed,
                                  a_clock_that_is_set_back_is_a_gap_while_frames_are_dropped,
                                  a_start_without_a_stop_is_told,
                                  other_starts_are_not_called_unclean,
                                  an_outage_does_not_end_before_the_source_sends,
                                  hosts_that_fall_silent_at_once_are_a_gap_live_and_in_a_capture,
                                  a_firewall_that_hides_this_hosts_nodes_too_blames_none,
                                  one_dead_host_is_no_gap,
                                  dead_hosts_are_no_gap_while_another_is_heard,
                                  a_power_cut_of_the_site_stays_visible,
                                  a_capture_without_frames_blames_only_who_stays_silent,
                                  a_screen_behind_a_firewall_is_blamed_instead_of_its_source,
                                  the_original_gets_time_to_return_when_its_clone_stops,
                                  NULL};

    return suite_main("history", tests);
}
