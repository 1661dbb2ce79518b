#include "cli/next_key.h"

#include <stdlib.h>
#include <string.h>

#include "cli/ping_loop.h"
#include "cli/writer.h"
#include "command/print.h"
#include "diagnosis/location.h"

static bool has_next_key(const struct yk_context *context, struct yk_refusal *why)
{
    return context->access.auth.next.set ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "--next-key: this command has no next key; run it as root on a host that "
                     "has \"psk_file_next\" (see docs/operate/key-rotation.md)");
}

/* Round 2 swaps the files, after which this host's next key may be the old one. */
static bool check_round(const struct yk_context *context, struct yk_refusal *why)
{
    const char *next = context->access.auth.next.fingerprint;
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next_live(&context->observer->site.peers, peer)) != NULL) {
        if (strcmp(peer->key, next) == 0) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "--next-key: %s signs with the key %s, so round 2 has begun; finish "
                             "that round on every host, and check it with yoke list",
                             peer->entry.id.text, next);
        }
    }
    return true;
}

/* Only a node that answers the current key is proved to lack the next one. */
static struct yk_check verdict_of(const struct yk_context *context, const struct yk_ping *with_next,
                                  const struct yk_ping *with_current)
{
    const struct yk_peer *peer = yk_peers_find(&context->observer->site.peers, &with_next->node);
    struct yk_check check = {.name = "next-key", .verdict = YK_CHECK_UNCHECKED};
    const char *finding = "is unchecked";

    if (with_next->result == YK_PING_YES) {
        check.verdict = YK_CHECK_OK;
        finding = "accepts it";
    } else if (with_next->result == YK_PING_NO && with_current->result == YK_PING_YES) {
        check.verdict = YK_CHECK_BROKEN;
        finding = "has missed round 1: it answers only the current key";
    } else if (with_next->result == YK_PING_NO) {
        finding = "is unchecked: it has answered neither key";
    }
    snprintf(check.text, sizeof check.text, "%s at %s %s", with_next->node.text,
             peer != NULL ? YK_HOST_TEXT(peer) : "an unknown address", finding);
    if (with_next->result != YK_PING_YES && with_next->result != YK_PING_NO) {
        yk_ping_add_doubt(&check, with_next);
    }
    return check;
}

/* The first key signs; both verify. */
static void swap_keys(struct yk_auth *auth)
{
    struct yk_auth swapped = {.key = auth->next, .next = auth->key};

    *auth = swapped;
    yk_auth_fini(&swapped);
}

/* `pings` has room for twice `count`: the silent nodes are asked again with the current key. */
static void ask_all(struct yk_transmitter *transmitter, struct yk_ping *pings, size_t count)
{
    swap_keys(&transmitter->context->access.auth);
    yk_ping_loop(transmitter, pings, count);
    swap_keys(&transmitter->context->access.auth);
    for (size_t i = 0; i < count; i++) {
        if (pings[i].result == YK_PING_NO) {
            pings[count + i].node = pings[i].node;
        }
    }
    yk_ping_loop(transmitter, pings + count, count);
}

static int report(const struct yk_context *context, const struct yk_ping *pings, size_t count,
                  bool json)
{
    size_t sums[YK_CHECK_UNCHECKED + 1] = {0};

    for (size_t i = 0; i < count; i++) {
        const struct yk_check check = verdict_of(context, &pings[i], &pings[count + i]);

        sums[check.verdict]++;
        if (json || check.verdict != YK_CHECK_OK) {
            yk_writer(json)->check(stdout, &pings[i].node, &check);
        }
    }
    if (!json) {
        yk_print(stdout, "next key %s: %zu accepted, %zu missed, %zu unchecked",
                 context->access.auth.next.fingerprint, sums[YK_CHECK_OK], sums[YK_CHECK_BROKEN],
                 sums[YK_CHECK_UNCHECKED]);
    }
    if (sums[YK_CHECK_BROKEN] > 0) {
        return YK_EXIT_NO;
    }
    return count > 0 && sums[YK_CHECK_OK] == count ? YK_EXIT_OK : YK_EXIT_UNANSWERED;
}

int yk_next_key_check(struct yk_transmitter *transmitter, struct yk_local *local, bool json)
{
    struct yk_context *context = transmitter->context;
    struct yk_ping *pings = nullptr;
    struct yk_refusal why;
    size_t count;
    int status;

    if (!has_next_key(context, &why) ||
        (pings = yk_pings_for_site(context, local, &count, &why)) == nullptr ||
        !check_round(context, &why)) {
        yk_print_error("%s", why.text);
        status = (int)why.exit;
    } else {
        ask_all(transmitter, pings, count);
        status = report(context, pings, count, json);
    }
    free(pings);
    return status;
}
