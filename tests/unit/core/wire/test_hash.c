#include <string.h>

#include "core/wire/hash.h"
#include "lib/suite.h"

static const struct yk_slice none = {NULL, 0};

/* FIPS 180-2, appendix B.1 and B.2. */
START_TEST(the_digest_is_sha_256)
{
    static const uint8_t abc[] = {0xba, 0x78, 0x16, 0xbf, 0x8f, 0x01, 0xcf, 0xea, 0x41, 0x41, 0x40,
                                  0xde, 0x5d, 0xae, 0x22, 0x23, 0xb0, 0x03, 0x61, 0xa3, 0x96, 0x17,
                                  0x7a, 0x9c, 0xb4, 0x10, 0xff, 0x61, 0xf2, 0x00, 0x15, 0xad};
    uint8_t digest[YK_DIGEST_SIZE];

    yk_hash((struct yk_slice[]){yk_slice_of("a"), yk_slice_of("bc")}, digest);
    ck_assert_mem_eq(digest, abc, sizeof abc);
}
END_TEST

/* All sizes up to about three blocks, with every useful place to save the state
 * and to split the rest. */
START_TEST(ended_from_a_state_it_is_the_digest_of_the_whole)
{
    uint8_t text[4 * YK_BLOCK_SIZE], whole[YK_DIGEST_SIZE], ended[YK_DIGEST_SIZE];

    for (size_t i = 0; i < sizeof text; i++) {
        text[i] = (uint8_t)(i * 37);
    }
    for (size_t size = 0; size <= sizeof text; size++) {
        yk_hash((struct yk_slice[]){{text, size}, none}, whole);
        for (size_t before = 0; before <= size; before += YK_BLOCK_SIZE) {
            size_t first = before > 0 ? YK_BLOCK_SIZE : 0;
            struct yk_hash_state state;

            yk_hash_init(&state, (struct yk_slice){text, first});
            if (before != first)
                continue;
            for (size_t cut = before; cut <= size; cut++) {
                yk_hash_end(
                    &state, before,
                    (struct yk_slice[]){{text + before, cut - before}, {text + cut, size - cut}},
                    ended);
                ck_assert_msg(memcmp(ended, whole, sizeof whole) == 0, "%zu of %zu, cut at %zu",
                              before, size, cut);
            }
        }
    }
}
END_TEST

START_TEST(the_longest_end_fits)
{
    static uint8_t text[YK_BLOCK_SIZE - 1 + 4800];
    struct yk_slice parts[] = {{text, YK_BLOCK_SIZE - 1}, {text + YK_BLOCK_SIZE - 1, 4800}};
    uint8_t whole[YK_DIGEST_SIZE], ended[YK_DIGEST_SIZE];
    struct yk_hash_state state;

    yk_hash(parts, whole);
    yk_hash_init(&state, none);
    yk_hash_end(&state, 0, parts, ended);
    ck_assert_mem_eq(ended, whole, sizeof whole);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_digest_is_sha_256,
        ended_from_a_state_it_is_the_digest_of_the_whole,
        the_longest_end_fits,
        NULL,
    };

    return suite_main("hash", tests);
}
