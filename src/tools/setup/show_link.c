#include "setup/show_link.h"

#include <arpa/inet.h>
#include <qrencode.h>
#include <string.h>
#include <unistd.h>

#include "base/address_rank.h"
#include "base/interface.h"
#include "command/print.h"
#include "command/result.h"
#include "setup/memory.h"

#define URL_SIZE (sizeof "http://255.255.255.255:65535/#" + YK_LINK_CODE_LENGTH)
#define QUIET_ZONE 4 /* modules */
/* Themes change only the first 16 colours. */
#define WHITE_ON_BLACK "\033[38;5;231;48;5;16m"
#define DEFAULT_COLOURS "\033[0m"

static bool is_dark(const QRcode *code, int x, int y)
{
    return x >= 0 && x < code->width && y >= 0 && y < code->width &&
           (code->data[y * code->width + x] & 1) != 0;
}

/* A character draws the light ones of two modules, so the text without colours suits a dark
 * background. */
static void print_qr_code(const char *text)
{
    static const char *const blocks[2][2] = {{"█", "▀"}, {"▄", " "}};
    QRcode *code = yk_checked(QRcode_encodeString8bit(text, 0, QR_ECLEVEL_L));
    const bool has_colours = isatty(STDOUT_FILENO);

    for (int y = -QUIET_ZONE; y < code->width + QUIET_ZONE; y += 2) {
        fputs(has_colours ? WHITE_ON_BLACK : "", stdout);
        for (int x = -QUIET_ZONE; x < code->width + QUIET_ZONE; x++) {
            fputs(blocks[is_dark(code, x, y)][is_dark(code, x, y + 1)], stdout);
        }
        puts(has_colours ? DEFAULT_COLOURS : "");
    }
    QRcode_free(code);
}

static const char *format_url(char url[URL_SIZE], const char *host, const struct yk_link_code *code)
{
    snprintf(url, URL_SIZE, "http://%.15s:%d/#%s", host, YK_GATEWAY_PORT, code->text);
    return url;
}

/* The address of the site's interface, unless that is loopback. `best` may be NULL. */
static const char *choose_host(char buffer[INET_ADDRSTRLEN], const struct yk_network *network,
                               const char *best)
{
    struct in_addr address;
    int ifindex;

    if (!yk_interface_for_group(network->interface, network->group, &ifindex, &address)) {
        return "ADDRESS"; /* the code must not be lost together with the address */
    }
    if (yk_interface_is_loopback(ifindex)) {
        if (best != NULL) {
            return best;
        }
        yk_print_error("warning: this host has no network address, so only its own browser can "
                       "open the link; once it has one, use that address in the link");
    }
    inet_ntop(AF_INET, &address, buffer, INET_ADDRSTRLEN);
    return buffer;
}

void yk_show_link(const struct yk_draft *draft, const struct yk_network *network, bool is_json)
{
    struct yk_ranked_address addresses[YK_RANKED_MAX];
    char buffer[INET_ADDRSTRLEN], url[URL_SIZE];

    if (draft->link.text[0] == '\0') {
        return;
    }
    const size_t count = yk_addresses_rank(addresses);
    const char *host = choose_host(buffer, network, count > 0 ? addresses[0].text : NULL);

    format_url(url, host, &draft->link);
    if (is_json) {
        yk_result_set_link(url);
        return;
    }
    print_qr_code(url);
    yk_print(stdout, "link: %s", url);
    for (size_t i = 0; i < count; i++) { /* Wi-Fi is often not on the site's network */
        if (strcmp(addresses[i].text, host) != 0) {
            yk_print(stdout, "    from the network of %s: %s", addresses[i].interface,
                     format_url(url, addresses[i].text, &draft->link));
        }
    }
    yk_print(stdout,
             "next: open the link in the screen's browser; it is shown only once, and \"yoke "
             "change %s --renew-link\" replaces it",
             draft->id);
}
