#include "core/wire/traits.h"

static const char *const display_names[] = {"", "on", "off", "changing", "unknown"};

const char *yk_display_name(enum yk_display display)
{
    return display_names[display];
}

enum yk_display yk_display_find(struct yk_slice name)
{
    enum yk_display display = YK_DISPLAY_ON;

    while (display < YK_DISPLAY_UNKNOWN &&
           !yk_slice_equal(name, yk_slice_of(display_names[display]))) {
        display++;
    }
    return display;
}

const char *yk_format_name(enum yk_format format)
{
    return format == YK_FORMAT_CHANNEL ? "channel" : "stream";
}

yk_formats yk_format_find(struct yk_slice name)
{
    for (unsigned format = YK_FORMAT_CHANNEL; format <= YK_FORMAT_STREAM; format <<= 1) {
        if (yk_slice_equal(name, yk_slice_of(yk_format_name(format)))) {
            return (yk_formats)format;
        }
    }
    return 0;
}

void yk_traits_set_device(struct yk_traits *traits, struct yk_slice address)
{
    memset(traits->device, 0, sizeof traits->device);
    for (size_t i = 0; i < address.size; i++) {
        uint8_t byte = address.data[i];

        if (byte <= ' ' || byte > '~' || byte == '"' || byte == '\\') {
            return;
        }
    }
    if (address.size > 0 && address.size <= YK_DEVICE_MAX) {
        memcpy(traits->device, address.data, address.size);
    }
}

bool yk_traits_equal(const struct yk_traits *a, const struct yk_traits *b)
{
    return a->display == b->display && a->decodes == b->decodes && a->can == b->can &&
           yk_id_equal(&a->showing, &b->showing) &&
           yk_slice_equal(yk_slice_of(a->device), yk_slice_of(b->device));
}

void yk_can_write(struct yk_json_writer *writer, yk_setting_set can)
{
    yk_json_open(writer, '[');
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(can, key)) {
            yk_json_string(writer, yk_slice_of(yk_setting_name(key)));
        }
    }
    yk_json_close(writer, ']');
}

void yk_formats_write(struct yk_json_writer *writer, yk_formats formats)
{
    yk_json_open(writer, '[');
    for (unsigned format = YK_FORMAT_CHANNEL; format <= YK_FORMAT_STREAM; format <<= 1) {
        if ((formats & format) != 0) {
            yk_json_string(writer, yk_slice_of(yk_format_name(format)));
        }
    }
    yk_json_close(writer, ']');
}
