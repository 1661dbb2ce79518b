#include "screen/captions.h"

#include <string.h>

#include "media/language.h"

/* The subtitling descriptor: ETSI EN 300 468, 6.2.41. */
#define HEADER_SIZE 2
#define ENTRY_SIZE 8
#define TYPE_HARD_OF_HEARING 0x20 /* the upper four bits */

/* Higher is better; 0: not DVB subtitles. */
static int rank(const struct yk_track *track, const char *wanted, const char *spoken)
{
    const uint8_t *entries = track->setup + HEADER_SIZE;
    int best = 1;

    if (track->setup[0] != YK_TAG_SUBTITLING) {
        return 0;
    }
    for (size_t at = 0; at + ENTRY_SIZE <= track->setup[1]; at += ENTRY_SIZE) {
        char language[YK_LANGUAGE_MAX] = "";
        int score;

        memcpy(language, entries + at, sizeof language - 1);
        score = 1 + 4 * yk_language_matches(wanted, language) +
                2 * yk_language_matches(spoken, language) +
                ((entries[at + 3] & 0xf0) == TYPE_HARD_OF_HEARING);
        best = score > best ? score : best;
    }
    return best;
}

struct yk_captions yk_captions_choose(const struct yk_caption_goal *goal,
                                      const struct yk_track tracks[YK_SLOT_END], bool has_608)
{
    struct yk_captions captions = {.is_in_picture = goal->is_transformed};
    unsigned count = 0;
    int best = 0;

    if (!goal->is_on) {
        return (struct yk_captions){0};
    }
    for (enum yk_slot slot = YK_SLOT_SUBTITLES; slot < YK_SLOT_END && tracks[slot].pid != 0;
         slot++) {
        int score = rank(&tracks[slot], goal->language, tracks[YK_SLOT_AUDIO].language);

        count++;
        if (score > best) {
            best = score;
            captions.id = count;
            captions.dvb = tracks[slot];
        }
    }
    if (best == 0) {
        captions.id = count + 1; /* mpv adds this track after those of the stream */
        captions.needs_software_decoding = goal->uses_v4l2 && has_608;
    }
    return captions;
}

bool yk_captions_are_608(const struct yk_captions *captions)
{
    return captions->id != 0 && captions->dvb.pid == 0;
}

bool yk_captions_are_same(const struct yk_captions *a, const struct yk_captions *b)
{
    return (a->id != 0) == (b->id != 0) && yk_track_is_same(&a->dvb, &b->dvb) &&
           a->is_in_picture == b->is_in_picture &&
           a->needs_software_decoding == b->needs_software_decoding;
}

unsigned yk_captions_font_size(uint64_t width, uint64_t height)
{
    uint64_t size =
        height == 0 ? YK_CAPTION_FONT_SIZE : YK_CAPTION_FONT_SIZE * width * 3 / (height * 4);

    return size > YK_CAPTION_FONT_SIZE ? YK_CAPTION_FONT_SIZE : size > 0 ? (unsigned)size : 1;
}
