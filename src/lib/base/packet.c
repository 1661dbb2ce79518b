#include "base/packet.h"

#include <stdint.h>
#include <string.h>
#include <unistd.h>

/* Room for one descriptor. */
union control {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(int))];
};

bool yk_packet_send(int socket, const void *data, size_t size, int descriptor, int flags)
{
    struct iovec bytes = {(void *)(uintptr_t)data, size};
    struct msghdr packet = {.msg_iov = &bytes, .msg_iovlen = 1};
    union control control = {.bytes = {0}};

    if (descriptor >= 0) {
        control.head = (struct cmsghdr){
            .cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
        memcpy(CMSG_DATA(&control.head), &descriptor, sizeof descriptor);
        packet.msg_control = &control;
        packet.msg_controllen = sizeof control;
    }
    return sendmsg(socket, &packet, flags | MSG_NOSIGNAL) == (ssize_t)size;
}

ssize_t yk_packet_receive(int socket, void *out, size_t capacity, int *descriptor, int flags)
{
    struct iovec bytes = {out, capacity};
    union control control = {.bytes = {0}};
    struct msghdr packet = {.msg_iov = &bytes, .msg_iovlen = 1};
    const struct cmsghdr *head;
    ssize_t size;

    if (descriptor != NULL) {
        *descriptor = -1;
        packet.msg_control = &control;
        packet.msg_controllen = CMSG_LEN(sizeof(int)); /* the space would do for two of them */
    }
    size = recvmsg(socket, &packet, flags | MSG_CMSG_CLOEXEC);
    head = size >= 0 && descriptor != NULL ? CMSG_FIRSTHDR(&packet) : NULL;
    if (head != NULL && head->cmsg_level == SOL_SOCKET && head->cmsg_type == SCM_RIGHTS &&
        head->cmsg_len == CMSG_LEN(sizeof(int))) {
        memcpy(descriptor, CMSG_DATA(head), sizeof *descriptor);
    }
    if (size == 0 && descriptor != NULL && *descriptor >= 0) {
        close(*descriptor); /* of an empty message, which looks like the end of the connection */
        *descriptor = -1;
    }
    return size;
}
