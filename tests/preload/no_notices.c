/* no_notices.so - a kernel that reports changes of neither the clock nor the network, like gVisor. */
#define _DEFAULT_SOURCE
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

int bind(int fd, const struct sockaddr *address, socklen_t size)
{
    const struct sockaddr_nl *netlink = (const void *)address;

    if (netlink->nl_family == AF_NETLINK && netlink->nl_groups != 0) {
        errno = EACCES;
        return -1;
    }
    return (int)syscall(SYS_bind, fd, netlink, size);
}
