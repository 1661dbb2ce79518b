#include "setup/power.h"

#include <stdlib.h>
#include <string.h>

#include "cli/secret.h"
#include "command/print.h"
#include "display/display.h"
#include "setup/address.h"
#include "setup/ask.h"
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

static json_t *pjlink_member(const char *address)
{
    const char *colon = strchr(address, ':');
    json_t *display = json_pack("{s:s, s:s%}", "type", "pjlink", "host", address,
                                colon != NULL ? (size_t)(colon - address) : strlen(address));

    if (colon != NULL) {
        size_t digits = strspn(colon + 1, "0123456789");

        if (digits == 0 || digits > strlen("65535") || colon[1 + digits] != 0) {
            json_decref(display);
            return NULL;
        }
        json_object_set_new(display, "port", json_integer(strtol(colon + 1, NULL, 10)));
    }
    return display;
}

/* NULL if the text has none of the option's forms. */
static json_t *member_of(const char *text)
{
    if (strcmp(text, "cec") == 0) {
        return json_pack("{s:s}", "type", "cec");
    }
    if (strncmp(text, "cec:", strlen("cec:")) == 0) {
        return json_pack("{s:s, s:s}", "type", "cec", "device", text + strlen("cec:"));
    }
    return strncmp(text, "pjlink:", strlen("pjlink:")) == 0 && strchr(text, '@') == NULL
               ? pjlink_member(text + strlen("pjlink:"))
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

/* Keeps the members that --power does not describe, while the type stays the same. */
static void inherit(json_t *display, const json_t *before)
{
    if (json_equal(json_object_get(display, "type"), json_object_get(before, "type"))) {
        json_object_update_missing_new(
            display, json_pack("{s:O*, s:O*, s:O*}", "input", json_object_get(before, "input"),
                               "device", json_object_get(before, "device"), "address",
                               json_object_get(before, "address")));
    }
}

bool yk_power_draft(struct yk_draft *draft, const struct yk_options *options,
                    struct yk_refusal *why)
{
    bool is_none = options->power != NULL ? strcmp(options->power, "none") == 0
                                          : yk_option_is_reset(options, "--power");
    json_t *before = json_object_get(draft->document, "display");
    json_t *display = is_none                  ? NULL
                      : options->power != NULL ? member_of(options->power)
                                               : json_copy(before);
    struct yk_display_settings settings;
    struct yk_refusal invalid;

    if (options->power != NULL && !is_none && display == NULL) {
        int shown = (int)strcspn(options->power, ":"); /* the rest may hold a password */

        return yk_refuse(why, YK_EXIT_USAGE,
                         "--power: \"%.*s%s\" is invalid; use cec, cec:DEVICE, none or "
                         "pjlink:ADDRESS[:PORT] (a password is asked for separately)",
                         shown, options->power, options->power[shown] != 0 ? ":..." : "") ||
               blame_power(why) || yk_mark_plain(why);
    }
    if (options->input != NULL && json_object_get(display, "host") == NULL) {
        json_decref(display);
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--input: requires --power pjlink:ADDRESS; CEC finds the input by itself");
    }
    if (display == NULL) {
        json_object_del(draft->document, "display");
        return true;
    }
    inherit(display, before);
    if (yk_option_is_reset(options, "--input")) {
        json_object_del(display, "input");
    }
    json_object_set_new(draft->document, "display", display);
    if (options->input != NULL && !yk_answer_store(display, "input", options->input, why)) {
        return false;
    }
    if (options->power == NULL) {
        return true; /* the display may be unplugged just now */
    }
    if (!yk_display_settings_parse(&settings, display, &invalid)) {
        yk_refuse(why, YK_EXIT_USAGE, "--power: %.900s", invalid.text);
        why->has_plain_remedy = json_object_get(display, "host") != NULL;
        return blame_power(why) ||
               (invalid.option != NULL && yk_blame(why, invalid.reason, invalid.option));
    }
    return (settings.type == YK_DISPLAY_BY_CEC
                ? check_cec(draft, &settings, why)
                : check_pjlink(draft, &settings, options->dry_run, why)) ||
           blame_power(why);
}

void yk_power_plan(struct yk_plan *plan, const struct yk_draft *draft)
{
    char line[YK_PJLINK_PASSWORD_MAX + 2];

    if (draft->display_password[0] != 0) {
        const char *path = json_string_value(
            json_object_get(json_object_get(draft->document, "display"), "password_file"));

        if (draft->before != NULL && yk_file_is_there(path)) { /* left by a power cut */
            yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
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
