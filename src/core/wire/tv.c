#include "core/wire/tv.h"

#include <string.h>

static void set_text(char *out, size_t capacity, struct yk_slice text)
{
    memset(out, 0, capacity);
    for (size_t i = 0; i < text.size && i < capacity - 1; i++) {
        out[i] = (char)(text.data[i] >= ' ' && text.data[i] <= '~' ? text.data[i] : '?');
    }
}

void yk_tv_set_texts(struct yk_tv *tv, struct yk_slice port, struct yk_slice name)
{
    set_text(tv->port, sizeof tv->port, port);
    set_text(tv->name, sizeof tv->name, name);
}

void yk_tv_add_mode(struct yk_tv *tv, struct yk_mode mode)
{
    if (yk_mode_is_set(mode) && !mode.is_interlaced && tv->mode_count < YK_TV_MODES_MAX) {
        tv->modes[tv->mode_count++] = mode;
    }
}

bool yk_tv_equal(const struct yk_tv *a, const struct yk_tv *b)
{
    for (size_t i = 0; i < a->mode_count; i++) {
        if (!yk_mode_equal(a->modes[i], b->modes[i])) {
            return false;
        }
    }
    return yk_slice_equal(yk_slice_of(a->port), yk_slice_of(b->port)) &&
           yk_slice_equal(yk_slice_of(a->name), yk_slice_of(b->name)) &&
           yk_mode_equal(a->mode, b->mode) && a->mode_count == b->mode_count;
}

/* One array [WIDTH, HEIGHT, HZ, ...] per run of a size: texts would crowd the frame. */
static void write_modes(struct yk_json_writer *writer, const struct yk_tv *tv)
{
    yk_json_key(writer, "modes");
    yk_json_open(writer, '[');
    for (size_t i = 0; i < tv->mode_count;) {
        const struct yk_mode first = tv->modes[i];

        yk_json_open(writer, '[');
        yk_json_unsigned(writer, first.width);
        yk_json_unsigned(writer, first.height);
        for (; i < tv->mode_count && tv->modes[i].width == first.width &&
               tv->modes[i].height == first.height;
             i++) {
            yk_json_unsigned(writer, tv->modes[i].hz);
        }
        yk_json_close(writer, ']');
    }
    yk_json_close(writer, ']');
}

void yk_tv_write(struct yk_json_writer *writer, const struct yk_tv *tv)
{
    if (yk_tv_is_set(tv)) {
        yk_json_key(writer, "tv");
        yk_json_open(writer, '{');
        yk_json_optional_text(writer, "mode", YK_MODE_TEXT(tv->mode));
        if (tv->mode_count > 0) {
            write_modes(writer, tv);
        }
        yk_json_optional_text(writer, "name", tv->name);
        yk_json_optional_text(writer, "port", tv->port);
        yk_json_close(writer, '}');
    }
}

#define ENCODED_MAX 96 /* bytes of a text in JSON; a longer one counts as absent */

static void read_size(const struct yk_json *json, size_t array, struct yk_tv *tv)
{
    uint64_t numbers[3]; /* width, height and the latest rate */

    for (size_t i = 0; array + 1 + i < json->tokens[array].next &&
                       yk_json_get_uint(json, array + 1 + i, &numbers[i < 2 ? i : 2]);
         i++) {
        if (i >= 2) {
            yk_tv_add_mode(tv, yk_mode_make(numbers[0], numbers[1], numbers[2]));
        }
    }
}

void yk_tv_read(const struct yk_json *json, size_t object, struct yk_tv *tv)
{
    uint8_t first[ENCODED_MAX], second[ENCODED_MAX];
    struct yk_slice port;
    size_t modes;

    if (json->tokens[object].type != YK_JSON_OBJECT ||
        (port = yk_json_member_text(json, object, "port", first, sizeof first)).size == 0) {
        return;
    }
    modes = yk_json_member(json, object, "modes");
    if (modes != 0 && json->tokens[modes].type == YK_JSON_ARRAY) {
        for (size_t i = modes + 1; i < json->tokens[modes].next; i = json->tokens[i].next) {
            read_size(json, i, tv);
        }
    }
    /* After the modes: otherwise gcc 14 with LTO reports them as an overflow of `port`. */
    yk_tv_set_texts(tv, port, yk_json_member_text(json, object, "name", second, sizeof second));
    yk_mode_parse(yk_json_member_text(json, object, "mode", first, sizeof first), &tv->mode);
}
