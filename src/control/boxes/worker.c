#include "control/boxes/worker.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "cli/invitation.h"
#include "control/core/model/values.h"

#define PEER_STACK_BYTES ((size_t)512 * 1024)

_Static_assert(YK_TOKEN_MAX <= YK_BOX_TOKEN_SIZE, "a request holds any token");

struct yk_box_task {
    struct yk_box_job job;
    struct yk_box_results results;
    struct yk_box_secret proof;
    struct yk_access access; /* without the keys */
    char fingerprint[YK_FINGERPRINT_SIZE];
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
                         "a box");
    }
    if (!yk_invitation_fill(&token, &task->access, NULL, why)) {
        return false;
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

static bool prepare(struct yk_box_task *task, struct yk_refusal *why)
{
    struct yk_box_job *job = &task->job;
    struct yk_box_request *request = &job->request;
    struct yk_box_key key;
    char token[YK_TOKEN_MAX];
    bool good = true;

    if (request->verb == YK_BOX_HELLO) { /* fail before a box is contacted */
        good = make_token(task, token, why) && yk_box_key_make(&task->results.fresh_secret, why);
        explicit_bzero(token, sizeof token);
    } else if (request->verb == YK_BOX_ADOPT) {
        request->time_s = yk_wall_now() / (int64_t)YK_SECOND;
        good = make_token(task, request->token, why) &&
               yk_box_key_derive(&request->key, &job->secret, request->box, why);
    }
    if (!good || job->count == 0) {
        return good;
    }
    if (job->code.text[0] != 0) {
        return yk_box_secret_from_code(&task->proof, &job->code, why);
    }
    good = yk_box_key_derive(&key, &job->secret, request->box, why);
    if (good) {
        yk_box_secret_from_key(&task->proof, &key);
    }
    explicit_bzero(&key, sizeof key);
    return good;
}

static void call_peer(void *owner)
{
    const struct peer *peer = owner;
    struct yk_box_task *task = peer->task;
    struct yk_box_result *result = &task->results.peers[peer - task->peers];
    struct in_addr address;

    if (inet_pton(AF_INET, task->job.addresses[peer - task->peers], &address) == 1) {
        result->outcome = yk_box_call(address, &task->proof, &task->job.request, &result->reply);
    } else { /* from a record that was edited by hand */
        *result = (struct yk_box_result){YK_BOX_UNREACHABLE, {.error = "invalid address"}};
    }
}

/* In parallel, so that dead boxes cost one time limit together. */
static void call_peers(struct yk_box_task *task)
{
    const uv_thread_options_t options = {UV_THREAD_HAS_STACK_SIZE, PEER_STACK_BYTES};
    struct peer *end = task->peers + task->job.count;

    for (struct peer *peer = task->peers; peer < end; peer++) {
        peer->task = task;
        peer->has_thread = uv_thread_create_ex(&peer->thread, &options, call_peer, peer) == 0;
    }
    for (struct peer *peer = task->peers; peer < end; peer++) {
        if (peer->has_thread) {
            uv_thread_join(&peer->thread);
        } else {
            call_peer(peer);
        }
    }
}

static void *run(void *owner)
{
    struct yk_box_worker *worker = owner;
    struct yk_box_task *task = worker->task;
    struct yk_refusal why;

    if (prepare(task, &why)) {
        call_peers(task);
    } else {
        memcpy(task->results.problem, why.text, sizeof why.text);
    }
    pthread_mutex_lock(&worker->mutex);
    if (!worker->is_closed) {
        uv_async_send(&worker->ended);
    }
    pthread_mutex_unlock(&worker->mutex);
    return NULL;
}

/* ---- on the loop */

static void on_ended(uv_async_t *ended)
{
    struct yk_box_worker *worker = ended->data;

    pthread_mutex_lock(&worker->mutex); /* orders the thread's writes before our reads */

    struct yk_box_task *task = worker->task;

    worker->task = NULL;
    pthread_mutex_unlock(&worker->mutex);
    worker->done(worker->owner, &task->results); /* may begin the next job */
    explicit_bzero(task, sizeof *task);
    free(task);
}

void yk_box_worker_open(struct yk_box_worker *worker, uv_loop_t *loop)
{
    pthread_mutex_init(&worker->mutex, NULL);
    uv_async_init(loop, &worker->ended, on_ended);
    worker->ended.data = worker;
}

void yk_box_worker_begin(struct yk_box_worker *worker, const struct yk_box_job *job)
{
    struct yk_box_task *task = yk_allocate(sizeof *task);
    pthread_t thread;

    assert(worker->task == NULL && job->count <= YK_BOX_JOB_PEERS_MAX);
    worker->task = task;
    task->job = *job;
    task->access.network = worker->config->network;
    task->access.open = !worker->auth->key.set;
    task->is_rotating = worker->auth->next.set;
    memcpy(task->access.psk_file, worker->config->psk_file, sizeof task->access.psk_file);
    memcpy(task->fingerprint, worker->auth->key.fingerprint, sizeof task->fingerprint);
    if (pthread_create(&thread, NULL, run, worker) == 0) {
        pthread_detach(thread);
        return;
    }
    yk_append(task->results.problem, sizeof task->results.problem, "",
              "cannot start a thread to contact the box; check the task and memory limits of "
              "yoke-control");
    uv_async_send(&worker->ended);
}

void yk_box_worker_close(struct yk_box_worker *worker)
{
    pthread_mutex_lock(&worker->mutex);
    worker->is_closed = true;
    pthread_mutex_unlock(&worker->mutex);
    uv_close((uv_handle_t *)&worker->ended, NULL);
}
