/* hanging_encoder.so - encoding blocks for good in a process that sees the file $YOKE_TEST_HANG. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int avcodec_send_frame(void *context, const void *frame);

int avcodec_send_frame(void *context, const void *frame)
{
    const char *path = getenv("YOKE_TEST_HANG");
    int (*library)(void *, const void *);

    if (path != NULL && stat(path, &(struct stat){0}) == 0) {
        for (;;) {
            sleep(1000);
        }
    }
    *(void **)&library = dlsym(RTLD_NEXT, "avcodec_send_frame");
    return library(context, frame);
}
