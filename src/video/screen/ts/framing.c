#include "screen/ts/framing.h"

#include <assert.h>
#include <bitstream/mpeg/pes.h>
#include <bitstream/mpeg/ts.h>

#define SYNC_RUN 3 /* sync bytes that establish a grid */

static const struct yk_ts_grid formats[] = {{0, YK_TS_SIZE}, {0, 204}, {4, 192}, {0, 208}};
#define FORMATS (sizeof formats / sizeof *formats)

static size_t count_syncs(struct yk_slice datagram, struct yk_ts_grid grid)
{
    size_t count = 0;

    for (size_t at = grid.offset; at < datagram.size && ts_validate(datagram.data + at);
         at += grid.stride) {
        count++;
    }
    return count;
}

static bool covers(struct yk_slice datagram, struct yk_ts_grid grid)
{
    return grid.stride != 0 &&
           grid.offset + count_syncs(datagram, grid) * grid.stride >= datagram.size;
}

struct yk_ts_grid yk_framing_aligned(struct yk_slice datagram)
{
    for (size_t i = 0; i < FORMATS && datagram.size > 0; i++) {
        if (datagram.size % formats[i].stride == 0 && covers(datagram, formats[i])) {
            return formats[i];
        }
    }
    return (struct yk_ts_grid){0};
}

bool yk_framing_continues(const struct yk_framing *framing, struct yk_slice datagram)
{
    return covers(datagram, framing->next);
}

struct yk_ts_grid yk_framing_find(struct yk_slice datagram)
{
    struct yk_ts_grid grid = yk_framing_aligned(datagram);

    if (grid.stride != 0) {
        return grid;
    }
    for (size_t i = 0; i < FORMATS; i++) {
        grid.stride = formats[i].stride;
        for (grid.offset = 0; grid.offset < grid.stride; grid.offset++) {
            if (count_syncs(datagram, grid) >= SYNC_RUN) {
                return grid;
            }
        }
    }
    return count_syncs(datagram, formats[0]) > 0 ? formats[0] : (struct yk_ts_grid){0};
}

static void collect(struct yk_framing *framing, struct yk_slice bytes, struct yk_ts_sink sink)
{
    size_t missing = YK_TS_SIZE - framing->held;
    size_t size = bytes.size < missing ? bytes.size : missing;

    assert(framing->held < YK_TS_SIZE);
    memcpy(framing->packet + framing->held, bytes.data, size);
    framing->held += size;
    if (framing->held == YK_TS_SIZE) {
        framing->held = 0;
        sink.handle(sink.context, (struct yk_slice){framing->packet, YK_TS_SIZE});
    }
}

bool yk_framing_handle(struct yk_framing *framing, struct yk_slice datagram, struct yk_ts_sink sink)
{
    struct yk_ts_grid grid = framing->next;
    size_t at;

    if (!covers(datagram, grid)) {
        framing->held = 0;
        grid = yk_framing_find(datagram);
    } else if (framing->held > 0) {
        collect(framing, datagram, sink);
    }
    framing->next = grid;
    if (grid.stride == 0) {
        return false;
    }
    for (at = grid.offset; at < datagram.size; at += grid.stride) {
        if (ts_validate(datagram.data + at)) {
            collect(framing, (struct yk_slice){datagram.data + at, datagram.size - at}, sink);
        }
    }
    framing->next.offset = at - datagram.size;
    return true;
}

struct yk_slice yk_ts_payload(const uint8_t *packet)
{
    size_t start =
        TS_HEADER_SIZE + (ts_has_adaptation(packet) ? 1u + ts_get_adaptation(packet) : 0);

    if (!ts_has_payload(packet) || start > YK_TS_SIZE) {
        start = YK_TS_SIZE;
    }
    return (struct yk_slice){packet + start, YK_TS_SIZE - start};
}

struct yk_slice yk_ts_content(const uint8_t *packet)
{
    struct yk_slice payload = yk_ts_payload(packet);
    size_t header = 0;

    if (ts_get_unitstart(packet) && payload.size >= PES_HEADER_SIZE_NOPTS) {
        header = PES_HEADER_SIZE_NOPTS + pes_get_headerlength(payload.data);
        header = header < payload.size ? header : payload.size;
    }
    return (struct yk_slice){payload.data + header, payload.size - header};
}

bool yk_ts_has_flags(const uint8_t *packet)
{
    return ts_has_adaptation(packet) && ts_get_adaptation(packet) > 0;
}

uint64_t yk_ts_hash(struct yk_slice bytes)
{
    uint64_t hash = bytes.size, word;
    size_t at = 0;

    for (; at + sizeof word <= bytes.size; at += sizeof word) {
        memcpy(&word, bytes.data + at, sizeof word);
        hash = (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
        hash ^= hash >> 32;
    }
    word = 0;
    memcpy(&word, bytes.data + at, bytes.size - at);
    return hash ^ word;
}
