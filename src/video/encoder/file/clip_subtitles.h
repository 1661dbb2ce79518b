/* clip_subtitles.h - the captions and subtitles of one playback of a file. Forced subtitles are
 * drawn into the frames. CEA-608 and DVB subtitles are passed on, for screens to show on request.
 * Times are microseconds from the start of the file. */
#pragma once

#include "encoder/dvb_subtitles.h"
#include "encoder/file/forced_subtitles.h"
#include "encoder/file/reader.h"
#include "encoder/status.h"

/* Starts zeroed, and must not be moved while it is open. */
struct yk_clip_subtitles {
    struct yk_reader reader; /* open if the file has subtitle tracks */
    int64_t read_until;      /* INT64_MAX at the end */
    struct yk_cues waiting;  /* by stream index */
    struct yk_subtitle_tracks tracks;
    const AVStream *forced_track, *caption_track; /* NULL: none */
    struct yk_forced *forced;                     /* NULL if that track cannot be drawn */
    struct yk_dvb_picture picture;
    bool has_captions, has_begun;
};

/* Borrows `fd`. `video` is the open reader of the file's video. */
void yk_clip_subtitles_open(struct yk_clip_subtitles *subtitles, const struct yk_reader *video,
                            int fd, const char *name);
void yk_clip_subtitles_close(struct yk_clip_subtitles *subtitles);
/* Call this once for each decoded frame. */
void yk_clip_subtitles_see(struct yk_clip_subtitles *subtitles, const AVFrame *frame);
/* Takes the captions of frames that are not decoded, in place of any that were. */
void yk_clip_subtitles_add_stored(struct yk_clip_subtitles *subtitles, struct yk_cues *captions);
/* Call this for each frame that is sent, in the thread that sends it. `start` is the file's time 0
 * on the sender's clock. `frame` is as for yk_forced_draw. */
void yk_clip_subtitles_play(struct yk_clip_subtitles *subtitles, int64_t start, int64_t time,
                            AVFrame *frame);
/* True and `warning` if subtitles of the file at `path` cannot be shown. */
bool yk_clip_subtitles_failed(const struct yk_clip_subtitles *subtitles, const char *path,
                              struct yk_failure *warning);
