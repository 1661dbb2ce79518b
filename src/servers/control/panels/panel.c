#include "control/panels/panel.h"

#include <netinet/tcp.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/connect.h"
#include "control/core/model/values.h"
#include "service/log.h"

#define REQUESTS_MAX 128 /* of one panel that are not answered; the next ones wait in the kernel */
#define UNREAD_MS 10000  /* for so long a panel may leave the kernel's buffers full */

static uint64_t now_ms(const struct yk_panel *panel)
{
    return uv_now(panel->poll.loop);
}

/* ---- input */

void yk_panel_end(struct yk_panel *panel, const char *why)
{
    yk_log(YK_LOG_WARNING, "%s: disconnected %s: %s", panel->caller.surface, panel->address, why);
    yk_panel_input_clear(&panel->input);
    panel->has_ended = true;
    panel->is_at_eof = false;
}

static void receive(struct yk_panel *panel)
{
    uint8_t bytes[YK_PANEL_LINE_MAX];
    ssize_t count = recv(panel->fd, bytes, yk_panel_input_room(&panel->input), 0);

    panel->is_at_eof = count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR);
    panel->has_ended = panel->is_at_eof;
    yk_panel_input_add(&panel->input, bytes, count > 0 ? (size_t)count : 0);
    if (panel->input.is_browser) {
        yk_panel_end(panel, "received HTTP or TLS; the web UI uses a different port");
    }
}

bool yk_panel_line(struct yk_panel *panel, const char *ends, char line[YK_PANEL_LINE_MAX])
{
    if (yk_panel_input_line(&panel->input, ends, line)) {
        return true;
    }
    if (yk_panel_input_room(&panel->input) == 0) {
        yk_panel_end(panel, "line too long; terminate each line with LF");
    }
    return false;
}

bool yk_panel_is_cut_off(struct yk_panel *panel, bool is_in_block, const char *why)
{
    if (!panel->is_at_eof || (!is_in_block && yk_panel_input_is_blank(&panel->input))) {
        return false;
    }
    yk_panel_end(panel, why);
    return true;
}

/* ---- calls */

void yk_panel_call(struct yk_panel *panel, json_t *request, const char *method, const char *path,
                   const char *name, json_t *body)
{
    struct yk_panels *panels = panel->panels;
    char escaped[4 * YK_PANEL_LINE_MAX], *at = escaped;
    uint64_t ticket = yk_surface_ticket(&panels->surface);

    for (; *path != 0; path++) {
        while (*path == '#' && *name != 0) {
            at += sprintf(at, "%%%02x", (uint8_t)*name++);
        }
        if (*path != '#') {
            *at++ = *path;
        }
    }
    *at = 0;
    json_object_set_new(request, "ticket", json_integer((json_int_t)ticket));
    json_array_append_new(panel->requests, request);
    panel->awaited = yk_text_is(method, "POST") ? 0 : ticket; /* locks wait for the disk */
    panels->calls++;
    yk_surface_step(&panels->surface,
                    &(struct yk_control_input){.kind = YK_CONTROL_CALL,
                                               .as.call = {.ticket = ticket,
                                                           .caller = panel->caller,
                                                           .method = method,
                                                           .path = escaped,
                                                           .body = body}});
    json_decref(body);
}

void yk_panel_answer(struct yk_panel *panel, const struct yk_control_effect *answer)
{
    for (size_t i = 0; i < json_array_size(panel->requests); i++) {
        if ((uint64_t)yk_integer_of(json_array_get(panel->requests, i), "ticket") ==
            answer->ticket) {
            panel->awaited = panel->awaited == answer->ticket ? 0 : panel->awaited;
            panel->panels->has_work = true;
            panel->panels->dialect->answered(panel, i, answer->json);
            return;
        }
    }
}

/* ---- turns */

/* True when nothing is left to send. Media servers send and hang up without reading, so an error
 * here ends the input only after one more burst. */
static bool flush(struct yk_panel *panel)
{
    if (fflush(panel->out) != 0 || ferror(panel->out)) {
        abort(); /* no memory, as in yk_allocate */
    }
    while (panel->sent < panel->output_size) {
        ssize_t count = send(panel->fd, panel->output + panel->sent,
                             panel->output_size - panel->sent, MSG_NOSIGNAL);

        if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
            return false;
        }
        panel->has_hung_up |= count < 0;
        panel->sent = count < 0 ? panel->output_size : panel->sent + (size_t)count;
    }
    rewind(panel->out);
    panel->sent = panel->output_size = 0;
    panel->sent_at_ms = now_ms(panel);
    return true;
}

static bool has_room(const struct yk_panel *panel)
{
    return !panel->has_ended && yk_panel_input_room(&panel->input) > 0;
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct yk_panel *panel = poll->data;

    (void)events;
    panel->events = status < 0 ? 0 : panel->events; /* libuv has stopped it */
    panel->panels->has_work = true;
    if (has_room(panel)) {
        receive(panel);
    }
}

static void watch(struct yk_panel *panel)
{
    int events = (has_room(panel) ? UV_READABLE : 0) | (panel->output_size > 0 ? UV_WRITABLE : 0);

    if (events != panel->events) {
        panel->events = events;
        uv_poll_start(&panel->poll, events, on_ready);
    }
}

void yk_panel_pause(struct yk_panel *panel, uint64_t ms)
{
    panel->quiet_until_ms = now_ms(panel) + ms;
}

/* 0: no pause, or it has ended. */
static uint64_t pause_left_ms(const struct yk_panel *panel)
{
    bool asks_more = !yk_panel_input_is_blank(&panel->input);

    return asks_more || now_ms(panel) > panel->quiet_until_ms
               ? 0
               : panel->quiet_until_ms - now_ms(panel);
}

uint64_t yk_panel_serve(struct yk_panel *panel, bool may_read)
{
    struct yk_panels *panels = panel->panels;
    uint64_t wait_ms = pause_left_ms(panel);
    bool is_finished = false;

    if (flush(panel) && wait_ms == 0) {
        yk_matrix_update(&panels->matrix);
        panels->dialect->write(panel);
        panel->seen = panels->matrix.clock;
        may_read = flush(panel) && may_read && panel->awaited == 0 &&
                   json_array_size(panel->requests) < REQUESTS_MAX;
        if (!may_read || !panels->dialect->read(panel)) {
            is_finished = may_read && panel->has_ended && json_array_size(panel->requests) == 0;
            wait_ms = UINT64_MAX;
        } else if (panel->has_hung_up && ++panel->leftovers == YK_PANEL_BURST) {
            yk_panel_end(
                panel,
                "client closed the connection with requests pending; it must wait for the replies");
        }
    }
    if (!flush(panel)) {
        wait_ms = UNREAD_MS / 10;
        is_finished = now_ms(panel) > panel->sent_at_ms + UNREAD_MS;
        if (is_finished) {
            yk_panel_end(panel, "client stopped reading replies; it must reconnect");
        }
    }
    if (is_finished) {
        yk_panel_close(panel);
    } else {
        watch(panel);
    }
    return wait_ms;
}

/* ---- start and end */

/* A panel may be silent for ever, but its host has to answer within 150 s. */
static void set_options(int fd)
{
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    yk_connection_limit_silence(fd, 150);
}

static void free_panel(uv_handle_t *poll)
{
    struct yk_panel *panel = poll->data;

    if (panel->out != NULL) {
        fclose(panel->out);
    }
    close(panel->fd);
    json_decref(panel->requests);
    free(panel->output);
    free(panel);
}

void yk_panel_open(struct yk_panels *panels, int fd, const char *address)
{
    struct yk_panel *panel = yk_allocate(panels->dialect->size);

    *panel = (struct yk_panel){.panels = panels,
                               .caller = {.account = panels->settings->account,
                                          .panel = panel->name,
                                          .surface = panels->surface.name,
                                          .address = panel->address,
                                          .is_read_only = panels->surface.is_read_only},
                               .requests = json_array(),
                               .fd = fd,
                               .poll.data = panel};
    snprintf(panel->address, sizeof panel->address, "%s", address);
    snprintf(panel->name, sizeof panel->name, "%s %s", panels->surface.name, address);
    panel->out = open_memstream(&panel->output, &panel->output_size);
    if (panel->out == NULL || uv_poll_init(panels->surface.all->loop, &panel->poll, fd) != 0) {
        free_panel((uv_handle_t *)&panel->poll);
        return;
    }
    set_options(fd);
    LIST_INSERT_HEAD(&panels->list, panel, link);
    panels->has_work = true;
}

void yk_panel_close(struct yk_panel *panel)
{
    LIST_REMOVE(panel, link);
    uv_close((uv_handle_t *)&panel->poll, free_panel);
}

void yk_panel_route(struct yk_panel *panel, json_t *request, const char *screen, const char *source)
{
    yk_panel_call(
        panel, request, "POST", "/switch", NULL,
        json_pack("{s:[s], s:s?, s:b}", "screens", screen, "source", source, "partial", true));
}

void yk_panel_reply(struct yk_panel *panel, json_t *text)
{
    json_array_append_new(panel->requests, json_pack("{s:o}", "reply", text));
}
