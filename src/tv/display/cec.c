/* Requests run in a worker with their own descriptor. The loop keeps a second one, to answer the TV
 * at any time. */
#include "display/cec.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "display/cec_bus.h"
#include "display/cec_follower.h"

struct listener {
    uv_poll_t poll;
    int fd;
};

struct cec {
    struct yk_display_worker worker;
    struct yk_cec_bus bus; /* the worker's */
    struct yk_cec_follower follower;
    bool has_selected;         /* since the last ON */
    struct listener *listener; /* NULL: the device is not open */
    char device[PATH_MAX];
};

static void free_listener(uv_handle_t *poll)
{
    struct listener *listener = (struct listener *)poll;

    close(listener->fd);
    free(listener);
}

static void stop_listening(struct cec *self)
{
    if (self->listener != NULL) {
        uv_close((uv_handle_t *)&self->listener->poll, free_listener);
        self->listener = NULL;
    }
}

static void answer(struct cec *self, const struct cec_msg *message)
{
    int fd = self->listener->fd;
    struct cec_log_addrs addresses;
    struct cec_msg reply;

    if (ioctl(fd, CEC_ADAP_G_PHYS_ADDR, &self->follower.physical) == 0 &&
        ioctl(fd, CEC_ADAP_G_LOG_ADDRS, &addresses) == 0 && addresses.log_addr_mask != 0) {
        self->follower.logical = addresses.log_addr[0];
        if (yk_cec_follow(&self->follower, message, &reply)) {
            (void)ioctl(fd, CEC_TRANSMIT, &reply); /* the TV asks again if it is lost */
        }
    }
}

/* Returns false if the adapter is gone. Its descriptor then remains ready for ever. */
static bool receive(struct cec *self, int events, bool *is_hint)
{
    struct cec_msg message = {0};
    struct cec_event event;

    if ((events & UV_PRIORITIZED) != 0) {
        if (ioctl(self->listener->fd, CEC_DQEVENT, &event) != 0) {
            return errno == EAGAIN || errno == EINTR;
        }
        *is_hint = (event.flags & CEC_EVENT_FL_INITIAL_STATE) == 0;
    } else if (ioctl(self->listener->fd, CEC_RECEIVE, &message) != 0) {
        return errno == EAGAIN || errno == EINTR;
    } else if (message.sequence == 0) { /* not the result of an answer */
        answer(self, &message);
        *is_hint = yk_cec_hints_at_power(&message);
    }
    return true;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    struct cec *self = poll->data;
    bool is_hint = false;

    if (status != 0 || !receive(self, events, &is_hint)) {
        stop_listening(self); /* the next request opens it again */
        is_hint = true;
    }
    if (is_hint) {
        self->worker.env.notice(self->worker.env.owner);
    }
}

/* A failure is left to the request, which reports it. */
static void start_listening(struct cec *self)
{
    uint32_t mode = CEC_MODE_INITIATOR | CEC_MODE_FOLLOWER;
    struct yk_display_result ignored;
    int fd = yk_cec_open(self->device, &ignored);
    struct listener *listener = fd >= 0 ? malloc(sizeof *listener) : NULL;

    if (listener == NULL || ioctl(fd, CEC_S_MODE, &mode) != 0 ||
        uv_poll_init(self->worker.env.loop, &listener->poll, fd) != 0) {
        free(listener);
        if (fd >= 0) {
            close(fd);
        }
        return;
    }
    listener->fd = fd;
    listener->poll.data = self;
    self->listener = listener;
    uv_poll_start(&listener->poll, UV_READABLE | UV_PRIORITIZED, on_readable);
}

static void run(void *context)
{
    struct cec *self = context;
    struct yk_display_result *result = &self->worker.result;

    yk_cec_perform(&self->bus);
    result->is_input_unverified = true;
    if (self->bus.is_displaced && result->fault == YK_FAULT_NONE) {
        result->is_on_other_input = true;
        result->is_on_own_source = self->bus.is_on_tv;
        snprintf(result->text, sizeof result->text, "the TV was switched to another input");
    }
}

static void *open_cec(const struct yk_display_settings *settings, const struct yk_display_env *env)
{
    struct cec *self = calloc(1, sizeof *self);

    if (self != NULL) {
        self->worker =
            (struct yk_display_worker){.env = *env, .self = self, .run = run, .release = free};
        snprintf(self->device, sizeof self->device, "%s", settings->cec.device);
        self->bus = (struct yk_cec_bus){.worker = &self->worker,
                                        .device = self->device,
                                        .configured_address = settings->cec.address};
    }
    return self;
}

/* Somebody has chosen another input since ours was selected, so selecting it again would undo that. */
static bool is_overruled(const struct cec *self)
{
    return self->has_selected && self->follower.is_displaced && !self->follower.is_on_tv;
}

static void start(void *context, enum yk_display_request request)
{
    struct cec *self = context;

    if (self->listener == NULL && self->worker.env.notice != NULL) {
        start_listening(self);
    }
    if (request == YK_REQUEST_ON || (request == YK_REQUEST_SELECT && !is_overruled(self))) {
        self->follower.is_active = true;
        self->follower.is_displaced = false;
        self->has_selected = request == YK_REQUEST_SELECT;
    } else if (request == YK_REQUEST_OFF) {
        self->follower.is_active = false;
    }
    self->bus.is_displaced = self->follower.is_displaced;
    self->bus.is_on_tv = self->follower.is_on_tv;
    yk_display_worker_start(&self->worker, request);
}

static void close_cec(void *context)
{
    struct cec *self = context;

    stop_listening(self);
    yk_display_worker_close(&self->worker);
}

static bool survey(const struct yk_display_settings *settings, struct yk_display_result *result)
{
    int fd = yk_cec_open(settings->cec.device, result);

    if (fd >= 0) {
        close(fd);
    }
    return fd >= 0;
}

const struct yk_display_ops yk_display_cec = {
    .advice = "enable CEC and its power control in the TV's menu, and disable its eco standby; "
              "some TVs, such as many LG models, never switch off by CEC and need the display type "
              "\"command\"",
    .open = open_cec,
    .start = start,
    .close = close_cec,
    .survey = survey};
