#include "media/erasure.h"

#include <assert.h>
#include <string.h>
#include <zlib.h>

#define POLYNOMIAL 0x11d

uint32_t yk_erasure_checksum(struct yk_slice datagram)
{
    return (uint32_t)crc32_z(0, datagram.data, datagram.size);
}

/* ---- GF(256), where addition and subtraction are both XOR */

static uint8_t doubled(uint8_t a)
{
    return (uint8_t)((a << 1) ^ (a & 0x80 ? POLYNOMIAL : 0));
}

static uint8_t multiply(uint8_t a, uint8_t b)
{
    uint8_t product = 0;

    for (; b != 0; b >>= 1, a = doubled(a)) {
        product ^= b & 1 ? a : 0;
    }
    return product;
}

/* a^255 is 1, so the inverse is a^254, the product of a^2, a^4, ... a^128. */
static uint8_t invert(uint8_t a)
{
    uint8_t inverse = 1;

    assert(a != 0);
    for (int i = 0; i < 7; i++) {
        a = multiply(a, a);
        inverse = multiply(inverse, a);
    }
    return inverse;
}

/* Adds `factor` times each byte of `term` to `sum`. They may be the same array. */
static void add_multiple(uint8_t *sum, const uint8_t *term, uint8_t factor, size_t size)
{
    uint8_t products[256] = {0};

    for (size_t bit = 1; bit < sizeof products; bit <<= 1, factor = doubled(factor)) {
        for (size_t low = 0; low < bit; low++) {
            products[bit + low] = products[low] ^ factor;
        }
    }
    for (size_t i = 0; i < size; i++) {
        sum[i] ^= products[term[i]];
    }
}

/* Sixteen elements, which the compiler handles with one instruction where it can. */
typedef uint8_t vector __attribute__((vector_size(16), aligned(1), may_alias));

/* Adds `term` to `sum`, which is doubled first if `doubles`. */
static inline void add(uint8_t *sum, bool doubles, const uint8_t *term, size_t size)
{
    size_t at = 0;

    for (; at + sizeof(vector) <= size; at += sizeof(vector)) {
        vector a = *(vector *)(sum + at);

        if (doubles) {
            a = (a + a) ^ ((vector)(a > 127) & (POLYNOMIAL & 0xff));
        }
        *(vector *)(sum + at) = a ^ *(const vector *)(term + at);
    }
    for (; at < size; at++) {
        sum[at] = (doubles ? doubled(sum[at]) : sum[at]) ^ term[at];
    }
}

/* ---- the code */

/* The weight of a media symbol in a repair symbol. Both are indexes into `struct yk_symbols`. */
static uint8_t coefficient(size_t repair, size_t media)
{
    static _Thread_local uint8_t inverses[256];
    uint8_t a = (uint8_t)(repair ^ media);

    if (inverses[a] == 0) {
        inverses[a] = invert(a);
    }
    return inverses[a];
}

/* Sums the symbols for each bit of their weights, and combines the sums by Horner's rule. */
void yk_erasure_encode(const struct yk_block *block, struct yk_symbols *symbols)
{
    size_t width = block->media_count, size = YK_SYMBOL_SIZE(block->packets);

    assert(width <= YK_BLOCK_MEDIA_MAX && block->repair_count <= YK_BLOCK_REPAIRS_MAX);
    for (size_t repair = width; repair < width + block->repair_count; repair++) {
        uint8_t by_bit[8][YK_SYMBOL_MAX] = {0};

        for (size_t media = 0; media < width; media++) {
            for (unsigned bits = coefficient(repair, media); bits != 0; bits &= bits - 1) {
                add(by_bit[__builtin_ctz(bits)], false, symbols->bytes[media], size);
            }
        }
        for (int bit = 6; bit >= 0; bit--) {
            add(by_bit[7], true, by_bit[bit], size);
        }
        memcpy(symbols->bytes[repair], by_bit[7], size);
    }
}

/* `sum` is the sum of the missing media symbols, each multiplied by its weight. */
struct equation {
    uint8_t weights[YK_BLOCK_REPAIRS_MAX];
    uint8_t *sum;
};

/* Subtracts the media symbols that are present from a repair symbol. */
static void set_up(struct equation *equation, const struct yk_block *block,
                   const struct yk_symbols *symbols, size_t repair)
{
    size_t size = YK_SYMBOL_SIZE(block->packets), unknown = 0;

    memcpy(equation->sum, symbols->bytes[repair], size);
    for (size_t media = 0; media < block->media_count; media++) {
        if (symbols->is_present[media]) {
            add_multiple(equation->sum, symbols->bytes[media], coefficient(repair, media), size);
        } else {
            equation->weights[unknown++] = coefficient(repair, media);
        }
    }
}

static void add_equation(struct equation *to, const struct equation *from, uint8_t factor,
                         size_t size)
{
    add_multiple(to->weights, from->weights, factor, sizeof to->weights);
    add_multiple(to->sum, from->sum, factor, size);
}

/* Gauss-Jordan elimination, after which each sum is one missing symbol. No pivot is zero, because
 * every square part of a Cauchy matrix is invertible. */
static void solve(struct equation *equations, size_t count, size_t size)
{
    for (size_t pivot = 0; pivot < count; pivot++) {
        struct equation *own = &equations[pivot];

        add_equation(own, own, invert(own->weights[pivot]) ^ 1, size); /* x + (f + 1)x = fx */
        for (size_t i = 0; i < count; i++) {
            if (i != pivot) {
                add_equation(&equations[i], own, equations[i].weights[pivot], size);
            }
        }
    }
}

bool yk_erasure_decode(const struct yk_block *block, struct yk_symbols *symbols)
{
    struct equation equations[YK_BLOCK_REPAIRS_MAX] = {0};
    size_t repairs[YK_BLOCK_REPAIRS_MAX], width = block->media_count, usable = 0, missing = 0;

    assert(width <= YK_BLOCK_MEDIA_MAX && block->repair_count <= YK_BLOCK_REPAIRS_MAX);
    for (size_t repair = width; repair < width + block->repair_count; repair++) {
        if (symbols->is_present[repair]) {
            repairs[usable++] = repair;
        }
    }
    for (size_t media = 0; media < width; media++) {
        if (!symbols->is_present[media]) {
            if (missing == usable) {
                return false;
            }
            equations[missing++].sum = symbols->bytes[media];
        }
    }
    for (size_t i = 0; i < missing; i++) {
        set_up(&equations[i], block, symbols, repairs[i]);
    }
    solve(equations, missing, YK_SYMBOL_SIZE(block->packets));
    return true;
}
