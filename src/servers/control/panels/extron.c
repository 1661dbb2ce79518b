#include "control/panels/extron.h"

#include <ctype.h>
#include <stdlib.h>

#include "control/core/model/values.h"

#define DIGITS "0123456789"
#define EXTRON_POLLS "!%&$QINSqins" /* the last characters of Extron's common queries */

/* Extron's "SOURCE*SCREEN!" needs no line end. */
static bool is_tie(const char *input)
{
    int size = 0;

    return sscanf(input, " %*[0-9]*%*[0-9]!%n", &size) == 0 && size > 0;
}

/* Most other Extron commands have no line end either. Returns their size once a tie follows them,
 * or once a driver's polling has filled the input; otherwise 0. A tie in quotes, in an Escape
 * command or after a third number is part of something else. */
static size_t find_unsupported(const struct yk_panel_input *input)
{
    const char *text = input->text;
    size_t start = strspn(text, " \t\r\n"), end = start + strcspn(text + start, "\r\n\"\x1b");
    bool is_full = yk_panel_input_room(input) == 0 &&
                   start + strspn(text + start, DIGITS "*" EXTRON_POLLS) == input->size;
    size_t size = 0;

    for (size_t at = start + 1; at < end; at++) {
        if (strchr(DIGITS "*", text[at - 1]) != NULL) {
            continue;
        }
        if (isdigit((unsigned char)text[at]) && is_tie(text + at)) {
            return at;
        }
        size = is_full ? at : 0;
    }
    return size;
}

static void run_tie(struct yk_panel *panel, char *text)
{
    unsigned long input = strtoul(text, &text, 10), number = strtoul(text + 1, NULL, 10);
    const char *source = yk_matrix_id(&panel->panels->matrix, YK_ROLE_PRODUCER, input),
               *screen = yk_matrix_id(&panel->panels->matrix, YK_ROLE_CONSUMER, number);

    if (source == NULL && input != 0) {
        yk_panel_reply(panel, json_string("E01"));
    } else if (screen == NULL) {
        yk_panel_reply(panel, json_string("E12"));
    } else {
        yk_panel_route(panel,
                       json_pack("{s:o}", "ok", json_sprintf("Out%lu In%lu All", number, input)),
                       screen, source);
    }
}

bool yk_extron_read(struct yk_panel *panel)
{
    char text[YK_PANEL_LINE_MAX];

    if (is_tie(panel->input.text) && yk_panel_line(panel, "!", text)) {
        run_tie(panel, text);
        return true;
    }

    size_t unsupported = find_unsupported(&panel->input);

    if (unsupported > 0) {
        yk_panel_input_drop(&panel->input, unsupported);
        yk_panel_reply(panel, json_string("E10"));
    }
    return unsupported > 0;
}

const char *yk_extron_error(const char *outcome)
{
    return yk_text_is(outcome, "forbidden") ? "E24" : "E22";
}
