#include "command/options.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/nearest.h"
#include "base/redact.h"
#include "command/output.h"
#include "command/print.h"
#include "command/result.h"

#define DEFAULTS                                                                                   \
    (struct yk_options)                                                                            \
    {                                                                                              \
        .timeout = YK_TIMEOUT_DEFAULT, .listen = YK_LISTEN_DEFAULT, .tracked = YK_TRACKED_DEFAULT, \
        .identify_seconds = 60                                                                     \
    }

/* What tcpdump's option of one letter is called here, or NULL. Any other letter is one edit away. */
static const char *long_form(const char *name, const char *const *known, size_t count)
{
    const char *meant = name[1] == 'i'   ? "--interface"
                        : name[1] == 'r' ? "--read"
                        : name[1] == 'w' ? "--record"
                                         : "";

    for (size_t i = 0; i < count; i++) {
        if (strcmp(known[i], meant) == 0) {
            return meant;
        }
    }
    return NULL;
}

static bool refuse_unknown(const struct yk_verb *verb, const char *name, struct yk_refusal *why)
{
    const char *known[YK_OPTIONS_MAX];
    const struct yk_option *option = NULL;
    const char *nearest;
    size_t count = 0;

    while ((option = yk_option_next(verb, option)) != NULL) {
        known[count++] = option->name;
    }
    nearest = name[1] != '-' && strlen(name) == strlen("-x") ? long_form(name, known, count)
                                                             : yk_nearest(name, known, count);
    if (nearest != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: yoke %s has no such option; did you mean %s?",
                         name, verb->name, nearest);
    }
    return yk_refuse(why, YK_EXIT_USAGE, "%s: yoke %s has no such option; see yoke %s --help", name,
                     verb->name, verb->name);
}

/* Finds an option by its full name or, if the verb allows it, by an unambiguous prefix. Returns NULL
 * and fills `why` on an error. */
static const struct yk_option *find_option(const struct yk_verb *verb, const char *name,
                                           struct yk_refusal *why)
{
    const struct yk_option *option = NULL, *match = NULL;
    size_t size = strlen(name), matches = 0;
    char list[YK_REFUSAL_MAX / 2] = "";

    while ((option = yk_option_next(verb, option)) != NULL) {
        if (strcmp(name, option->name) == 0) {
            return option;
        }
        if (verb->takes_prefixes && size > strlen("--") && strncmp(name, option->name, size) == 0) {
            yk_append(list, sizeof list, " or ", "%s", option->name);
            match = option;
            matches++;
        }
    }
    if (matches == 0) {
        refuse_unknown(verb, name, why);
    } else if (matches > 1) {
        yk_refuse(why, YK_EXIT_USAGE, "%s: ambiguous option; use %s", name, list);
    }
    return matches == 1 ? match : NULL;
}

static bool refuse_empty(const char *name, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_USAGE, "%s: the value is empty; specify a file name", name);
}

static bool set_choice(int *member, const struct yk_option *option, const char *value,
                       struct yk_refusal *why)
{
    char list[64] = "";

    for (const struct yk_choice *choice = option->choices; choice->word != NULL; choice++) {
        const char *comma = choice[1].word == NULL ? " or " : ", ";
        size_t size = strlen(list);

        if (strcmp(value, choice->word) == 0) {
            *member = choice->value;
            return true;
        }
        snprintf(list + size, sizeof list - size, "%s%s", size == 0 ? "" : comma, choice->word);
    }
    return yk_refuse(why, YK_EXIT_USAGE, "%s: \"%.64s\" is unknown; expected %s", option->name,
                     value, list);
}

static bool set(struct yk_options *options, const struct yk_option *option, const char *value,
                struct yk_refusal *why)
{
    void *member = (char *)options + option->offset;

    if (option->takes == YK_TAKES_NETWORK) {
        options->network_option = option->name;
    }
    if (option->set != NULL) {
        if (!option->set(options, value, why)) {
            why->exit = YK_EXIT_USAGE; /* config/config.h sets that of a configuration */
            return false;
        }
        return true;
    }
    if (option->value == YK_VALUE_CHOICE) {
        return set_choice(member, option, value, why);
    }
    if (option->value == YK_VALUE_NONE) {
        *(bool *)member = true;
        return true;
    }
    if (member == &options->read) {
        options->replaced_read = options->read;
    }
    *(const char **)member = value;
    return value[0] != '\0' || option->value != YK_VALUE_FILE || refuse_empty(option->name, why);
}

/* Parses the option arguments[*at] and its value, which is joined to it by "=" or is the next
 * argument. */
static bool parse_option(struct yk_options *options, const struct yk_verb *verb, int count,
                         char *const *arguments, int *at, struct yk_refusal *why)
{
    const char *argument = strcmp(arguments[*at], "-h") == 0 ? "--help" : arguments[*at];
    size_t size = strcspn(argument, "=");
    const char *joined = argument[size] == '=' ? argument + size + 1 : NULL;
    const struct yk_option *option = NULL;
    char name[YK_NEAREST_MAX + 1];

    snprintf(name, sizeof name, "%.*s", (int)(size < sizeof name ? size : sizeof name - 1),
             argument);
    option = find_option(verb, name, why);
    if (option == NULL) {
        return false;
    }
    if (option->value_name == NULL && joined != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: does not take a value; remove \"=%s\"", name,
                         joined);
    }
    if (option->value_name == NULL || joined != NULL) {
        return set(options, option, joined, why);
    }
    options->open = *at + 1 == count ? option : NULL;
    if (option->value_name[0] == '[' && (options->open != NULL || arguments[*at + 1][0] == '-')) {
        return set(options, option, NULL, why);
    }
    return options->open != NULL || set(options, option, arguments[++*at], why);
}

static size_t words_of(const struct yk_verb *verb)
{
    size_t count = 0;

    while (count < YK_WORD_KINDS_MAX && verb->word_values[count] != YK_VALUE_NONE) {
        count++;
    }
    return count;
}

static bool parse_word_argument(struct yk_options *options, const struct yk_verb *verb,
                                const char *word, struct yk_refusal *why)
{
    if (verb->repeats && options->word_count == YK_WORDS_MAX) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "\"%s\": too many arguments; the maximum is %d screens", word,
                         YK_SCREENS_MAX);
    }
    if (!verb->repeats && options->word_count == words_of(verb)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "\"%s\": unexpected argument; usage: yoke %s%s%s [options] (quote names "
                         "that contain spaces)",
                         YK_REDACTED(word), verb->name, verb->words[0] != '\0' ? " " : "",
                         verb->words);
    }
    if (yk_options_expect(options, verb) == YK_VALUE_FILE && word[0] == '\0') {
        return refuse_empty(verb->words, why);
    }
    options->words[options->word_count++] = word;
    return true;
}

static bool refuse_both(const char *one, const char *other, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_USAGE, "%s cannot be combined with %s; use one of them", one,
                     other);
}

static bool check_whole(const struct yk_options *options, const struct yk_verb *verb,
                        struct yk_refusal *why)
{
    const struct yk_option *open = options->open;
    size_t needed = verb->needs_none ? 0 : words_of(verb);
    size_t missing = needed > options->word_count ? needed - options->word_count : 0;

    if (open != NULL && open->value_name[0] != '[') {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: missing value; use %s %s", open->name, open->name,
                         open->value_name);
    }
    if (options->config != NULL && options->network_option != NULL) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "%s cannot be combined with --config, which sets the network and keys; use one of them",
            options->network_option);
    }
    if (options->plain && options->encrypt) {
        return refuse_both("--plain", "--encrypt", why);
    }
    if (options->low_delay && options->no_low_delay) {
        return refuse_both("--low-delay", "--no-low-delay", why);
    }
    if (options->next_key && (options->no_send || options->word_count > 0)) {
        return refuse_both("--next-key", options->no_send ? "--no-send" : "a node's name", why);
    }
    if (missing > 0) {
        return yk_refuse(
            why, YK_EXIT_USAGE, "%s: missing %s; usage: yoke %s %s [options]%s", verb->name,
            missing > 1 ? "arguments" : "argument", verb->name, verb->words,
            (verb->takes & YK_TAKES_SITE) != 0 ? " (see yoke list for node names)" : "");
    }
    return true;
}

bool yk_options_read(struct yk_options *options, const struct yk_verb *verb, int count,
                     char *const *arguments, struct yk_refusal *why)
{
    bool only_words = false;

    *options = DEFAULTS;
    for (int at = 0; at < count && !options->help; at++) {
        const char *argument = arguments[at];
        bool is_option = !only_words && argument[0] == '-' && argument[1] != '\0';

        if ((verb->takes & YK_TAKES_REST) != 0 && strcmp(argument, "--") == 0) {
            options->rest = arguments + at + 1;
            options->rest_count = (size_t)(count - at - 1);
            return true;
        }
        if (is_option && strcmp(argument, "--") == 0) {
            only_words = true;
        } else if (!(is_option ? parse_option(options, verb, count, arguments, &at, why)
                               : parse_word_argument(options, verb, argument, why))) {
            return false;
        }
    }
    return true;
}

bool yk_options_parse(struct yk_options *options, const struct yk_verb *verb, int count,
                      char *const *arguments, struct yk_refusal *why)
{
    return yk_options_read(options, verb, count, arguments, why) &&
           (options->help || check_whole(options, verb, why));
}

enum yk_value yk_options_expect(const struct yk_options *options, const struct yk_verb *verb)
{
    if (options->open != NULL) {
        return options->open->value;
    }
    if (verb->repeats && options->word_count > 0) {
        return words_of(verb) > 1 ? YK_VALUE_NODE : verb->word_values[0];
    }
    return options->word_count < YK_WORD_KINDS_MAX ? verb->word_values[options->word_count]
                                                   : YK_VALUE_NONE;
}

static void print_help(const struct yk_verb *verb)
{
    const struct yk_option *option = NULL;

    printf("usage: yoke %s%s%s [options]\n\n%s\nOptions:\n", verb->name,
           verb->words[0] != '\0' ? " " : "", verb->words, verb->about);
    while ((option = yk_option_next(verb, option)) != NULL) {
        char left[32];

        snprintf(left, sizeof left, "%s%s%s", option->name, option->value_name != NULL ? " " : "",
                 option->value_name != NULL ? option->value_name : "");
        printf("  %-18s  %s\n", left, option->help);
    }
    printf("\nExit status:\n%s", verb->exit_statuses);
}

int yk_verb_main(const struct yk_verb *verb, int count, char *const *arguments)
{
    struct yk_options options;
    struct yk_refusal why;
    int status = YK_EXIT_OK;

    if (!yk_options_parse(&options, verb, count, arguments, &why)) {
        yk_print_error("%s", why.text);
        return why.exit;
    }
    yk_output_watch();
    if (options.help) {
        print_help(verb);
    } else {
        status = options.json && (verb->takes & YK_TAKES_RESULT) != 0
                     ? yk_result_run(&options, verb->run)
                     : verb->run(&options);
    }
    return yk_output_finish(status);
}
