/* viewer.h - the browser of one screen: which records it gets, and what its reports prove. Does no
 * I/O and has no clock. */
#pragma once

#include "gateway/backlog.h"
#include "media/protocol.h"

#define YK_VIEWER_BEHIND_MAX (3 * YK_SECOND) /* for unread records, reports and unshown video */
#define YK_VIEWER_GONE (8 * YK_SECOND)       /* without a report */
#define YK_VIEWER_DELAY_MAX_MS 6000          /* an older picture does not count as shown */

/* What the page posts twice a second. It has no text, because a link's holder can send anything. */
struct yk_page_report {
    uint32_t sequence;            /* that the other members are about; 0: none */
    uint32_t frames, position_ms; /* shown so far, and the time of the last one */
    uint32_t dropped_frames;
    bool is_hidden, is_sound_blocked, lacks_video_codec, lacks_audio_codec;
};

enum yk_delivery {
    YK_DELIVERY_NONE,     /* the page is closed or hidden */
    YK_DELIVERY_STARTING, /* a sequence starts with the next record, if the backlog has one */
    YK_DELIVERY_SKIPPING, /* the page fell behind, so a sequence starts with the next keyframe */
    YK_DELIVERY_RUNNING,
};

/* How well a moving picture keeps up with the stream. Zeroed: well. */
struct yk_viewer_pace {
    yk_time moved_at, delay; /* of the last report in which the picture had moved */
    yk_time strain;          /* grows while the picture is late or skips, and shrinks otherwise */
    bool is_poor;            /* from full strain until none is left */
};

/* Zeroed: there is no browser. */
struct yk_viewer {
    enum yk_delivery delivery;
    struct yk_bytes outbox; /* whole records; the caller sends and empties it */
    yk_time queued_at;      /* of its first record */
    uint32_t sequence;      /* the last one that was started */
    uint32_t old_sequence;  /* the last one of an earlier stream */

    struct yk_page_report report;
    yk_time reported_at; /* 0: never */
    yk_time frame_at;    /* when the stream last had a frame */
    yk_time unshown;     /* how long the stream has moved since the picture did */
    uint64_t delay_ms;
    bool has_shown; /* a frame of this stream */
    struct yk_viewer_pace pace;

    /* As of the last yk_viewer_update; see struct yk_screen_viewer. */
    enum yk_viewer_state state;
    bool is_slow;
};

void yk_viewer_open(struct yk_viewer *viewer);
void yk_viewer_close(struct yk_viewer *viewer);
/* Another stream begins, so reports about earlier ones no longer count. */
void yk_viewer_switch(struct yk_viewer *viewer);
/* Offers a header or fragment that `backlog` already has. */
void yk_viewer_offer(struct yk_viewer *viewer, struct yk_record record,
                     const struct yk_backlog *backlog, yk_time now);
/* Queues any other record. */
void yk_viewer_send(struct yk_viewer *viewer, struct yk_record record, yk_time now);
void yk_viewer_handle_report(struct yk_viewer *viewer, struct yk_page_report report,
                             const struct yk_backlog *backlog, yk_time now);
/* Sets `state` and `is_slow`. `is_live`: there is moving video that the browser should show. */
void yk_viewer_update(struct yk_viewer *viewer, bool is_live, yk_time now);
/* True if the page has reported before, and is now hidden or silent. */
bool yk_viewer_has_left(const struct yk_viewer *viewer, yk_time now);
