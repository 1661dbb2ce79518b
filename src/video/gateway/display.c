#include "gateway/display.h"

#include <assert.h>
#include <jansson.h>

#include "gateway/record.h"

#define DARK_DELAY YK_SECOND /* without video; a faster switch does not flash black */

void yk_gateway_display_obey(struct yk_gateway_display *display,
                             const struct yk_screen_request *request, yk_time now)
{
    if (request->order == YK_SCREEN_OUTPUT) {
        display->output = request->output;
    } else if (request->order == YK_SCREEN_STOP) {
        display->frame = YK_FRAME_NONE;
    } else if (request->order == YK_SCREEN_TEXT || request->order == YK_SCREEN_MESSAGE) {
        struct yk_gateway_text *text =
            request->order == YK_SCREEN_TEXT ? &display->words : &display->message;

        memcpy(text->text, request->text, sizeof text->text);
        text->is_large = request->large && request->text[0] != '\0';
        text->until = request->ms == 0 ? YK_TIME_NEVER : now + request->ms * YK_MS;
    }
}

void yk_gateway_display_follow(struct yk_gateway_display *display,
                               const struct yk_screen_facts *facts, bool is_playable, yk_time now)
{
    display->lost = (uint32_t)facts->lost;
    if (facts->picture_ms != 0) {
        display->moved_at = now - facts->still_ms * YK_MS;
    }
    display->frame =
        is_playable ? yk_stale_next(display->frame, facts, now - display->moved_at) : YK_FRAME_NONE;
}

static json_t *text_json(const struct yk_gateway_text *text, bool is_allowed, yk_time now)
{
    return json_pack("{sssb}", "text", is_allowed && now < text->until ? text->text : "", "large",
                     text->is_large);
}

size_t yk_gateway_display_write(const struct yk_gateway_display *display, yk_time now,
                                uint8_t out[YK_DISPLAY_JSON_MAX])
{
    const struct yk_screen_output *output = &display->output;
    bool identifies = display->words.is_large && now < display->words.until;
    bool is_dark = output->is_dark && now - display->moved_at >= DARK_DELAY;
    bool is_black = output->is_blank || is_dark || display->frame != YK_FRAME_SHOWN;
    json_t *json = yk_gateway_need(
        json_pack("{sIsbsbsbsisisoso}", "lost", (json_int_t)display->lost, "black", is_black, "off",
                  output->is_blank, "private", output->is_private, "rotate", output->rotate,
                  "volume", output->is_muted ? 0 : output->volume, "words",
                  text_json(&display->words, identifies || !output->is_blank, now), "message",
                  text_json(&display->message, !identifies && !output->is_blank, now)));
    size_t size = json_dumpb(json, (char *)out, YK_DISPLAY_JSON_MAX, JSON_COMPACT);

    assert(size <= YK_DISPLAY_JSON_MAX);
    json_decref(json);
    return size;
}
