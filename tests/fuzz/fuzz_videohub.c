/* videohub - sends any bytes to the Videohub server. It writes only whole blocks, and no index
 * beyond the size that it announced. */
#include <stdlib.h>

#include "fuzz/control/session.h"
#include "fuzz/fuzz.h"

#define HEADER_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 "

struct router {
    unsigned long inputs, outputs;
};

static bool starts(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static void check_item(struct router *router, const char *header, const char *item)
{
    char *rest;
    unsigned long index = strtoul(item, &rest, 10);

    if (starts(item, "Video inputs: ")) {
        router->inputs = strtoul(strchr(item, ':') + 1, NULL, 10);
    } else if (starts(item, "Video outputs: ")) {
        router->outputs = strtoul(strchr(item, ':') + 1, NULL, 10);
    } else if (rest != item) {
        FUZZ_CHECK(index < (starts(header, "INPUT LABELS:") ? router->inputs : router->outputs),
                   "an index is within the announced size");
        FUZZ_CHECK(!starts(header, "VIDEO OUTPUT ROUTING:") ||
                       strtoul(rest, NULL, 10) < router->inputs,
                   "a route names an announced input");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct router router = {0};

    for (const char *block = fuzz_panel_session(&yk_dialect_videohub, data, size); *block != 0;) {
        const char *end = strstr(block, "\n\n");

        FUZZ_CHECK(end != NULL, "a block ends in an empty line");
        FUZZ_CHECK(starts(block, "ACK\n\n") || starts(block, "NAK\n\n") ||
                       starts(block + strspn(block, HEADER_CHARACTERS), ":\n"),
                   "a block is ACK, NAK, or has a header");
        for (const char *at = strchr(block, '\n'); at < end; at = strchr(at + 1, '\n')) {
            check_item(&router, block, at + 1);
        }
        block = end + 2;
    }
    return 0;
}
