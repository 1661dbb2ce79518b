/* watched_x264.so - writes a line to the standard error for each frame that x264 encodes. Each takes
 * half a second longer while the file $YOKE_TEST_BUSY exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int x264_encoder_encode(void *encoder, void *units, int *count, void *picture, void *result);

int x264_encoder_encode(void *encoder, void *units, int *count, void *picture, void *result)
{
    const char *path = getenv("YOKE_TEST_BUSY");
    int (*library)(void *, void *, int *, void *, void *);

    if (path != NULL && stat(path, &(struct stat){0}) == 0) {
        usleep(500000);
    }
    fputs("x264 encodes\n", stderr);
    *(void **)&library = dlsym(RTLD_NEXT, "x264_encoder_encode");
    return library(encoder, units, count, picture, result);
}
