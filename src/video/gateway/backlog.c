#include "gateway/backlog.h"

void yk_backlog_add(struct yk_backlog *backlog, struct yk_record record)
{
    struct yk_bytes *fragments = &backlog->fragments;

    if (record.type == YK_RECORD_VIDEO_HEADER) {
        yk_backlog_clear(backlog);
    }
    if (record.type == YK_RECORD_VIDEO_HEADER || record.type == YK_RECORD_NEXT_HEADER) {
        backlog->video_header.size = fragments->size = 0;
        yk_bytes_add(&backlog->video_header, record.bytes);
        backlog->profile = (int)record.value;
    } else if (record.type == YK_RECORD_AUDIO_HEADER) {
        backlog->audio_header.size = 0;
        yk_record_write(&backlog->audio_header, record);
    } else if (record.type == YK_RECORD_KEYFRAME) {
        fragments->size = 0;
        yk_record_write(fragments, record);
    } else if (fragments->size + record.bytes.size > YK_BACKLOG_MAX) {
        yk_bytes_free(fragments);
    } else if (fragments->size > 0) {
        yk_record_write(fragments, record);
    }
    if (record.type == YK_RECORD_KEYFRAME || record.type == YK_RECORD_VIDEO) {
        backlog->newest_ms = record.value;
    }
}

bool yk_backlog_replay(const struct yk_backlog *backlog, uint32_t sequence, struct yk_bytes *out)
{
    if (backlog->audio_header.size == 0 || backlog->fragments.size == 0) {
        return false;
    }
    yk_record_write(out, (struct yk_record){YK_RECORD_VIDEO_HEADER, sequence,
                                            yk_bytes_slice(&backlog->video_header)});
    yk_bytes_add(out, yk_bytes_slice(&backlog->audio_header));
    yk_bytes_add(out, yk_bytes_slice(&backlog->fragments));
    return true;
}

void yk_backlog_clear(struct yk_backlog *backlog)
{
    yk_bytes_free(&backlog->video_header);
    yk_bytes_free(&backlog->audio_header);
    yk_bytes_free(&backlog->fragments);
}
