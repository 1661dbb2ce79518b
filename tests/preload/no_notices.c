/* no_notices.so - a kernel that reports changes of neither the clock nor the network, like gVisor. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
    if (flags & TFD_TIMER_CANCEL_ON_SET) {
        errno = EINVAL;
        return -1;
    }
    return (int)syscall(SYS_timerfd_settime, fd, flags, value, old);
}

/* glibc declares bind with a union that standard C cannot define. */
int bind_without_groups(int fd, const struct sockaddr_nl *netlink, socklen_t size) __asm__("bind");

int bind_without_groups(int fd, const struct sockaddr_nl *netlink, socklen_t size)
{
    if (netlink->nl_family == AF_NETLINK && netlink->nl_groups != 0) {
        errno = EACCES;
        return -1;
    }
    return (int)syscall(SYS_bind, fd, netlink, size);
}
