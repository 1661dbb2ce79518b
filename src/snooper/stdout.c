#include "snooper/stdout.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

#include "base/file.h"
#include "command/output.h"
#include "command/print.h"

#define WAITING_MAX (4 * 1024 * 1024) /* bytes that may wait before new lines are left out */
#define BUFFER (64 * 1024)            /* bytes of the stream's own buffer */
/* Bytes of one write, small enough to see that a slow reader still reads. */
#define PIECE 4096
/* Nanoseconds without progress after which the reader counts as stopped. */
#define READER_TIMEOUT (50 * 1000000ULL)
#define LAST_READER_TIMEOUT (800 * 1000000ULL) /* the same after yk_stdout_end */

struct bytes {
    char *data;
    size_t size, capacity;
};

static struct {
    FILE *stream;
    const volatile sig_atomic_t *interrupted;
    uv_mutex_t lock;
    uv_cond_t changed;
    uv_thread_t thread;
    struct bytes waiting, writing;
    unsigned written; /* writes so far */
    int error;        /* errno of the thread's failed write; 0: none */
    bool is_stuck;    /* the reader has stopped: flushes do not wait */
    bool is_ending;
    bool in_line, is_skipping; /* the current line: a part of it was printed; it is left out */
    unsigned long long left_out;
} output;

/* ---- the thread */

/* Called without the lock, returns with it. */
static void write_all(void)
{
    struct bytes *writing = &output.writing;
    int error = 0;

    for (size_t at = 0; error == 0 && at < writing->size; at += PIECE) {
        size_t rest = writing->size - at;

        error = yk_file_write_all(STDOUT_FILENO, writing->data + at, rest < PIECE ? rest : PIECE);
        uv_mutex_lock(&output.lock);
        output.written++;
        uv_cond_broadcast(&output.changed);
        uv_mutex_unlock(&output.lock);
    }
    uv_mutex_lock(&output.lock);
    output.error = error;
    writing->size = 0;
}

static void run(void *unused)
{
    (void)unused;
    uv_mutex_lock(&output.lock);
    while (output.error == 0) {
        struct bytes next = output.waiting;

        if (next.size == 0) {
            output.is_stuck = false;
            uv_cond_broadcast(&output.changed);
            uv_cond_wait(&output.changed, &output.lock);
            continue;
        }
        output.waiting = output.writing;
        output.writing = next;
        uv_mutex_unlock(&output.lock);
        write_all();
    }
    uv_cond_broadcast(&output.changed);
    uv_mutex_unlock(&output.lock);
}

/* Signals are for the main thread, which may hold them. The new one inherits its mask: it may get
 * the processor only after a signal has come. */
static bool start_thread(void)
{
    sigset_t all, former;
    int error;

    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &former);
    error = uv_thread_create(&output.thread, run, NULL);
    pthread_sigmask(SIG_SETMASK, &former, NULL);
    return error == 0;
}

/* ---- the stream; these functions are called with the lock */

static bool is_done(void)
{
    return output.error != 0 || output.waiting.size + output.writing.size == 0;
}

/* Waits until everything is written or the reader has stopped. At the end a slow reader that
 * makes progress gets more time. */
static void wait_for_reader(void)
{
    uint64_t timeout = output.is_ending ? LAST_READER_TIMEOUT : READER_TIMEOUT, since = uv_hrtime();
    unsigned written = output.written;

    while (!is_done() && !output.is_stuck) {
        uint64_t now = uv_hrtime();

        if ((output.is_ending && output.written != written) ||
            (output.interrupted != NULL && *output.interrupted == 0)) {
            written = output.written;
            since = now;
        }
        output.is_stuck = now - since >= timeout;
        if (!output.is_stuck) {
            uv_cond_timedwait(&output.changed, &output.lock, since + timeout - now);
        }
    }
}

static bool append(const char *text, size_t size)
{
    struct bytes *waiting = &output.waiting;

    if (waiting->capacity - waiting->size < size) {
        size_t capacity = 2 * (waiting->size + size);
        char *data = realloc(waiting->data, capacity);

        if (data == NULL) {
            return false;
        }
        waiting->data = data;
        waiting->capacity = capacity;
    }
    memcpy(waiting->data + waiting->size, text, size);
    waiting->size += size;
    return true;
}

/* Buffers text; lines are kept or left out whole. */
static void next_chunk(const char *text, size_t size)
{
    while (size > 0) {
        const char *end = memchr(text, '\n', size);
        size_t part = end != NULL ? (size_t)(end - text) + 1 : size;

        if (!output.in_line) {
            output.is_skipping = output.waiting.size > WAITING_MAX;
            output.left_out += output.is_skipping;
        }
        if (!output.is_skipping && !append(text, part)) {
            output.is_skipping = true;
            output.left_out++;
        }
        output.in_line = end == NULL;
        text += part;
        size -= part;
    }
}

static ssize_t hand_over(void *unused, const char *text, size_t size)
{
    int error;

    (void)unused;
    uv_mutex_lock(&output.lock);
    next_chunk(text, size);
    uv_cond_broadcast(&output.changed);
    wait_for_reader();
    error = output.error;
    uv_mutex_unlock(&output.lock);
    yk_output_record_error(error);
    errno = error;
    return error == 0 ? (ssize_t)size : 0; /* for fopencookie 0 is an error */
}

void yk_stdout_open(const volatile sig_atomic_t *interrupted)
{
    const cookie_io_functions_t functions = {.write = hand_over};

    if (uv_mutex_init(&output.lock) != 0 || uv_cond_init(&output.changed) != 0) {
        return;
    }
    output.interrupted = interrupted;
    output.stream = fopencookie(NULL, "w", functions);
    if (output.stream == NULL || setvbuf(output.stream, NULL, _IOFBF, BUFFER) != 0 ||
        !start_thread()) {
        output.stream = NULL;
        return;
    }
    stdout = output.stream;
}

void yk_stdout_end(void)
{
    if (output.stream != NULL) {
        uv_mutex_lock(&output.lock);
        output.is_ending = true;
        output.is_stuck = false; /* waits for a stopped reader once more */
        wait_for_reader();
        uv_mutex_unlock(&output.lock);
    }
}

void yk_stdout_finish(void)
{
    unsigned long long left_out;

    if (output.stream == NULL || fflush(stdout) != 0) {
        return;
    }
    /* The thread failed after the last flush: this sets the stream's error for the caller. */
    if (output.error != 0) {
        putchar('\n');
        fflush(stdout);
        return;
    }
    uv_mutex_lock(&output.lock);
    for (size_t i = 0; i < output.waiting.size; i++) {
        output.left_out += output.waiting.data[i] == '\n';
    }
    left_out = output.left_out;
    uv_mutex_unlock(&output.lock);
    if (left_out > 0) {
        yk_print_error("standard output: %llu lines were dropped because the reader is too slow; "
                       "consider writing to a file",
                       left_out);
    }
}
