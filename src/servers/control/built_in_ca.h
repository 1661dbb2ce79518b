/* built_in_ca.h - the certificate authority that signs only the page's certificate. Its files are
 * beside that certificate. */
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

/* A first box sets a CA aside when its address changes, because that address may return. */
enum yk_ca_slot { YK_CA_IN_USE, YK_CA_WITHOUT_NAME, YK_CA_WITH_NAME, YK_CA_SLOTS };

/* What the files contained when they were read. */
struct yk_ca_files {
    const struct yk_web_config *config;
    struct yk_ca_found {
        struct yk_key_pair pair; /* empty unless it is a CA of ours */
        bool is_unreadable;      /* it may hold the CA that tablets trust */
        struct yk_refusal why;   /* explains that */
    } slots[YK_CA_SLOTS];
    enum yk_ca_state state;
    enum yk_ca_slot chosen; /* the usable or the unreadable one; otherwise the one in use */
};

bool yk_ca_has_files(const struct yk_web_config *config);
void yk_ca_read(struct yk_ca_files *files, const struct yk_web_config *config);
void yk_ca_free(struct yk_ca_files *files);
/* False if the state is YK_CA_UNREADABLE. */
bool yk_ca_check_readable(const struct yk_ca_files *files, struct yk_refusal *why);
/* Lists the names and addresses that it may sign for. */
void yk_ca_list_names(char out[YK_CA_LIST_MAX], const X509 *authority);

/* Each of these three puts a CA in use, and makes it the chosen one.
 * Creates a CA, which replaces all earlier ones. Copies of their files are kept. */
bool yk_ca_use_new(struct yk_ca_files *files, struct yk_refusal *why);
/* The others fail if a CA's file exists but cannot be read.
 * Keeps a CA for exactly the configured names and addresses, or else creates one. */
bool yk_ca_use_exact(struct yk_ca_files *files, struct yk_refusal *why);
/* Keeps any CA that tablets can still use and extends it if necessary, or else creates one. */
bool yk_ca_use_any(struct yk_ca_files *files, struct yk_refusal *why);
