/* The recovery code and sealed copies. */
#include <openssl/crypto.h>
#include <stdlib.h>

#include "box/link/sealed.h"
#include "lib/suite.h"

static struct yk_recovery_code code_of(const char *text)
{
    struct yk_recovery_code code;

    ck_assert(yk_recovery_code_parse(&code, text, "code", &(struct yk_refusal){0}));
    return code;
}

/* Printed codes and stored copies outlive releases. These values were computed without yoke. */
START_TEST(the_derivations_and_the_format_never_change)
{
    struct yk_recovery_code code = code_of(" 7kq2-m9xd-4tfb oI23\n4567-89ab");
    struct yk_box_key key = yk_recovery_sealing_key(&code);
    struct yk_box_key verifier = yk_recovery_verifier(&code), psk = yk_sealed_psk(&key);
    uint8_t bytes[YK_SEALED_OVERHEAD + 4];
    struct yk_box_payload sealed = {bytes, sizeof bytes};

    ck_assert_str_eq(verifier.hex,
                     "0bd1df9f44f3f21f888ef499832dbc48090ed47e8690215594144f6284cfb8c5");
    ck_assert_str_eq(psk.hex, "387ed64b34f8319e3bc708f8c4d11a3f5b4738f74d8faecb185ecc3f92bd6224");
    ck_assert(OPENSSL_hexstr2buf_ex(bytes, sizeof bytes, NULL,
                                    "796f6b65637079310000000000000102000102030405060708090a0b"
                                    "283069c03d7e37ba974113ff52ff11da9b531951",
                                    0));

    struct yk_box_payload opened = yk_sealed_open(&key, sealed);

    ck_assert_int_eq(yk_sealed_counter(sealed), 258);
    ck_assert_uint_eq(opened.size, 4);
    ck_assert_mem_eq(opened.bytes, "site", 4);
    free(opened.bytes);
}
END_TEST

START_TEST(a_copy_opens_only_whole_and_with_its_key)
{
    struct yk_recovery_code code = code_of("7KQ2-M9XD-4TFB-0123-4567-89AB");
    struct yk_box_key key = yk_recovery_sealing_key(&code), psk = yk_sealed_psk(&key);
    struct yk_box_payload database = {(uint8_t[]){"the database"}, 12};
    struct yk_box_payload sealed = yk_sealed_make(&key, 7, database);
    struct yk_box_payload again = yk_sealed_make(&key, 7, database);
    struct yk_box_payload opened = yk_sealed_open(&key, sealed);

    ck_assert_mem_eq(opened.bytes, database.bytes, database.size);
    ck_assert_mem_ne(sealed.bytes, again.bytes, sealed.size);
    ck_assert_ptr_null(yk_sealed_open(&psk, sealed).bytes); /* which every box has */
    for (size_t i = 0; i < sealed.size; i++) {
        ck_assert_ptr_null(yk_sealed_open(&key, (struct yk_box_payload){sealed.bytes, i}).bytes);
        sealed.bytes[i] ^= 1;
        ck_assert_ptr_null(yk_sealed_open(&key, sealed).bytes);
        sealed.bytes[i] ^= 1;
    }
    free(sealed.bytes);
    free(again.bytes);
    free(opened.bytes);
}
END_TEST

START_TEST(a_mistyped_code_is_explained)
{
    struct yk_recovery_code code;
    struct yk_refusal why;

    ck_assert(!yk_recovery_code_parse(&code, "7KQ2-M9XD-4TFB", "Code", &why));
    ck_assert_str_eq(why.text,
                     "Code: has 12 letters and digits instead of 24; enter all six groups of four");
    ck_assert(!yk_recovery_code_parse(&code, " ", "Code", &why));
    ck_assert_str_eq(why.text, "Code: enter its 24 letters and digits");
    ck_assert(!yk_recovery_code_parse(&code, "7KQ2-M9XD-4TFB-U123-4567-89AB", "Code", &why));
    ck_assert_ptr_nonnull(strstr(why.text, "character 13"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_derivations_and_the_format_never_change,
        a_copy_opens_only_whole_and_with_its_key,
        a_mistyped_code_is_explained,
        NULL,
    };

    return suite_main("box sealed", tests);
}
