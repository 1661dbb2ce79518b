#include "command/print.h"

#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include "base/escape.h"
#include "base/utf8.h"

__attribute__((format(printf, 3, 0))) static void print(FILE *out, const char *head,
                                                        const char *format, va_list arguments)
{
    char line[YK_PRINT_MAX];
    char escaped[YK_ESCAPED_MAX(YK_PRINT_MAX)];

    vsnprintf(line, sizeof line, format, arguments);
    yk_escape(escaped, sizeof escaped, line, strlen(line));
    fprintf(out, "%s%s\n", head, escaped);
}

void yk_print(FILE *out, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print(out, "", format, arguments);
    va_end(arguments);
}

void yk_print_error(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print(stderr, "yoke: ", format, arguments);
    va_end(arguments);
}

void yk_progress(const char *format, ...)
{
    va_list arguments;

    if (!isatty(STDERR_FILENO)) {
        return;
    }
    va_start(arguments, format);
    print(stderr, "yoke: ", format, arguments);
    va_end(arguments);
}
