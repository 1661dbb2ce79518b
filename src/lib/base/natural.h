/* natural.h - the order in which people expect names with numbers: screen-2 before screen-10. */
#pragma once

/* Returns a number below, equal to or above 0, as strcmp does, and 0 for equal texts only. Numbers
 * are compared by their value, everything else by its bytes. */
int yk_natural_compare(const char *a, const char *b);
