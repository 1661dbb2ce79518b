/* subtitle_tracks.h - finds the subtitle tracks of an input that screens can be sent. */
#pragma once

#include <libavformat/avformat.h>
#include <stdbool.h>

#define YK_DVB_TRACKS_MAX 6    /* as many as a screen considers */
#define YK_DVB_LANGUAGES_MAX 5 /* of one track */

/* What the PMT says about them. Unused bytes are zero. */
struct yk_dvb_tracks {
    int count;
    struct yk_dvb_track {
        char languages[4 * YK_DVB_LANGUAGES_MAX]; /* "deu,eng" */
        uint8_t pages[5 * YK_DVB_LANGUAGES_MAX];  /* libav's extradata */
        uint8_t pages_size;
        bool is_for_hard_of_hearing;
    } tracks[YK_DVB_TRACKS_MAX];
};

struct yk_subtitle_tracks {
    struct yk_dvb_tracks dvb;
    int indexes[YK_DVB_TRACKS_MAX]; /* of their streams */
    const AVStream *unsupported;    /* a track of another codec; NULL: none */
};

bool yk_dvb_tracks_are_same(const struct yk_dvb_tracks *a, const struct yk_dvb_tracks *b);
/* True for a subtitle track in the program of `video`. Teletext counts if it has subtitle pages. */
bool yk_is_subtitle_track(const AVFormatContext *input, const AVStream *video,
                          const AVStream *stream);
bool yk_is_forced_track(const AVStream *stream);
/* Leaves out `except`, which may be NULL. */
struct yk_subtitle_tracks yk_subtitle_tracks_find(const AVFormatContext *input,
                                                  const AVStream *video, const AVStream *except);
/* The position of a stream among the DVB tracks; -1 if it is not one of them. */
int yk_subtitle_tracks_position(const struct yk_subtitle_tracks *tracks, int stream_index);
