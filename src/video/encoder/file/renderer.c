#include "encoder/file/renderer.h"

#include <fcntl.h>
#include <libavutil/cpu.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/spawn.h"
#include "encoder/file/container.h"
#include "encoder/file/draw.h"
#include "encoder/file/image.h"
#include "encoder/source.h"
#include "media/protocol.h"

#define LIBRARIES_MIB 64 /* their code is resident too, but does not count as data */

static int spawner = -1;

static int draw(struct yk_drawing *drawing)
{
    static int (*const functions[])(struct yk_drawing *) = {
        [YK_FILE_PDF] = yk_draw_pdf, [YK_FILE_HEIF] = yk_draw_heif, [YK_FILE_SVG] = yk_draw_svg};
    struct yk_video_format format;
    int error = functions[drawing->request->kind](drawing);

    if (error < 0) {
        return error;
    }
    return yk_render_format(drawing->request, &drawing->result, &format)
               ? yk_image_convert(drawing->frame, format.width, format.height)
               : AVERROR_INVALIDDATA;
}

static void write_drawing(const struct yk_drawing *drawing, int output)
{
    const AVFrame *frame = drawing->frame;

    for (int plane = 0; drawing->result.error == 0 && plane < 3; plane++) {
        for (ptrdiff_t y = 0; y < frame->height >> (plane > 0); y++) {
            (void)!write(output, frame->data[plane] + y * frame->linesize[plane],
                         (size_t)frame->width >> (plane > 0));
        }
    }
}

static void confine(void)
{
#ifndef __SANITIZE_ADDRESS__ /* its shadow memory counts as data */
    const rlim_t bytes = (rlim_t)(YK_RENDER_MIB_MAX - LIBRARIES_MIB) << 20;

    setrlimit(RLIMIT_DATA, &(struct rlimit){bytes, bytes});
#endif
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)!write(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC), "1000", 4);
    av_cpu_force_count(1); /* each thread's stack counts as data */
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
}

/* The only process that looks at the request and the file. */
static _Noreturn void run_child(int socket, struct yk_drawing *drawing, int output)
{
    struct yk_render_request request;
    uint8_t *file;

    *drawing = (struct yk_drawing){&request, .result.pages = 1, .frame = av_frame_alloc()};
    confine();
    if (recv(socket, &request, sizeof request, MSG_WAITALL) != sizeof request ||
        drawing->frame == NULL || (file = malloc(request.size)) == NULL ||
        recv(socket, file, request.size, MSG_WAITALL) != (ssize_t)request.size) {
        _exit(EXIT_FAILURE);
    }
    drawing->file = file;
    drawing->result.error = draw(drawing);
    write_drawing(drawing, output);
    _exit(EXIT_SUCCESS);
}

/* ---- the processes that parse nothing */

/* The child's output waits in memory, so its time does not depend on when the encoder reads. The
 * result is shared, so that the number of pages is known even if the child is killed. */
static _Noreturn void supervise(int socket)
{
    int output = memfd_create("page", 0), alive[2], status = 0;
    struct yk_drawing *drawing =
        mmap(NULL, sizeof *drawing, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pid_t child;
    bool is_late;

    signal(SIGCHLD, SIG_DFL);
    if (output < 0 || drawing == MAP_FAILED || pipe(alive) != 0 || (child = fork()) < 0) {
        _exit(EXIT_FAILURE);
    }
    if (child == 0) {
        run_child(socket, drawing, output);
    }
    close(alive[1]);
    is_late = poll((struct pollfd[]){{.fd = alive[0]}, {.fd = socket}}, 2,
                   YK_RENDER_SECONDS_MAX * 1000) == 0;
    kill(child, SIGKILL);
    waitpid(child, &status, 0);
    if (is_late || status != 0) {
        drawing->result.error = is_late ? YK_ERROR_TOO_SLOW : YK_ERROR_CRASHED;
    }
    shutdown(socket, SHUT_RD);
    (void)!write(socket, &drawing->result, sizeof drawing->result);
    for (off_t sent = 0;
         drawing->result.error == 0 && sendfile(socket, output, &sent, INT_MAX) > 0;) {}
    _exit(EXIT_SUCCESS);
}

/* Answers each byte on standard input with a socket. */
static _Noreturn void serve(void)
{
    uint8_t byte;

    yk_spawn_rename("yoke-pages");
    signal(SIGCHLD, SIG_IGN);
    while (recv(STDIN_FILENO, &byte, 1, 0) > 0) {
        int ends[2] = {-1, -1};

        if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 && fork() == 0) {
            close(ends[0]);
            dup2(STDOUT_FILENO, STDIN_FILENO);
            supervise(ends[1]);
        }
        (void)yk_screen_send(STDIN_FILENO, (struct yk_slice){&byte, 1}, ends[0]);
        close(ends[0]);
        close(ends[1]);
    }
    _exit(EXIT_SUCCESS);
}

void yk_renderer_start(void)
{
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return;
    }
    if (fork() == 0) {
        dup2(ends[1], STDIN_FILENO);
        closefrom(STDOUT_FILENO);
        dup2(open("/dev/null", O_RDWR), STDERR_FILENO); /* the libraries log every flaw of a file */
        serve();
    }
    close(ends[1]);
    spawner = ends[0];
}

int yk_renderer_connect(void)
{
    uint8_t reply[YK_SCREEN_MESSAGE_MAX];
    int socket;

    if (send(spawner, "", 1, MSG_NOSIGNAL) < 0 ||
        poll(&(struct pollfd){spawner, POLLIN, 0}, 1, -1) < 0 ||
        yk_screen_receive(spawner, reply, &socket) <= 0) {
        return AVERROR(EPIPE);
    }
    return socket >= 0 ? socket : AVERROR(EMFILE);
}
