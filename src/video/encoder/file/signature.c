#include "encoder/file/signature.h"

#include <ctype.h>
#include <libavformat/avformat.h>
#include <unistd.h>

#include "encoder/file/container.h"
#include "encoder/file/file_error.h"

#define HEAD_SIZE 65536
#define TS_SYNC 0x47
#define TS_SCRAMBLED 0x80 /* in the fourth byte */
#define SCRAMBLED_PACKETS_MIN 8

#define UNSUPPORTED(format, remedy) {"unsupported format (" format ")", remedy}
#define ARCHIVE UNSUPPORTED("archive", "unpack it")
#define DOCUMENT(name) UNSUPPORTED(name, "save it as PDF or MP4")

struct format {
    const char *cause, *remedy;
};

static const struct signature {
    size_t offset;
    const char *start; /* "?" matches any byte */
    enum yk_file_kind kind;
    struct format format; /* of a foreign file */
} signatures[] = {
    {0, "%PDF-", .kind = YK_FILE_PDF},
    {4, "ftypavis", .kind = YK_FILE_MEDIA}, /* HEIF sequences play as video */
    {4, "ftypmsf1", .kind = YK_FILE_MEDIA},
    {4, "ftyphev", .kind = YK_FILE_MEDIA},
    {4, "ftyphei", .kind = YK_FILE_HEIF},
    {4, "ftypmif", .kind = YK_FILE_HEIF},
    {4, "ftypavif", .kind = YK_FILE_HEIF},
    {0, "PK\3\4", YK_FILE_FOREIGN,
     UNSUPPORTED("ZIP archive or office document", "unpack it, or save it as PDF or MP4")},
    {0, "\xd0\xcf\x11\xe0", YK_FILE_FOREIGN, DOCUMENT("office document")},
    {0, "{\\rtf", YK_FILE_FOREIGN, DOCUMENT("office document")},
    {0, "%!PS", YK_FILE_FOREIGN, DOCUMENT("PostScript")},
    {0, "\xc5\xd0\xd3\xc6", YK_FILE_FOREIGN, DOCUMENT("PostScript")},
    {0, "Rar!\x1a", YK_FILE_FOREIGN, ARCHIVE},
    {0, "7z\xbc\xaf", YK_FILE_FOREIGN, ARCHIVE},
    {0, "\x1f\x8b\x08", YK_FILE_FOREIGN, ARCHIVE},
    {0,
     "\xfd"
     "7zXZ",
     YK_FILE_FOREIGN, ARCHIVE},
    {257, "ustar", YK_FILE_FOREIGN, ARCHIVE},
};

static bool starts_with(const uint8_t *head, size_t size, const char *pattern)
{
    for (size_t i = 0; pattern[i] != '\0'; i++) {
        if (i == size || (pattern[i] != '?' && (uint8_t)pattern[i] != head[i])) {
            return false;
        }
    }
    return true;
}

static const struct signature *find_signature(const uint8_t *head, size_t size)
{
    for (size_t i = 0; i < FF_ARRAY_ELEMS(signatures); i++) {
        size_t offset = signatures[i].offset;

        if (size > offset && starts_with(head + offset, size - offset, signatures[i].start)) {
            return &signatures[i];
        }
    }
    return NULL;
}

static bool is_animated_webp(const uint8_t *head, size_t size)
{
    return starts_with(head, size, "RIFF????WEBPVP8X?????") && (head[20] & 0x02) != 0;
}

static bool is_text(const uint8_t *head, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (head[i] < ' ' && !isspace(head[i])) {
            return false;
        }
    }
    return head[0] < 0x80 || starts_with(head, size, "\xef\xbb\xbf"); /* a byte order mark */
}

/* A recording may start in the middle of a packet. */
static bool is_scrambled(const uint8_t *head, size_t size, size_t packet_size)
{
    for (size_t first = 0; first < packet_size; first++) {
        size_t count = 0;

        for (size_t at = first; at + 3 < size && head[at] == TS_SYNC; at += packet_size) {
            count += (head[at + 3] & TS_SCRAMBLED) != 0;
        }
        if (count >= SCRAMBLED_PACKETS_MIN) {
            return true;
        }
    }
    return false;
}

static struct format unsupported_format(const uint8_t *head, size_t size, const char *path)
{
    const struct signature *signature = find_signature(head, size);

    if (signature != NULL) {
        return signature->format;
    }
    if (is_animated_webp(head, size)) {
        return (struct format)UNSUPPORTED("animated WebP", "convert it to MP4 or GIF");
    }
    if (av_match_ext(path, "arw,cr2,cr3,dng,nef,orf,pef,raf,rw2")) { /* most look like TIFF */
        return (struct format)UNSUPPORTED("camera raw", "convert it to JPEG");
    }
    return is_text(head, size)
               ? (struct format)UNSUPPORTED("text or playlist", "use a video or an image")
               : (struct format){0};
}

/* `text` is terminated. A web page may contain SVG too. */
static bool is_svg(const char *text)
{
    const char *root = strstr(text, "<svg"), *page = strcasestr(text, "<html");

    return root != NULL && (page == NULL || page > root) &&
           text[strspn(text, "\xef\xbb\xbf \t\r\n")] == '<';
}

/* Mail programs and servers leave their headers before a PDF, but a video may carry one too. */
static bool is_pdf_after_junk(uint8_t *head, size_t size)
{
    int score = AVPROBE_SCORE_EXTENSION - 1;

    return memmem(head, size, "%PDF-", 5) != NULL &&
           av_probe_input_format2(&(AVProbeData){"", head, (int)size, NULL}, 1, &score) == NULL;
}

enum yk_file_kind yk_signature_kind(int fd)
{
    uint8_t head[HEAD_SIZE + AVPROBE_PADDING_SIZE] = {0};
    ssize_t count = pread(fd, head, HEAD_SIZE, 0);
    size_t size = (size_t)FFMAX(count, 0);
    const struct signature *signature = find_signature(head, size);

    if (signature != NULL) {
        return signature->kind;
    }
    return is_svg((const char *)head)      ? YK_FILE_SVG
           : is_pdf_after_junk(head, size) ? YK_FILE_PDF
                                           : YK_FILE_MEDIA;
}

bool yk_signature_explain(int fd, const char *path, struct yk_failure *failure)
{
    uint8_t head[HEAD_SIZE];
    ssize_t count = pread(fd, head, sizeof head, 0);
    size_t size = (size_t)count;
    struct format format;

    if (count <= 0) {
        return false;
    }
    if (is_scrambled(head, size, 188) || is_scrambled(head, size, 192) ||
        is_scrambled(head, size, 204)) {
        yk_fail_file(failure, path, YK_ERROR_SCRAMBLED);
        return true;
    }
    format = unsupported_format(head, size, path);
    if (format.cause != NULL) {
        yk_fail_at(failure, YK_FAULT_FILE_UNREADABLE, path, format.cause, format.remedy);
    }
    return format.cause != NULL;
}
