#include "screen/ts/keyframe.h"

#include <bitstream/itu/h265.h>
#include <bitstream/mpeg/h264.h>
#include <bitstream/mpeg/mp2v.h>
#include <bitstream/mpeg/ts.h>

#include "screen/ts/framing.h"

/* Parameter sets belong to the next picture, so an earlier one without them no longer counts. */
static void see_parameters(struct yk_keyframe_scan *scan)
{
    if (scan->entry == YK_ENTRY_NONE) {
        *scan = (struct yk_keyframe_scan){.is_reopened = true};
    }
    scan->has_parameters = true;
}

static void see_picture(struct yk_keyframe_scan *scan, bool is_intra)
{
    enum yk_keyframe_entry entry = YK_ENTRY_NONE;

    if (scan->has_parameters) {
        entry = is_intra || scan->is_marked ? YK_ENTRY_KEYFRAME : YK_ENTRY_POSSIBLE;
    }
    scan->entry = entry > scan->entry ? entry : scan->entry;
}

/* The slice header starts with two Exp-Golomb codes: first macroblock 0, slice type 2 or 7. */
static bool is_h264_intra_slice(uint8_t header)
{
    return header >> 4 == 0xb || header == 0x88;
}

static void see_h264(struct yk_keyframe_scan *scan, const uint8_t unit[3])
{
    uint8_t type = h264nalst_get_type(unit[0]);

    if (type == H264NAL_TYPE_SPS) {
        see_parameters(scan);
    }
    scan->is_marked |= type == H264NAL_TYPE_SEI && unit[1] == H264SEI_RECOVERY_POINT;
    if (type >= H264NAL_TYPE_NONIDR && type <= H264NAL_TYPE_IDR) {
        see_picture(scan, type == H264NAL_TYPE_IDR || is_h264_intra_slice(unit[1]));
    }
}

static void see_hevc(struct yk_keyframe_scan *scan, const uint8_t unit[3])
{
    uint8_t type = h265nalst_get_type(unit[0]);

    if (type == H265NAL_TYPE_SPS) {
        see_parameters(scan);
    }
    scan->is_marked |= type == H265NAL_TYPE_PREF_SEI && unit[2] == H264SEI_RECOVERY_POINT;
    if (type < H265NAL_TYPE_VPS) {
        see_picture(scan, type >= H265NAL_TYPE_BLA_W_LP && type <= H265NAL_TYPE_CRA);
    }
}

static void see_mpeg2(struct yk_keyframe_scan *scan, const uint8_t unit[3])
{
    if (unit[0] == MP2VSEQ_START_CODE) {
        see_parameters(scan);
    }
    if (unit[0] == MP2VPIC_START_CODE) {
        see_picture(scan, (unit[2] >> 3 & 7) == MP2VPIC_TYPE_I);
    }
}

void yk_keyframe_scan(struct yk_keyframe_scan *scan, enum yk_codec codec, const uint8_t *packet)
{
    /* Each gets the three bytes after a start code. */
    static void (*const readers[YK_CODEC_END])(struct yk_keyframe_scan *, const uint8_t[3]) = {
        [YK_CODEC_MPEG2] = see_mpeg2, [YK_CODEC_H264] = see_h264, [YK_CODEC_HEVC] = see_hevc};
    struct yk_slice content = yk_ts_content(packet);
    uint64_t window = ~scan->window;

    scan->is_marked |= yk_ts_has_flags(packet) && tsaf_has_randomaccess(packet);
    if (readers[codec] == NULL) {
        scan->has_parameters = true;
        see_picture(scan, false);
        return;
    }
    for (size_t i = 0; i < content.size; i++) {
        window = window << 8 | content.data[i];
        if ((window >> 24 & 0xffffff) == 1) {
            readers[codec](scan, (uint8_t[]){(uint8_t)(window >> 16), (uint8_t)(window >> 8),
                                             (uint8_t)window});
        }
    }
    scan->window = ~window;
}
