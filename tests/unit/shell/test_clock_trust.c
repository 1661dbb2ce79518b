/* When the sequence numbers may follow a clock that was set. */
#include "lib/suite.h"
#include "shell/clock_trust.h"
#include "unit/rig.h"

#define DAY_S 86400

static struct rig rig;
static struct yk_clock_trust trust;
static uint8_t own_host[4];

static void begin(void)
{
    rig_start_consumer(&rig);
    trust = (struct yk_clock_trust){.started = rig.now};
    memset(own_host, 0, sizeof own_host);
}

static const struct yk_site *site(void)
{
    struct yk_node_view view;

    yk_node_view(rig.node, &view);
    return view.site;
}

static void hear_peer(int64_t behind_s)
{
    rig.wall_ns -= behind_s * (int64_t)YK_SECOND;
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig.wall_ns += behind_s * (int64_t)YK_SECOND;
}

/* Returns the number of confirmations in 20 s. `behind_s` is of the peer's clock; NULL: no peer. */
static unsigned confirmations(const int64_t *behind_s)
{
    unsigned count = 0;

    for (int second = 0; second < 20; second++) {
        rig_pass(&rig, YK_SECOND);
        if (behind_s != NULL) {
            hear_peer(*behind_s);
        }
        rig_forget(&rig);
        count += yk_clock_trust_review(&trust, site(), own_host, rig.now);
    }
    return count;
}

START_TEST(a_step_is_confirmed_once_when_another_host_agrees)
{
    begin();
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 0);
    yk_clock_trust_stepped(&trust, rig.now);
    ck_assert_uint_eq(confirmations(&(int64_t){DAY_S}), 0);
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(without_other_hosts_only_a_step_during_the_boot_counts)
{
    begin();
    yk_clock_trust_stepped(&trust, rig.now);
    ck_assert_uint_eq(confirmations(NULL), 1);
    rig.now += YK_CLOCK_BOOT_TIME;
    ck_assert_uint_eq(confirmations(NULL), 0);
    yk_clock_trust_stepped(&trust, rig.now);
    ck_assert_uint_eq(confirmations(NULL), 0);
    hear_peer(0);
    memcpy(own_host, yk_peer_host(yk_peers_next_live(&site()->peers, NULL)), sizeof own_host);
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 0);
    own_host[3]++;
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_node_at_our_address_in_another_network_is_another_host)
{
    begin();
    rig.now += YK_CLOCK_BOOT_TIME;
    rig.peer_network = 20500;
    hear_peer(0);
    memcpy(own_host, yk_peer_host(yk_peers_next_live(&site()->peers, NULL)), sizeof own_host);
    yk_clock_trust_stepped(&trust, rig.now);
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_proven_clock_is_not_followed_when_the_whole_site_steps)
{
    begin();
    rig.now += YK_CLOCK_BOOT_TIME;
    confirmations(&(int64_t){DAY_S});
    ck_assert_int_eq(trust.phase, YK_CLOCK_UNPROVEN);
    confirmations(&(int64_t){0});
    yk_clock_trust_stepped(&trust, rig.now);
    ck_assert_uint_eq(confirmations(&(int64_t){0}), 0);
    ck_assert_uint_eq(yk_clock_trust_pause(&trust), YK_TIME_NEVER);
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_step_is_confirmed_once_when_another_host_agrees,
        without_other_hosts_only_a_step_during_the_boot_counts,
        a_node_at_our_address_in_another_network_is_another_host,
        a_proven_clock_is_not_followed_when_the_whole_site_steps,
        NULL,
    };

    return suite_main("clock trust", tests);
}
