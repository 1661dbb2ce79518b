#include "control/boxes/own_key.h"

#include <assert.h>

#include "box/link/key_round.h"
#include "config/guard.h"
#include "control/core/model/values.h"

bool yk_own_key_prepare(struct yk_own_key *own, struct yk_auth *auth, struct yk_box_job *job,
                        struct yk_refusal *why)
{
    json_t *arguments = job->request.arguments;
    enum yk_key_round round = yk_key_round_parse(yk_text_of(arguments, "round"));
    struct yk_auth fresh;

    if (job->count > 0) {
        if (round == YK_ROUND_ACCEPT) {
            json_object_set_new(arguments, "key", json_string(own->fresh.hex));
        }
        return true;
    }
    if (round == YK_ROUND_CHECK) {
        (void)yk_guard_memory(own, sizeof *own); /* loading the key has warned of a low limit */
        return yk_box_key_make(&own->fresh, why);
    }
    yk_auth_init(&fresh, yk_slice_of(own->fresh.hex), (struct yk_slice){NULL, 0});
    assert(fresh.key.set);
    if (round == YK_ROUND_ACCEPT) {
        auth->next = fresh.key;
    } else if (round == YK_ROUND_DROP) {
        explicit_bzero(&auth->next, sizeof auth->next);
    } else if (!yk_text_is(yk_text_of(arguments, "fingerprint"), auth->key.fingerprint)) {
        auth->next = auth->key;
        auth->key = fresh.key;
        own->current = own->fresh;
    }
    yk_auth_fini(&fresh);
    return true;
}
