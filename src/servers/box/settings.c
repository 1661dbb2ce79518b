#include "box/settings.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

#define LINE_SIZE 1200
#define SERVERS_MAX 3
#define NAME_LENGTH_MAX 253
#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
#define BASE64 ALPHANUMERIC "+/="
/* An Ed25519 public key in base64: a fixed header of 12 bytes, and 32 bytes (RFC 8410). */
#define ED25519_PREFIX "MCowBQYDK2VwAyEA"
#define ED25519_DIGITS 59

/* ---- characters. All values are ASCII, so each character is read as its nearest ASCII one. */

enum encoding { UTF8, UTF16_LE, UTF16_BE };

struct reader {
    const uint8_t *file;
    size_t size, at;
    enum encoding encoding;
};

/* Without a byte order mark, the zero byte of the first character gives UTF-16 away. */
static enum encoding find_encoding(const uint8_t *file, size_t size)
{
    if (size >= 2 && ((file[0] == 0xff && file[1] == 0xfe) || file[1] == 0)) {
        return UTF16_LE;
    }
    return size >= 2 && ((file[0] == 0xfe && file[1] == 0xff) || file[0] == 0) ? UTF16_BE : UTF8;
}

static uint32_t read_point(struct reader *reader)
{
    const uint8_t *bytes = reader->file + reader->at;
    size_t left = reader->size - reader->at;
    uint32_t point = 0;

    if (reader->encoding != UTF8 && left >= 2) {
        reader->at += 2;
        return reader->encoding == UTF16_LE ? bytes[0] | (uint32_t)bytes[1] << 8
                                            : bytes[1] | (uint32_t)bytes[0] << 8;
    }

    size_t length = yk_utf8_next((const char *)bytes, left, &point);

    reader->at += length > 0 ? length : 1;
    return length > 0 ? point : bytes[0];
}

/* Quotation marks become spaces, because no value has one. The points below 0xa0 are those of
 * Windows-1252. */
static char to_ascii(uint32_t point)
{
    if ((point >= 0x2010 && point <= 0x2015) || point == 0x96 || point == 0x97) {
        return '-';
    }
    if (point == '\t' || point == '"' || point == '\'' || point == 0 || point == 0x1a ||
        (point >= 0x91 && point <= 0x94) || point == 0xa0 || point == 0xfeff || point == 0x3000 ||
        (point >= 0x2000 && point <= 0x201f) || point == 0x202f) {
        return ' ';
    }
    return (char)(point == '\r' || point == '\n' || (point >= ' ' && point <= '~') ? point : '?');
}

/* Reads a line without its comment, and sets `end` to where its line end begins. False if it is too
 * long. */
static bool read_line(struct reader *reader, char line[LINE_SIZE], size_t *end)
{
    bool is_comment = false;
    size_t length = 0;
    char character = 0;

    for (*end = reader->at; reader->at < reader->size; *end = reader->at) {
        character = to_ascii(read_point(reader));
        if (character == '\r' || character == '\n') {
            break;
        }
        is_comment |= character == '#' || character == ';';
        if (!is_comment && length < LINE_SIZE) {
            line[length++] = character;
        }
    }

    struct reader next = *reader;

    if (character == '\r' && next.at < next.size && read_point(&next) == '\n') {
        *reader = next;
    }
    line[length < LINE_SIZE ? length : 0] = '\0';
    return length < LINE_SIZE;
}

static char *trim(char *text)
{
    size_t length = strlen(text);

    while (length > 0 && text[length - 1] == ' ') {
        text[--length] = '\0';
    }
    return text + strspn(text, " ");
}

/* ---- values. `place` is the file, line and key. */

static bool is_host_address(const char *text)
{
    uint8_t ip[4];

    return inet_pton(AF_INET, text, ip) == 1 && ip[0] != 0 && ip[0] != 127 && ip[0] < 224;
}

static bool set_code(struct yk_box_settings *settings, char *value, const char *place,
                     struct yk_refusal *why)
{
    return yk_box_code_parse(&settings->code, value, place, why);
}

static bool set_address(struct yk_box_settings *settings, char *value, const char *place,
                        struct yk_refusal *why)
{
    const char *given = strndupa(value, 40);
    char *prefix = value;
    char *rest = NULL;
    const char *address = trim(strsep(&prefix, "/"));
    unsigned long bits = prefix != NULL ? strtoul(prefix, &rest, 10) : 0;

    if (bits < 1 || bits > 30 || *rest != '\0' || !is_host_address(address)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%s\" is not an address with a prefix length, such as 10.0.9.5/24",
                         place, given);
    }
    yk_append(settings->address, sizeof settings->address, "", "%s/%lu", address, bits);
    return true;
}

static bool check_address(const char *value, const char *place, struct yk_refusal *why)
{
    return is_host_address(value) ||
           yk_refuse(why, YK_EXIT_CONFIG, "%s: \"%.40s\" is not an IPv4 address, such as 10.0.9.1",
                     place, value);
}

static bool set_gateway(struct yk_box_settings *settings, char *value, const char *place,
                        struct yk_refusal *why)
{
    if (!check_address(value, place, why)) {
        return false;
    }
    yk_append(settings->gateway, sizeof settings->gateway, "", "%s", value);
    return true;
}

/* A mistyped address must not pass as a name. */
static bool check_host(const char *value, const char *place, struct yk_refusal *why)
{
    if (value[strspn(value, "0123456789.")] == '\0') {
        return check_address(value, place, why);
    }
    return (isalnum(value[0]) && value[strspn(value, ALPHANUMERIC "-.")] == '\0' &&
            strlen(value) <= NAME_LENGTH_MAX) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: \"%.40s\" is not a host name or an IPv4 address, such as 10.0.9.1", place,
                     value);
}

static bool set_servers(char *list, size_t size, char *value,
                        bool (*check)(const char *, const char *, struct yk_refusal *),
                        const char *place, struct yk_refusal *why)
{
    char *rest = NULL;
    unsigned count = 0;

    for (char *word = strtok_r(value, " ,", &rest); word != NULL;
         word = strtok_r(NULL, " ,", &rest)) {
        bool fits =
            ++count <= SERVERS_MAX ||
            yk_refuse(why, YK_EXIT_CONFIG, "%s: list at most %d addresses", place, SERVERS_MAX);

        if (!fits || !check(word, place, why)) {
            list[0] = '\0';
            return false;
        }
        yk_append(list, size, " ", "%s", word);
    }
    return true;
}

static bool set_dns(struct yk_box_settings *settings, char *value, const char *place,
                    struct yk_refusal *why)
{
    return set_servers(settings->dns, sizeof settings->dns, value, check_address, place, why);
}

static bool set_ntp(struct yk_box_settings *settings, char *value, const char *place,
                    struct yk_refusal *why)
{
    return set_servers(settings->ntp, sizeof settings->ntp, value, check_host, place, why);
}

/* The value is not repeated in the error: it may be the private key. */
static bool set_update_key(struct yk_box_settings *settings, char *value, const char *place,
                           struct yk_refusal *why)
{
    if (strncmp(value, ED25519_PREFIX, strlen(ED25519_PREFIX)) != 0 ||
        strspn(value, ALPHANUMERIC "+/") != ED25519_DIGITS ||
        strcmp(value + ED25519_DIGITS, "=") != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: not a public key for updates; paste the whole line of "
                         "update-key.txt, which is beside the update file",
                         place);
    }
    yk_append(settings->update_key, sizeof settings->update_key, "", "%s", value);
    return true;
}

/* The type comes first, so the line cannot carry options for sshd. */
static bool set_ssh_key(struct yk_box_settings *settings, char *value, const char *place,
                        struct yk_refusal *why)
{
    char *rest = NULL;
    const char *type = strtok_r(value, " ", &rest);
    const char *key = strtok_r(NULL, " ", &rest);

    if (key == NULL || strncmp(key, "AAAA", 4) != 0 || key[strspn(key, BASE64)] != '\0' ||
        type[strspn(type, "abcdefghijklmnopqrstuvwxyz0123456789-@.")] != '\0' ||
        strchr(type, '-') == NULL || strncmp(type, "no-", 3) == 0 ||
        strlen(type) + 1 + strlen(key) >= sizeof settings->ssh_key) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: not a public key of up to 4096 bits; paste the one line of a .pub "
                         "file, such as \"ssh-ed25519 AAAA...\"",
                         place);
    }
    yk_append(settings->ssh_key, sizeof settings->ssh_key, "", "%s %s", type, key);
    return true;
}

static const struct key {
    const char *name;
    size_t offset; /* of its text in struct yk_box_settings */
    bool (*set)(struct yk_box_settings *settings, char *value, const char *place,
                struct yk_refusal *why);
} keys[] = {
    {"code", offsetof(struct yk_box_settings, code.text), set_code},
    {"address", offsetof(struct yk_box_settings, address), set_address},
    {"gateway", offsetof(struct yk_box_settings, gateway), set_gateway},
    {"dns", offsetof(struct yk_box_settings, dns), set_dns},
    {"ntp", offsetof(struct yk_box_settings, ntp), set_ntp},
    {"update_key", offsetof(struct yk_box_settings, update_key), set_update_key},
    {"ssh_key", offsetof(struct yk_box_settings, ssh_key), set_ssh_key},
};

/* ---- lines */

/* An unknown line is not repeated in the error: it may be a code without its key. */
static bool parse_line(struct yk_box_settings *settings, char *line, unsigned number,
                       struct yk_refusal *why)
{
    char *value = line;
    char *name = trim(strsep(&value, "=:"));
    char place[64];

    if (name[0] == '\0' && value == NULL) {
        return true;
    }
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(*at == '-' || *at == ' ' ? '_' : tolower(*at));
    }
    for (size_t i = 0; value != NULL && i < sizeof keys / sizeof *keys; i++) {
        if (strcmp(name, keys[i].name) != 0) {
            continue;
        }
        snprintf(place, sizeof place, "yoke.txt, line %u: %s", number, keys[i].name);
        value = trim(value);
        return value[0] == '\0' ||
               (((const char *)settings)[keys[i].offset] == '\0'
                    ? keys[i].set(settings, value, place, why)
                    : yk_refuse(why, YK_EXIT_CONFIG, "%s: set twice; remove one line", place));
    }
    return yk_refuse(
        why, YK_EXIT_CONFIG,
        "yoke.txt, line %u: expected code, address, gateway, dns, ntp, update_key or ssh_key, then "
        "\"=\" and a value; save the file as plain text",
        number);
}

/* The box could not reach a gateway outside its subnet. */
static bool check_gateway(const struct yk_box_settings *settings, struct yk_refusal *why)
{
    char *prefix = strdupa(settings->address);
    const char *address = strsep(&prefix, "/");

    if (prefix == NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "yoke.txt: gateway needs a fixed address; add a line such as "
                         "\"address = 10.0.9.5/24\"");
    }

    uint32_t difference = ntohl(inet_addr(address) ^ inet_addr(settings->gateway));

    return difference >> (32 - strtoul(prefix, NULL, 10)) == 0 ||
           yk_refuse(
               why, YK_EXIT_CONFIG,
               "yoke.txt: gateway %s is outside the subnet of address %s; correct one of them",
               settings->gateway, settings->address);
}

bool yk_box_settings_parse(struct yk_box_settings *settings, const uint8_t *file, size_t size,
                           struct yk_refusal *why)
{
    struct reader reader = {.file = file, .size = size, .encoding = find_encoding(file, size)};
    struct yk_refusal later;
    bool good = true;

    *settings = (struct yk_box_settings){0};
    if (size > 0) { /* a byte order mark is no part of the first line, and is never erased */
        struct reader next = reader;

        reader.at = read_point(&next) == 0xfeff ? next.at : 0;
    }
    for (unsigned number = 1; reader.at < size; number++) {
        struct yk_refusal *error = good ? why : &later;
        bool had_code = settings->code.text[0] != '\0';
        size_t begin = reader.at, end = 0;
        char line[LINE_SIZE];

        good &= read_line(&reader, line, &end)
                    ? parse_line(settings, line, number, error)
                    : yk_refuse(error, YK_EXIT_CONFIG,
                                "yoke.txt, line %u: longer than %d characters; shorten it", number,
                                LINE_SIZE - 1);
        if (!had_code && settings->code.text[0] != '\0') {
            settings->code_begin = begin;
            settings->code_end = end;
        }
    }
    return good && (settings->gateway[0] == '\0' || check_gateway(settings, why));
}

void yk_box_settings_erase_code(const struct yk_box_settings *settings, uint8_t *file, size_t size)
{
    enum encoding encoding = find_encoding(file, size);

    assert(settings->code_begin <= settings->code_end && settings->code_end <= size);
    for (size_t at = settings->code_begin; at < settings->code_end; at++) {
        file[at] = encoding != UTF8 && at % 2 == (encoding == UTF16_LE) ? 0 : '#';
    }
}
