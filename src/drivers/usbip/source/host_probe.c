#include "drivers/usbip/source/host_probe.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <net/if_arp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/connect.h"

/* True when the ARP cache has a hardware address for the host. Sets `entry->arp_dev` then. */
static bool is_resolved(const char *host, const char *proc, struct arpreq *entry)
{
    char line[PATH_MAX], address[INET_ADDRSTRLEN], flags[16];
    bool found = false;
    FILE *cache;

    snprintf(line, sizeof line, "%s/net/arp", proc);
    cache = fopen(line, "re");
    if (cache == NULL) {
        return false;
    }
    while (!found && fgets(line, sizeof line, cache) != NULL) {
        if (sscanf(line, "%15s %*s %15s %*s %*s %15s", address, flags, entry->arp_dev) == 3 &&
            strcmp(address, host) == 0) {
            entry->arp_flags = (int)strtol(flags, NULL, 16);
            found = (entry->arp_flags & ATF_COM) != 0;
        }
    }
    fclose(cache);
    return found;
}

static bool has_tcp_answer(int fd)
{
    struct pollfd attempt = {.fd = fd, .events = POLLOUT};
    int error = 0;
    socklen_t size = sizeof error;

    return poll(&attempt, 1, 0) != 0 && (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0 ||
                                         error == 0 || error == ECONNREFUSED);
}

/* The kernel would trust a cached address for up to a minute. If this fails, it only takes that
 * much longer. */
static void forget_address(int fd, void *entry)
{
    ioctl(fd, SIOCDARP, entry);
}

static bool start_attempt(struct yk_usbip_host_probe *probe,
                          const struct yk_usbip_tcp_socket *connection, const char *proc)
{
    /* Nothing listens on the importer's own port of the connection. */
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(connection->peer_port)};
    struct arpreq entry = {.arp_flags = 0};
    bool is_cached;

    if (inet_pton(AF_INET, connection->peer, &address.sin_addr) != 1) {
        return false;
    }
    is_cached = is_resolved(connection->peer, proc, &entry) && (entry.arp_flags & ATF_PERM) == 0;
    memcpy(&entry.arp_pa, &address, sizeof address);
    probe->fd = yk_connect(&address, is_cached ? forget_address : NULL, &entry);
    return probe->fd >= 0;
}

void yk_usbip_host_probe_run(struct yk_usbip_host_probe *probe,
                             const struct yk_usbip_tcp_socket *connection,
                             const struct yk_usbip_paths *paths, yk_time now)
{
    struct arpreq entry;

    if (probe->started != 0) {
        if (now - probe->started < YK_USBIP_PROBE_TIME) {
            return;
        }
        probe->is_unanswered =
            !has_tcp_answer(probe->fd) && !is_resolved(connection->peer, paths->proc, &entry);
        close(probe->fd);
    }
    if (start_attempt(probe, connection, paths->proc)) {
        probe->started = now;
    } else {
        *probe = (struct yk_usbip_host_probe){0};
    }
}

void yk_usbip_host_probe_stop(struct yk_usbip_host_probe *probe)
{
    if (probe->started != 0) {
        close(probe->fd);
    }
    *probe = (struct yk_usbip_host_probe){0};
}
