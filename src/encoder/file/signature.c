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

#define UNSUPPORTED(format, remedy)               \
    {                                             \
        "unsupported format (" format ")", remedy \
    }
#define HEIF UNSUPPORTED("HEIC/HEIF", "convert it to JPEG")

struct format {
    const char *cause, *remedy;
};

static const struct {
    const char *start; /* "?" matches any byte */
    struct format format;
} signatures[] = {
    {"????ftyphe", HEIF},
    {"????ftypmif1", HEIF},
    {"????ftypmsf1", HEIF},
    {"????ftypavi", {"FFmpeg cannot decode this AVIF image", "convert it to JPEG"}},
    {"%PDF-", UNSUPPORTED("PDF", "export its pages as PNG")},
    {"PK\3\4", UNSUPPORTED("ZIP archive or office document", "unpack it, or export it as PNG")},
    {"\xd0\xcf\x11\xe0", UNSUPPORTED("office document", "export it as PNG or MP4")},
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
    for (size_t i = 0; i < FF_ARRAY_ELEMS(signatures); i++) {
        if (starts_with(head, size, signatures[i].start)) {
            return signatures[i].format;
        }
    }
    if (is_animated_webp(head, size)) {
        return (struct format)UNSUPPORTED("animated WebP", "convert it to MP4 or GIF");
    }
    if (av_match_ext(path, "arw,cr2,cr3,dng,nef,orf,pef,raf,rw2")) { /* most look like TIFF */
        return (struct format)UNSUPPORTED("camera raw", "convert it to JPEG");
    }
    return is_text(head, size) && !av_match_ext(path, "svg")
               ? (struct format)UNSUPPORTED("text or playlist", "use a video or an image")
               : (struct format){0};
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
