#include "display/signage_protocol.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- Samsung: AA, command, ID, length, data, sum. An answer's command is FF, and its data are 'A'
 * or 'N', the command, and the value or an error code. */

enum { MDC_HEADER = 0xaa, MDC_ANSWER = 0xff, MDC_POWER = 0x11, MDC_INPUT = 0x14, MDC_DATA = 4 };

static uint8_t mdc_sum(const uint8_t *frame)
{
    uint8_t sum = 0;

    for (int i = 1; i < MDC_DATA + frame[3]; i++) {
        sum += frame[i];
    }
    return sum;
}

static size_t write_samsung(uint8_t out[YK_SIGNAGE_COMMAND_MAX],
                            const struct yk_signage_message *command)
{
    uint8_t length = command->value != YK_SIGNAGE_QUERY;

    out[0] = MDC_HEADER;
    out[1] = command->topic == YK_SIGNAGE_POWER ? MDC_POWER : MDC_INPUT;
    out[2] = (uint8_t)command->id;
    out[3] = length;
    out[MDC_DATA] = (uint8_t)command->value;
    out[MDC_DATA + length] = mdc_sum(out);
    return MDC_DATA + length + 1U;
}

static enum yk_signage_frame read_samsung(struct yk_signage_message *answer, struct yk_slice bytes)
{
    const uint8_t *frame = bytes.data;

    if (frame[0] != MDC_HEADER || (bytes.size > 1 && frame[1] != MDC_ANSWER)) {
        return YK_SIGNAGE_INVALID;
    }
    if (bytes.size < MDC_DATA || bytes.size <= (size_t)MDC_DATA + frame[3]) {
        return YK_SIGNAGE_PARTIAL;
    }
    if (frame[3] < 3 || frame[MDC_DATA + frame[3]] != mdc_sum(frame) ||
        (frame[MDC_DATA] != 'A' && frame[MDC_DATA] != 'N')) {
        return YK_SIGNAGE_INVALID;
    }
    *answer = (struct yk_signage_message){.topic = frame[5] == MDC_POWER   ? YK_SIGNAGE_POWER
                                                   : frame[5] == MDC_INPUT ? YK_SIGNAGE_INPUT
                                                                           : YK_SIGNAGE_OTHER,
                                          .id = frame[2],
                                          .value = frame[6],
                                          .is_refusal = frame[MDC_DATA] == 'N'};
    return YK_SIGNAGE_COMPLETE;
}

static int plain_samsung_input(int code)
{
    return code == 0x22 || code == 0x24 || code == 0x32 || code == 0x34 ? code - 1 : code;
}

/* ---- LG: "ka 01 01" and CR is answered by "a 01 OK01x", or with NG. Numbers are hexadecimal. */

#define HEX "%3[0-9a-fA-F]"

static size_t write_lg(uint8_t out[YK_SIGNAGE_COMMAND_MAX],
                       const struct yk_signage_message *command)
{
    return (size_t)snprintf((char *)out, YK_SIGNAGE_COMMAND_MAX, "%s %02x %02x\r",
                            command->topic == YK_SIGNAGE_POWER ? "ka" : "xb", (unsigned)command->id,
                            (uint8_t)command->value);
}

static enum yk_signage_frame read_lg(struct yk_signage_message *answer, struct yk_slice bytes)
{
    char text[24], id[4], verdict[3], value[4] = "";

    snprintf(text, sizeof text, "%.*s", (int)bytes.size, (const char *)bytes.data);
    if (strlen(text) != bytes.size || !islower((unsigned char)text[0]) ||
        (bytes.size > 1 && text[1] != ' ')) {
        return YK_SIGNAGE_INVALID;
    }
    if (strchr(text + 1, 'x') == NULL) {
        return YK_SIGNAGE_PARTIAL;
    }
    if (sscanf(text + 1, " " HEX " %2s" HEX, id, verdict, value) < 2 ||
        (strcmp(verdict, "NG") != 0 && (strcmp(verdict, "OK") != 0 || value[0] == '\0'))) {
        return YK_SIGNAGE_INVALID;
    }
    *answer = (struct yk_signage_message){.topic = text[0] == 'a'   ? YK_SIGNAGE_POWER
                                                   : text[0] == 'b' ? YK_SIGNAGE_INPUT
                                                                    : YK_SIGNAGE_OTHER,
                                          .id = (int)strtol(id, NULL, 16),
                                          .value = (int)strtol(value, NULL, 16),
                                          .is_refusal = verdict[0] == 'N'};
    return YK_SIGNAGE_COMPLETE;
}

static int plain_lg_input(int code)
{
    return code >> 4 == 0xa || code >> 4 == 0xd ? code - 0x10 : code;
}

/* ---- Sony: "*S", C (control), E (enquiry), A (answer) or N (notice), four letters, 16 characters
 * and LF. Those are two numbers of 8 digits, or letters for a refusal. An input's two numbers, its
 * type and its port, are the two digits of its code here. */

enum { SONY_PARAMETERS = 7, SONY_SIZE = 24 };

static size_t write_sony(uint8_t out[YK_SIGNAGE_COMMAND_MAX],
                         const struct yk_signage_message *command)
{
    const char *name = command->topic == YK_SIGNAGE_POWER ? "POWR" : "INPT";
    uint8_t value = (uint8_t)command->value;

    if (command->value == YK_SIGNAGE_QUERY) {
        snprintf((char *)out, YK_SIGNAGE_COMMAND_MAX, "*SE%s################\n", name);
    } else {
        snprintf((char *)out, YK_SIGNAGE_COMMAND_MAX, "*SC%s%08d%08d\n", name, value >> 4,
                 value & 0xf);
    }
    return SONY_SIZE;
}

static enum yk_signage_frame read_sony(struct yk_signage_message *answer, struct yk_slice bytes)
{
    const char *text = (const char *)bytes.data;

    if (text[0] != '*' || (bytes.size > 1 && text[1] != 'S') ||
        (text[bytes.size - 1] == '\n') != (bytes.size == SONY_SIZE)) {
        return YK_SIGNAGE_INVALID;
    }
    if (bytes.size < SONY_SIZE) {
        return YK_SIGNAGE_PARTIAL;
    }
    *answer = (struct yk_signage_message){
        .topic = strncmp(text, "*SAPOWR", SONY_PARAMETERS) == 0   ? YK_SIGNAGE_POWER
                 : strncmp(text, "*SAINPT", SONY_PARAMETERS) == 0 ? YK_SIGNAGE_INPUT
                                                                  : YK_SIGNAGE_OTHER,
        .value = (text[SONY_PARAMETERS + 7] & 0xf) << 4 | (text[SONY_PARAMETERS + 15] & 0xf),
        .is_refusal = strspn(text + SONY_PARAMETERS, "0123456789") != 16};
    return YK_SIGNAGE_COMPLETE;
}

static int plain_sony_input(int code)
{
    return code;
}

/* ---- all makers */

const struct yk_signage_protocol *yk_signage_protocol_of(const char *type)
{
    /* Samsung's ID 254 and LG's 0 address every display on a line, and get no answer. */
    static const struct yk_signage_protocol protocols[] = {{"samsung",
                                                            "Samsung MDC",
                                                            1515,
                                                            0,
                                                            253,
                                                            {0x21, 0x23, 0x31, 0x33},
                                                            false,
                                                            write_samsung,
                                                            read_samsung,
                                                            plain_samsung_input},
                                                           {"lg",
                                                            "LG's control protocol",
                                                            9761,
                                                            1,
                                                            1000,
                                                            {0x90, 0x91, 0x92, 0x93},
                                                            false,
                                                            write_lg,
                                                            read_lg,
                                                            plain_lg_input},
                                                           {"sony",
                                                            "Sony Simple IP Control",
                                                            20060,
                                                            0,
                                                            0,
                                                            {0x11, 0x12, 0x13, 0x14},
                                                            true,
                                                            write_sony,
                                                            read_sony,
                                                            plain_sony_input}};

    for (size_t i = 0; i < sizeof protocols / sizeof *protocols; i++) {
        if (strcmp(type, protocols[i].type) == 0) {
            return &protocols[i];
        }
    }
    return NULL;
}
