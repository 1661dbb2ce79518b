#include "box/nodes/multicast_trial.h"

#include <openssl/evp.h>
#include <poll.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/interface.h"
#include "box/site.h"
#include "core/wire/fault.h"
#include "media/preview.h"

static bool ask_for_preview(struct yk_preview_answer *answer, struct yk_preview_request request)
{
    static uint8_t packet[YK_PREVIEW_ANSWER_MAX]; /* a process serves one request */
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    ssize_t size = 0;

    if (fd < 0) {
        return false;
    }
    snprintf(address.sun_path, sizeof address.sun_path, "%s", yk_preview_socket_path());
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
        send(fd, packet, yk_preview_request_write(&request, packet), MSG_NOSIGNAL) > 0 &&
        poll(&(struct pollfd){fd, POLLIN, 0}, 1, YK_PREVIEW_ANSWER_TIME / YK_MS) > 0) {
        size = recv(fd, packet, sizeof packet, 0);
    }
    close(fd);
    return size > 0 && yk_preview_answer_read(answer, (struct yk_slice){packet, (size_t)size});
}

static json_t *failure(enum yk_fault fault, json_t *cause)
{
    return json_pack("{s:b, s:s, s:o}", "works", false, "fault", yk_fault_info(fault)->code,
                     "cause", cause);
}

json_t *yk_box_multicast_try(const struct yk_igmp_media *media)
{
    static unsigned char picture[EVP_ENCODE_LENGTH(YK_PREVIEW_ANSWER_MAX)];
    struct yk_preview_answer answer;
    char name[IF_NAMESIZE];

    yk_box_site_interface(name, "");

    const char *interface = strcmp(name, YK_INTERFACE_ANY) != 0 ? name : "";

    switch (ask_for_preview(&answer, yk_preview_of_stream(1, media, interface))
                ? answer.result
                : YK_PREVIEW_FAILED) {
    case YK_PREVIEW_OK:
        EVP_EncodeBlock(picture, answer.jpeg.data, (int)answer.jpeg.size);
        return json_pack("{s:b, s:s}", "works", true, "picture", picture);
    case YK_PREVIEW_NO_SIGNAL:
        return failure(YK_FAULT_NO_STREAM,
                       json_sprintf("nothing arrives from %s; check the address, and the "
                                    "encoder's power and network cable",
                                    media->text));
    case YK_PREVIEW_NO_PICTURE:
        return failure(YK_FAULT_NO_PICTURE, json_string(answer.reason));
    default:
        return json_pack("{s:b, s:n, s:s}", "works", true, "picture", "cause",
                         "The address is valid, but this box could not check the stream. Save it, "
                         "and show it on a screen.");
    }
}
