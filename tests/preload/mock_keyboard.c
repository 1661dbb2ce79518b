/* Lets a FIFO stand in for an event device or for /dev/uinput: all their requests succeed. */
#define _GNU_SOURCE
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int fd, unsigned long request, ...)
{
    va_list arguments;
    void *argument;

    va_start(arguments, request);
    argument = va_arg(arguments, void *);
    va_end(arguments);
    if (_IOC_TYPE(request) == 'E' || _IOC_TYPE(request) == 'U') {
        return 0;
    }
    return (int)syscall(SYS_ioctl, fd, request, argument);
}
