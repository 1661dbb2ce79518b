#include "drivers/usbip/source/tcp_table.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORD_DIGITS 8

/* The kernel prints an address as one or four 32-bit words in host byte order. */
static void format_address(char out[INET6_ADDRSTRLEN], const char *hex)
{
    struct in6_addr address = {0};
    size_t words = strlen(hex) / WORD_DIGITS;

    for (size_t i = 0; i < words; i++) {
        char digits[WORD_DIGITS + 1] = "";

        memcpy(digits, hex + i * WORD_DIGITS, WORD_DIGITS);
        address.s6_addr32[i] = (uint32_t)strtoul(digits, NULL, 16);
    }
    if (words == 1 || IN6_IS_ADDR_V4MAPPED(&address)) {
        inet_ntop(AF_INET, &address.s6_addr32[words - 1], out, INET6_ADDRSTRLEN);
    } else {
        inet_ntop(AF_INET6, &address, out, INET6_ADDRSTRLEN);
    }
}

static bool parse_line(struct yk_usbip_tcp_socket *socket, const char *line, unsigned long *port,
                       unsigned long *state)
{
    char local_port[5], peer[33], peer_port[5], state_digits[3], user[11];

    if (sscanf(line, " %*[0-9]: %*[0-9A-F]:%4s %32[0-9A-F]:%4s %2s %*s %*s %*s %10s", local_port,
               peer, peer_port, state_digits, user) != 5) {
        return false;
    }
    *port = strtoul(local_port, NULL, 16);
    *state = strtoul(state_digits, NULL, 16);
    format_address(socket->peer, peer);
    socket->peer_port = (uint16_t)strtoul(peer_port, NULL, 16);
    socket->user = (uid_t)strtoul(user, NULL, 10);
    return true;
}

void yk_usbip_tcp_each(const struct yk_usbip_paths *paths, uint16_t port,
                       enum yk_usbip_tcp_state state, void *owner,
                       void (*found)(void *owner, const struct yk_usbip_tcp_socket *socket))
{
    static const char *const suffixes[] = {"", "6"};
    char path[PATH_MAX], line[256];

    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        FILE *list;

        snprintf(path, sizeof path, "%s%s", paths->tcp, suffixes[i]);
        list = fopen(path, "re");
        if (list == NULL) {
            continue;
        }
        while (fgets(line, sizeof line, list) != NULL) {
            struct yk_usbip_tcp_socket socket;
            unsigned long its_port, its_state;

            if (!parse_line(&socket, line, &its_port, &its_state)) {
                continue;
            }
            if (its_state == state && its_port == port) {
                found(owner, &socket);
            } else if (state == YK_USBIP_TCP_LISTENING && its_state != state) {
                break; /* listeners come first */
            }
        }
        fclose(list);
    }
}
