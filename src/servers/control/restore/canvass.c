#include "control/restore/canvass.h"

#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/connect.h"
#include "control/core/model/values.h"
#include "core/wire/auth.h"

#define WEB_UI_PORT 9755

static struct in_addr address_of(const struct yk_ballot *ballot)
{
    return (struct in_addr){inet_addr(ballot->box.address)};
}

static void set_fingerprint(struct yk_ballot *ballot)
{
    struct yk_auth auth;

    yk_auth_init(&auth, (struct yk_slice){ballot->token.key, ballot->token.key_size},
                 (struct yk_slice){NULL, 0});
    memcpy(ballot->fingerprint, auth.key.fingerprint, sizeof ballot->fingerprint);
    yk_auth_fini(&auth);
}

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

static void ask(void *item)
{
    struct yk_ballot *ballot = item;
    struct yk_box_reply reply;
    struct yk_box_secret proof;

    yk_box_secret_from_key(&proof, &ballot->key);

    enum yk_box_outcome outcome = yk_box_call(
        address_of(ballot), &proof, &(struct yk_box_request){.verb = YK_BOX_INVITE}, &reply);
    const char *token = yk_text_of(reply.result, "token");

    if (token != NULL && yk_token_read(&ballot->token, token, &(struct yk_refusal){0})) {
        ballot->kind = YK_BALLOT_TOKEN;
        ballot->copy_counter = yk_integer_of(reply.result, "copy");
        set_fingerprint(ballot);
    } else if (outcome == YK_BOX_REFUSED && reply.version[0] == '\0') {
        ballot->kind = YK_BALLOT_TOO_OLD;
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
