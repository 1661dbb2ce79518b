#include "webhook/socket_guard.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#define CHECKS_PER_S 5
#define GRACE_S 2 /* so that libcurl reports its own timeout first */

static int add_socket(void *context, curl_socket_t socket, curlsocktype purpose)
{
    struct yk_socket_guard *guard = context;
    int copy = guard->count < YK_GUARDED_MAX ? fcntl(socket, F_DUPFD_CLOEXEC, 0) : -1;

    (void)purpose;
    if (copy < 0) {
        return CURL_SOCKOPT_ERROR;
    }
    guard->sockets[guard->count] = copy;
    guard->count++;
    return CURL_SOCKOPT_OK;
}

static void *watch(void *context)
{
    struct yk_socket_guard *guard = context;
    struct pollfd ended = {.fd = guard->ended, .events = POLLIN};

    for (unsigned checks = 1; poll(&ended, 1, 1000 / CHECKS_PER_S) <= 0; checks++) {
        if (*guard->is_cancelled || checks >= (guard->timeout_s + GRACE_S) * CHECKS_PER_S) {
            guard->has_fired = true;
            for (size_t i = 0; i < guard->count; i++) {
                shutdown(guard->sockets[i], SHUT_RDWR);
            }
        }
    }
    return NULL;
}

bool yk_socket_guard_start(struct yk_socket_guard *guard, CURL *curl, unsigned timeout_s,
                           atomic_bool *is_cancelled)
{
    *guard = (struct yk_socket_guard){.timeout_s = timeout_s, .ended = eventfd(0, EFD_CLOEXEC)};
    guard->is_cancelled = is_cancelled;
    if (guard->ended < 0) {
        return false;
    }
    if (pthread_create(&guard->thread, NULL, watch, guard) != 0) {
        close(guard->ended);
        return false;
    }
    curl_easy_setopt(curl, CURLOPT_SOCKOPTFUNCTION, add_socket);
    curl_easy_setopt(curl, CURLOPT_SOCKOPTDATA, guard);
    return true;
}

void yk_socket_guard_end(struct yk_socket_guard *guard)
{
    eventfd_write(guard->ended, 1);
    pthread_join(guard->thread, NULL);
    close(guard->ended);
    for (size_t i = 0; i < guard->count; i++) {
        shutdown(guard->sockets[i], SHUT_RD);
        close(guard->sockets[i]);
    }
}
