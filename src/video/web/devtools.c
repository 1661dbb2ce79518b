#include "web/devtools.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "core/wire/types.h"

#define NOTES_MAX 4096
#define ESCAPE_SIZE 6 /* \uXXXX */
#define MESSAGE_MAX \
    (16 << 20) /* a request's event includes its body; only used pages take memory */

json_t *yk_devtools_member(json_t *object, const char *path)
{
    for (size_t size; *path != '\0'; path += size + (path[size] == '.')) {
        size = strcspn(path, ".");
        object = json_object_getn(object, path, size);
    }
    return object;
}

const char *yk_devtools_text(json_t *object, const char *path)
{
    const char *text = json_string_value(yk_devtools_member(object, path));

    return text != NULL ? text : "";
}

void yk_devtools_note(json_t **map, const char *id, json_t *value)
{
    *map = *map != NULL ? *map : json_object();
    json_object_del(*map, id);
    if (value != NULL && json_object_set(*map, id, value) == 0 &&
        json_object_size(*map) > NOTES_MAX) {
        json_object_del(*map, json_object_iter_key(json_object_iter(*map)));
    }
}

void yk_devtools_send(struct yk_devtools *devtools, const char *session, const char *method,
                      json_t *params)
{
    json_t *command = json_pack("{s:I, s:s, s:o*, s:s*}", "id", ++devtools->last_id, "method",
                                method, "params", params, "sessionId", session);
    char *text = json_dumps(command, JSON_COMPACT);

    if (text == NULL ||
        send(devtools->socket, text, strlen(text) + 1, MSG_NOSIGNAL) <= (ssize_t)strlen(text)) {
        devtools->is_closed = true;
    }
    free(text);
    json_decref(command);
}

static bool read_more(struct yk_devtools *devtools, uint64_t deadline)
{
    struct pollfd watched[] = {{devtools->socket, POLLIN, 0}, {devtools->client, POLLRDHUP, 0}};
    uint64_t now = yk_now();
    ssize_t size = 0;

    if (now >= deadline || poll(watched, 2, (int)((deadline - now) / YK_MS) + 1) <= 0) {
        return false;
    }
    devtools->buffer = devtools->buffer != NULL ? devtools->buffer : malloc(MESSAGE_MAX);
    if (watched[1].revents == 0 && devtools->buffer != NULL && devtools->size < MESSAGE_MAX) {
        size = recv(devtools->socket, devtools->buffer + devtools->size,
                    MESSAGE_MAX - devtools->size, 0);
    }
    devtools->is_closed = size <= 0;
    devtools->size += size > 0 ? (size_t)size : 0;
    return true;
}

/* `digits` are those that may follow "\ud". */
static bool is_surrogate(const char *text, const char *digits)
{
    return strncasecmp(text, "\\ud", 3) == 0 && strnlen(text, ESCAPE_SIZE) == ESCAPE_SIZE &&
           strchr(digits, text[3]) != NULL;
}

/* Chromium writes some binary data as lone surrogates, which jansson rejects. */
static json_t *parse(char *text)
{
    json_error_t error;

    for (char *at = text; (at = strchr(at, '\\')) != NULL && at[1] != '\0'; at += 2) {
        if (is_surrogate(at, "89abAB") && is_surrogate(at + ESCAPE_SIZE, "cdefCDEF")) {
            at += ESCAPE_SIZE;
        } else if (is_surrogate(at, "89abcdefABCDEF")) {
            memcpy(at + 2, (char[]){'f', 'f', 'f', 'd'}, 4);
        }
    }

    json_t *message = json_loads(text, JSON_ALLOW_NUL, &error);

    if (message == NULL) { /* the error's text could quote a secret */
        fprintf(stderr, "ignored a message from the browser: invalid JSON at byte %d\n",
                error.position);
    }
    return message;
}

bool yk_devtools_wait(struct yk_devtools *devtools, uint64_t deadline)
{
    const char *end = NULL;
    bool continues = true;

    while (devtools->size == 0 || (end = memchr(devtools->buffer, 0, devtools->size)) == NULL) {
        if (devtools->is_closed || !read_more(devtools, deadline)) {
            return false;
        }
    }

    json_t *message = parse(devtools->buffer);
    json_t *id = json_object_get(message, "id");

    devtools->size -= (size_t)(end + 1 - devtools->buffer);
    memmove(devtools->buffer, end + 1, devtools->size);
    if (id == NULL) {
        continues = devtools->on_event(devtools->owner, yk_devtools_text(message, "method"),
                                       json_object_get(message, "params"));
    } else if (json_integer_value(id) == devtools->awaited_id && devtools->reply == NULL) {
        devtools->reply = json_incref(message);
    }
    json_decref(message);
    return continues;
}

json_t *yk_devtools_call(struct yk_devtools *devtools, const char *session, const char *method,
                         json_t *params, uint64_t deadline)
{
    yk_devtools_send(devtools, session, method, params);
    json_decref(devtools->reply);
    devtools->reply = NULL;
    devtools->awaited_id = devtools->last_id;
    while (devtools->reply == NULL && yk_devtools_wait(devtools, deadline)) {}
    return devtools->reply;
}
