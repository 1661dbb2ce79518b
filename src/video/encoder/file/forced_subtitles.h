/* forced_subtitles.h - draws the forced subtitles of a file into its frames, so that every player
 * shows them. Text goes to libass as data, never through a filter's description. Times are
 * microseconds from the start of the file. */
#pragma once

#include <libavformat/avformat.h>
#include <stdbool.h>

#include "encoder/cues.h"

struct yk_forced;

/* The track to draw; NULL if there is none. Without a forced track, it may be a DVD or Blu-ray
 * track, of which only the subtitles that are marked as forced are drawn. `audio` may be NULL. */
const AVStream *yk_forced_choose(const AVFormatContext *input, const AVStream *video,
                                 const AVStream *audio);
/* `input` must outlive the result. NULL if the track cannot be decoded. */
struct yk_forced *yk_forced_open(const AVFormatContext *input, const AVStream *video,
                                 const AVStream *track);
/* Accepts NULL. */
void yk_forced_close(struct yk_forced *forced);
/* Takes a packet of the track that is due. */
void yk_forced_add(struct yk_forced *forced, struct yk_cue *cue);
/* `frame` is the converted frame for `time`, or empty if that is still the previous one. It gets
 * the subtitles, and stays empty if they have not changed either. `aspect` is that of the picture
 * between the frame's bars. */
void yk_forced_draw(struct yk_forced *forced, int64_t time, double aspect, AVFrame *frame);
/* The cause, and `remedy`, if subtitles are missing so far; otherwise NULL. */
const char *yk_forced_trouble(const struct yk_forced *forced, const char **remedy);
