#include "preview/report.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"

static struct yk_preview_report report;

static void write_all(const void *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t written = write(YK_PREVIEW_PIPE, (const uint8_t *)bytes + done, size - done);

        if (written <= 0) {
            _exit(YK_EXIT_INTERNAL);
        }
        done += (size_t)written;
    }
}

void yk_preview_progress(uint64_t bytes)
{
    static yk_time reported_at;
    yk_time now = yk_now();

    report.bytes = bytes;
    if (reported_at == 0) {
        reported_at = now;
    } else if (now - reported_at >= YK_PREVIEW_PROGRESS_INTERVAL) {
        reported_at = now;
        write_all(&report, sizeof report);
    }
}

static void write_outcome(enum yk_preview_result result)
{
    report.is_final = true;
    report.result = result;
    write_all(&report, sizeof report);
}

void yk_preview_deliver(const struct yk_preview_image *image)
{
    write_outcome(YK_PREVIEW_OK);
    write_all(image, sizeof *image);
    _exit(YK_EXIT_OK);
}

void yk_preview_give_up(enum yk_preview_result result, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(report.reason, sizeof report.reason, format, arguments);
    va_end(arguments);
    write_outcome(result);
    _exit(YK_EXIT_OK);
}
