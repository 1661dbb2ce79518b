#include "screen/feed.h"

#include <arpa/inet.h>

#define DATAGRAM_MAX 65536
#define TURN_MAX 256 /* datagrams: then others have their turn */

void yk_feed_init(struct yk_feed *feed)
{
    pthread_mutex_init(&feed->lock, NULL);
    pthread_cond_init(&feed->changed, NULL);
    feed->stream = feed->canceled = 0;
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

void yk_feed_tick(struct yk_feed *feed, yk_time now)
{
    pthread_mutex_lock(&feed->lock);
    feed->stream += yk_receiver_tick(&feed->receiver, now);
    wake_and_unlock(feed);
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

struct yk_supply yk_feed_supply(struct yk_feed *feed)
{
    struct yk_supply supply;

    pthread_mutex_lock(&feed->lock);
    supply = yk_receiver_supply(&feed->receiver);
    pthread_mutex_unlock(&feed->lock);
    return supply;
}

void yk_feed_receive(struct yk_feed *feed, int socket, yk_time now)
{
    static uint8_t datagram[DATAGRAM_MAX];

    pthread_mutex_lock(&feed->lock);
    for (int i = 0; i < TURN_MAX; i++) {
        struct sockaddr_in from = {0};
        struct yk_address address;
        socklen_t size_of_from = sizeof from;
        ssize_t size = recvfrom(socket, datagram, sizeof datagram, MSG_DONTWAIT,
                                (struct sockaddr *)&from, &size_of_from);

        if (size < 0) {
            break;
        }
        address.port = ntohs(from.sin_port);
        memcpy(address.ip, &from.sin_addr, sizeof address.ip);
        feed->stream += yk_receiver_handle(&feed->receiver, address,
                                           (struct yk_slice){datagram, (size_t)size}, now);
    }
    wake_and_unlock(feed);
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
           (stream != feed->stream ||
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
