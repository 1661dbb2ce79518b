#include "cli/context.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/build.h"
#include "base/interface.h"
#include "command/print.h"

#define FAILED_PAUSE (100 * YK_MS) /* wait after a read that failed */

struct yk_context *yk_context_open(const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_context *context = yk_new(sizeof *context, why);
    struct yk_options own = *options;

    if (context == NULL) {
        return NULL;
    }
    context->socket.fd = -1;
    context->about = options->words[0];
    context->may_need_root = !options->may_lack_key && yk_access_is_denied(options);
    own.may_lack_key = options->may_lack_key || context->may_need_root;
    if (yk_access_read(&context->access, &own, why)) {
        context->observer =
            yk_access_observe(&context->access, YK_TRACKED_DEFAULT, yk_wall_now(), yk_now(), why);
    }
    if (context->observer == NULL) {
        yk_context_close(context);
        return NULL;
    }
    if (context->about != NULL) {
        yk_id_parse(&context->observer->site.sought, yk_slice_of(context->about));
    }
    return context;
}

void yk_context_close(struct yk_context *context)
{
    if (context->socket.fd >= 0) {
        yk_socket_close(&context->socket);
    }
    yk_auth_fini(&context->access.auth);
    free(context->observer);
    free(context);
}

void yk_context_found_site(struct yk_context *context)
{
    if (context->may_need_root) {
        context->may_need_root = false;
        yk_access_warn_open();
    }
}

static bool await_open_site(struct yk_context *context, struct yk_refusal *why)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    yk_time until = context->joined + YK_LISTEN_TIME;

    while (peers->live_count == 0 && yk_now() < until) {
        yk_context_listen(context, until, NULL, NULL);
    }
    if (peers->live_count == 0) {
        context->is_isolated = true;
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "this user cannot read the site's key and settings in /etc/yoke; run "
                         "this as root (sudo)");
    }
    yk_context_found_site(context);
    return true;
}

bool yk_context_join(struct yk_context *context, struct yk_refusal *why)
{
    struct in_addr address;
    int ifindex;

    if (context->joined != 0) {
        return true;
    }
    if (!yk_access_find_interface(&context->access, &ifindex, &address, why) ||
        (context->socket.fd < 0 &&
         !yk_socket_open(&context->socket, &context->access.network, why))) {
        return false;
    }
    if (!yk_socket_join(&context->socket, ifindex, address)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: cannot join the group: %s; select the control network's interface "
                         "with --interface (see \"ip -br address\")",
                         yk_context_network(context), strerror(errno));
    }
    context->joined = yk_now();
    /* The filter's count starts here. */
    yk_path_filter_recent(&context->path_filter, context->joined);
    return !context->may_need_root || await_open_site(context, why);
}

static void wait_readable(struct yk_context *context, yk_time until)
{
    /* A broken socket may stay readable and fail on each read. */
    bool failed = context->socket.read_error != 0;
    struct pollfd fd = {.fd = failed ? -1 : context->socket.fd, .events = POLLIN};
    yk_time now = yk_now();
    yk_time left = until > now ? until - now : 0;
    yk_time most = yk_socket_refresh(&context->socket, yk_wall_now());
    struct timespec timeout;

    most = failed && most > FAILED_PAUSE ? FAILED_PAUSE : most;
    left = left < most ? left : most;
    timeout = (struct timespec){.tv_sec = (time_t)(left / YK_SECOND),
                                .tv_nsec = (long)(left % YK_SECOND)};
    /* When it ends early, the caller checks the time and calls again. */
    ppoll(&fd, 1, &timeout, NULL);
}

static size_t read_batch(struct yk_context *context, void *owner,
                         void (*on_frame)(void *owner, const struct yk_frame *frame, yk_time now))
{
    size_t count = yk_socket_read(&context->socket);
    yk_time now = yk_now();

    for (size_t i = 0; i < count; i++) {
        const struct yk_datagram *datagram = &context->socket.batch[i];
        struct yk_received_frame received;

        yk_observer_receive(context->observer, datagram->bytes, datagram->from, now, &received);
        if (received.verdict != YK_DROP_NONE ||
            yk_id_equal(&received.frame.origin, &context->observer->site.self)) {
            continue;
        }
        context->accepted++;
        if (on_frame != NULL) {
            on_frame(owner, &received.frame, now);
        }
    }
    return count;
}

size_t yk_context_listen(struct yk_context *context, yk_time until, void *owner,
                         void (*on_frame)(void *owner, const struct yk_frame *frame, yk_time now))
{
    size_t total = 0, batches = 0;

    wait_readable(context, until);
    do {
        total += read_batch(context, owner, on_frame);
        batches++;
    } while (total == batches * YK_SOCKET_BATCH && batches < YK_SOCKET_BACKLOG &&
             yk_now() >= until);
    return total;
}

void yk_context_listen_until(struct yk_context *context, yk_time until)
{
    while (yk_now() < until) {
        yk_context_listen(context, until, NULL, NULL);
    }
    yk_peers_expire_all(&context->observer->site.peers, yk_now());
}

bool yk_is_on_this_host(const struct yk_peer *peer)
{
    char address[INET_ADDRSTRLEN];
    struct in_addr same;
    struct yk_refusal why;
    int ifindex;

    return peer != NULL && peer->source.address.ip[0] != 0 &&
           yk_peer_place(peer).network == YK_OWN_NETWORK &&
           inet_ntop(AF_INET, peer->source.address.ip, address, sizeof address) != NULL &&
           yk_interface_find(address, &ifindex, &same, &why);
}

const char *yk_context_network(const struct yk_context *context)
{
    return yk_access_network(&context->access.network);
}

void yk_context_diagnose(struct yk_context *context, struct yk_findings *findings)
{
    yk_time now = yk_now();
    struct yk_evidence evidence = {.site = &context->observer->site,
                                   .key = context->access.auth.key.fingerprint,
                                   .now = now,
                                   .is_settled = context->joined != 0 &&
                                                 now >= context->joined + YK_LISTEN_TIME,
                                   .wall_ns = yk_wall_now(),
                                   .built_ns = yk_build_time * (int64_t)YK_SECOND,
                                   .interface = context->access.network.interface,
                                   .network_problem = "",
                                   .receive_error = context->socket.read_error,
                                   .blocked = yk_socket_blocked(&context->socket),
                                   .send_failure = "",
                                   .save_failure = "",
                                   .filtered = yk_path_filter_recent(&context->path_filter, now)};
    struct yk_clocks clocks;

    yk_clocks_compare(&clocks, &context->observer->site.peers, 0);
    if (clocks.peers > 0 && yk_clock_is_apart(clocks.ahead_ms)) {
        evidence.clocks = &clocks;
    }
    yk_diagnose(findings, &evidence);
}

void yk_context_explain_silence(struct yk_context *context)
{
    yk_time listened = context->joined == 0 ? 0 : yk_now() - context->joined;
    struct yk_findings findings;
    bool is_explained = false;
    char duration[YK_DURATION_MAX];

    if (context->is_isolated) {
        return;
    }
    yk_context_diagnose(context, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        if (yk_cause_explains_silence(findings.list[i].cause)) {
            yk_print_error("%s", findings.list[i].text);
            is_explained = true;
        }
    }
    if (is_explained) {
        return;
    }
    if (context->has_other_key && context->other_key[0] == '\0') {
        yk_print_error("likely cause: key mismatch; a local agent has no key, but this command "
                       "uses key %s; omit the key, or configure the site key for that agent",
                       context->access.auth.key.fingerprint);
    } else if (context->has_other_key) {
        yk_print_error("likely cause: key mismatch; a local agent uses key %s; specify its "
                       "configuration with --config, or the key with --psk-file",
                       context->other_key);
    } else if (listened < YK_LISTEN_TIME) {
        yk_print_error("likely cause: the wait was too short (%s; nodes announce themselves every "
                       "2 s); allow at least 3 s",
                       yk_duration(duration, listened));
    }
}

void yk_context_explain_send_error(const struct yk_context *context, int error)
{
    yk_print_error("cannot send to %s: %s; check %s", yk_context_network(context), strerror(error),
                   error == EPERM ? "this host's firewall" : "the cable and --interface");
}
