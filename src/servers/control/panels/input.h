/* input.h - turns the bytes of a panel's connection into lines, without I/O. It skips Telnet
 * commands (RFC 854), applies Backspace, and accepts every usual line ending. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define YK_PANEL_LINE_MAX 1024 /* bytes, with its end; a longer line ends the connection */
#define YK_PANEL_NUL '\x1a'    /* ASCII's substitute character; stands for a NUL inside a line */

enum yk_telnet_state {
    YK_TELNET_DATA,
    YK_TELNET_COMMAND,        /* after IAC */
    YK_TELNET_OPTION,         /* after WILL, WONT, DO or DONT */
    YK_TELNET_SUBNEGOTIATION, /* after SB */
    YK_TELNET_SUBNEGOTIATION_COMMAND
};

/* Starts zeroed. */
struct yk_panel_input {
    char text[YK_PANEL_LINE_MAX + 2]; /* unread and terminated; one spare byte for a withheld IAC */
    size_t size;
    enum yk_telnet_state telnet;
    char ending;     /* of the last line, while the rest of that ending may still follow; or 0 */
    bool has_begun;  /* a line was read */
    bool is_browser; /* it began like HTTP or TLS; nothing is read from it */
};

/* Returns how many bytes yk_panel_input_add accepts now. */
size_t yk_panel_input_room(const struct yk_panel_input *input);
void yk_panel_input_add(struct yk_panel_input *input, const uint8_t *bytes, size_t count);
/* Moves the text before the first of `ends` into `line`, without trailing blanks, and drops that
 * end. CR LF, CR CR LF and LF CR count as one end. False: there is no such end yet. */
bool yk_panel_input_line(struct yk_panel_input *input, const char *ends,
                         char line[YK_PANEL_LINE_MAX]);
/* True if only blanks and line endings are unread. */
bool yk_panel_input_is_blank(const struct yk_panel_input *input);
/* Drops the first `count` bytes of the unread text. */
void yk_panel_input_drop(struct yk_panel_input *input, size_t count);
/* Drops the unread text. */
void yk_panel_input_clear(struct yk_panel_input *input);
