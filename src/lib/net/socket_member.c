/* The socket's membership in the control group, and its renewal for switches that forget it. */
#include <errno.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/igmp_list.h"
#include "net/socket.h"

/* The longest time between two looks at the wall clock: it may have been set. */
constexpr yk_time REFRESH_LOOK = 5 * YK_SECOND;
/* Between a guest's checks that the host is a member: the program that is the member may end. */
constexpr yk_time GUEST_LOOK = 10 * YK_MS;
/* Between looks for the answer to an IGMPv2 query, which the kernel delays by up to 10 s. */
constexpr yk_time ANSWER_LOOK = YK_SECOND;
/* Queriers ask every 125 s. With one more period, this stays below a switch's 260 s. */
constexpr yk_time SPARED_TIME = 130 * YK_SECOND;
/* After the carrier returns, a switch may forward nothing for 30 s while it learns its spanning
 * tree, but the kernel repeats its IGMP report for one second only. */
constexpr yk_time HURRIED_TIME = 35 * YK_SECOND;
constexpr yk_time HURRIED_PERIOD = 5 * YK_SECOND;
static_assert(YK_REFRESH_PERIOD % HURRIED_PERIOD == 0, "a hurried program keeps the others' time");

/* A guest receives the group while any socket of the host is a member. */
static void receive_as_guest(const struct yk_socket *socket_, bool is_guest)
{
    const int value = is_guest;

    setsockopt(socket_->fd, IPPROTO_IP, IP_MULTICAST_ALL, &value, sizeof value);
}

static struct ip_mreqn membership(const struct yk_socket *socket_, int ifindex,
                                  struct in_addr address)
{
    return (struct ip_mreqn){
        .imr_multiaddr = socket_->group.sin_addr, .imr_address = address, .imr_ifindex = ifindex};
}

bool yk_socket_join(struct yk_socket *socket_, int ifindex, struct in_addr address)
{
    if (ifindex == 0 && !yk_interface_towards(socket_->group.sin_addr, &ifindex, &address)) {
        return false;
    }
    if (socket_->joined_ifindex == ifindex && socket_->joined_address.s_addr == address.s_addr) {
        return true;
    }
    yk_socket_leave(socket_);

    const struct ip_mreqn request = membership(socket_, ifindex, address);

    if (setsockopt(socket_->fd, IPPROTO_IP, IP_ADD_MEMBERSHIP, &request, sizeof request) != 0) {
        return false;
    }
    socket_->joined_ifindex = ifindex;
    socket_->joined_address = address;
    socket_->refresh = (struct yk_refresh){.hurried_until = socket_->refresh.hurried_until};
    if (setsockopt(socket_->fd, IPPROTO_IP, IP_MULTICAST_IF, &request, sizeof request) != 0) {
        int error = errno;

        yk_socket_leave(socket_);
        errno = error;
        return false;
    }
    return true;
}

void yk_socket_leave(struct yk_socket *socket_)
{
    struct ip_mreqn request = membership(socket_, socket_->joined_ifindex, socket_->joined_address);

    if (socket_->joined_ifindex != 0) {
        /* Fails when the interface is gone; the membership is then gone too. */
        setsockopt(socket_->fd, IPPROTO_IP, IP_DROP_MEMBERSHIP, &request, sizeof request);
        receive_as_guest(socket_, false);
        socket_->joined_ifindex = 0;
        socket_->refresh.stage = YK_REFRESH_AHEAD;
        socket_->unechoed = 0;
    }
}

static struct yk_igmp_entry kernel_entry(const struct yk_socket *socket_)
{
    return yk_igmp_entry_of((unsigned)socket_->joined_ifindex, socket_->group.sin_addr);
}

/* Under IGMPv2, a refresh tells the switch that we leave, so it is omitted while the kernel answers
 * a querier. The version alone is no evidence: it outlives its querier. */
static void look_for_querier(struct yk_socket *socket_, yk_time now)
{
    const struct yk_igmp_entry entry = kernel_entry(socket_);

    if (entry.version < 3 && entry.is_reporting) {
        socket_->refresh.spared_until = now + SPARED_TIME;
    }
    socket_->refresh.look_at = now + (entry.version < 3 ? ANSWER_LOOK : REFRESH_LOOK);
}

/* Without the kernel's list, no program can tell that it is the last. All then stay away until the
 * window ends. */
static bool may_stay_guest(const struct yk_socket *socket_)
{
    const struct yk_igmp_entry entry = kernel_entry(socket_);

    return entry.members > 0 || entry.error != 0;
}

static void advance_refresh(struct yk_socket *socket_, bool is_due)
{
    const struct ip_mreqn request =
        membership(socket_, socket_->joined_ifindex, socket_->joined_address);
    enum yk_refresh_stage *stage = &socket_->refresh.stage;
    bool is_last = false;

    if (*stage == YK_REFRESH_AHEAD && is_due) {
        /* Known beforehand, this leaves no time between the drop and the join. */
        is_last = kernel_entry(socket_).members == 1;
        receive_as_guest(socket_, true);
        /* Fails when the interface is gone; joining then fails too. */
        setsockopt(socket_->fd, IPPROTO_IP, IP_DROP_MEMBERSHIP, &request, sizeof request);
        *stage = YK_REFRESH_GUEST;
    }
    if (*stage == YK_REFRESH_GUEST && (is_last || !is_due || !may_stay_guest(socket_))) {
        if (setsockopt(socket_->fd, IPPROTO_IP, IP_ADD_MEMBERSHIP, &request, sizeof request) != 0) {
            yk_socket_leave(socket_);
        }
        receive_as_guest(socket_, false);
        *stage = YK_REFRESH_DONE;
    }
    if (!is_due) {
        *stage = YK_REFRESH_AHEAD;
    }
}

yk_time yk_socket_refresh(struct yk_socket *socket_, int64_t wall_ns)
{
    struct yk_refresh *refresh = &socket_->refresh;
    const yk_time now = yk_now();
    const bool is_hurried = now < refresh->hurried_until;
    const yk_time period = is_hurried ? HURRIED_PERIOD : YK_REFRESH_PERIOD;
    const yk_time phase =
        ((yk_time)MAX(wall_ns, 0) + YK_REFRESH_PERIOD - YK_REFRESH_OFFSET) % period;
    /* The cable's return opens a window too: all programs learn of it at the same time. */
    const yk_time age =
        is_hurried ? MIN(phase, now + HURRIED_TIME - refresh->hurried_until) : phase;

    if (now >= refresh->look_at) {
        look_for_querier(socket_, now);
    }

    const bool is_due = age < YK_REFRESH_WINDOW && (is_hurried || now >= refresh->spared_until);
    const yk_time left = is_due ? YK_REFRESH_WINDOW - age : period - phase;

    if (socket_->joined_ifindex != 0) {
        advance_refresh(socket_, is_due);
    }
    return MIN(left, refresh->stage == YK_REFRESH_GUEST ? GUEST_LOOK : refresh->look_at - now);
}

void yk_socket_hurry_refresh(struct yk_socket *socket_)
{
    socket_->refresh.hurried_until = yk_now() + HURRIED_TIME;
    if (socket_->refresh.stage == YK_REFRESH_DONE) {
        socket_->refresh.stage = YK_REFRESH_AHEAD;
    }
}
