#include "encoder/file/file_error.h"

#include <libavutil/avstring.h>

#include "encoder/decoder.h"
#include "encoder/file/container.h"
#include "encoder/file/listing.h"
#include "encoder/file/renderer.h"

#define PATH_SHOWN_MAX 100
#define CAUSE_MAX 200

static const struct {
    int error;
    struct yk_failure_type type;
} causes[] = {
    {AVERROR(ENOENT),
     {YK_FAULT_FILE_UNREADABLE, .cause = "No such file or directory",
      "copy a video or image there, or correct the path"}},
    {AVERROR(EACCES),
     {YK_FAULT_FILE_UNREADABLE, .cause = "Permission denied",
      "make it readable by the agent's user"}},
    {AVERROR(E2BIG),
     {YK_FAULT_FILE_UNREADABLE,
      .cause = "the folder has more than " AV_STRINGIFY(YK_LISTING_MAX) " files", "remove some"}},
    {AVERROR(EFBIG),
     {YK_FAULT_PICTURE_TOO_LARGE,
      .cause = "the file exceeds " AV_STRINGIFY(YK_IMAGE_MIB_MAX) " MiB", "scale it down"}},
    {AVERROR(ENOMEM), {YK_FAULT_FILE_UNREADABLE, .cause = "out of memory", "scale it down"}},
    {AVERROR_STREAM_NOT_FOUND,
     {YK_FAULT_NO_VIDEO, .cause = "the file contains no video",
      "use a video, an image, or audio with cover art"}},
    {AVERROR_DECODER_NOT_FOUND,
     {YK_FAULT_FILE_UNREADABLE, .cause = "unsupported video codec", "convert it to H.264"}},
    {YK_ERROR_INCOMPLETE,
     {YK_FAULT_FILE_UNREADABLE, .cause = "the file is incomplete",
      "wait for the copy to finish, or copy it again", "export or download it again"}},
    {YK_ERROR_CHANGED,
     {YK_FAULT_FILE_UNREADABLE, .cause = "the file is still being written",
      "wait for the copy to finish", "export or download it again"}},
    {YK_ERROR_ENCRYPTED,
     {YK_FAULT_ENCRYPTED, .cause = "the file is encrypted (DRM)",
      "ask its supplier for an unencrypted copy"}},
    {YK_ERROR_SCRAMBLED,
     {YK_FAULT_SCRAMBLED, .cause = "the recording is scrambled", "use an unencrypted one"}},
    {YK_ERROR_BAD_PDF,
     {YK_FAULT_FILE_UNREADABLE, .cause = "the PDF is incomplete or damaged",
      "export or copy it again"}},
    {YK_ERROR_BAD_HEIF,
     {YK_FAULT_FILE_UNREADABLE,
      .cause = "the HEIC or AVIF image is incomplete, damaged, too large or unsupported",
      "copy it again, or convert it to JPEG"}},
    {YK_ERROR_NO_HEIF_PLUGIN,
     {YK_FAULT_FILE_UNREADABLE, .cause = "libheif has no decoder for this image",
      "install libheif-plugin-libde265 for HEIC, or libheif-plugin-dav1d for AVIF",
      "export it as PNG or JPEG"}},
    {YK_ERROR_PASSWORD,
     {YK_FAULT_FILE_UNREADABLE, .cause = "the PDF needs a password", "save a copy without one"}},
    {YK_ERROR_PAGES,
     {YK_FAULT_FILE_UNREADABLE,
      .cause = "the PDF has more than " AV_STRINGIFY(YK_PAGES_MAX) " pages",
      "save only the pages to show"}},
    {YK_ERROR_OVERSIZE,
     {YK_FAULT_PICTURE_TOO_LARGE,
      .cause =
          "the image exceeds the limit of " AV_STRINGIFY(YK_IMAGE_MEGAPIXELS_MAX) " megapixels",
      "scale it down"}},
    {YK_ERROR_TOO_SLOW,
     {YK_FAULT_FILE_UNREADABLE,
      .cause = "drawing it takes longer than " AV_STRINGIFY(YK_RENDER_SECONDS_MAX) " s",
      "export it as PNG or JPEG"}},
    {YK_ERROR_CRASHED,
     {YK_FAULT_FILE_UNREADABLE,
      .cause = "drawing it needs more than " AV_STRINGIFY(
          YK_RENDER_MIB_MAX) " MiB of memory, or crashed",
      "export it as PNG or JPEG"}},
    {YK_ERROR_NO_LIBRARY,
     {YK_FAULT_FILE_UNREADABLE, .cause = "the library for this format is missing",
      "install libpoppler-glib8 and libheif1", "export it as PNG or JPEG"}},
};

void yk_fail_at(struct yk_failure *failure, enum yk_fault fault, const char *path,
                const char *cause, const char *remedy)
{
    const char *shown = path;

    while (strlen(shown) > PATH_SHOWN_MAX || (*shown & 0xc0) == 0x80) {
        shown++;
    }
    yk_fail(failure, fault, remedy, "%s%s: %s", shown == path ? "" : "...", shown, cause);
}

/* Decoders also return EINVAL and -1 for bad data. libav's own codes are four letters. */
static bool is_system_error(int error)
{
    return error != AVERROR(EINVAL) && error != -1 && AVUNERROR(error) <= UINT8_MAX;
}

void yk_fail_file(struct yk_failure *failure, const char *path, int error)
{
    for (size_t i = 0; i < FF_ARRAY_ELEMS(causes); i++) {
        const struct yk_failure_type *type = &causes[i].type;

        if (causes[i].error == error) {
            yk_fail_at(failure, type->fault, path, type->cause, type->remedy);
            failure->box_remedy = type->box_remedy;
            return;
        }
    }
    if (is_system_error(error)) {
        yk_fail_at(failure, YK_FAULT_FILE_UNREADABLE, path, av_err2str(error),
                   "check the file and its disk");
    } else {
        yk_fail_at(failure, YK_FAULT_FILE_UNREADABLE, path,
                   "the file is incomplete, damaged or in an unsupported format",
                   "copy it again, or convert it to MP4, JPEG or PNG");
        failure->box_remedy = "export it again as MP4, JPEG or PNG";
    }
    failure->needs_restart = error == AVERROR(EPIPE); /* the broker or renderer has exited */
}

/* ---- frames above the size limit */

static _Thread_local struct {
    unsigned width, height;
} oversize;

static void record_oversize(void *context, int level, const char *format, va_list arguments)
{
    (void)context;
    (void)level;
    if (oversize.width == 0 && av_strstart(format, "Picture size %ux%u ", NULL)) {
        oversize.width = va_arg(arguments, unsigned);
        oversize.height = va_arg(arguments, unsigned);
    }
}

void yk_oversize_watch(void)
{
    av_log_set_callback(record_oversize);
}

void yk_oversize_reset(void)
{
    oversize.width = 0;
}

bool yk_oversize_found(struct yk_failure *failure, const char *path)
{
    char cause[CAUSE_MAX];

    if (oversize.width == 0 || oversize.height == 0) {
        return false;
    }
    snprintf(cause, sizeof cause, "%ux%u exceeds the limit of %d megapixels (video: %d)",
             oversize.width, oversize.height, YK_IMAGE_MEGAPIXELS_MAX, YK_VIDEO_MEGAPIXELS_MAX);
    yk_fail_at(failure, YK_FAULT_PICTURE_TOO_LARGE, path, cause, "scale it down");
    return true;
}
