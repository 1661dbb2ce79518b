#include "cli/secret.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

static const int ending[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
#define ENDING_COUNT (sizeof ending / sizeof ending[0])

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

/* The terminal is as it was when this returns, and also when a signal ends the program. */
static ssize_t read_hidden(char *text, size_t capacity, const char *prompt,
                           const struct termios *before)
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
    size = read_all(text, capacity, 1);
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
    struct termios before;
    _Bool is_terminal = tcgetattr(STDIN_FILENO, &before) == 0;
    ssize_t size;

    size = is_terminal ? read_hidden(text, capacity, prompt, &before) : read_all(text, capacity, 0);
    return size >= 0 ||
           yk_refuse(why, YK_EXIT_USAGE, "cannot read standard input: %s; run this in a terminal",
                     strerror(errno));
}
