#include "encoder/dvb_segments.h"

#include <string.h>
#include <sys/param.h>

#define DATA_IDENTIFIER 0x20 /* with one more byte, it precedes the segments in a PES packet */
#define SYNC_BYTE 0x0f
#define HEADER_SIZE 6
#define PAGE_SIZE_MIN 2
#define PAGE_STATE_MASK 0x0c
#define MODE_CHANGE 0x08
#define DISPLAY_SIZE_MIN 5
#define DISPLAY_SIZE_WITH_WINDOW 13
#define HAS_WINDOW 0x08

enum segment_type { PAGE = 0x10, DISPLAY = 0x14, END = 0x80 };

/* One direction of the display, and of the window in it. */
struct extent {
    int size, first, last;
};

static int read16(const uint8_t *at)
{
    return at[0] << 8 | at[1];
}

static uint8_t *write16(uint8_t *at, int value)
{
    value = MIN(value, UINT16_MAX);
    at[0] = (uint8_t)(value >> 8);
    at[1] = (uint8_t)value;
    return at + 2;
}

static uint8_t *write_header(uint8_t *at, enum segment_type type, int page_id, int size)
{
    at[0] = SYNC_BYTE;
    at[1] = (uint8_t)type;
    return write16(write16(at + 2, page_id), size);
}

/* Of the segment at `at`, with its header; 0 if there is no complete one. */
static size_t segment_size(const uint8_t *at, const uint8_t *end)
{
    if (end - at < HEADER_SIZE || at[0] != SYNC_BYTE || read16(at + 4) > end - at - HEADER_SIZE) {
        return 0;
    }
    return HEADER_SIZE + (size_t)read16(at + 4);
}

/* `display` is a segment, or NULL. `axis` is 0 for x and 1 for y. */
static struct extent extent_of(const uint8_t *display, size_t axis)
{
    static const int defaults[] = {720, 576};
    const uint8_t *body;
    int size;

    if (display == NULL || read16(display + 4) < DISPLAY_SIZE_MIN) {
        return (struct extent){defaults[axis], 0, defaults[axis] - 1};
    }
    body = display + HEADER_SIZE;
    size = read16(body + 1 + 2 * axis) + 1;
    if ((body[0] & HAS_WINDOW) == 0 || read16(display + 4) < DISPLAY_SIZE_WITH_WINDOW) {
        return (struct extent){size, 0, size - 1};
    }
    return (struct extent){size, read16(body + 5 + 4 * axis), read16(body + 7 + 4 * axis)};
}

static struct extent add_bars(struct extent extent, int frame)
{
    int size = (int)MIN((int64_t)extent.size * frame / YK_DVB_UNIT, UINT16_MAX);
    int bar = (size - extent.size) / 2;

    return (struct extent){size, extent.first + bar, extent.last + bar};
}

/* A decoder stretches the display over the frame, so the picture becomes a window in a larger one. */
static uint8_t *write_display(uint8_t *at, const uint8_t *first_segment, struct yk_dvb_frame frame)
{
    const uint8_t *display = first_segment[1] == DISPLAY ? first_segment : NULL;
    struct extent x = add_bars(extent_of(display, 0), frame.width);
    struct extent y = add_bars(extent_of(display, 1), frame.height);
    const int fields[] = {x.size - 1, y.size - 1, x.first, x.last, y.first, y.last};

    at = write_header(at, DISPLAY, read16(first_segment + 2), DISPLAY_SIZE_WITH_WINDOW);
    *at++ = HAS_WINDOW | 0x07;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        at = write16(at, fields[i]);
    }
    return at;
}

static void rewrite_page(uint8_t *segment, struct yk_dvb_page *page, int late_s)
{
    uint8_t *body = segment + HEADER_SIZE;

    *page = (struct yk_dvb_page){.id = (uint16_t)read16(segment + 2),
                                 .version = (page->version + 1) & 0x0f,
                                 .timeout_s = body[0],
                                 .is_shown = read16(segment + 4) > PAGE_SIZE_MIN,
                                 .is_complete = (body[1] & PAGE_STATE_MASK) != 0};
    body[0] = (uint8_t)(body[0] - MIN(late_s, body[0]));
    body[1] = (uint8_t)(page->version << 4 | (body[1] & 0x0f));
}

size_t yk_dvb_rewrite(uint8_t *out, const uint8_t *in, size_t size, struct yk_dvb_page *page,
                      struct yk_dvb_frame frame, int late_s)
{
    const uint8_t *end = in + size;
    bool has_bars = frame.width > YK_DVB_UNIT || frame.height > YK_DVB_UNIT;
    uint8_t *at = out;

    in += size >= 2 && in[0] == DATA_IDENTIFIER ? 2 : 0;
    page->is_complete = false;
    if (has_bars && segment_size(in, end) > 0 && (in[1] == DISPLAY || in[1] == PAGE)) {
        at = write_display(at, in, frame);
    }
    for (; (size = segment_size(in, end)) > 0; in += size) {
        if (has_bars && in[1] == DISPLAY) {
            continue;
        }
        memcpy(at, in, size);
        if (in[1] == PAGE && size >= HEADER_SIZE + PAGE_SIZE_MIN) {
            rewrite_page(at, page, late_s);
        }
        at += size;
    }
    return (size_t)(at - out);
}

size_t yk_dvb_write_empty(uint8_t *out, struct yk_dvb_page *page)
{
    uint8_t *at = write_header(out, PAGE, page->id, PAGE_SIZE_MIN);

    *at++ = 1; /* timeout */
    *at++ = MODE_CHANGE | 0x03;
    rewrite_page(out, page, 0);
    return (size_t)(write_header(at, END, page->id, 0) - out);
}
