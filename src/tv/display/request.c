#include "display/request.h"

#include <stdarg.h>
#include <stdio.h>

bool yk_display_fail(struct yk_display_result *result, enum yk_fault fault, const char *format, ...)
{
    va_list arguments;

    result->fault = fault;
    va_start(arguments, format);
    vsnprintf(result->text, sizeof result->text, format, arguments);
    va_end(arguments);
    return false;
}

const char *yk_display_reading_name(enum yk_display_reading reading)
{
    static const char *const names[] = {[YK_READING_UNKNOWN] = "unknown",
                                        [YK_READING_ON] = "on",
                                        [YK_READING_OFF] = "off",
                                        [YK_READING_TURNING_ON] = "warming up",
                                        [YK_READING_TURNING_OFF] = "cooling down"};

    return names[reading];
}
