#include "setup/power.h"

#include <stdlib.h>
#include <string.h>

#include "cli/secret.h"
#include "command/print.h"
#include "display/display.h"
#include "setup/ask.h"

#define PASSWORD_PATH YK_SITE_FOLDER "/%s.pjlink"
#define PASSWORD_TRIES 3
#define INPUT_MAX 256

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

static bool refuse_result(const struct yk_display_result *result, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG, "--power: %s", result->text);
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

static bool read_password(struct yk_draft *draft, struct yk_refusal *why)
{
    char text[INPUT_MAX];
    const char *problem;

    if (!yk_secret_read(text, sizeof text, "PJLink password: ", why)) {
        return false;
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
    settings->pjlink.password = draft->display_password;
    for (int tries = yk_can_ask() ? PASSWORD_TRIES : 1; tries > 0; tries--) {
        if (!read_password(draft, why)) {
            return false;
        }
        if (yk_display_inspect(settings, result) || result->fault != YK_FAULT_DISPLAY_PASSWORD) {
            return true;
        }
        if (tries > 1) {
            yk_print_error("the projector rejects this password");
        }
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "--power: the projector rejects the password; look it up in the projector's "
                     "network menu");
}

static bool check_pjlink(struct yk_draft *draft, struct yk_display_settings *settings,
                         bool is_dry_run, struct yk_refusal *why)
{
    struct yk_display_result result;

    if (!yk_display_inspect(settings, &result) && result.fault == YK_FAULT_DISPLAY_PASSWORD) {
        json_object_set_new(json_object_get(draft->document, "display"), "password_file",
                            json_sprintf(PASSWORD_PATH, draft->id));
        if (is_dry_run) {
            strcpy(draft->display_password, "PASSWORD");
            return true;
        }
        if (!find_password(draft, settings, &result, why)) {
            return false;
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

bool yk_power_draft(struct yk_draft *draft, const struct yk_options *options,
                    struct yk_refusal *why)
{
    json_t *display = options->power != NULL ? member_of(options->power) : NULL;
    struct yk_display_settings settings;
    struct yk_refusal invalid;

    if (options->power != NULL && display == NULL) {
        int shown = (int)strcspn(options->power, ":"); /* the rest may hold a password */

        return yk_refuse(why, YK_EXIT_USAGE,
                         "--power: \"%.*s%s\" is invalid; use cec, cec:DEVICE or "
                         "pjlink:ADDRESS[:PORT] (a password is asked for separately)",
                         shown, options->power, options->power[shown] != 0 ? ":..." : "");
    }
    if (options->input != NULL && json_object_get(display, "host") == NULL) {
        json_decref(display);
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--input: requires --power pjlink:ADDRESS; CEC finds the input by itself");
    }
    if (display == NULL) {
        return true;
    }
    json_object_set_new(draft->document, "display", display);
    if (options->input != NULL && !yk_answer_store(display, "input", options->input, why)) {
        return false;
    }
    if (!yk_display_settings_parse(&settings, display, &invalid)) {
        return yk_refuse(why, YK_EXIT_USAGE, "--power: %.900s", invalid.text);
    }
    return settings.type == YK_DISPLAY_BY_CEC
               ? check_cec(draft, &settings, why)
               : check_pjlink(draft, &settings, options->dry_run, why);
}

void yk_power_plan(struct yk_plan *plan, const struct yk_draft *draft)
{
    char line[YK_PJLINK_PASSWORD_MAX + 2];

    if (draft->display_password[0] != 0) {
        snprintf(line, sizeof line, "%s\n", draft->display_password);
        yk_plan_add(plan, YK_STEP_SECRET, line, PASSWORD_PATH, draft->id);
        explicit_bzero(line, sizeof line);
    }
}

void yk_power_plan_removal(struct yk_plan *plan, const char *id)
{
    char path[YK_PATH_MAX];

    snprintf(path, sizeof path, PASSWORD_PATH, id);
    if (yk_file_is_there(path)) {
        yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
    }
}
