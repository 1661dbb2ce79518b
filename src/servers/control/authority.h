/* authority.h - the CA certificate that the web UI offers for download, so that a tablet can trust
 * the server (docs/control/tls-and-proxies.md). */
#pragma once

#include "control/certificate.h"

/* Writes, as PEM, the CA certificate in the directory of the configured certificate. Writes "" if
 * there is none, or if it did not sign `served`. Nothing else in that file is ever copied. */
void yk_authority_load(char out[YK_PEM_MAX], const struct yk_web_config *config,
                       const struct yk_certificate *served);
/* Prints how to make a tablet or laptop trust that certificate; nothing if there is none. */
void yk_authority_print_steps(const struct yk_web_config *config,
                              const struct yk_certificate *served);
