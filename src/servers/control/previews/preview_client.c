#include "control/previews/preview_client.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/handle.h"
#include "control/core/model/values.h"
#include "service/log.h"

#define BUSY_TICK_MS 200
#define IDLE_TICK_MS 2000
#define ANSWERS_PER_TURN 16
#define RETRY_MIN YK_SECOND
#define RETRY_MAX (16 * YK_SECOND)
#define REMOVED_TIME (60 * YK_SECOND) /* a shorter absence of the socket is a restart */

#define SEE_LOG "check \"journalctl -u yoke-preview\""

/* ---- the core */

/* Any step can free or reuse entries. */
static void step(struct yk_preview_client *client, struct yk_control_input input)
{
    client->surfaces->step(client->surfaces->owner, &input);
}

/* `reason` NULL: there is no problem. */
static void report(struct yk_preview_client *client, struct yk_preview_entry entry,
                   const char *reason, const char *text)
{
    step(client, (struct yk_control_input){
                     .kind = YK_CONTROL_PREVIEW_PROBLEM,
                     .as.preview_problem = {entry.id.text, entry.series, reason, text}});
}

static void check_installed(struct yk_preview_client *client, yk_time now)
{
    struct stat facts;
    bool is_there = client->config->is_expected || stat(yk_preview_socket_path(), &facts) == 0;
    bool is_installed =
        is_there || (client->is_installed && now < client->installed_at + REMOVED_TIME);

    client->installed_at = is_there ? now : client->installed_at;
    if (is_installed != client->is_installed) {
        client->is_installed = is_installed;
        step(client, (struct yk_control_input){.kind = YK_CONTROL_PREVIEWS,
                                               .as.previews.seconds =
                                                   is_installed ? client->config->seconds : 0});
    }
}

void yk_preview_client_review(struct yk_preview_client *client)
{
    struct yk_control *core = client->surfaces->core;

    if (client->revision == yk_control_revision(core)) {
        return;
    }
    client->revision = yk_control_revision(core);
    YK_EACH_PREVIEW (entry, &client->cache) {
        if (yk_control_preview_source(core, entry->id.text).series != entry->series) {
            yk_preview_forget(entry);
        }
    }
}

/* ---- the connection */

static void free_poll(uv_handle_t *poll)
{
    free(poll);
}

static void disconnect(struct yk_preview_client *client)
{
    if (client->poll == NULL) {
        return;
    }
    if (yk_handle_is_open(client->poll)) {
        uv_close((uv_handle_t *)client->poll, free_poll);
    } else {
        free(client->poll);
    }
    close(client->fd);
    client->poll = NULL;
    client->unanswered = 0;
    YK_EACH_PREVIEW (entry, &client->cache) {
        entry->request = 0;
    }
}

/* Only the first failure since a valid answer is logged. */
static void fail(struct yk_preview_client *client, const char *problem)
{
    bool is_first = client->problem[0] == 0;

    if (is_first) {
        yk_log(YK_LOG_WARNING, "no previews: %s", problem);
    }
    snprintf(client->problem, sizeof client->problem, "%s", problem);
    client->retry_time = is_first                         ? RETRY_MIN
                         : client->retry_time < RETRY_MAX ? 2 * client->retry_time
                                                          : RETRY_MAX;
    client->retry_at = yk_now() + client->retry_time;
    disconnect(client);
    YK_EACH_PREVIEW (entry, &client->cache) {
        report(client, *entry, "no-service", client->problem);
    }
}

/* Checks only the markers at both ends. */
static bool is_jpeg(struct yk_slice bytes)
{
    return bytes.size > 5 && memcmp(bytes.data, "\xff\xd8\xff", 3) == 0 &&
           memcmp(bytes.data + bytes.size - 2, "\xff\xd9", 2) == 0;
}

static void handle_packet(struct yk_preview_client *client, struct yk_slice packet)
{
    struct yk_preview_answer answer;
    const struct yk_preview_entry *entry;

    if (client->unanswered == 0 || !yk_preview_answer_read(&answer, packet) ||
        (answer.result == YK_PREVIEW_OK && !is_jpeg(answer.jpeg))) {
        fail(client, "the preview service sent an invalid response; install the same version of "
                     "yoke-preview and yoke-control");
        return;
    }
    if (client->problem[0] != 0) {
        yk_log(YK_LOG_INFO, "the preview service responds again");
        client->problem[0] = 0;
    }
    client->unanswered--;
    if ((entry = yk_preview_answered(&client->cache, &answer, yk_now())) != NULL) {
        report(client, *entry,
               answer.result != YK_PREVIEW_OK ? yk_preview_result_name(answer.result) : NULL,
               answer.reason);
    }
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    static uint8_t packet[YK_PREVIEW_ANSWER_MAX + 1]; /* a longer one is cut, and invalid */
    struct yk_preview_client *client = poll->data;

    (void)events;
    for (unsigned i = 0; i < ANSWERS_PER_TURN && client->poll == poll; i++) {
        ssize_t size = status == 0 ? recv(client->fd, packet, sizeof packet, MSG_DONTWAIT) : 0;

        if (size > 0) {
            handle_packet(client, (struct yk_slice){packet, (size_t)size});
        } else if (size == 0 || (errno != EAGAIN && errno != EINTR)) {
            fail(client, "the preview service has stopped; " SEE_LOG);
        } else {
            return;
        }
    }
}

/* Returns 0 or an error number. */
static int open_socket(struct yk_preview_client *client)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const char *path = yk_preview_socket_path();

    if (strlen(path) >= sizeof address.sun_path) {
        return ENAMETOOLONG;
    }
    strcpy(address.sun_path, path);
    if ((client->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) < 0) {
        return errno;
    }
    client->poll = yk_allocate(sizeof *client->poll);
    return connect(client->fd, (const struct sockaddr *)&address, sizeof address) != 0
               ? errno
               : -yk_poll_open(client->surfaces->loop, client->poll, client->fd, client,
                               on_readable);
}

static void connect_if_due(struct yk_preview_client *client, yk_time now)
{
    char problem[YK_REFUSAL_MAX] = "";
    int error = client->poll == NULL && now >= client->retry_at ? open_socket(client) : 0;

    if (error != 0) {
        yk_append(problem, sizeof problem, "",
                  "cannot connect to the preview service: %s; install the package yoke-preview, "
                  "and check \"systemctl status yoke-preview.socket\"",
                  strerror(error));
        fail(client, problem);
    }
}

/* ---- requests */

static bool make_request(const struct yk_preview_client *client, const struct yk_peer *source,
                         struct yk_preview_request *request, struct yk_refusal *why)
{
    const char *interface = client->config->interface;
    struct yk_igmp_media media;

    if (source->stream.port == 0) {
        return yk_preview_of_appliance(request, request->id, source->traits.device,
                                       source->traits.preview_port) ||
               yk_refuse(why, YK_EXIT_CONFIG,
                         "a preview needs the transmitter's IPv4 address; set it as driver.host");
    }
    if (!yk_igmp_media_read(&media, yk_peer_text(source).media, client->group->network->group,
                            why) ||
        (media.seal[0] != 0 && !yk_seal_derive(&media.key, media.seal, client->auth, why))) {
        return false;
    }
    *request = yk_preview_of_stream(
        request->id, &media, interface[0] != 0 ? interface : client->group->join.joined_name);
    return true;
}

/* A request that does not fit into the socket stays due. */
static void ask(struct yk_preview_client *client, struct yk_preview_entry *entry, yk_time now)
{
    struct yk_preview_source source =
        yk_control_preview_source(client->surfaces->core, entry->id.text);
    struct yk_preview_request request = {.id = yk_preview_next_request(&client->cache)};
    uint8_t packet[YK_PREVIEW_REQUEST_MAX];
    struct yk_refusal why;

    if (source.series != entry->series) {
        yk_preview_forget(entry);
    } else if (!make_request(client, source.peer, &request, &why)) {
        yk_preview_postpone(&client->cache, entry, now);
        report(client, *entry, yk_preview_result_name(YK_PREVIEW_BAD_REQUEST), why.text);
    } else if (send(client->fd, packet, yk_preview_request_write(&request, packet),
                    MSG_DONTWAIT | MSG_NOSIGNAL) > 0) {
        entry->request = request.id;
        entry->asked_at = now;
        client->unanswered++;
    }
}

static void on_tick(uv_timer_t *timer)
{
    struct yk_preview_client *client = timer->data;
    bool is_wanted = false;
    yk_time now = yk_now();

    check_installed(client, now);
    YK_EACH_PREVIEW (entry, &client->cache) {
        struct yk_preview_entry before = *entry;

        is_wanted |= yk_preview_is_wanted(entry, now);
        if (yk_preview_is_expired(entry, now)) {
            yk_preview_forget(entry);
            report(client, before, NULL, NULL);
        } else if (yk_preview_is_late(entry, now)) {
            fail(client, "the preview service does not respond; " SEE_LOG);
        }
    }
    if (is_wanted) {
        connect_if_due(client, now);
    } else {
        disconnect(client); /* the service then exits */
    }
    YK_EACH_PREVIEW (entry, &client->cache) {
        if (client->poll != NULL && yk_preview_is_due(entry, now)) {
            ask(client, entry, now);
        }
    }
    uv_timer_start(timer, on_tick, is_wanted ? BUSY_TICK_MS : IDLE_TICK_MS, 0);
}

struct yk_preview_picture yk_preview_client_get(struct yk_preview_client *client, const char *id)
{
    uint32_t series = yk_control_preview_source(client->surfaces->core, id).series;
    struct yk_id parsed = yk_id_from(id);
    const struct yk_preview_entry *entry;
    yk_time now = yk_now();

    if (series == 0 || !yk_handle_is_open(&client->timer)) {
        return (struct yk_preview_picture){0};
    }
    entry = yk_preview_want(&client->cache, &parsed, series, now);
    if (uv_timer_get_due_in(&client->timer) > BUSY_TICK_MS) {
        uv_timer_start(&client->timer, on_tick, 0, 0);
    }
    return entry != NULL && entry->jpeg != NULL
               ? (struct yk_preview_picture){.jpeg = {entry->jpeg, entry->size},
                                             .age_s =
                                                 (unsigned)((now - entry->taken_at) / YK_SECOND)}
               : (struct yk_preview_picture){.is_over_limit = entry == NULL};
}

/* ---- start and end */

void yk_preview_client_open(struct yk_preview_client *client)
{
    if (client->config->is_off) {
        step(client,
             (struct yk_control_input){.kind = YK_CONTROL_PREVIEWS, .as.previews.is_off = true});
        return;
    }
    client->cache.interval = client->config->seconds * YK_SECOND;
    client->timer.data = client;
    uv_timer_init(client->surfaces->loop, &client->timer);
    on_tick(&client->timer);
}

void yk_preview_client_close(struct yk_preview_client *client)
{
    disconnect(client);
    yk_handle_close(&client->timer);
    YK_EACH_PREVIEW (entry, &client->cache) {
        yk_preview_forget(entry);
    }
}
