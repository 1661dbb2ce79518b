#include "fuzz/tv/dialogue.h"

#include <errno.h>
#include <string.h>

#include "display/tcp.h"
#include "fuzz/fuzz.h"

#define CONNECTION 1000 /* stands for a descriptor */
#define PAUSES_MAX 8    /* no time passes, so the request is then cancelled */

static struct dialogue dialogue;
static struct yk_slice unread;
static bool is_open;
static unsigned pauses;

static bool take(const char *mark)
{
    size_t size = strlen(mark);

    if (unread.size < size || memcmp(unread.data, mark, size) != 0) {
        return false;
    }
    unread = (struct yk_slice){unread.data + size, unread.size - size};
    return true;
}

bool yk_display_connect(const struct yk_display_worker *worker, const struct yk_endpoint *at,
                        int *fd)
{
    (void)worker;
    (void)at;
    FUZZ_CHECK(!is_open, "there is one connection at a time");
    is_open = true;
    *fd = CONNECTION;
    errno = unread.size > 0 ? 0 : ECONNREFUSED;
    return errno == 0;
}

void yk_display_disconnect(int *fd)
{
    is_open = is_open && *fd != CONNECTION;
    *fd = -1;
}

bool yk_display_pause(const struct yk_display_worker *worker, int *fd)
{
    (void)worker;
    yk_display_disconnect(fd);
    errno = ++pauses <= PAUSES_MAX ? ETIMEDOUT : ECANCELED;
    return errno != ECANCELED;
}

bool yk_display_receive(const struct yk_display_worker *worker, int fd, uint8_t *byte,
                        yk_time until)
{
    (void)worker;
    (void)until;
    FUZZ_CHECK(is_open && fd == CONNECTION, "only an open connection is read");
    errno = take("~.") ? ECONNRESET : unread.size == 0 || take("~?") ? ETIMEDOUT : 0;
    if (errno != 0) {
        return false;
    }
    *byte = *unread.data++;
    unread.size--;
    return true;
}

/* The linker's --wrap directs calls of send() here. */
ssize_t dialogue_send(int fd, const void *bytes, size_t size, int flags) __asm__("__wrap_send");

ssize_t dialogue_send(int fd, const void *bytes, size_t size, int flags)
{
    (void)flags;
    FUZZ_CHECK(is_open && fd == CONNECTION, "only an open connection is written");
    FUZZ_CHECK(dialogue.command_count < DIALOGUE_COMMANDS_MAX && size <= DIALOGUE_COMMAND_MAX,
               "the number and size of commands are bounded");

    struct sent_command *command = &dialogue.commands[dialogue.command_count++];

    command->size = size;
    memcpy(command->bytes, bytes, size);
    return (ssize_t)size;
}

void yk_display_worker_start(struct yk_display_worker *worker, enum yk_display_request request)
{
    worker->request = request;
    worker->run(worker->self);
    dialogue.result = worker->result;
}

void yk_display_worker_close(struct yk_display_worker *worker)
{
    worker->release(worker->self);
}

const struct dialogue *dialogue_run(const struct yk_display_ops *ops,
                                    const struct yk_display_settings *settings,
                                    enum yk_display_request request, struct yk_slice answers)
{
    void *self = ops->open(settings, &(struct yk_display_env){0});

    FUZZ_CHECK(self != NULL, "there is memory");
    dialogue = (struct dialogue){0};
    unread = answers;
    pauses = 0;
    ops->start(self, request);
    FUZZ_CHECK(!is_open, "a request releases its connection");
    ops->close(self);
    return &dialogue;
}
