/* Finds common JSON mistakes. jansson reports what it expected ("string or '}' expected near
 * '}'"), which helps only people who know JSON. */
#include "config/config_slip.h"

#include <string.h>

#include "base/members.h"
#include "base/utf8.h"
#include "core/wire/json.h"

/* Stands for everything that ends a value: a string, a number, a word, a closing bracket. */
#define VALUE 'v'

struct cursor {
    const uint8_t *at, *end;
    int line, column;
};

static void step(struct cursor *cursor)
{
    if (*cursor->at == '\n') {
        cursor->line++;
        cursor->column = 0;
    }
    do { /* one character is one column, however many bytes it has */
        cursor->at++;
    } while (cursor->at < cursor->end && (*cursor->at & 0xc0) == 0x80);
    cursor->column++;
}

static bool is_one_of(uint8_t byte, const char *list)
{
    return byte != 0 && strchr(list, byte) != NULL;
}

static bool is_word(uint8_t byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || byte == '_';
}

static bool starts_with(const struct cursor *cursor, const char *text)
{
    size_t size = strlen(text);

    return (size_t)(cursor->end - cursor->at) >= size && memcmp(cursor->at, text, size) == 0;
}

static bool is_typographic(const struct cursor *cursor)
{
    static const char *const quotes[] = {"\u2018", "\u2019", "\u201a", "\u201c", "\u201d",
                                         "\u201e", "\u00ab", "\u00bb", "\u00b4"};

    for (size_t i = 0; i < sizeof quotes / sizeof *quotes; i++) {
        if (starts_with(cursor, quotes[i])) {
            return true;
        }
    }
    return false;
}

static bool is_comment(const struct cursor *cursor)
{
    return *cursor->at == '#' || starts_with(cursor, "//") || starts_with(cursor, "/*");
}

/* Returns the mistake that begins here, or NULL when no known one does. `before` is the kind of
 * the previous token, 0 at the start. */
static const char *slip_at(const struct cursor *cursor, char before)
{
    uint8_t byte = *cursor->at;

    if (is_comment(cursor)) {
        return "JSON does not allow comments; remove the comment";
    }
    if (byte == '\'' || is_typographic(cursor)) {
        return "invalid quotation mark; use straight double quotes (\")";
    }
    if (byte >= 0x80) {
        return "unexpected special character, possibly invisible; retype this line";
    }
    if (is_one_of(byte, "=;")) {
        return "unexpected separator; use \":\" after a name and a comma between settings";
    }
    if (before == ',' ? is_one_of(byte, ",]}") : before != VALUE && byte == ',') {
        return "extra comma at or before this position; remove it";
    }
    if (before == VALUE && (is_one_of(byte, "\"{[-0123456789") || is_word(byte))) {
        return "missing comma (or colon after a name) before this position; add it";
    }
    if (is_word(byte) && !starts_with(cursor, "true") && !starts_with(cursor, "false") &&
        !starts_with(cursor, "null")) {
        return "unquoted string; enclose it in double quotes";
    }
    return NULL;
}

/* Moves to the end of a string; false when the line ends before the string does. */
static bool skip_string(struct cursor *cursor)
{
    for (step(cursor); cursor->at < cursor->end && *cursor->at != '\n'; step(cursor)) {
        if (*cursor->at == '"') {
            step(cursor);
            return true;
        }
        if (*cursor->at == '\\' && cursor->at + 1 < cursor->end) {
            step(cursor);
        }
    }
    return false;
}

/* True for a byte of a number or a word. */
static bool is_plain(uint8_t byte)
{
    return is_word(byte) || is_one_of(byte, "+-.0123456789");
}

/* Skips the token that begins here and returns its kind. */
static char skip_token(struct cursor *cursor)
{
    uint8_t byte = *cursor->at;

    do {
        step(cursor);
    } while (is_plain(byte) && cursor->at < cursor->end && is_plain(*cursor->at));
    return is_one_of(byte, "{[:,") ? (char)byte : VALUE;
}

/* Moves to the first known mistake and returns it. */
static const char *find_slip(struct cursor *cursor)
{
    char before = 0;
    int depth = 0;

    while (cursor->at < cursor->end) {
        struct cursor start = *cursor;
        const char *slip;

        if (is_one_of(*cursor->at, " \t\r\n")) {
            step(cursor);
            continue;
        }
        if (depth == 0 && before == VALUE && !is_comment(cursor)) {
            return NULL; /* something that is not a known mistake follows the end */
        }
        slip = slip_at(cursor, before);
        if (slip != NULL) {
            return slip;
        }
        depth += is_one_of(*cursor->at, "{[") - is_one_of(*cursor->at, "]}");
        if (*cursor->at != '"') {
            before = skip_token(cursor);
        } else if (skip_string(cursor)) {
            before = VALUE;
        } else {
            *cursor = start;
            return "missing closing quote on this line; add it";
        }
    }
    return NULL;
}

static bool is_utf16(struct yk_slice text)
{
    return text.size >= 2 &&
           (memcmp(text.data, "\xff\xfe", 2) == 0 || memcmp(text.data, "\xfe\xff", 2) == 0 ||
            (text.data[0] == 0) != (text.data[1] == 0));
}

bool yk_config_refuse_slip(const char *path, struct yk_slice text, struct yk_refusal *why)
{
    struct cursor cursor = {text.data, text.data + text.size, 1, 1};
    const char *slip;
    uint32_t point;

    if (is_utf16(text)) {
        slip = "the file is UTF-16; save it as UTF-8";
    } else if (!yk_utf8_valid(text, NULL)) {
        slip = "not UTF-8; save the file as UTF-8";
        while (yk_utf8_next((const char *)cursor.at, (size_t)(cursor.end - cursor.at), &point) >
               0) {
            step(&cursor);
        }
    } else {
        slip = find_slip(&cursor);
    }
    if (slip != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: line %d, column %d: %s", path, cursor.line,
                  cursor.column, slip);
    }
    return slip != NULL;
}

/* ---- integers beyond 64 bits, of which jansson reports only line and column. The protocol's
 * scanner has no such limit and keeps every digit. */

#define DIGITS_MAX 19   /* of 2^63 */
#define DIGITS_SHOWN 40 /* digits of the number that a refusal shows */

static bool is_beyond(struct yk_slice number)
{
    size_t sign = number.data[0] == '-' ? 1 : 0;
    const char *most = sign == 1 ? "9223372036854775808" : "9223372036854775807";
    size_t digits = number.size - sign;

    return digits > DIGITS_MAX ||
           (digits == DIGITS_MAX && memcmp(number.data + sign, most, DIGITS_MAX) > 0);
}

/* Descends from the root; each step enters the member or element that contains `token`. */
static void find_slot(const struct yk_json *json, size_t token, char json_path[YK_JSON_PATH_MAX])
{
    size_t at = 0;

    json_path[0] = 0;
    while (at != token) {
        size_t is_member = json->tokens[at].type == YK_JSON_OBJECT ? 1 : 0, index = 0;
        struct yk_slice key;

        at += 1 + is_member; /* the first value, after its key */
        while (token >= json->tokens[at].next) {
            at = json->tokens[at].next + is_member;
            index++;
        }
        key = is_member ? yk_json_raw_string(json, at - 1) : (struct yk_slice){NULL, 0};
        yk_json_path_enter(json_path, (const char *)key.data, key.size, index);
    }
}

bool yk_config_refuse_overflow(struct yk_slice text, struct yk_refusal *why)
{
    struct yk_json json;
    char json_path[YK_JSON_PATH_MAX];

    if (!yk_json_index(&json, text)) {
        return false;
    }
    for (size_t token = 0; token < json.count; token++) {
        struct yk_slice number = yk_json_encoded(&json, token);

        if (json.tokens[token].type == YK_JSON_INTEGER && is_beyond(number)) {
            find_slot(&json, token, json_path);
            yk_refuse(why, YK_EXIT_CONFIG,
                      "%s: %.*s%s does not fit in 64 bits; use an integer from -2^63 to 2^63-1",
                      json_path[0] != 0 ? json_path : "top level",
                      (int)(number.size < DIGITS_SHOWN ? number.size : DIGITS_SHOWN),
                      (const char *)number.data, number.size > DIGITS_SHOWN ? "..." : "");
            return true;
        }
    }
    return false;
}
