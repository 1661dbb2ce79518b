/* document.h - recognizes what an HTTP server sends instead of a stream. Pure. */
#pragma once

#include <stddef.h>

#include "base/url.h"

enum yk_document_kind {
    YK_DOCUMENT_UNKNOWN,
    YK_DOCUMENT_JPEG,
    YK_DOCUMENT_PNG,
    YK_DOCUMENT_WEBP,
    YK_DOCUMENT_BMP,
    YK_DOCUMENT_OTHER_IMAGE,
    YK_DOCUMENT_JPEG_SEQUENCE, /* MJPEG without separators */
    YK_DOCUMENT_MULTIPART,     /* MJPEG with them */
    YK_DOCUMENT_M3U,           /* but not HLS */
    YK_DOCUMENT_PLS,
    YK_DOCUMENT_XSPF,
    YK_DOCUMENT_DASH,
    YK_DOCUMENT_SMOOTH_STREAMING,
    YK_DOCUMENT_SDP,
    YK_DOCUMENT_PDF,
    YK_DOCUMENT_WEB_PAGE,
    YK_DOCUMENT_DATA /* other XML, or JSON */
};

/* `data` is the document or its start, with a zero byte after `size` bytes. */
enum yk_document_kind yk_document_identify(const char *data, size_t size);
/* Counts the entries of an M3U, PLS or XSPF playlist, and writes the first one. That is empty if it
 * is too long. */
size_t yk_document_entries(char first[YK_URL_MAX], const char *text, enum yk_document_kind kind);
