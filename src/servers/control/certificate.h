/* certificate.h - loads, issues and renews the page's certificate
 * (docs/control/tls-and-proxies.md). */
#pragma once

#include "control/built_in_ca.h"

/* Reads the configured files. False and `why` unless they are a certificate and its key. */
bool yk_certificate_load(struct yk_certificate *certificate, const struct yk_web_config *config,
                         struct yk_refusal *why);
/* True when the files have another good certificate than `served`. Otherwise `why` is filled if
 * they are damaged, or if `served` is not valid now or its renewal is overdue. */
bool yk_certificate_is_renewed(const struct yk_certificate *served,
                               const struct yk_web_config *config, struct yk_refusal *why);

/* False and `why` if the clock is too far off to date a certificate: it is before the build, or
 * `ahead_ms`, its difference from the nodes' clocks, is a day or more. */
bool yk_certificate_check_clock(int64_t built_s, int64_t ahead_ms, struct yk_refusal *why);

/* False and `why` unless the certificate is for the host that links name. */
bool yk_certificate_check_host(const struct yk_certificate *certificate,
                               const struct yk_web_config *config, struct yk_refusal *why);
/* True when the certificate is for this name or address. */
bool yk_certificate_covers(const struct yk_certificate *certificate, const char *host);

/* True when a file exists that yk_certificate_make may replace, unless an interrupted call of that
 * has left the certificate unusable. */
bool yk_certificate_has_files(const struct yk_web_config *config);
/* Writes a new certificate and key to the configured files, and an authority beside them unless
 * there is one for the same names and addresses. A first box keeps any authority that is still of
 * use. Keeps a copy of files that yoke did not make, and outside YK_CERTIFICATE_FOLDER refuses to
 * replace them. Prints what it has done. False and `why` on an error. */
bool yk_certificate_make(struct yk_ca_files *ca, struct yk_refusal *why);
/* The same, but keeps any authority that is still of use on every host. With `keeps_authority`, it
 * fails instead of creating one, or of replacing a key that is not the certificate's. */
bool yk_certificate_renew(struct yk_ca_files *ca, bool keeps_authority, struct yk_refusal *why);
/* The same, but with a new authority. Refuses if the certificate is not built in. */
bool yk_certificate_replace_authority(struct yk_ca_files *ca, struct yk_refusal *why);
/* True when the built-in certificate is damaged, is not valid yet, ends within 60 days, or is not
 * from the authority that yk_certificate_renew would use. */
bool yk_certificate_is_due(const struct yk_ca_files *ca);
