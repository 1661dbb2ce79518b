/* encoder_members.h - the members of "driver" that describe a source, one row each. A row says how
 * its value is checked, where it is kept, and how it reaches the encoder as NAME=VALUE. */
#pragma once

#include "media/encoder_settings.h"

/* X(name, its check: read_CHECK in encoder_config.c, the types of source that it applies to,
 *   the same in words, its place in struct yk_encoder_settings, optional members...) */
#define YK_ENCODER_MEMBERS(X)                                                                      \
    X(size, size, ~TYPE(SHARE), "sources other than a laptop", OWN_CODE, .is_public = true)        \
    X(frame_rate, frame_rate, ~TYPE(SHARE), "sources other than a laptop", OWN_CODE,               \
      .is_public = true)                                                                           \
    X(kbits_per_s, kbits_per_s, ~TYPE(SHARE), "sources other than a laptop",                       \
      NUMBER(kbits_per_s, 200, 50000), .is_public = true)                                          \
    X(encrypt, boolean, ALL_TYPES, "", OWN_CODE, .is_public = true)                                \
    X(max_pixels, number, ~(TYPE(TEST) | TYPE(PAGE) | TYPE(SHARE)),                                \
      "a file, a network stream, a capture device or the desktop",                                 \
      NUMBER(max_pixels, YK_PIXELS_MIN, YK_PIXELS_MAX), .goes = YK_AS_ARGUMENT, .is_public = true) \
    X(seconds, seconds, TYPE(FILE) | TYPE(NETWORK) | TYPE(PAGE),                                   \
      "a web page, a folder (file:/PATH) or a snapshot URL", NUMBER(seconds, 1, 24 * 60 * 60),     \
      .goes = YK_AS_ARGUMENT | YK_WITH_PAGE, .is_public = true)                                    \
    X(cache_mb, number, TYPE(FILE), "a file or folder (file:/PATH)", NUMBER(cache_mb, 0, 1000000), \
      .is_public = true)                                                                           \
    X(audio, audio, TYPE(CAPTURE) | TYPE(DESKTOP), "a capture device or the desktop",              \
      PLACE(TEXT, audio), .goes = YK_AS_ARGUMENT, .is_public = true)                               \
    X(low_delay, flag, TYPE(CAPTURE) | TYPE(DESKTOP),                                              \
      "a capture device or the desktop with sound", FLAG(has_low_delay), .goes = YK_AS_ARGUMENT,   \
      .is_public = true)                                                                           \
    X(program, number, TYPE(NETWORK), "a network stream", NUMBER(program, 1, UINT16_MAX),          \
      .goes = YK_AS_ARGUMENT, .is_public = true, .is_in_media = true)                              \
    X(language, language, TYPE(NETWORK) | TYPE(PAGE), "a network stream or a web page",            \
      PLACE(LANGUAGE, language), .goes = YK_AS_ARGUMENT | YK_WITH_PAGE, .is_public = true,         \
      .is_in_media = true)                                                                         \
    X(certificate, fingerprint, TYPE(NETWORK) | TYPE(PAGE), "a network stream or a web page",      \
      PLACE(FINGERPRINT, certificate), .goes = YK_AS_ARGUMENT | YK_WITH_PAGE)                      \
    X(former_certificate, fingerprint, TYPE(NETWORK) | TYPE(PAGE),                                 \
      "a network stream or a web page", PLACE(FINGERPRINT, former_certificate),                    \
      .goes = YK_AS_ARGUMENT | YK_WITH_PAGE)                                                       \
    X(first_channel, first_channel, TYPE(NETWORK), "a network stream", OWN_CODE,                   \
      .is_public = true)                                                                           \
    X(zoom, number, TYPE(PAGE), "a web page",                                                      \
      NUMBER(page.zoom, YK_PAGE_ZOOM_MIN, YK_PAGE_ZOOM_MAX), .goes = YK_WITH_PAGE,                 \
      .is_public = true)                                                                           \
    X(token, token, TYPE(PAGE), "a web page", PLACE(TEXT, page.token), .goes = YK_WITH_PAGE)       \
    X(allow, allow, TYPE(PAGE), "a web page", PLACE(TEXT, page.allow), .goes = YK_WITH_PAGE,       \
      .is_public = true)                                                                           \
    X(time_zone, time_zone, TYPE(PAGE), "a web page", PLACE(TEXT, page.time_zone),                 \
      .goes = YK_WITH_PAGE, .is_public = true)                                                     \
    X(show_as_is, flag, TYPE(PAGE), "a web page", FLAG(page.shows_as_is), .goes = YK_WITH_PAGE,    \
      .is_public = true)
#define YK_ENCODER_MEMBER_NAME(name, ...) #name,
#define YK_ENCODER_MEMBER_NAMES YK_ENCODER_MEMBERS(YK_ENCODER_MEMBER_NAME)

#define YK_ENCODER_OPTION_MAX (YK_PAGE_TOKEN_MAX + 32) /* bytes of the longest NAME=VALUE */

enum yk_member_form {
    YK_FORM_OWN_CODE,
    YK_FORM_NUMBER, /* an int; 0: not given */
    YK_FORM_FLAG,
    YK_FORM_TEXT, /* this and the following ones are arrays of char; "": not given */
    YK_FORM_FINGERPRINT,
    YK_FORM_LANGUAGE
};

/* Every user of a host can read a program's arguments. A page's packet is private. */
enum yk_member_route { YK_AS_ARGUMENT = 1, YK_WITH_PAGE = 2 };

struct yk_encoder_member {
    const char *name, *scope;
    unsigned types; /* a bit for each enum yk_source_type */
    enum yk_member_form form;
    size_t offset, size;
    int least, most;
    /* A row may leave these out. */
    unsigned goes;    /* its routes; none: it has code of its own, or stays with the agent */
    bool is_public;   /* "yoke report" shows its value */
    bool is_in_media; /* an external stream has it in "media" */
};

/* In the table's order. The last one has no name. */
extern const struct yk_encoder_member yk_encoder_members[];

/* NULL for an unknown name. */
const struct yk_encoder_member *yk_encoder_member_find(const char *name);
/* Returns its value's place in `settings`. */
void *yk_encoder_member_in(struct yk_encoder_settings *settings,
                           const struct yk_encoder_member *member);
/* Writes NAME=VALUE. False if the member does not take this route, or was not given. */
bool yk_encoder_member_write(char out[YK_ENCODER_OPTION_MAX],
                             const struct yk_encoder_settings *settings,
                             const struct yk_encoder_member *member, enum yk_member_route route);
/* Reads NAME=VALUE. False if it is invalid, or if no member of that name takes this route. */
bool yk_encoder_member_parse(struct yk_encoder_settings *settings, const char *text,
                             enum yk_member_route route);
/* False unless the text is a number above 0. */
bool yk_encoder_number_parse(int *value, const char *text);
