#include "core/site/reach.h"

#include "core/wire/json.h"
#include "core/wire/stream_address.h"

uint8_t yk_media_ttl(struct yk_slice media)
{
    struct yk_json json;
    uint64_t ttl;

    if (yk_json_index_object(&json, media, YK_DEPTH_MAX).size == 0 ||
        !yk_json_get_uint(&json, yk_json_member(&json, 0, "ttl"), &ttl) || ttl > UINT8_MAX) {
        return 0;
    }
    return (uint8_t)ttl;
}

bool yk_media_is_confined(struct yk_slice media)
{
    struct yk_stream_address address;

    yk_stream_address_read(&address, media, NULL);
    return address.is_usable && yk_media_ttl(media) <= 1;
}

bool yk_reaches(struct yk_place source, uint16_t network)
{
    return source.network == network || !source.is_confined;
}
