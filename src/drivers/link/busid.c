#include "drivers/link/busid.h"

#define DIGITS_MAX 9

bool yk_usbip_busid_parse(char out[YK_USBIP_BUSID_MAX + 1], struct yk_slice text)
{
    size_t at = 0;

    out[0] = 0;
    for (size_t numbers = 0;; numbers++, at++) {
        size_t start = at;

        while (at < text.size && text.data[at] >= '0' && text.data[at] <= '9') {
            at++;
        }
        if (at == start || at > start + DIGITS_MAX || text.data[start] == '0') {
            return false;
        }
        if (at == text.size && numbers > 0) {
            break;
        }
        if (at == text.size || text.data[at] != (numbers == 0 ? '-' : '.')) {
            return false;
        }
    }
    if (text.size > YK_USBIP_BUSID_MAX) {
        return false;
    }
    memcpy(out, text.data, text.size);
    out[text.size] = 0;
    return true;
}
