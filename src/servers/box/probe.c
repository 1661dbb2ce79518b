#include "box/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <jansson.h>
#include <limits.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/module.h"
#include "core/wire/types.h"
#include "media/encoder_settings.h"
#include "media/web.h"

#define INPUT_SECONDS 20
#define PAGE_SECONDS (INPUT_SECONDS + YK_WEB_LOAD_SECONDS)
#define FILE_SECONDS 60
#define NICENESS 10
#define NOBODY 65534
#define EXIT_NO_EXEC 127

struct job {
    const char *mode, *argument;
    const char *source; /* NULL for a file */
    int file;
    int seconds;
    const char *certificate; /* NULL: none */
};

/* A source's user, and the one of its groups that opens capture cards. */
struct user {
    uid_t uid;
    gid_t gid, video;
};

static struct user find_user(void)
{
    struct user user = {NOBODY, NOBODY, NOBODY};
    struct passwd account, *has_account;
    struct group group, *has_group;
    char buffer[16384];

    if (getpwnam_r("yoke", &account, buffer, sizeof buffer, &has_account) == 0 && has_account) {
        user = (struct user){account.pw_uid, account.pw_gid, account.pw_gid};
    }
    if (getgrnam_r("video", &group, buffer, sizeof buffer, &has_group) == 0 && has_group) {
        user.video = group.gr_gid;
    }
    return user;
}

static bool leave_root(struct user user)
{
    if (setgid(user.gid) != 0) {
        return errno == EINVAL; /* an ordinary user's namespace, which has no other IDs */
    }
    return setgroups(1, &user.video) == 0 && setuid(user.uid) == 0;
}

/* yk_spawn cannot choose the user, and mixes the libraries' messages into the output. */
static pid_t start(const char *program, const struct job *job, int socket)
{
    struct user user = find_user();
    pid_t child = fork();

    if (child != 0) {
        return child;
    }
    (void)!write(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC), "1000", 4);
    setpriority(PRIO_PROCESS, 0, NICENESS); /* yoke-box.service refuses this, and sets Nice= */
    prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
    if (dup2(job->source != NULL ? socket : job->file, STDIN_FILENO) >= 0 &&
        dup2(socket, STDOUT_FILENO) >= 0 && (geteuid() != 0 || leave_root(user)) &&
        prctl(PR_SET_PDEATHSIG, SIGKILL) == 0) {
        closefrom(STDERR_FILENO + 1);
        execl(program, program, job->mode, job->argument, job->certificate, (char *)NULL);
    }
    _exit(EXIT_NO_EXEC);
}

/* The encoder has parsed media, so its result is not trusted. */
static void read_result(struct yk_box_probe *probe, const char *packet, size_t size)
{
    const char *end = memchr(packet, '\n', size), *fault, *cause, *remedy = "", *certificate = "";
    size_t line = end == NULL ? size : (size_t)(end + 1 - packet);
    json_t *result = json_loadb(packet, line, 0, NULL);
    int is_image;

    if (json_unpack(result, "{s:s, s:s, s?s, s?s}", "fault", &fault, "cause", &cause, "remedy",
                    &remedy, "certificate", &certificate) == 0) {
        if (!yk_fingerprint_parse(probe->certificate, certificate)) {
            probe->certificate[0] = '\0';
        }
        yk_encoder_problem_set(&probe->fault, yk_fault_parse(yk_slice_of(fault)), "%s%s%s", cause,
                               remedy[0] != '\0' ? "; " : "", remedy);
    } else if (json_unpack(result, "{s:b, s:i, s:i, s:i, s?i}", "is_image", &is_image, "width",
                           &probe->width, "height", &probe->height, "duration_ms",
                           &probe->duration_ms, "pages", &probe->pages) == 0 &&
               probe->width > 0 && probe->height > 0 && probe->duration_ms >= 0 &&
               probe->pages >= 0 && size - line <= sizeof probe->jpeg) {
        probe->fault = (struct yk_encoder_problem){.code = YK_FAULT_NONE};
        probe->is_image = is_image;
        probe->jpeg_size = size - line;
        memcpy(probe->jpeg, packet + line, probe->jpeg_size);
    }
    json_decref(result);
}

/* False if the time ran out. */
static bool collect(struct yk_box_probe *probe, int socket, int seconds)
{
    uint64_t deadline = yk_now() + (uint64_t)seconds * YK_SECOND;
    char packet[YK_PROBE_LINE_MAX + YK_PROBE_JPEG_MAX];

    for (uint64_t now; probe->jpeg_size == 0 && (now = yk_now()) < deadline;) {
        if (poll(&(struct pollfd){socket, POLLIN, 0}, 1, (int)((deadline - now) / YK_MS) + 1) > 0) {
            ssize_t size = recv(socket, packet, sizeof packet, 0);

            if (size <= 0) {
                return true;
            }
            read_result(probe, packet, (size_t)size);
        }
    }
    return probe->jpeg_size > 0;
}

static bool fail_to_start(struct yk_box_probe *probe, const char *cause)
{
    return yk_encoder_problem_set(&probe->fault, YK_FAULT_PROCESS_FAILED,
                                  "cannot start the check: %s; try again, or restart the box",
                                  cause);
}

static void finish(struct yk_box_probe *probe, const struct job *job, pid_t child, int socket)
{
    bool is_in_time = collect(probe, socket, job->seconds);
    int status = 0;

    kill(child, SIGKILL);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {}
    if (probe->jpeg_size > 0 || probe->fault.code != YK_FAULT_NONE) {
        return;
    }
    if (!is_in_time) {
        yk_encoder_problem_set(&probe->fault, YK_FAULT_PROCESS_FAILED,
                               "no picture after %d s; try again, or use a lower resolution",
                               job->seconds);
    } else if (WIFSIGNALED(status)) {
        yk_encoder_problem_set(
            &probe->fault, YK_FAULT_INPUT_FAILED,
            "the decoder crashed or ran out of memory; use a lower resolution or another format");
    } else {
        fail_to_start(probe, "yoke-encoder gave no result");
    }
}

static bool run(struct yk_box_probe *probe, const struct job *job)
{
    char program[PATH_MAX];
    struct yk_refusal why;
    pid_t child = -1;
    int ends[2];

    memset(probe, 0, sizeof *probe);
    if (!yk_module_path(program, sizeof program, "yoke-encoder", &why)) {
        return fail_to_start(probe, why.text);
    }
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return fail_to_start(probe, strerror(errno));
    }
    if ((job->source != NULL &&
         send(ends[0], job->source, strlen(job->source), MSG_DONTWAIT) < 0) ||
        (child = start(program, job, ends[1])) < 0) {
        fail_to_start(probe, strerror(errno));
    }
    close(ends[1]);
    if (child > 0) {
        finish(probe, job, child, ends[0]);
    }
    close(ends[0]);
    return probe->jpeg_size > 0;
}

bool yk_probe_input(struct yk_box_probe *probe, const char *source, const char *size,
                    const char *certificate)
{
    const struct yk_source_kind *kind = yk_source_kind_of(source);
    bool is_page = kind != NULL && kind->type == YK_SOURCE_PAGE;

    return run(probe, &(struct job){YK_PROBE_INPUT, size, source, -1,
                                    is_page ? PAGE_SECONDS : INPUT_SECONDS,
                                    certificate[0] != '\0' ? certificate : NULL});
}

bool yk_probe_file(struct yk_box_probe *probe, const char *path, const char *label)
{
    int file = open(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
    bool plays;

    if (file < 0) {
        return fail_to_start(probe, strerror(errno));
    }
    plays = run(probe, &(struct job){YK_PROBE_FILE, label, NULL, file, FILE_SECONDS, NULL});
    close(file);
    return plays;
}
