/* proxy.h - the browser's only way out: a SOCKS5 proxy (RFC 1928) that resolves each name itself,
 * and connects only where gate.h allows. A process has one. Thread-safe. */
#pragma once

#include "media/page.h"
#include "media/web.h"

/* Serves `listener` in threads of its own. `certificate` is the fingerprint of one that the page's
 * host may present, or "". It and `page` must stay valid. Unless `is_exclusive`, the browser
 * verifies any other. */
bool yk_proxy_start(int listener, const struct yk_page_address *page,
                    const struct yk_page_rules *rules, const char *certificate, bool is_exclusive);
/* Opens the port to which the page's server has redirected it for HTTPS. */
void yk_proxy_upgrade(int port);
/* Closes the connections to this host and port, which fails their requests. */
void yk_proxy_disconnect(const struct yk_page_address *server);
/* Returns YK_WEB_UNTRUSTED with the certificate that the page's host presents at this port. */
struct yk_web_report yk_proxy_untrusted(int port);
/* Why the latest connection to this host and port failed. The event is 0 if it did not. */
struct yk_web_report yk_proxy_failure(const struct yk_page_address *server);
/* Writes the latest address that was denied, or "". */
void yk_proxy_denied(char out[YK_WEB_DETAIL_SIZE]);
/* Clears the results of the two functions above. */
void yk_proxy_forget(void);
/* True if the page's name now leads to an address that only a new process may use. */
bool yk_proxy_has_moved(void);
