/* What a source announces with each choice of encryption, and the ranges of nonces that it gives to
 * its encoder processes; which seals a screen takes from the stream. */
#include "drivers/igmp/igmp_internal.h"
#include "lib/suite.h"

static struct yk_auth auth;
static unsigned announcements;
static char announced[YK_FRAME_MAX + 1];
static struct yk_igmp self;

static struct yk_driver_credentials credentials(void *host)
{
    (void)host;
    return (struct yk_driver_credentials){.auth = &auth};
}

static void announce(void *host, const char *media)
{
    (void)host;
    snprintf(announced, sizeof announced, "%s", media);
    announcements++;
}

static void ignore_log(void *, enum yk_log_level, const char *, ...)
{
}

static void set_key(const char *key)
{
    yk_auth_init(&auth, yk_slice_of(key), yk_slice_of(""));
}

static void start(enum yk_encryption encryption, const char *media)
{
    self = (struct yk_igmp){.env = {.site.node_id = "menu",
                                    .credentials = credentials,
                                    .announce = announce,
                                    .log = ignore_log},
                            .settings = {.has_encoder = true, .encryption = encryption}};
    announcements = 0;
    set_key("a site key for tests only");
    ck_assert(yk_igmp_sealing_init(&self, yk_slice_of(media), &self.failure));
}

START_TEST(only_the_default_admits_browsers)
{
    start(YK_ENCRYPTION_SITE, "{\"browsers\":false}");
    ck_assert(yk_igmp_sealing_renew(&self));
    ck_assert_ptr_nonnull(strstr(announced, "{\"browsers\":true,\"seal\":"));
    start(YK_ENCRYPTION_PLAYERS, "{\"browsers\":true}");
    ck_assert(yk_igmp_sealing_renew(&self));
    ck_assert_ptr_nonnull(strstr(announced, "{\"seal\":"));
}
END_TEST

START_TEST(only_the_default_follows_the_key_in_force)
{
    start(YK_ENCRYPTION_SITE, "{\"port\":1}");
    ck_assert(yk_igmp_sealing_renew(&self));
    set_key("");
    ck_assert(yk_igmp_sealing_is_due(&self) && yk_igmp_sealing_renew(&self));
    ck_assert_str_eq(announced, "{\"port\":1}");
    ck_assert(!yk_igmp_sealing_is_due(&self) && !yk_igmp_sealing_applies(&self));
    set_key("a later key for tests only");
    ck_assert(yk_igmp_sealing_is_due(&self) && yk_igmp_sealing_applies(&self));

    start(YK_ENCRYPTION_PLAYERS, "{\"port\":1}");
    set_key("");
    ck_assert(yk_igmp_sealing_is_due(&self) && !yk_igmp_sealing_renew(&self));
    ck_assert_uint_eq(announcements, 0);
}
END_TEST

START_TEST(a_new_key_follows_the_last_range)
{
    struct yk_sealer last, first;

    start(YK_ENCRYPTION_PLAYERS, "{}");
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
    ck_assert_uint_gt(yk_seal_number(first.notice), yk_seal_number(last.notice));
}
END_TEST

/* The source draws its next seal. */
static struct yk_sealer restart(void)
{
    ck_assert(yk_igmp_sealing_renew(&self));
    return yk_igmp_sealing_next_run(&self);
}

START_TEST(a_screen_takes_only_a_higher_number_or_what_a_live_source_announces)
{
    start(YK_ENCRYPTION_PLAYERS, "{}");

    struct yk_sealer older = restart(), heard = restart();
    struct yk_igmp_media media = self.media;
    struct yk_sealer newer = restart();

    memcpy(media.key_seal, media.seal, sizeof media.seal);
    ck_assert(!yk_igmp_sealing_follow(&self, &media, "menu", false, older.notice));
    ck_assert(!yk_igmp_sealing_follow(&self, &media, "news", false, newer.notice));
    ck_assert(yk_igmp_sealing_follow(&self, &media, "menu", true, newer.notice));
    ck_assert_mem_eq(media.key.bytes, newer.key, sizeof newer.key);
    for (int i = 0; i < 20; i++) { /* the same number, with other random halves */
        self.sealing.seals--;
        ck_assert(!yk_igmp_sealing_follow(&self, &media, "menu", false, restart().notice));
    }
    ck_assert(!yk_igmp_sealing_follow(&self, &media, "menu", false, heard.notice));
    ck_assert(yk_igmp_sealing_follow(&self, &media, "menu", true, ""));
    ck_assert_mem_eq(media.key.bytes, heard.key, sizeof heard.key);
    ck_assert(
        !yk_igmp_sealing_follow(&self, &(struct yk_igmp_media){}, "menu", true, newer.notice));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_the_default_admits_browsers, only_the_default_follows_the_key_in_force,
        a_new_key_follows_the_last_range,
        a_screen_takes_only_a_higher_number_or_what_a_live_source_announces, NULL};

    return suite_main("igmp sealing", tests);
}
