#include "drivers/igmp/encoder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/owner.h"
#include "base/retry.h"
#include "core/wire/scanner.h"
#include "media/source_kind.h"
#include "media/web.h"

#define HUNG_S 30
#define HUNG_AT_START_S 120 /* a browser may take 90 s to start and load its page */
#define RESTART_MS 1000
#define REPORTS_MAX 64 /* read at a time */

struct yk_igmp_encoder {
    void *owner;
    void (*changed)(void *owner);
    yk_driver_tuned *tuned;
    uv_timer_t timer;
    uv_poll_t *connection; /* NULL: there is no encoder */
    int fd;                /* the connection's socket */
    bool wants_restart;
    struct yk_retry retry;
    bool has_sent;
    unsigned silent_s;
    struct yk_encoder_status status;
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
        encoder->status.is_sending = false;
        encoder->tuned(encoder->owner, YK_TUNE_FAILED);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct yk_igmp_encoder *encoder = timer->data;

    encoder->status.is_sending = false;
    encoder->changed(encoder->owner);
}

static void on_restart(uv_timer_t *timer)
{
    struct yk_igmp_encoder *encoder = timer->data;

    encoder->wants_restart = true;
    encoder->changed(encoder->owner);
}

/* An encoder that exits with unread requests causes one ECONNRESET before its last reports. */
static void read_reports(struct yk_igmp_encoder *encoder)
{
    for (int i = 0; i < REPORTS_MAX && encoder->connection != NULL; i++) {
        uint8_t packet[YK_ENCODER_STATUS_MAX];
        ssize_t size = recv(encoder->fd, packet, sizeof packet, MSG_DONTWAIT);
        struct yk_slice rest = {packet, size > 0 ? (size_t)size : 0};
        struct yk_encoder_status status;

        if (size < 0 && errno == EAGAIN) {
            return;
        }
        if (size == 0 || (size < 0 && errno != ECONNRESET)) {
            disconnect(encoder);
        } else if (yk_scan_word(&rest, YK_ENCODER_TUNED)) {
            encoder->tuned(encoder->owner, yk_tune_result_find(rest));
        } else if (yk_encoder_status_read(&status, rest)) {
            encoder->status = status;
            encoder->has_sent |= status.is_sending;
            encoder->silent_s = 0;
            uv_timer_start(&encoder->timer, on_timer, YK_ENCODER_SENDING_MS, 0);
        }
    }
}

/* The end of the process is reported by process.h. */
static void on_report(uv_poll_t *connection, int status, int events)
{
    struct yk_igmp_encoder *encoder = connection->data;
    struct yk_encoder_status before = encoder->status;

    (void)status;
    (void)events;
    read_reports(encoder);
    if (encoder->connection != NULL &&
        (before.is_sending != encoder->status.is_sending ||
         !yk_encoder_problem_equal(&before.fault, &encoder->status.fault) ||
         !yk_encoder_problem_equal(&before.reduction, &encoder->status.reduction) ||
         !yk_encoder_problem_equal(&before.warning, &encoder->status.warning))) {
        encoder->changed(encoder->owner);
    }
}

struct yk_igmp_encoder *yk_igmp_encoder_open(uv_loop_t *loop, void *owner,
                                             void (*changed)(void *owner), yk_driver_tuned *tuned)
{
    struct yk_igmp_encoder *encoder = calloc(1, sizeof *encoder);

    if (encoder != NULL) {
        encoder->owner = owner;
        encoder->changed = changed;
        encoder->tuned = tuned;
        uv_timer_init(loop, &encoder->timer);
        encoder->timer.data = encoder;
    }
    return encoder;
}

void yk_igmp_encoder_close(struct yk_igmp_encoder *encoder)
{
    disconnect(encoder);
    uv_close((uv_handle_t *)&encoder->timer, free_encoder);
}

bool yk_igmp_encoder_pop_restart(struct yk_igmp_encoder *encoder)
{
    bool wants_restart = encoder->wants_restart;

    encoder->wants_restart = false;
    return wants_restart;
}

const struct yk_encoder_status *yk_igmp_encoder_status(const struct yk_igmp_encoder *encoder)
{
    return &encoder->status;
}

const struct yk_encoder_problem *yk_igmp_encoder_failure(const struct yk_igmp_encoder *encoder)
{
    const struct yk_encoder_problem *fault = &encoder->status.fault;

    return yk_fault_info(fault->code)->impact > YK_IMPACT_DEGRADED ? fault : NULL;
}

unsigned yk_igmp_encoder_count_silence(struct yk_igmp_encoder *encoder,
                                       const struct yk_process *process)
{
    bool is_silent = !encoder->status.is_sending && yk_igmp_encoder_failure(encoder) == NULL &&
                     yk_process_state(process) == YK_PROCESS_RUNS;

    encoder->silent_s = is_silent ? encoder->silent_s + 1 : 0;
    return encoder->silent_s >= (encoder->has_sent ? HUNG_S : HUNG_AT_START_S) ? encoder->silent_s
                                                                               : 0;
}

bool yk_igmp_encoder_restart_soon(struct yk_igmp_encoder *encoder)
{
    read_reports(encoder);
    disconnect(encoder);
    if (encoder->has_sent) {
        encoder->retry = (struct yk_retry){0};
    }
    int64_t pause = yk_retry_pause(&encoder->retry, RESTART_MS, YK_PAUSE_START_MAX_MS);

    return yk_igmp_encoder_failure(encoder) != NULL &&
           uv_timer_start(&encoder->timer, on_restart, (uint64_t)pause, 0) == 0;
}

int yk_igmp_encoder_connect(struct yk_igmp_encoder *encoder, const char *url,
                            const struct yk_sealer *sealer)
{
    uv_poll_t *connection = malloc(sizeof *connection);
    int ends[2], error;

    disconnect(encoder);
    encoder->status = (struct yk_encoder_status){.is_sending = false};
    encoder->has_sent = false;
    encoder->silent_s = 0;
    if (connection == NULL || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        free(connection);
        return -1;
    }
    error = (url != NULL && send(ends[0], url, strlen(url), MSG_DONTWAIT) < 0) ||
                    (sealer != NULL && send(ends[0], sealer, sizeof *sealer, MSG_DONTWAIT) < 0)
                ? -errno
                : yk_poll_open(encoder->timer.loop, connection, ends[0], encoder, on_report);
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

void yk_igmp_encoder_retune(struct yk_igmp_encoder *encoder, const char *url)
{
    if (encoder->connection != NULL &&
        send(encoder->fd, url, strlen(url), MSG_DONTWAIT | MSG_NOSIGNAL) < 0) {
        encoder->tuned(encoder->owner, YK_TUNE_FAILED);
    }
}

void yk_igmp_encoder_refresh(struct yk_igmp_encoder *encoder)
{
    if (encoder->connection != NULL) {
        (void)!send(encoder->fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
    }
}

void yk_igmp_encoder_survey(const struct yk_igmp_settings *settings, void (*note)(const char *line))
{
    const char *program = settings->command.args[0], *source = settings->encoder.source;
    const struct yk_source_kind *kind = settings->encoder.kind;
    const char *path = yk_source_kind_path(kind, source);
    char line[YK_REFUSAL_MAX];

    yk_owner_begin();
    if (access(program, X_OK) != 0) {
        snprintf(line, sizeof line, "driver.source: %s: %s; " YK_IGMP_INSTALL_ENCODER, program,
                 strerror(errno));
    } else if (kind->type == YK_SOURCE_PAGE && access(YK_WEB_SOCKET, F_OK) != 0) {
        snprintf(line, sizeof line, "driver.source: " YK_WEB_SOCKET ": %s; " YK_WEB_INSTALL,
                 strerror(errno));
    } else if (yk_source_kind_has_url(kind)) {
        snprintf(line, sizeof line, "driver.source: \"%s\" is a valid URL (connection not tested)",
                 YK_URL_REDACTED(source));
    } else if (kind->type == YK_SOURCE_FILE && faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) != 0) {
        snprintf(line, sizeof line, "driver.source: %.800s: %s; check the path and its permissions",
                 path, strerror(errno));
    } else if (path != NULL && access(path, R_OK) != 0) {
        snprintf(line, sizeof line,
                 "driver.source: %.800s: %s; connect the device or check the path", path,
                 strerror(errno));
    } else if (kind->needs_display && getenv("DISPLAY") == NULL) {
        snprintf(line, sizeof line,
                 "driver.source: DISPLAY is not set; set it in the agent's environment");
    } else {
        snprintf(line, sizeof line, "driver.source: \"%.800s\" is available", source);
    }
    yk_owner_end();
    note(line);
}
