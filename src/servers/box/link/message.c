#include "box/link/message.h"

#include <stdlib.h>
#include <string.h>

#include "base/document.h"

bool yk_box_message_send(FILE *out, json_t *object, struct yk_box_payload payload)
{
    if (payload.size > 0) {
        json_object_set_new(object, "length", json_integer((json_int_t)payload.size));
    }

    bool good = json_dumpf(object, out, JSON_COMPACT) == 0 && fputc('\n', out) != EOF &&
                (payload.size == 0 || fwrite(payload.bytes, payload.size, 1, out) == 1);

    json_decref(object);
    return good && fflush(out) == 0;
}

static json_t *receive_line(FILE *in)
{
    char *line = malloc(YK_BOX_MESSAGE_MAX);
    json_t *object = NULL;

    if (line != NULL && fgets(line, YK_BOX_MESSAGE_MAX, in) != NULL) {
        if (strchr(line, '\n') != NULL) {
            object = yk_document_parse(line, strlen(line), &(json_error_t){0});
        }
        explicit_bzero(line, strlen(line));
    }
    free(line);
    return object;
}

json_t *yk_box_message_receive(FILE *in, struct yk_box_payload *payload, size_t payload_max)
{
    json_t *object = receive_line(in);
    const json_t *length = json_object_get(object, "length");
    json_int_t size = json_integer_value(length);
    bool good = (length == NULL || json_is_integer(length)) && (uint64_t)size <= payload_max;

    *payload = (struct yk_box_payload){0};
    if (good && size > 0) {
        *payload = (struct yk_box_payload){malloc((size_t)size), (size_t)size};
        good = payload->bytes != NULL && fread(payload->bytes, payload->size, 1, in) == 1;
    }
    if (!good) {
        json_decref(object);
    }
    return good ? object : NULL;
}
