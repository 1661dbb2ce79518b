#include "drivers/usbip/source/device_id.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BLANKS " \t"
#define DIGITS 4

static bool skip_prefix(const char **text, const char *prefix)
{
    bool is_there = strncasecmp(*text, prefix, strlen(prefix)) == 0;

    *text += is_there ? strlen(prefix) : 0;
    return is_there;
}

/* Without a prefix, a shorter number may be decimal or a typing error. */
static const char *parse_number(const char *text, const char *label, uint16_t *value)
{
    char digits[DIGITS + 1] = "";
    bool has_prefix;
    size_t size;

    text += strspn(text, BLANKS);
    has_prefix = skip_prefix(&text, "0x") || skip_prefix(&text, label);
    size = strspn(text, "0123456789abcdefABCDEF");
    if (size > DIGITS || size < (has_prefix ? 1 : DIGITS)) {
        return NULL;
    }
    memcpy(digits, text, size);
    *value = (uint16_t)strtoul(digits, NULL, 16);
    return text + size + strspn(text + size, BLANKS);
}

const char *yk_usbip_device_id_parse(const char *text, uint16_t *vendor, uint16_t *product)
{
    text = parse_number(text, "VID_", vendor);
    if (text == NULL || (*text != ':' && *text != '&')) {
        return NULL;
    }
    return parse_number(text + 1, "PID_", product);
}
