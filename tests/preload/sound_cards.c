/* sound_cards.so - emulates sound cards with HDMI outputs, for a program under LD_PRELOAD.
 *
 * A file controlCN stands for a card. It contains "NUMBER ID DRIVER", and then "DEVICE MODEL" for
 * each HDMI output, where MODEL is four characters, or "-" without a TV. A switch that is turned on
 * is appended as " on=INDEX".
 *
 * Each PCM device is ALSA's null device. An attempt to open one appends its name to /dev/snd/log,
 * and fails with the error number in /dev/snd/error, if that file exists. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <sound/asound.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int snd_pcm_open(void **pcm, const char *name, int stream, int mode);

static int read_eld(const char *outputs, struct snd_ctl_elem_value *eld)
{
    unsigned device;
    char model[5];
    int size;

    for (; sscanf(outputs, "%u %4s%n", &device, model, &size) == 2; outputs += size) {
        if (eld->id.iface == SNDRV_CTL_ELEM_IFACE_PCM && eld->id.device == device &&
            strcmp((const char *)eld->id.name, "ELD") == 0) {
            if (model[0] != '-') {
                eld->value.bytes.data[5] = 1 << 4; /* one audio format */
                memcpy(eld->value.bytes.data + 16, model, 4);
            }
            return 0;
        }
    }
    errno = ENOENT;
    return -1;
}

int ioctl(int fd, unsigned long request, ...)
{
    struct snd_ctl_card_info card = {0};
    char text[256] = "";
    va_list list;
    void *argument;
    int size;

    va_start(list, request);
    argument = va_arg(list, void *);
    va_end(list);
    if (_IOC_TYPE(request) != 'U' || pread(fd, text, sizeof text - 1, 0) <= 0 ||
        sscanf(text, "%d %15s %15s%n", &card.card, (char *)card.id, (char *)card.driver, &size) !=
            3) {
        return (int)syscall(SYS_ioctl, fd, request, argument);
    }
    if (request == SNDRV_CTL_IOCTL_CARD_INFO) {
        memcpy(argument, &card, sizeof card);
        return 0;
    }
    if (request == SNDRV_CTL_IOCTL_ELEM_WRITE) {
        lseek(fd, 0, SEEK_END);
        dprintf(fd, " on=%u", ((struct snd_ctl_elem_value *)argument)->id.index);
        return 0;
    }
    return request == SNDRV_CTL_IOCTL_ELEM_READ ? read_eld(text + size, argument) : -1;
}

int snd_pcm_open(void **pcm, const char *name, int stream, int mode)
{
    void *symbol = dlsym(dlopen("libasound.so.2", RTLD_LAZY), "snd_pcm_open");
    int log = open("/dev/snd/log", O_WRONLY | O_APPEND | O_CLOEXEC);
    int error = open("/dev/snd/error", O_RDONLY | O_CLOEXEC);
    int (*real)(void **, const char *, int, int);
    char number[16] = "";

    if (log < 0) {
        return -ENOENT;
    }
    dprintf(log, "%s\n", name);
    close(log);
    if (error >= 0) {
        (void)!read(error, number, sizeof number - 1);
        close(error);
        return -atoi(number);
    }
    memcpy(&real, &symbol, sizeof real);
    return real(pcm, "null", stream, mode);
}
