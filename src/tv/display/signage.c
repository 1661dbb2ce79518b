#include "display/signage.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "core/wire/times.h"
#include "display/tcp.h"

#define ADVICE "check that network control and network standby are enabled on it"
#define SHORT_LIMIT (500 * YK_MS) /* for an answer that is unlikely to come */
#define TLS_GREETING "MDCSTART<<TLS>>"
#define RECEIVED_MAX 512
#define SHOWN_MAX 80
#define NO_ID (-1)

struct signage {
    struct yk_display_worker worker;
    struct yk_signage_settings settings;
    char name[YK_ENDPOINT_TEXT_MAX];
    int fd;
    uint8_t received[RECEIVED_MAX]; /* since the last command, or another display's answer */
    size_t size;
    int other_id; /* of that display, or NO_ID */
    struct yk_signage_message answer;
};

/* Writes text without its line ends, and anything else in hexadecimal. */
static const char *show(char out[SHOWN_MAX], const uint8_t *bytes, size_t size)
{
    bool is_text = true;

    for (size_t i = 0; i < size; i++) {
        is_text &= (bytes[i] >= ' ' && bytes[i] <= '~') || bytes[i] == '\r' || bytes[i] == '\n';
    }
    for (size_t i = 0; i < size; i++) {
        if (!is_text || bytes[i] >= ' ') {
            yk_append(out, SHOWN_MAX, is_text ? "" : " ", is_text ? "%c" : "%02x", bytes[i]);
        }
    }
    return out;
}
#define SHOWN(bytes, size) show((char[SHOWN_MAX]){0}, bytes, size)

/* Skips notices, other displays' answers and noise. False and errno without an answer. */
static bool receive(struct signage *self, enum yk_signage_topic topic, yk_time deadline)
{
    yk_time until = deadline;
    size_t start = 0;

    while (self->size < RECEIVED_MAX &&
           yk_display_receive(&self->worker, self->fd, &self->received[self->size], until)) {
        uint8_t byte = self->received[self->size++];
        enum yk_signage_frame frame = self->settings.protocol->read(
            &self->answer, (struct yk_slice){self->received + start, self->size - start});

        if (frame == YK_SIGNAGE_COMPLETE && self->answer.id != self->settings.id) {
            self->other_id = self->answer.id;
            self->size = 0;
            until =
                deadline; /* any noise was the end of an answer that began before we connected */
        } else if (frame == YK_SIGNAGE_COMPLETE && self->answer.topic == topic) {
            return true;
        }
        if (frame == YK_SIGNAGE_INVALID && byte != '\r' && byte != '\n' && byte != 0) {
            until = yk_earlier(until, yk_now() + SHORT_LIMIT);
        }
        if (frame == YK_SIGNAGE_INVALID && self->size - start > 1) {
            start = self->size - 1; /* the byte that broke this frame may begin the next */
        } else if (frame != YK_SIGNAGE_PARTIAL) {
            start = self->size;
        }
    }
    return false;
}

static bool exchange(struct signage *self, const struct yk_signage_message *command, yk_time limit)
{
    struct yk_display_result *result = &self->worker.result;
    uint8_t frame[YK_SIGNAGE_COMMAND_MAX];
    size_t size = self->settings.protocol->write(frame, command);

    self->size = 0;
    self->other_id = NO_ID;
    if ((self->fd < 0 && !yk_display_connect(&self->worker, &self->settings.at, &self->fd)) ||
        send(self->fd, frame, size, MSG_NOSIGNAL) != (ssize_t)size) {
        return false;
    }

    bool is_answered = receive(self, command->topic, yk_now() + limit);
    int error = errno;

    yk_append(result->raw, sizeof result->raw, ", ", "\"%s\" -> \"%s\"", SHOWN(frame, size),
              SHOWN(self->received, self->size));
    errno = error;
    return is_answered;
}

static bool fail_exchange(struct signage *self)
{
    struct yk_display_result *result = &self->worker.result;
    const struct yk_signage_protocol *protocol = self->settings.protocol;

    if (self->other_id != NO_ID) {
        return yk_display_fail(result, YK_FAULT_DISPLAY_UNREACHABLE,
                               "display %s answers with the ID %d instead of %d; correct its ID, "
                               "or check its power and cable if displays share the line",
                               self->name, self->other_id, self->settings.id);
    }
    if (self->size == 0) {
        return yk_display_fail(result, YK_FAULT_DISPLAY_UNREACHABLE,
                               "display %s does not respond: %s; " ADVICE ", and its address%s",
                               self->name, strerror(errno), protocol->last_id > 0 ? " and ID" : "");
    }
    if (memmem(self->received, self->size, TLS_GREETING, strlen(TLS_GREETING)) != NULL) {
        return yk_display_fail(result, YK_FAULT_DISPLAY_UNREACHABLE,
                               "display %s requires TLS and a PIN, which yoke does not support; "
                               "turn off its secured protocol, or use a serial server",
                               self->name);
    }
    return yk_display_fail(result, YK_FAULT_DISPLAY_UNREACHABLE,
                           "%s sent \"%s\", which is not a valid answer in %s; check the make, "
                           "address and port, and any serial server's settings",
                           self->name, SHOWN(self->received, self->size), protocol->title);
}

/* Sets `answer`. False and a fault if none comes. */
static bool ask(struct signage *self, enum yk_signage_topic topic, int value, yk_time limit)
{
    const struct yk_signage_message command = {topic, self->settings.id, value, false};
    char *raw_end = strchr(self->worker.result.raw, '\0');
    yk_time until = yk_now() + limit;
    bool was_connected = self->fd >= 0;

    /* Some displays disconnect after each command, and many serial servers accept only one client. */
    while (!exchange(self, &command, limit)) {
        bool is_closed = errno == ECONNREFUSED || errno == ECONNRESET || errno == EPIPE;
        bool may_be_busy = self->size == 0 && self->other_id == NO_ID && yk_now() < until;

        if (!is_closed || !(was_connected || may_be_busy) ||
            !yk_display_pause(&self->worker, &self->fd)) {
            return fail_exchange(self);
        }
        was_connected = false;
        *raw_end = '\0';
    }
    return true;
}

/* False if no answer comes. */
static bool set(struct signage *self, enum yk_signage_topic topic, int value, const char *refusal)
{
    if (!ask(self, topic, value, YK_DISPLAY_ANSWER_LIMIT)) {
        return false;
    }
    self->worker.result.is_accepted = !self->answer.is_refusal;
    if (self->answer.is_refusal) {
        yk_display_fail(&self->worker.result, YK_FAULT_DISPLAY_NOT_SWITCHED,
                        "display %s refuses to %s", self->name, refusal);
    }
    return true;
}

/* A refusal is no fault: displays refuse queries while they start, and some do in standby. */
static void read_power(struct signage *self, yk_time limit)
{
    if (ask(self, YK_SIGNAGE_POWER, YK_SIGNAGE_QUERY, limit) && !self->answer.is_refusal &&
        self->answer.value <= 1) {
        self->worker.result.reading = self->answer.value == 1 ? YK_READING_ON : YK_READING_OFF;
    }
}

/* Many displays are silent after they have accepted the command. */
static void switch_power(struct signage *self, bool is_on)
{
    struct yk_display_result *result = &self->worker.result;

    if (set(self, YK_SIGNAGE_POWER, is_on, is_on ? "switch on; " ADVICE : "switch off; " ADVICE)) {
        read_power(self, SHORT_LIMIT);
        result->fault = result->is_accepted ? YK_FAULT_NONE : result->fault;
    }
}

static void describe_input(struct signage *self, const char *label, int code)
{
    const struct yk_signage_protocol *protocol = self->settings.protocol;
    const uint8_t *hdmi =
        memchr(protocol->hdmi, protocol->plain_input(code), sizeof protocol->hdmi);
    struct yk_display_result *result = &self->worker.result;

    yk_append(result->text, sizeof result->text, "", hdmi != NULL ? "%s hdmi%d" : "%s 0x%02x",
              label, hdmi != NULL ? (int)(hdmi - protocol->hdmi) + 1 : code);
}

static bool shows_our_input(const struct signage *self)
{
    int (*plain)(int) = self->settings.protocol->plain_input;

    return !self->answer.is_refusal && plain(self->answer.value) == plain(self->settings.input);
}

/* While it starts, a display may acknowledge a selection and then return to any other input. */
static void compare_input(struct signage *self)
{
    struct yk_display_result *result = &self->worker.result;

    if (self->answer.is_refusal ? self->settings.protocol->hides_own_source
                                : !shows_our_input(self)) {
        result->is_on_other_input = result->is_on_own_source = true;
        snprintf(result->text, sizeof result->text, "display %s", self->name);
        describe_input(self, " does not show", self->settings.input);
        if (!self->answer.is_refusal) {
            describe_input(self, ", but", self->answer.value);
        }
    }
}

static void handle_input(struct signage *self, enum yk_display_request request)
{
    struct yk_display_result *result = &self->worker.result;

    if (request != YK_REQUEST_INSPECT && self->settings.input == YK_SIGNAGE_QUERY) {
        result->is_accepted = request == YK_REQUEST_SELECT;
    } else if (!ask(self, YK_SIGNAGE_INPUT, YK_SIGNAGE_QUERY, YK_DISPLAY_ANSWER_LIMIT)) {
        return;
    } else if (request == YK_REQUEST_READ) {
        compare_input(self);
    } else if (request == YK_REQUEST_SELECT) { /* selecting it again would blank the picture */
        result->is_accepted = shows_our_input(self);
        result->is_input_unverified =
            result->is_accepted || set(self, YK_SIGNAGE_INPUT, self->settings.input,
                                       "select the input; choose one that it has");
    } else if (!self->answer.is_refusal) {
        describe_input(self, "current input", self->answer.value);
    }
}

static void run(void *context)
{
    struct signage *self = context;
    enum yk_display_request request = self->worker.request;

    if (request == YK_REQUEST_ON || request == YK_REQUEST_OFF) {
        switch_power(self, request == YK_REQUEST_ON);
    } else {
        read_power(self, YK_DISPLAY_ANSWER_LIMIT);
        if (self->worker.result.reading == YK_READING_ON) {
            handle_input(self, request);
        }
    }
    yk_display_disconnect(&self->fd); /* other controllers need the connection too */
}

static void *open_signage(const struct yk_display_settings *settings,
                          const struct yk_display_env *env)
{
    struct signage *self = malloc(sizeof *self);

    if (self != NULL) {
        *self = (struct signage){.worker = {.env = *env, .self = self, .run = run, .release = free},
                                 .settings = settings->signage,
                                 .fd = -1};
        yk_endpoint_text(self->name, &self->settings.at);
    }
    return self;
}

static void start(void *context, enum yk_display_request request)
{
    yk_display_worker_start(&((struct signage *)context)->worker, request);
}

static void close_signage(void *context)
{
    yk_display_worker_close(&((struct signage *)context)->worker);
}

const struct yk_display_ops yk_display_signage = {
    .advice = ADVICE, .open = open_signage, .start = start, .close = close_signage};
