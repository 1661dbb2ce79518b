#include "drivers/link/endpoint.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/connect.h"
#include "base/interface.h"
#include "base/members.h"

bool yk_usbip_host_is_valid(const char *text)
{
    struct in_addr address;
    char again[INET_ADDRSTRLEN];
    uint32_t value;

    if (inet_pton(AF_INET, text, &address) != 1) {
        return false;
    }
    inet_ntop(AF_INET, &address, again, sizeof again);
    value = ntohl(address.s_addr);
    return strcmp(text, again) == 0 && value >> 24 != 0 && value >> 28 < 0xe;
}

bool yk_usbip_settings_host(char out[INET_ADDRSTRLEN], const json_t *config, struct yk_refusal *why)
{
    const char *host = "";

    if (!yk_member_string(config, "driver", "host", YK_JSON_PATH_MAX, &host, why)) {
        return false;
    }
    if (host[0] != 0 && !yk_usbip_host_is_valid(host)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "driver.host: \"%.64s\" is not a unicast IPv4 address; use an address "
                         "that other hosts can reach, or omit the setting",
                         host);
    }
    snprintf(out, INET_ADDRSTRLEN, "%.*s", INET_ADDRSTRLEN - 1, host);
    return true;
}

static bool read_host(struct yk_link_endpoint *endpoint, const struct yk_json *json,
                      struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, "host");

    if (token == 0) {
        return yk_member_missing("media", "host", "the source's IPv4 address", why);
    }
    if (!yk_announced_string(endpoint->host, INET_ADDRSTRLEN, json, token) ||
        !yk_usbip_host_is_valid(endpoint->host)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.host: %s is not a unicast IPv4 address; the source must announce "
                         "one such as \"10.0.5.3\"",
                         YK_ANNOUNCED(json, token));
    }
    return true;
}

static bool read_port(struct yk_link_endpoint *endpoint, const struct yk_json *json,
                      const char *name, struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, name);

    if (token == 0) {
        return yk_member_missing("media", "port", "the TCP port of usbipd, such as 3240", why);
    }
    if (!yk_announced_port(&endpoint->port, json, token)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media.%s: %s is not a port; the source must announce an integer from 1 to 65535", name,
            YK_ANNOUNCED(json, token));
    }
    return true;
}

bool yk_link_endpoint_read(struct yk_link_endpoint *endpoint, const struct yk_json *media,
                           const char *port_name, struct yk_refusal *why)
{
    return read_host(endpoint, media, why) && read_port(endpoint, media, port_name, why);
}

struct yk_link *yk_link_connect(struct yk_links *links, const struct yk_driver_env *env,
                                const char *host, uint16_t port, const char *busid,
                                struct yk_refusal *why)
{
    const struct yk_driver_credentials ours = env->credentials(env->host);
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = inet_addr(host)};
    struct yk_link_request request = {0};
    int network;

    snprintf(request.port, sizeof request.port, "%s", env->site.node_id);
    snprintf(request.source, sizeof request.source, "%s", ours.source);
    snprintf(request.busid, sizeof request.busid, "%s", busid);
    if (!ours.auth->key.set) {
        yk_refuse(why, YK_EXIT_CONFIG, "the source is encrypted; give this node the site key");
        return NULL;
    }
    network = yk_connect(&address, NULL, NULL);
    if (network < 0) {
        yk_refuse(why, YK_EXIT_CONFIG, "cannot connect: %s", strerror(errno));
        if (!yk_link_add_subnet_advice(why->text, sizeof why->text, host)) {
            yk_append(why->text, sizeof why->text, "; ", "check this host's network");
        }
        return NULL;
    }
    return yk_link_start(links, network, host, ours.auth, &request, why);
}

bool yk_link_add_subnet_advice(char *text, size_t size, const char *host)
{
    if (yk_address_is_in_subnet((struct in_addr){inet_addr(host)})) {
        return false;
    }
    yk_append(
        text, size, "; ",
        "that address is in another subnet: if the source's host has several, set driver.host "
        "there, or else check the routes and firewalls");
    return true;
}

const char *yk_link_failure(char out[YK_REFUSAL_MAX], const struct yk_link *link,
                            enum yk_link_end end)
{
    snprintf(out, YK_REFUSAL_MAX, "no answer");
    if ((end == YK_LINK_UNREACHABLE || end == YK_LINK_STALLED) &&
        yk_link_add_subnet_advice(out, YK_REFUSAL_MAX, link->address)) {
        return out;
    }
    return yk_link_end_text(end);
}
