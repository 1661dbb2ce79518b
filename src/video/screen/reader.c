#include "screen/reader.h"

#include <mpv/stream_cb.h>
#include <stdlib.h>

/* mpv may cancel a stream after closing it. So its cookie is the stream's number, not a pointer to
 * memory that would be free by then. */
static struct yk_feed *feed_of_all;

static int64_t read_stream(void *stream, char *out, uint64_t capacity)
{
    return (int64_t)yk_feed_read(feed_of_all, (uintptr_t)stream, (uint8_t *)out, capacity);
}

static void cancel_stream(void *stream)
{
    yk_feed_cancel(feed_of_all, (uintptr_t)stream);
}

static void close_stream(void *stream)
{
    (void)stream;
}

static int open_stream(void *context, char *url, mpv_stream_cb_info *info)
{
    (void)context;
    *info = (mpv_stream_cb_info){
        .cookie = (void *)(uintptr_t)strtoull(url + strlen(YK_READER_URL), NULL, 10),
        .read_fn = read_stream,
        .cancel_fn = cancel_stream,
        .close_fn = close_stream};
    return 0;
}

bool yk_reader_register(struct mpv_handle *mpv, struct yk_feed *feed)
{
    feed_of_all = feed;
    return mpv_stream_cb_add_ro(mpv, "yoke", NULL, open_stream) >= 0;
}
