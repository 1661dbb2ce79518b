#include "drivers/link/link.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/module.h"

const char *yk_link_end_text(enum yk_link_end end)
{
    static const char *const texts[YK_LINK_ENDS] = {
        [YK_LINK_RELEASED] = "released by this host",
        [YK_LINK_NO_SANDBOX] = YK_LINK_PROGRAM " cannot give up its privileges; the agent needs "
                                               "CAP_SETUID, CAP_SETGID and seccomp",
        [YK_LINK_OTHER_VERSION] = YK_LINK_PROGRAM " is of another version; restart the agent",
        [YK_LINK_NO_LIBRARY] = "OpenSSL cannot be initialized; check this host's free memory",
        [YK_LINK_NOT_LISTENING] = "the connection was refused; check the source's agent and the "
                                  "firewall on its host",
        [YK_LINK_UNREACHABLE] = "the other host is unreachable; check its cable and firewall",
        [YK_LINK_PEER_CLOSED] = "the other host closed the connection",
        [YK_LINK_WRONG_KEY] = "the hosts have no site key in common; compare \"yoke version "
                              "--psk-file FILE\" on both",
        [YK_LINK_CERTIFICATE] = "the peer has a certificate instead of the site key; check which "
                                "program listens on that port",
        [YK_LINK_NOT_TLS] = "the peer does not speak TLS 1.3; check which program listens on "
                            "that port",
        [YK_LINK_BAD_MESSAGE] = "the peer sent an invalid message; upgrade yoke on both hosts",
        [YK_LINK_CORRUPTED] = "encrypted data arrived damaged; check the network",
        [YK_LINK_STALLED] = "the TLS handshake stalled; check the other host's agent and firewall",
        [YK_LINK_DIED] = "the process " YK_LINK_PROGRAM " died; check the kernel log",
    };

    assert(end < YK_LINK_ENDS && texts[end] != NULL);
    return texts[end];
}

static const char *fingerprint_of(const struct yk_key *key)
{
    return key->set ? key->fingerprint : "";
}

void yk_link_note_keys(char fingerprints[2][YK_FINGERPRINT_SIZE], const struct yk_auth *auth)
{
    strcpy(fingerprints[0], fingerprint_of(&auth->key));
    strcpy(fingerprints[1], fingerprint_of(&auth->next));
}

bool yk_link_accepts_key(const char *fingerprint, const struct yk_auth *auth)
{
    return fingerprint[0] != 0 && (strcmp(fingerprint, fingerprint_of(&auth->key)) == 0 ||
                                   strcmp(fingerprint, fingerprint_of(&auth->next)) == 0);
}

bool yk_link_has_retired_key(const char fingerprints[2][YK_FINGERPRINT_SIZE],
                             const struct yk_auth *auth)
{
    for (size_t i = 0; i < 2; i++) {
        if (fingerprints[i][0] != 0 && !yk_link_accepts_key(fingerprints[i], auth)) {
            return true;
        }
    }
    return false;
}

static void on_closed(uv_handle_t *handle)
{
    struct yk_link *link = handle->data;

    if (--link->handles == 0) {
        free(link);
    }
}

static void close_handle(void *handle)
{
    if (yk_handle_is_open(handle)) {
        uv_close(handle, on_closed);
    }
}

/* A process that is not established exits when it finds these sockets closed. */
static void close_sockets(struct yk_link *link)
{
    close_handle(&link->poll);
    close_handle(&link->limit);
    if (link->control >= 0) {
        close(link->control);
        close(link->kernel);
        link->control = link->kernel = -1;
    }
}

static void forget(struct yk_link *link)
{
    struct yk_link **at = &link->links->newest;

    while (*at != link) {
        at = &(*at)->next;
    }
    *at = link->next;
    close_sockets(link);
    close_handle(&link->process);
}

void yk_link_stop(struct yk_link *link)
{
    link->stage = YK_LINK_STOPPED;
    close_sockets(link);
    if (uv_is_active((uv_handle_t *)&link->process) != 0) {
        (void)uv_process_kill(&link->process, SIGKILL); /* fails without CAP_KILL */
    }
}

void yk_links_close(struct yk_links *links)
{
    while (links->newest != NULL) {
        forget(links->newest);
    }
}

static void give_up(struct yk_link *link, enum yk_link_end end)
{
    link->links->ended(link->links->owner, link, end);
    yk_link_stop(link);
}

/* The process faces the network, so its message is checked again. */
static void receive(struct yk_link *link)
{
    bool is_source = link->links->is_source;
    size_t size = is_source ? sizeof link->request : sizeof link->reply;
    ssize_t got = recv(link->control, is_source ? (void *)&link->request : (void *)&link->reply,
                       size, MSG_DONTWAIT | MSG_TRUNC);

    if (got <= 0) { /* it is exiting, and its status has the cause */
        uv_poll_stop(&link->poll);
    } else if ((size_t)got != size || !(is_source ? yk_link_request_is_valid(&link->request)
                                                  : yk_link_reply_is_valid(&link->reply))) {
        give_up(link, YK_LINK_BAD_MESSAGE);
    } else {
        link->stage = YK_LINK_ESTABLISHED;
        link->links->established(link->links->owner, link);
        close_sockets(link);
    }
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    receive(poll->data);
}

static void on_limit(uv_timer_t *timer)
{
    give_up(timer->data, YK_LINK_STALLED);
}

static void on_process_exit(uv_process_t *process, int64_t status, int signal_number)
{
    struct yk_link *link = process->data;
    bool is_known = signal_number == 0 && status != 1 && status < YK_LINK_STALLED;

    if (link->stage == YK_LINK_HANDSHAKE && !link->links->is_source) {
        receive(link); /* a refusal, which the process does not wait to see read */
    }
    if (link->stage != YK_LINK_STOPPED) {
        link->links->ended(link->links->owner, link,
                           is_known ? (enum yk_link_end)status : YK_LINK_DIED);
    }
    if (yk_handle_is_open(process)) { /* the owner may have closed all links */
        forget(link);
    }
}

void yk_link_answer(struct yk_link *link, const struct yk_link_reply *reply)
{
    assert(link->stage == YK_LINK_ESTABLISHED && yk_link_reply_is_valid(reply));
    link->reply = *reply;
    (void)send(link->control, reply, sizeof *reply, MSG_DONTWAIT | MSG_NOSIGNAL);
}

static void derive(struct yk_link_key *out, const struct yk_key *key)
{
    if (key->set) {
        memcpy(out->identity, key->fingerprint, sizeof out->identity);
        yk_key_derive(key, YK_LINK_KEY_LABEL, out->secret);
    }
}

static bool send_setup(const struct yk_link *link, const struct yk_auth *auth)
{
    struct yk_link_setup setup;
    bool is_sent;

    memset(&setup, 0, sizeof setup); /* its padding too: the stack has held the site key */
    snprintf(setup.version, sizeof setup.version, "%s", YK_VERSION);
    setup.is_source = link->links->is_source;
    setup.request = link->request;
    derive(&setup.keys[0], &auth->key);
    if (setup.is_source) {
        derive(&setup.keys[1], &auth->next);
    }
    is_sent = send(link->control, &setup, sizeof setup, MSG_NOSIGNAL) == (ssize_t)sizeof setup;
    explicit_bzero(&setup, sizeof setup);
    return is_sent;
}

/* Returns 0 or a negative errno. The process handle must be closed in either case. */
static int spawn(struct yk_link *link, char *program, const int inherited[3])
{
    char *argv[] = {program, NULL}, *environment[] = {NULL};
    uv_stdio_container_t stdio[YK_LINK_FDS] = {{.flags = UV_IGNORE}};
    const uv_process_options_t options = {.exit_cb = on_process_exit,
                                          .file = program,
                                          .args = argv,
                                          .env = environment,
                                          .flags = UV_PROCESS_DETACHED,
                                          .stdio_count = YK_LINK_FDS,
                                          .stdio = stdio};

    for (int fd = YK_LINK_FD_AGENT; fd < YK_LINK_FDS; fd++) {
        stdio[fd] = (uv_stdio_container_t){.flags = UV_INHERIT_FD,
                                           .data.fd = inherited[fd - YK_LINK_FD_AGENT]};
    }
    link->handles++;
    link->process.data = link;
    return uv_spawn(link->links->loop, &link->process, &options);
}

/* Returns 0 or a negative errno. */
static int launch(struct yk_link *link, char *program, int network, const struct yk_auth *auth)
{
    int control[2], kernel[2], error;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, control) != 0) {
        return -errno;
    }
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, kernel) != 0) {
        error = -errno;
        close(control[0]);
        close(control[1]);
        return error;
    }
    link->control = control[0];
    link->kernel = kernel[0];
    error = send_setup(link, auth) ? spawn(link, program, (int[]){control[1], network, kernel[1]})
                                   : -errno;
    close(control[1]);
    close(kernel[1]);
    if (error == 0) {
        error = yk_poll_open(link->links->loop, &link->poll, link->control, link, on_readable);
        link->handles += yk_handle_is_open(&link->poll) ? 1 : 0;
    }
    return error;
}

struct yk_link *yk_link_start(struct yk_links *links, int network, const char *address,
                              const struct yk_auth *auth, const struct yk_link_request *request,
                              struct yk_refusal *why)
{
    char program[PATH_MAX] = YK_LINK_PROGRAM;
    struct yk_link *link =
        yk_module_path(program, sizeof program, YK_LINK_PROGRAM, why) ? malloc(sizeof *link) : NULL;
    int error = -ENOMEM;

    assert(auth->key.set && links->is_source == (request == NULL));
    if (link != NULL) {
        *link = (struct yk_link){.links = links,
                                 .next = links->newest,
                                 .stage = YK_LINK_HANDSHAKE,
                                 .request = request != NULL ? *request
                                                            : (struct yk_link_request){.port = ""},
                                 .kernel = -1,
                                 .control = -1,
                                 .handles = 1};
        links->newest = link;
        snprintf(link->address, sizeof link->address, "%s", address);
        yk_link_note_keys(link->fingerprints, auth);
        uv_timer_init(links->loop, &link->limit);
        link->limit.data = link;
        uv_timer_start(&link->limit, on_limit, YK_LINK_HANDSHAKE_MS, 0);
        error = launch(link, program, network, auth);
    }
    close(network);
    if (error == 0) {
        return link;
    }
    if (link != NULL) {
        forget(link);
    }
    yk_refuse(why, YK_EXIT_INTERNAL,
              "cannot start %.200s: %s; check the installation and the agent's limits", program,
              strerror(-error));
    return NULL;
}
