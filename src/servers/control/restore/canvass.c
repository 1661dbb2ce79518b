#include "control/restore/canvass.h"

#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/connect.h"
#include "box/link/key_round.h"
#include "control/core/model/values.h"
#include "core/wire/auth.h"

#define WEB_UI_PORT 9755
/* In the report of 0.3.0, which has no other way to name its key. */
#define SIGNS_WITH "ok      key       signs with "

static struct in_addr address_of(const struct yk_ballot *ballot)
{
    return (struct in_addr){inet_addr(ballot->box.address)};
}

/* Takes `arguments`. */
static enum yk_box_outcome call_box(const struct yk_ballot *ballot, enum yk_box_verb verb,
                                    json_t *arguments, struct yk_box_reply *reply)
{
    struct yk_box_request request = {.verb = verb, .arguments = arguments};
    struct yk_box_secret proof;

    yk_box_secret_from_key(&proof, &ballot->key);

    enum yk_box_outcome outcome = yk_box_call(address_of(ballot), &proof, &request, reply);

    yk_box_request_clear(&request);
    return outcome;
}

static void set_fingerprint(struct yk_ballot *ballot)
{
    struct yk_auth auth;

    yk_auth_init(&auth, (struct yk_slice){ballot->token.key, ballot->token.key_size},
                 (struct yk_slice){NULL, 0});
    memcpy(ballot->fingerprint, auth.key.fingerprint, sizeof ballot->fingerprint);
    yk_auth_fini(&auth);
}

/* ---- asking */

static bool serves_web_ui(const struct yk_ballot *ballot)
{
    const struct sockaddr_in peer = {
        .sin_family = AF_INET, .sin_port = htons(WEB_UI_PORT), .sin_addr = address_of(ballot)};
    struct pollfd watched = {.fd = yk_connect(&peer, NULL, NULL), .events = POLLOUT};
    bool is_open = watched.fd >= 0 && poll(&watched, 1, YK_BOX_CONNECT_LIMIT / YK_MS) == 1 &&
                   watched.revents == POLLOUT;

    close(watched.fd);
    return is_open;
}

static void ask_for_fingerprint(struct yk_ballot *ballot)
{
    struct yk_box_reply reply;

    call_box(ballot, YK_BOX_REPORT, NULL, &reply);

    const char *text = yk_text_of(reply.result, "text");
    const char *line = text != NULL ? strstr(text, SIGNS_WITH) : NULL;

    if (line != NULL && sscanf(line, SIGNS_WITH "%8[0-9a-f]", ballot->fingerprint) == 1) {
        ballot->kind = YK_BALLOT_FINGERPRINT;
    }
    yk_box_reply_clear(&reply);
}

static void ask(void *item)
{
    struct yk_ballot *ballot = item;
    struct yk_box_reply reply;
    enum yk_box_outcome outcome = call_box(ballot, YK_BOX_INVITE, NULL, &reply);
    const char *token = yk_text_of(reply.result, "token");

    if (token != NULL && yk_token_read(&ballot->token, token, &(struct yk_refusal){0})) {
        ballot->kind = YK_BALLOT_TOKEN;
        ballot->copy_counter = yk_integer_of(reply.result, "copy");
        ballot->is_copy_unknown = json_object_get(reply.result, "copy") == NULL;
        set_fingerprint(ballot);
    } else if (outcome == YK_BOX_REFUSED && yk_box_is_outdated(&reply)) {
        ask_for_fingerprint(ballot);
    } else if (outcome == YK_BOX_WRONG_SECRET) {
        ballot->kind = YK_BALLOT_OTHER_SITE;
    }
    ballot->serves_web_ui = yk_ballot_is_cast(ballot) && serves_web_ui(ballot);
    yk_box_reply_clear(&reply);
}

void yk_canvass_ask(struct yk_ballot *ballots, size_t count)
{
    yk_box_search_each(count, sizeof *ballots, ballots, ask);
}

/* ---- changing keys */

/* The new key is derived from the old one's fingerprint, so that a second attempt, on any box, has
 * the same. Whoever has the secret could ask the boxes for a random one just as well. */
static struct yk_ballot successor_of(const struct yk_ballot *old, const struct yk_box_key *secret)
{
    const struct yk_network network = YK_NETWORK_DEFAULT;
    struct yk_ballot next = {.kind = YK_BALLOT_TOKEN, .token.port = network.port};
    struct yk_box_key key = {""};
    char purpose[32];

    snprintf(purpose, sizeof purpose, "site key after %s", old->fingerprint);
    yk_box_key_derive(&key, secret, purpose, &(struct yk_refusal){0}); /* boxes refuse "" */
    memcpy(next.token.group, network.group, sizeof network.group);
    next.token.key_size = strlen(key.hex);
    memcpy(next.token.key, key.hex, next.token.key_size);
    set_fingerprint(&next);
    return next;
}

void yk_canvass_reunite(struct yk_ballot *ballots, size_t count, const struct yk_box_key *secret)
{
    for (const struct yk_ballot *old = ballots; old < ballots + count; old++) {
        struct yk_ballot next = successor_of(old, secret);

        for (struct yk_ballot *at = ballots; at < ballots + count; at++) {
            if (old->kind == YK_BALLOT_FINGERPRINT && at->kind == YK_BALLOT_FINGERPRINT &&
                old->may_vote && strcmp(at->fingerprint, next.fingerprint) == 0) {
                memcpy(at->fingerprint, old->fingerprint, sizeof at->fingerprint);
            }
        }
    }
}

struct round {
    struct yk_ballot to, next;
    enum yk_key_round due;
};

/* A box that an earlier attempt has changed refuses the first round, but not the others. */
static void send_round(void *item)
{
    struct round *round = item;
    bool is_first = round->due == YK_ROUND_ACCEPT;
    json_t *arguments =
        json_pack("{s:s, s:s, s:s*}", "round", yk_key_round_name(round->due), "fingerprint",
                  is_first ? round->to.fingerprint : round->next.fingerprint, "key",
                  is_first ? (char *)round->next.token.key : NULL);
    struct yk_box_reply reply;

    if (call_box(&round->to, YK_BOX_KEY, arguments, &reply) == YK_BOX_DONE ||
        (is_first && reply.reason == YK_BOX_CONFLICT)) {
        round->due++;
    }
    yk_box_reply_clear(&reply);
}

bool yk_canvass_rekey(const struct yk_ballot *ballots, size_t count, struct yk_ballot *winner,
                      const struct yk_box_key *secret, struct yk_refusal *why)
{
    static struct round rounds[YK_SEARCH_MAX]; /* too large for the stack */
    struct yk_ballot next = successor_of(winner, secret);
    size_t chosen = 0;

    for (size_t i = 0; i < count; i++) {
        if (yk_ballot_agrees(&ballots[i], winner)) {
            rounds[chosen++] = (struct round){ballots[i], next, YK_ROUND_ACCEPT};
        }
    }
    for (enum yk_key_round round = YK_ROUND_ACCEPT; round < YK_ROUND_END; round++) {
        yk_box_search_each(chosen, sizeof *rounds, rounds, send_round);
        for (const struct round *at = rounds; at < rounds + chosen; at++) {
            if (at->due == round) {
                return yk_refuse(
                    why, YK_EXIT_NOT_YET,
                    "The box %s at %s did not take the new site key. Switch it off and "
                    "on, and try again.",
                    at->to.box.id, at->to.box.address);
            }
        }
    }
    *winner = next;
    return true;
}
