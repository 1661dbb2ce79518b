/* devtools.h - the Chrome DevTools Protocol on a pipe: JSON messages that end in NUL. Deadlines
 * are on the clock of yk_now. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#define YK_DEVTOOLS_ID_SIZE 64

struct yk_devtools {
    /* Set by the owner; the rest starts as zero. */
    int socket;
    int client; /* when this socket is closed, `is_closed` is set too */
    bool (*on_event)(void *owner, const char *method, json_t *params); /* false ends a wait */
    void *owner;

    bool is_closed; /* every wait ends at once */
    json_int_t last_id, awaited_id;
    json_t *reply;
    char *buffer;
    size_t size;
};

/* Sends a command, and ignores its reply. Takes `params`, which may be NULL. A `session` of NULL
 * is the browser's. */
void yk_devtools_send(struct yk_devtools *devtools, const char *session, const char *method,
                      json_t *params);
/* Handles one message. False at the deadline, or if the wait must end for another reason. */
bool yk_devtools_wait(struct yk_devtools *devtools, uint64_t deadline);
/* Sends a command, and handles events until its reply, which is valid until the next call. NULL if
 * the wait has ended first. */
json_t *yk_devtools_call(struct yk_devtools *devtools, const char *session, const char *method,
                         json_t *params, uint64_t deadline);
/* The member at a path such as "result.frameId", or NULL. */
json_t *yk_devtools_member(json_t *object, const char *path);
/* The same for a string; "" if there is none. */
const char *yk_devtools_text(json_t *object, const char *path);
/* Stores `value` under an ID, or removes the ID if that is NULL. The map is created on demand, and
 * forgets its oldest entries, so that a page cannot make it grow. */
void yk_devtools_note(json_t **map, const char *id, json_t *value);
