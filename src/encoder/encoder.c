/* yoke-encoder: encodes what "driver.source" names, and sends it to a multicast group. The agent
 * starts it, with a socket as standard input: each byte that comes asks for a key frame, and a
 * byte goes back each second in which datagrams were sent. */
#include <arpa/inet.h>
#include <errno.h>
#include <libavutil/log.h>
#include <libavutil/time.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "encoder/sender.h"
#include "encoder/source.h"
#include "media/sandbox.h"

#define LATE_MAX 500000         /* us; what was missed in a longer pause is not made up for */
#define REPORT_PERIOD 1000000   /* us */
#define SEND_TIMEOUT 3000000    /* us in which every send fails, until the encoder exits */
#define WARNING_PERIOD 60000000 /* us between two warnings about failed sends */

struct encoder {
    struct yk_source source;
    struct yk_sender *sender;
    int64_t origin; /* us of the clock when time 0 of the source was due */
    int64_t reported_at;
    unsigned long reported; /* datagrams at that time */
    int64_t next_warning_at;
};

/* ---- the agent */

static void complain(const struct yk_refusal *why)
{
    fprintf(stderr, "%s\n", why->text);
}

static bool is_key_frame_wanted(void)
{
    char requests[64];
    bool is_wanted = false;

    while (recv(STDIN_FILENO, requests, sizeof requests, MSG_DONTWAIT) > 0) {
        is_wanted = true;
    }
    return is_wanted;
}

static void report(struct encoder *encoder)
{
    int64_t now = av_gettime_relative();
    unsigned long count = yk_sender_count(encoder->sender);

    if (count != encoder->reported && now - encoder->reported_at >= REPORT_PERIOD) {
        (void)!send(STDIN_FILENO, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
        encoder->reported = count;
        encoder->reported_at = now;
    }
}

/* Logs failed sends. False and `why` when nothing gets out any more, so that the agent reports the
 * cause. A link that is down is waited for, because the stream then resumes without a restart. */
static bool check_sending(struct encoder *encoder, struct yk_refusal *why)
{
    int error = yk_sender_pop_error(encoder->sender);
    bool is_offline = error == ENETDOWN || error == ENETUNREACH;
    int64_t now = av_gettime_relative();

    if (error == 0) {
        return true;
    }
    yk_refuse(why, YK_EXIT_NOT_YET, "the group cannot be sent to: %s; %s", strerror(error),
              error == EPERM ? "allow the stream in this host's firewall"
                             : "look at the interface with \"ip address\"");
    if (!is_offline && now - encoder->reported_at > SEND_TIMEOUT) {
        return false;
    }
    if (now >= encoder->next_warning_at) {
        complain(why);
        encoder->next_warning_at = now + WARNING_PERIOD;
    }
    return true;
}

/* ---- frames */

/* Waits until a frame is due. A device does that by itself. */
static void wait_until_due(struct encoder *encoder, int64_t time)
{
    int64_t late = av_gettime_relative() - encoder->origin - time;

    if (late > LATE_MAX) {
        encoder->origin += late;
    } else if (late < 0 && !encoder->source.kind->is_live) {
        av_usleep((unsigned)-late);
    }
}

/* Sends the sound up to that time. Where it fails, the pictures go on without it. */
static void send_sound(struct encoder *encoder, int64_t until)
{
    struct yk_track *track = encoder->source.sound;
    AVFrame *frame;
    int64_t time;
    int error = 0;

    while (track != NULL && error >= 0 && (frame = yk_track_next(track, &time, &error)) != NULL &&
           time <= until) {
        wait_until_due(encoder, time);
        error = yk_sender_sound(encoder->sender, frame);
        yk_track_release(track);
    }
}

/* Sends pictures until the source or the network fails, and fills `why`. */
static void run(struct encoder *encoder, struct yk_refusal *why)
{
    struct yk_track *track = encoder->source.pictures;
    AVFrame *frame;
    int64_t time;
    int error = 0;

    while (error >= 0 && (frame = yk_track_next(track, &time, &error)) != NULL) {
        send_sound(encoder, time);
        wait_until_due(encoder, time);
        error = yk_sender_picture(encoder->sender, frame, is_key_frame_wanted());
        yk_track_release(track);
        report(encoder);
        if (!check_sending(encoder, why)) {
            return;
        }
    }
    yk_source_refuse(&encoder->source, error, why);
}

/* ---- start */

/* From here on, this process can use no file but the source's, open no socket, and send to the
 * group only. Where a kernel or a service forbids to give that up, it goes on. */
static void give_up_rights(const struct yk_source *source)
{
    const char *const files[] = {source->path, NULL};
    struct yk_refusal why;

    if (!yk_sandbox_files(YK_SANDBOX_ENCODER, files, &why)) {
        complain(&why);
    }
    if (!yk_sandbox_addresses(&why) || !yk_sandbox_calls(YK_SANDBOX_ENCODER, &why)) {
        complain(&why);
    }
}

static bool open_all(struct encoder *encoder, struct yk_sender_settings *settings,
                     struct yk_refusal *why)
{
    struct yk_source *source = &encoder->source;
    bool needs_server = source->kind->needs_display;
    int socket = yk_sender_open_socket(settings, why);
    struct yk_refusal memory;

    if (socket < 0) {
        return false;
    }
    if (!yk_sandbox_memory(&memory)) {
        complain(&memory);
    }
    if (!needs_server) {
        give_up_rights(source);
    }
    if (!yk_source_open(source, settings->width, settings->height, settings->frame_rate, why)) {
        return false;
    }
    if (needs_server) {
        give_up_rights(source);
    }
    settings->has_sound = source->sound != NULL;
    encoder->sender = yk_sender_open(settings, socket, why);
    return encoder->sender != NULL;
}

/* The agent has checked all values. */
static bool read_arguments(struct yk_sender_settings *settings, int count, char **arguments)
{
    settings->group.sin_family = AF_INET;
    if (count != 8 || inet_pton(AF_INET, arguments[2], &settings->group.sin_addr) != 1 ||
        inet_pton(AF_INET, arguments[4], &settings->interface) != 1 ||
        sscanf(arguments[5], "%dx%d", &settings->width, &settings->height) != 2) {
        return false;
    }
    settings->group.sin_port = htons((uint16_t)atoi(arguments[3]));
    settings->frame_rate = atoi(arguments[6]);
    settings->kbits_per_s = atoi(arguments[7]);
    return settings->frame_rate > 0 && settings->kbits_per_s > 0;
}

int main(int argc, char **argv)
{
    struct yk_sender_settings settings = {.width = 0};
    struct encoder encoder = {.origin = 0};
    struct yk_refusal why;

    if (!read_arguments(&settings, argc, argv) || !yk_source_init(&encoder.source, argv[1])) {
        fprintf(stderr, "usage: yoke-encoder SOURCE GROUP PORT INTERFACE-ADDRESS WIDTHxHEIGHT "
                        "FRAME-RATE KBITS-PER-S\n");
        return YK_EXIT_USAGE;
    }
    av_log_set_level(AV_LOG_QUIET); /* its messages mean something to developers only */
    if (open_all(&encoder, &settings, &why)) {
        run(&encoder, &why);
    }
    complain(&why);
    return (int)why.exit;
}
