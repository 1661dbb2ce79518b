#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "media/protocol.h"

_Static_assert(sizeof YK_SCREEN_DIRECTORY + YK_ID_MAX + sizeof ".sock" <=
                   sizeof((struct sockaddr_un *)0)->sun_path,
               "the longest id fits into the address of a socket");

/* Room for one descriptor. */
union control {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(int))];
};

void yk_screen_address(struct sockaddr_un *address, const struct yk_id *node)
{
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    snprintf(address->sun_path, sizeof address->sun_path, YK_SCREEN_DIRECTORY "/%s.sock",
             node->text);
}

bool yk_screen_send(int socket, struct yk_slice message, int descriptor)
{
    struct iovec bytes = {(void *)(uintptr_t)message.data, message.size};
    struct msghdr packet = {.msg_iov = &bytes, .msg_iovlen = 1};
    union control control = {.bytes = {0}};

    if (descriptor >= 0) {
        control.head = (struct cmsghdr){
            .cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
        memcpy(CMSG_DATA(&control.head), &descriptor, sizeof descriptor);
        packet.msg_control = &control;
        packet.msg_controllen = sizeof control;
    }
    return sendmsg(socket, &packet, MSG_DONTWAIT | MSG_NOSIGNAL) == (ssize_t)message.size;
}

ssize_t yk_screen_receive(int socket, uint8_t out[YK_SCREEN_MESSAGE_MAX], int *descriptor)
{
    struct iovec bytes = {out, YK_SCREEN_MESSAGE_MAX};
    union control control = {.bytes = {0}};
    struct msghdr packet = {.msg_iov = &bytes, .msg_iovlen = 1};
    const struct cmsghdr *head;
    ssize_t size;

    if (descriptor != NULL) {
        *descriptor = -1;
        packet.msg_control = &control;
        packet.msg_controllen = CMSG_LEN(sizeof(int)); /* the space would do for two of them */
    }
    size = recvmsg(socket, &packet, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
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
