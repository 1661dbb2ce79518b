#include "encoder/file/page.h"

#include <libavutil/time.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "encoder/convert.h"
#include "encoder/file/container.h"
#include "encoder/file/listing.h"
#include "encoder/file/renderer.h"

#define TIMEOUT_MS 2000 /* until a page is deferred */
#define DEFERRED_MAX 2
#define ABANDONED_US (AV_TIME_BASE * (YK_RENDER_SECONDS_MAX + 5))

struct job {
    struct stat file;
    int page;
    int socket;
    int64_t started_at; /* 0: unused */
};

static struct job deferred[DEFERRED_MAX];

/* If the renderer stops reading, its reply says why. */
static int send_file(const struct job *job, int fd, const struct yk_render_request *request)
{
    uint8_t bytes[65536];
    ssize_t count = send(job->socket, request, sizeof *request, MSG_NOSIGNAL);
    struct stat after;

    for (off_t at = 0; count > 0 && at < job->file.st_size; at += count) {
        if ((count = pread(fd, bytes, sizeof bytes, at)) < 0) {
            return AVERROR(errno);
        }
        count = send(job->socket, bytes, (size_t)count, MSG_NOSIGNAL);
    }
    return fstat(fd, &after) == 0 && yk_same_content(&after, &job->file) ? 0 : YK_ERROR_CHANGED;
}

static bool receive(int socket, void *bytes, size_t size)
{
    return recv(socket, bytes, size, MSG_WAITALL) == (ssize_t)size;
}

/* The renderer has parsed the file, so its reply is not trusted. */
static int receive_page(int socket, const struct yk_render_request *request,
                        struct yk_render_result *result, AVFrame *frame)
{
    struct yk_video_format format;
    int error;

    if (!receive(socket, result, sizeof *result)) {
        return YK_ERROR_CRASHED;
    }
    if (result->error < 0) {
        return result->error == AVERROR(ENOMEM) ? YK_ERROR_CRASHED : result->error;
    }
    if (result->pages < 1 || result->pages > YK_PAGES_MAX ||
        !yk_render_format(request, result, &format)) {
        return YK_ERROR_CRASHED;
    }
    frame->format = AV_PIX_FMT_YUV420P;
    frame->width = format.width;
    frame->height = format.height;
    frame->pts = 0;
    yk_mark_converted(frame, AVCOL_SPC_BT709);
    error = av_frame_get_buffer(frame, 0);
    for (int plane = 0; plane < 3; plane++) {
        for (ptrdiff_t y = 0; error >= 0 && y < frame->height >> (plane > 0); y++) {
            if (!receive(socket, frame->data[plane] + y * frame->linesize[plane],
                         (size_t)frame->width >> (plane > 0))) {
                error = YK_ERROR_CRASHED;
            }
        }
    }
    return error;
}

/* The place of this page if it was deferred, or else a free one; NULL if there is none. */
static struct job *find_place(const struct job *wanted)
{
    struct job *found = NULL;

    for (struct job *job = deferred; job < deferred + DEFERRED_MAX; job++) {
        if (job->started_at != 0 && job->page == wanted->page &&
            yk_same_content(&job->file, &wanted->file)) {
            return job;
        }
        if (job->started_at != 0 && wanted->started_at - job->started_at > ABANDONED_US) {
            close(job->socket);
            job->started_at = 0;
        }
        found = job->started_at == 0 ? job : found;
    }
    return found;
}

int yk_page_read(int fd, struct yk_render_request *request, bool may_defer,
                 struct yk_render_result *result, AVFrame *frame)
{
    struct job job = {.page = request->page, .started_at = av_gettime_relative()}, *place = NULL;
    int error = 0, timeout_ms = 0;

    if (fstat(fd, &job.file) != 0) {
        return AVERROR(errno);
    }
    if (job.file.st_size > YK_IMAGE_MIB_MAX << 20) {
        return AVERROR(EFBIG);
    }
    request->size = (size_t)job.file.st_size;
    if (may_defer && (place = find_place(&job)) == NULL) {
        return YK_ERROR_DEFERRED;
    }
    if (place != NULL && place->started_at != 0) {
        job = *place;
        place->started_at = 0;
    } else if ((job.socket = yk_renderer_connect()) < 0) {
        return job.socket;
    } else {
        error = send_file(&job, fd, request);
        timeout_ms = TIMEOUT_MS;
    }
    if (error == 0 && place != NULL &&
        poll(&(struct pollfd){job.socket, POLLIN, 0}, 1, timeout_ms) == 0) {
        *place = job;
        return YK_ERROR_DEFERRED;
    }
    error = error < 0 ? error : receive_page(job.socket, request, result, frame);
    close(job.socket);
    return error;
}
