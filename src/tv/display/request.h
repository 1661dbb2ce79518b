/* request.h - what is asked of a display, and what comes back, whatever the type of control. */
#pragma once

#include "core/wire/fault.h"

#define YK_DISPLAY_TEXT_MAX 512

/* Each request also reads the power state, where that is possible. */
enum yk_display_request {
    YK_REQUEST_NONE,
    YK_REQUEST_ON,
    YK_REQUEST_OFF,
    YK_REQUEST_SELECT, /* selects our input, unless the display is off */
    YK_REQUEST_READ,
    YK_REQUEST_INSPECT /* a read that may add details for the installer to the text */
};

enum yk_display_reading {
    YK_READING_UNKNOWN,
    YK_READING_ON,
    YK_READING_OFF,
    YK_READING_TURNING_ON,
    YK_READING_TURNING_OFF
};

struct yk_display_result {
    bool is_accepted; /* the display acknowledged ON, OFF or SELECT */
    bool is_queued;   /* accepted by a driver, which has yet to send it */
    enum yk_display_reading reading;
    bool is_on_other_input;         /* READ only; `text` then says which one */
    bool is_on_own_source;          /* that input is the TV's own tuner or home screen */
    bool is_input_unverified;       /* the input was not read back, or may still change */
    enum yk_fault fault;            /* none, or one of YK_FAULT_DISPLAY_* */
    char text[YK_DISPLAY_TEXT_MAX]; /* with a fault: "cause; remedy" */
    char raw[YK_DISPLAY_TEXT_MAX];  /* commands and answers for a bug report, or "" */
};

/* Sets the fault and its text. Returns false, so that a step can end with it. */
__attribute__((format(printf, 3, 4))) bool
yk_display_fail(struct yk_display_result *result, enum yk_fault fault, const char *format, ...);
/* "on", "warming up" and so on. */
const char *yk_display_reading_name(enum yk_display_reading reading);
