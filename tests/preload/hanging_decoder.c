/* hanging_decoder.so - makes FFmpeg's h264_v4l2m2m work, by decoding in software, for a program
 * under LD_PRELOAD. Each instance returns $DECODER_FRAMES frames (default: all). Then it blocks for
 * ever if $DECODER_BLOCKS is set, and otherwise discards all data.
 *
 * The device is removed while /dev/video10 is missing, and for good for an instance that has noticed
 * that. V4L2 then fails each call with ENODEV (v4l2_ioctl in drivers/media/v4l2-core/v4l2-dev.c). */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define VERSION_FIRST 59 /* of libavcodec in Debian 12 */
#define VERSION_LAST 70
#define DEVICE "/dev/video10"

struct codec {
    const char *name; /* the first member of AVCodec */
};

void *avcodec_alloc_context3(const struct codec *codec);
int avcodec_open2(void *context, const struct codec *codec, void *options);
int avcodec_receive_frame(void *context, void *frame);

static void *hardware; /* the context of the emulated decoder */
static int frames;
static bool is_removed;

/* The player's module has loaded the library, so RTLD_NEXT does not find it. */
static void find(const char *name, void *function)
{
    void *library = NULL, *symbol;
    char file[32];

    for (int version = VERSION_FIRST; library == NULL && version <= VERSION_LAST; version++) {
        snprintf(file, sizeof file, "libavcodec.so.%d", version);
        library = dlopen(file, RTLD_LAZY | RTLD_NOLOAD);
    }
    symbol = dlsym(library, name);
    memcpy(function, &symbol, sizeof symbol);
}

static const struct codec *substitute(const struct codec *codec)
{
    const struct codec *(*by_name)(const char *);

    find("avcodec_find_decoder_by_name", &by_name);
    return codec != NULL && strcmp(codec->name, "h264_v4l2m2m") == 0 ? by_name("h264") : codec;
}

void *avcodec_alloc_context3(const struct codec *codec)
{
    void *(*real)(const struct codec *);

    find("avcodec_alloc_context3", &real);
    return real(substitute(codec));
}

int avcodec_open2(void *context, const struct codec *codec, void *options)
{
    int (*real)(void *, const struct codec *, void *);

    find("avcodec_open2", &real);
    if (substitute(codec) != codec) {
        is_removed = access(DEVICE, F_OK) != 0;
        if (is_removed) {
            return -EINVAL; /* FFmpeg has found no device */
        }
        hardware = context;
        frames = 0;
    } else if (context == hardware) { /* its memory was reused */
        hardware = NULL;
    }
    return real(context, substitute(codec), options);
}

int avcodec_receive_frame(void *context, void *frame)
{
    static int (*real)(void *, void *);
    const char *limit = getenv("DECODER_FRAMES");
    int result;

    if (real == NULL) {
        find("avcodec_receive_frame", &real);
    }
    result = real(context, frame);
    if (context == hardware && (is_removed || access(DEVICE, F_OK) != 0)) {
        is_removed = true;
        while (result == 0) {
            result = real(context, frame);
        }
        return -ENODEV;
    }
    if (result != 0 || context != hardware || limit == NULL || frames++ < atoi(limit)) {
        return result;
    }
    while (getenv("DECODER_BLOCKS") != NULL) {
        sleep(1);
    }
    while (result == 0) {
        result = real(context, frame);
    }
    return result;
}
