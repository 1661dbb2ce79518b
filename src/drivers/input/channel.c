#include "drivers/input/channel.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"

struct yk_input_channel {
    struct yk_input_channel_events events;
    int fd;
    uv_poll_t poll;
    char fingerprints[2][YK_FINGERPRINT_SIZE]; /* its link's */
    size_t in_size, out_size;
    uint8_t in[64 * YK_INPUT_MESSAGE_SIZE];
    uint8_t out[(YK_INPUT_QUEUE_MAX + 64) * YK_INPUT_MESSAGE_SIZE];
};

/* Removes the first `count` bytes, and leaves no keystrokes behind. */
static void consume(uint8_t *bytes, size_t *size, size_t count)
{
    *size -= count;
    memmove(bytes, bytes + count, *size);
    memset(bytes + *size, 0, count);
}

/* Returns true when nothing is left. The next read reports an error. */
static bool write_pending(struct yk_input_channel *channel)
{
    ssize_t sent = send(channel->fd, channel->out, channel->out_size, MSG_NOSIGNAL);

    consume(channel->out, &channel->out_size, sent > 0 ? (size_t)sent : 0);
    return channel->out_size == 0;
}

static void read_messages(struct yk_input_channel *channel)
{
    ssize_t got =
        read(channel->fd, channel->in + channel->in_size, sizeof channel->in - channel->in_size);
    struct yk_input_message message;
    size_t at = 0;

    if (got <= 0) {
        if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
            channel->events.ended(channel->events.owner, YK_LINK_PEER_CLOSED);
        }
        return;
    }
    channel->in_size += (size_t)got;
    for (; channel->in_size - at >= YK_INPUT_MESSAGE_SIZE; at += YK_INPUT_MESSAGE_SIZE) {
        if (!yk_input_message_parse(&message, channel->in + at) ||
            !channel->events.received(channel->events.owner, &message)) {
            channel->events.ended(channel->events.owner, YK_LINK_BAD_MESSAGE);
            return;
        }
    }
    consume(channel->in, &channel->in_size, at);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct yk_input_channel *channel = poll->data;

    if (status < 0) {
        channel->events.ended(channel->events.owner, YK_LINK_PEER_CLOSED);
        return;
    }
    if ((events & UV_WRITABLE) != 0 && write_pending(channel)) {
        (void)uv_poll_start(poll, UV_READABLE, on_ready);
    }
    if ((events & UV_READABLE) != 0) {
        read_messages(channel);
    }
}

void yk_input_channel_send(struct yk_input_channel *channel, const struct yk_input_message *message)
{
    bool was_empty = channel->out_size == 0;

    if (channel->out_size + YK_INPUT_MESSAGE_SIZE > sizeof channel->out) {
        (void)shutdown(channel->fd, SHUT_RDWR);
        return;
    }
    yk_input_message_write(channel->out + channel->out_size, message);
    channel->out_size += YK_INPUT_MESSAGE_SIZE;
    if (was_empty && !write_pending(channel)) {
        (void)uv_poll_start(&channel->poll, UV_READABLE | UV_WRITABLE, on_ready);
    }
}

bool yk_input_channel_has_retired_key(const struct yk_input_channel *channel,
                                      const struct yk_auth *auth)
{
    return yk_link_has_retired_key(channel->fingerprints, auth);
}

struct yk_input_channel *yk_input_channel_open(const struct yk_link *link,
                                               struct yk_input_channel_events events)
{
    struct yk_input_channel *channel = calloc(1, sizeof *channel);

    if (channel == NULL) {
        return NULL;
    }
    channel->events = events;
    memcpy(channel->fingerprints, link->fingerprints, sizeof channel->fingerprints);
    channel->fd = fcntl(link->kernel, F_DUPFD_CLOEXEC, 0);
    if (channel->fd < 0 ||
        yk_poll_open(link->links->loop, &channel->poll, channel->fd, channel, on_ready) != 0) {
        yk_input_channel_close(channel);
        return NULL;
    }
    return channel;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void yk_input_channel_close(struct yk_input_channel *channel)
{
    int fd = channel->fd;

    if (yk_handle_is_open(&channel->poll)) {
        uv_close((uv_handle_t *)&channel->poll, on_closed);
    } else {
        free(channel);
    }
    if (fd >= 0) {
        close(fd);
    }
}
