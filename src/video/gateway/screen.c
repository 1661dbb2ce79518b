#include "gateway/screen.h"

#include <assert.h>
#include <libavcodec/avcodec.h>

#include "media/reception.h"

#define DISPLAY_PERIOD (400 * YK_MS) /* the page answers each one with a report */
#define FACTS_PERIOD (400 * YK_MS)

void yk_gateway_screen_open(struct yk_gateway_screen *screen, int agent,
                            const struct yk_screen_request *link, int spawner, uint8_t number)
{
    *screen = (struct yk_gateway_screen){.agent = agent,
                                         .node = link->node,
                                         .link = link->link,
                                         .stream = {.spawner = spawner,
                                                    .screen = number,
                                                    .viewer = &screen->viewer,
                                                    .socket = -1,
                                                    .channel = -1},
                                         .display.output.volume = YK_SCREEN_VOLUME_MAX};
}

void yk_gateway_screen_close(struct yk_gateway_screen *screen)
{
    assert(screen->response == NULL);
    yk_gateway_stream_play(&screen->stream, -1, (struct yk_screen_selection){0}, 0);
    yk_bytes_free(&screen->sent_display.bytes);
    yk_bytes_free(&screen->sent_viewer.bytes);
    screen->agent = -1;
}

void yk_gateway_screen_obey(struct yk_gateway_screen *screen,
                            const struct yk_screen_request *request, int socket, yk_time now)
{
    assert((request->order == YK_SCREEN_PLAY) == (socket >= 0));
    if (request->order == YK_SCREEN_PLAY || request->order == YK_SCREEN_STOP) {
        screen->generation = socket >= 0 ? request->generation : 0;
        yk_gateway_stream_play(&screen->stream, socket, request->selection, now);
    }
    yk_gateway_display_obey(&screen->display, request, now);
    yk_gateway_screen_update(screen, now);
}

static bool is_due(struct yk_gateway_sent *sent, struct yk_slice message, yk_time period,
                   yk_time now)
{
    if (now - sent->at < period && yk_slice_equal(message, yk_bytes_slice(&sent->bytes))) {
        return false;
    }
    sent->at = now;
    sent->bytes.size = 0;
    yk_bytes_add(&sent->bytes, message);
    return true;
}

static struct yk_screen_viewer find_problems(const struct yk_gateway_screen *screen)
{
    const struct yk_page_report *page = &screen->viewer.report;
    enum yk_codec video = screen->stream.video_codec, audio = screen->stream.audio_codec;
    struct yk_screen_viewer report = {.is_sound_blocked = page->is_sound_blocked};

    if (video == YK_CODEC_H264 && screen->stream.has_intra_refresh) {
        strcpy(report.unplayable_video, "H.264 with intra refresh");
    } else if (video == YK_CODEC_H264 && page->lacks_video_codec) {
        const char *profile =
            avcodec_profile_name(AV_CODEC_ID_H264, screen->stream.backlog.profile);

        snprintf(report.unplayable_video, YK_VIEWER_CODEC_SIZE, "H.264 %s",
                 profile != NULL ? profile : "(unknown profile)");
    } else if (video != YK_CODEC_H264 && video != YK_CODEC_NONE) {
        snprintf(report.unplayable_video, YK_VIEWER_CODEC_SIZE, "%s", yk_codec_info(video)->name);
    }
    if (audio != YK_CODEC_NONE && (audio != YK_CODEC_ADTS || page->lacks_audio_codec)) {
        snprintf(report.unplayable_audio, YK_VIEWER_CODEC_SIZE, "%s", yk_codec_info(audio)->name);
    }
    return report;
}

static void inform_agent(struct yk_gateway_screen *screen, const struct yk_screen_viewer *report,
                         yk_time now)
{
    const struct yk_viewer *viewer = &screen->viewer;
    struct yk_screen_facts facts = screen->stream.facts;
    uint8_t bytes[YK_SCREEN_MESSAGE_MAX];
    struct yk_slice message = {bytes, yk_screen_viewer_write(report, bytes)};

    facts.generation = screen->generation;
    facts.delay_ms = viewer->delay_ms;
    facts.dropped_frames = viewer->report.dropped_frames;
    facts.hold_ms = 0; /* the page chooses its own */
    if (report->state == YK_VIEWER_VISIBLE && !viewer->has_shown &&
        report->unplayable_video[0] == '\0') {
        facts.picture_ms = 0;
    }
    if (is_due(&screen->sent_viewer, message,
               facts.picture_ms == screen->sent_picture_ms ? FACTS_PERIOD : 0, now) &&
        yk_screen_send(screen->agent, message, -1)) {
        message.size = yk_screen_facts_write(&facts, bytes);
        yk_screen_send(screen->agent, message, -1);
        screen->sent_picture_ms = facts.picture_ms;
    }
}

static void inform_page(struct yk_gateway_screen *screen, yk_time now)
{
    uint8_t bytes[YK_DISPLAY_JSON_MAX];
    struct yk_slice json = {bytes, yk_gateway_display_write(&screen->display, now, bytes)};

    if (is_due(&screen->sent_display, json, DISPLAY_PERIOD, now)) {
        yk_viewer_send(&screen->viewer,
                       (struct yk_record){YK_RECORD_DISPLAY, YK_RECORD_FORMAT, json}, now);
    }
}

void yk_gateway_screen_update(struct yk_gateway_screen *screen, yk_time now)
{
    const struct yk_screen_facts *facts = &screen->stream.facts;
    struct yk_screen_viewer report = find_problems(screen);
    bool is_playable = report.unplayable_video[0] == '\0';

    yk_viewer_update(&screen->viewer,
                     is_playable && facts->picture_ms != 0 && facts->still_ms < YK_STILL_MS, now);
    report.state = screen->viewer.state;
    report.is_slow = screen->viewer.is_slow;
    inform_agent(screen, &report, now);
    yk_gateway_display_follow(&screen->display, facts, is_playable, now);
    if (screen->response != NULL) {
        inform_page(screen, now);
    }
}
