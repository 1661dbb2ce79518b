#include "screen/ts/track.h"

#include <bitstream/mpeg/psi.h>

#include "media/language.h"

#define BLU_RAY "HDMV"

/* ISO 13818-1, ETSI EN 300 468 and ATSC A/52. */
enum tag {
    TAG_REGISTRATION = 0x05,
    TAG_LANGUAGE = 0x0a,
    TAG_TELETEXT = 0x56,
    TAG_AC3 = 0x6a,
    TAG_EAC3 = 0x7a,
    TAG_DTS = 0x7b,
    TAG_EXTENSION = 0x7f,
    TAG_ATSC_AC3 = 0x81,
};
enum extension { EXTENSION_SUPPLEMENTARY_AUDIO = 0x06, EXTENSION_OPUS = 0x80 };

static enum yk_codec codec_of(const uint8_t *descriptor)
{
    switch (desc_get_tag(descriptor)) {
    case TAG_REGISTRATION:
        return desc05_validate(descriptor) ? yk_codec_of_registration(descriptor + DESC_HEADER_SIZE)
                                           : YK_CODEC_NONE;
    case TAG_AC3:
        return YK_CODEC_AC3;
    case TAG_EAC3:
        return YK_CODEC_EAC3;
    case TAG_DTS:
        return YK_CODEC_DTS;
    case TAG_TELETEXT:
    case YK_TAG_SUBTITLING:
        return YK_CODEC_SUBTITLES;
    default:
        return YK_CODEC_NONE;
    }
}

static bool marks_secondary(uint8_t tag, const uint8_t *body, size_t size)
{
    switch (tag) {
    case TAG_LANGUAGE:
        return size >= DESC0A_LANGUAGE_SIZE &&
               (desc0an_get_audiotype(body) == DESC0A_TYPE_HEARING_IMP ||
                desc0an_get_audiotype(body) == DESC0A_TYPE_VISUAL_IMP);
    case TAG_AC3:
    case TAG_EAC3: /* the service type in the optional component type */
        return size >= 2 && (body[0] & 0x80) != 0 && (body[1] >> 3 & 7) != 0;
    case TAG_ATSC_AC3: /* bsmod */
        return size >= 3 && body[2] >> 5 != 0;
    case TAG_EXTENSION: /* the editorial classification */
        return size >= 2 && body[0] == EXTENSION_SUPPLEMENTARY_AUDIO && (body[1] >> 2 & 0x1f) != 0;
    default:
        return false;
    }
}

static void read_descriptor(struct yk_track *track, const uint8_t *descriptor)
{
    const uint8_t tag = desc_get_tag(descriptor), *body = descriptor + DESC_HEADER_SIZE;
    const size_t size = desc_get_length(descriptor), room = YK_TRACK_SETUP_MAX - DESC_HEADER_SIZE;

    if (track->codec == YK_CODEC_NONE) {
        track->codec = codec_of(descriptor);
    }
    track->is_secondary |= marks_secondary(tag, body, size);
    for (size_t i = 0; tag == TAG_LANGUAGE && i < 3 && i < size; i++) {
        track->language[i] = (char)(body[i] | 0x20); /* lower case */
    }
    if (tag == TAG_TELETEXT || tag == YK_TAG_SUBTITLING ||
        (tag == TAG_EXTENSION && size > 0 && body[0] == EXTENSION_OPUS)) {
        desc_set_tag(track->setup, tag);
        desc_set_length(track->setup, (uint8_t)(size < room ? size : room));
        memcpy(track->setup + DESC_HEADER_SIZE, body, desc_get_length(track->setup));
    }
}

static bool is_blu_ray(uint8_t *pmt)
{
    const uint8_t *descriptor;

    for (uint16_t i = 0; (descriptor = descs_get_desc(pmt_get_descs(pmt), i)) != NULL; i++) {
        if (desc_get_tag(descriptor) == TAG_REGISTRATION && desc05_validate(descriptor) &&
            memcmp(descriptor + DESC_HEADER_SIZE, BLU_RAY, 4) == 0) {
            return true;
        }
    }
    return false;
}

struct yk_track yk_track_read(uint8_t *pmt, uint8_t *entry)
{
    struct yk_track track = {.pid = pmtn_get_pid(entry),
                             .codec = yk_codec_of_stream_type(pmtn_get_streamtype(entry))};
    const uint8_t *descriptor;

    if (track.codec == YK_CODEC_LPCM && !is_blu_ray(pmt)) {
        track.codec = YK_CODEC_NONE;
    }
    for (uint16_t i = 0; (descriptor = descs_get_desc(pmtn_get_descs(entry), i)) != NULL; i++) {
        read_descriptor(&track, descriptor);
    }
    track.is_secondary |= yk_language_is_description(track.language);
    return track;
}

/* Returns the end of what it wrote. */
static uint8_t *write_registration(uint8_t *at, const char *identifier)
{
    desc05_init(at);
    memcpy(at + DESC_HEADER_SIZE, identifier, 4);
    return at + DESC05_HEADER_SIZE;
}

static uint8_t *write_entry(uint8_t *entry, const struct yk_track *track)
{
    const struct yk_codec_info *codec = yk_codec_info(track->codec);
    uint8_t *at = entry + PMT_ES_SIZE;

    pmtn_init(entry);
    pmtn_set_streamtype(entry, codec->stream_type);
    pmtn_set_pid(entry, track->pid);
    if (codec->registration != NULL) {
        at = write_registration(at, codec->registration);
    }
    if (desc_get_tag(track->setup) != 0) {
        at = mempcpy(at, track->setup, DESC_HEADER_SIZE + desc_get_length(track->setup));
    }
    pmtn_set_desclength(entry, (uint16_t)(at - entry - PMT_ES_SIZE));
    return at;
}

void yk_tracks_write(uint8_t *pmt, const struct yk_track *tracks, size_t count)
{
    uint8_t *body = pmt + PMT_HEADER_SIZE, *at = body;

    pmt_init(pmt);
    pmt_set_program(pmt, 1);
    psi_set_current(pmt);
    pmt_set_pcrpid(pmt, tracks[0].pid);
    for (size_t i = 0; i < count; i++) {
        if (tracks[i].codec == YK_CODEC_LPCM) {
            at = write_registration(body, BLU_RAY);
        }
    }
    pmt_set_desclength(pmt, (uint16_t)(at - body));
    for (size_t i = 0; i < count; i++) {
        if (tracks[i].pid != 0) {
            at = write_entry(at, &tracks[i]);
        }
    }
    pmt_set_length(pmt, (uint16_t)(at - body));
    psi_set_crc(pmt);
}

bool yk_track_is_same(const struct yk_track *a, const struct yk_track *b)
{
    return a->pid == b->pid && a->codec == b->codec &&
           memcmp(a->setup, b->setup, sizeof a->setup) == 0;
}
