/* container.h - opens a media file by its content, whatever its name. */
#pragma once

#include <libavformat/avformat.h>
#include <stdbool.h>
#include <sys/stat.h>

#define YK_IMAGE_MIB_MAX 256

/* In addition to libav's errors. */
#define YK_ERROR_INCOMPLETE FFERRTAG('Y', 'I', 'N', 'C')
#define YK_ERROR_CHANGED FFERRTAG('Y', 'C', 'H', 'G')
#define YK_ERROR_SCRAMBLED FFERRTAG('Y', 'S', 'C', 'R')
#define YK_ERROR_BAD_PDF FFERRTAG('Y', 'P', 'D', 'F')
#define YK_ERROR_BAD_HEIF FFERRTAG('Y', 'H', 'E', 'I')
#define YK_ERROR_NO_HEIF_PLUGIN FFERRTAG('Y', 'P', 'L', 'G')
#define YK_ERROR_PASSWORD FFERRTAG('Y', 'P', 'W', 'D')
#define YK_ERROR_PAGES FFERRTAG('Y', 'P', 'G', 'S')
#define YK_ERROR_OVERSIZE FFERRTAG('Y', 'B', 'I', 'G')
#define YK_ERROR_TOO_SLOW FFERRTAG('Y', 'S', 'L', 'O')
#define YK_ERROR_CRASHED FFERRTAG('Y', 'C', 'R', 'A')
#define YK_ERROR_NO_LIBRARY FFERRTAG('Y', 'L', 'I', 'B')
#define YK_ERROR_DEFERRED FFERRTAG('Y', 'D', 'F', 'R')

/* Must not be moved while it is open. */
struct yk_container {
    AVFormatContext *input;
    bool is_image; /* the whole file is one packet */
    bool is_heif;  /* a still image too, but read through its demuxer */
    AVIOContext *io;
    int fd;
    struct stat info;
    int64_t position;
};

/* Borrows `fd`, which containers may share. The extension of `name` matters only for formats without
 * a signature of their own. Returns 0 or an error; close the container in either case. */
int yk_container_open(struct yk_container *container, int fd, const char *name);
void yk_container_close(struct yk_container *container);
/* True if its demuxer is in the comma-separated list. */
bool yk_container_is(const struct yk_container *container, const char *demuxers);
/* Like av_read_frame. Fails once the file has been modified. */
int yk_container_read(struct yk_container *container, AVPacket *packet);
