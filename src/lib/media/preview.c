#include "media/preview.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdlib.h>

#include "media/protocol.h"

#define VERSION 1

/* Both ends run on one host, so numbers are in its byte order. */
struct head {
    uint8_t version;
    uint8_t type; /* the kind or the result */
    uint16_t unused;
    uint32_t id;
};

/* The key of an encrypted stream follows it. */
struct request_packet {
    struct head head;
    struct in_addr address, sender;
    uint16_t port, program;
    char interface[IF_NAMESIZE];
};

_Static_assert(sizeof(struct request_packet) == 36, "a request has no padding");

const char *yk_preview_socket_path(void)
{
    const char *path = getenv(YK_PREVIEW_SOCKET_VARIABLE);

    return path != NULL && path[0] != '\0' ? path : YK_PREVIEW_SOCKET;
}

const char *yk_preview_result_name(enum yk_preview_result result)
{
    static const char *const names[YK_PREVIEW_RESULT_END] = {
        [YK_PREVIEW_OK] = "ok",
        [YK_PREVIEW_BUSY] = "busy",
        [YK_PREVIEW_NO_SIGNAL] = "no-signal",
        [YK_PREVIEW_NO_PICTURE] = "no-picture",
        [YK_PREVIEW_TOO_LARGE] = "too-large",
        [YK_PREVIEW_FAILED] = "failed",
        [YK_PREVIEW_BAD_REQUEST] = "bad-request",
    };

    assert(result < YK_PREVIEW_RESULT_END);
    return names[result];
}

struct yk_preview_request yk_preview_of_stream(uint32_t id, const struct yk_igmp_media *media,
                                               const char *interface)
{
    struct yk_preview_request request = {.id = id,
                                         .kind = YK_PREVIEW_STREAM,
                                         .address = media->group,
                                         .port = media->port,
                                         .sender = media->sender,
                                         .program = media->program,
                                         .key = media->key};

    memcpy(request.interface, interface, strnlen(interface, sizeof request.interface - 1));
    return request;
}

bool yk_preview_of_appliance(struct yk_preview_request *request, uint32_t id, const char *device,
                             uint16_t port)
{
    char host[INET_ADDRSTRLEN] = "";
    size_t size = strcspn(device, ":");

    *request = (struct yk_preview_request){.id = id, .kind = YK_PREVIEW_PULL, .port = port};
    memcpy(host, device, size < sizeof host ? size : 0);
    return port != 0 && yk_igmp_sender_parse(&request->address, host);
}

size_t yk_preview_request_write(const struct yk_preview_request *request,
                                uint8_t out[YK_PREVIEW_REQUEST_MAX])
{
    struct request_packet packet = {
        .head = {.version = VERSION, .type = (uint8_t)request->kind, .id = request->id},
        .address = request->address,
        .sender = request->sender,
        .port = request->port,
        .program = request->program};

    memcpy(packet.interface, request->interface, sizeof packet.interface);
    memcpy(out, &packet, sizeof packet);
    memcpy(out + sizeof packet, request->key.bytes, sizeof request->key.bytes);
    return sizeof packet + (request->key.is_set ? sizeof request->key.bytes : 0);
}

bool yk_preview_request_read(struct yk_preview_request *request, struct yk_slice packet)
{
    struct request_packet read;
    bool has_key = packet.size == sizeof read + sizeof request->key.bytes;

    if (packet.size != sizeof read && !has_key) {
        return false;
    }
    memcpy(&read, packet.data, sizeof read);
    *request = (struct yk_preview_request){.id = read.head.id,
                                           .kind = read.head.type,
                                           .address = read.address,
                                           .port = read.port,
                                           .sender = read.sender,
                                           .program = read.program,
                                           .key.is_set = has_key};
    memcpy(request->key.bytes, packet.data + sizeof read, packet.size - sizeof read);
    memcpy(request->interface, read.interface, sizeof read.interface);
    return read.head.version == VERSION &&
           (read.head.type == YK_PREVIEW_STREAM || read.head.type == YK_PREVIEW_PULL) &&
           memchr(read.interface, '\0', sizeof read.interface) != NULL;
}

size_t yk_preview_answer_write(const struct yk_preview_answer *answer,
                               uint8_t out[YK_PREVIEW_ANSWER_MAX])
{
    struct head head = {.version = VERSION, .type = (uint8_t)answer->result, .id = answer->id};
    struct yk_slice body =
        answer->result == YK_PREVIEW_OK ? answer->jpeg : yk_slice_of(answer->reason);

    assert(body.size > 0 && body.size <= YK_PREVIEW_JPEG_MAX);
    memcpy(out, &head, sizeof head);
    memcpy(out + sizeof head, body.data, body.size);
    return sizeof head + body.size;
}

bool yk_preview_answer_read(struct yk_preview_answer *answer, struct yk_slice packet)
{
    char reason[YK_PREVIEW_REASON_MAX] = "";
    struct yk_slice body;
    struct head head;

    if (packet.size <= sizeof head) {
        return false;
    }
    memcpy(&head, packet.data, sizeof head);
    body = (struct yk_slice){packet.data + sizeof head, packet.size - sizeof head};
    if (head.version != VERSION || head.type >= YK_PREVIEW_RESULT_END) {
        return false;
    }
    *answer = (struct yk_preview_answer){.id = head.id, .result = head.type};
    if (answer->result == YK_PREVIEW_OK) {
        answer->jpeg = body;
        return body.size <= YK_PREVIEW_JPEG_MAX;
    }
    memcpy(reason, body.data, body.size < sizeof reason ? body.size : sizeof reason - 1);
    yk_screen_fact_set(answer->reason, sizeof answer->reason, reason);
    return true;
}
