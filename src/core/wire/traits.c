#include "core/wire/traits.h"

#include <stdio.h>

#include "core/wire/scanner.h"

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
    return format == YK_FORMAT_CHANNEL  ? "channel"
           : format == YK_FORMAT_STREAM ? "stream"
           : format == YK_FORMAT_SEALED ? "sealed"
                                        : "browser";
}

yk_formats yk_format_find(struct yk_slice name)
{
    for (unsigned format = YK_FORMAT_CHANNEL; format <= YK_FORMAT_BROWSER; format <<= 1) {
        if (yk_slice_equal(name, yk_slice_of(yk_format_name(format)))) {
            return (yk_formats)format;
        }
    }
    return 0;
}

struct yk_host_address yk_host_address_parse(struct yk_slice text)
{
    struct yk_host_address address;
    bool is_valid = yk_scan_ipv4(&text, address.ip) && yk_scan_word(&text, "/") &&
                    yk_scan_byte(&text, 32, &address.prefix) && text.size == 0 &&
                    address.ip[0] != 0;

    return is_valid ? address : (struct yk_host_address){0};
}

const char *yk_host_address_format(char out[YK_HOST_ADDRESS_TEXT_MAX],
                                   struct yk_host_address address)
{
    snprintf(out, YK_HOST_ADDRESS_TEXT_MAX, "%d.%d.%d.%d/%d", address.ip[0], address.ip[1],
             address.ip[2], address.ip[3], address.prefix);
    return out;
}

static void set_word(char *out, size_t capacity, struct yk_slice word)
{
    memset(out, 0, capacity);
    for (size_t i = 0; i < word.size; i++) {
        uint8_t byte = word.data[i];

        if (byte <= ' ' || byte > '~' || byte == '"' || byte == '\\') {
            return;
        }
    }
    if (word.size > 0 && word.size < capacity) {
        memcpy(out, word.data, word.size);
    }
}

void yk_traits_set_device(struct yk_traits *traits, struct yk_slice address)
{
    set_word(traits->device, sizeof traits->device, address);
}

void yk_traits_set_release(struct yk_traits *traits, struct yk_slice release)
{
    set_word(traits->release, sizeof traits->release, release);
}

const char *yk_device_text(const struct yk_traits *traits)
{
    return traits->system.size > 0 ? traits->system.text : traits->device;
}

bool yk_is_appliance(const struct yk_traits *traits)
{
    return yk_device_text(traits)[0] != '\0';
}

bool yk_traits_equal(const struct yk_traits *a, const struct yk_traits *b)
{
    return a->display == b->display && a->is_applying == b->is_applying &&
           a->decodes == b->decodes && a->can == b->can && a->preview_port == b->preview_port &&
           a->is_private == b->is_private && a->has_volume == b->has_volume &&
           a->volume == b->volume && memcmp(&a->address, &b->address, sizeof a->address) == 0 &&
           yk_id_equal(&a->showing, &b->showing) && yk_id_equal(&a->system, &b->system) &&
           yk_id_equal(&a->keeps, &b->keeps) && yk_mac_equal(a->mac, b->mac) &&
           yk_mac_equal(a->mac_found, b->mac_found) && yk_mac_equal(a->wake, b->wake) &&
           yk_tv_equal(&a->tv, &b->tv) && yk_tuned_equal(&a->tuned, &b->tuned) &&
           yk_slice_equal(yk_slice_of(a->release), yk_slice_of(b->release)) &&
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
    for (unsigned format = YK_FORMAT_CHANNEL; format <= YK_FORMAT_BROWSER; format <<= 1) {
        if ((formats & format) != 0) {
            yk_json_string(writer, yk_slice_of(yk_format_name(format)));
        }
    }
    yk_json_close(writer, ']');
}
