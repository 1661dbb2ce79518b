#include "media/erasure.h"

#include <assert.h>
#include <isa-l/crc.h>
#include <isa-l/erasure_code.h>
#include <string.h>

#define COLUMNS YK_BLOCK_MEDIA_MAX
#define ROWS (YK_BLOCK_MEDIA_MAX + YK_BLOCK_REPAIRS_MAX)
#define TABLE_SIZE 32 /* bytes that ISA-L needs for each coefficient */

uint32_t yk_erasure_checksum(struct yk_slice datagram)
{
    return crc32_gzip_refl(0, datagram.data, datagram.size);
}

/* Each output is the sum of the inputs, weighted by one row of coefficients. */
static void combine(const struct yk_block *block, uint8_t *rows, size_t count, uint8_t **inputs,
                    uint8_t **outputs)
{
    uint8_t tables[TABLE_SIZE * COLUMNS * YK_BLOCK_REPAIRS_MAX];

    assert(count >= 1 && count <= YK_BLOCK_REPAIRS_MAX);
    ec_init_tables(block->media_count, (int)count, rows, tables);
    ec_encode_data((int)YK_SYMBOL_SIZE(block->packets), block->media_count, (int)count, tables,
                   inputs, outputs);
}

/* An identity matrix above a Cauchy matrix: any `media_count` rows are independent. */
static void generate(uint8_t matrix[ROWS * COLUMNS], const struct yk_block *block)
{
    assert(block->media_count <= COLUMNS && block->repair_count <= YK_BLOCK_REPAIRS_MAX);
    gf_gen_cauchy1_matrix(matrix, block->media_count + block->repair_count, block->media_count);
}

void yk_erasure_encode(const struct yk_block *block, struct yk_symbols *symbols)
{
    size_t width = block->media_count;
    uint8_t matrix[ROWS * COLUMNS], *all[ROWS];

    generate(matrix, block);
    for (size_t i = 0; i < ROWS; i++) {
        all[i] = symbols->bytes[i];
    }
    combine(block, matrix + width * width, block->repair_count, all, all + width);
}

bool yk_erasure_decode(const struct yk_block *block, struct yk_symbols *symbols)
{
    size_t width = block->media_count, found = 0, missing = 0;
    uint8_t matrix[ROWS * COLUMNS], square[COLUMNS * COLUMNS], inverse[COLUMNS * COLUMNS];
    uint8_t *inputs[COLUMNS], *outputs[COLUMNS];

    generate(matrix, block);
    for (size_t i = 0; i < width + block->repair_count && found < width; i++) {
        if (symbols->is_present[i]) {
            memcpy(square + found * width, matrix + i * width, width);
            inputs[found++] = symbols->bytes[i];
        }
    }
    if (found < width || gf_invert_matrix(square, inverse, (int)width) != 0) {
        return false;
    }
    for (size_t i = 0; i < width; i++) {
        if (!symbols->is_present[i]) {
            memcpy(square + missing * width, inverse + i * width, width);
            outputs[missing++] = symbols->bytes[i];
        }
    }
    if (missing > 0) {
        combine(block, square, missing, inputs, outputs);
    }
    return true;
}
