/* sealed_backup - any bytes as a backup's sealed database, and as the content of a genuine one, whose
 * password is their first line. Only the password or the recovery code opens it, and only unaltered.
 * The last three bytes choose the alteration. */
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "control/database/sealed_backup.h"
#include "core/wire/types.h"
#include "fuzz/fuzz.h"

#define CODE "7KQ2-M9XD-4TFB-7KQ2-M9XD-4TFB"

/* docs/reference/backups.md#the-archive */
constexpr size_t KEY_AT = 24;
constexpr size_t DATABASE_AT = KEY_AT + 108;

static struct yk_box_key stretched; /* from the last secret */

typeof(EVP_PBE_scrypt) real_scrypt __asm__("__real_EVP_PBE_scrypt");
typeof(EVP_PBE_scrypt) cheap_scrypt __asm__("__wrap_EVP_PBE_scrypt");

/* The lowest cost, because the real one allows only a few inputs a second. */
int cheap_scrypt(const char *secret, size_t secret_size, const unsigned char *salt,
                 size_t salt_size, uint64_t, uint64_t, uint64_t, uint64_t memory_max,
                 unsigned char *key, size_t key_size)
{
    const int result =
        real_scrypt(secret, secret_size, salt, salt_size, 2, 1, 1, memory_max, key, key_size);

    yk_hex(stretched.hex, key, key_size);
    return result;
}

/* Has its own memory block, for the sanitizer. */
static struct yk_box_payload copy_of(const uint8_t *bytes, size_t size)
{
    uint8_t *copy = malloc(MAX(size, 1));

    FUZZ_CHECK(copy != nullptr, "there is memory");
    return (struct yk_box_payload){memcpy(copy, bytes, size), size};
}

static bool opens(struct yk_box_payload file, const char *secret, struct yk_box_payload database)
{
    struct yk_refusal why = {};

    if (!yk_sealed_backup_is(file)) {
        return false;
    }

    const struct yk_box_payload opened = yk_sealed_backup_open(file, secret, &why);

    if (opened.bytes == nullptr) {
        FUZZ_CHECK(why.text[0] != '\0', "a refusal says why");
        return false;
    }
    FUZZ_CHECK(opened.size == database.size &&
                   memcmp(opened.bytes, database.bytes, database.size) == 0,
               "what opens is the database, unchanged");
    free(opened.bytes);
    return true;
}

static void check_altered(struct yk_box_payload file, const char *password,
                          struct yk_box_payload database)
{
    uint32_t choice = 0;

    for (size_t i = database.size - MIN(database.size, 3); i < database.size; i++) {
        choice = choice << 8 | database.bytes[i];
    }

    const size_t place = choice / 8 % file.size;
    const struct yk_box_payload cut = copy_of(file.bytes, place);
    const struct yk_box_payload altered = copy_of(file.bytes, file.size);
    const bool is_code =
        yk_recovery_code_parse(&(struct yk_recovery_code){}, password, "", &(struct yk_refusal){});

    altered.bytes[place] ^= (uint8_t)(1U << choice % 8);
    FUZZ_CHECK(!opens(cut, password, database) && !opens(cut, CODE, database),
               "a truncated backup is rejected");
    FUZZ_CHECK(is_code || !opens(altered, password, database),
               "the password opens no altered backup");
    FUZZ_CHECK(opens(altered, CODE, database) ==
                   (place >= strlen(YK_SEALED_BACKUP_MAGIC) && place < DATABASE_AT),
               "the code overlooks exactly the damage to the password's part");
    free(cut.bytes);
    free(altered.bytes);
}

/* Whoever makes a file chooses its password, and so can seal any bytes in place of the key. */
static void check_chosen_key(struct yk_box_payload file, const char *password,
                             struct yk_box_payload database, const struct yk_box_key *key)
{
    uint8_t digits[2 * YK_BOX_KEY_BYTES] = {};

    memcpy(digits, database.bytes, MIN(database.size, sizeof digits));
    FUZZ_CHECK(opens(file, password, database), "the password opens a backup");

    const struct yk_box_payload part =
        yk_sealed_make(&stretched, 1, (struct yk_box_payload){digits, sizeof digits});

    memcpy(file.bytes + KEY_AT, part.bytes, DATABASE_AT - KEY_AT);
    FUZZ_CHECK(opens(file, password, database) == (memcmp(digits, key->hex, sizeof digits) == 0),
               "only the sealing key opens the database");
    free(part.bytes);
}

static void check_genuine(struct yk_box_payload database, const char *password)
{
    struct yk_recovery_code code;

    FUZZ_CHECK(yk_recovery_code_parse(&code, CODE, "", &(struct yk_refusal){}), "there is a code");

    const struct yk_box_key key = yk_recovery_sealing_key(&code);
    const struct yk_box_payload file = yk_sealed_backup_make(database, &key, password);

    FUZZ_CHECK(opens(file, CODE, database), "the recovery code opens a backup");
    FUZZ_CHECK(!opens(file, "no\npassword", database), "another secret does not");
    check_altered(file, password, database);
    check_chosen_key(file, password, database, &key);
    free(file.bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct yk_box_payload input = copy_of(data, size);
    char *password = strndup((const char *)data, size);

    FUZZ_CHECK(password != nullptr, "there is memory");
    password[strcspn(password, "\n")] = '\0';
    FUZZ_CHECK(!opens(input, "password", input) && !opens(input, CODE, input),
               "a forged backup is rejected");
    if (size > 0) {
        check_genuine(input, password);
    }
    free(password);
    free(input.bytes);
    return 0;
}
