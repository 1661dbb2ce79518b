/* renderer.h - draws a page of a PDF, HEIF or SVG file in a sandboxed process with limited time and
 * memory. The encoder may not start processes, so it asks one that it has forked beforehand.
 *
 * Each page has a stream socket. The encoder writes a request and the file. It then reads a result
 * and, unless that has an error, the converted frame, packed.
 * Closing the socket ends the process. */
#pragma once

#include "encoder/file/draw.h"

#define YK_RENDER_SECONDS_MAX 10
#define YK_RENDER_MIB_MAX 512

/* Call this before entering the sandbox and starting threads. If it fails, so does each page. */
void yk_renderer_start(void);
/* The socket for one page, or an error. */
int yk_renderer_connect(void);
