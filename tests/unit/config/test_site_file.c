/* What a configuration leaves out: the site's file, and the name of its own. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/config.h"
#include "lib/suite.h"
#include "unit/files.h"

#define SOMEBODY 12345 /* has no account */
#define NODE(more) \
    "{\"node\":{\"role\":\"consumer\",\"kind\":\"hdmi\"},\"driver\":{\"type\":\"null\"}" more "}"
#define SITE                                                                                  \
    "{\"network\":{\"group\":\"239.1.2.3\",\"port\":77,\"interface\":\"eth7\"},\"psk_file\":" \
    "\"k\"}"

static struct yk_config config;
static struct yk_refusal why;

static void load(const char *text, const char *site)
{
    ck_assert_msg(yk_config_load(&config, files_text("screen-1.json", text),
                                 site != NULL ? files_text("site.json", site) : files_path("none"),
                                 &why),
                  "%s", why.text);
}

/* The refusal names the site's file, not the node's. */
static void refuses_site(const char *site, const char *word)
{
    const char *path = files_text("site.json", site);

    ck_assert(!yk_config_load(&config, files_text("screen-1.json", NODE("")), path, &why));
    ck_assert_msg(strncmp(why.text, path, strlen(path)) == 0, "%s", why.text);
    ck_assert_msg(strstr(why.text, word) != NULL, "no \"%s\" in: %s", word, why.text);
    ck_assert_ptr_null(strstr(why.text, "screen-1"));
    ck_assert(!yk_config_load_network(&config, NULL, path, &why));
    ck_assert_msg(strncmp(why.text, path, strlen(path)) == 0, "%s", why.text);
}

START_TEST(id_and_state_follow_from_the_files_name)
{
    load(NODE(""), NULL);
    ck_assert_str_eq(config.id.text, "screen-1");
    ck_assert_str_eq(config.name, "screen-1");
    ck_assert_str_eq(config.state_file, "/var/lib/yoke/screen-1.json");
    ck_assert_str_eq(json_string_value(json_object_get(config.document, "state_file")),
                     "/var/lib/yoke/screen-1.json");
    yk_config_fini(&config);
}
END_TEST

START_TEST(the_state_follows_from_an_id_that_is_given)
{
    const char *path =
        files_text("x.json", "{\"node\":{\"id\":\"tv\",\"role\":\"consumer\",\"kind\":"
                             "\"usb\"},\"driver\":{\"type\":\"null\"}}");

    ck_assert_msg(yk_config_load(&config, path, NULL, &why), "%s", why.text);
    ck_assert_str_eq(config.state_file, "/var/lib/yoke/tv.json");
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_files_name_that_is_not_an_id_gives_none)
{
    static const char *const names[] = {"my screen.json", "screen-1", "screen-1.conf", ".json"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        ck_assert(!yk_config_load(&config, files_text(names[i], NODE("")), NULL, &why));
        ck_assert_msg(strstr(why.text, "node.id: missing") != NULL, "%s", why.text);
    }
}
END_TEST

START_TEST(what_a_node_leaves_out_is_the_sites)
{
    load(NODE(""), SITE);
    ck_assert_mem_eq(config.network.group, ((uint8_t[]){239, 1, 2, 3}), 4);
    ck_assert_mem_eq(config.site.control_group, ((uint8_t[]){239, 1, 2, 3}), 4);
    ck_assert_uint_eq(config.network.port, 77);
    ck_assert_str_eq(config.site.control_interface, "eth7");
    ck_assert_str_eq(config.psk_file, files_path("k"));
    ck_assert_str_eq(config.interface_from, files_path("site.json"));
    ck_assert_str_eq(config.key_from, files_path("site.json"));
    yk_config_fini(&config);
}
END_TEST

START_TEST(what_a_node_says_counts)
{
    load(NODE(",\"network\":{\"interface\":\"eth1\"},\"psk_file\":\"/own\""),
         "{\"network\":{\"port\":77,\"interface\":\"eth7\"},\"psk_file\":\"k\",\"psk_file_next\":"
         "\"n\"}");
    ck_assert_uint_eq(config.network.port, 77);
    ck_assert_str_eq(config.network.interface, "eth1");
    ck_assert_str_eq(config.psk_file, "/own");
    ck_assert_str_eq(config.psk_file_next, "");
    ck_assert_ptr_null(config.interface_from);
    ck_assert_ptr_null(config.key_from);
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_node_without_a_key_is_open_where_no_site_is_and_where_it_says_so)
{
    load(NODE(""), NULL);
    ck_assert_str_eq(config.psk_file, "");
    yk_config_fini(&config);
    load(NODE(",\"psk_file\":null"), SITE);
    ck_assert_str_eq(config.psk_file, "");
    yk_config_fini(&config);
    load(NODE(""), "{\"psk_file\":null}");
    ck_assert_str_eq(config.psk_file, "");
    yk_config_fini(&config);
}
END_TEST

START_TEST(beside_a_site_key_open_mode_must_be_chosen)
{
    char node[YK_PATH_MAX];

    strcpy(node, files_text("screen-1.json", NODE("")));
    files_text("site.psk", "a key");
    ck_assert(!yk_config_load(&config, node, files_path("site.json"), &why));
    ck_assert_int_eq(why.exit, YK_EXIT_CONFIG);
    ck_assert_msg(strstr(why.text, files_path("site.psk")) != NULL, "%s", why.text);
    ck_assert(!yk_config_load(&config, node, files_text("site.json", "{}"), &why));
    ck_assert_msg(strstr(why.text, "screen-1.json: psk_file: missing") != NULL, "%s", why.text);
    ck_assert(yk_config_load_network(&config, node, files_path("site.json"), &why)); /* a tool */

    load(NODE(",\"psk_file\":null"), NULL);
    ck_assert_int_eq(config.key_choice, YK_KEY_CHOICE_OPEN);
    yk_config_fini(&config);
    load(NODE(""), "{\"psk_file\":null}");
    ck_assert_int_eq(config.key_choice, YK_KEY_CHOICE_OPEN);
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_node_that_is_called_site_is_no_site)
{
    load(NODE(""), "{\"node\":{\"id\":\"site\"},\"psk_file\":\"/k\"}");
    ck_assert_str_eq(config.psk_file, "");
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_second_key_of_the_node_joins_the_sites)
{
    load(NODE(",\"psk_file_next\":\"/new\""), SITE);
    ck_assert_str_eq(config.psk_file, files_path("k"));
    ck_assert_str_eq(config.psk_file_next, "/new");
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_tool_needs_no_file_but_the_sites)
{
    ck_assert_msg(yk_config_load_network(&config, NULL, files_text("site.json", SITE), &why), "%s",
                  why.text);
    ck_assert_uint_eq(config.network.port, 77);
    ck_assert_str_eq(config.psk_file, files_path("k"));
    ck_assert(yk_config_load_network(&config, NULL, files_path("none"), &why));
    ck_assert_uint_eq(config.network.port, 9753);
    ck_assert_str_eq(config.network.interface, "0.0.0.0");
    ck_assert_str_eq(config.psk_file, "");
}
END_TEST

START_TEST(a_wrong_site_is_refused_under_its_own_name)
{
    refuses_site("{\"netwrok\":{}}", "\"network\"");
    refuses_site("{\"network\":{\"port\":0}}", "network.port");
    refuses_site("{\"psk_file\":\"\"}", "psk_file");
    refuses_site("{", "line 1");
    refuses_site("[]", "an object");
}
END_TEST

START_TEST(a_missing_key_names_the_file_that_names_it)
{
    struct yk_auth auth;

    load(NODE(""), SITE);
    ck_assert(!yk_config_load_keys(&config, &auth, NULL, &why));
    ck_assert_msg(strstr(why.text, "site.json: key ") != NULL, "%s", why.text);
    yk_config_fini(&config);
}
END_TEST

START_TEST(a_site_that_others_may_write_is_refused)
{
    const char *path = files_text("site.json", SITE);

    ck_assert_int_eq(chmod(path, 0664), 0);
    ck_assert(!yk_config_load(&config, files_text("screen-1.json", NODE("")), path, &why));
    ck_assert_int_eq(why.exit, YK_EXIT_UNSAFE);
    ck_assert_msg(strstr(why.text, "site.json: mode 0664") != NULL, "%s", why.text);
}
END_TEST

/* Root opens what a configuration names as the owner of its folder, and cannot do so for two. */
START_TEST(the_site_of_another_owner_does_not_count_for_roots_own_node)
{
    const char *path;

    if (suite_lacks_root()) {
        return; /* only root can change a file's owner */
    }
    ck_assert_int_eq(chmod(files_path("."), 0755), 0);
    ck_assert_int_eq(mkdir(files_path("theirs"), 0755), 0);
    path = files_text("theirs/site.json", SITE);
    ck_assert_int_eq(chown(path, SOMEBODY, 0), 0);
    ck_assert_int_eq(chown(files_path("theirs"), SOMEBODY, 0), 0);
    ck_assert_msg(yk_config_load(&config, files_text("screen-1.json", NODE("")), path, &why), "%s",
                  why.text);
    ck_assert_uint_eq(config.network.port, 9753);
    yk_config_fini(&config);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        id_and_state_follow_from_the_files_name,
        the_state_follows_from_an_id_that_is_given,
        a_files_name_that_is_not_an_id_gives_none,
        what_a_node_leaves_out_is_the_sites,
        what_a_node_says_counts,
        a_node_without_a_key_is_open_where_no_site_is_and_where_it_says_so,
        beside_a_site_key_open_mode_must_be_chosen,
        a_node_that_is_called_site_is_no_site,
        a_second_key_of_the_node_joins_the_sites,
        a_tool_needs_no_file_but_the_sites,
        a_wrong_site_is_refused_under_its_own_name,
        a_missing_key_names_the_file_that_names_it,
        a_site_that_others_may_write_is_refused,
        the_site_of_another_owner_does_not_count_for_roots_own_node,
        NULL,
    };

    return suite_main("site_file", tests);
}
