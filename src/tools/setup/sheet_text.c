#include "setup/sheet_text.h"

#include <errno.h>
#include <iconv.h>
#include <stdio.h>

#include "base/utf8.h"
#include "setup/memory.h"

#define SAVE_AS_CSV \
    "open the file in a spreadsheet program and save it as CSV in UTF-8 (in Excel: \"CSV UTF-8\")"
#define BYTES(literal) {(const uint8_t *)(literal), sizeof(literal) - 1}
#define END_OF_FILE_MARK '\x1a' /* of DOS programs */

struct signature {
    struct yk_slice start;
    const char *name;
};

static const struct signature other_formats[] = {
    {BYTES("PK\3\4"), "a workbook (.xlsx, .ods or .numbers)"},
    {BYTES("\xd0\xcf\x11\xe0"), "an Excel workbook (.xls)"},
    {BYTES("%PDF-"), "a PDF document"},
    {BYTES("{\\rtf"), "an RTF document"},
    {BYTES("<?xml"), "an XML document"},
    {BYTES("{\""), "JSON"},
    {.name = NULL}};

static const struct signature byte_order_marks[] = {{BYTES("\xff\xfe\0\0"), "UTF-32LE"},
                                                    {BYTES("\0\0\xfe\xff"), "UTF-32BE"},
                                                    {BYTES("\xff\xfe"), "UTF-16LE"},
                                                    {BYTES("\xfe\xff"), "UTF-16BE"},
                                                    {.name = NULL}};

static const char *match(const struct signature *signature, struct yk_slice bytes)
{
    while (signature->name != NULL &&
           (bytes.size < signature->start.size ||
            memcmp(bytes.data, signature->start.data, signature->start.size) != 0)) {
        signature++;
    }
    return signature->name;
}

/* Converts to UTF-8 up to the first error. `out` has twice the size of `bytes`. */
static bool convert(char *out, size_t *size, const char *encoding, struct yk_slice bytes)
{
    iconv_t converter = iconv_open("UTF-8", encoding);
    size_t capacity = 2 * bytes.size, room = capacity;
    char *in = (char *)bytes.data; /* iconv does not write to it */
    bool is_valid;

    if ((intptr_t)converter == -1) {
        return false;
    }
    is_valid = iconv(converter, &in, &bytes.size, &out, &room) != (size_t)-1;
    iconv_close(converter);
    *size = capacity - room;
    return is_valid;
}

/* Returns the size of the text before a zero byte or a code above U+10FFFF. iconv passes both. */
static size_t measure_text(const char *text)
{
    size_t size = strlen(text), at = 0, step;
    uint32_t point;

    while (at < size && (step = yk_utf8_next(text + at, size - at, &point)) > 0) {
        at += step;
    }
    return at;
}

static size_t line_at(const char *text, size_t offset)
{
    size_t line = 1;

    for (size_t at = 0; at < offset; at++) {
        line += text[at] == '\n' || (text[at] == '\r' && text[at + 1] != '\n');
    }
    return line;
}

/* `text` has room for one more byte. */
static void normalize_lines(char *text)
{
    static const char mark[] = "\xef\xbb\xbf";
    char *out = text;

    for (const char *at = text; *at != '\0'; at++) {
        if (strncmp(at, mark, strlen(mark)) == 0) { /* also where files were concatenated */
            at += strlen(mark) - 1;
        } else if (*at == '\r') {
            at += at[1] == '\n';
            *out++ = '\n';
        } else if (*at != END_OF_FILE_MARK || at[1] != '\0') {
            *out++ = *at;
        }
    }
    if (out == text || out[-1] != '\n') {
        *out++ = '\n';
    }
    *out = '\0';
}

char *yk_sheet_text_decode(struct yk_slice bytes, const char *file, struct yk_refusal *why)
{
    const char *format = match(other_formats, bytes), *marked = match(byte_order_marks, bytes);
    char *text = yk_array_new(bytes.size, 2);
    size_t size = 0;
    bool is_converted = convert(text, &size, marked != NULL ? marked : "UTF-8", bytes);
    size_t valid = measure_text(text);

    if (format != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: is %s, not CSV; " SAVE_AS_CSV, file, format);
    } else if (is_converted && valid == size) {
        normalize_lines(text);
        return text;
    } else if (marked != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "%s: line %zu: is not valid %s, so the file is damaged; " SAVE_AS_CSV, file,
                  line_at(text, valid), marked);
    } else if (memchr(bytes.data, 0, bytes.size) != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "%s: line %zu: is not UTF-8 text; a file with a zero byte is UTF-16 without a "
                  "byte order mark, damaged or not a text file; " SAVE_AS_CSV,
                  file, line_at(text, valid));
    } else {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: line %zu: the byte 0x%02X is not UTF-8; " SAVE_AS_CSV,
                  file, line_at(text, valid), bytes.data[valid]);
    }
    free(text);
    return NULL;
}

const char *yk_sheet_name(const char *path)
{
    return strcmp(path, "-") == 0 ? "standard input" : path;
}

char *yk_sheet_text_read(const char *path, struct yk_refusal *why)
{
    const char *file = yk_sheet_name(path);
    uint8_t *data = yk_array_new(YK_SHEET_BYTES_MAX, 1);
    bool is_piped = strcmp(path, "-") == 0;
    FILE *stream = is_piped ? stdin : fopen(path, "re");
    size_t size = stream != NULL ? fread(data, 1, YK_SHEET_BYTES_MAX + 1, stream) : 0;
    char *text = NULL;

    if (stream == NULL || ferror(stream)) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: cannot be read: %s; specify a CSV file", file,
                  strerror(errno));
    } else if (size > YK_SHEET_BYTES_MAX) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: is larger than 16 MiB; remove unused rows and columns",
                  file);
    } else {
        text = yk_sheet_text_decode((struct yk_slice){data, size}, file, why);
    }
    if (stream != NULL && !is_piped) {
        fclose(stream);
    }
    free(data);
    return text;
}
