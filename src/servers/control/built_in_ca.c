#include "control/built_in_ca.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include "base/file.h"
#include "base/interface.h"
#include "command/print.h"
#include "control/pem_files.h"
#include "control/web_address.h"

#define AUTHORITY_DAYS 7305

/* An authority is free in a kind of name that its constraints leave out, so without a name they get
 * one that nobody has. */
static void list_constraints(char out[YK_CA_LIST_MAX], const struct yk_web_config *config)
{
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];
    size_t count = yk_web_addresses(config, addresses);
    char text[INET_ADDRSTRLEN];

    strcpy(out, config->names.count > 0 ? "critical" : "critical,permitted;DNS:invalid");
    for (size_t i = 0; i < config->names.count; i++) {
        const char *name = config->names.names[i];
        bool is_address = inet_pton(AF_INET, name, text) == 1;

        yk_append(out, YK_CA_LIST_MAX, ",", "permitted;%s:%s%s", is_address ? "IP" : "DNS", name,
                  is_address ? "/255.255.255.255,permitted;DNS:invalid" : "");
    }
    for (size_t i = 0; i < count; i++) {
        yk_append(out, YK_CA_LIST_MAX, ",", "permitted;IP:%s/255.255.255.255",
                  inet_ntop(AF_INET, addresses[i], text, sizeof text));
    }
}

struct paths {
    char certificate[YK_PATH_MAX + 32], key[YK_PATH_MAX + 32];
};

static struct paths paths_of(const struct yk_web_config *config, enum yk_ca_slot slot)
{
    static const char *const stems[] = {"authority", "authority-address", "authority-name"};
    char folder[YK_PATH_MAX];
    struct paths paths;

    yk_file_directory(config->certificate, folder, sizeof folder);
    snprintf(paths.certificate, sizeof paths.certificate, "%s/%s.crt", folder, stems[slot]);
    snprintf(paths.key, sizeof paths.key, "%s/%s.key", folder, stems[slot]);
    return paths;
}

static void read_authority(struct yk_ca_found *found, struct paths paths)
{
    enum yk_pem_cause cause = YK_PEM_UNUSABLE;
    struct yk_certificate texts;
    struct stat facts;

    if (lstat(paths.key, &facts) != 0) {
        cause = yk_pem_refuse(paths.key, strerror(errno), &found->why);
    } else if (facts.st_uid == geteuid()) {
        cause = yk_key_pair_read(&found->pair, &texts, paths.certificate, paths.key, &found->why);
    }
    if (cause != YK_PEM_GOOD) {
        yk_key_pair_free(&found->pair);
    }
    found->is_unreadable = cause == YK_PEM_DENIED || cause == YK_PEM_UNREADABLE;
}

static bool check_readable(const struct yk_ca_found *found, struct yk_refusal *why)
{
    if (found->is_unreadable) {
        *why = found->why;
        yk_append(why->text, sizeof why->text, "; ",
                  YK_UNREADABLE_REMEDY " (see " YK_CERTIFICATE_MANUAL ")");
    }
    return !found->is_unreadable;
}

static bool has_same_key(const struct yk_key_pair *found, const struct yk_key_pair *pair)
{
    return pair != NULL && found->certificate != NULL && found->key != NULL &&
           EVP_PKEY_eq(found->key, pair->key) == 1 &&
           X509_check_private_key(found->certificate, pair->key) == 1;
}

/* Tablets may trust another authority that is in the slot, so its files are kept. A NULL `pair`
 * empties the slot. */
static bool write_authority(const struct yk_key_pair *pair, const struct yk_web_config *config,
                            enum yk_ca_slot slot, struct yk_refusal *why)
{
    static struct yk_pem_files files; /* too large for the stack */
    struct paths paths = paths_of(config, slot);
    bool good = yk_pem_files_open(&files, paths.certificate, paths.key, why) &&
                (has_same_key(&files.found, pair) || yk_pem_files_keep(&files, why)) &&
                (pair == NULL || yk_pem_files_write(&files, pair, YK_PEM_AUTHORITY_KEY, why));

    if (good && pair == NULL) {
        unlink(files.key.pinned);
        unlink(files.certificate.pinned);
    }
    yk_pem_files_close(&files);
    return good;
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
    char list[YK_CA_LIST_MAX]; /* names and addresses, as OpenSSL reads them */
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
            yk_append(scope.list, YK_CA_LIST_MAX, ",", "IP:%s",
                      inet_ntop(AF_INET, &address, text, sizeof text));
            scope.has_own_address |= !yk_address_is_link_local(address) &&
                                     yk_interface_in(address, 32, (char[IF_NAMESIZE]){0});
        } else if (type == GEN_DNS) {
            yk_append(text, sizeof text, "", "%.*s", ASN1_STRING_length(value),
                      (const char *)ASN1_STRING_get0_data(value));
            if (strcmp(text, "invalid") != 0) {
                yk_append(scope.list, YK_CA_LIST_MAX, ",", "DNS:%s", text);
                scope.has_name = true;
            }
        }
    }
    NAME_CONSTRAINTS_free(constraints);
    return scope;
}

/* Finds the authority that tablets can use now. One without a name, as 0.3.0 made it, is of no use
 * once a first box has another routable address. */
static enum yk_ca_state choose_authority(struct yk_ca_files *files)
{
    static const enum yk_ca_slot order[] = {YK_CA_WITHOUT_NAME, YK_CA_IN_USE, YK_CA_WITH_NAME};
    struct in_addr address;
    bool is_routable =
        yk_web_followed_address(&address, files->config) && !yk_address_is_link_local(address);

    for (size_t i = 0; i < YK_CA_SLOTS; i++) {
        const struct yk_ca_found *found = &files->slots[order[i]];

        files->chosen = order[i];
        if (found->is_unreadable) {
            return YK_CA_UNREADABLE;
        }
        if (found->pair.key != NULL) {
            struct scope scope = scope_of(found->pair.certificate);

            if (scope.has_name || scope.has_own_address ||
                (order[i] == YK_CA_IN_USE && !is_routable)) {
                return YK_CA_USABLE;
            }
        }
    }
    files->chosen = YK_CA_IN_USE;
    return files->slots[YK_CA_IN_USE].pair.key != NULL ? YK_CA_UNSUITABLE : YK_CA_MISSING;
}

bool yk_ca_has_files(const struct yk_web_config *config)
{
    struct paths paths = paths_of(config, YK_CA_IN_USE);

    return yk_file_is_there(paths.certificate) || yk_file_is_there(paths.key);
}

void yk_ca_read(struct yk_ca_files *files, const struct yk_web_config *config)
{
    *files = (struct yk_ca_files){.config = config};
    for (enum yk_ca_slot slot = 0; slot < YK_CA_SLOTS; slot++) {
        read_authority(&files->slots[slot], paths_of(config, slot));
    }
    files->state = choose_authority(files);
}

void yk_ca_free(struct yk_ca_files *files)
{
    for (enum yk_ca_slot slot = 0; slot < YK_CA_SLOTS; slot++) {
        yk_key_pair_free(&files->slots[slot].pair);
    }
}

bool yk_ca_check_readable(const struct yk_ca_files *files, struct yk_refusal *why)
{
    return check_readable(&files->slots[files->chosen], why);
}

void yk_ca_list_names(char out[YK_CA_LIST_MAX], const X509 *authority)
{
    snprintf(out, YK_CA_LIST_MAX, "%s", scope_of(authority).list);
}

static bool set_authority_aside(const struct yk_ca_files *files, struct yk_refusal *why)
{
    const struct yk_key_pair *pair = &files->slots[YK_CA_IN_USE].pair;

    return check_readable(&files->slots[YK_CA_IN_USE], why) &&
           (pair->key == NULL ||
            write_authority(
                pair, files->config,
                scope_of(pair->certificate).has_name ? YK_CA_WITH_NAME : YK_CA_WITHOUT_NAME, why));
}

/* Name and key stay, so tablets that have the earlier copy accept what this one signs. No wrong
 * clock, now or at its creation, can then cost them their authority. */
static bool extend_authority(const struct yk_key_pair *pair, struct yk_refusal *why)
{
    X509 *authority = pair->certificate;
    bool is_early = time(NULL) < yk_x509_time(X509_get0_notBefore(authority));

    return (X509_time_adj_ex(is_early ? X509_getm_notBefore(authority)
                                      : X509_getm_notAfter(authority),
                             is_early ? -1 : AUTHORITY_DAYS, 0, NULL) != NULL &&
            ASN1_INTEGER_set_uint64(X509_get_serialNumber(authority), yk_x509_draw_serial()) &&
            X509_sign(authority, pair->key, EVP_sha256()) > 0) ||
           yk_refuse(why, YK_EXIT_INTERNAL, "OpenSSL failed to extend the CA; try again");
}

/* True when the authority is valid for as long as a new page certificate. */
static bool covers_page(const struct yk_key_pair *authority)
{
    return yk_x509_time(X509_get0_notBefore(authority->certificate)) <= time(NULL) &&
           yk_x509_time(X509_get0_notAfter(authority->certificate)) - time(NULL) >
               (time_t)YK_CA_PAGE_DAYS * YK_DAY_S;
}

/* Only a wrong clock may make it seem unfit. */
static void print_unfit_dates(const X509 *authority)
{
    yk_print(stdout,
             "The previous CA is valid from %s to %s, and this host's clock reads %s. If that date "
             "is wrong, set the clock, copy the former files back with cp, and run this command "
             "again.",
             YK_X509_DATE(yk_x509_time(X509_get0_notBefore(authority))),
             YK_X509_DATE(yk_x509_time(X509_get0_notAfter(authority))), YK_X509_DATE(time(NULL)));
}

static void print_new_authority(const char *path, bool is_replacement)
{
    yk_print(stdout,
             "%s: created a CA certificate, restricted to this server and valid for 20 years.",
             path);
    if (is_replacement) {
        puts("The names or addresses changed, or the previous CA is no longer usable.\nInstall the "
             "new CA certificate on every tablet.");
    }
}

static bool make_authority(struct yk_ca_files *files, struct yk_refusal *why)
{
    const struct yk_web_config *config = files->config;
    struct yk_key_pair *pair = &files->slots[YK_CA_IN_USE].pair;
    char constraints[YK_CA_LIST_MAX];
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
    struct paths paths = paths_of(config, YK_CA_IN_USE);
    bool had_one = yk_file_is_there(paths.certificate);

    files->chosen = YK_CA_IN_USE;
    yk_key_pair_free(pair);
    list_constraints(constraints, config);
    if (!yk_key_pair_make(pair, pair, AUTHORITY_DAYS, extensions, why) ||
        !write_authority(pair, config, YK_CA_IN_USE, why)) {
        return false;
    }
    print_new_authority(paths.certificate, had_one);
    return true;
}

static bool print_kept_authority(const struct yk_web_config *config)
{
    struct paths paths = paths_of(config, YK_CA_IN_USE);

    yk_print(stdout, "%s: CA certificate unchanged; tablets that trust it need no update.",
             paths.certificate);
    return true;
}

bool yk_ca_use_new(struct yk_ca_files *files, struct yk_refusal *why)
{
    return write_authority(NULL, files->config, YK_CA_WITHOUT_NAME, why) &&
           write_authority(NULL, files->config, YK_CA_WITH_NAME, why) && make_authority(files, why);
}

bool yk_ca_use_exact(struct yk_ca_files *files, struct yk_refusal *why)
{
    const struct yk_key_pair *pair = &files->slots[YK_CA_IN_USE].pair;
    char constraints[YK_CA_LIST_MAX];

    files->chosen = YK_CA_IN_USE;
    list_constraints(constraints, files->config);
    if (!yk_ca_check_readable(files, why)) {
        return false;
    }
    if (pair->key == NULL || !has_constraints(pair->certificate, constraints)) {
        return yk_ca_use_new(files, why);
    }
    if (covers_page(pair)) {
        return print_kept_authority(files->config);
    }
    print_unfit_dates(pair->certificate);
    return yk_ca_use_new(files, why);
}

bool yk_ca_use_any(struct yk_ca_files *files, struct yk_refusal *why)
{
    const struct yk_web_config *config = files->config;
    const struct yk_key_pair *pair = &files->slots[files->chosen].pair;
    bool stays = files->state == YK_CA_USABLE && files->chosen == YK_CA_IN_USE;

    if (!yk_ca_check_readable(files, why) || !(stays || set_authority_aside(files, why))) {
        return false;
    }
    if (files->state != YK_CA_USABLE) {
        return make_authority(files, why);
    }
    if (yk_x509_has_unfit_dates(pair->certificate)) {
        return extend_authority(pair, why) && write_authority(pair, config, files->chosen, why) &&
               write_authority(pair, config, YK_CA_IN_USE, why);
    }
    return stays ? print_kept_authority(config) : write_authority(pair, config, YK_CA_IN_USE, why);
}
