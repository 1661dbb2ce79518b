#include "core/node/tile_in_force.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

static const struct yk_tile whole, left = {1, 2, 1, 1}, top = {2, 1, 1, 1};
static struct yk_tile_in_force in_force;
static struct yk_pairing pairing;
static struct yk_settings saved, received;
static yk_time now;

static void pair(uint64_t n, const char *author)
{
    pairing = (struct yk_pairing){.producer = cli_id("sat"), .version = {n, cli_id(author)}};
}

static void receive(struct yk_tile tile, uint64_t n)
{
    yk_settings_set_tile(&received, tile, &(struct yk_version){n, cli_id("op")});
}

static void save(struct yk_tile tile, uint64_t n)
{
    receive(tile, n);
    saved = received;
}

#define SHOWS(tile) \
    ck_assert(      \
        yk_tile_equal(yk_tile_in_force_update(&in_force, &pairing, &saved, &received, now), tile))

static void begin_in_a_wall(void)
{
    in_force = (struct yk_tile_in_force){0};
    now = CLI_NOW;
    pair(5, "op");
    save(left, 5);
    SHOWS(left);
}

START_TEST(any_other_version_shows_the_whole_picture)
{
    begin_in_a_wall();
    pair(5, "panel");
    SHOWS(whole);
    begin_in_a_wall();
    pair(6, "op");
    SHOWS(whole);
}
END_TEST

START_TEST(the_old_tile_stays_until_the_new_pairing)
{
    begin_in_a_wall();
    now += 10 * YK_TILE_HOLD;
    SHOWS(left);
    save(top, 6);
    now += YK_TILE_HOLD - 1;
    SHOWS(left);
    pair(6, "op");
    SHOWS(top);
}
END_TEST

START_TEST(without_that_pairing_it_shows_what_it_announces)
{
    begin_in_a_wall();
    save(top, 6);
    now += YK_TILE_HOLD;
    SHOWS(whole);
}
END_TEST

START_TEST(a_tile_may_come_or_be_saved_after_its_pairing)
{
    begin_in_a_wall();
    receive(top, 6);
    pair(6, "op");
    SHOWS(top);
    pair(7, "op");
    SHOWS(whole);
    save(left, 7);
    SHOWS(left);
}
END_TEST

START_TEST(a_reset_or_an_unpair_ends_it_at_once)
{
    begin_in_a_wall();
    saved = received = (struct yk_settings){0};
    SHOWS(whole);
    begin_in_a_wall();
    pairing.producer = (struct yk_id){0};
    SHOWS(whole);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {any_other_version_shows_the_whole_picture,
                                  the_old_tile_stays_until_the_new_pairing,
                                  without_that_pairing_it_shows_what_it_announces,
                                  a_tile_may_come_or_be_saved_after_its_pairing,
                                  a_reset_or_an_unpair_ends_it_at_once,
                                  NULL};

    return suite_main("tile in force", tests);
}
