#include "webhook/transfer.h"

#include <sys/socket.h>

#include "base/refusal.h"

static int check_cancelled(void *is_cancelled, curl_off_t download_total, curl_off_t downloaded,
                           curl_off_t upload_total, curl_off_t uploaded)
{
    (void)download_total;
    (void)downloaded;
    (void)upload_total;
    (void)uploaded;
    return atomic_load((atomic_bool *)is_cancelled);
}

/* libcurl calls this with each address that it is about to connect to, so it makes no difference
 * how the URL spells the host, or what a name resolves to at another time. */
static curl_socket_t open_if_allowed(void *context, curlsocktype purpose,
                                     struct curl_sockaddr *address)
{
    struct yk_transfer *transfer = context;
    struct ifaddrs *own = NULL;

    (void)purpose;
    if (getifaddrs(&own) != 0) {
        return CURL_SOCKET_BAD;
    }

    enum yk_address_class class =
        yk_address_classify(&address->addr, own, transfer->terms->appliances);

    freeifaddrs(own);
    if (class != YK_ADDRESS_ORDINARY) {
        transfer->refused = class;
        return CURL_SOCKET_BAD;
    }
    transfer->has_allowed = true;
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

CURL *yk_transfer_new(struct yk_transfer *transfer, const char *url, const char *protocols,
                      unsigned timeout_s)
{
    CURL *curl = curl_easy_init();

    if (curl == NULL) {
        return NULL;
    }
    curl_easy_setopt(curl, CURLOPT_URL, url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, protocols);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)timeout_s);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a hung name lookup */
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, check_cancelled);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, (void *)transfer->terms->is_cancelled);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    if (transfer->terms->is_restricted) {
        curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, open_if_allowed);
        curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, transfer);
        /* A proxy from the environment would connect in our place, unchecked. */
        if (curl_easy_setopt(curl, CURLOPT_PROXY, "") != CURLE_OK) {
            curl_easy_cleanup(curl);
            return NULL;
        }
    }
    return curl;
}

bool yk_transfer_is_unreachable(CURLcode code)
{
    return code == CURLE_COULDNT_RESOLVE_PROXY || code == CURLE_COULDNT_RESOLVE_HOST ||
           code == CURLE_COULDNT_CONNECT || code == CURLE_OPERATION_TIMEDOUT;
}

bool yk_transfer_explain_refusal(const struct yk_transfer *transfer, const char *subject,
                                 bool is_configurable, struct yk_send_result *result)
{
    static const char *const names[] = {
        [YK_ADDRESS_LOOPBACK] = "a loopback address",
        [YK_ADDRESS_LINK_LOCAL] = "a link-local address",
        [YK_ADDRESS_NOT_UNICAST] = "an unspecified, multicast or reserved address",
        [YK_ADDRESS_OWN] = "an address of the control server's own host",
        [YK_ADDRESS_APPLIANCE] = "the address of one of this site's appliances"};

    if (transfer->refused == YK_ADDRESS_ORDINARY || transfer->has_allowed) {
        return false;
    }
    result->is_permanent = true;
    yk_append(result->problem, sizeof result->problem, "",
              "%s has %s, which is not allowed in the web UI; use another address%s", subject,
              names[transfer->refused],
              is_configurable ? ", or set it in /etc/yoke/control.json" : "");
    return true;
}
