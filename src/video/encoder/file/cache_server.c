#include "encoder/file/cache_server.h"

#include <dirent.h>
#include <fcntl.h>
#include <libavutil/cpu.h>
#include <libavutil/time.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/cache_folder.h"
#include "base/file.h"
#include "base/spawn.h"
#include "encoder/file/originals.h"
#include "encoder/file/prepare.h"
#include "encoder/source.h"

#define POLL_MS 500
#define PRUNE_US 60000000
#define RESERVE_MAX (INT64_C(1) << 30) /* bytes that stay free, or a quarter of a small disk */
#define NICENESS 10 /* with less weight, a host that live encoding saturates would never finish */
#define REFUSALS_MAX 256
#define PART "part" /* the copy that is being written */
#define KILLS_MAX 3 /* in a row; then the video stays live */

/* Descriptors, after those of the encoder were closed. */
enum { SOCKET = STDERR_FILENO + 1, FOLDER, FIRST_FREE };

struct refusal {
    struct yk_copy_key key;
    bool lacks_room;
    int64_t retry_room;
};

struct server {
    const struct yk_encoder_settings *settings;
    struct yk_originals originals;
    int64_t used; /* bytes in the folder, which only this process and its child change */
    struct yk_cache_request wanted, job; /* each with an empty key while there is none */
    pid_t child;                         /* 0: none */
    int part;
    int turn;     /* the parent folder; the host's sources lock it to prepare one video at a time */
    int64_t room; /* when the job began */
    int kills;
    struct refusal refusals[REFUSALS_MAX];
    size_t refusal_count;
};

static bool is_named(const struct yk_copy_key *key, const char *name)
{
    return strcmp(key->name, name) == 0;
}

/* ---- space */

/* Bytes that the cache may still take; negative if it has too many. With `margin`, it stays clear of
 * the reserve, so that a new copy is not deleted for the next line of a log. */
static int64_t spare_bytes(const struct server *server, bool has_margin)
{
    struct statvfs disk = {0};
    int64_t reserve;

    (void)fstatvfs(FOLDER, &disk);
    reserve = FFMIN((int64_t)disk.f_blocks * (int64_t)disk.f_frsize / 4, RESERVE_MAX);
    return FFMIN(server->settings->cache_mb * INT64_C(1000000) - server->used,
                 (int64_t)disk.f_bavail * (int64_t)disk.f_frsize - reserve -
                     (has_margin ? reserve / 8 : 0));
}

/* An open file would keep its space. The encoder notices, and plays the original. */
static void evict(const char *name)
{
    int fd = openat(FOLDER, name, O_WRONLY | O_NOFOLLOW | O_NONBLOCK);
    struct stat info;

    if (fstat(fd, &info) == 0 && info.st_nlink == 1) {
        (void)!ftruncate(fd, 0);
    }
    close(fd);
    (void)unlinkat(FOLDER, name, 0);
}

/* Deletes all but the copies of current files, or else any copies while space is short. */
static void sweep(struct server *server, bool is_for_space)
{
    struct dirent **entries = NULL;
    int count = scandirat(FOLDER, ".", &entries, NULL, NULL);

    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;

        if (is_for_space && spare_bytes(server, false) < 0) {
            evict(name);
            server->used = yk_cache_folder_bytes(FOLDER);
        } else if (!is_for_space && yk_originals_find(&server->originals, name) == NULL &&
                   !(server->child != 0 && strcmp(name, PART) == 0)) {
            (void)unlinkat(FOLDER, name, 0);
        }
        free(entries[i]);
    }
    free(entries);
}

/* ---- jobs */

static void refuse(const struct yk_cache_request *request, bool lacks_room)
{
    struct yk_cache_refusal refusal = {*request, lacks_room};

    (void)send(SOCKET, &refusal, sizeof refusal, MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* A video that did not fit is tried again when there is clearly more room. */
static void end_job(struct server *server, enum yk_preparation outcome)
{
    if (outcome != YK_PREPARED) {
        bool lacks_room = outcome == YK_PREPARATION_LACKS_ROOM;

        server->refusals[server->refusal_count++ % REFUSALS_MAX] = (struct refusal){
            server->job.key, lacks_room, .retry_room = server->room / 4 * 5 + (1 << 20)};
        refuse(&server->job, lacks_room);
    }
    (void)unlinkat(FOLDER, PART, 0);
    close(server->part);
    server->used = yk_cache_folder_bytes(FOLDER);
    (void)flock(server->turn, LOCK_UN);
    server->part = -1;
    server->child = 0;
    server->job.key.name[0] = '\0';
}

static void fail_job(struct server *server)
{
    fprintf(stderr, "%s is encoded live: %s: %s\n", server->job.label, server->settings->cache,
            strerror(errno));
    end_job(server, YK_PREPARATION_LACKS_ROOM);
}

/* It can write to the new copy and to the log, and nowhere else. */
static _Noreturn void be_child(const struct server *server, int original)
{
    const struct rlimit size = {(rlim_t)server->room, (rlim_t)server->room};
    const int input = STDIN_FILENO, output = STDOUT_FILENO;

    yk_spawn_rename("yoke-prepare");
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    signal(SIGXFSZ, SIG_IGN);
    (void)setrlimit(RLIMIT_FSIZE, &size);
    (void)!nice(NICENESS);
    (void)sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0});
    av_cpu_force_count(1); /* priorities do not count between control groups */
    dup2(original, input);
    dup2(server->part, output);
    closefrom(STDERR_FILENO + 1);
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    _exit((int)yk_prepare(input, server->job.label,
                          (struct yk_copy_writer){.fd = output, .key = server->job.key},
                          server->room, server->settings));
}

static void cancel_job(struct server *server)
{
    kill(server->child, SIGKILL);
    waitpid(server->child, NULL, 0);
    end_job(server, YK_PREPARED);
}

static void prune(struct server *server)
{
    if (yk_originals_list(&server->originals, server->settings)) {
        if (server->child != 0 &&
            yk_originals_find(&server->originals, server->job.key.name) == NULL) {
            cancel_job(server);
        }
        sweep(server, false);
    }
    server->used = yk_cache_folder_bytes(FOLDER);
}

/* The encoder names no file, so it can have only its source's files prepared. */
static void start_job(struct server *server)
{
    int original;

    prune(server);
    server->job = server->wanted;
    server->wanted.key.name[0] = '\0';
    server->room = FFMAX(spare_bytes(server, true), 0);
    original = yk_originals_open(&server->originals, server->job.key.name);
    if (original < 0) { /* it was replaced */
        end_job(server, YK_PREPARED);
        return;
    }
    server->part = openat(FOLDER, PART, O_WRONLY | O_CREAT | O_EXCL, 0600);
    server->child = server->part < 0 ? -1 : fork();
    if (server->child == 0) {
        be_child(server, original);
    } else if (server->child < 0) {
        fail_job(server);
    }
    close(original);
}

/* A copy gets its name only when all of it is on the disk. */
static void finish_job(struct server *server, int status)
{
    server->kills = WIFSIGNALED(status) ? server->kills + 1 : 0;
    if (WIFSIGNALED(status)) {
        bool may_repeat = server->kills < KILLS_MAX;

        fprintf(stderr, "%s is encoded live: preparing it ended with signal %d (%s); %s\n",
                server->job.label, WTERMSIG(status), strsignal(WTERMSIG(status)),
                may_repeat ? "it is tried again in its next turn"
                           : "check the host's free memory, and restart the source");
        end_job(server, may_repeat ? YK_PREPARED : YK_PREPARATION_UNSUITABLE);
    } else if (WEXITSTATUS(status) != YK_PREPARED) {
        end_job(server, WEXITSTATUS(status) == YK_PREPARATION_LACKS_ROOM
                            ? YK_PREPARATION_LACKS_ROOM
                            : YK_PREPARATION_UNSUITABLE);
    } else if (fdatasync(server->part) != 0 ||
               renameat(FOLDER, PART, FOLDER, server->job.key.name) != 0) {
        fail_job(server);
    } else {
        fprintf(stderr, "%s is prepared\n", server->job.label);
        end_job(server, YK_PREPARED);
    }
}

/* ---- requests */

static const struct refusal *find_refusal(const struct server *server,
                                          const struct yk_copy_key *key)
{
    for (size_t i = 0; i < FFMIN(server->refusal_count, REFUSALS_MAX); i++) {
        const struct refusal *refusal = &server->refusals[i];

        if (is_named(key, refusal->key.name) &&
            (!refusal->lacks_room || spare_bytes(server, true) < refusal->retry_room)) {
            return refusal;
        }
    }
    return NULL;
}

/* A running job could not use the room, and would not be repeated for so little. */
static void delete_unused(struct server *server, const char *name)
{
    if (server->child == 0 && unlinkat(FOLDER, name, 0) == 0) {
        server->used = yk_cache_folder_bytes(FOLDER);
        for (size_t i = 0; i < REFUSALS_MAX; i++) {
            server->refusals[i].retry_room = 0;
        }
    }
}

static void clean_key(struct yk_copy_key *key)
{
    key->name[sizeof key->name - 1] = '\0';
    key->name[strspn(key->name, "0123456789abcdef")] = '\0';
}

/* Only the latest request waits: each video asks again when it plays. The request comes from the
 * process that parses media, so it is not trusted. */
static bool read_request(struct server *server)
{
    struct yk_cache_request request;
    const char *name = request.key.name;
    const struct refusal *refusal;

    if (recv(SOCKET, &request, sizeof request, 0) != sizeof request) {
        return false;
    }
    clean_key(&request.key);
    clean_key(&request.unused);
    request.label[NAME_MAX] = '\0';
    if (request.is_damaged && unlinkat(FOLDER, name, 0) == 0) {
        fprintf(stderr, "%s is encoded live: its prepared copy is damaged\n", request.label);
    }
    delete_unused(server, request.unused.name);
    if ((refusal = find_refusal(server, &request.key)) != NULL) {
        /* If one copy was not deleted, asking for another would loop. */
        refuse(&request, refusal->lacks_room && request.unused.name[0] == '\0');
    } else if (!is_named(&server->job.key, name) &&
               (request.is_damaged || faccessat(FOLDER, name, F_OK, 0) != 0)) {
        server->wanted = request;
    }
    return true;
}

/* Between jobs, a round only asks the disk for its free space. */
static void serve(struct server *server)
{
    struct pollfd encoder = {.fd = SOCKET, .events = POLLIN};
    int64_t prune_at = 0;
    int status;

    do {
        if (server->child != 0 && waitpid(server->child, &status, WNOHANG) == server->child) {
            finish_job(server, status);
        }
        if (av_gettime_relative() >= prune_at) {
            prune(server);
            prune_at = av_gettime_relative() + PRUNE_US;
        }
        if ((server->child != 0 || server->used > 0) && spare_bytes(server, false) < 0) {
            if (server->child != 0) {
                cancel_job(server);
            }
            prune(server);
            sweep(server, true);
        }
        if (server->child == 0 && server->wanted.key.name[0] != '\0' &&
            (flock(server->turn, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK)) {
            start_job(server);
        }
    } while (poll(&encoder, 1, POLL_MS) <= 0 || read_request(server));
}

int yk_cache_server_start(const char *path, int folder, const struct yk_encoder_settings *settings)
{
    struct server server = {.settings = settings, .originals.path = path, .part = -1};
    int sockets[2];
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0) {
        return -1;
    }
    child = fork();
    if (child != 0) {
        close(sockets[1]); /* if the fork has failed, so does each request */
        return sockets[0];
    }
    prctl(PR_SET_NAME, "yoke-cache");
    folder = fcntl(folder, F_DUPFD, FIRST_FREE);
    dup2(sockets[1], SOCKET);
    dup2(folder, FOLDER);
    dup2(STDERR_FILENO, STDIN_FILENO); /* it was the connection to the agent */
    closefrom(FIRST_FREE);
    server.turn = openat(FOLDER, "..", O_RDONLY | O_DIRECTORY);
    yk_cache_folder_claim(FOLDER);
    serve(&server);
    _exit(0);
}
