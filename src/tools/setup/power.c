#include "setup/power.h"

#include <stdlib.h>
#include <string.h>

#include "cli/secret.h"
#include "command/print.h"
#include "display/cycle.h"
#include "display/display.h"
#include "setup/address.h"
#include "setup/appliance.h"
#include "setup/ask.h"
#include "setup/inventory.h"
#include "setup/option_list.h"

#define PASSWORD_TRIES 3
#define INPUT_MAX 256

/* A new password goes into the file that is not in use, so that it takes effect together with the
 * new address. */
static const char *const password_endings[] = {"pjlink", "pjlink2"};

/* Writes the path of one of the two files. True if `display` uses it. */
static bool password_path(char path[YK_PATH_MAX], const char *id, size_t which,
                          const json_t *display)
{
    const char *used = json_string_value(json_object_get(display, "password_file"));

    snprintf(path, YK_PATH_MAX, YK_SITE_FOLDER "/%s.%s", id, password_endings[which]);
    return used != NULL && strcmp(yk_file_base(used), yk_file_base(path)) == 0;
}

/* Returns the former "password_file", unless it is for another projector; else NULL. */
static const char *stored_password(const struct yk_draft *draft, const struct yk_endpoint *at)
{
    struct yk_display_settings before;
    struct yk_refusal ignored;

    return yk_display_settings_parse(&before, json_object_get(draft->before, "display"),
                                     &ignored) &&
                   yk_address_equal(&before.pjlink.at, at)
               ? before.pjlink.password_file
               : NULL;
}

/* NULL unless the text is a number of up to five digits. */
static json_t *number_of(const char *text)
{
    size_t digits = strspn(text, "0123456789");

    return digits > 0 && digits <= strlen("65535") && text[digits] == 0
               ? json_integer(strtol(text, NULL, 10))
               : NULL;
}

static json_t *network_member(const char *type, const char *address)
{
    const char *colon = strchr(address, ':');

    return colon == NULL ? json_pack("{s:s, s:s}", "type", type, "host", address)
                         : json_pack("{s:s, s:s%, s:o}", "type", type, "host", address,
                                     (size_t)(colon - address), "port", number_of(colon + 1));
}

/* NULL if the text has none of the option's forms. */
static json_t *member_of(const char *text)
{
    const char *colon = strchr(text, ':');
    char type[16];

    snprintf(type, sizeof type, "%.*s", (int)strcspn(text, ":"), text);
    if (strcmp(text, "cec") == 0) {
        return json_pack("{s:s}", "type", "cec");
    }
    if (strcmp(type, "cec") == 0) {
        return json_pack("{s:s, s:s}", "type", "cec", "device", colon + 1);
    }
    return colon != NULL && yk_display_type_is_networked(type) && strchr(text, '@') == NULL
               ? network_member(type, colon + 1)
               : NULL;
}

static bool blame_power(struct yk_refusal *why)
{
    return yk_blame(why, YK_REFUSED_INVALID, "--power");
}

static bool refuse_result(const struct yk_display_result *result, struct yk_refusal *why)
{
    yk_refuse(why, YK_EXIT_CONFIG, "--power: %s", result->text);
    why->has_plain_remedy = result->fault == YK_FAULT_DISPLAY_UNREACHABLE;
    return false;
}

/* A TV in standby may not respond, so that is only a warning. */
static bool check_cec(struct yk_draft *draft, const struct yk_display_settings *settings,
                      struct yk_refusal *why)
{
    struct yk_display_result result;

    if (draft->is_imported) { /* the unit that they share cannot be given access to an adapter */
        return yk_refuse(
                   why, YK_EXIT_USAGE, "--power: a CEC adapter does not apply to %s",
                   draft->system.size > 0
                       ? "an output of a switcher; control the display over the network"
                       : "an imported receiver; choose none, which uses the receiver's own CEC") ||
               yk_mark_plain(why);
    }
    draft->service.has_cec = true;
    if (!yk_file_is_there(settings->cec.device)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--power: %.200s does not exist; most PCs need a USB CEC adapter, or omit "
                         "the option",
                         settings->cec.device);
    }
    if (!yk_display_survey(settings, &result)) {
        return refuse_result(&result, why);
    }
    if (!yk_display_inspect(settings, &result)) {
        yk_print_error("--power: warning: %s", result.text);
    }
    return true;
}

/* With `may_keep`, an empty answer leaves the draft without a password. */
static bool read_password(struct yk_draft *draft, bool may_keep, struct yk_refusal *why)
{
    char text[INPUT_MAX];
    const char *problem;

    if (!yk_secret_read(
            text, sizeof text,
            may_keep ? "PJLink password (Enter keeps it): " : "PJLink password: ", why)) {
        return false;
    }
    if (may_keep && text[strspn(text, "\r\n")] == 0) {
        draft->display_password[0] = 0;
        return true;
    }
    problem = yk_pjlink_password_parse(draft->display_password, yk_slice_of(text));
    explicit_bzero(text, sizeof text);
    return problem == NULL ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "--power: the projector requires a password, and the one given %s; type it at "
                     "the prompt, or pass it on standard input",
                     problem);
}

/* Leaves the last query's outcome in `result`. */
static bool find_password(struct yk_draft *draft, struct yk_display_settings *settings,
                          struct yk_display_result *result, struct yk_refusal *why)
{
    for (int tries = yk_can_ask() ? PASSWORD_TRIES : 1; tries > 0; tries--) {
        if (!read_password(draft, settings->pjlink.password_file != NULL, why)) {
            return false;
        }
        settings->pjlink.password =
            draft->display_password[0] != 0 ? draft->display_password : NULL;
        if (yk_display_inspect(settings, result) || result->fault != YK_FAULT_DISPLAY_PASSWORD) {
            return true;
        }
        if (tries > 1) {
            yk_print_error("the projector rejects this password");
        }
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "--power: the projector rejects the password; look it up in the projector's "
                     "network menu") ||
           yk_mark_plain(why);
}

static bool check_pjlink(struct yk_draft *draft, struct yk_display_settings *settings,
                         bool is_dry_run, struct yk_refusal *why)
{
    struct yk_display_result result;

    if (!yk_display_inspect(settings, &result) && result.fault == YK_FAULT_DISPLAY_PASSWORD) {
        const char *stored = settings->pjlink.password_file =
            stored_password(draft, &settings->pjlink.at);
        char path[YK_PATH_MAX];

        if (is_dry_run) {
            strcpy(draft->display_password, "PASSWORD");
        } else if (!find_password(draft, settings, &result, why)) {
            return false;
        }
        if (password_path(path, draft->id, 0, json_object_get(draft->before, "display"))) {
            password_path(path, draft->id, 1, NULL);
        }
        json_object_set_new(json_object_get(draft->document, "display"), "password_file",
                            json_string(draft->display_password[0] != 0 ? path : stored));
        if (is_dry_run) {
            return true;
        }
    }
    /* A projector that reports a failure of its own has been reached. */
    if (result.fault != YK_FAULT_NONE && result.fault != YK_FAULT_DISPLAY_NOT_SWITCHED) {
        return refuse_result(&result, why);
    }
    if (result.fault != YK_FAULT_NONE) {
        yk_print_error("--power: warning: %s", result.text);
    } else if (settings->pjlink.input[0] == 0) {
        yk_print_error("--power: without --input, the projector's input is left alone%s%s",
                       result.text[0] != 0 ? "; it has " : "", result.text);
    }
    return true;
}

/* A spare may take over the display of a receiver that has failed. */
static bool is_dead_receiver(const struct yk_known_node *node)
{
    struct yk_probe probe = {.address = node->address};

    return node->address.port != 0 && yk_appliance_probe_all(&probe, 1, &(struct yk_refusal){0}) &&
           probe.outcome == YK_PROBE_UNREACHABLE;
}

/* Two screens would switch the display against each other. Those of other hosts are not known. */
static bool check_unused(const struct yk_draft *draft, const struct yk_signage_settings *display,
                         struct yk_refusal *why)
{
    struct yk_inventory inventory = {0};
    bool good = yk_inventory_load(&inventory, NULL, why);

    for (size_t i = 0; i < inventory.count && good; i++) {
        const struct yk_known_node *node = &inventory.nodes[i];

        good = strcmp(node->file, draft->file) == 0 || node->display.id != display->id ||
               !yk_address_equal(&node->display.at, &display->at) || is_dead_receiver(node) ||
               yk_refuse(why, YK_EXIT_CONFIG,
                         "--power: %s already controls this display; check the address, or turn "
                         "off that screen's display control",
                         YK_KNOWN_LABEL(node)) ||
               yk_mark_plain(why);
    }
    yk_inventory_free(&inventory);
    return good;
}

/* A Samsung display is delivered with the ID 0 or 1, and ignores the other. */
static bool check_signage(struct yk_draft *draft, struct yk_display_settings *settings,
                          const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_signage_settings *signage = &settings->signage;
    struct yk_display_result result, other;

    if (!yk_display_inspect(settings, &result)) {
        if (result.raw[0] == 0 || options->display_id != NULL || signage->id > 1 ||
            signage->protocol->first_id > 0 || signage->protocol->last_id == 0) {
            return refuse_result(&result, why);
        }
        signage->id = !signage->id;
        if (!yk_display_inspect(settings, &other)) {
            return refuse_result(&result, why);
        }
        json_object_set_new(json_object_get(draft->document, "display"), "id",
                            json_integer(signage->id));
    }
    if (signage->input == YK_SIGNAGE_QUERY) {
        yk_print_error("--power: without --input, the display's input is left alone");
    }
    return check_unused(draft, signage, why);
}

static bool is_test_wanted(const struct yk_draft *draft, enum yk_display_type type)
{
    const char *answer = NULL;

    if (type == YK_DISPLAY_BY_SIGNAGE &&
        yk_ask(&answer, "Switch the display off and on now, to check that it wakes up? (y/n)", "n",
               "", &(struct yk_refusal){0})) {
        return answer[0] == 'y' || answer[0] == 'Y';
    }
    yk_print_error(
        "--power: to check that the display wakes up, run \"yoke change %s --test-power\"",
        draft->id);
    return false;
}

static bool test_power(const struct yk_display_settings *settings, struct yk_refusal *why)
{
    yk_progress("switching the display off and on; this takes about a minute");
    if (!yk_display_cycle(settings, why)) {
        return yk_blame(why, YK_REFUSED_FAILED, "--test-power") || yk_mark_plain(why);
    }
    yk_print(stdout, "checked: the display switched off and on");
    return true;
}

static bool check_display(struct yk_draft *draft, const json_t *display,
                          const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_display_settings settings;
    struct yk_refusal invalid;

    if (!yk_display_settings_parse(&settings, display, &invalid)) {
        yk_refuse(why, YK_EXIT_USAGE, "--power: %.900s", invalid.text);
        why->has_plain_remedy = json_object_get(display, "host") != NULL;
        return blame_power(why) ||
               (invalid.option != NULL && yk_blame(why, invalid.reason, invalid.option));
    }
    if (settings.type == YK_DISPLAY_BY_CEC) {
        return check_cec(draft, &settings, why) || blame_power(why);
    }
    if (options->power == NULL && settings.type == YK_DISPLAY_BY_PJLINK) {
        settings.pjlink.password_file = stored_password(draft, &settings.pjlink.at);
    } else if (settings.type == YK_DISPLAY_BY_PJLINK
                   ? !check_pjlink(draft, &settings, options->dry_run, why)
                   : !check_signage(draft, &settings, options, why)) {
        return blame_power(why);
    }
    return options->dry_run || !(options->test_power || is_test_wanted(draft, settings.type)) ||
           test_power(&settings, why);
}

/* Keeps the members that --power does not describe, while the type stays the same. */
static void inherit(json_t *display, const json_t *before)
{
    static const char *const members[] = {"input", "id", "device", "address"};

    if (json_equal(json_object_get(display, "type"), json_object_get(before, "type"))) {
        for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
            json_object_update_missing_new(
                display, json_pack("{s:O*}", members[i], json_object_get(before, members[i])));
        }
    }
}

/* --input, --display-id and --test-power. `display` may be NULL. */
static bool apply_details(json_t *display, const struct yk_options *options, struct yk_refusal *why)
{
    const char *type = json_string_value(json_object_get(display, "type"));
    const struct yk_signage_protocol *protocol = type != NULL ? yk_signage_protocol_of(type) : NULL;

    if ((options->input != NULL || options->test_power) &&
        json_object_get(display, "host") == NULL) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: requires --power " YK_DISPLAY_NETWORK_TYPES ", with an address; %s",
                         options->test_power ? "--test-power" : "--input",
                         options->test_power ? "check other displays with \"yoke set\""
                                             : "CEC finds the input by itself");
    }
    if (options->display_id != NULL && (protocol == NULL || protocol->last_id == 0)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--display-id: only Samsung and LG displays have an ID; leave it out") ||
               yk_blame(why, YK_REFUSED_INVALID, "--display-id") || yk_mark_plain(why);
    }
    if (options->display_id != NULL &&
        json_object_set_new(display, "id", number_of(options->display_id)) != 0) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "--display-id: \"%.64s\" is not a number; use the ID in the display's menu",
            options->display_id);
    }
    if (yk_option_is_reset(options, "--display-id")) {
        json_object_del(display, "id");
    }
    if (yk_option_is_reset(options, "--input")) {
        json_object_del(display, "input");
    }
    return options->input == NULL || yk_answer_store(display, "input", options->input, why);
}

bool yk_power_draft(struct yk_draft *draft, const struct yk_options *options,
                    struct yk_refusal *why)
{
    if (draft->is_switcher_input) {
        return true; /* --input is not that of a TV */
    }

    bool is_none = options->power != NULL ? strcmp(options->power, "none") == 0
                                          : yk_option_is_reset(options, "--power");
    json_t *before = json_object_get(draft->document, "display");
    json_t *display = is_none                  ? NULL
                      : options->power != NULL ? member_of(options->power)
                                               : json_copy(before);

    if (options->power != NULL && !is_none && display == NULL) {
        int shown = (int)strcspn(options->power, ":"); /* the rest may hold a password */

        return yk_refuse(why, YK_EXIT_USAGE,
                         "--power: \"%.*s%s\" is invalid; use cec, cec:DEVICE, none, "
                         "pjlink:ADDRESS[:PORT], or likewise samsung, lg or sony (a password is "
                         "asked for separately)",
                         shown, options->power, options->power[shown] != 0 ? ":..." : "") ||
               blame_power(why) || yk_mark_plain(why);
    }
    if (display == NULL) {
        json_object_del(draft->document, "display");
        return apply_details(NULL, options, why);
    }
    inherit(display, before);
    json_object_set_new(draft->document, "display", display);
    /* For other changes, the display may be unplugged just now. */
    return apply_details(display, options, why) &&
           ((options->power == NULL && options->display_id == NULL && !options->test_power) ||
            check_display(draft, display, options, why));
}

void yk_power_plan(struct yk_plan *plan, const struct yk_draft *draft)
{
    char line[YK_PJLINK_PASSWORD_MAX + 2];

    if (draft->display_password[0] != 0) {
        const char *path = json_string_value(
            json_object_get(json_object_get(draft->document, "display"), "password_file"));

        if (draft->before != NULL && yk_file_is_there(path)) { /* left by a power cut */
            yk_plan_add(plan, YK_STEP_DISCARD, "", "%s", path);
        }
        snprintf(line, sizeof line, "%s\n", draft->display_password);
        yk_plan_add(plan, YK_STEP_SECRET, line, "%s", path);
        explicit_bzero(line, sizeof line);
    }
}

void yk_power_plan_removal(struct yk_plan *plan, const char *id, const json_t *display)
{
    char path[YK_PATH_MAX];

    for (size_t i = 0; i < sizeof password_endings / sizeof *password_endings; i++) {
        if (!password_path(path, id, i, display) && yk_file_is_there(path)) {
            yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
        }
    }
}
