#include "drivers/igmp/encoder.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/owner.h"
#include "core/wire/types.h"
#include "media/source_kind.h"

/* The log names what was heard within a second. */
#define LISTENING_MS ((YK_LISTEN_TIME + YK_SECOND) / YK_MS)
#define SILENT_MS 3000 /* the encoder reports each second */

struct yk_igmp_encoder {
    void *owner;
    void (*changed)(void *owner);
    uv_timer_t timer;
    uv_poll_t *connection; /* NULL: there is no encoder */
    int fd;                /* the connection's socket */
    bool may_start;
    bool sends;
};

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

static void free_encoder(uv_handle_t *timer)
{
    free(timer->data);
}

static void disconnect(struct yk_igmp_encoder *encoder)
{
    if (encoder->connection != NULL) {
        uv_timer_stop(&encoder->timer);
        uv_close((uv_handle_t *)encoder->connection, free_handle);
        close(encoder->fd);
        encoder->connection = NULL;
        encoder->sends = false;
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct yk_igmp_encoder *encoder = timer->data;

    encoder->may_start = true;
    encoder->sends = false;
    encoder->changed(encoder->owner);
}

/* The end of the process is reported by process.h. */
static void on_report(uv_poll_t *connection, int status, int events)
{
    struct yk_igmp_encoder *encoder = connection->data;
    char reports[16];
    ssize_t size = recv(encoder->fd, reports, sizeof reports, MSG_DONTWAIT);

    (void)status;
    (void)events;
    if (size > 0) {
        uv_timer_start(&encoder->timer, on_timer, SILENT_MS, 0);
        if (!encoder->sends) {
            encoder->sends = true;
            encoder->changed(encoder->owner);
        }
    } else if (size == 0 || errno != EAGAIN) {
        disconnect(encoder);
    }
}

struct yk_igmp_encoder *yk_igmp_encoder_open(uv_loop_t *loop, void *owner,
                                             void (*changed)(void *owner))
{
    struct yk_igmp_encoder *encoder = calloc(1, sizeof *encoder);

    if (encoder != NULL) {
        encoder->owner = owner;
        encoder->changed = changed;
        uv_timer_init(loop, &encoder->timer);
        encoder->timer.data = encoder;
        uv_timer_start(&encoder->timer, on_timer, LISTENING_MS, 0);
    }
    return encoder;
}

void yk_igmp_encoder_close(struct yk_igmp_encoder *encoder)
{
    disconnect(encoder);
    uv_close((uv_handle_t *)&encoder->timer, free_encoder);
}

bool yk_igmp_encoder_may_start(const struct yk_igmp_encoder *encoder)
{
    return encoder->may_start;
}

bool yk_igmp_encoder_sends(const struct yk_igmp_encoder *encoder)
{
    return encoder->sends;
}

int yk_igmp_encoder_connect(struct yk_igmp_encoder *encoder)
{
    uv_poll_t *connection = malloc(sizeof *connection);
    int ends[2], error;

    disconnect(encoder);
    if (connection == NULL || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        free(connection);
        return -1;
    }
    error = yk_poll_open(encoder->timer.loop, connection, ends[0], encoder, on_report);
    if (error != 0) {
        free(connection);
        close(ends[0]);
        close(ends[1]);
        errno = -error;
        return -1;
    }
    encoder->connection = connection;
    encoder->fd = ends[0];
    return ends[1];
}

void yk_igmp_encoder_refresh(struct yk_igmp_encoder *encoder)
{
    if (encoder->connection != NULL) {
        (void)!send(encoder->fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
    }
}

void yk_igmp_encoder_survey(const struct yk_command *command, void (*note)(const char *line))
{
    const char *program = command->args[0], *source = command->args[1];
    const struct yk_source_kind *kind = yk_source_kind_of(source);
    const char *path = yk_source_kind_path(kind, source);
    char line[YK_REFUSAL_MAX];

    yk_owner_begin();
    if (access(program, X_OK) != 0) {
        snprintf(line, sizeof line, "driver.source: %s: %s; install the package yoke-encoder",
                 program, strerror(errno));
    } else if (path != NULL && access(path, R_OK) != 0) {
        snprintf(line, sizeof line, "driver.source: %s: %s; plug it in, or name another one", path,
                 strerror(errno));
    } else if (kind->needs_display && getenv("DISPLAY") == NULL) {
        snprintf(line, sizeof line,
                 "driver.source: no DISPLAY is set here; set it for the agent, or there is no "
                 "desktop to send");
    } else {
        snprintf(line, sizeof line, "driver.source: \"%s\" is there", source);
    }
    yk_owner_end();
    note(line);
}
