#include "box/host.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/module.h"
#include "box/content/store.h"
#include "box/state.h"
#include "config/site_file.h"
#include "service/log.h"

#define STREAM_MAX (768 * 1024) /* leaves room for JSON's escapes in a reply */
#define CLOCK_TOLERANCE_S 10
#define CHRONY_FOLDER "/etc/chrony/conf.d"

/* ---- commands. Their standard streams are files in memory, so none can block. */

static void read_line(char out[YK_REFUSAL_MAX], int fd, bool is_last)
{
    char text[4 * YK_REFUSAL_MAX];
    off_t begin = is_last ? lseek(fd, 0, SEEK_END) - (off_t)(sizeof text - 1) : 0;
    ssize_t size = pread(fd, text, sizeof text - 1, begin > 0 ? begin : 0);
    char *rest = NULL;

    text[size > 0 ? size : 0] = '\0';
    out[0] = '\0';
    for (char *line = strtok_r(text, "\r\n\t", &rest); line != NULL && (is_last || out[0] == '\0');
         line = strtok_r(NULL, "\r\n\t", &rest)) {
        snprintf(out, YK_REFUSAL_MAX, "%s", line + (strncmp(line, "yoke: ", 6) == 0 ? 6 : 0));
    }
}

static char *read_stream(int fd)
{
    char *text = calloc(1, STREAM_MAX + 1);

    if (text == NULL) {
        abort();
    }
    if (pread(fd, text, STREAM_MAX, 0) < 0) {
        text[0] = '\0';
    }
    return text;
}

/* Returns 0 or an errno. */
static int run_with(struct yk_box_command *command, const int fds[3])
{
    const char *input = command->input != NULL ? command->input : "";
    posix_spawn_file_actions_t actions;
    pid_t child = 0;
    int status = 0;

    if (fds[0] < 0 || fds[1] < 0 || fds[2] < 0 || pwrite(fds[0], input, strlen(input), 0) < 0) {
        return errno;
    }
    posix_spawn_file_actions_init(&actions);
    for (int i = 0; i < 3; i++) {
        posix_spawn_file_actions_adddup2(&actions, fds[i], i);
    }

    int error = posix_spawnp(&child, command->argv[0], &actions, NULL,
                             (char *const *)(void *)command->argv, environ);

    posix_spawn_file_actions_destroy(&actions);
    if (error == 0 && TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) == child &&
        WIFEXITED(status)) {
        command->status = WEXITSTATUS(status);
    }
    return error;
}

bool yk_box_run(struct yk_box_command *command, struct yk_refusal *why)
{
    int fds[3];
    char *message = command->message;

    for (int i = 0; i < 3; i++) {
        fds[i] = memfd_create("command", MFD_CLOEXEC);
    }
    command->status = -1;

    int error = run_with(command, fds);

    read_line(command->output, fds[1], false);
    read_line(message, fds[2], true);
    if (command->keeps_streams) {
        command->out = read_stream(fds[1]);
        command->errors = read_stream(fds[2]);
    }
    for (int i = 0; i < 3; i++) {
        close(fds[i]);
    }
    if (command->status == 0) {
        return true;
    }
    if (error != 0 || message[0] == '\0') {
        snprintf(message, sizeof command->message, "%s",
                 error != 0 ? strerror(error) : "no message");
    }
    yk_log(YK_LOG_INFO, "%s %s: status %d: %s", command->argv[0], command->argv[1], command->status,
           message);
    return yk_refuse(why, YK_EXIT_CONFIG, "\"%s %s\" failed on the box: %.*s", command->argv[0],
                     command->argv[1], (int)strcspn(message, ";"), message);
}

bool yk_box_write_file(const char *path, const char *text, struct yk_refusal *why)
{
    const char *step = NULL;
    int error =
        yk_atomic_write(path, text, strlen(text),
                        yk_file_is_there(path) ? YK_ATOMIC_EDIT : YK_ATOMIC_CREATE_PUBLIC, &step);

    return error == 0 ||
           yk_refuse(why, yk_file_exit(error, YK_EXIT_CANNOT_MAKE), "%s: cannot write: %s; %s",
                     path, strerror(error), yk_file_remedy(error, "check its directory"));
}

void yk_box_sync(void)
{
    static const char *const folders[] = {"/etc/systemd/system", YK_SITE_FOLDER, YK_STATE_DIRECTORY,
                                          YK_BOX_STATE_FOLDER, YK_CONTENT_FOLDER};
    struct stat last = {0}, facts = {0};

    for (size_t i = 0; i < sizeof folders / sizeof *folders; i++) {
        int fd = open(folders[i], O_RDONLY | O_DIRECTORY | O_CLOEXEC);

        if (fd >= 0) {
            if ((fstat(fd, &facts) != 0 || facts.st_dev != last.st_dev) && syncfs(fd) != 0) {
                yk_log(YK_LOG_WARNING, "%s: cannot sync: %s", folders[i], strerror(errno));
            }
            last = facts;
            close(fd);
        }
    }
}

/* ---- nodes */

bool yk_box_can_encode(void)
{
    char path[YK_PATH_MAX];

    return yk_module_path(path, sizeof path, "yoke-encoder", &(struct yk_refusal){0}) &&
           yk_file_is_there(path);
}

bool yk_box_has_node(const char *id)
{
    char path[YK_PATH_MAX];

    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id);
    return yk_file_is_there(path);
}

bool yk_box_add_node(const char *id, const char *name, const char *from, struct yk_refusal *why)
{
    /* A small picture leaves the CPU to the box's screen. */
    struct yk_box_command add = {.argv = {"yoke", "add", from != NULL ? "source" : "screen", id,
                                          "--name", name, from != NULL ? "--from" : NULL, from,
                                          "--size=640x360"}};

    return yk_box_run(&add, why) || (add.status == YK_EXIT_NOT_YET && yk_box_has_node(id));
}

bool yk_box_remove_node(const char *id, struct yk_refusal *why)
{
    return !yk_box_has_node(id) || YK_BOX_RUN(why, "yoke", "remove", id);
}

bool yk_box_remove_copied_node(const char *id, struct yk_refusal *why)
{
    return !yk_box_has_node(id) || YK_BOX_RUN(why, "unshare", "--net", "yoke", "remove", id);
}

/* ---- time */

bool yk_box_set_clock(int64_t time_s, struct yk_refusal *why)
{
    struct yk_refusal ignored;
    char text[32];

    if (llabs(time_s - time(NULL)) <= CLOCK_TOLERANCE_S ||
        YK_BOX_RUN(&ignored, "chronyc", "waitsync", "1", "10")) {
        return true;
    }
    snprintf(text, sizeof text, "@%" PRId64, time_s);
    if (!YK_BOX_RUN(why, "date", "-s", text)) {
        return false;
    }
    YK_BOX_RUN(&ignored, "hwclock", "--systohc"); /* many boards have no such clock */
    return true;
}

bool yk_box_configure_time(const char *server, struct yk_refusal *why)
{
    char text[256] = "# Written by yoke-box.\n";

    if (!yk_file_is_there(CHRONY_FOLDER)) {
        return true;
    }
    if (server != NULL && yk_wired_is_local(server)) { /* its own clock is the last resort */
        yk_append(text, sizeof text, "", "local stratum 10\nallow\n");
    } else if (server != NULL) {
        yk_append(text, sizeof text, "", "server %s iburst prefer\n", server);
    }
    return yk_box_write_file(CHRONY_FOLDER "/yoke-box.conf", text, why) &&
           YK_BOX_RUN(why, "systemctl", "try-restart", "--no-block", "chrony.service");
}
