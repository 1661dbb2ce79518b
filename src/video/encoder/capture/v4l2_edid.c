#include "encoder/capture/v4l2_edid.h"

#include <errno.h>
#include <libavutil/error.h>
#include <libavutil/intreadwrite.h>
#include <linux/v4l2-dv-timings.h>
#include <string.h>

#define BLOCK_SIZE 128
#define DESCRIPTOR_SIZE 18
#define WIDTH_MM 800
#define HEIGHT_MM 450

/* clang-format off */
static const uint8_t base_start[] = {
    0x00, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x00,
    0x31, 0xd8, 0x79, 0x6b, 0, 0, 0, 0,             /* vendor LNX, product, no serial number */
    0, 2024 - 1990, 1, 3,                           /* week, year, EDID 1.3 */
    0x80, WIDTH_MM / 10, HEIGHT_MM / 10, 120, 0x0e, /* digital, size, gamma 2.2, sRGB */
    0xee, 0x91, 0xa3, 0x54, 0x4c, 0x99, 0x26, 0x0f, 0x50, 0x54, /* sRGB primaries */
    0x21, 0x08, 0x00,                               /* 640x480, 800x600 and 1024x768 at 60 Hz */
    1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, /* no standard timings */
};

static const uint8_t base_end[] = {
    /* range limits: 23-61 Hz, 26-49 kHz, 80 MHz */
    0, 0, 0, 0xfd, 0, 23, 61, 26, 49, 8, 0, '\n', ' ', ' ', ' ', ' ', ' ', ' ',
    0, 0, 0, 0xfc, 0, 'y', 'o', 'k', 'e', '\n', ' ', ' ', ' ', ' ', ' ', ' ', ' ', ' ',
    1, /* extension blocks */
};
/* clang-format on */

_Static_assert(sizeof base_start + DESCRIPTOR_SIZE + DESCRIPTOR_SIZE + sizeof base_end ==
                   BLOCK_SIZE - 1,
               "two timings and the checksum complete the base block");

/* Writes two 12-bit values: both low bytes, then both high nibbles. */
static void write_pair(uint8_t *out, unsigned first, unsigned second)
{
    out[0] = (uint8_t)first;
    out[1] = (uint8_t)second;
    out[2] = (uint8_t)((first >> 8) << 4 | second >> 8);
}

static uint8_t *write_timing(uint8_t *out, const struct v4l2_bt_timings *mode)
{
    AV_WL16(out, mode->pixelclock / 10000);
    write_pair(out + 2, mode->width, V4L2_DV_BT_BLANKING_WIDTH(mode));
    write_pair(out + 5, mode->height, V4L2_DV_BT_BLANKING_HEIGHT(mode));
    out[8] = (uint8_t)mode->hfrontporch;
    out[9] = (uint8_t)mode->hsync;
    out[10] = (uint8_t)(mode->vfrontporch << 4 | mode->vsync);
    write_pair(out + 12, WIDTH_MM, HEIGHT_MM);
    out[17] = 0x1e; /* progressive, positive sync pulses */
    return out + DESCRIPTOR_SIZE;
}

static void write_checksum(uint8_t *block)
{
    for (size_t i = 0; i < BLOCK_SIZE - 1; i++) {
        block[BLOCK_SIZE - 1] -= block[i];
    }
}

/* `edid` is zeroed. */
static void write_edid(uint8_t *edid, const struct v4l2_bt_timings *preferred,
                       const struct v4l2_bt_timings *other)
{
    /* clang-format off */
    const uint8_t extension[] = {
        0x02, 3, 28, 0xc1,      /* CTA-861, size, underscan, audio, one native mode */
        0x46, preferred->cea861_vic, other->cea861_vic, 19, 32, 33, 1, /* video codes */
        0x23, 0x09, 0x04, 0x01, /* PCM: stereo, 48 kHz, 16 bits */
        0x83, 0x01, 0, 0,       /* left and right speakers */
        0x65, 0x03, 0x0c, 0x00, 0x10, 0x00, /* HDMI, physical address 1.0.0.0 */
        0xe2, 0x00, 0x4a,       /* selectable RGB range, no overscan */
    };
    /* clang-format on */
    uint8_t *out = mempcpy(edid, base_start, sizeof base_start);

    out = write_timing(out, preferred);
    out = write_timing(out, other);
    memcpy(out, base_end, sizeof base_end);
    write_checksum(edid);
    memcpy(edid + BLOCK_SIZE, extension, sizeof extension);
    write_checksum(edid + BLOCK_SIZE);
}

/* The kernel's macros omit the fields that are zero. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"
static const struct v4l2_dv_timings modes[] = {V4L2_DV_BT_CEA_1280X720P60,
                                               V4L2_DV_BT_CEA_1920X1080P30};
#pragma GCC diagnostic pop

int yk_v4l2_provide_edid(const struct yk_v4l2 *device, const struct yk_encoder_settings *wanted)
{
    bool prefers_1080p =
        wanted->height > 720 && (!wanted->has_frame_rate || wanted->frame_rate <= 30);
    uint8_t bytes[2 * BLOCK_SIZE] = {0};
    struct v4l2_edid edid = {.pad = device->input}; /* asks for the number of blocks */
    int error = yk_v4l2_ioctl(device, VIDIOC_G_EDID, &edid);

    if (edid.blocks > 0 || (error < 0 && error != AVERROR(ENODATA))) {
        return 0;
    }
    write_edid(bytes, &modes[prefers_1080p].bt, &modes[!prefers_1080p].bt);
    edid = (struct v4l2_edid){.pad = device->input, .blocks = 2, .edid = bytes};
    return yk_v4l2_ioctl(device, VIDIOC_S_EDID, &edid);
}
