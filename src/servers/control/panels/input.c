#include "control/panels/input.h"

#include <arpa/telnet.h>
#include <assert.h>
#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define DELETE 0x7f

/* Any web page can make a browser send text of its choice, but only after one of these. */
static bool is_browser_start(const char *text)
{
    static const char *const starts[] = {"GET ",     "HEAD ",    "POST ",  "PUT ",   "DELETE ",
                                         "CONNECT ", "OPTIONS ", "TRACE ", "PATCH ", "\x16\x03"};

    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++) {
        if (strcmp(text, starts[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void truncate_to(struct yk_panel_input *input, size_t size)
{
    input->size = size;
    input->text[size] = 0;
}

static bool starts_line(const struct yk_panel_input *input, size_t at)
{
    return at == 0 || input->text[at - 1] == '\r' || input->text[at - 1] == '\n';
}

static void erase_character(struct yk_panel_input *input)
{
    bool is_continuation = true;

    while (is_continuation && !starts_line(input, input->size)) {
        is_continuation = ((uint8_t)input->text[input->size - 1] & 0xc0) == 0x80;
        truncate_to(input, input->size - 1);
    }
}

static void drop_byte_order_mark(struct yk_panel_input *input)
{
    const size_t size = strlen(BYTE_ORDER_MARK);

    if (input->size >= size && starts_line(input, input->size - size) &&
        strcmp(input->text + input->size - size, BYTE_ORDER_MARK) == 0) {
        truncate_to(input, input->size - size);
    }
}

static void add_data(struct yk_panel_input *input, uint8_t byte)
{
    if (byte == '\b' || byte == DELETE) {
        erase_character(input);
    } else if (byte != 0 || !starts_line(input, input->size)) { /* Telnet sends CR as CR NUL */
        assert(input->size + 1 < sizeof input->text);
        input->text[input->size] = (char)(byte != 0 ? byte : YK_PANEL_NUL);
        truncate_to(input, input->size + 1);
        drop_byte_order_mark(input);
        /* Checked for each byte, because later ones could erase the start. */
        input->is_browser |= !input->has_begun && is_browser_start(input->text);
    }
}

/* Options get no reply, so they stay off, and the client keeps its own echo and line editing. */
static enum yk_telnet_state run_command(struct yk_panel_input *input, uint8_t byte)
{
    switch (byte) {
    case WILL:
    case WONT:
    case DO:
    case DONT:
        return YK_TELNET_OPTION;
    case SB:
        return YK_TELNET_SUBNEGOTIATION;
    case EC:
        erase_character(input);
        break;
    case EL:
        while (!starts_line(input, input->size)) {
            erase_character(input);
        }
        break;
    case IAC:
        add_data(input, IAC);
        break;
    default:
        if (byte < xEOF) { /* no command: a raw client sent the Latin-1 letter 0xff */
            add_data(input, IAC);
            add_data(input, byte);
        }
    }
    return YK_TELNET_DATA;
}

static enum yk_telnet_state add_byte(struct yk_panel_input *input, uint8_t byte)
{
    switch (input->telnet) {
    case YK_TELNET_DATA:
        if (byte == IAC) {
            return YK_TELNET_COMMAND;
        }
        add_data(input, byte);
        break;
    case YK_TELNET_COMMAND:
        return run_command(input, byte);
    case YK_TELNET_OPTION:
        break;
    case YK_TELNET_SUBNEGOTIATION:
        return byte == IAC ? YK_TELNET_SUBNEGOTIATION_COMMAND : YK_TELNET_SUBNEGOTIATION;
    case YK_TELNET_SUBNEGOTIATION_COMMAND:
        return byte == SE ? YK_TELNET_DATA : YK_TELNET_SUBNEGOTIATION;
    }
    return YK_TELNET_DATA;
}

size_t yk_panel_input_room(const struct yk_panel_input *input)
{
    return input->size < YK_PANEL_LINE_MAX ? YK_PANEL_LINE_MAX - input->size : 0;
}

void yk_panel_input_add(struct yk_panel_input *input, const uint8_t *bytes, size_t count)
{
    assert(count <= yk_panel_input_room(input));
    for (size_t i = 0; i < count && !input->is_browser; i++) {
        input->telnet = add_byte(input, bytes[i]);
    }
    if (input->is_browser) {
        yk_panel_input_clear(input);
    }
}

void yk_panel_input_drop(struct yk_panel_input *input, size_t count)
{
    assert(count <= input->size);
    input->size -= count;
    memmove(input->text, input->text + count, input->size + 1);
}

/* A line is handled at the first byte of its ending, because no other may follow. */
static void skip_rest_of_ending(struct yk_panel_input *input)
{
    size_t returns = strspn(input->text, "\r");

    if (input->ending == '\r' && input->text[returns] == '\n') {
        yk_panel_input_drop(input, returns + 1);
        input->ending = 0;
    } else if (input->ending == '\n' && returns > 0) {
        yk_panel_input_drop(input, 1);
        input->ending = 0;
    }
}

bool yk_panel_input_line(struct yk_panel_input *input, const char *ends,
                         char line[YK_PANEL_LINE_MAX])
{
    size_t end, size;

    skip_rest_of_ending(input);
    end = strcspn(input->text, ends);
    if (end == input->size || end >= YK_PANEL_LINE_MAX) {
        return false;
    }
    size = end;
    while (size > 0 && (input->text[size - 1] == ' ' || input->text[size - 1] == '\t')) {
        size--;
    }
    memcpy(line, input->text, size);
    line[size] = 0;
    input->ending = input->text[end];
    input->has_begun = true;
    yk_panel_input_drop(input, end + 1);
    return true;
}

bool yk_panel_input_is_blank(const struct yk_panel_input *input)
{
    return strspn(input->text, " \t\r\n") == input->size;
}

void yk_panel_input_clear(struct yk_panel_input *input)
{
    truncate_to(input, 0);
}
