/* probe.h - the results of a probe (media/probe.h). A final one ends the process. */
#pragma once

#include "encoder/source.h"

#define YK_PROBE_PIXELS (640 * 360)

struct yk_probe_facts {
    struct yk_content content;
    bool is_image;
    int64_t duration_us;
    int pages; /* of a PDF; otherwise 0 */
};

/* `frame` comes from yk_convert. */
_Noreturn void yk_probe_accept(AVFrame *frame, struct yk_probe_facts facts);
_Noreturn void yk_probe_refuse(const struct yk_failure *failure);
/* Makes the source's first frame or failure the result. */
void yk_probe_attach(struct yk_source *source);
/* Probes the file on standard input. */
_Noreturn void yk_file_probe(const char *name);
