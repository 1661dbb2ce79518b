#include "setup/show_link.h"

#include <arpa/inet.h>
#include <qrencode.h>
#include <string.h>
#include <unistd.h>

#include "base/interface.h"
#include "command/print.h"
#include "command/result.h"
#include "setup/memory.h"

#define URL_SIZE (sizeof "http://255.255.255.255:65535/" + YK_LINK_CODE_LENGTH)
#define ELSEWHERE 0xc0000201 /* 192.0.2.1, which only a default route leads to */
#define QUIET_ZONE 4         /* modules */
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

/* The code must not be lost if the interface has just lost its address. */
static void format_url(char url[URL_SIZE], const struct yk_link_code *code, const char *interface,
                       const struct yk_network *network)
{
    char host[INET_ADDRSTRLEN] = "ADDRESS";
    struct in_addr address;
    int ifindex;

    if (yk_interface_for_group(interface, network->group, &ifindex, &address)) {
        inet_ntop(AF_INET, &address, host, sizeof host);
    }
    snprintf(url, URL_SIZE, "http://%s:%d/%s", host, YK_GATEWAY_PORT, code->text);
}

/* Tablets are on Wi-Fi. The default route tells a real network from one of containers. */
static int rank_of(const char *name)
{
    struct in_addr address;
    int ifindex, routed = 0;

    if (!yk_interface_find(name, &ifindex, &address, &(struct yk_refusal){0}) ||
        !yk_interface_has_carrier(ifindex)) {
        return 1;
    }
    yk_interface_towards((struct in_addr){htonl(ELSEWHERE)}, &routed, &address);
    return yk_interface_is_wireless(ifindex) ? 4 : ifindex == routed ? 3 : 2;
}

/* The site's interface, unless that is loopback. `names` holds the result. */
static const char *choose_interface(char names[YK_PRINT_MAX], const struct yk_network *network)
{
    const char *best = network->interface;
    char *rest = NULL;
    int ifindex, best_rank = 0;

    if (!yk_interface_for_group(best, network->group, &ifindex, &(struct in_addr){0}) ||
        !yk_interface_is_loopback(ifindex)) {
        return best;
    }
    if (yk_interface_list(names, YK_PRINT_MAX) == 0) {
        yk_print_error("warning: this host has no network address, so only its own browser can "
                       "open the link; once it has one, use that address in the link");
    }
    for (const char *name = strtok_r(names, ", ", &rest); name != NULL;
         name = strtok_r(NULL, ", ", &rest)) {
        const int rank = rank_of(name);

        if (rank > best_rank) {
            best = name;
            best_rank = rank;
        }
    }
    return best;
}

/* Wi-Fi is often not on the site's network. */
static void print_other_urls(const char *first, const struct yk_link_code *code,
                             const struct yk_network *network)
{
    char names[YK_PRINT_MAX], url[URL_SIZE], *rest = NULL;

    yk_interface_list(names, sizeof names);
    for (const char *name = strtok_r(names, ", ", &rest); name != NULL;
         name = strtok_r(NULL, ", ", &rest)) {
        format_url(url, code, name, network);
        if (strcmp(url, first) != 0) {
            yk_print(stdout, "    from the network of %s: %s", name, url);
        }
    }
}

void yk_show_link(const struct yk_draft *draft, const struct yk_network *network, bool is_json)
{
    char names[YK_PRINT_MAX], url[URL_SIZE];

    if (draft->link.text[0] == '\0') {
        return;
    }
    format_url(url, &draft->link, choose_interface(names, network), network);
    if (is_json) {
        yk_result_set_link(url);
        return;
    }
    print_qr_code(url);
    yk_print(stdout, "link: %s", url);
    print_other_urls(url, &draft->link, network);
    yk_print(stdout,
             "next: open the link in the screen's browser; it is shown only once, and \"yoke "
             "change %s --renew-link\" replaces it",
             draft->id);
}
