#include "control/boxes/worker.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "cli/invitation.h"
#include "control/boxes/release.h"
#include "control/boxes/sealing.h"
#include "control/core/model/state.h"

_Static_assert(YK_CONTROL_PIECE_MAX == YK_BOX_PIECE_MAX, "a box accepts any piece");
_Static_assert(YK_TOKEN_MAX <= YK_BOX_TOKEN_SIZE, "a request holds any token");

struct yk_box_task {
    struct yk_box_task *next;
    struct yk_box_worker *worker;
    struct yk_box_job job;
    struct yk_box_results results;
    struct yk_box_secret proof;
    struct yk_access access; /* without the keys */
    char fingerprint[YK_FINGERPRINT_SIZE];
    struct yk_box_key rotated_key; /* replaces the credential, which dates from the start */
    bool is_rotating;
    struct peer {
        struct yk_box_task *task;
        uv_thread_t thread;
        bool has_thread;
    } peers[YK_BOX_JOB_PEERS_MAX];
};

/* ---- in the thread */

/* The server keeps only hashes of the key, so the file or the credential is read again. */
static bool make_token(const struct yk_box_task *task, char text[YK_TOKEN_MAX],
                       struct yk_refusal *why)
{
    struct yk_token token = {.key_size = 0};
    struct yk_auth auth;

    if (task->access.open) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "this site has no key, which a box requires; run \"yoke join\" on the "
                         "control server's host, then restart yoke-control");
    }
    if (task->is_rotating) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "key rotation is in progress (psk_file_next); finish it before adopting "
                         "a box (Settings > Site key)");
    }
    if (!yk_invitation_fill(&token, &task->access, NULL, why)) {
        return false;
    }
    if (task->rotated_key.hex[0] != 0) {
        token.key_size = strlen(task->rotated_key.hex);
        memcpy(token.key, task->rotated_key.hex, token.key_size);
    }
    yk_auth_init(&auth, (struct yk_slice){token.key, token.key_size}, (struct yk_slice){NULL, 0});

    bool is_current = strcmp(auth.key.fingerprint, task->fingerprint) == 0;

    yk_token_write(&token, text);
    yk_auth_fini(&auth);
    explicit_bzero(&token, sizeof token);
    return is_current ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "key %s: has changed since the control server started; restart yoke-control",
                     task->access.psk_file);
}

static bool derive_proof(struct yk_box_task *task, const struct yk_box_key *secret,
                         struct yk_refusal *why)
{
    struct yk_box_key key;
    bool good = yk_box_key_derive(&key, secret, task->job.request.box, why);

    if (good) {
        yk_box_secret_from_key(&task->proof, &key);
    }
    explicit_bzero(&key, sizeof key);
    return good;
}

static bool prepare(struct yk_box_task *task, struct yk_refusal *why)
{
    struct yk_box_job *job = &task->job;
    struct yk_box_request *request = &job->request;
    char token[YK_TOKEN_MAX];
    bool good = true;

    if (request->verb == YK_BOX_HELLO) { /* fail before a box is contacted */
        good = make_token(task, token, why) && yk_box_key_make(&task->results.fresh_secret, why);
        explicit_bzero(token, sizeof token);
    } else if (request->verb == YK_BOX_ADOPT) {
        request->time_s = yk_wall_now() / (int64_t)YK_SECOND;
        good = make_token(task, request->token, why) &&
               yk_box_key_derive(&request->key, &job->secret, request->box, why);
    } else if (request->verb == YK_BOX_KEEP) {
        good = yk_sealing_fill(request, task->worker->database, why);
    } else if (request->verb == YK_BOX_REKEY) {
        good = yk_box_key_derive(&request->key, &job->secret, request->box, why);
    }
    if (!good || job->count == 0) {
        return good;
    }
    if (job->code.text[0] != 0) {
        return yk_box_secret_from_code(&task->proof, &job->code, why);
    }
    return derive_proof(task, job->old_secret.hex[0] != 0 ? &job->old_secret : &job->secret, why);
}

static void call_peer(void *owner)
{
    const struct peer *peer = owner;
    struct yk_box_task *task = peer->task;
    struct yk_box_result *result = &task->results.peers[peer - task->peers];
    struct in_addr address;

    if (inet_pton(AF_INET, task->job.addresses[peer - task->peers], &address) == 1) {
        result->outcome =
            yk_box_call_checked(address, &task->proof, &task->job.request, &result->reply);
    } else { /* from a record that was edited by hand */
        *result = (struct yk_box_result){YK_BOX_UNREACHABLE, {.error = "invalid address"}};
    }
}

/* In parallel, so that dead boxes cost one time limit together. */
static void call_peers(struct yk_box_task *task)
{
    const uv_thread_options_t options = {UV_THREAD_HAS_STACK_SIZE, YK_BOX_STACK_BYTES};
    struct peer *end = task->peers + task->job.count;

    for (struct peer *peer = task->peers; peer < end; peer++) {
        peer->task = task;
        peer->has_thread = task->job.count > 1 &&
                           uv_thread_create_ex(&peer->thread, &options, call_peer, peer) == 0;
    }
    for (struct peer *peer = task->peers; peer < end; peer++) {
        if (peer->has_thread) {
            uv_thread_join(&peer->thread);
        } else {
            call_peer(peer);
        }
    }
}

static void end_task(struct yk_box_task *task)
{
    struct yk_box_worker *worker = task->worker;

    pthread_mutex_lock(&worker->threads.mutex);
    task->next = worker->ended;
    worker->ended = task;
    yk_box_threads_unlock(&worker->threads, true);
}

static void *run(void *owner)
{
    struct yk_box_task *task = owner;
    struct yk_refusal why;

    if (prepare(task, &why)) {
        call_peers(task);
        /* The reply to `rekey` can be lost after the box has saved its new key. */
        if (task->job.old_secret.hex[0] != 0 &&
            task->results.peers[0].outcome == YK_BOX_WRONG_SECRET &&
            derive_proof(task, &task->job.secret, &why)) {
            call_peers(task);
        }
    } else {
        memcpy(task->results.problem, why.text, sizeof why.text);
    }
    end_task(task);
    return NULL;
}

/* ---- on the loop */

static void on_ended(uv_async_t *ended)
{
    struct yk_box_worker *worker = ended->data;

    pthread_mutex_lock(&worker->threads.mutex);

    struct yk_box_task *task = worker->ended;

    worker->ended = NULL;
    pthread_mutex_unlock(&worker->threads.mutex);
    for (struct yk_box_task *next = NULL; task != NULL; task = next) {
        next = task->next;
        worker->done(worker->owner, &task->results); /* may begin other jobs */
        for (size_t i = 0; i < task->job.count; i++) {
            yk_box_reply_clear(&task->results.peers[i].reply);
        }
        json_decref(task->job.request.arguments);
        if (task->job.request.verb == YK_BOX_KEEP) {
            free(task->job.request.payload.bytes);
        }
        yk_piece_drop(task->job.piece);
        explicit_bzero(task, sizeof *task);
        free(task);
    }
}

void yk_box_worker_open(struct yk_box_worker *worker, uv_loop_t *loop)
{
    yk_box_threads_open(&worker->threads, loop, worker, on_ended);
}

void yk_box_worker_begin(struct yk_box_worker *worker, const struct yk_box_job *job)
{
    struct yk_box_task *task = yk_allocate(sizeof *task);
    struct yk_refusal why;

    assert(job->count <= YK_BOX_JOB_PEERS_MAX);
    task->worker = worker;
    task->job = *job;
    task->job.request.arguments = json_deep_copy(job->request.arguments);
    if (job->piece != NULL) {
        task->job.request.payload = yk_piece_hold(job->piece)->payload;
    }
    task->results.number = job->number;
    task->access.network = worker->config->network;
    task->access.open = !worker->auth->key.set;
    task->is_rotating = worker->auth->next.set;
    memcpy(task->access.psk_file, worker->config->psk_file, sizeof task->access.psk_file);
    memcpy(task->fingerprint, worker->auth->key.fingerprint, sizeof task->fingerprint);
    task->rotated_key = worker->own_key.current;
    if (job->request.verb == YK_BOX_KEY &&
        !yk_own_key_prepare(&worker->own_key, worker->auth, &task->job, &why)) {
        memcpy(task->results.problem, why.text, sizeof why.text);
        end_task(task);
        return;
    }
    if (yk_box_thread_start(run, task)) {
        return;
    }
    yk_append(task->results.problem, sizeof task->results.problem, "",
              "cannot start a thread to contact the box; check the task and memory limits of "
              "yoke-control");
    end_task(task);
}
