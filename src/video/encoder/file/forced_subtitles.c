#include "encoder/file/forced_subtitles.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/decoder.h"
#include "encoder/file/subtitle_layer.h"
#include "encoder/subtitle_tracks.h"
#include "media/language.h"

#define US_PER_MS 1000
#define UNKNOWN_DURATION_MS 5000 /* of text */
#define ERRORS_MAX 3             /* packets in a row */
#define SCRIPT_HEIGHT 720        /* the unit of the style for plain text */
#define FONT_SIZE 52             /* in that unit; smaller where a line would not fit */
#define FONT_SIZES_PER_LINE 18

struct yk_forced {
    const AVStream *video;
    AVCodecContext *decoder;
    bool draws_all; /* false: only bitmaps that are marked as forced */
    int errors;
    bool is_damaged, lacks_font;

    ASS_Library *library; /* NULL for bitmaps */
    ASS_Renderer *renderer;
    ASS_Track *script;

    AVSubtitle bitmaps;
    int64_t bitmaps_from, bitmaps_until;
    bool shows_bitmaps, has_new_bitmaps;

    struct yk_box picture; /* within the frame */
    struct yk_subtitle_layer layer;
    AVFrame *plain; /* the last frame, without subtitles */
};

/* ---- choosing the track */

static const char *tag(const AVStream *stream, const char *name)
{
    const AVDictionaryEntry *entry = av_dict_get(stream->metadata, name, NULL, 0);

    return entry != NULL ? entry->value : "";
}

/* Higher is better; 0: it has no forced subtitles. */
static int rank(const AVStream *stream, const AVStream *audio)
{
    enum AVCodecID codec = stream->codecpar->codec_id;
    bool is_forced = yk_is_forced_track(stream);

    if (!is_forced && codec != AV_CODEC_ID_HDMV_PGS_SUBTITLE && codec != AV_CODEC_ID_DVD_SUBTITLE) {
        return 0;
    }
    return 1 + 8 * is_forced + 4 * (avcodec_find_decoder(codec) != NULL) +
           2 * (audio != NULL &&
                yk_language_matches(tag(audio, "language"), tag(stream, "language"))) +
           ((stream->disposition & AV_DISPOSITION_DEFAULT) != 0);
}

const AVStream *yk_forced_choose(const AVFormatContext *input, const AVStream *video,
                                 const AVStream *audio)
{
    const AVStream *best = NULL;

    for (unsigned i = 0; i < input->nb_streams; i++) {
        const AVStream *stream = input->streams[i];

        if (yk_is_subtitle_track(input, video, stream) &&
            rank(stream, audio) > (best != NULL ? rank(best, audio) : 0)) {
            best = stream;
        }
    }
    return best;
}

/* ---- text */

/* libass reports a missing font only in its log. */
static void read_log(int level, const char *format, va_list arguments, void *context)
{
    struct yk_forced *forced = context;

    (void)level;
    (void)arguments;
    forced->lacks_font |= strstr(format, "failed to find any fallback") != NULL;
}

static void add_attached_fonts(ASS_Library *library, const AVFormatContext *input)
{
    for (unsigned i = 0; i < input->nb_streams; i++) {
        const AVStream *stream = input->streams[i];
        const AVCodecParameters *codec = stream->codecpar;

        if (codec->codec_type == AVMEDIA_TYPE_ATTACHMENT && codec->extradata_size > 0 &&
            (codec->codec_id == AV_CODEC_ID_TTF || codec->codec_id == AV_CODEC_ID_OTF ||
             strstr(tag(stream, "mimetype"), "font") != NULL)) {
            ass_add_font(library, tag(stream, "filename"), (const char *)codec->extradata,
                         codec->extradata_size);
        }
    }
}

static bool has_own_styles(const struct yk_forced *forced)
{
    return forced->decoder->codec_id == AV_CODEC_ID_ASS &&
           forced->decoder->subtitle_header_size > 0;
}

/* libav's style for plain text is small, and ignores the shape of the picture. */
static void set_plain_style(ASS_Track *script)
{
    char header[] =
        "[Script Info]\nScriptType: v4.00+\nScaledBorderAndShadow: yes\n"
        "[V4+ Styles]\nFormat: Name, Fontname, PrimaryColour, OutlineColour, ScaleX, ScaleY, "
        "BorderStyle, Outline, Alignment, MarginL, MarginR, MarginV\n"
        "Style: Default,sans-serif,&H00FFFFFF,&H00000000,100,100,1,3,2,20,20,32\n";

    ass_process_codec_private(script, header, sizeof header - 1);
}

static void fit_plain_style(ASS_Track *script, struct yk_box picture)
{
    script->PlayResY = SCRIPT_HEIGHT;
    script->PlayResX = FFMAX(SCRIPT_HEIGHT * picture.width / picture.height, 1);
    script->styles[script->default_style].FontSize =
        FFMIN(FONT_SIZE, (double)script->PlayResX / FONT_SIZES_PER_LINE);
}

static bool open_text(struct yk_forced *forced, const AVFormatContext *input)
{
    if ((forced->library = ass_library_init()) == NULL) {
        return false;
    }
    ass_set_message_cb(forced->library, read_log, forced);
    ass_set_extract_fonts(forced->library, 1);
    add_attached_fonts(forced->library, input);
    forced->renderer = ass_renderer_init(forced->library);
    forced->script = ass_new_track(forced->library);
    if (forced->renderer == NULL || forced->script == NULL) {
        return false;
    }
    if (has_own_styles(forced)) {
        ass_process_codec_private(forced->script, (char *)forced->decoder->subtitle_header,
                                  forced->decoder->subtitle_header_size);
        ass_set_storage_size(forced->renderer, forced->video->codecpar->width,
                             forced->video->codecpar->height);
    } else {
        set_plain_style(forced->script);
    }
    ass_set_pixel_aspect(forced->renderer, 1);
    ass_set_fonts(forced->renderer, NULL, "sans-serif", ASS_FONTPROVIDER_AUTODETECT, NULL, 1);
    return forced->script->n_styles > 0;
}

/* ---- decoding */

struct yk_forced *yk_forced_open(const AVFormatContext *input, const AVStream *video,
                                 const AVStream *track)
{
    const AVCodec *codec = avcodec_find_decoder(track->codecpar->codec_id);
    struct yk_forced *forced = codec != NULL ? calloc(1, sizeof *forced) : NULL;

    if (forced == NULL) {
        return NULL;
    }
    forced->video = video;
    forced->draws_all = yk_is_forced_track(track);
    forced->plain = av_frame_alloc();
    forced->decoder = avcodec_alloc_context3(codec);
    if (forced->plain != NULL && forced->decoder != NULL &&
        avcodec_parameters_to_context(forced->decoder, track->codecpar) >= 0) {
        forced->decoder->pkt_timebase = AV_TIME_BASE_Q;
        forced->decoder->max_pixels = YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000);
        if (avcodec_open2(forced->decoder, codec, NULL) >= 0 &&
            ((avcodec_descriptor_get(codec->id)->props & AV_CODEC_PROP_TEXT_SUB) == 0 ||
             open_text(forced, input))) {
            return forced;
        }
    }
    yk_forced_close(forced);
    return NULL;
}

void yk_forced_close(struct yk_forced *forced)
{
    if (forced == NULL) {
        return;
    }
    if (forced->script != NULL) {
        ass_free_track(forced->script);
    }
    ass_renderer_done(forced->renderer);
    ass_library_done(forced->library);
    avsubtitle_free(&forced->bitmaps);
    avcodec_free_context(&forced->decoder);
    yk_subtitle_layer_free(&forced->layer);
    av_frame_free(&forced->plain);
    free(forced);
}

/* Takes over `subtitle`. */
static void keep(struct yk_forced *forced, AVSubtitle *subtitle, const struct yk_cue *cue)
{
    bool has_end = subtitle->end_display_time > 0 && subtitle->end_display_time != UINT32_MAX;
    int64_t duration = has_end ? subtitle->end_display_time * (int64_t)US_PER_MS : cue->duration;

    if (forced->script == NULL) {
        FFSWAP(AVSubtitle, forced->bitmaps, *subtitle);
        forced->bitmaps_from = cue->time + forced->bitmaps.start_display_time * (int64_t)US_PER_MS;
        forced->bitmaps_until = duration > 0 ? cue->time + duration : INT64_MAX;
        forced->has_new_bitmaps = true;
    }
    for (unsigned i = 0; forced->script != NULL && i < subtitle->num_rects; i++) {
        char *line = subtitle->rects[i]->ass;

        if (line != NULL) {
            ass_process_chunk(forced->script, line, (int)strlen(line), cue->time / US_PER_MS,
                              duration > 0 ? duration / US_PER_MS : UNKNOWN_DURATION_MS);
        }
    }
    avsubtitle_free(subtitle);
}

void yk_forced_add(struct yk_forced *forced, struct yk_cue *cue)
{
    AVPacket *packet = av_packet_alloc();
    AVSubtitle subtitle = {.num_rects = 0};
    int is_decoded = 0, result = AVERROR(ENOMEM);

    if (packet != NULL) {
        packet->data = cue->data;
        packet->size = (int)cue->size;
        packet->pts = cue->time;
        result = avcodec_decode_subtitle2(forced->decoder, &subtitle, &is_decoded, packet);
    }
    av_packet_free(&packet);
    forced->errors = result < 0 ? forced->errors + 1 : 0;
    /* A recording may begin within a bitmap, but each packet of text stands alone. */
    forced->is_damaged |= forced->errors >= (forced->script != NULL ? 1 : ERRORS_MAX);
    if (result >= 0 && is_decoded) {
        keep(forced, &subtitle, cue);
    }
}

const char *yk_forced_trouble(const struct yk_forced *forced, const char **remedy)
{
    if (forced->lacks_font) {
        *remedy = "install one, such as fonts-noto-core or fonts-noto-cjk";
        return "no font on this host has the characters of its forced subtitles";
    }
    *remedy = "replace the track";
    return forced->is_damaged && forced->draws_all ? "its forced subtitles are damaged or not UTF-8"
                                                   : NULL;
}

/* ---- drawing */

static int scaled(double length, double factor)
{
    return (int)lround(av_clipd(length * factor, -UINT16_MAX, UINT16_MAX));
}

/* Blu-ray subtitles keep their shape when the film's bars were cropped. */
static struct yk_box place(const struct yk_forced *forced, const AVSubtitleRect *bitmap)
{
    const AVCodecContext *decoder = forced->decoder;
    const AVCodecParameters *video = forced->video->codecpar;
    struct yk_box picture = forced->picture, box;
    int width = decoder->width > 0 ? decoder->width : video->width;
    int height = decoder->height > 0 ? decoder->height : video->height;
    double x = (double)picture.width / FFMAX3(width, bitmap->x + bitmap->w, 1);
    double y = (double)picture.height / FFMAX3(height, bitmap->y + bitmap->h, 1);
    bool is_cropped = decoder->codec_id == AV_CODEC_ID_HDMV_PGS_SUBTITLE &&
                      bitmap->w * FFMAX(x, y) <= picture.width;

    box.width = scaled(bitmap->w, is_cropped ? FFMAX(x, y) : x);
    box.height = scaled(bitmap->h, is_cropped ? FFMAX(x, y) : y);
    box.x = picture.x + av_clip(scaled(bitmap->x + bitmap->w / 2.0, x) - box.width / 2, 0,
                                FFMAX(picture.width - box.width, 0));
    box.y = picture.y + av_clip(scaled(bitmap->y + bitmap->h / 2.0, y) - box.height / 2, 0,
                                FFMAX(picture.height - box.height, 0));
    return box;
}

static bool clear_layer(struct yk_forced *forced)
{
    return yk_subtitle_layer_clear(&forced->layer, forced->plain->width, forced->plain->height);
}

/* These two return true if the layer has changed. */
static bool update_bitmaps(struct yk_forced *forced, int64_t time, bool has_moved)
{
    bool is_shown = time >= forced->bitmaps_from && time < forced->bitmaps_until;

    if ((!has_moved && !forced->has_new_bitmaps && is_shown == forced->shows_bitmaps) ||
        !clear_layer(forced)) {
        return false;
    }
    forced->has_new_bitmaps = false;
    forced->shows_bitmaps = is_shown;
    for (unsigned i = 0; is_shown && i < forced->bitmaps.num_rects; i++) {
        const AVSubtitleRect *bitmap = forced->bitmaps.rects[i];

        if (forced->draws_all || (bitmap->flags & AV_SUBTITLE_FLAG_FORCED) != 0) {
            yk_subtitle_layer_draw_bitmap(&forced->layer, bitmap, place(forced, bitmap));
        }
    }
    return true;
}

static bool update_text(struct yk_forced *forced, int64_t time, bool has_moved)
{
    const ASS_Image *images;
    int change = 0;

    if (has_moved) {
        ass_set_frame_size(forced->renderer, forced->picture.width, forced->picture.height);
    }
    if (has_moved && !has_own_styles(forced)) {
        fit_plain_style(forced->script, forced->picture);
    }
    images = ass_render_frame(forced->renderer, forced->script, time / US_PER_MS, &change);
    if ((!has_moved && change == 0 && (images != NULL) == (forced->layer.right > 0)) ||
        !clear_layer(forced)) {
        return false;
    }
    yk_subtitle_layer_draw_text(&forced->layer, images, forced->picture.x, forced->picture.y);
    return true;
}

static struct yk_box picture_in(const AVFrame *frame, double aspect)
{
    int width = av_clip(scaled(frame->height, aspect), 1, frame->width);
    int height = av_clip(scaled(frame->width, 1 / aspect), 1, frame->height);

    return (struct yk_box){(frame->width - width) / 2, (frame->height - height) / 2, width, height};
}

void yk_forced_draw(struct yk_forced *forced, int64_t time, double aspect, AVFrame *frame)
{
    bool has_moved, has_changed;
    struct yk_box picture;

    if (frame->buf[0] != NULL) {
        av_frame_unref(forced->plain);
        (void)av_frame_ref(forced->plain, frame);
    }
    if (forced->plain->buf[0] == NULL) {
        return;
    }
    picture = picture_in(forced->plain, aspect);
    has_moved = memcmp(&picture, &forced->picture, sizeof picture) != 0;
    forced->picture = picture;
    has_changed = forced->script != NULL ? update_text(forced, time, has_moved)
                                         : update_bitmaps(forced, time, has_moved);
    if (frame->buf[0] == NULL && (!has_changed || av_frame_ref(frame, forced->plain) < 0)) {
        return;
    }
    if (forced->layer.right > 0 && av_frame_make_writable(frame) >= 0) {
        yk_subtitle_layer_blend(&forced->layer, frame);
    }
}
