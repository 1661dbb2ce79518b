#include "cli/arrival.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/context.h"
#include "diagnosis/media.h"

/* Opens a socket that shares the group and port with other programs and joins nothing: the
 * kernel passes it what other programs of this host have joined. It never sends: it has no
 * address to send to. */
static int open_listener(const uint8_t group[4], uint16_t port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int yes = 1;

    memcpy(&address.sin_addr, group, 4);
    if (fd >= 0 && (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
                    bind(fd, (const struct sockaddr *)&address, sizeof address) != 0)) {
        int error = errno;

        close(fd);
        errno = error;
        return -1;
    }
    return fd;
}

static unsigned count_until(int fd, yk_time until)
{
    struct pollfd wait = {.fd = fd, .events = POLLIN};
    unsigned count = 0;
    yk_time now;

    while (count < YK_ARRIVAL_ENOUGH && (now = yk_now()) < until) {
        char byte;

        if (poll(&wait, 1, (int)((until - now) / YK_MS) + 1) > 0 && recv(fd, &byte, 1, 0) >= 0) {
            count++;
        }
    }
    return count;
}

/* True when a program of this host has joined the group. When none has, the driver takes no
 * stream (null), and none can arrive. */
static bool is_joined(const uint8_t group[4])
{
    FILE *file = fopen("/proc/net/igmp", "re");
    char line[256];
    bool is = file == NULL; /* unknown counts as joined */
    uint32_t wanted;

    memcpy(&wanted, group, 4);
    while (!is && fgets(line, sizeof line, file) != NULL) {
        unsigned found;

        is = line[0] == '\t' && sscanf(line, "%8x", &found) == 1 && found == wanted;
    }
    if (file != NULL) {
        fclose(file);
    }
    return is;
}

/* Counts the datagrams for the group and port that the kernel has dropped because the player left
 * its queue full. Its socket is its own or root's; any other user may have one there too, and so
 * have we: `listener`. */
static unsigned count_unread(const uint8_t group[4], uint16_t port, uid_t player, int listener)
{
    FILE *file = fopen("/proc/net/udp", "re");
    char line[256];
    struct stat ours;
    bool knows_ours = fstat(listener, &ours) == 0;
    unsigned sum = 0;
    uint32_t wanted;

    memcpy(&wanted, group, 4);
    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        unsigned address, at, user, inode, drops;

        if (sscanf(line, "%*s %8x:%4x %*s %*s %*s %*s %*s %u %*s %u %*s %*s %u", &address, &at,
                   &user, &inode, &drops) == 5 &&
            !(knows_ours && inode == ours.st_ino) && at == port &&
            (address == wanted || address == INADDR_ANY) &&
            (player == YK_ANY_USER || user == player || user == 0)) {
            sum += drops;
        }
    }
    if (file != NULL) {
        fclose(file);
    }
    return sum;
}

static bool find_stream(const struct yk_path_facts *facts, uint8_t group[4], uint16_t *port)
{
    const struct yk_peers *peers = &facts->site->peers;
    const struct yk_peer *consumer = yk_peers_find(peers, &facts->consumer);
    const struct yk_peer *producer =
        consumer != NULL ? yk_peers_find(peers, &consumer->pairing.producer) : NULL;

    return producer != NULL && producer->has_media &&
           yk_media_group(yk_peer_text(producer).media, group, port);
}

void yk_arrival_check(struct yk_path_facts *facts, uid_t player, char *cause, size_t capacity)
{
    yk_time start = yk_now();
    unsigned before, after;
    uint8_t group[4];
    uint16_t port;
    int fd;

    if (!find_stream(facts, group, &port)) {
        return;
    }
    if (!is_joined(group)) {
        facts->arrival = YK_ARRIVAL_UNKNOWN;
        facts->arrival_why = "the driver has not joined a group on this host";
        return;
    }
    fd = open_listener(group, port);
    if (fd < 0) {
        snprintf(cause, capacity, "cannot share the port with the stream process (%s)",
                 strerror(errno));
        facts->arrival = YK_ARRIVAL_UNKNOWN;
        facts->arrival_why = cause;
        return;
    }
    before = count_unread(group, port, player, fd);
    facts->arrived = count_until(fd, yk_now() + YK_ARRIVAL_TIME);
    after = count_unread(group, port, player, fd);
    facts->unread = after > before ? after - before : 0; /* the count falls when a player ends */
    facts->arrival_time = yk_now() - start;
    facts->arrival = facts->arrived > 0 ? YK_ARRIVAL_SOME : YK_ARRIVAL_NONE;
    close(fd);
}
