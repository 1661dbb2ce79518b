/* yoke-gateway - the player of a host's browser screens. */
#include <getopt.h>
#include <stdio.h>
#include <unistd.h>

#include "base/address_rank.h"
#include "base/descriptors.h"
#include "gateway/service.h"
#include "gateway/spawner.h"
#include "media/protocol.h"
#include "service/log.h"

static void print_help(void)
{
    printf("usage: yoke-gateway [--listen ADDRESS:PORT]\n\n"
           "Serves the browser screens of this host. yoke-gateway.socket starts it.\n\n"
           "  --listen ADDRESS:PORT   where browsers connect; default: 0.0.0.0:%d\n"
           "  --addresses             list this host's addresses for links, best first\n"
           "  --help                  show this help\n"
           "  --version               show the version\n",
           YK_GATEWAY_PORT);
}

static void print_addresses(void)
{
    struct yk_ranked_address addresses[YK_RANKED_MAX];
    const size_t count = yk_addresses_rank(addresses);

    for (size_t i = 0; i < count && addresses[i].rank != YK_RANK_NO_CARRIER; i++) {
        puts(addresses[i].text);
    }
}

/* False with YK_EXIT_OK after --addresses, --help and --version. */
static bool read_options(struct yk_endpoint *endpoint, int argc, char **argv,
                         struct yk_refusal *why)
{
    static const struct option options[] = {{"listen", required_argument, NULL, 'l'},
                                            {"addresses", no_argument, NULL, 'a'},
                                            {"help", no_argument, NULL, 'h'},
                                            {"version", no_argument, NULL, 'v'},
                                            {NULL, 0, NULL, 0}};

    opterr = 0;
    while (optind < argc) {
        const char *argument = argv[optind];

        switch (getopt_long(argc, argv, "+h", options, NULL)) {
        case 'l':
            if (!yk_endpoint_parse(endpoint, optarg, "--listen", YK_EXIT_USAGE, why)) {
                return false;
            }
            break;
        case 'a':
            print_addresses();
            return false;
        case 'h':
            print_help();
            return false;
        case 'v':
            puts("yoke-gateway " YK_VERSION);
            return false;
        default:
            return yk_refuse(why, YK_EXIT_USAGE,
                             "%s: unknown option or missing value; see yoke-gateway --help",
                             argument);
        }
    }
    return true;
}

static void serve(struct yk_endpoint endpoint, struct yk_refusal *why)
{
    int spawner = yk_spawner_open(why);
    struct yk_listener listener;
    struct sockaddr_un address;

    yk_gateway_address(&address);
    if (spawner >= 0 && yk_listener_open(&listener, address.sun_path, YK_GATEWAY_SOCKET_VARIABLE,
                                         "yoke-gateway.socket", why)) {
        yk_gateway_serve(listener, spawner, endpoint, why);
        if (!listener.is_activated) {
            unlink(address.sun_path);
        }
    }
}

int main(int argc, char **argv)
{
    struct yk_endpoint endpoint = {.port = YK_GATEWAY_PORT};
    struct yk_refusal why = {.exit = YK_EXIT_OK};

    yk_descriptors_fill();
    yk_signals_unblock();
    yk_log_init(YK_LOG_INFO);
    if (read_options(&endpoint, argc, argv, &why)) {
        serve(endpoint, &why);
    }
    if (why.exit != YK_EXIT_OK) {
        yk_log(YK_LOG_ERROR, "%s", why.text);
    }
    return (int)why.exit;
}
