#include "setup/address.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/name.h"

#define DIGITS "0123456789"
#define NOT_AN_ADDRESS "is not an IPv4 address; use the device's address, such as 10.0.5.20"
#define MULTICAST_FIRST 224

/* Reads a number of at most `digits_max` digits, and moves `at` behind it. */
static bool read_number(const char **at, size_t digits_max, unsigned long max, unsigned long *value)
{
    size_t digits = strspn(*at, DIGITS);

    *value = strtoul(*at, NULL, 10);
    *at += digits;
    return digits > 0 && digits <= digits_max && *value <= max;
}

static const char *parse_folded(struct yk_endpoint *address, const char *text)
{
    bool is_url = strncmp(text, "http://", strlen("http://")) == 0;
    const char *at = is_url ? text + strlen("http://") : text;
    unsigned long number;

    if (strncmp(text, "https://", strlen("https://")) == 0) {
        return "is an HTTPS address, but appliances use HTTP; remove \"https://\"";
    }
    for (size_t i = 0; i < sizeof address->ip; i++) {
        if ((i > 0 && *at++ != '.') || !read_number(&at, 3, UINT8_MAX, &number)) {
            return strlen(text) > 7 && text[strspn(text, DIGITS ",e+")] == '\0'
                       ? "is not an IPv4 address; if a spreadsheet turned it into a number, "
                         "format the column as text and enter it again"
                       : NOT_AN_ADDRESS;
        }
        address->ip[i] = (uint8_t)number;
    }
    number = YK_APPLIANCE_PORT;
    if (*at == ':' && (at++, !read_number(&at, 5, UINT16_MAX, &number) || number == 0)) {
        return "has an invalid port; use 1 to 65535, or leave it out";
    }
    address->port = (uint16_t)number;
    if (*at != '\0' && strcmp(at, "/") != 0 && !(is_url && *at == '/')) {
        return NOT_AN_ADDRESS;
    }
    return yk_address_is_unicast(address)
               ? NULL
               : "is not a unicast address; use the device's own address, such as 10.0.5.20";
}

const char *yk_address_parse(struct yk_endpoint *address, const char *text)
{
    char *folded = yk_name_fold(text);
    const char *problem = parse_folded(address, folded);

    free(folded);
    if (problem != NULL) {
        *address = (struct yk_endpoint){0};
    }
    return problem;
}

const char *yk_address_format(char out[YK_ENDPOINT_TEXT_MAX], const struct yk_endpoint *address)
{
    yk_endpoint_text(out, address);
    if (address->port == YK_APPLIANCE_PORT) {
        out[strcspn(out, ":")] = '\0';
    }
    return out;
}

bool yk_address_is_unicast(const struct yk_endpoint *address)
{
    return address->ip[0] != 0 && address->ip[0] < MULTICAST_FIRST;
}

bool yk_address_equal(const struct yk_endpoint *a, const struct yk_endpoint *b)
{
    return a->port != 0 && a->port == b->port && memcmp(a->ip, b->ip, sizeof a->ip) == 0;
}
