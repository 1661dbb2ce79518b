#include "core/node/message_timer.h"

#include "core/wire/times.h"

#define CHECK_PERIOD YK_SECOND

/* When `message` ends, if `unix_ms` is the present time. */
static yk_time end_of(const struct yk_message *message, int64_t unix_ms, yk_time now)
{
    const int64_t longest_ms = (int64_t)YK_MESSAGE_SECONDS_MAX * 1000;
    int64_t left_ms = yk_message_is_up(message, unix_ms) ? message->end * 1000 - unix_ms : 0;

    return now + yk_time_of_ms((uint64_t)(left_ms < longest_ms ? left_ms : longest_ms));
}

void yk_message_timer_on_set(struct yk_message_timer *timer, const struct yk_settings *offered,
                             int64_t ts_ms, yk_time now)
{
    int64_t stamp = (int64_t)offered->stamps[YK_SETTING_MESSAGE];

    if (ts_ms >= stamp - YK_MESSAGE_FRESH_MS && ts_ms <= stamp + YK_MESSAGE_FRESH_MS) {
        timer->heard_stamp = (uint64_t)stamp;
        timer->heard_until = end_of(&offered->message, ts_ms, now);
    }
}

/* True when the only frames that arrive are dropped, because our clock is over an hour behind. */
static bool is_far_behind(const struct yk_site *site, yk_time now)
{
    for (const struct yk_refused *at = site->refused; at < site->refused + YK_REFUSED_MAX; at++) {
        if (at->why == YK_REFUSED_AHEAD && now < at->at + YK_REFUSED_RECENT) {
            return site->peers.live_count == 0;
        }
    }
    return false;
}

static void follow_site(struct yk_message_timer *timer, const struct yk_message *message,
                        const struct yk_site *site, yk_time now)
{
    const struct yk_wall *wall = &site->receiver.wall;
    int64_t own_ms = (int64_t)(yk_wall_at(wall, now) / YK_MS);
    yk_time until = end_of(message, own_ms + yk_clocks_site_ahead(&site->peers, wall->at), now);
    yk_time change = until > timer->until ? until - timer->until : timer->until - until;

    timer->check_at = now + CHECK_PERIOD;
    if (until > now && is_far_behind(site, now)) {
        timer->until = YK_TIME_NEVER;
    } else if (change > YK_SECOND) { /* smaller changes are delays on the network */
        timer->until = until;
    }
}

bool yk_message_timer_update(struct yk_message_timer *timer, const struct yk_settings *saved,
                             const struct yk_site *site, yk_time now)
{
    yk_time listen_until = site->receiver.wall.at + YK_MESSAGE_LISTEN;

    if (timer->stamp != saved->stamps[YK_SETTING_MESSAGE]) {
        timer->stamp = saved->stamps[YK_SETTING_MESSAGE];
        timer->until = YK_TIME_NEVER;
        timer->is_over = false;
        timer->check_at = 0;
    }
    timer->due = YK_TIME_NEVER;
    if (timer->is_over || !yk_setting_in(saved->has_value, YK_SETTING_MESSAGE)) {
        return false;
    }
    if (timer->heard_stamp == timer->stamp) {
        timer->until = timer->heard_until;
    } else if (now < listen_until) {
        timer->due = listen_until;
    } else if (now >= timer->check_at) { /* the node's own announcements cause enough steps */
        follow_site(timer, &saved->message, site, now);
    }
    timer->is_over = now >= timer->until;
    timer->due = timer->is_over ? YK_TIME_NEVER : yk_earlier(timer->due, timer->until);
    return timer->is_over;
}
