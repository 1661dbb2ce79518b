#include "display/pjlink_auth.h"

#include <ctype.h>
#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/md5.h>
#include <string.h>

#include "base/file.h"
#include "base/owner.h"
#include "core/wire/hash.h"

/* The group may read it: where root owns /etc/yoke, the file belongs to root:yoke. */
#define UNSAFE_BITS 027
#define FILE_MAX 256
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

const char *yk_pjlink_password_parse(char password[YK_PJLINK_PASSWORD_MAX + 1],
                                     struct yk_slice content)
{
    size_t skipped = content.size >= 3 && memcmp(content.data, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
    const uint8_t *text = content.data + skipped;
    size_t size = content.size - skipped;

    while (size > 0 && isspace(text[size - 1])) {
        size--;
    }
    while (size > 0 && isspace(text[0])) {
        text++;
        size--;
    }
    if (size == 0) {
        return "is empty";
    }
    for (size_t i = 0; i < size; i++) {
        if (text[i] < ' ' || text[i] > '~') {
            return "has several lines, or characters other than printable ASCII";
        }
    }
    if (size > YK_PJLINK_PASSWORD_MAX) {
        return "is longer than PJLink's 32 characters";
    }
    memcpy(password, text, size);
    password[size] = 0;
    return NULL;
}

static bool read_password(char password[YK_PJLINK_PASSWORD_MAX + 1], const char *path,
                          uint8_t content[FILE_MAX], struct yk_display_result *result)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    const char *problem;
    size_t size;

    if (!yk_file_read(path, true, content, FILE_MAX, &size, &facts, cause)) {
        return yk_display_fail(result, YK_FAULT_DISPLAY_PASSWORD, "password_file %.200s: %s; %s",
                               path, cause,
                               yk_file_remedy(errno, "store the PJLink password there"));
    }
    if (!yk_file_is_safe(path, &facts, UNSAFE_BITS, cause)) {
        return yk_display_fail(result, YK_FAULT_DISPLAY_PASSWORD, "password_file %.200s: %s", path,
                               cause);
    }
    problem = yk_pjlink_password_parse(password, (struct yk_slice){content, size});
    return problem == NULL ||
           yk_display_fail(result, YK_FAULT_DISPLAY_PASSWORD,
                           "password_file %.200s: %s; store only the PJLink password there", path,
                           problem);
}

bool yk_pjlink_password_read(char password[YK_PJLINK_PASSWORD_MAX + 1], const char *path,
                             struct yk_display_result *result)
{
    bool as_owner = !yk_file_is_credential(path);
    uint8_t content[FILE_MAX];
    bool good;

    if (as_owner) {
        yk_owner_begin();
    }
    good = read_password(password, path, content, result);
    if (as_owner) {
        yk_owner_end();
    }
    explicit_bzero(content, sizeof content);
    return good;
}

bool yk_pjlink_prove_md5(char proof[YK_PJLINK_PROOF_MAX], const char *challenge,
                         const char *password)
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    uint8_t digest[MD5_DIGEST_LENGTH];
    bool good = context != NULL && EVP_DigestInit_ex(context, EVP_md5(), NULL) == 1 &&
                EVP_DigestUpdate(context, challenge, strlen(challenge)) == 1 &&
                EVP_DigestUpdate(context, password, strlen(password)) == 1 &&
                EVP_DigestFinal_ex(context, digest, NULL) == 1;

    EVP_MD_CTX_free(context);
    if (good) {
        yk_hex(proof, digest, sizeof digest);
    }
    return good;
}

bool yk_pjlink_nonce_parse(uint8_t nonce[YK_PJLINK_NONCE_SIZE], const char *text)
{
    size_t size = 0;

    return OPENSSL_hexstr2buf_ex(nonce, YK_PJLINK_NONCE_SIZE, &size, text, '\0') == 1 &&
           size == YK_PJLINK_NONCE_SIZE;
}

void yk_pjlink_prove_sha256(char proof[YK_PJLINK_PROOF_MAX],
                            const uint8_t theirs[YK_PJLINK_NONCE_SIZE],
                            const uint8_t ours[YK_PJLINK_NONCE_SIZE], const char *password)
{
    uint8_t mixed[YK_PJLINK_NONCE_SIZE], digest[YK_DIGEST_SIZE];
    char challenge[2 * YK_PJLINK_NONCE_SIZE + 1];

    for (size_t i = 0; i < sizeof mixed; i++) {
        mixed[i] = theirs[i] ^ ours[i];
    }
    yk_hex(challenge, mixed, sizeof mixed);
    yk_hash((struct yk_slice[]){yk_slice_of(challenge), yk_slice_of(password)}, digest);
    yk_hex(proof, ours, YK_PJLINK_NONCE_SIZE);
    yk_hex(proof + 2 * YK_PJLINK_NONCE_SIZE, digest, sizeof digest);
}
