/* With a stand-in for the kernel, which learns what is connected only in a probe. */
#include <stdlib.h>

#include "lib/suite.h"
#include "screen/cable.h"
#include "screen/kms.h"

static const struct yk_port_mode full = {1920, 1080, 60000, .is_preferred = true},
                                 small = {1024, 768, 60000, .is_preferred = false};
static struct yk_ports plugged, known;
static struct yk_cable cable;
static yk_time now;
static unsigned restarts;

static void probe(void)
{
    known = plugged;
}

void yk_kms_survey(struct yk_ports *ports, const char *card, const char *port, bool must_probe)
{
    (void)card;
    (void)port;
    (void)must_probe; /* has no effect while a player is the master */
    *ports = known;
    ports->has_card = true;
    ports->events = plugged.events;
}

static void plug(const char *name, struct yk_port_mode mode)
{
    struct yk_port *port = &plugged.ports[0];

    *port = (struct yk_port){.card = "/dev/dri/card1",
                             .has_edid = mode.is_preferred,
                             .current = mode,
                             .mode_count = 2,
                             .modes = {mode, mode}};
    port->modes[1].millihertz = 50000;
    strcpy(port->name, name);
    plugged.count = 1;
    plugged.events++;
}

static void unplug(void)
{
    plugged.count = 0;
    plugged.events++;
}

static void start_player(void)
{
    probe();
    yk_cable_prepare(&cable);
}

static void start(const char *option)
{
    static const char *options[1];

    unsetenv("DISPLAY");
    unsetenv("WAYLAND_DISPLAY");
    options[0] = option;
    yk_cable_init(&cable, options, option != NULL);
    restarts = 0;
    start_player();
}

static void pass(unsigned seconds)
{
    for (yk_time end = now + seconds * YK_SECOND; now < end; now += YK_SECOND / 4) {
        struct yk_cable_advice advice = yk_cable_turn(&cable, true, now);

        if (advice.must_restart) {
            restarts++;
            start_player();
        } else if (advice.must_probe) {
            probe();
        }
    }
}

static void is_target(const char *port, const char *mode, unsigned count)
{
    struct yk_cable_target target;

    ck_assert(yk_cable_read_target(&target) && !yk_cable_is_unplugged());
    ck_assert_str_eq(target.card, "/dev/dri/card1");
    ck_assert_str_eq(target.port, port);
    ck_assert_str_eq(target.mode, mode);
    ck_assert_uint_eq(restarts, count);
}

START_TEST(a_late_tv_and_a_moved_cable_restart_the_player_but_standby_does_not)
{
    unplug();
    start(NULL);
    pass(60);
    ck_assert(yk_cable_is_unplugged() && cable.tv.state == YK_TV_ABSENT);
    plug("DP-1", full);
    pass(3);
    is_target("DP-1", "0", 1);
    ck_assert_str_eq(cable.tv.mode, "1920x1080@60");

    unplug();
    pass(60);
    ck_assert(cable.tv.state == YK_TV_ABSENT && cable.tv.port[0] == '\0');
    plug("DP-1", full);
    pass(20);
    is_target("DP-1", "0", 1);
    plug("DP-2", full);
    pass(3);
    is_target("DP-2", "0", 2);
}
END_TEST

START_TEST(a_late_edid_and_a_failed_link_restart_the_player)
{
    plug("DP-1", small);
    start(NULL);
    pass(60);
    is_target("DP-1", "0", 0);
    plug("DP-1", full);
    plugged.events--; /* nothing announces it */
    pass(6);
    ck_assert_str_eq(cable.tv.mode, "1920x1080@60");
    pass(10);
    known.ports[0].is_link_bad = true;
    pass(1);
    is_target("DP-1", "0", 2);
}
END_TEST

START_TEST(restarts_are_ten_seconds_apart)
{
    yk_time last = 0;

    plug("DP-1", full);
    start(NULL);
    for (unsigned second = 0; second < 100; second++) {
        unsigned before = restarts;

        plug(second % 2 == 0 ? "DP-2" : "DP-1", full);
        pass(1);
        if (restarts > before) {
            ck_assert(before == 0 || now - last >= 10 * YK_SECOND);
            ck_assert(!yk_cable_claim_restart(&cable, now));
            last = now;
        }
    }
    ck_assert_uint_ge(restarts, 5);
    plug("DP-3", full);
    pass(10);
    is_target("DP-3", "0", restarts);
}
END_TEST

START_TEST(the_agents_mode_applies_unless_the_user_gave_one_to_mpv)
{
    plug("DP-1", full);
    start(NULL);
    yk_cable_want(&cable, "1280x720@60");
    pass(1);
    ck_assert(cable.tv.is_mode_missing);
    yk_cable_want(&cable, "1920x1080@50");
    pass(1);
    ck_assert(!cable.tv.is_mode_missing);
    is_target("DP-1", "1", 1);

    start("drm-mode=highest");
    yk_cable_want(&cable, "1920x1080@50");
    pass(20);
    ck_assert(restarts == 0 && cable.tv.modes[0] == '\0');
}
END_TEST

START_TEST(nothing_is_chosen_under_a_display_server_or_for_another_output)
{
    const char *const servers[] = {"DISPLAY", "WAYLAND_DISPLAY"};

    unplug();
    for (size_t i = 0; i < 2; i++) {
        start("vo=null");
        ck_assert(!yk_cable_is_unplugged());
        setenv(servers[i], "1", 1);
        yk_cable_init(&cable, NULL, 0);
        start_player();
        pass(20);
        ck_assert(!yk_cable_is_unplugged() && cable.tv.state == YK_TV_UNKNOWN);
        ck_assert(yk_cable_claim_restart(&cable, now) && yk_cable_claim_restart(&cable, now));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_late_tv_and_a_moved_cable_restart_the_player_but_standby_does_not,
        a_late_edid_and_a_failed_link_restart_the_player,
        restarts_are_ten_seconds_apart,
        the_agents_mode_applies_unless_the_user_gave_one_to_mpv,
        nothing_is_chosen_under_a_display_server_or_for_another_output,
        NULL};

    return suite_main("screen cable", tests);
}
