#include "control/body.h"

#include <string.h>

#include "base/document.h"
#include "config/config_slip.h"
#include "core/wire/json.h"

#define PLACE "request body"
#define EXACT_MAX 0x1p53 /* a double holds every integer up to this */

static const char *cause_of(const json_error_t *error)
{
    switch (json_error_code(error)) {
    case json_error_invalid_utf8:
        return "not UTF-8; send the body as UTF-8";
    case json_error_premature_end_of_input:
        return "unexpected end; check for a missing bracket or quote, and the Content-Length";
    case json_error_null_character:
    case json_error_null_byte_in_key:
        return "a string contains \\u0000; remove it";
    case json_error_stack_overflow:
        return "nested too deeply";
    default:
        return error->text;
    }
}

/* JSON Schema counts 40.0 as an integer, and no call takes a fraction. Returns a new reference to
 * `value`, or to the integer that replaces it. */
static json_t *with_integers(json_t *value)
{
    double number = json_real_value(value);
    const char *key;
    json_t *item;
    size_t i;

    if (json_is_real(value) && number >= -EXACT_MAX && number <= EXACT_MAX &&
        number == (double)(json_int_t)number) {
        return json_integer((json_int_t)number);
    }
    json_array_foreach (value, i, item) {
        json_array_set_new(value, i, with_integers(item));
    }
    json_object_foreach (value, key, item) {
        json_object_iter_set_new(value, json_object_key_to_iter(key), with_integers(item));
    }
    return json_incref(value);
}

static json_t *parse(const char *text, size_t size, struct yk_refusal *why)
{
    struct yk_slice bytes = {(const uint8_t *)text, size};
    json_error_t error;
    json_t *body = yk_document_parse(text, size, &error);

    if (body != NULL) {
        json_decref(with_integers(body)); /* in place: a body is an object or a list */
        return body;
    }
    /* The advice of yk_config_refuse_slip on encodings is for files. */
    if (memchr(text, 0, size) != NULL) {
        yk_refuse(why, YK_EXIT_USAGE,
                  PLACE ": line %d, column %d: unexpected NUL byte; send the body as UTF-8",
                  error.line, error.column);
    } else if (!yk_utf8_valid(bytes, NULL) || !yk_config_refuse_slip(PLACE, bytes, why)) {
        yk_refuse(why, YK_EXIT_USAGE, PLACE ": line %d, column %d: %s", error.line,
                  error.column > 0 ? error.column : 1, cause_of(&error));
    }
    return NULL;
}

/* Notepad and PowerShell begin a UTF-8 file with a byte order mark. */
json_t *yk_body_parse(const char *text, size_t size, struct yk_refusal *why)
{
    static const char mark[] = "\xef\xbb\xbf";
    const size_t mark_size = sizeof mark - 1;

    return size >= mark_size && memcmp(text, mark, mark_size) == 0
               ? parse(text + mark_size, size - mark_size, why)
               : parse(text, size, why);
}
