#include "control/certificate.h"

#include <openssl/x509v3.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/clock.h"
#include "base/file.h"
#include "command/place.h"
#include "command/print.h"
#include "control/pem_replacement.h"
#include "control/web_address.h"

#define WARNING_DAYS 30
/* Unlike --make-certificate, this keeps the CA if the host's addresses or its clock have changed. */
#define RENEW "run \"yoke control --renew-certificate\" as root"

/* ---- reading */

/* Completes a refusal of yk_key_pair_read, and returns false. */
static bool add_remedy(const struct yk_web_config *config, enum yk_pem_cause cause,
                       enum yk_maker maker, struct yk_refusal *why)
{
    bool may_be_built_in =
        strcmp(config->certificate, YK_USUAL_CERTIFICATE) == 0 ||
        !(yk_file_is_there(config->certificate) || yk_file_is_there(config->key));

    if (cause == YK_PEM_DENIED) {
        yk_append(why->text, sizeof why->text, "; ",
                  "the server needs it, or a copy, in " YK_CERTIFICATE_FOLDER
                  ", readable by the group " YK_CONTROL_GROUP " (see " YK_CERTIFICATE_MANUAL ")");
    } else if (cause == YK_PEM_UNREADABLE) {
        yk_append(why->text, sizeof why->text, "; ", YK_UNREADABLE_REMEDY);
    } else if (cause == YK_PEM_UNUSABLE) {
        yk_append(
            why->text, sizeof why->text, "; ", "%s",
            maker == YK_MAKER_BUILT_IN ? "to renew the built-in certificate and its key, " RENEW
            : maker == YK_MAKER_UNKNOWN && may_be_built_in
                ? "if you have your own certificate, check its path and format; "
                  "otherwise " YK_CERTIFICATE_REMEDY
                : "install your certificate and its key again (see " YK_CERTIFICATE_MANUAL ")");
    }
    return false;
}

bool yk_certificate_load(struct yk_certificate *certificate, const struct yk_web_config *config,
                         struct yk_refusal *why)
{
    struct yk_key_pair pair = {NULL, NULL};
    enum yk_pem_cause cause =
        yk_key_pair_read(&pair, certificate, config->certificate, config->key, why);

    yk_key_pair_free(&pair);
    return cause == YK_PEM_GOOD || add_remedy(config, cause, certificate->maker, why);
}

/* ACME clients renew when a third of the lifetime is left, or earlier. */
static bool is_overdue(const struct yk_certificate *certificate, time_t now)
{
    time_t left = certificate->ends - now;

    return left < WARNING_DAYS * YK_DAY_S && (certificate->maker == YK_MAKER_BUILT_IN ||
                                              left < (certificate->ends - certificate->begins) / 4);
}

bool yk_certificate_is_renewed(const struct yk_certificate *served,
                               const struct yk_web_config *config, struct yk_refusal *why)
{
    time_t now = (time_t)(yk_wall_now() / (int64_t)YK_SECOND);
    bool is_early = now < served->begins;
    struct yk_certificate found;

    if (yk_pem_read(found.chain, config->certificate, why) != YK_PEM_GOOD ||
        strcmp(found.chain, served->chain) != 0) {
        return yk_certificate_load(&found, config, why);
    }
    return (is_early || is_overdue(served, now)) &&
           yk_refuse(why, YK_EXIT_CONFIG,
                     "the TLS certificate %s on %s, and this host's clock reads %s; if that date "
                     "is wrong, set the clock; otherwise %s",
                     is_early             ? "only becomes valid"
                     : served->ends < now ? "expired"
                                          : "expires",
                     YK_X509_DATE(is_early ? served->begins : served->ends), YK_X509_DATE(now),
                     served->maker == YK_MAKER_BUILT_IN
                         ? RENEW
                         : "renew it with its issuer, and install the new files "
                           "(see " YK_CERTIFICATE_MANUAL ")");
}

bool yk_certificate_covers(const struct yk_certificate *certificate, const char *host)
{
    X509 *leaf = yk_certificate_parse(certificate->chain);
    bool good = leaf != NULL && (X509_check_ip_asc(leaf, host, 0) == 1 ||
                                 X509_check_host(leaf, host, 0, 0, NULL) == 1);

    X509_free(leaf);
    return good;
}

bool yk_certificate_check_host(const struct yk_certificate *certificate,
                               const struct yk_web_config *config, struct yk_refusal *why)
{
    char host[YK_HOST_MAX + 1];
    bool good = yk_certificate_covers(certificate, yk_web_host(host, config));

    return good ||
           yk_refuse(
               why, YK_EXIT_CONFIG, "%s: not issued for %s, so browsers reject it; %s",
               config->certificate, host,
               certificate->maker == YK_MAKER_BUILT_IN
                   ? "if this change is permanent, " YK_CERTIFICATE_REMEDY
                     " and install the new CA certificate on every tablet, or restore a former CA "
                     "for this address (see " YK_CERTIFICATE_MANUAL ")"
                   : "put one of its names first in http.names, or ask its issuer for a new one");
}

/* ---- making */

/* This file exists while yk_certificate_make writes the others. */
static const char *marker_path(char out[YK_PATH_MAX + 16], const struct yk_web_config *config)
{
    snprintf(out, YK_PATH_MAX + 16, "%s.unfinished", config->certificate);
    return out;
}

bool yk_certificate_has_files(const struct yk_web_config *config)
{
    static struct yk_certificate found; /* too large for the stack */
    char path[YK_PATH_MAX + 16];

    if (yk_file_is_there(marker_path(path, config))) {
        return yk_certificate_load(&found, config, &(struct yk_refusal){0});
    }
    return yk_file_is_there(config->certificate) || yk_file_is_there(config->key) ||
           yk_ca_has_files(config);
}

bool yk_certificate_check_clock(int64_t built_s, int64_t ahead_ms, struct yk_refusal *why)
{
    time_t now = time(NULL);

    if (now + YK_DAY_S < built_s) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "this host's clock reads %s, which is before this program was built; set "
                         "the clock (\"timedatectl\"), then create the certificate",
                         YK_X509_DATE(now));
    }
    return llabs(ahead_ms) / 1000 < YK_DAY_S ||
           yk_refuse(why, YK_EXIT_NOT_YET,
                     "this host's clock reads %s, but the nodes' clocks read %s; correct the wrong "
                     "clock (\"timedatectl\"), then create the certificate",
                     YK_X509_DATE(now), YK_X509_DATE(now - (time_t)(ahead_ms / 1000)));
}

/* It names all that its authority permits, so it is valid again when a lost address returns. */
static bool issue(struct yk_ca_files *ca,
                  bool (*use_authority)(struct yk_ca_files *, struct yk_refusal *),
                  struct yk_refusal *why)
{
    static struct yk_pem_files files; /* too large for the stack */
    const struct yk_web_config *config = ca->config;
    struct yk_key_pair page = {NULL, NULL};
    char folder[YK_PATH_MAX], marker[YK_PATH_MAX + 16], names[YK_CA_LIST_MAX];
    const char *const extensions[] = {"basicConstraints",
                                      "critical,CA:FALSE",
                                      "keyUsage",
                                      "critical,digitalSignature",
                                      "extendedKeyUsage",
                                      "serverAuth",
                                      "authorityKeyIdentifier",
                                      "keyid",
                                      "subjectAltName",
                                      names,
                                      NULL};
    bool good;

    if (!config->has_tls && yk_endpoint_is_loopback(&config->listen)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "http.listen: a loopback address needs no certificate; first set it to a "
            "network address of this host, such as \"10.0.9.5:9755\", or if the site has no "
            "server on another host, run \"yoke control --start\"");
    }
    yk_file_directory(config->certificate, folder, sizeof folder);
    umask(0022);
    mkdir(folder, 0755);
    if (!yk_pem_files_open(&files, config->certificate, config->key, why) ||
        !yk_pem_make_way(&files, why)) {
        yk_pem_files_close(&files);
        return false;
    }
    yk_atomic_write(marker_path(marker, config), "", 0, YK_ATOMIC_CREATE_PUBLIC,
                    &(const char *){0});
    good = use_authority(ca, why);

    const struct yk_key_pair *authority = &ca->slots[ca->chosen].pair;

    if (good) {
        yk_ca_list_names(names, authority->certificate);
    }
    good = good && yk_key_pair_make(&page, authority, YK_CA_PAGE_DAYS, extensions, why) &&
           yk_pem_files_write(&files, &page, YK_PEM_PAGE_KEY, why);
    yk_pem_files_close(&files);
    if (good) {
        unlink(marker);
        yk_print(stdout, "%s: issued for %s, valid for %d days.", config->certificate, names,
                 YK_CA_PAGE_DAYS);
        yk_print(stdout,
                 "This host's clock reads %s. If that is wrong, set it and renew the certificate "
                 "with \"yoke control --renew-certificate\".",
                 YK_X509_DATE(time(NULL)));
    }
    yk_key_pair_free(&page);
    return good;
}

bool yk_certificate_make(struct yk_ca_files *ca, struct yk_refusal *why)
{
    bool keeps = ca->config->follows != NULL && !yk_web_has_names(ca->config);

    return issue(ca, keeps ? yk_ca_use_any : yk_ca_use_exact, why);
}

/* ---- renewing */

/* What the files of the page contain. */
struct survey {
    enum yk_pem_cause cause;
    enum yk_maker maker;
    bool was_interrupted, has_certificate;
    bool is_signed; /* by the authority that a renewal would use */
    bool has_unfit_dates;
};

static struct survey survey_files(const struct yk_ca_files *ca, struct yk_refusal *why)
{
    static struct yk_certificate texts; /* too large for the stack */
    const struct yk_web_config *config = ca->config;
    struct yk_key_pair authority = ca->slots[ca->chosen].pair, page = {NULL, NULL};
    bool is_usable = ca->state == YK_CA_USABLE;
    struct survey survey = {
        .was_interrupted = yk_file_is_there(marker_path((char[YK_PATH_MAX + 16]){0}, config)),
        .cause = yk_key_pair_read(&page, &texts, config->certificate, config->key, why)};

    survey.maker = texts.maker;
    if (page.certificate != NULL) {
        survey.has_certificate = true;
        survey.is_signed = is_usable && X509_verify(page.certificate, authority.key) == 1;
        survey.has_unfit_dates = yk_x509_has_unfit_dates(page.certificate) ||
                                 (is_usable && yk_x509_has_unfit_dates(authority.certificate));
    }
    yk_key_pair_free(&page);
    return survey;
}

bool yk_certificate_is_due(const struct yk_ca_files *ca)
{
    const struct yk_web_config *config = ca->config;
    struct survey survey = config->has_tls ? survey_files(ca, &(struct yk_refusal){0})
                                           : (struct survey){.maker = YK_MAKER_FOREIGN};

    if (survey.maker != YK_MAKER_BUILT_IN) { /* nobody could repair a first box's damaged file */
        return survey.maker == YK_MAKER_UNKNOWN && config->follows != NULL &&
               strcmp(config->certificate, YK_USUAL_CERTIFICATE) == 0;
    }
    /* If the authority's key is lost, tablets can use the certificate until it ends. */
    return survey.was_interrupted || survey.cause != YK_PEM_GOOD || survey.has_unfit_dates ||
           (ca->state >= YK_CA_UNSUITABLE && !survey.is_signed);
}

/* False if a renewal would change the authority, or replace a key that is not the certificate's. */
static bool check_renewal(const struct yk_ca_files *ca, struct yk_refusal *why)
{
    struct survey survey = survey_files(ca, why);

    if (survey.cause != YK_PEM_GOOD && !(survey.was_interrupted && survey.has_certificate)) {
        return add_remedy(ca->config, survey.cause, survey.maker, why);
    }
    return yk_ca_check_readable(ca, why) &&
           (survey.is_signed ||
            yk_refuse(why, YK_EXIT_NO,
                      "%s: not renewed, because its CA (authority.crt and authority.key) is "
                      "missing or unusable; restore both files with root as their owner, "
                      "or " YK_CERTIFICATE_REMEDY
                      " and install the new CA certificate on every tablet",
                      ca->config->certificate));
}

bool yk_certificate_renew(struct yk_ca_files *ca, bool keeps_authority, struct yk_refusal *why)
{
    return (!keeps_authority || check_renewal(ca, why)) && issue(ca, yk_ca_use_any, why);
}

bool yk_certificate_replace_authority(struct yk_ca_files *ca, struct yk_refusal *why)
{
    return survey_files(ca, &(struct yk_refusal){0}).maker == YK_MAKER_BUILT_IN
               ? issue(ca, yk_ca_use_new, why)
               : yk_refuse(why, YK_EXIT_CONFIG,
                           "the web UI does not use the built-in certificate, so nothing was "
                           "changed; " YK_CHANGE_TO_BUILT_IN);
}
