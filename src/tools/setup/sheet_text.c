#include "setup/sheet_text.h"

#include <errno.h>
#include <iconv.h>
#include <stdio.h>

#include "base/charset.h"
#include "setup/memory.h"

#define SAVE_AS_CSV "open it in a spreadsheet program and save it as CSV"
#define BYTES(literal)                                  \
    {                                                   \
        (const uint8_t *)(literal), sizeof(literal) - 1 \
    }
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

/* Returns NULL for an encoding in which ASCII has one byte. Without a byte order mark, UTF-16 shows
 * in the zero bytes of its ASCII characters. */
static const char *find_wide_encoding(struct yk_slice bytes)
{
    const char *marked = match(byte_order_marks, bytes);
    size_t zeros[2] = {0, 0};

    for (size_t i = 0; marked == NULL && i < bytes.size; i++) {
        zeros[i % 2] += bytes.data[i] == 0;
    }
    if (zeros[0] + zeros[1] > bytes.size / 4) {
        return zeros[1] > zeros[0] ? "UTF-16LE" : "UTF-16BE";
    }
    return marked;
}

/* `out` has YK_CHARSET_MAX(bytes.size) bytes. */
static bool convert_wide(char *out, size_t *size, const char *encoding, struct yk_slice bytes)
{
    iconv_t converter = iconv_open("UTF-8", encoding);
    size_t capacity = YK_CHARSET_MAX(bytes.size) - 1, room = capacity;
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
    const char *format = match(other_formats, bytes), *encoding = find_wide_encoding(bytes);
    char *text = yk_array_new(YK_CHARSET_MAX(bytes.size), 1);
    size_t size = 0;

    if (encoding == NULL) {
        size = yk_charset_to_utf8(text, (const char *)bytes.data, bytes.size);
    }
    if (format != NULL) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: is %s, not CSV; " SAVE_AS_CSV, file, format);
    } else if ((encoding != NULL && !convert_wide(text, &size, encoding, bytes)) ||
               strlen(text) != size) {
        yk_refuse(why, YK_EXIT_CONFIG, "%s: is damaged or not a text file; " SAVE_AS_CSV, file);
    } else {
        normalize_lines(text);
        return text;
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
    FILE *stream = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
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
    if (stream != NULL && stream != stdin) {
        fclose(stream);
    }
    free(data);
    return text;
}
