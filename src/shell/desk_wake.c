#include "shell/desk_wake.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/file.h"
#include "diagnosis/desk.h"

#define SUFFIX ".wake" /* appended to the path of the state file */
#define FILE_MAX 65536
#define WAKE_PORT 9
#define MAC_COPIES 16 /* in a magic packet, after six bytes of ones */

static void on_saved(void *owner, const char *cause)
{
    const struct yk_desk_wake *wake = owner;

    if (cause[0] != '\0') {
        yk_log_from(
            wake->log, YK_LOG_WARNING,
            "%s: %s; after a restart, the desk can wake only computers that it has heard since",
            wake->saver.path, cause);
    }
}

void yk_desk_wake_open(struct yk_desk_wake *wake, const char *state_file,
                       const struct yk_log_source *log)
{
    char path[PATH_MAX], text[FILE_MAX], cause[YK_CAUSE_MAX];
    size_t size;

    snprintf(path, sizeof path, "%.*s" SUFFIX, (int)(sizeof path - sizeof SUFFIX), state_file);
    yk_saver_init(&wake->saver, path, wake, on_saved);
    wake->saver.work.is_background = true;
    wake->log = log;
    wake->macs = json_object();
    /* A damaged file is replaced when a computer is next online. */
    if (yk_file_read(path, false, (uint8_t *)text, sizeof text, &size, &(struct stat){0}, cause)) {
        json_object_update_new(wake->macs, json_loadb(text, size, 0, NULL));
    }
}

static struct yk_mac mac_of(const struct yk_desk_wake *wake, const struct yk_id *computer)
{
    const char *text = json_string_value(json_object_get(wake->macs, computer->text));

    return yk_mac_parse(yk_slice_of(text));
}

void yk_desk_wake_learn(struct yk_desk_wake *wake, uv_loop_t *loop, const struct yk_peers *peers,
                        const struct yk_id *computer)
{
    const struct yk_peer *port = yk_desk_port(peers, computer);

    if (port != NULL && !port->source.is_two && yk_mac_is_set(port->traits.wake) &&
        !wake->saver.busy && !yk_mac_equal(port->traits.wake, mac_of(wake, computer))) {
        json_object_set_new(wake->macs, computer->text,
                            json_string(YK_MAC_TEXT(port->traits.wake)));
        yk_saver_save(&wake->saver, loop, json_dumps(wake->macs, JSON_COMPACT));
    }
}

/* A broadcast leaves by the interface of its source address. */
static bool broadcast(struct in_addr source, const void *packet, size_t size)
{
    const struct sockaddr_in from = {.sin_family = AF_INET, .sin_addr = source};
    const struct sockaddr_in to = {
        .sin_family = AF_INET, .sin_port = htons(WAKE_PORT), .sin_addr.s_addr = INADDR_BROADCAST};
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const bool is_sent = fd >= 0 &&
                         setsockopt(fd, SOL_SOCKET, SO_BROADCAST, &(int){1}, sizeof(int)) == 0 &&
                         bind(fd, (const struct sockaddr *)&from, sizeof from) == 0 &&
                         sendto(fd, packet, size, 0, (const struct sockaddr *)&to, sizeof to) > 0;

    if (fd >= 0) {
        close(fd);
    }
    return is_sent;
}

void yk_desk_wake_send(const struct yk_desk_wake *wake, const struct yk_socket *control,
                       const struct yk_peers *peers, const struct yk_id *computer)
{
    const struct yk_id port = yk_input_id(computer);
    const struct yk_mac mac = mac_of(wake, computer);
    struct yk_mac packet[1 + MAC_COPIES];

    if (!yk_mac_is_set(mac) || yk_peers_is_live(peers, &port)) {
        return;
    }
    memset(packet, 0xff, sizeof *packet);
    for (size_t i = 1; i <= MAC_COPIES; i++) {
        packet[i] = mac;
    }
    if (broadcast(control->joined_address, packet, sizeof packet)) {
        yk_log_from(wake->log, YK_LOG_INFO, "sent Wake-on-LAN to %s at %s", computer->text,
                    YK_MAC_TEXT(mac));
    } else {
        yk_log_from(wake->log, YK_LOG_WARNING,
                    "cannot send Wake-on-LAN to %s: %s; check this host's network and firewall",
                    computer->text, strerror(errno));
    }
}
