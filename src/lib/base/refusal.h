/* refusal.h - why something from an operator (option, file, value) is refused: one line of
 * text and an exit status. */
#pragma once

#include <stdarg.h>
#include <stddef.h>

#define YK_REFUSAL_MAX 1024 /* enough for a path, a value and a remedy */

/* Exit statuses of all our programs. Each manual page lists those of its program. */
enum yk_exit {
    YK_EXIT_OK = 0,
    YK_EXIT_NO = 1,           /* the answer is no */
    YK_EXIT_USAGE = 64,       /* the command line is wrong */
    YK_EXIT_EXHAUSTED = 65,   /* no newer version of a pairing can be made */
    YK_EXIT_UNANSWERED = 69,  /* no node was received, or no acknowledgment in time */
    YK_EXIT_INTERNAL = 70,    /* an error in the program */
    YK_EXIT_CANNOT_MAKE = 73, /* a file could not be created, or exists already */
    YK_EXIT_NOT_YET = 75,     /* saved, but not active in time; or a problem that may pass */
    YK_EXIT_UNSAFE = 77,      /* the owner or mode of a key or state file is unsafe */
    YK_EXIT_CONFIG = 78       /* configuration, key or state is wrong, missing or corrupt */
};

enum yk_refusal_reason {
    YK_REFUSED_FAILED,
    YK_REFUSED_INVALID,
    YK_REFUSED_CONFLICT,
    YK_REFUSED_FULL,
    YK_REFUSED_CLOCK /* this host's is unset, or differs from the others' */
};

struct yk_refusal {
    enum yk_exit exit;
    char text[YK_REFUSAL_MAX]; /* "thing: cause; next step", without a newline, always terminated */
    /* For other programs, which must not take `text` apart: */
    size_t cause, cause_size, remedy; /* offsets in `text` */
    enum yk_refusal_reason reason;
    const char *option;     /* the option, column or member with the value; a literal, or NULL */
    size_t row;             /* of a spreadsheet; 0: none */
    _Bool has_plain_remedy; /* it names no command, option or file */
};

/* Fills `why` and gives false, so that a check can end with `return yk_refuse(...)`. Text that does
 * not fit is cut. `why` must not be NULL. */
__attribute__((format(printf, 3, 4))) _Bool yk_refuse(struct yk_refusal *why, enum yk_exit exit,
                                                      const char *format, ...);
__attribute__((format(printf, 3, 0))) void yk_vrefuse(struct yk_refusal *why, enum yk_exit exit,
                                                      const char *format, va_list arguments);
/* These complete a refusal, and return false too. "OPTION: " is not part of the cause. */
_Bool yk_blame(struct yk_refusal *why, enum yk_refusal_reason reason, const char *option);
_Bool yk_blame_errno(struct yk_refusal *why, int error);
_Bool yk_mark_plain(struct yk_refusal *why);

/* Adds to a terminated text in `capacity` bytes, after `between` unless the text is empty. What
 * does not fit is cut. Returns `text`. */
__attribute__((format(printf, 4, 5))) char *yk_append(char *text, size_t capacity,
                                                      const char *between, const char *format, ...);

/* Returns zeroed memory, which the caller frees; NULL and `why` when there is none. */
void *yk_new(size_t size, struct yk_refusal *why);
/* Fills `bytes` with `size` random bytes from the kernel, 256 at most. False and `why` on an
 * error. */
_Bool yk_random(void *bytes, size_t size, struct yk_refusal *why);
