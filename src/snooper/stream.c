#include "snooper/stream.h"

/* ---- the group */

enum yk_stream_media yk_stream_target_read(struct yk_stream_address *target, struct yk_slice media,
                                           const uint8_t control[4])
{
    enum yk_media_form form = yk_stream_address_read(target, media, control);

    if (form == YK_MEDIA_NO_OBJECT || form == YK_MEDIA_NO_GROUP) {
        return YK_STREAM_NO_GROUP;
    }
    return target->is_usable ? YK_STREAM_GROUP : YK_STREAM_UNFIT;
}

/* ---- counting */

enum yk_meter_change yk_meter_count(struct yk_meter *meter, uint64_t packets, uint64_t bytes,
                                    yk_time now, yk_time *gap)
{
    yk_time former = meter->last;

    *gap = 0;
    if (packets == 0) {
        return YK_METER_SAME;
    }
    meter->packets += packets;
    meter->bytes += bytes;
    meter->window_packets += packets;
    meter->window_bytes += bytes;
    meter->last = now;
    if (former == 0) {
        return YK_METER_STARTED;
    }
    if (now - former <= YK_STREAM_GAP) {
        return YK_METER_SAME;
    }
    *gap = now - former;
    meter->gaps += meter->silent ? 0 : 1; /* yk_meter_pass was not called during this gap */
    meter->longest = *gap > meter->longest ? *gap : meter->longest;
    meter->silent = false;
    return YK_METER_RESUMED;
}

enum yk_meter_change yk_meter_pass(struct yk_meter *meter, yk_time now)
{
    if (yk_meter_deadline(meter) > now) {
        return YK_METER_SAME;
    }
    meter->silent = true;
    meter->gaps++;
    return YK_METER_SILENT;
}

yk_time yk_meter_deadline(const struct yk_meter *meter)
{
    return meter->last == 0 || meter->silent ? YK_TIME_NEVER : meter->last + YK_STREAM_GAP + 1;
}

struct yk_meter_rates yk_meter_next_rates(struct yk_meter *meter, yk_time now)
{
    uint64_t ms = (now - meter->window_since) / YK_MS;
    struct yk_meter_rates rates = {0, 0};

    if (ms > 0) {
        rates.packets = meter->window_packets * 1000 / ms;
        rates.bits = meter->window_bytes * 8 * 1000 / ms;
    }
    meter->window_since = now;
    meter->window_packets = meter->window_bytes = 0;
    return rates;
}

yk_time yk_meter_longest(const struct yk_meter *meter, yk_time now)
{
    yk_time running = meter->silent ? now - meter->last : 0;

    return running > meter->longest ? running : meter->longest;
}
