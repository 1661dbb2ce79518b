/* refresh.so - makes an X server without a card take one frame for each refresh, for a program
 * under LD_PRELOAD. $REFRESH_FILE holds a struct display, which tests/lib/tv_rig.py sets and reads. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "shared_file.h"

#include "stamp.h"

#define LOG_SIZE 65536
#define PIXEL_SIZE 4 /* blue, green, red, unused */
#define GREEN 1

static struct display {
    double hz;
    uint64_t has_queue; /* one frame may wait for its refresh while the next is drawn */
    _Atomic uint64_t count;
    struct {
        double at;      /* of its refresh, on the monotonic clock */
        int64_t number; /* in its stamp; -1: none */
    } frames[LOG_SIZE];
} *display;

/* The start of Xlib's XImage. */
struct image {
    int width, height, xoffset, format;
    const uint8_t *data;
    int byte_order, bitmap_unit, bitmap_bit_order, bitmap_pad, depth, bytes_per_line;
};

/* The player's sandbox would deny the file later. */
__attribute__((constructor)) static void open_display(void)
{
    display = map_shared_file("REFRESH_FILE", sizeof *display);
}

static int64_t read_number(const struct image *image, size_t width, size_t height)
{
    const uint8_t *row = image->data + (height - STAMP_HEIGHT / 2) * (size_t)image->bytes_per_line;
    uint64_t stamp = 0;

    for (size_t cell = 0; cell < STAMP_CELLS && height >= STAMP_HEIGHT; cell++) {
        size_t middle = (2 * cell + 1) * width / STAMP_CELLS / 2;

        stamp = stamp << 1 | (row[middle * PIXEL_SIZE + GREEN] > UINT8_MAX / 2);
    }
    return stamp_of(stamp >> STAMP_CRC_BITS) == stamp ? (int64_t)(stamp >> STAMP_CRC_BITS) : -1;
}

static double now_s(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void sleep_until(double seconds)
{
    struct timespec end = {.tv_sec = (time_t)seconds};

    end.tv_nsec = (long)((seconds - (double)end.tv_sec) * 1e9);
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {}
}

/* Returns when the display accepts the frame. */
static void flip(const struct image *image, unsigned width, unsigned height)
{
    static double last_at;
    const double hz = display->hz, earliest = MAX(now_s(), last_at + 0.5 / hz);
    const double at = (double)(int64_t)(earliest * hz + 1) / hz;
    const size_t place = display->count % LOG_SIZE;

    display->frames[place].at = at;
    display->frames[place].number = read_number(image, width, height);
    display->count++;
    sleep_until(display->has_queue ? last_at : at);
    last_at = at;
}

/* Xlib is loaded by a module, so RTLD_NEXT would not find it. */
static void *find(const char *library, const char *name)
{
    return dlsym(dlopen(library, RTLD_LAZY | RTLD_NOLOAD), name);
}

typedef int put_image(void *server, unsigned long window, void *context, struct image *image, int x,
                      int y, int to_x, int to_y, unsigned width, unsigned height);
typedef int put_shared_image(void *server, unsigned long window, void *context, struct image *image,
                             int x, int y, int to_x, int to_y, unsigned width, unsigned height,
                             int wants_event);
put_image XPutImage;
put_shared_image XShmPutImage;

int XPutImage(void *server, unsigned long window, void *context, struct image *image, int x, int y,
              int to_x, int to_y, unsigned width, unsigned height)
{
    static put_image *put;

    if (put == NULL) {
        *(void **)&put = find("libX11.so.6", __func__);
    }
    flip(image, width, height);
    return put(server, window, context, image, x, y, to_x, to_y, width, height);
}

int XShmPutImage(void *server, unsigned long window, void *context, struct image *image, int x,
                 int y, int to_x, int to_y, unsigned width, unsigned height, int wants_event)
{
    static put_shared_image *put;

    if (put == NULL) {
        *(void **)&put = find("libXext.so.6", __func__);
    }
    flip(image, width, height);
    return put(server, window, context, image, x, y, to_x, to_y, width, height, wants_event);
}
