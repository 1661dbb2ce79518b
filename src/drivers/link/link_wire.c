#include "drivers/link/link_wire.h"

#include <string.h>

#define MAGIC_SIZE 4

static const uint8_t magic[MAGIC_SIZE] = {'Y', 'U', 'L', '1'};

static struct yk_slice field_text(const char *field, size_t size)
{
    return (struct yk_slice){(const uint8_t *)field, strnlen(field, size)};
}

bool yk_link_request_is_valid(const struct yk_link_request *request)
{
    char busid[YK_USBIP_BUSID_MAX + 1];
    struct yk_id id;

    return yk_id_parse(&id, field_text(request->port, sizeof request->port)) &&
           yk_id_parse(&id, field_text(request->source, sizeof request->source)) &&
           (strncmp(request->busid, YK_LINK_INPUT, sizeof request->busid) == 0 ||
            yk_usbip_busid_parse(busid, field_text(request->busid, sizeof request->busid)));
}

bool yk_link_reply_is_valid(const struct yk_link_reply *reply)
{
    if (reply->answer != YK_LINK_GRANTED) {
        return (unsigned)reply->answer < YK_LINK_ANSWERS && reply->speed == 0 && reply->devid == 0;
    }
    return reply->speed == YK_LINK_LOW || reply->speed == YK_LINK_FULL ||
           reply->speed == YK_LINK_HIGH || reply->speed == YK_LINK_SUPER;
}

static uint8_t *write_field(uint8_t *out, const char *field, size_t size)
{
    memset(out, 0, size);
    memcpy(out, field, strnlen(field, size));
    return out + size;
}

void yk_link_request_write(uint8_t out[YK_LINK_REQUEST_SIZE], const struct yk_link_request *request)
{
    uint8_t *at = mempcpy(out, magic, MAGIC_SIZE);

    at = write_field(at, request->port, sizeof request->port);
    at = write_field(at, request->source, sizeof request->source);
    write_field(at, request->busid, sizeof request->busid);
}

void yk_link_reply_write(uint8_t out[YK_LINK_REPLY_SIZE], const struct yk_link_reply *reply)
{
    uint8_t *at = mempcpy(out, magic, MAGIC_SIZE);

    *at++ = (uint8_t)reply->answer;
    *at++ = (uint8_t)reply->speed;
    for (int shift = 24; shift >= 0; shift -= 8) {
        *at++ = (uint8_t)(reply->devid >> shift);
    }
}

bool yk_link_request_parse(struct yk_link_request *request, struct yk_slice bytes)
{
    uint8_t again[YK_LINK_REQUEST_SIZE];

    if (bytes.size != sizeof again) {
        return false;
    }
    memcpy(request->port, bytes.data + MAGIC_SIZE, sizeof request->port);
    memcpy(request->source, bytes.data + MAGIC_SIZE + sizeof request->port, sizeof request->source);
    memcpy(request->busid, bytes.data + bytes.size - sizeof request->busid, sizeof request->busid);
    yk_link_request_write(again, request);
    return yk_link_request_is_valid(request) && memcmp(again, bytes.data, sizeof again) == 0;
}

bool yk_link_reply_parse(struct yk_link_reply *reply, struct yk_slice bytes)
{
    if (bytes.size != YK_LINK_REPLY_SIZE || memcmp(bytes.data, magic, MAGIC_SIZE) != 0) {
        return false;
    }
    *reply = (struct yk_link_reply){.answer = bytes.data[MAGIC_SIZE],
                                    .speed = bytes.data[MAGIC_SIZE + 1]};
    for (size_t i = MAGIC_SIZE + 2; i < bytes.size; i++) {
        reply->devid = reply->devid << 8 | bytes.data[i];
    }
    return yk_link_reply_is_valid(reply);
}
