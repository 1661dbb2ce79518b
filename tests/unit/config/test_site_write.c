/* How a host gets its site: the key, and the file that names it. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/key.h"
#include "config/site_file.h"
#include "lib/suite.h"
#include "unit/files.h"
#include "unit/kernel.h"

#define KEY "a key"
#define NODE "{\"node\":{\"role\":\"consumer\",\"kind\":\"hdmi\"},\"driver\":{\"type\":\"null\"}"

static struct yk_site_file site;
static struct yk_refusal why;

static bool write_site(const char *key)
{
    static char folder[512];

    strcpy(folder, files_path("."));
    site = (struct yk_site_file){.folder = folder, .network = YK_NETWORK_DEFAULT};
    site.network.port = 77;
    return yk_site_file_write(&site, yk_slice_of(key), &why);
}

static void refused(const char *key, const char *name, const char *word)
{
    size_t before = files_count();

    ck_assert(!write_site(key));
    ck_assert_msg(strstr(why.text, name) != NULL && strstr(why.text, word) != NULL, "%s", why.text);
    ck_assert_uint_eq(files_count(), before);
}

static mode_t mode_of(const char *name)
{
    struct stat facts;

    ck_assert_int_eq(stat(files_path(name), &facts), 0);
    return facts.st_mode & 0777;
}

START_TEST(key_and_file_are_written_and_used)
{
    static struct yk_config config;
    struct yk_auth auth;

    ck_assert_msg(write_site(KEY), "%s", why.text);
    ck_assert(!site.was_there);
    ck_assert_int_eq(mode_of("site.psk"), 0600);
    ck_assert_int_eq(mode_of("site.json"), 0644);
    ck_assert(yk_config_load_network(&config, NULL, files_path("site.json"), &why));
    ck_assert_uint_eq(config.network.port, 77);
    ck_assert(yk_config_load_keys(&config, &auth, NULL, &why));
    ck_assert_str_eq(auth.key.fingerprint, site.fingerprint);
    ck_assert_uint_eq(files_count(), 2);
}
END_TEST

START_TEST(the_same_again_is_fine_and_changes_nothing)
{
    ck_assert(write_site(KEY));
    ck_assert_msg(write_site(KEY), "%s", why.text);
    ck_assert(site.was_there);
}
END_TEST

START_TEST(a_crash_between_the_two_files_is_mended_by_the_next_try)
{
    kernel_need(KERNEL_RENAME_FLAGS);
    ck_assert(write_site(KEY));
    ck_assert_int_eq(unlink(files_path("site.json")), 0);
    ck_assert_msg(write_site(KEY), "%s", why.text);
    ck_assert(!site.was_there);
    ck_assert_int_eq(mode_of("site.json"), 0644);
}
END_TEST

START_TEST(another_site_or_key_is_not_overwritten)
{
    ck_assert(write_site(KEY));
    refused("other", "site.json", "belongs to another site");
    ck_assert_int_eq(unlink(files_path("site.json")), 0);
    refused("other", "site.psk", "a different key");
    files_text("site.json", "{\"psk_file\":null}");
    refused(KEY, "site.json", "current key none");
}
END_TEST

START_TEST(a_node_without_a_key_stops_it_and_is_named)
{
    files_text("screen-1.json", NODE ",\"state_file\":\"state\"}");
    files_text("state", "");
    refused(KEY, "screen-1.json", "has no psk_file");
    files_text("screen-1.json", NODE ",\"psk_file\":null,\"network\":{\"port\":9753}}");
    files_text("snoop.json", "{}");
    ck_assert_msg(write_site(KEY), "%s", why.text);
}
END_TEST

START_TEST(a_node_that_waits_for_a_key_to_be_commissioned_does_not_stop_it)
{
    files_text("screen-1.json", NODE ",\"state_file\":\"state\"}");
    ck_assert_msg(write_site(KEY), "%s", why.text);
}
END_TEST

START_TEST(a_node_that_would_change_its_network_stops_it_and_is_named)
{
    files_text("screen-1.json", NODE ",\"psk_file\":\"/k\"}");
    refused(KEY, "screen-1.json", "has no network.port");
    files_text("screen-1.json", "{");
    refused(KEY, "screen-1.json", "line 1");
}
END_TEST

START_TEST(a_new_site_has_a_key_of_its_own)
{
    char first[YK_FINGERPRINT_SIZE], key[80];

    ck_assert(!yk_site_file_check(files_path("none"), &why));
    ck_assert_ptr_nonnull(strstr(why.text, "does not exist"));
    site = (struct yk_site_file){.folder = files_path("."), .network = YK_NETWORK_DEFAULT};
    ck_assert_msg(yk_site_file_begin(&site, &why), "%s", why.text);
    ck_assert_uint_eq(files_read("site.psk", key, sizeof key), YK_KEY_DRAWN + 1);
    strcpy(first, site.fingerprint);
    ck_assert(!yk_site_file_begin(&site, &why));
    ck_assert_str_ne(first, site.fingerprint);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        key_and_file_are_written_and_used,
        the_same_again_is_fine_and_changes_nothing,
        a_crash_between_the_two_files_is_mended_by_the_next_try,
        another_site_or_key_is_not_overwritten,
        a_node_without_a_key_stops_it_and_is_named,
        a_node_that_waits_for_a_key_to_be_commissioned_does_not_stop_it,
        a_node_that_would_change_its_network_stops_it_and_is_named,
        a_new_site_has_a_key_of_its_own,
        NULL,
    };

    return suite_main("site_write", tests);
}
