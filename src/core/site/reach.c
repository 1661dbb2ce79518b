#include "core/site/reach.h"

bool yk_media_is_confined(const struct yk_stream_address *address, struct yk_slice media)
{
    return address->is_usable && yk_media_ttl(media) <= 1;
}

bool yk_reaches(struct yk_place source, uint16_t network)
{
    return source.network == network || !source.is_confined;
}
