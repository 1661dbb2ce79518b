/* line - sends any bytes to the line protocol. Each reply is one line of a documented form, whatever
 * the request put into it. */
#include <regex.h>

#include "fuzz/control/session.h"
#include "fuzz/fuzz.h"

#define REPLY                                                                                    \
    "^(PONG|OK WATCH|OK (ROUTE|SALVO|LOCK|UNLOCK) .*|(\\* )?STATUS [0-9]+ [0-9]+|E(01|12|22|24)" \
    "|Out[0-9]+ In[0-9]+ All|ERR [a-z-]+ \"([^\"\\]|\\\\.)*\"( [0-9]+)?)$"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static regex_t reply;
    static bool is_compiled;

    is_compiled = is_compiled || regcomp(&reply, REPLY, REG_EXTENDED | REG_NOSUB) == 0;
    FUZZ_CHECK(is_compiled, "the pattern is valid");
    for (const char *at = fuzz_panel_session(&yk_dialect_line, data, size); *at != 0;) {
        size_t length = strcspn(at, "\r\n");
        char line[2 * YK_PANEL_LINE_MAX] = "";

        FUZZ_CHECK(length < sizeof line && strncmp(at + length, "\r\n", 2) == 0,
                   "a reply is bounded, and ends in CR LF");
        memcpy(line, at, length);
        FUZZ_CHECK(regexec(&reply, line, 0, NULL, 0) == 0, "a reply has a documented form");
        at += length + 2;
    }
    return 0;
}
