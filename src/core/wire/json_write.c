#include <string.h>

#include "core/wire/json.h"
#include "core/wire/json_string.h"
#include "core/wire/number.h"

static void put(struct yk_json_writer *writer, const void *bytes, size_t size)
{
    if (writer->full || size > writer->capacity - writer->size) {
        writer->full = true;
        return;
    }
    if (size > 0) {
        memcpy(writer->out + writer->size, bytes, size);
        writer->size += size;
    }
}

static void put_byte(struct yk_json_writer *writer, char byte)
{
    put(writer, &byte, 1);
}

/* Writes the comma that a value or key needs before it. */
static void put_comma(struct yk_json_writer *writer)
{
    if (writer->comma) {
        put_byte(writer, ',');
    }
    writer->comma = true;
}

static void put_colon(struct yk_json_writer *writer)
{
    put_byte(writer, ':');
    writer->comma = false;
}

void yk_json_writer_init(struct yk_json_writer *writer, uint8_t *out, size_t capacity)
{
    *writer = (struct yk_json_writer){.out = out, .capacity = capacity};
}

void yk_json_open(struct yk_json_writer *writer, char bracket)
{
    put_comma(writer);
    put_byte(writer, bracket);
    writer->comma = false;
}

void yk_json_close(struct yk_json_writer *writer, char bracket)
{
    put_byte(writer, bracket);
    writer->comma = true;
}

void yk_json_key(struct yk_json_writer *writer, const char *name)
{
    put_comma(writer);
    put_byte(writer, '"');
    put(writer, name, strlen(name));
    put_byte(writer, '"');
    put_colon(writer);
}

void yk_json_string(struct yk_json_writer *writer, struct yk_slice text)
{
    const uint8_t *at = text.data, *end = at + text.size;

    put_comma(writer);
    put_byte(writer, '"');
    while (at < end) {
        const uint8_t *plain = at;
        uint8_t encoded[YK_JSON_ESCAPE_MAX];

        at = yk_json_plain_end(at, end);
        put(writer, plain, (size_t)(at - plain));
        if (at < end) {
            put(writer, encoded, yk_json_escape_write(*at++, encoded));
        }
    }
    put_byte(writer, '"');
}

void yk_json_unsigned(struct yk_json_writer *writer, uint64_t value)
{
    char digits[YK_DIGITS_MAX];

    put_comma(writer);
    put(writer, digits, yk_digits_write(value, digits));
}

void yk_json_signed(struct yk_json_writer *writer, int64_t value)
{
    char text[1 + YK_DIGITS_MAX] = "-";
    size_t sign = value < 0;

    put_comma(writer);
    put(writer, text,
        sign + yk_digits_write(value < 0 ? -(uint64_t)value : (uint64_t)value, text + sign));
}

void yk_json_raw(struct yk_json_writer *writer, struct yk_slice json)
{
    put_comma(writer);
    put(writer, json.data, json.size);
}

/* ---- rewriting any JSON in canonical form */

/* `keys` has the keys of all open objects, one object after the other. They are
 * never more than the tokens. */
struct rewriter {
    const struct yk_json *json;
    struct yk_json_writer writer;
    bool broken; /* a key is duplicate, or a number is too large */
    size_t key_count;
    uint16_t keys[YK_JSON_TOKENS_MAX];
};

/* Moves the key at `parent` down until the heap is valid again, with the greatest key on top. */
static void sift_down(const struct yk_json *json, uint16_t *keys, size_t parent, size_t count)
{
    uint16_t moved = keys[parent];

    for (;;) {
        size_t child = 2 * parent + 1;

        if (child >= count) {
            break;
        }
        if (child + 1 < count && yk_json_string_compare(json, keys[child], keys[child + 1]) < 0) {
            child++;
        }
        if (yk_json_string_compare(json, moved, keys[child]) >= 0) {
            break;
        }
        keys[parent] = keys[child];
        parent = child;
    }
    keys[parent] = moved;
}

/* Heapsort needs no extra memory, and no input makes it slow. */
static void sort_keys(const struct yk_json *json, uint16_t *keys, size_t count)
{
    for (size_t i = count / 2; i > 0; i--) {
        sift_down(json, keys, i - 1, count);
    }
    for (size_t left = count; left > 1; left--) {
        uint16_t greatest = keys[0];

        keys[0] = keys[left - 1];
        keys[left - 1] = greatest;
        sift_down(json, keys, 0, left - 1);
    }
}

static void rewrite_string(struct rewriter *rewriter, size_t token)
{
    struct yk_slice raw = yk_json_raw_string(rewriter->json, token);
    const uint8_t *at = raw.data;
    const uint8_t *end = raw.data + raw.size;

    put_comma(&rewriter->writer);
    put_byte(&rewriter->writer, '"');
    while (at < end) {
        uint32_t point = yk_json_point(&at);
        uint8_t encoded[YK_JSON_ESCAPE_MAX];
        size_t size = point < 0x80 ? yk_json_escape_write((uint8_t)point, encoded)
                                   : yk_utf8_write(point, encoded);

        put(&rewriter->writer, encoded, size);
    }
    put_byte(&rewriter->writer, '"');
}

static void rewrite_number(struct rewriter *rewriter, size_t token)
{
    struct yk_slice text = yk_json_encoded(rewriter->json, token);
    char real[YK_REAL_MAX];

    if (rewriter->json->tokens[token].type == YK_JSON_REAL) {
        text = (struct yk_slice){(const uint8_t *)real, yk_real_write(text, real)};
        rewriter->broken |= text.size == 0;
    } else if (yk_slice_equal(text, yk_slice_of("-0"))) {
        text = yk_slice_of("0");
    }
    yk_json_raw(&rewriter->writer, text);
}

static void rewrite_value(struct rewriter *rewriter, size_t token);

static void rewrite_array(struct rewriter *rewriter, size_t array)
{
    const struct yk_json_token *tokens = rewriter->json->tokens;

    yk_json_open(&rewriter->writer, '[');
    for (size_t value = array + 1; value < tokens[array].next; value = tokens[value].next) {
        rewrite_value(rewriter, value);
    }
    yk_json_close(&rewriter->writer, ']');
}

static void rewrite_object(struct rewriter *rewriter, size_t object)
{
    const struct yk_json_token *tokens = rewriter->json->tokens;
    size_t first = rewriter->key_count;
    uint16_t *keys = rewriter->keys + first;
    size_t count;

    for (size_t key = object + 1; key < tokens[object].next; key = tokens[key + 1].next) {
        rewriter->keys[rewriter->key_count++] = (uint16_t)key;
    }
    count = rewriter->key_count - first;
    sort_keys(rewriter->json, keys, count);
    yk_json_open(&rewriter->writer, '{');
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && yk_json_string_compare(rewriter->json, keys[i - 1], keys[i]) == 0) {
            rewriter->broken = true;
        }
        rewrite_string(rewriter, keys[i]);
        put_colon(&rewriter->writer);
        rewrite_value(rewriter, keys[i] + 1u);
    }
    yk_json_close(&rewriter->writer, '}');
    rewriter->key_count = first;
}

/* Recursion is at most YK_DEPTH_MAX levels deep, as the reader refuses deeper texts. */
static void rewrite_value(struct rewriter *rewriter, size_t token)
{
    if (rewriter->broken || rewriter->writer.full) {
        return;
    }
    switch ((enum yk_json_type)rewriter->json->tokens[token].type) {
    case YK_JSON_NULL:
    case YK_JSON_FALSE:
    case YK_JSON_TRUE:
        yk_json_raw(&rewriter->writer, yk_json_encoded(rewriter->json, token));
        break;
    case YK_JSON_INTEGER:
    case YK_JSON_REAL:
        rewrite_number(rewriter, token);
        break;
    case YK_JSON_STRING:
        rewrite_string(rewriter, token);
        break;
    case YK_JSON_ARRAY:
        rewrite_array(rewriter, token);
        break;
    case YK_JSON_OBJECT:
        rewrite_object(rewriter, token);
        break;
    }
}

size_t yk_json_canonicalise(const struct yk_json *json, uint8_t *out, size_t capacity)
{
    struct rewriter rewriter;

    rewriter.json = json;
    rewriter.broken = false;
    rewriter.key_count = 0;
    yk_json_writer_init(&rewriter.writer, out, capacity);
    rewrite_value(&rewriter, 0);
    return rewriter.broken || rewriter.writer.full ? 0 : rewriter.writer.size;
}

void yk_json_optional_text(struct yk_json_writer *writer, const char *key, const char *text)
{
    if (text[0] != '\0') {
        yk_json_key(writer, key);
        yk_json_string(writer, yk_slice_of(text));
    }
}
