#include "control/start/web_address.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/interface.h"
#include "base/listen.h"
#include "config/config_site.h"

/* Returns 0 if a server can listen there, or else an errno. */
static int try_listening(struct yk_endpoint endpoint)
{
    int fd = yk_listen_with(&endpoint, &(struct yk_listen_options){.backlog = 1});

    if (fd < 0) {
        return errno;
    }
    close(fd);
    return 0;
}

static bool is_local(struct yk_endpoint endpoint)
{
    endpoint.port = 0;
    return try_listening(endpoint) != EADDRNOTAVAIL;
}

static bool find_site_address(uint8_t ip[4], const struct yk_config *shared, struct yk_refusal *why)
{
    const struct yk_network *network = &shared->network;
    struct in_addr address;
    int index = 0;

    if (!yk_interface_find(network->interface, &index, &address, why)) {
        return yk_config_refuse_in(
            shared->interface_from != NULL ? shared->interface_from : YK_CONTROL_FILE, why);
    }
    if (!yk_interface_for_group(network->interface, network->group, &index, &address) ||
        address.s_addr == INADDR_ANY) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "network.interface: not set, and no interface with an IPv4 address has a "
                         "route to the site; connect the network, or set it in " YK_SITE_FILE);
    }
    memcpy(ip, &address, 4);
    return true;
}

static bool choose_given(struct yk_endpoint *chosen, const struct yk_web_config *web,
                         const char *given, struct yk_refusal *why)
{
    char configured[YK_ENDPOINT_TEXT_MAX];

    if (!yk_endpoint_parse(chosen, given, "--listen", YK_EXIT_USAGE, why)) {
        return false;
    }
    if (chosen->port < IPPORT_RESERVED) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--listen: the service cannot use port %u; choose one from 1024 up",
                         chosen->port);
    }
    return web->listen_from != YK_ADDRESS_CONFIGURED || yk_endpoint_equal(chosen, &web->listen) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     YK_CONTROL_FILE ": http.listen: %s takes precedence over --listen; change or "
                                     "remove it",
                     yk_endpoint_text(configured, &web->listen));
}

bool yk_web_address_choose(struct yk_endpoint *chosen, const struct yk_control_config *config,
                           const char *given, struct yk_refusal *why)
{
    const struct yk_web_config *web = &config->web;
    /* Either would put the page on the network without TLS. */
    bool avoids_tls =
        web->has_proxy ||
        json_is_true(json_object_get(json_object_get(config->document, "http"), "plain"));

    *chosen = web->listen;
    if (given != NULL) {
        return choose_given(chosen, web, given, why);
    }
    if (web->listen_from == YK_ADDRESS_CONFIGURED ||
        (web->listen_from == YK_ADDRESS_SAVED ? is_local(web->listen) : avoids_tls)) {
        return true;
    }
    return find_site_address(chosen->ip, &config->shared, why);
}

bool yk_web_address_check(const struct yk_endpoint *chosen, const struct yk_control_config *config,
                          bool has_port, struct yk_refusal *why)
{
    bool is_configured = config->web.listen_from == YK_ADDRESS_CONFIGURED;
    char text[YK_ENDPOINT_TEXT_MAX];
    int error = try_listening(*chosen);

    return error == 0 || (error == EADDRINUSE && has_port) ||
           yk_refuse(why, YK_EXIT_CONFIG, "%s%s: %s; %s",
                     is_configured ? YK_CONTROL_FILE ": http.listen: " : "",
                     yk_endpoint_text(text, chosen),
                     error == EADDRINUSE ? "another program uses this port (see \"ss -ltnp\")"
                     : error == EADDRNOTAVAIL
                         ? "not an address of this host (see \"ip -br address\")"
                         : strerror(error),
                     is_configured ? "change or remove the setting"
                                   : "to use another, " YK_LISTEN_REMEDY);
}

bool yk_web_address_save(const struct yk_endpoint *chosen, struct yk_refusal *why)
{
    char address[YK_ENDPOINT_TEXT_MAX];
    char line[YK_ENDPOINT_TEXT_MAX + 1] = "";
    const char *step = NULL;
    mode_t mask = umask(0022);

    yk_append(line, sizeof line, "", "%s\n", yk_endpoint_text(address, chosen));
    (void)mkdir(YK_CERTIFICATE_FOLDER, 0755); /* a failure shows below */

    int error = yk_atomic_write(
        YK_LISTEN_FILE, line, strlen(line),
        yk_file_is_there(YK_LISTEN_FILE) ? YK_ATOMIC_EDIT : YK_ATOMIC_CREATE_PUBLIC, &step);

    umask(mask);
    return error == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE, YK_LISTEN_FILE ": cannot write: %s; %s",
                     strerror(error), yk_file_remedy(error, "check its directory"));
}
