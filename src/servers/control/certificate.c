#include "control/certificate.h"

#include <arpa/inet.h>
#include <grp.h>
#include <net/if.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/interface.h"
#include "command/place.h"
#include "command/print.h"
#include "control/web_address.h"

#define DAY_S 86400
#define AUTHORITY_DAYS 3653
#define PAGE_DAYS 800
#define RENEWAL_DAYS 60
#define WARNING_DAYS 30
#define AUTHORITY_NAME "/CN=yoke control authority "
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

X509 *yk_certificate_parse(const char *pem)
{
    BIO *in = BIO_new_mem_buf(pem, -1);
    X509 *leaf = PEM_read_bio_X509(in, NULL, NULL, (char[]){0});

    BIO_free(in);
    return leaf;
}

static bool is_built_in(const X509 *leaf)
{
    char issuer[sizeof AUTHORITY_NAME + 64] = "";

    X509_NAME_oneline(X509_get_issuer_name(leaf), issuer, sizeof issuer);
    return strncmp(issuer, AUTHORITY_NAME, strlen(AUTHORITY_NAME)) == 0;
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
    texts->is_built_in = is_built_in(pair->certificate);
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

/* An authority is free in a kind of name that its constraints leave out, so without a name they get
 * one that nobody has. */
static void list_constraints(char out[LIST_MAX], const struct yk_web_config *config)
{
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];
    size_t count = yk_web_addresses(config, addresses);
    char text[INET_ADDRSTRLEN];

    strcpy(out, config->names.count > 0 ? "critical" : "critical,permitted;DNS:invalid");
    for (size_t i = 0; i < config->names.count; i++) {
        const char *name = config->names.names[i];
        bool is_address = inet_pton(AF_INET, name, text) == 1;

        yk_append(out, LIST_MAX, ",", "permitted;%s:%s%s", is_address ? "IP" : "DNS", name,
                  is_address ? "/255.255.255.255,permitted;DNS:invalid" : "");
    }
    for (size_t i = 0; i < count; i++) {
        yk_append(out, LIST_MAX, ",", "permitted;IP:%s/255.255.255.255",
                  inet_ntop(AF_INET, addresses[i], text, sizeof text));
    }
}

static uint64_t draw_serial(void)
{
    return (uint64_t)arc4random() << 31 | arc4random();
}

/* `extensions` has names and values in turn, up to a NULL. An authority is its own `issuer`. It
 * begins a day early, for the clocks of tablets. */
static bool make_pair(struct pair *pair, const struct pair *issuer, int days,
                      const char *const *extensions, struct yk_refusal *why)
{
    X509 *made = pair->certificate = X509_new();
    uint64_t serial = draw_serial();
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
    const bool is_shared = out != NULL && group != NULL && fchown(fd, 0, group->gr_gid) == 0;

    /* EINVAL: the group has no mapping in this user namespace. */
    good = out != NULL && (group == NULL || is_shared || errno == EINVAL) &&
           fchmod(fd, mode == 0640 && !is_shared ? 0600 : mode) == 0 &&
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

/* ---- authorities */

/* A first box sets one aside when its address changes, because that address may return. */
enum slot { IN_USE, WITHOUT_NAME, WITH_NAME, SLOT_END };

struct paths {
    char certificate[YK_PATH_MAX + 32], key[YK_PATH_MAX + 32];
};

static struct paths paths_of(const struct yk_web_config *config, enum slot slot)
{
    static const char *const stems[] = {"authority", "authority-address", "authority-name"};
    char folder[YK_PATH_MAX];
    struct paths paths;

    yk_file_directory(config->certificate, folder, sizeof folder);
    snprintf(paths.certificate, sizeof paths.certificate, "%s/%s.crt", folder, stems[slot]);
    snprintf(paths.key, sizeof paths.key, "%s/%s.key", folder, stems[slot]);
    return paths;
}

/* True when the slot has an authority that is ours. The caller frees `pair` in both cases. */
static bool read_authority(struct pair *pair, const struct yk_web_config *config, enum slot slot)
{
    struct paths paths = paths_of(config, slot);
    struct yk_certificate texts;
    struct stat facts;

    free_pair(pair);
    return lstat(paths.key, &facts) == 0 && facts.st_uid == geteuid() &&
           read_pair(pair, &texts, paths.certificate, paths.key, &(struct yk_refusal){0});
}

static bool write_authority(const struct pair *pair, const struct yk_web_config *config,
                            enum slot slot, struct yk_refusal *why)
{
    struct paths paths = paths_of(config, slot);

    return write_pem(paths.key, 0600, pair, why) && write_pem(paths.certificate, 0644, pair, why);
}

static bool has_constraints(const X509 *authority, const char *constraints)
{
    X509_EXTENSION *wanted = X509V3_EXT_conf(NULL, NULL, "nameConstraints", constraints);
    X509_EXTENSION *found =
        X509_get_ext(authority, X509_get_ext_by_NID(authority, NID_name_constraints, -1));
    bool good =
        wanted != NULL && found != NULL &&
        ASN1_STRING_cmp(X509_EXTENSION_get_data(wanted), X509_EXTENSION_get_data(found)) == 0;

    X509_EXTENSION_free(wanted);
    return good;
}

/* What an authority may sign for. */
struct scope {
    char list[LIST_MAX]; /* names and addresses, as OpenSSL reads them */
    bool has_name;
    bool has_own_address; /* one that this host has now, and that is not link-local */
};

static struct scope scope_of(const X509 *authority)
{
    NAME_CONSTRAINTS *constraints = X509_get_ext_d2i(authority, NID_name_constraints, NULL, NULL);
    STACK_OF(GENERAL_SUBTREE) *permitted =
        constraints != NULL ? constraints->permittedSubtrees : NULL;
    struct scope scope = {.list = ""};

    for (int i = 0; i < sk_GENERAL_SUBTREE_num(permitted); i++) {
        int type = 0;
        const ASN1_STRING *value =
            GENERAL_NAME_get0_value(sk_GENERAL_SUBTREE_value(permitted, i)->base, &type);
        char text[YK_HOSTNAME_MAX + 1] = "";
        struct in_addr address;

        if (type == GEN_IPADD && ASN1_STRING_length(value) == 2 * sizeof address) {
            memcpy(&address, ASN1_STRING_get0_data(value), sizeof address); /* a mask follows */
            yk_append(scope.list, LIST_MAX, ",", "IP:%s",
                      inet_ntop(AF_INET, &address, text, sizeof text));
            scope.has_own_address |= !yk_address_is_link_local(address) &&
                                     yk_interface_in(address, 32, (char[IF_NAMESIZE]){0});
        } else if (type == GEN_DNS) {
            yk_append(text, sizeof text, "", "%.*s", ASN1_STRING_length(value),
                      (const char *)ASN1_STRING_get0_data(value));
            if (strcmp(text, "invalid") != 0) {
                yk_append(scope.list, LIST_MAX, ",", "DNS:%s", text);
                scope.has_name = true;
            }
        }
    }
    NAME_CONSTRAINTS_free(constraints);
    return scope;
}

/* Reads the authority that tablets can use now, and returns its slot; SLOT_END: there is none. One
 * without a name, as 0.3.0 made it, is of no use once a first box has another routable address. */
static enum slot find_authority(struct pair *pair, const struct yk_web_config *config)
{
    struct in_addr address;
    bool is_routable =
        yk_web_followed_address(&address, config) && !yk_address_is_link_local(address);

    for (size_t i = 0; i < SLOT_END; i++) {
        enum slot slot = (const enum slot[]){WITHOUT_NAME, IN_USE, WITH_NAME}[i];

        if (read_authority(pair, config, slot)) {
            struct scope scope = scope_of(pair->certificate);

            if (scope.has_name || scope.has_own_address || (slot == IN_USE && !is_routable)) {
                return slot;
            }
        }
    }
    return SLOT_END;
}

static bool set_authority_aside(const struct yk_web_config *config, struct yk_refusal *why)
{
    struct pair pair = {NULL, NULL};
    bool good =
        !read_authority(&pair, config, IN_USE) ||
        write_authority(&pair, config,
                        scope_of(pair.certificate).has_name ? WITH_NAME : WITHOUT_NAME, why);

    free_pair(&pair);
    return good;
}

static void drop_spare_authorities(const struct yk_web_config *config)
{
    for (enum slot slot = WITHOUT_NAME; slot < SLOT_END; slot++) {
        struct paths paths = paths_of(config, slot);

        unlink(paths.key);
        unlink(paths.certificate);
    }
}

static bool has_unfit_dates(const X509 *certificate)
{
    return time(NULL) < time_of(X509_get0_notBefore(certificate)) ||
           time_of(X509_get0_notAfter(certificate)) - time(NULL) < (time_t)RENEWAL_DAYS * DAY_S;
}

/* Name and key stay, so tablets that have the earlier copy accept what this one signs. No wrong
 * clock, now or at its creation, can then cost them their authority. */
static bool extend_authority(const struct pair *pair, struct yk_refusal *why)
{
    X509 *authority = pair->certificate;
    bool is_early = time(NULL) < time_of(X509_get0_notBefore(authority));

    return (X509_time_adj_ex(is_early ? X509_getm_notBefore(authority)
                                      : X509_getm_notAfter(authority),
                             is_early ? -1 : AUTHORITY_DAYS, 0, NULL) != NULL &&
            ASN1_INTEGER_set_uint64(X509_get_serialNumber(authority), draw_serial()) &&
            X509_sign(authority, pair->key, EVP_sha256()) > 0) ||
           yk_refuse(why, YK_EXIT_INTERNAL, "OpenSSL failed to extend the CA; try again");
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

static bool make_authority(struct pair *pair, const struct yk_web_config *config,
                           struct yk_refusal *why)
{
    char constraints[LIST_MAX];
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
    struct paths paths = paths_of(config, IN_USE);
    bool had_one = yk_file_is_there(paths.certificate);

    free_pair(pair);
    list_constraints(constraints, config);
    if (!make_pair(pair, pair, AUTHORITY_DAYS, extensions, why) ||
        !write_authority(pair, config, IN_USE, why)) {
        return false;
    }
    print_new_authority(paths.certificate, had_one);
    return true;
}

static bool print_kept_authority(const struct yk_web_config *config)
{
    struct paths paths = paths_of(config, IN_USE);

    yk_print(stdout, "%s: CA certificate unchanged; tablets that trust it need no update.",
             paths.certificate);
    return true;
}

static bool get_new_authority(struct pair *pair, const struct yk_web_config *config,
                              struct yk_refusal *why)
{
    drop_spare_authorities(config);
    return make_authority(pair, config, why);
}

/* For exactly the configured names and addresses. */
static bool get_exact_authority(struct pair *pair, const struct yk_web_config *config,
                                struct yk_refusal *why)
{
    struct paths paths = paths_of(config, IN_USE);
    char constraints[LIST_MAX];

    list_constraints(constraints, config);
    if (!read_authority(pair, config, IN_USE) || !has_constraints(pair->certificate, constraints)) {
        return get_new_authority(pair, config, why);
    }
    return covers_page(pair) ? print_kept_authority(config)
                             : retire_authority(pair, paths.certificate, paths.key, why) &&
                                   get_new_authority(pair, config, why);
}

static bool get_usable_authority(struct pair *pair, const struct yk_web_config *config,
                                 struct yk_refusal *why)
{
    enum slot slot = find_authority(pair, config);

    if (slot != IN_USE && !set_authority_aside(config, why)) {
        return false;
    }
    if (slot == SLOT_END) {
        return make_authority(pair, config, why);
    }
    if (has_unfit_dates(pair->certificate)) {
        return extend_authority(pair, why) && write_authority(pair, config, slot, why) &&
               write_authority(pair, config, IN_USE, why);
    }
    return slot == IN_USE ? print_kept_authority(config)
                          : write_authority(pair, config, IN_USE, why);
}

/* ---- the page's certificate */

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

/* It names all that its authority permits, so it is valid again when a lost address returns. */
static bool issue(const struct yk_web_config *config,
                  bool (*get_authority)(struct pair *, const struct yk_web_config *,
                                        struct yk_refusal *),
                  struct yk_refusal *why)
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
    good = get_authority(&authority, config, why);
    if (good) {
        strcpy(names, scope_of(authority.certificate).list);
    }
    good = good && make_pair(&page, &authority, PAGE_DAYS, extensions, why) &&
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

bool yk_certificate_make(const struct yk_web_config *config, struct yk_refusal *why)
{
    bool keeps = config->follows != NULL && !yk_web_has_names(config);

    return issue(config, keeps ? get_usable_authority : get_exact_authority, why);
}

/* ---- renewing */

enum maker { UNREADABLE, BUILT_IN, FOREIGN };

static enum maker find_maker(const struct yk_web_config *config)
{
    char pem[YK_PEM_MAX];
    X509 *leaf = read_pem(pem, config->certificate, &(struct yk_refusal){0})
                     ? yk_certificate_parse(pem)
                     : NULL;
    enum maker maker = leaf == NULL ? UNREADABLE : is_built_in(leaf) ? BUILT_IN : FOREIGN;

    X509_free(leaf);
    return maker;
}

/* What the files of the page and of its authority contain. */
struct survey {
    bool was_interrupted;
    bool has_certificate, has_key; /* of the page; the key is that certificate's */
    bool has_authority;            /* in use, even if it no longer suits this host */
    bool is_signed;                /* by the authority that a renewal would use */
    bool has_unfit_dates;
};

/* Fills `why` unless `has_key`. */
static struct survey survey_files(const struct yk_web_config *config, struct yk_refusal *why)
{
    static struct yk_certificate texts; /* too large for the stack */
    struct pair authority = {NULL, NULL}, page = {NULL, NULL};
    bool is_usable = find_authority(&authority, config) != SLOT_END;
    struct survey survey = {
        .was_interrupted = yk_file_is_there(marker_path((char[YK_PATH_MAX + 16]){0}, config)),
        .has_key = read_pair(&page, &texts, config->certificate, config->key, why),
        .has_authority = is_usable || read_authority(&authority, config, IN_USE)};

    if (page.certificate != NULL) {
        survey.has_certificate = true;
        survey.is_signed = is_usable && X509_verify(page.certificate, authority.key) == 1;
        survey.has_unfit_dates = has_unfit_dates(page.certificate) ||
                                 (is_usable && has_unfit_dates(authority.certificate));
    }
    free_pair(&authority);
    free_pair(&page);
    return survey;
}

bool yk_certificate_is_due(const struct yk_web_config *config)
{
    enum maker maker = config->has_tls ? find_maker(config) : FOREIGN;

    if (maker != BUILT_IN) { /* nobody could repair a first box's damaged file */
        return maker == UNREADABLE && config->follows != NULL &&
               strcmp(config->certificate, YK_USUAL_CERTIFICATE) == 0;
    }

    struct survey survey = survey_files(config, &(struct yk_refusal){0});

    /* If the authority's key is lost, tablets can use the certificate until it ends. */
    return survey.was_interrupted || !survey.has_key || survey.has_unfit_dates ||
           (survey.has_authority && !survey.is_signed);
}

bool yk_certificate_check_renewal(const struct yk_web_config *config, struct yk_refusal *why)
{
    struct survey survey = survey_files(config, why);

    if (!survey.has_key && !(survey.was_interrupted && survey.has_certificate)) {
        return false;
    }
    return survey.is_signed ||
           yk_refuse(why, YK_EXIT_NO,
                     "%s: not renewed, because its CA (authority.crt and authority.key) is "
                     "missing or unusable; restore both files with root as their owner, "
                     "or " RENEW " and install the new CA certificate on every tablet",
                     config->certificate);
}

bool yk_certificate_renew(const struct yk_web_config *config, struct yk_refusal *why)
{
    const char *const paths[] = {config->key, config->certificate};
    char kept[YK_PATH_MAX + 16];

    /* They may be an administrator's, in a format that the server cannot read. */
    for (size_t i = 0; i < 2 && find_maker(config) == UNREADABLE; i++) {
        snprintf(kept, sizeof kept, "%s.damaged", paths[i]);
        (void)rename(paths[i], kept); /* it may be missing */
    }
    return issue(config, get_usable_authority, why);
}

bool yk_certificate_replace_authority(const struct yk_web_config *config, struct yk_refusal *why)
{
    return find_maker(config) == BUILT_IN
               ? issue(config, get_new_authority, why)
               : yk_refuse(why, YK_EXIT_CONFIG,
                           "the web UI does not use the built-in certificate, so nothing was "
                           "changed; to replace %s with one, " RENEW,
                           config->certificate);
}
