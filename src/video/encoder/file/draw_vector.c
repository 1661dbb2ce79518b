/* Draws PDF with Poppler and SVG with librsvg, at the size that the source sends. */
#include <librsvg/rsvg.h>
#include <poppler.h>

#include "encoder/convert.h"
#include "encoder/file/container.h"
#include "encoder/file/draw.h"

#define PDF_TAIL_MAX 65536 /* of padding after the end mark */
#define CSS_DPI 96
#define SIDE_MIN 1e-3 /* in the file's own units */
#define SIDE_MAX 1e9

bool yk_render_format(const struct yk_render_request *request,
                      const struct yk_render_result *result, struct yk_video_format *format)
{
    /* Vector graphics have as many pixels as the source may send. */
    double scale =
        request->kind == YK_FILE_HEIF ? 1 : SIDE_MAX / fmin(result->width, result->height);

    if (!(result->width > SIDE_MIN && result->width < SIDE_MAX && result->height > SIDE_MIN &&
          result->height < SIDE_MAX)) {
        return false;
    }
    *format = yk_video_format_choose(
        &request->settings,
        &(struct yk_content){.width = scale * result->width, .height = scale * result->height});
    return true;
}

/* Gives the frame transparent pixels, and a context in which the page's units fill it. */
static int open_canvas(struct yk_drawing *drawing, cairo_t **canvas)
{
    const struct yk_render_result *page = &drawing->result;
    AVFrame *frame = drawing->frame;
    struct yk_video_format format;
    struct yk_size size;

    if (!yk_render_format(drawing->request, page, &format)) {
        return AVERROR_INVALIDDATA;
    }
    size = yk_convert_fit(page->width / page->height, format.width, format.height);
    frame->format = AV_PIX_FMT_RGB32;
    frame->width = size.width;
    frame->height = size.height;
    if (av_frame_get_buffer(frame, 0) < 0) {
        return AVERROR(ENOMEM);
    }
    memset(frame->data[0], 0, (size_t)frame->linesize[0] * (size_t)size.height);
    *canvas = cairo_create(cairo_image_surface_create_for_data(
        frame->data[0], CAIRO_FORMAT_ARGB32, size.width, size.height, frame->linesize[0]));
    cairo_scale(*canvas, size.width / page->width, size.height / page->height);
    return 0;
}

/* ---- PDF */

/* Poppler would draw what it finds of a truncated file. */
static int open_pdf(const uint8_t *file, size_t size, PopplerDocument **document)
{
    const uint8_t *start = memmem(file, size, "%PDF-", 5), *end = file + size;
    size_t tail = FFMIN(size, PDF_TAIL_MAX);
    GError *error = NULL;

    if (start == NULL || memmem(end - tail, tail, "%%EOF", 5) == NULL) {
        return YK_ERROR_BAD_PDF;
    }
    if (!yk_draw_load("libpoppler-glib.so.8")) {
        return YK_ERROR_NO_LIBRARY;
    }
    *document = YK_CALL(poppler_document_new_from_bytes,
                        g_bytes_new_static(start, (size_t)(end - start)), NULL, &error);
    if (*document != NULL) {
        return 0;
    }
    return error != NULL && error->code == POPPLER_ERROR_ENCRYPTED ? YK_ERROR_PASSWORD
                                                                   : YK_ERROR_BAD_PDF;
}

int yk_draw_pdf(struct yk_drawing *drawing)
{
    struct yk_render_result *result = &drawing->result;
    PopplerDocument *document;
    PopplerPage *page;
    cairo_t *canvas;
    int error = open_pdf(drawing->file, drawing->request->size, &document);

    if (error < 0) {
        return error;
    }
    result->pages = YK_CALL(poppler_document_get_n_pages, document);
    if (result->pages > YK_PAGES_MAX) {
        return YK_ERROR_PAGES;
    }
    page = YK_CALL(poppler_document_get_page, document, drawing->request->page);
    if (page == NULL) {
        return YK_ERROR_BAD_PDF;
    }
    YK_CALL(poppler_page_get_size, page, &result->width, &result->height);
    if ((error = open_canvas(drawing, &canvas)) < 0) {
        return error;
    }
    errno = 0;
    YK_CALL(poppler_page_render, page, canvas);
    if (errno == ENOMEM) { /* Poppler omits an image for which it has no memory */
        return AVERROR(ENOMEM);
    }
    cairo_set_operator(canvas, CAIRO_OPERATOR_DEST_OVER); /* blend modes must not see the paper */
    cairo_set_source_rgb(canvas, 1, 1, 1);
    cairo_paint(canvas);
    drawing->frame->format = AV_PIX_FMT_0RGB32;
    return cairo_status(canvas) == CAIRO_STATUS_SUCCESS ? 0 : YK_ERROR_BAD_PDF;
}

/* ---- SVG */

/* An image with neither a size nor a view box gets the window of a typical browser. */
static RsvgRectangle shape_of(RsvgHandle *svg)
{
    RsvgRectangle shape = {0}, box;
    gboolean has_box;

    rsvg_handle_set_dpi(svg, CSS_DPI);
    if (rsvg_handle_get_intrinsic_size_in_pixels(svg, &shape.width, &shape.height)) {
        return shape;
    }
    rsvg_handle_get_intrinsic_dimensions(svg, NULL, NULL, NULL, NULL, &has_box, &box);
    return has_box ? (RsvgRectangle){0, 0, box.width, box.height}
                   : (RsvgRectangle){0, 0, 1920, 1080};
}

int yk_draw_svg(struct yk_drawing *drawing)
{
    /* Embedded photos exceed the XML parser's own limits. */
    RsvgHandle *svg = rsvg_handle_new_from_stream_sync(
        g_memory_input_stream_new_from_data(drawing->file, (gssize)drawing->request->size, NULL),
        NULL, RSVG_HANDLE_FLAG_UNLIMITED, NULL, NULL);
    RsvgRectangle shape;
    cairo_t *canvas;
    int error;

    if (svg == NULL) {
        return AVERROR_INVALIDDATA;
    }
    shape = shape_of(svg);
    drawing->result.width = shape.width;
    drawing->result.height = shape.height;
    if ((error = open_canvas(drawing, &canvas)) < 0) {
        return error;
    }
    if (!rsvg_handle_render_document(svg, canvas, &shape, NULL)) {
        return AVERROR_INVALIDDATA;
    }
    return yk_filter_apply(&(struct yk_encoder_filter){0},
                           "scale,format=gbrap,unpremultiply=inplace=1", drawing->frame);
}
