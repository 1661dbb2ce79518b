/* The command line. */
#include <stdio.h>
#include <string.h>

#include "command/options.h"
#include "command/verbs.h"
#include "lib/suite.h"

static struct yk_options options;
static struct yk_refusal why;

static bool parse(const struct yk_verb *verb, const char *const *arguments, size_t count)
{
    return yk_options_parse(&options, verb, (int)count, (char *const *)arguments, &why);
}

#define PARSE(verb, ...)                                       \
    parse(&yk_verb_##verb, (const char *const[]){__VA_ARGS__}, \
          sizeof((const char *const[]){__VA_ARGS__}) / sizeof(const char *))

/* Asserts that it is refused as a usage error whose text contains `part`. */
#define REFUSES(part, verb, ...)                                                           \
    do {                                                                                   \
        ck_assert(!PARSE(verb, __VA_ARGS__));                                              \
        ck_assert_int_eq(why.exit, YK_EXIT_USAGE);                                         \
        ck_assert_msg(strstr(why.text, part) != NULL, "no \"%s\" in: %s", part, why.text); \
    } while (0)

START_TEST(defaults_are_those_of_the_contract)
{
    ck_assert(PARSE(pair, "dec-1", "enc-1"));
    ck_assert_uint_eq(options.timeout, 5 * YK_SECOND);
    ck_assert_int_eq(options.wait, YK_STATE_NONE);
    ck_assert_uint_eq(options.network.port, 0);
    ck_assert_mem_eq(options.network.group, ((uint8_t[]){0, 0, 0, 0}), 4);
    ck_assert_str_eq(options.network.interface, "");
    ck_assert(!options.json && options.config == NULL && options.psk_file == NULL);
    ck_assert(yk_options_parse(&options, &yk_verb_list, 0, NULL, &why));
    ck_assert_uint_eq(options.listen, 3 * YK_SECOND);
}
END_TEST

START_TEST(options_and_words_come_in_any_order_and_values_either_way)
{
    ck_assert(PARSE(pair, "--timeout=0.25", "Room 3", "--json", "enc-1", "--wait", "active",
                    "--port", "1234", "--group=239.1.2.3", "--interface", "eth1", "--psk-file",
                    "k"));
    ck_assert_uint_eq(options.timeout, 250 * YK_MS);
    ck_assert_int_eq(options.wait, YK_STATE_ACTIVE);
    ck_assert_str_eq(options.words[0], "Room 3");
    ck_assert_str_eq(options.words[1], "enc-1");
    ck_assert_uint_eq(options.network.port, 1234);
    ck_assert_str_eq(options.network.interface, "eth1");
    ck_assert(options.json && options.interface_given);
    ck_assert_str_eq(options.psk_file, "k");
}
END_TEST

START_TEST(behind_two_dashes_all_is_words)
{
    ck_assert(PARSE(pair, "--", "--json", "-x"));
    ck_assert_str_eq(options.words[0], "--json");
    ck_assert_str_eq(options.words[1], "-x");
    ck_assert(!options.json);
}
END_TEST

START_TEST(help_wins_over_what_is_missing)
{
    ck_assert(PARSE(pair, "--help"));
    ck_assert(options.help);
    ck_assert(PARSE(keygen, "-h"));
    ck_assert(options.help);
}
END_TEST

START_TEST(an_unknown_option_is_refused_with_the_nearest)
{
    REFUSES("did you mean --timeout?", pair, "--timout", "3", "a", "b");
    REFUSES("did you mean --json?", list, "--jason");
    REFUSES("--help", list, "--quiet");
    REFUSES("no such option", list, "--wait", "active");
    REFUSES("no such option", keygen, "--json", "f");
    REFUSES("no such option", pair, "-v", "a", "b");
}
END_TEST

START_TEST(values_are_where_they_belong)
{
    REFUSES("missing value", pair, "a", "b", "--timeout");
    REFUSES("does not take a value", pair, "a", "b", "--json=yes");
    REFUSES("applied or active", pair, "a", "b", "--wait", "idle");
    REFUSES("applied or idle", unpair, "a", "--wait", "active");
    REFUSES("--psk-file", pair, "a", "b", "--psk-file", "");
}
END_TEST

START_TEST(the_number_of_words_is_checked)
{
    REFUSES("missing arguments", pair, "--json");
    REFUSES("missing argument;", pair, "a");
    REFUSES("missing argument;", unpair, "--json");
    REFUSES("unexpected argument", why, "a", "b");
    REFUSES("unexpected argument", list, "a");
}
END_TEST

START_TEST(identify_takes_any_number_of_screens)
{
    const char *many[YK_WORDS_MAX + 1];

    ck_assert(yk_options_parse(&options, &yk_verb_identify, 0, NULL, &why));
    ck_assert_uint_eq(options.word_count, 0);
    ck_assert_uint_eq(options.identify_seconds, 60);
    ck_assert_int_eq(yk_options_expect(&options, &yk_verb_identify), YK_VALUE_CONSUMER);
    ck_assert(PARSE(identify, "a", "--for", "600", "b", "c"));
    ck_assert_uint_eq(options.word_count, 3);
    ck_assert_uint_eq(options.identify_seconds, 600);
    ck_assert_str_eq(options.words[2], "c");
    ck_assert_int_eq(yk_options_expect(&options, &yk_verb_identify), YK_VALUE_CONSUMER);
    for (size_t i = 0; i <= YK_WORDS_MAX; i++) {
        many[i] = "a";
    }
    ck_assert(parse(&yk_verb_identify, many, YK_WORDS_MAX));
    ck_assert(!parse(&yk_verb_identify, many, YK_WORDS_MAX + 1));
    ck_assert_ptr_nonnull(strstr(why.text, "the maximum is 1000 screens"));
    REFUSES("expected 1 to 600 seconds", identify, "--for", "0");
    REFUSES("expected 1 to 600 seconds", identify, "--for", "601");
    REFUSES("expected 1 to 600 seconds", identify, "--for", "1.5");
}
END_TEST

START_TEST(a_configuration_stands_alone)
{
    ck_assert(PARSE(pair, "a", "b", "--config", "f"));
    REFUSES("--psk-file", pair, "a", "b", "--config", "f", "--psk-file", "k");
    REFUSES("--port", pair, "a", "b", "--port", "1", "--config", "f");
}
END_TEST

START_TEST(network_values_are_usage_errors_that_name_the_option)
{
    REFUSES("--group", list, "--group", "10.0.0.1");
    REFUSES("--port", list, "--port", "0");
    REFUSES("--port", list, "--port", "65536");
    REFUSES("--port", list, "--port", "-1");
    REFUSES("--port", list, "--port", "97x");
    REFUSES("--port", list, "--port", "99999999999999999999");
    REFUSES("--port", list, "--port", "");
    REFUSES("--interface", list, "--interface", "");
}
END_TEST

static bool seconds(const char *text, yk_time *value)
{
    return yk_seconds_parse(text, "--for", value, &why);
}

START_TEST(seconds_may_have_a_fraction)
{
    static const struct {
        const char *text;
        yk_time value;
    } good[] = {
        {"0", 0},
        {"5", 5 * YK_SECOND},
        {"0.25", 250 * YK_MS},
        {"007.5", 7500 * YK_MS},
        {"0.000000001", 1},
        {"0.0000000019", 1},
        {"86400", 86400 * YK_SECOND},
        {"86400.0", 86400 * YK_SECOND},
    };

    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        yk_time value = 99;

        ck_assert_msg(seconds(good[i].text, &value), "%s: %s", good[i].text, why.text);
        ck_assert_uint_eq(value, good[i].value);
    }
}
END_TEST

START_TEST(anything_else_is_no_number_of_seconds)
{
    static const char *const bad[] = {
        "",      "-1",      "+1", "1e3", "1,5", ".5",      "5.",    "0x5",
        " 5",    "5 ",      "5s", "nan", "inf", "86400.1", "86401", "99999999999999999999",
        "1.2.3", "\xd9\xa1"};

    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        yk_time value;

        ck_assert_msg(!seconds(bad[i], &value), "\"%s\" was taken", bad[i]);
        ck_assert_int_eq(why.exit, YK_EXIT_USAGE);
        ck_assert_ptr_nonnull(strstr(why.text, "--for"));
    }
}
END_TEST

START_TEST(a_value_in_brackets_may_be_left_out)
{
    ck_assert(PARSE(snoop, "--media"));
    ck_assert(options.media && options.producer == NULL);
    ck_assert(PARSE(snoop, "--media", "--json"));
    ck_assert(options.media && options.producer == NULL && options.json);
    ck_assert(PARSE(snoop, "--media", "enc-1", "--json"));
    ck_assert_str_eq(options.producer, "enc-1");
    ck_assert(PARSE(snoop, "--media=-x"));
    ck_assert_str_eq(options.producer, "-x");
}
END_TEST

/* Common options work the same way in each program; only the arguments differ. */
START_TEST(every_program_reads_its_command_line_alike)
{
    static const struct yk_verb *const verbs[] = {&yk_verb_agent, &yk_verb_snoop, &yk_verb_list,
                                                  &yk_verb_version};

    for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
        const struct yk_verb *verb = verbs[i];

        ck_assert(parse(verb, (const char *const[]){"--config=a", "--config", "b"}, 3));
        ck_assert_str_eq(options.config, "b");
        ck_assert(parse(verb, (const char *const[]){"-h"}, 1) && options.help);
        ck_assert(!parse(verb, (const char *const[]){"--confg", "a"}, 2));
        ck_assert_ptr_nonnull(strstr(why.text, "did you mean --config?"));
        ck_assert(!parse(verb, (const char *const[]){"--config"}, 1));
        ck_assert_ptr_nonnull(strstr(why.text, "missing value"));
        ck_assert(!parse(verb, (const char *const[]){"--config", ""}, 2));
        ck_assert_ptr_nonnull(strstr(why.text, "value is empty"));
        ck_assert(!parse(verb, (const char *const[]){"--help=x"}, 1));
        ck_assert_ptr_nonnull(strstr(why.text, "does not take a value"));
        ck_assert(!parse(verb, (const char *const[]){"--", "--help"}, 2));
        ck_assert_ptr_nonnull(strstr(why.text, "unexpected argument"));
    }
}
END_TEST

START_TEST(a_choice_is_one_of_its_words)
{
    ck_assert(PARSE(agent, "--log-level", "debug"));
    ck_assert_int_eq(options.log_level, YK_LOG_DEBUG);
    REFUSES("expected error, warning, info or debug", agent, "--log-level", "loud");
    ck_assert(PARSE(snoop, "--topology", "svg"));
    ck_assert_int_eq(options.topology, YK_TOPOLOGY_SVG);
    REFUSES("expected text, dot, svg or json", snoop, "--topology", "");
}
END_TEST

/* Scripts rely on each of these prefixes, so a new option must not make one ambiguous. */
START_TEST(the_agent_accepts_every_prefix_of_version_0_1_0)
{
    for (int extra = 0; extra < 10; extra++) {
        char config[16], commission[16], check[16], device[16], level[24], help[16];

        snprintf(config, sizeof config, "--con%.*s", extra, "fig");
        snprintf(commission, sizeof commission, "--com%.*s", extra, "mission");
        snprintf(check, sizeof check, "--ch%.*s", extra, "eck");
        snprintf(device, sizeof device, "--d%.*s", extra, "evice");
        snprintf(level, sizeof level, "--l%.*s=debug", extra, "og-level");
        snprintf(help, sizeof help, "--h%.*s", extra, "elp");
        ck_assert(PARSE(agent, config, "a.json"));
        ck_assert_str_eq(options.config, "a.json");
        ck_assert(PARSE(agent, commission) && options.commission);
        ck_assert(PARSE(agent, check) && options.check);
        ck_assert(PARSE(agent, device) && options.device);
        ck_assert(PARSE(agent, level) && options.log_level == YK_LOG_DEBUG);
        ck_assert(PARSE(agent, help) && options.help);
    }
    REFUSES("--c: ambiguous option; use --config or --commission or --check", agent, "--c");
    REFUSES("--co: ambiguous option; use --config or --commission", agent, "--co=a");
    REFUSES("--config: missing value", agent, "--conf");
    REFUSES("does not take a value", agent, "--ch=1");
    REFUSES("no such option", agent, "--=a");
    REFUSES("no such option", agent, "--configs", "a");
    REFUSES("no such option", list, "--conf", "a");
}
END_TEST

START_TEST(a_number_is_within_its_bounds)
{
    ck_assert(PARSE(snoop, "--tracked", "16"));
    ck_assert_uint_eq(options.tracked, 16);
    ck_assert(PARSE(snoop, "--tracked", "65536"));
    ck_assert_uint_eq(options.tracked, 65536);
    REFUSES("--tracked", snoop, "--tracked", "15");
    REFUSES("--tracked", snoop, "--tracked", "65537");
    REFUSES("--tracked", snoop, "--tracked", "4294967312");
}
END_TEST

/* Returns what may follow on an unfinished command line. */
static enum yk_value expected(const struct yk_verb *verb, const char *const *arguments, int count)
{
    ck_assert_msg(yk_options_read(&options, verb, count, (char *const *)arguments, &why), "%s",
                  why.text);
    return yk_options_expect(&options, verb);
}

#define EXPECTS(value, verb, ...)                                                                 \
    ck_assert_int_eq(expected(&yk_verb_##verb, (const char *const[]){__VA_ARGS__},                \
                              sizeof((const char *const[]){__VA_ARGS__}) / sizeof(const char *)), \
                     value)

START_TEST(what_comes_next_is_known)
{
    EXPECTS(YK_VALUE_CONSUMER, pair, "--json");
    EXPECTS(YK_VALUE_NODE, pair, "dec-1", "--timeout", "3");
    EXPECTS(YK_VALUE_NODE, pair, "dec-1", "enc-1");
    EXPECTS(YK_VALUE_CONSUMER, unpair, "dec-1");
    EXPECTS(YK_VALUE_CHOICE, pair, "--wait");
    EXPECTS(YK_VALUE_CONSUMER, pair, "--wait=active");
    EXPECTS(YK_VALUE_TEXT, list, "--for");
    EXPECTS(YK_VALUE_NONE, list, "--for", "3");
    EXPECTS(YK_VALUE_INTERFACE, list, "--interface");
    EXPECTS(YK_VALUE_FILE, agent, "--check", "--config");
    EXPECTS(YK_VALUE_PRODUCER, snoop, "--media");
    EXPECTS(YK_VALUE_NONE, snoop, "--media", "--json");
}
END_TEST

/* Without its set, every kind of node would accept an option in silence. */
START_TEST(each_option_of_add_and_change_names_its_nodes)
{
    const struct yk_verb verb = {.name = "add", .takes = YK_TAKES_NODE, .needs_none = true};
    unsigned count = 0;

    for (const struct yk_option *row = NULL; (row = yk_option_next(&verb, row))->takes != 0;) {
        const char *words[] = {row->name, row->choices != NULL ? row->choices[0].word : "1"};

        ck_assert_msg(row->nodes != 0, "%s: add .nodes to its row", row->name);
        ck_assert_msg(parse(&verb, words, row->value == YK_VALUE_NONE ? 1 : 2), "%s", why.text);
        for (const struct yk_option *other = NULL;
             (other = yk_option_next(&verb, other)) != NULL;) {
            ck_assert_msg(other->nodes == 0 || yk_option_is_given(other, &options) ==
                                                   (strcmp(other->name, row->name) == 0),
                          "%s: yk_option_is_given is wrong after %s", other->name, row->name);
        }
        count++;
    }
    ck_assert_uint_gt(count, 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        defaults_are_those_of_the_contract,
        options_and_words_come_in_any_order_and_values_either_way,
        behind_two_dashes_all_is_words,
        help_wins_over_what_is_missing,
        an_unknown_option_is_refused_with_the_nearest,
        values_are_where_they_belong,
        the_agent_accepts_every_prefix_of_version_0_1_0,
        the_number_of_words_is_checked,
        identify_takes_any_number_of_screens,
        a_configuration_stands_alone,
        network_values_are_usage_errors_that_name_the_option,
        seconds_may_have_a_fraction,
        anything_else_is_no_number_of_seconds,
        a_value_in_brackets_may_be_left_out,
        every_program_reads_its_command_line_alike,
        a_choice_is_one_of_its_words,
        a_number_is_within_its_bounds,
        what_comes_next_is_known,
        each_option_of_add_and_change_names_its_nodes,
        NULL,
    };

    return suite_main("options", tests);
}
