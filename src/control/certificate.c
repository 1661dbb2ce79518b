#include "control/certificate.h"

#include <arpa/inet.h>
#include <grp.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/clock.h"
#include "base/file.h"
#include "command/place.h"
#include "command/print.h"

#define DAY_S 86400
#define AUTHORITY_DAYS 3653
#define PAGE_DAYS 800
#define WARNING_DAYS 30
#define LIST_MAX 8192 /* all names and addresses, as OpenSSL reads them */
#define RENEW "run \"yoke control --make-certificate\" as root"

struct pair {
    X509 *certificate;
    EVP_PKEY *key;
};

static void free_pair(struct pair *pair)
{
    X509_free(pair->certificate);
    EVP_PKEY_free(pair->key);
    *pair = (struct pair){NULL, NULL};
}

size_t yk_web_addresses(const struct yk_web_config *config, uint8_t out[YK_WEB_ADDRESSES_MAX][4])
{
    bool is_any = memcmp(config->listen.ip, (uint8_t[4]){0}, 4) == 0;
    struct ifaddrs *all;
    size_t count = 0;

    if (is_any && getifaddrs(&all) == 0) {
        for (struct ifaddrs *at = all; at != NULL && count + 1 < YK_WEB_ADDRESSES_MAX;
             at = at->ifa_next) {
            if (at->ifa_addr != NULL && at->ifa_addr->sa_family == AF_INET &&
                (at->ifa_flags & IFF_LOOPBACK) == 0) {
                memcpy(out[count++], &((struct sockaddr_in *)at->ifa_addr)->sin_addr, 4);
            }
        }
        freeifaddrs(all);
    }
    memcpy(out[count], is_any ? (const uint8_t[]){127, 0, 0, 1} : config->listen.ip, 4);
    return count + 1;
}

const char *yk_web_host(char out[YK_HOST_MAX + 1], const struct yk_web_config *config)
{
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];

    if (config->names.count > 0) {
        snprintf(out, YK_HOST_MAX + 1, "%s", config->names.names[0]);
        return out;
    }
    yk_web_addresses(config, addresses);
    return inet_ntop(AF_INET, addresses[0], out, YK_HOST_MAX + 1);
}

/* ---- reading */

static bool read_pem(char out[YK_PEM_MAX], const char *path, struct yk_refusal *why)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    if (!yk_file_read(path, true, (uint8_t *)out, YK_PEM_MAX - 1, &size, &facts, cause)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %s; " RENEW ", or install your own in " YK_CERTIFICATE_FOLDER
                         ", readable by the group " YK_CONTROL_GROUP,
                         path, cause);
    }
    out[size] = 0;
    return true;
}

static time_t time_of(const ASN1_TIME *time)
{
    struct tm parts = {0};

    ASN1_TIME_to_tm(time, &parts);
    return timegm(&parts);
}

/* The caller frees `pair` in both cases. */
static bool read_pair(struct pair *pair, struct yk_certificate *texts, const char *path,
                      const char *key_path, struct yk_refusal *why)
{
    STACK_OF(X509_INFO) * rest;
    BIO *chain, *key;
    bool is_whole;

    if (!read_pem(texts->chain, path, why) || !read_pem(texts->key, key_path, why)) {
        return false;
    }
    chain = BIO_new_mem_buf(texts->chain, -1);
    key = BIO_new_mem_buf(texts->key, -1);
    pair->certificate = PEM_read_bio_X509(chain, NULL, NULL, (char[]){0});
    pair->key = PEM_read_bio_PrivateKey(key, NULL, NULL, (char[]){0});
    rest = PEM_X509_INFO_read_bio(chain, NULL, NULL, (char[]){0});
    is_whole = rest != NULL;
    sk_X509_INFO_pop_free(rest, X509_INFO_free);
    BIO_free(chain);
    BIO_free(key);
    if (!is_whole || pair->certificate == NULL || pair->key == NULL ||
        X509_check_private_key(pair->certificate, pair->key) != 1) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "%s, %s: expected a PEM certificate and its unencrypted private key; " RENEW, path,
            key_path);
    }
    texts->begins = time_of(X509_get0_notBefore(pair->certificate));
    texts->ends = time_of(X509_get0_notAfter(pair->certificate));
    return true;
}

bool yk_certificate_load(struct yk_certificate *certificate, const struct yk_web_config *config,
                         struct yk_refusal *why)
{
    struct pair pair = {NULL, NULL};
    bool good = read_pair(&pair, certificate, config->certificate, config->key, why);

    free_pair(&pair);
    return good;
}

#define DATE_OF(time) write_date((char[32]){0}, time)
static const char *write_date(char out[32], time_t time)
{
    strftime(out, 32, "%F", gmtime_r(&time, &(struct tm){0}));
    return out;
}

bool yk_certificate_is_renewed(const struct yk_certificate *served,
                               const struct yk_web_config *config, struct yk_refusal *why)
{
    time_t now = (time_t)(yk_wall_now() / (int64_t)YK_SECOND);
    bool is_early = now < served->begins;
    struct yk_certificate found;

    if (!read_pem(found.chain, config->certificate, why) ||
        strcmp(found.chain, served->chain) != 0) {
        return yk_certificate_load(&found, config, why);
    }
    return (is_early || served->ends - now < WARNING_DAYS * DAY_S) &&
           yk_refuse(why, YK_EXIT_CONFIG,
                     "the TLS certificate %s on %s, and this host's clock reads %s; if that date "
                     "is wrong, set the clock; otherwise " RENEW,
                     is_early             ? "only becomes valid"
                     : served->ends < now ? "expired"
                                          : "expires",
                     DATE_OF(is_early ? served->begins : served->ends), DATE_OF(now));
}

bool yk_certificate_check_host(const struct yk_certificate *certificate,
                               const struct yk_web_config *config, struct yk_refusal *why)
{
    BIO *chain = BIO_new_mem_buf(certificate->chain, -1);
    X509 *leaf = PEM_read_bio_X509(chain, NULL, NULL, (char[]){0});
    char host[YK_HOST_MAX + 1];
    bool good = X509_check_ip_asc(leaf, yk_web_host(host, config), 0) == 1 ||
                X509_check_host(leaf, host, 0, 0, NULL) == 1;

    X509_free(leaf);
    BIO_free(chain);
    return good || yk_refuse(why, YK_EXIT_CONFIG,
                             "%s: not issued for %s, so browsers reject it; replace it, or " RENEW,
                             config->certificate, host);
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
    char folder[YK_PATH_MAX], path[YK_PATH_MAX + 16], key_path[YK_PATH_MAX + 16];

    if (yk_file_is_there(marker_path(path, config))) {
        return yk_certificate_load(&found, config, &(struct yk_refusal){0});
    }
    yk_file_directory(config->certificate, folder, sizeof folder);
    snprintf(path, sizeof path, "%s/authority.crt", folder);
    snprintf(key_path, sizeof key_path, "%s/authority.key", folder);
    return yk_file_is_there(config->certificate) || yk_file_is_there(config->key) ||
           yk_file_is_there(path) || yk_file_is_there(key_path);
}

/* Writes names and addresses. An authority is free in a kind of name that its constraints leave
 * out, so without a name they get one that nobody has. */
static void list_names(char out[LIST_MAX], const struct yk_web_config *config, bool as_constraints)
{
    const char *prefix = as_constraints ? "permitted;" : "";
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];
    size_t count = yk_web_addresses(config, addresses);
    char text[INET_ADDRSTRLEN];

    strcpy(out, !as_constraints           ? ""
                : config->names.count > 0 ? "critical"
                                          : "critical,permitted;DNS:invalid");
    for (size_t i = 0; i < config->names.count; i++) {
        const char *name = config->names.names[i];
        bool is_address = inet_pton(AF_INET, name, text) == 1;

        yk_append(out, LIST_MAX, ",", "%s%s:%s%s", prefix, is_address ? "IP" : "DNS", name,
                  is_address && as_constraints ? "/255.255.255.255,permitted;DNS:invalid" : "");
    }
    for (size_t i = 0; i < count; i++) {
        yk_append(out, LIST_MAX, ",", "%sIP:%s%s", prefix,
                  inet_ntop(AF_INET, addresses[i], text, sizeof text),
                  as_constraints ? "/255.255.255.255" : "");
    }
}

/* `extensions` has names and values in turn, up to a NULL. An authority is its own `issuer`. It
 * begins a day early, for the clocks of tablets. */
static bool make_pair(struct pair *pair, const struct pair *issuer, int days,
                      const char *const *extensions, struct yk_refusal *why)
{
    X509 *made = pair->certificate = X509_new();
    uint64_t serial = (uint64_t)arc4random() << 31 | arc4random();
    X509V3_CTX context;
    char name[64];
    bool good;

    snprintf(name, sizeof name, "yoke control %s %08x", pair == issuer ? "authority" : "page",
             (uint32_t)serial);
    pair->key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    good = made != NULL && pair->key != NULL && X509_set_version(made, X509_VERSION_3) &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), serial) &&
           X509_time_adj_ex(X509_getm_notBefore(made), -1, 0, NULL) != NULL &&
           X509_time_adj_ex(X509_getm_notAfter(made), days - 1, 0, NULL) != NULL &&
           X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_ASC,
                                      (const uint8_t *)name, -1, -1, 0) &&
           X509_set_issuer_name(made, X509_get_subject_name(issuer->certificate)) &&
           X509_set_pubkey(made, pair->key);
    X509V3_set_ctx(&context, issuer->certificate, made, NULL, NULL, 0);
    for (; good && *extensions != NULL; extensions += 2) {
        X509_EXTENSION *extension = X509V3_EXT_conf(NULL, &context, extensions[0], extensions[1]);

        good = extension != NULL && X509_add_ext(made, extension, -1);
        X509_EXTENSION_free(extension);
    }
    return (good && X509_sign(made, issuer->key, EVP_sha256()) > 0) ||
           yk_refuse(why, YK_EXIT_INTERNAL,
                     "OpenSSL failed to create the certificate; check http.names");
}

/* Writes the certificate if everybody may read the file, else the key. The file stays ours, whoever
 * owns the folder; its group is control's. */
static bool write_pem(const char *path, mode_t mode, const struct pair *pair,
                      struct yk_refusal *why)
{
    const struct group *group = mode == 0640 && geteuid() == 0 ? getgrnam(YK_CONTROL_GROUP) : NULL;
    char temporary[2 * YK_PATH_MAX];
    FILE *out;
    bool good;
    int fd;

    snprintf(temporary, sizeof temporary, "%s.XXXXXX", path);
    fd = mkstemp(temporary);
    out = fd >= 0 ? fdopen(fd, "w") : NULL;
    good = out != NULL && (group == NULL || fchown(fd, 0, group->gr_gid) == 0) &&
           fchmod(fd, mode == 0640 && group == NULL ? 0600 : mode) == 0 &&
           (mode == 0644 ? PEM_write_X509(out, pair->certificate)
                         : PEM_write_PrivateKey(out, pair->key, NULL, NULL, 0, NULL, NULL)) &&
           fflush(out) == 0 && fsync(fd) == 0 && rename(temporary, path) == 0;
    if (!good) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE, "%s: cannot write certificate file: %s; %s", path,
                  strerror(errno), yk_file_remedy(errno, "create the directory first"));
        unlink(temporary);
    }
    if (out != NULL) {
        fclose(out);
    }
    return good;
}

/* True when the authority in these files is ours and has these constraints. */
static bool read_authority(struct pair *pair, const char *path, const char *key_path,
                           const char *constraints)
{
    X509_EXTENSION *wanted = X509V3_EXT_conf(NULL, NULL, "nameConstraints", constraints), *found;
    struct yk_certificate texts;
    struct yk_refusal why;
    struct stat facts;
    bool good =
        wanted != NULL && lstat(key_path, &facts) == 0 && facts.st_uid == geteuid() &&
        read_pair(pair, &texts, path, key_path, &why) &&
        (found = X509_get_ext(pair->certificate,
                              X509_get_ext_by_NID(pair->certificate, NID_name_constraints, -1))) &&
        ASN1_STRING_cmp(X509_EXTENSION_get_data(wanted), X509_EXTENSION_get_data(found)) == 0;

    X509_EXTENSION_free(wanted);
    if (!good) {
        free_pair(pair);
    }
    return good;
}

/* True when the authority is valid for as long as a new page certificate. */
static bool covers_page(const struct pair *authority)
{
    return time_of(X509_get0_notBefore(authority->certificate)) <= time(NULL) &&
           time_of(X509_get0_notAfter(authority->certificate)) - time(NULL) >
               (time_t)PAGE_DAYS * DAY_S;
}

/* Tablets trust this authority, and only a wrong clock may make it seem unfit. So it is kept, named
 * by its first day. Frees `pair`. */
static bool retire_authority(struct pair *pair, const char *path, const char *key_path,
                             struct yk_refusal *why)
{
    const char *first_day = DATE_OF(time_of(X509_get0_notBefore(pair->certificate)));
    char kept[YK_PATH_MAX + 64], kept_key[YK_PATH_MAX + 64];
    bool good;

    snprintf(kept, sizeof kept, "%s.%s", path, first_day);
    snprintf(kept_key, sizeof kept_key, "%s.%s", key_path, first_day);
    good = write_pem(kept_key, 0600, pair, why) && write_pem(kept, 0644, pair, why);
    if (good) {
        yk_print(stdout,
                 "The previous CA is valid from %s to %s, and this host's clock reads %s. If that "
                 "date is wrong, set the clock, move %s and %s back, and run this command again.",
                 first_day, DATE_OF(time_of(X509_get0_notAfter(pair->certificate))),
                 DATE_OF(time(NULL)), kept, kept_key);
    }
    free_pair(pair);
    return good;
}

static void print_new_authority(const char *path, bool is_replacement)
{
    yk_print(stdout,
             "%s: created a CA certificate, restricted to this server and valid for 10 years.",
             path);
    if (is_replacement) {
        puts("The names or addresses changed, or the previous CA is no longer usable.\nInstall the "
             "new CA certificate on every tablet.");
    }
}

static bool get_authority(struct pair *pair, const struct yk_web_config *config, const char *folder,
                          struct yk_refusal *why)
{
    char path[YK_PATH_MAX + 16], key_path[YK_PATH_MAX + 16], constraints[LIST_MAX];
    const char *const extensions[] = {"basicConstraints",
                                      "critical,CA:TRUE,pathlen:0",
                                      "keyUsage",
                                      "critical,keyCertSign",
                                      "extendedKeyUsage",
                                      "serverAuth",
                                      "subjectKeyIdentifier",
                                      "hash",
                                      "nameConstraints",
                                      constraints,
                                      NULL};
    bool had_one;

    snprintf(path, sizeof path, "%s/authority.crt", folder);
    snprintf(key_path, sizeof key_path, "%s/authority.key", folder);
    list_names(constraints, config, true);
    if (read_authority(pair, path, key_path, constraints) && covers_page(pair)) {
        yk_print(stdout, "%s: CA certificate unchanged; tablets that trust it need no update.",
                 path);
        return true;
    }
    had_one = yk_file_is_there(path);
    if ((pair->certificate != NULL && !retire_authority(pair, path, key_path, why)) ||
        !make_pair(pair, pair, AUTHORITY_DAYS, extensions, why) ||
        !write_pem(key_path, 0600, pair, why) || !write_pem(path, 0644, pair, why)) {
        return false;
    }
    print_new_authority(path, had_one);
    return true;
}

bool yk_certificate_check_clock(int64_t built_s, int64_t ahead_ms, struct yk_refusal *why)
{
    time_t now = time(NULL);

    if (now + DAY_S < built_s) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "this host's clock reads %s, which is before this program was built; set "
                         "the clock (\"timedatectl\"), then create the certificate",
                         DATE_OF(now));
    }
    return llabs(ahead_ms) / 1000 < DAY_S ||
           yk_refuse(why, YK_EXIT_NOT_YET,
                     "this host's clock reads %s, but the nodes' clocks read %s; correct the wrong "
                     "clock (\"timedatectl\"), then create the certificate",
                     DATE_OF(now), DATE_OF(now - (time_t)(ahead_ms / 1000)));
}

bool yk_certificate_make(const struct yk_web_config *config, struct yk_refusal *why)
{
    struct pair authority = {NULL, NULL}, page = {NULL, NULL};
    char folder[YK_PATH_MAX], marker[YK_PATH_MAX + 16], names[LIST_MAX];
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
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "http.listen: a loopback address needs no certificate; first set it to a "
                         "network address of this host, such as \"10.0.9.5:9755\", or run \"yoke "
                         "control --start\"");
    }
    yk_file_directory(config->certificate, folder, sizeof folder);
    umask(0022);
    mkdir(folder, 0755);
    yk_atomic_write(marker_path(marker, config), "", 0, YK_ATOMIC_CREATE_PUBLIC,
                    &(const char *){0});
    list_names(names, config, false);
    good = get_authority(&authority, config, folder, why) &&
           make_pair(&page, &authority, PAGE_DAYS, extensions, why) &&
           write_pem(config->key, 0640, &page, why) &&
           write_pem(config->certificate, 0644, &page, why);
    if (good) {
        unlink(marker);
        yk_print(stdout, "%s: issued for %s, valid for %d days.", config->certificate, names,
                 PAGE_DAYS);
        yk_print(stdout,
                 "This host's clock reads %s. If that is wrong, set it and renew the certificate "
                 "with \"yoke control --make-certificate\".",
                 DATE_OF(time(NULL)));
    }
    free_pair(&authority);
    free_pair(&page);
    return good;
}
