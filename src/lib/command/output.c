#include "command/output.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/refusal.h"
#include "command/print.h"

static FILE *original, *watched;
static int first_error;

void yk_output_record_error(int error)
{
    if (first_error == 0) {
        first_error = error;
    }
}

/* Like stdio, it does not retry after a signal. A short count tells stdio that the write failed. */
static ssize_t write_and_record(void *cookie, const char *bytes, size_t size)
{
    size_t done = 0;

    (void)cookie;
    while (done < size) {
        ssize_t count = write(STDOUT_FILENO, bytes + done, size - done);

        if (count < 0) {
            yk_output_record_error(errno);
            break;
        }
        done += (size_t)count;
    }
    return (ssize_t)done;
}

void yk_output_watch(void)
{
    if (original != NULL) {
        return;
    }
    watched = fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_and_record});
    if (watched != NULL) {
        (void)setvbuf(watched, NULL, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF, BUFSIZ);
        original = stdout;
        stdout = watched;
    }
}

FILE *yk_output_original(void)
{
    return original != NULL ? original : stdout;
}

int yk_output_flush(void)
{
    if (fflush(stdout) != 0) {
        yk_output_record_error(errno);
    }
    if (ferror(stdout)) {
        yk_output_record_error(EIO);
    }
    return first_error;
}

int yk_output_finish(int status)
{
    int error = yk_output_flush();

    if (stdout == watched) {
        stdout = original;
        (void)fclose(watched);
        original = watched = NULL;
    }
    if (error == 0) {
        return status;
    }
    if (error != EPIPE) { /* the reader has all that it wants, as with head(1) */
        yk_print_error("standard output: cannot be written (%s)", strerror(error));
    }
    return YK_EXIT_INTERNAL;
}
