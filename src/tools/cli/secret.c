#include "cli/secret.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

static const int ending[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
#define ENDING_COUNT (sizeof ending / sizeof ending[0])

#define PASTE_GAP_MS 200 /* input that follows within this time is part of the same paste */

static volatile sig_atomic_t caught;

static void note(int number)
{
    caught = number;
}

/* Returns the number of bytes; negative and errno on an error. A signal ends it. */
static ssize_t read_all(char *text, size_t capacity, _Bool is_terminal)
{
    size_t size = 0;
    ssize_t got;

    do {
        got = caught != 0 ? 0 : read(STDIN_FILENO, text + size, capacity - 1 - size);
        size += got > 0 ? (size_t)got : 0;
    } while ((got > 0 && !is_terminal && size < capacity - 1) ||
             (got < 0 && errno == EINTR && caught == 0));
    text[size] = '\0';
    return got < 0 && caught == 0 ? got : (ssize_t)size;
}

/* Leaves line mode for a moment, because the last line of a paste often has no line ending. */
static _Bool is_paste_continuing(const struct termios *hidden)
{
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    struct termios unbuffered = *hidden;
    _Bool has_input;

    unbuffered.c_lflag &= ~(tcflag_t)ICANON;
    unbuffered.c_cc[VMIN] = 1;
    unbuffered.c_cc[VTIME] = 0;
    tcsetattr(STDIN_FILENO, TCSANOW, &unbuffered);
    has_input = poll(&input, 1, PASTE_GAP_MS) > 0;
    tcsetattr(STDIN_FILENO, TCSANOW, hidden);
    return has_input;
}

static ssize_t read_lines(char *text, size_t capacity, _Bool (*is_partial)(const char *text),
                          const struct termios *hidden)
{
    for (size_t size = 0;;) {
        ssize_t got = read_all(text + size, capacity - size, 1);
        _Bool is_empty = text[size + strspn(text + size, " \t\r\n")] == '\0';

        if (got < 0) {
            return got;
        }
        size += (size_t)got;
        if (got == 0 || size == capacity - 1 || is_partial == NULL ||
            (!is_empty && !is_partial(text))) {
            return (ssize_t)size;
        }
        if (!is_paste_continuing(hidden)) {
            if (is_empty) {
                return (ssize_t)size;
            }
            fputs("\nIncomplete. Paste the rest, or press Enter to cancel: ", stderr);
        }
    }
}

/* The terminal is as it was when this returns, and also when a signal ends the program. */
static ssize_t read_hidden(char *text, size_t capacity, const char *prompt,
                           _Bool (*is_partial)(const char *text), const struct termios *before)
{
    struct sigaction former[ENDING_COUNT], action = {.sa_handler = note};
    struct termios hidden = *before;
    ssize_t size;

    for (size_t i = 0; i < ENDING_COUNT; i++) {
        sigaction(ending[i], &action, &former[i]);
    }
    hidden.c_lflag &= ~(tcflag_t)ECHO;
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
    fputs(prompt, stderr); /* what is typed from now on is not shown */
    size = read_lines(text, capacity, is_partial, &hidden);
    tcsetattr(STDIN_FILENO, TCSAFLUSH, before);
    for (size_t i = 0; i < ENDING_COUNT; i++) {
        sigaction(ending[i], &former[i], NULL);
    }
    fputc('\n', stderr);
    if (caught != 0) {
        explicit_bzero(text, capacity);
        raise(caught);
    }
    return size;
}

_Bool yk_secret_read(char *text, size_t capacity, const char *prompt, struct yk_refusal *why)
{
    return yk_secret_read_wrapped(text, capacity, prompt, NULL, why);
}

_Bool yk_secret_read_wrapped(char *text, size_t capacity, const char *prompt,
                             _Bool (*is_partial)(const char *text), struct yk_refusal *why)
{
    struct termios before;
    _Bool is_terminal = tcgetattr(STDIN_FILENO, &before) == 0;
    ssize_t size;

    size = is_terminal ? read_hidden(text, capacity, prompt, is_partial, &before)
                       : read_all(text, capacity, 0);
    return size >= 0 ||
           yk_refuse(why, YK_EXIT_USAGE, "cannot read standard input: %s; run this in a terminal",
                     strerror(errno));
}
