/* The ranges of nonces that an encrypted source gives to its encoder processes. */
#include "drivers/igmp/igmp_internal.h"
#include "lib/suite.h"

static struct yk_auth auth;
static unsigned announcements;

static struct yk_driver_credentials credentials(void *host)
{
    (void)host;
    return (struct yk_driver_credentials){.auth = &auth};
}

static void announce(void *host, const char *media)
{
    (void)host;
    (void)media;
    announcements++;
}

START_TEST(a_new_key_follows_the_last_range)
{
    static struct yk_igmp self = {.env = {.credentials = credentials, .announce = announce},
                                  .settings.encoder.is_encrypted = true};
    struct yk_sealer last, first;

    yk_auth_init(&auth, yk_slice_of("a site key for tests only"), yk_slice_of(""));
    ck_assert(yk_igmp_sealing_init(&self.sealing, yk_slice_of("{}"), &self.failure));
    ck_assert(yk_igmp_sealing_renew(&self));
    self.sealing.runs = YK_RUNS_MAX - 1;
    last = yk_igmp_sealing_next_run(&self);
    ck_assert_uint_gt(last.end, last.counter);
    ck_assert(yk_igmp_sealing_is_due(&self));
    ck_assert(yk_igmp_sealing_renew(&self));
    first = yk_igmp_sealing_next_run(&self);
    ck_assert_uint_eq(first.counter, 0);
    ck_assert_mem_ne(first.key, last.key, sizeof first.key);
    ck_assert_uint_eq(announcements, 2);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_new_key_follows_the_last_range, NULL};

    return suite_main("igmp sealing", tests);
}
