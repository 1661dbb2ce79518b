#include "display/pjlink.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/credential.h"
#include "display/pjlink_session.h"

#define ADVICE "check the projector's status lights, and that network standby is enabled"

struct pjlink {
    struct yk_display_worker worker;
    struct yk_pjlink_session session;
    char input[3]; /* "": left alone */
};

static bool is_error(const char *value)
{
    return strncasecmp(value, "ERR", 3) == 0;
}

/* ERR3 means "not now", as while warming up. It is no fault: the request is repeated. */
static void note_refusal(struct pjlink *self, const char *command, const char *value)
{
    bool is_broken = strcasecmp(value, "ERR4") == 0;

    if (is_error(value) && strcasecmp(value, "ERR3") != 0) {
        yk_display_fail(&self->worker.result, YK_FAULT_DISPLAY_NOT_SWITCHED,
                        "projector %s answers \"%s\" with %.4s (%s); %s", self->session.name,
                        command, value, is_broken ? "projector failure" : "not supported",
                        !is_broken && strstr(command, "INPT") != NULL
                            ? "correct display.input; yoke agent --config FILE --check --device "
                              "lists the inputs"
                            : ADVICE);
    }
}

/* False if the connection failed. */
static bool set(struct pjlink *self, const char *command)
{
    const char *value = yk_pjlink_ask(&self->session, command);

    if (value != NULL) {
        self->worker.result.is_accepted = !is_error(value);
        note_refusal(self, command, value);
    }
    return value != NULL;
}

static bool read_power(struct pjlink *self)
{
    static const enum yk_display_reading readings[] = {
        YK_READING_OFF, YK_READING_ON, YK_READING_TURNING_OFF, YK_READING_TURNING_ON};
    const char *value = yk_pjlink_ask(&self->session, "%1POWR ?");

    if (value == NULL) {
        return false;
    }
    if (value[0] >= '0' && value[0] <= '3') {
        self->worker.result.reading = readings[value[0] - '0'];
    }
    note_refusal(self, "%1POWR ?", value);
    return true;
}

static char input_class(const struct pjlink *self)
{
    return self->input[0] == '6' || isalpha((unsigned char)self->input[1]) ? '2' : '1';
}

/* Returns "" if the input is left alone, and NULL if the connection failed. */
static const char *read_input(struct pjlink *self)
{
    const char *query = input_class(self) == '2' ? "%2INPT ?" : "%1INPT ?";

    return self->input[0] != 0 ? yk_pjlink_ask(&self->session, query) : "";
}

/* A projector that does not name an input is not assumed to show the wrong one. */
static void compare_input(struct pjlink *self)
{
    struct yk_display_result *result = &self->worker.result;
    const char *current = read_input(self);

    if (current != NULL && strlen(current) == 2 && strcasecmp(current, self->input) != 0) {
        result->is_on_other_input = true;
        snprintf(result->text, sizeof result->text, "projector %s shows input %.2s, not %s",
                 self->session.name, current, self->input);
    }
}

/* Selecting the current input again would blank the picture on some projectors. */
static void select_input(struct pjlink *self)
{
    const char *current = read_input(self);
    char command[sizeof "%1INPT 31"];

    if (current != NULL && strcasecmp(current, self->input) == 0) {
        self->worker.result.is_accepted = true;
    } else if (current != NULL) {
        snprintf(command, sizeof command, "%%%cINPT %s", input_class(self), self->input);
        set(self, command);
    }
}

static void add_detail(struct pjlink *self, const char *label, const char *query)
{
    struct yk_display_result *result = &self->worker.result;
    const char *value =
        result->fault == YK_FAULT_NONE ? yk_pjlink_ask(&self->session, query) : NULL;

    if (value != NULL && value[0] != 0 && !is_error(value)) {
        yk_append(result->text, sizeof result->text, ", ", "%s %s", label, value);
    }
}

static void run(void *context)
{
    struct pjlink *self = context;
    enum yk_display_request request = self->worker.request;
    bool is_switch = request == YK_REQUEST_ON || request == YK_REQUEST_OFF;

    if ((!is_switch || set(self, request == YK_REQUEST_ON ? "%1POWR 1" : "%1POWR 0")) &&
        read_power(self)) {
        if (request == YK_REQUEST_SELECT && self->worker.result.reading == YK_READING_ON) {
            select_input(self);
        } else if (request == YK_REQUEST_READ && self->worker.result.reading == YK_READING_ON) {
            compare_input(self);
        } else if (request == YK_REQUEST_INSPECT) {
            add_detail(self, "inputs", "%1INST ?");
            add_detail(self, "current input", "%1INPT ?");
        }
    }
    yk_pjlink_disconnect(&self->session); /* other controllers need the connection too */
}

static void release(void *context)
{
    explicit_bzero(context, sizeof(struct pjlink));
    free(context);
}

static void *open_pjlink(const struct yk_display_settings *settings,
                         const struct yk_display_env *env)
{
    struct pjlink *self = calloc(1, sizeof *self);
    struct yk_pjlink_session *session;

    if (self == NULL) {
        return NULL;
    }
    self->worker =
        (struct yk_display_worker){.env = *env, .self = self, .run = run, .release = release};
    memcpy(self->input, settings->pjlink.input, sizeof self->input);
    session = &self->session;
    session->worker = &self->worker;
    session->at = settings->pjlink.at;
    session->fd = -1;
    yk_endpoint_text(session->name, &session->at);
    if (settings->pjlink.password != NULL) {
        snprintf(session->password, sizeof session->password, "%s", settings->pjlink.password);
    } else if (settings->pjlink.password_file != NULL) {
        snprintf(session->password_file, sizeof session->password_file, "%s",
                 settings->pjlink.password_file);
    }
    return self;
}

static void start(void *context, enum yk_display_request request)
{
    yk_display_worker_start(&((struct pjlink *)context)->worker, request);
}

static void close_pjlink(void *context)
{
    yk_display_worker_close(&((struct pjlink *)context)->worker);
}

static bool survey(const struct yk_display_settings *settings, struct yk_display_result *result)
{
    char password[YK_PJLINK_PASSWORD_MAX + 1];
    bool good = settings->pjlink.password_file == NULL ||
                yk_credential_is_hidden(settings->pjlink.password_file) ||
                yk_pjlink_password_read(password, settings->pjlink.password_file, result);

    explicit_bzero(password, sizeof password);
    return good;
}

const struct yk_display_ops yk_display_pjlink = {
    .advice = ADVICE, .open = open_pjlink, .start = start, .close = close_pjlink, .survey = survey};
