/* json.h - strict JSON reader and writer for frames. Uses fixed memory. docs/protocol.md#encoding
 * defines the canonical form. */
#pragma once

#include "core/wire/types.h"

/* Every token takes at least two bytes ("[]", or a digit and a comma), so a
 * frame cannot have more. */
#define YK_JSON_TOKENS_MAX (YK_FRAME_MAX / 2 + 8)
/* Text grows most in canonical form when it consists of numbers like 1e15, which becomes
 * 1000000000000000.0: with the comma, 5 bytes become 19. */
#define YK_CANONICAL_MAX (4 * YK_FRAME_MAX)

enum yk_json_type {
    YK_JSON_NULL = 1,
    YK_JSON_FALSE,
    YK_JSON_TRUE,
    YK_JSON_INTEGER,
    YK_JSON_REAL,
    YK_JSON_STRING,
    YK_JSON_ARRAY,
    YK_JSON_OBJECT
};

/* A value, or a key, which is a string directly before its value. Strings include their quotes. */
struct yk_json_token {
    uint8_t type;
    uint8_t escaped;     /* a string that contains a backslash */
    uint16_t start, end; /* byte offsets in the text */
    uint16_t next;       /* number of the first token after this one and all inside it */
};

struct yk_json {
    struct yk_slice text;
    size_t count;
    struct yk_json_token tokens[YK_JSON_TOKENS_MAX]; /* in the order of the text; [0] is the root */
};

/* Both readers refuse texts of more than YK_CANONICAL_MAX bytes or YK_JSON_TOKENS_MAX tokens. */

/* The fast way: checks that `text` is canonical JSON (sorted unique keys, no white space, shortest
 * escapes and numbers), and indexes it. False when it is not canonical, or not JSON. */
YK_MUST_USE bool yk_json_index_canonical(struct yk_json *json, struct yk_slice text);

/* Like yk_json_index_canonical, for a canonical object at the start of `text` with at
 * most `depth` levels. Anything may follow the object. Gives the bytes of the object;
 * empty when there is none. */
YK_MUST_USE struct yk_slice yk_json_index_object(struct yk_json *json, struct yk_slice text,
                                                 size_t depth);

/* The general way, first step: indexes any JSON text. False when it is malformed. Duplicate keys
 * and numbers that are too large are found only by the second step. */
YK_MUST_USE bool yk_json_index(struct yk_json *json, struct yk_slice text);

/* The general way, second step: writes an indexed text in canonical form. Gives its size, or 0 when
 * a key is duplicate, a number is too large or `capacity` is too small. `json` stays unchanged. */
YK_MUST_USE size_t yk_json_canonicalise(const struct yk_json *json, uint8_t *out, size_t capacity);

/* For the functions below, `json` must be the index of a canonical text. Tokens are given by
 * number. */

/* The value of the member `name` of an object; 0 when there is none. */
size_t yk_json_member(const struct yk_json *json, size_t object, const char *name);
/* Like yk_json_member for `count` names in one pass. The names must be sorted and consist of
 * lower-case letters and "_". */
void yk_json_members(const struct yk_json *json, size_t object, const char *const *names,
                     size_t count, size_t *values);
/* The bytes of a token as they are in the text. */
static inline struct yk_slice yk_json_encoded(const struct yk_json *json, size_t token)
{
    const struct yk_json_token *place = &json->tokens[token];

    return (struct yk_slice){json->text.data + place->start, (size_t)(place->end - place->start)};
}
/* The bytes between the quotes of a string token, with its escapes. */
static inline struct yk_slice yk_json_raw_string(const struct yk_json *json, size_t token)
{
    struct yk_slice encoding = yk_json_encoded(json, token);

    return (struct yk_slice){encoding.data + 1, encoding.size - 2};
}
/* True when the token is an integer from 0 to YK_INT_MAX; `value` is then filled. */
bool yk_json_get_uint(const struct yk_json *json, size_t token, uint64_t *value);
/* Writes the content of a canonical string without its escapes to `out`, which needs at most
 * raw.size bytes. Gives the size. */
size_t yk_json_unescape(struct yk_slice raw, uint8_t *out);
/* The text of a member, in `out`. Empty if it is not a string, or takes over `capacity` bytes in JSON. */
struct yk_slice yk_json_member_text(const struct yk_json *json, size_t object, const char *name,
                                    uint8_t *out, size_t capacity);

/* Writes canonical JSON. The caller must write keys in canonical order. If the text does not fit,
 * `full` is set and the rest is ignored. */
struct yk_json_writer {
    uint8_t *out;
    size_t size, capacity;
    bool full;
    bool comma; /* a comma is needed before the next member or element */
};

void yk_json_writer_init(struct yk_json_writer *writer, uint8_t *out, size_t capacity);
void yk_json_open(struct yk_json_writer *writer, char bracket);    /* '{' or '[' */
void yk_json_close(struct yk_json_writer *writer, char bracket);   /* '}' or ']' */
void yk_json_key(struct yk_json_writer *writer, const char *name); /* must not need escapes */
void yk_json_string(struct yk_json_writer *writer,
                    struct yk_slice text); /* UTF-8; escapes are added */
/* Writes a member, unless `text` is empty. */
void yk_json_optional_text(struct yk_json_writer *writer, const char *key, const char *text);
void yk_json_unsigned(struct yk_json_writer *writer, uint64_t value);
void yk_json_signed(struct yk_json_writer *writer, int64_t value);
/* Writes a value that is canonical JSON already: null, true, false, or a whole object. */
void yk_json_raw(struct yk_json_writer *writer, struct yk_slice json);

/* The size of `text` as a JSON string, with quotes. */
size_t yk_json_string_size(struct yk_slice text);
/* True when `text` is valid UTF-8 (no surrogates, no overlong forms). `points` may be NULL;
 * otherwise it gets the number of code points. */
bool yk_utf8_valid(struct yk_slice text, size_t *points);
/* The largest size up to `most` at which valid UTF-8 `text` can be cut between two characters. */
size_t yk_utf8_cut(struct yk_slice text, size_t most);
/* Copies as many whole characters of `text` as fit, and a terminator. Returns their size. */
size_t yk_utf8_copy(char *out, size_t capacity, struct yk_slice text);
