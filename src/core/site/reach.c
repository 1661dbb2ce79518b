#include "core/site/reach.h"

#include "core/wire/stream_address.h"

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
