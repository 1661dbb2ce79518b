#include "display/edid.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

#include "display/settings.h"

#define BLOCK_SIZE 128
#define BLOCKS_MAX 8
#define CTA_EXTENSION 0x02
#define FIRST_DATA_BLOCK 4
#define VENDOR_BLOCK 3

/* Each data block starts with its tag (3 bits) and length (5 bits). HDMI's vendor block continues
 * with the OUI 00-0C-03, low byte first, and the address. */
static uint16_t address_in_extension(const uint8_t *block)
{
    size_t end = block[2] < BLOCK_SIZE ? block[2] : 0;

    for (size_t at = FIRST_DATA_BLOCK; at < end; at += 1 + (block[at] & 0x1f)) {
        size_t length = block[at] & 0x1f;

        if (block[at] >> 5 == VENDOR_BLOCK && length >= 5 && at + length < end &&
            memcmp(block + at + 1, "\x03\x0c\x00", 3) == 0) {
            return (uint16_t)(block[at + 4] << 8 | block[at + 5]);
        }
    }
    return YK_CEC_NO_ADDRESS;
}

uint16_t yk_edid_cec_address(struct yk_slice edid)
{
    for (size_t at = BLOCK_SIZE; at + BLOCK_SIZE <= edid.size; at += BLOCK_SIZE) {
        uint16_t address = edid.data[at] == CTA_EXTENSION ? address_in_extension(edid.data + at)
                                                          : YK_CEC_NO_ADDRESS;

        if (address != YK_CEC_NO_ADDRESS && address != 0) { /* 0.0.0.0 is the TV's own */
            return address;
        }
    }
    return YK_CEC_NO_ADDRESS;
}

static uint16_t address_in_file(const char *path)
{
    uint8_t edid[BLOCKS_MAX * BLOCK_SIZE];
    FILE *file = fopen(path, "rbe");
    size_t size = 0;

    if (file != NULL) {
        size = fread(edid, 1, sizeof edid, file);
        fclose(file);
    }
    return yk_edid_cec_address((struct yk_slice){edid, size});
}

unsigned yk_edid_find_cec_address(const char *pattern, uint16_t *address)
{
    glob_t found = {0};
    size_t files = glob(pattern, 0, NULL, &found) == 0 ? found.gl_pathc : 0;
    unsigned count = 0;

    for (size_t i = 0; i < files; i++) {
        uint16_t one = address_in_file(found.gl_pathv[i]);

        if (one != YK_CEC_NO_ADDRESS) {
            *address = one;
            count++;
        }
    }
    globfree(&found);
    return count;
}
