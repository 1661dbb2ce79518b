#include "media/document.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define BLANKS " \t\r\n"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define JPEG_START "\xff\xd8\xff"
#define JPEG_PARTS_MAX 8 /* one photo may hold thumbnails, previews and a gain map */

static bool starts_with(const char *text, const char *prefix)
{
    return strncasecmp(text, prefix, strlen(prefix)) == 0;
}

static const char *skip_leader(const char *text)
{
    text += starts_with(text, "\xef\xbb\xbf") ? 3 : 0;
    return text + strspn(text, BLANKS);
}

/* ---- playlists. Each finder returns the next entry at or after `at`, or NULL. */

static const char *next_line(const char *at)
{
    at += strcspn(at, "\r\n");
    return at + strspn(at, BLANKS);
}

static const char *find_in_m3u(const char *at)
{
    at += strspn(at, BLANKS);
    while (*at == '#') {
        at = next_line(at);
    }
    return *at != '\0' ? at : NULL;
}

static const char *find_in_pls(const char *at)
{
    for (; *at != '\0'; at = next_line(at)) {
        const char *sign = starts_with(at, "File") ? at + 4 + strspn(at + 4, "0123456789 ") : "";

        if (*sign == '=') {
            return sign + 1 + strspn(sign + 1, " \t");
        }
    }
    return NULL;
}

static const char *find_in_xspf(const char *at)
{
    const char *track = strstr(at, "<track>");

    at = track != NULL ? strstr(track, "<location>") : NULL;
    if (at == NULL) {
        return NULL;
    }
    at += strlen("<location>");
    return at + strspn(at, BLANKS);
}

static void copy_entry(char out[YK_URL_MAX], const char *entry, size_t size, bool is_xml)
{
    while (size > 0 && strchr(BLANKS, entry[size - 1]) != NULL) {
        size--;
    }
    snprintf(out, YK_URL_MAX, "%.*s", size < YK_URL_MAX ? (int)size : 0, entry);
    out[strcspn(out, "|")] = '\0'; /* Kodi appends HTTP headers */
    for (char *at = out; is_xml && (at = strstr(at, "&amp;")) != NULL; at++) {
        memmove(at + 1, at + 5, strlen(at + 5) + 1);
    }
}

size_t yk_document_entries(char first[YK_URL_MAX], const char *text, enum yk_document_kind kind)
{
    bool is_xml = kind == YK_DOCUMENT_XSPF;
    const char *(*find)(const char *) = is_xml                    ? find_in_xspf
                                        : kind == YK_DOCUMENT_PLS ? find_in_pls
                                                                  : find_in_m3u;
    size_t count = 0;

    assert(is_xml || kind == YK_DOCUMENT_PLS || kind == YK_DOCUMENT_M3U);
    first[0] = '\0';
    for (const char *at = find(skip_leader(text)); at != NULL; at = find(at)) {
        size_t size = strcspn(at, is_xml ? "<" : "\r\n");

        if (count++ == 0) {
            copy_entry(first, at, size, is_xml);
        }
        at += size;
    }
    return count;
}

/* ---- kinds */

static bool is_jpeg_sequence(const char *data, size_t size)
{
    const char *at = data, *end = data + size;
    int count = 0;

    while (count <= JPEG_PARTS_MAX &&
           (at = memmem(at, (size_t)(end - at), JPEG_START, 3)) != NULL) {
        count++;
        at++;
    }
    return count > JPEG_PARTS_MAX;
}

static enum yk_document_kind identify_markup(const char *text)
{
    static const struct {
        const char *tag;
        enum yk_document_kind kind;
    } tags[] = {
        {"<!doctype html", YK_DOCUMENT_WEB_PAGE},
        {"<html", YK_DOCUMENT_WEB_PAGE},
        {"<MPD", YK_DOCUMENT_DASH},
        {"<SmoothStreamingMedia", YK_DOCUMENT_SMOOTH_STREAMING},
        {"xspf.org/ns", YK_DOCUMENT_XSPF},
        {"<trackList", YK_DOCUMENT_XSPF},
        {"<svg", YK_DOCUMENT_OTHER_IMAGE},
        {"<?xml", YK_DOCUMENT_DATA},
    };

    for (size_t i = 0; i < sizeof tags / sizeof *tags; i++) {
        if (strcasestr(text, tags[i].tag) != NULL) {
            return tags[i].kind;
        }
    }
    return YK_DOCUMENT_WEB_PAGE;
}

/* The header is optional. */
static bool is_m3u(const char *text)
{
    const char *entry = find_in_m3u(text);
    size_t scheme = entry != NULL ? strspn(entry, LETTERS) : 0;

    return starts_with(text, "#EXT") || (scheme > 0 && starts_with(entry + scheme, "://"));
}

static bool is_hls(const char *text)
{
    return strstr(text, "#EXT-X-TARGETDURATION:") != NULL ||
           strstr(text, "#EXT-X-STREAM-INF:") != NULL ||
           strstr(text, "#EXT-X-MEDIA-SEQUENCE:") != NULL;
}

static enum yk_document_kind identify_text(const char *text)
{
    if (text[0] == '<' && (isalpha((unsigned char)text[1]) || text[1] == '!' || text[1] == '?')) {
        return identify_markup(text);
    }
    if (is_m3u(text)) {
        return is_hls(text) ? YK_DOCUMENT_UNKNOWN : YK_DOCUMENT_M3U;
    }
    if (starts_with(text, "[playlist]")) {
        return YK_DOCUMENT_PLS;
    }
    if (starts_with(text, "--") && strcasestr(text, "Content-Type:") != NULL) {
        return YK_DOCUMENT_MULTIPART;
    }
    if (starts_with(text, "v=0")) {
        return YK_DOCUMENT_SDP;
    }
    return text[0] == '{' && text[1 + strspn(text + 1, BLANKS)] == '"' ? YK_DOCUMENT_DATA
                                                                       : YK_DOCUMENT_UNKNOWN;
}

enum yk_document_kind yk_document_identify(const char *data, size_t size)
{
    assert(data[size] == '\0');
    if (strncmp(data, JPEG_START, 3) == 0) {
        return is_jpeg_sequence(data, size) ? YK_DOCUMENT_JPEG_SEQUENCE : YK_DOCUMENT_JPEG;
    }
    if (strncmp(data, "\x89PNG", 4) == 0) {
        return YK_DOCUMENT_PNG;
    }
    if (size >= 12 && memcmp(data, "RIFF", 4) == 0 && memcmp(data + 8, "WEBP", 4) == 0) {
        return YK_DOCUMENT_WEBP;
    }
    if (size >= 10 && memcmp(data, "BM", 2) == 0 && memcmp(data + 6, "\0\0\0", 4) == 0) {
        return YK_DOCUMENT_BMP;
    }
    if (size >= 4 && (memcmp(data, "GIF8", 4) == 0 || memcmp(data, "II*", 4) == 0 ||
                      memcmp(data, "MM\0*", 4) == 0)) {
        return YK_DOCUMENT_OTHER_IMAGE;
    }
    return strncmp(data, "%PDF", 4) == 0 ? YK_DOCUMENT_PDF : identify_text(skip_leader(data));
}
