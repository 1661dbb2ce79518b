#include "screen/feed.h"

#include <arpa/inet.h>
#include <time.h>

#include "base/clock.h"

#define DATAGRAM_MAX 65536
#define TURN_MAX 256 /* datagrams: then others have their turn */
#define STALL_TIME (100 * YK_MS)
#define AGE_MAX (5 * YK_SECOND) /* an older arrival time means that the wall clock was set */

void yk_feed_init(struct yk_feed *feed)
{
    (void)yk_cipher_load(); /* plain streams play without it */
    pthread_mutex_init(&feed->lock, NULL);
    pthread_cond_init(&feed->changed, NULL);
    feed->stream = feed->canceled = feed->withheld = feed->latest = 0;
    yk_receiver_start(&feed->receiver, (struct yk_preferences){0});
}

static void wake_and_unlock(struct yk_feed *feed)
{
    pthread_cond_broadcast(&feed->changed);
    pthread_mutex_unlock(&feed->lock);
}

void yk_feed_start(struct yk_feed *feed, struct yk_preferences preferences)
{
    pthread_mutex_lock(&feed->lock);
    yk_receiver_start(&feed->receiver, preferences);
    feed->stream++;
    wake_and_unlock(feed);
}

void yk_feed_cut(struct yk_feed *feed)
{
    pthread_mutex_lock(&feed->lock);
    yk_receiver_cut_sender(&feed->receiver);
    feed->stream++;
    wake_and_unlock(feed);
}

static yk_time advance(struct yk_feed *feed, yk_time time)
{
    feed->latest = time > feed->latest ? time : feed->latest;
    return feed->latest;
}

void yk_feed_tick(struct yk_feed *feed, yk_time now)
{
    pthread_mutex_lock(&feed->lock);
    feed->stream += yk_receiver_tick(&feed->receiver, advance(feed, now));
    wake_and_unlock(feed);
}

void yk_feed_discard(struct yk_feed *feed)
{
    pthread_mutex_lock(&feed->lock);
    feed->withheld = feed->stream;
    feed->receiver.remux.read = feed->receiver.remux.written;
    pthread_mutex_unlock(&feed->lock);
}

void yk_feed_set_held_frames(struct yk_feed *feed, unsigned frames)
{
    pthread_mutex_lock(&feed->lock);
    feed->receiver.timing.held_frames = frames;
    pthread_mutex_unlock(&feed->lock);
}

void yk_feed_recover(struct yk_feed *feed, struct yk_recovery recovery)
{
    pthread_mutex_lock(&feed->lock);
    feed->receiver.remux.wants_restart = recovery.restart;
    if (recovery.reject_audio) {
        yk_selector_reject_audio(&feed->receiver.selector);
    }
    pthread_mutex_unlock(&feed->lock);
}

static struct yk_captions choose_captions(struct yk_feed *feed, struct yk_caption_goal goal,
                                          const struct yk_track *tracks)
{
    if (goal.language[0] == '\0') {
        memcpy(goal.language, feed->receiver.selector.preferences.selection.language,
               sizeof goal.language);
    }
    return yk_captions_choose(&goal, tracks, feed->receiver.remux.has_608);
}

struct yk_captions yk_feed_captions(struct yk_feed *feed, const struct yk_caption_goal *goal)
{
    struct yk_captions captions;

    pthread_mutex_lock(&feed->lock);
    captions = choose_captions(feed, *goal, feed->receiver.remux.tracks);
    pthread_mutex_unlock(&feed->lock);
    return captions;
}

void yk_feed_follow_captions(struct yk_feed *feed, const struct yk_caption_goal *goal,
                             const struct yk_captions *loaded)
{
    struct yk_captions wanted;

    pthread_mutex_lock(&feed->lock);
    wanted = choose_captions(feed, *goal, feed->receiver.selector.tracks);
    feed->receiver.remux.wants_restart |= !yk_captions_are_same(&wanted, loaded);
    pthread_mutex_unlock(&feed->lock);
}

struct yk_supply yk_feed_supply(struct yk_feed *feed, yk_time now)
{
    struct yk_supply supply;

    pthread_mutex_lock(&feed->lock);
    supply = yk_receiver_supply(&feed->receiver, now);
    pthread_mutex_unlock(&feed->lock);
    return supply;
}

unsigned yk_feed_frames_after(struct yk_feed *feed, double position)
{
    unsigned frames;

    pthread_mutex_lock(&feed->lock);
    frames = yk_receiver_frames_after(&feed->receiver, position);
    pthread_mutex_unlock(&feed->lock);
    return frames;
}

/* The kernel's time is the same on all screens, however late this process runs. */
static yk_time arrival_of(struct msghdr *message, yk_time now)
{
    const struct cmsghdr *header = CMSG_FIRSTHDR(message);
    yk_time age = 0;
    struct timespec time;

    if (header != NULL && header->cmsg_level == SOL_SOCKET &&
        header->cmsg_type == SCM_TIMESTAMPNS && header->cmsg_len == CMSG_LEN(sizeof time)) {
        memcpy(&time, CMSG_DATA(header), sizeof time);
        age = (yk_time)yk_wall_now() - (yk_time)time.tv_sec * YK_SECOND - (yk_time)time.tv_nsec;
    }
    return age < AGE_MAX && age < now ? now - age : now;
}

/* Returns false when the socket is empty. */
static bool receive_one(struct yk_feed *feed, int socket)
{
    static uint8_t datagram[DATAGRAM_MAX];
    _Alignas(struct cmsghdr) uint8_t control[2 * CMSG_SPACE(sizeof(struct timespec))];
    struct sockaddr_in from = {0};
    struct msghdr message = {.msg_name = &from,
                             .msg_namelen = sizeof from,
                             .msg_iov = &(struct iovec){datagram, sizeof datagram},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    ssize_t size = recvmsg(socket, &message, MSG_DONTWAIT);
    struct yk_address address;
    yk_time now = yk_now(), arrival;

    if (size < 0) {
        return false;
    }
    arrival = arrival_of(&message, now);
    if (now - arrival >= STALL_TIME) {
        feed->receiver.disturbed_at = now;
    }
    address.port = ntohs(from.sin_port);
    memcpy(address.ip, &from.sin_addr, sizeof address.ip);
    feed->stream +=
        yk_receiver_handle(&feed->receiver, address, (struct yk_slice){datagram, (size_t)size},
                           advance(feed, arrival));
    return true;
}

void yk_feed_receive(struct yk_feed *feed, int socket)
{
    struct yk_remux *remux = &feed->receiver.remux;
    int count = 0;

    pthread_mutex_lock(&feed->lock);
    remux->has_new_audio = false;
    while (count < TURN_MAX && receive_one(feed, socket)) {
        count++;
    }
    /* Part of a frame is of no use to the reader, and each wake-up costs time. */
    if (feed->stream == feed->withheld || (remux->has_whole_frames && remux->video_counter >= 0 &&
                                           !remux->has_new_audio && count < TURN_MAX)) {
        pthread_mutex_unlock(&feed->lock);
    } else {
        wake_and_unlock(feed);
    }
}

void yk_feed_report(struct yk_feed *feed, struct yk_screen_facts *facts, yk_time since, yk_time now)
{
    pthread_mutex_lock(&feed->lock);
    yk_receiver_report(&feed->receiver, facts, since, now);
    pthread_mutex_unlock(&feed->lock);
}

size_t yk_feed_read(struct yk_feed *feed, uint64_t stream, uint8_t *out, size_t capacity)
{
    size_t size = 0;

    pthread_mutex_lock(&feed->lock);
    while (stream > feed->canceled &&
           (stream != feed->stream || stream == feed->withheld ||
            (size = yk_remux_read(&feed->receiver.remux, out, capacity)) == 0)) {
        pthread_cond_wait(&feed->changed, &feed->lock);
    }
    pthread_mutex_unlock(&feed->lock);
    return size;
}

void yk_feed_cancel(struct yk_feed *feed, uint64_t stream)
{
    pthread_mutex_lock(&feed->lock);
    feed->canceled = feed->canceled > stream ? feed->canceled : stream;
    wake_and_unlock(feed);
}
