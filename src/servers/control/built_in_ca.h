/* built_in_ca.h - the certificate authority that signs only the page's certificate. Its files are
 * beside that certificate. The caller frees each `pair`, even after a failure. */
#pragma once

#include "control/configuration.h"
#include "control/key_pair.h"

#define YK_CA_PAGE_DAYS 800
#define YK_CA_LIST_MAX 8192 /* all names and addresses, as OpenSSL reads them */

enum yk_ca_state {
    YK_CA_MISSING,    /* or damaged */
    YK_CA_UNREADABLE, /* it may be intact */
    YK_CA_UNSUITABLE, /* for this host's address */
    YK_CA_USABLE
};

bool yk_ca_has_files(const struct yk_web_config *config);
/* Reads the CA that a renewal would use, or else the one in use. `why` explains YK_CA_UNREADABLE. */
enum yk_ca_state yk_ca_read(struct yk_key_pair *pair, const struct yk_web_config *config,
                            struct yk_refusal *why);
/* Lists the names and addresses that it may sign for. */
void yk_ca_list_names(char out[YK_CA_LIST_MAX], const X509 *authority);

/* Creates a CA, which replaces all earlier ones. Copies of their files are kept. */
bool yk_ca_get_new(struct yk_key_pair *pair, const struct yk_web_config *config,
                   struct yk_refusal *why);
/* The others fail if a CA's file exists but cannot be read.
 * Keeps a CA for exactly the configured names and addresses, or else creates one. */
bool yk_ca_get_exact(struct yk_key_pair *pair, const struct yk_web_config *config,
                     struct yk_refusal *why);
/* Keeps any CA that tablets can still use and extends it if necessary, or else creates one. */
bool yk_ca_get_usable(struct yk_key_pair *pair, const struct yk_web_config *config,
                      struct yk_refusal *why);
/* The same, but never creates one. */
bool yk_ca_get_existing(struct yk_key_pair *pair, const struct yk_web_config *config,
                        struct yk_refusal *why);
/* Explains that a renewal needs a new CA, and returns false. */
bool yk_ca_refuse_missing(const struct yk_web_config *config, struct yk_refusal *why);
