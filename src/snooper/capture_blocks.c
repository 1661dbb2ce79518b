/* The format: https://www.ietf.org/archive/id/draft-ietf-opsawg-pcapng-01.html */
#include "snooper/capture_blocks.h"

#include <stdlib.h>
#include <string.h>

#define BYTE_ORDER_MAGIC 0x1a2b3c4d
/* Bytes of a block besides its body: its type, and its length twice. */
#define AROUND 12
/* The most bytes of a body that are read: an IP packet with its headers. */
#define BODY_MAX (68 * 1024)
#define INTERFACES_MAX 256

enum { SECTION = 0x0a0d0d0a, INTERFACE = 1, OLD_PACKET = 2, SIMPLE_PACKET = 3, PACKET = 6 };
enum { OPTION_END = 0, OPTION_RESOLUTION = 9, OPTION_OFFSET = 14 };

struct interface {
    int link;
    uint64_t ticks; /* ticks per second */
    int64_t offset; /* seconds to add to the timestamps */
};

struct yk_blocks {
    FILE *file;
    bool is_swapped; /* the section has the other byte order */
    size_t interface_count;
    struct interface interfaces[INTERFACES_MAX];
    size_t size; /* bytes of the body that are read */
    uint8_t body[BODY_MAX];
};

struct yk_blocks *yk_blocks_open(FILE *file)
{
    struct yk_blocks *blocks = calloc(1, sizeof *blocks);

    if (blocks != NULL) {
        blocks->file = file;
    }
    return blocks;
}

void yk_blocks_close(struct yk_blocks *blocks)
{
    free(blocks);
}

static uint32_t get32(const struct yk_blocks *blocks, const uint8_t *at)
{
    uint32_t value;

    memcpy(&value, at, sizeof value);
    return blocks->is_swapped ? __builtin_bswap32(value) : value;
}

static uint16_t get16(const struct yk_blocks *blocks, const uint8_t *at)
{
    uint16_t value;

    memcpy(&value, at, sizeof value);
    return blocks->is_swapped ? __builtin_bswap16(value) : value;
}

/* Reads a 64-bit time: the high 32 bits are first. */
static uint64_t get_halves(const struct yk_blocks *blocks, const uint8_t *at)
{
    return (uint64_t)get32(blocks, at) << 32 | get32(blocks, at + 4);
}

static bool skip(FILE *file, size_t size)
{
    char bytes[4096];

    while (size > 0) {
        size_t part = size < sizeof bytes ? size : sizeof bytes;

        if (fread(bytes, 1, part, file) != part) {
            return false;
        }
        size -= part;
    }
    return true;
}

/* Returns the ticks per second, a power of 2 or 10. Finer resolutions than we can compute are
 * limited. */
static uint64_t ticks_of(uint8_t resolution)
{
    uint64_t ticks = 1;

    if ((resolution & 0x80) != 0) {
        return UINT64_C(1) << ((resolution & 0x7f) < 63 ? resolution & 0x7f : 63);
    }
    for (int i = 0; i < resolution && i < 18; i++) {
        ticks *= 10;
    }
    return ticks;
}

static void handle_interface(struct yk_blocks *blocks)
{
    struct interface *interface = &blocks->interfaces[blocks->interface_count];
    size_t at = 8; /* link type, reserved, snap length */

    *interface = (struct interface){.link = get16(blocks, blocks->body), .ticks = 1000000};
    while (at + 4 <= blocks->size) {
        unsigned option = get16(blocks, blocks->body + at);
        size_t size = get16(blocks, blocks->body + at + 2);
        const uint8_t *value = blocks->body + at + 4;

        if (option == OPTION_END || size > blocks->size - at - 4) {
            break;
        }
        if (option == OPTION_RESOLUTION && size == 1) {
            interface->ticks = ticks_of(*value);
        } else if (option == OPTION_OFFSET && size == 8) {
            memcpy(&interface->offset, value, size);
            if (blocks->is_swapped) {
                interface->offset = (int64_t)__builtin_bswap64((uint64_t)interface->offset);
            }
        }
        at += 4 + (size + 3) / 4 * 4;
    }
    blocks->interface_count++;
}

/* Returns false when the block is too short or belongs to an interface that the file has not
 * described. */
static bool handle_packet(const struct yk_blocks *blocks, uint32_t type,
                          struct yk_block_packet *packet)
{
    const uint8_t *body = blocks->body;
    size_t header = type == SIMPLE_PACKET ? 4 : 20, number = 0, size;
    const struct interface *interface;
    uint64_t time = 0;

    if (blocks->size < header) {
        return false;
    }
    size = get32(blocks, body); /* a simple packet has only its length on the wire */
    if (type != SIMPLE_PACKET) {
        number = type == PACKET ? get32(blocks, body) : get16(blocks, body);
        time = get_halves(blocks, body + 4);
        size = get32(blocks, body + 12);
    }
    if (number >= blocks->interface_count) {
        return false;
    }
    interface = &blocks->interfaces[number];
    packet->link = interface->link;
    packet->bytes = (struct yk_slice){body + header,
                                      size < blocks->size - header ? size : blocks->size - header};
    packet->seconds = (int64_t)(time / interface->ticks);
    if (__builtin_add_overflow(packet->seconds, interface->offset, &packet->seconds)) {
        packet->seconds = 0;
    }
    packet->ns =
        (int64_t)((double)(time % interface->ticks) / (double)interface->ticks * 1e9 + 0.5);
    return true;
}

/* Reads the body of a block. Returns false when the file ends in it or its length is invalid. */
static bool read_body(struct yk_blocks *blocks, uint32_t type, const uint8_t length_bytes[4])
{
    uint8_t again[4];
    size_t had = 0;
    uint32_t length;

    if (type == SECTION) { /* its first bytes show its byte order */
        had = 4;
        if (fread(blocks->body, 1, had, blocks->file) != had) {
            return false;
        }
        blocks->is_swapped = false;
        blocks->is_swapped = get32(blocks, blocks->body) != BYTE_ORDER_MAGIC;
        blocks->interface_count = 0;
        if (get32(blocks, blocks->body) != BYTE_ORDER_MAGIC) {
            return false;
        }
    }
    length = get32(blocks, length_bytes);
    if (length < AROUND + had || length % 4 != 0) {
        return false;
    }
    blocks->size = length - AROUND < BODY_MAX ? length - AROUND : BODY_MAX;
    return fread(blocks->body + had, 1, blocks->size - had, blocks->file) == blocks->size - had &&
           skip(blocks->file, length - AROUND - blocks->size) &&
           fread(again, 1, sizeof again, blocks->file) == sizeof again &&
           get32(blocks, again) == length;
}

bool yk_blocks_next(struct yk_blocks *blocks, struct yk_block_packet *packet, const char **error)
{
    uint8_t start[8];
    size_t got;

    *error = NULL;
    while ((got = fread(start, 1, sizeof start, blocks->file)) == sizeof start) {
        uint32_t type = get32(blocks, start);

        if (!read_body(blocks, type, start + 4)) {
            *error = feof(blocks->file) ? "truncated block" : "invalid block length";
            return false;
        }
        if (type == INTERFACE && blocks->size >= 8 && blocks->interface_count < INTERFACES_MAX) {
            handle_interface(blocks);
        } else if (type == PACKET || type == OLD_PACKET || type == SIMPLE_PACKET) {
            if (!handle_packet(blocks, type, packet)) {
                *error = "a packet refers to an undefined interface";
                return false;
            }
            return true;
        }
    }
    *error = ferror(blocks->file) ? "read error" : got > 0 ? "truncated block" : NULL;
    return false;
}
