/* The server's side of Blackmagic's Videohub Ethernet protocol (docs/api/panel-protocols.md#videohub). */
#include <stdlib.h>

#include "control/core/model/values.h"
#include "control/panels/panel.h"
#include "service/log.h"

#define PREAMBLE "PROTOCOL PREAMBLE:\nVersion: 2.8\n\n"
#define BLOCK_BYTES_MAX (64 * 1024)
#define LOCK_MINUTES (24 * 60)
#define AFTER_ACK_MS 10 /* Q-SYS drops what follows an ACK in the same read */

static const char *const headers[YK_COLUMN_END] = {
    [YK_COLUMN_INPUT_LABELS] = "INPUT LABELS:",
    [YK_COLUMN_OUTPUT_LABELS] = "OUTPUT LABELS:",
    [YK_COLUMN_LOCKS] = "VIDEO OUTPUT LOCKS:",
    [YK_COLUMN_ROUTES] = "VIDEO OUTPUT ROUTING:",
};

struct videohub {
    struct yk_panel panel;
    unsigned inputs, outputs; /* that the panel was told */

    /* The block that is being read, or was read last. */
    size_t size; /* 0: it has ended */
    char header[64];
    enum yk_column column;
    bool has_items, is_wrong;
    int16_t items[YK_LABELS_MAX];  /* by index: an input, or a lock's letter; -1: none */
    bool wants_block, wants_locks; /* what is left to do for it */
};

static enum yk_column column_of(const char *header)
{
    enum yk_column column = 0;

    while (column < YK_COLUMN_END && !yk_text_is(header, headers[column])) {
        column++;
    }
    return column;
}

static unsigned count_of(const struct videohub *hub, enum yk_column column)
{
    return column == YK_COLUMN_INPUT_LABELS ? hub->inputs : hub->outputs;
}

/* ---- what is sent */

static void write_item(const struct videohub *hub, enum yk_column column, unsigned index)
{
    const struct yk_panel *panel = &hub->panel;
    const struct yk_matrix *matrix = &panel->panels->matrix;

    if (column == YK_COLUMN_ROUTES) {
        unsigned input = yk_matrix_input(matrix, index);

        fprintf(panel->out, "%u %u\n", index, input < hub->inputs ? input : 0);
    } else if (column == YK_COLUMN_LOCKS) {
        fprintf(panel->out, "%u %c\n", index,
                matrix->cells[column][index].value == 0             ? 'U'
                : yk_matrix_is_owner(matrix, index, &panel->caller) ? 'O'
                                                                    : 'L');
    } else {
        fprintf(panel->out, "%u %s\n", index, matrix->labels[column][index]);
    }
}

/* Writes the items that have changed after `since`, if there are any; 0: the whole block. */
static void write_column(const struct videohub *hub, enum yk_column column, uint64_t since)
{
    const struct yk_cell *cells = hub->panel.panels->matrix.cells[column];
    unsigned index = 0, count = count_of(hub, column);

    while (since != 0 && index < count && cells[index].changed <= since) {
        index++;
    }
    if (since == 0 || index < count) {
        fprintf(hub->panel.out, "%s\n", headers[column]);
        for (; index < count; index++) {
            if (since == 0 || cells[index].changed > since) {
                write_item(hub, column, index);
            }
        }
        fputs("\n", hub->panel.out);
    }
}

/* Its id comes from the configuration, so a spare host with the same one is the same device. */
static void write_device(const struct videohub *hub)
{
    const struct yk_panel_settings *settings = hub->panel.panels->settings;
    char model[YK_LABEL_SIZE], site[YK_LABEL_SIZE], listen[YK_ENDPOINT_TEXT_MAX];

    yk_label_clean(model, sizeof model, settings->model, "yoke");
    yk_label_clean(site, sizeof site, settings->site, "yoke");
    yk_endpoint_text(listen, &settings->listen);
    fprintf(hub->panel.out,
            "VIDEOHUB DEVICE:\nDevice present: true\nModel name: %s\nFriendly name: %s\n"
            "Unique ID: %08X\nVideo inputs: %u\nVideo processing units: 0\nVideo outputs: %u\n"
            "Video monitoring outputs: 0\nSerial ports: 0\n\n",
            model, site,
            (unsigned)yk_checksum(yk_checksum(0, yk_slice_of(site)), yk_slice_of(listen)),
            hub->inputs, hub->outputs);
}

/* A block that we do not have is empty: some clients wait for one. */
static void write_block(const struct videohub *hub, const char *header)
{
    if (column_of(header) != YK_COLUMN_END) {
        write_column(hub, column_of(header), 0);
    } else if (yk_text_is(header, "VIDEOHUB DEVICE:")) {
        write_device(hub);
    } else if (yk_text_is(header, "PROTOCOL PREAMBLE:")) {
        fputs(PREAMBLE, hub->panel.out);
    } else {
        fprintf(hub->panel.out, "%s\n%s\n", header,
                yk_text_is(header, "CONFIGURATION:") ? "Take Mode: false\n" : "");
    }
}

/* Other counts make it another device, and all blocks but the preamble are sent again. */
static void write_due(struct yk_panel *panel)
{
    struct videohub *hub = (struct videohub *)panel;
    const struct yk_matrix *matrix = &panel->panels->matrix;
    unsigned inputs = matrix->inputs < YK_LABELS_MAX ? matrix->inputs : YK_LABELS_MAX,
             outputs = matrix->outputs < YK_LABELS_MAX ? matrix->outputs : YK_LABELS_MAX;
    bool is_new = inputs != hub->inputs || outputs != hub->outputs;

    if (hub->wants_block) {
        hub->wants_block = false;
        write_block(hub, hub->header);
    }
    if (is_new) {
        hub->inputs = inputs;
        hub->outputs = outputs;
        fputs(panel->seen == 0 ? PREAMBLE : "", panel->out);
        write_device(hub);
    }
    for (enum yk_column column = 0; column < YK_COLUMN_END; column++) {
        write_column(hub, column, is_new ? 0 : panel->seen);
    }
    if (is_new) {
        write_block(hub, "CONFIGURATION:");
        write_block(hub, "END PRELUDE:");
    }
    if (is_new && (inputs < matrix->inputs || outputs < matrix->outputs)) {
        yk_log(YK_LOG_WARNING,
               "videohub: screen numbers above %d and source numbers above %d are not supported; "
               "renumber them, or use the line protocol",
               YK_LABELS_MAX, YK_LABELS_MAX - 1);
    }
}

/* ---- requests */

/* It owns `outputs`. */
static json_t *request_of(const struct yk_panel *panel, enum yk_column column, json_t *outputs)
{
    return json_pack("{s:i, s:o, s:I}", "column", column, "outputs", outputs, "began",
                     (json_int_t)panel->panels->matrix.clock);
}

/* Whatever came of a request, all panels get its outputs as they are now, but only once: Companion
 * takes the last route but one for the previous route. */
static void answered(struct yk_panel *panel, size_t index, const json_t *answer)
{
    const json_t *request = json_array_get(panel->requests, index), *output;
    enum yk_column column = (enum yk_column)yk_integer_of(request, "column");
    struct yk_matrix *matrix = &panel->panels->matrix;
    size_t i;

    json_array_foreach (json_object_get(request, "outputs"), i, output) {
        unsigned place = (unsigned)json_integer_value(output);

        if (matrix->cells[column][place].changed <= (uint64_t)yk_integer_of(request, "began")) {
            yk_matrix_touch(matrix, column, place);
        }
    }
    if (yk_text_of(answer, "error") != NULL) { /* neither the protocol nor control's log says why */
        yk_log(YK_LOG_INFO, "videohub: refused a request from %s: %s", panel->address,
               yk_text_of(answer, "text"));
    }
    json_array_remove(panel->requests, index);
}

static void request_routes(struct videohub *hub)
{
    struct yk_matrix *matrix = &hub->panel.panels->matrix;
    json_t *lines = json_array(), *outputs = json_array();

    for (unsigned output = 0; output < YK_LABELS_MAX; output++) {
        const char *screen, *source;

        if (hub->items[output] < 0) {
            continue;
        }
        screen = yk_matrix_id(matrix, YK_ROLE_CONSUMER, output + 1);
        source = yk_matrix_id(matrix, YK_ROLE_PRODUCER, (unsigned)hub->items[output]);
        if (screen == NULL || (source == NULL && hub->items[output] != 0)) {
            yk_matrix_touch(matrix, YK_COLUMN_ROUTES, output);
        } else {
            json_array_append_new(lines,
                                  json_pack("{s:s, s:s?}", "screen", screen, "source", source));
            json_array_append_new(outputs, json_integer(output));
        }
    }
    if (json_array_size(lines) > 0) {
        yk_panel_call(&hub->panel, request_of(&hub->panel, YK_COLUMN_ROUTES, json_incref(outputs)),
                      "POST", "/switch", NULL,
                      json_pack("{s:O, s:b}", "lines", lines, "partial", true));
    }
    json_decref(lines);
    json_decref(outputs);
}

static void request_lock(struct yk_panel *panel, unsigned output, int letter)
{
    const char *screen = yk_matrix_id(&panel->panels->matrix, YK_ROLE_CONSUMER, output + 1);
    json_t *request;

    if (screen == NULL) {
        yk_matrix_touch(&panel->panels->matrix, YK_COLUMN_LOCKS, output);
        return;
    }
    request = request_of(panel, YK_COLUMN_LOCKS, json_pack("[i]", output));
    if (letter == 'O') {
        yk_panel_call(panel, request, "PUT", "/locks", NULL,
                      json_pack("{s:[s], s:i}", "screens", screen, "minutes", LOCK_MINUTES));
    } else {
        yk_panel_call(panel, request, "DELETE", "/locks/#", screen,
                      letter == 'F'
                          ? json_pack("{s:s+}", "reason", "forced unlock from ", panel->address)
                          : json_object());
    }
}

/* One call for each output, so that a refusal stops no other. False: none is left. */
static bool request_next_lock(struct videohub *hub)
{
    for (unsigned output = 0; hub->wants_locks && output < YK_LABELS_MAX; output++) {
        if (hub->items[output] >= 0) {
            request_lock(&hub->panel, output, hub->items[output]);
            hub->items[output] = -1;
            return true;
        }
    }
    hub->wants_locks = false;
    return false;
}

/* Names are given on the page: a new label is answered with the old one. */
static void repeat_labels(struct videohub *hub)
{
    for (unsigned index = 0; index < YK_LABELS_MAX; index++) {
        if (hub->items[index] >= 0) {
            yk_matrix_touch(&hub->panel.panels->matrix, hub->column, index);
        }
    }
}

static void end_block(struct videohub *hub)
{
    hub->size = 0;
    if (hub->has_items && strstr(hub->header, " STATUS:") != NULL) {
        return;
    }
    fputs(hub->is_wrong ? "NAK\n\n" : "ACK\n\n", hub->panel.out);
    if (hub->is_wrong) {
        return;
    }
    yk_panel_pause(&hub->panel, AFTER_ACK_MS);
    if (!hub->has_items || hub->column == YK_COLUMN_END) {
        hub->wants_block = !yk_text_is(hub->header, "PING:");
    } else if (hub->column == YK_COLUMN_ROUTES) {
        request_routes(hub);
    } else if (hub->column == YK_COLUMN_LOCKS) {
        hub->wants_locks = true;
        request_next_lock(hub);
    } else {
        repeat_labels(hub);
    }
}

/* ---- what is received */

static void read_header(struct videohub *hub, const char *line)
{
    size_t size = strspn(line, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 ");

    hub->is_wrong =
        line[0] < 'A' || size + 1 >= sizeof hub->header || strcmp(line + size, ":") != 0;
    strcpy(hub->header, hub->is_wrong ? "" : line);
    hub->column = column_of(hub->header);
    hub->has_items = false;
    memset(hub->items, -1, sizeof hub->items);
}

/* Reads a number below `count`, and the blanks after it; -1: there is none. */
static int read_index(const char **at, unsigned count)
{
    size_t size = strspn(*at, "0123456789"), blanks = strspn(*at + size, " ");
    unsigned long index = strtoul(*at, NULL, 10);

    *at += size + blanks;
    return size > 0 && (blanks > 0 || **at == 0) && index < count ? (int)index : -1;
}

static bool read_item(struct videohub *hub, const char *at)
{
    int index, value = 0;

    if (hub->column == YK_COLUMN_END) {
        return yk_text_is(hub->header, "CONFIGURATION:");
    }
    if ((index = read_index(&at, count_of(hub, hub->column))) < 0) {
        return false;
    }
    if (hub->column == YK_COLUMN_ROUTES) {
        value = read_index(&at, hub->inputs);
        value = *at == 0 ? value : -1;
    } else if (hub->column == YK_COLUMN_LOCKS) {
        value = strlen(at) == 1 && strchr("OUF", *at) != NULL ? *at : -1;
    }
    hub->items[index] = (int16_t)value;
    return value >= 0;
}

static bool read_block(struct yk_panel *panel)
{
    struct videohub *hub = (struct videohub *)panel;
    char line[YK_PANEL_LINE_MAX];

    if (request_next_lock(hub)) {
        return true;
    }
    while (yk_panel_line(panel, "\r\n", line)) {
        if (line[0] == 0 && hub->size > 0) {
            end_block(hub);
            return true;
        }
        if (hub->size > 0) {
            hub->has_items = true;
            hub->is_wrong = hub->is_wrong || !read_item(hub, line);
        } else if (line[0] != 0) {
            read_header(hub, line);
        }
        if ((hub->size += strlen(line)) > BLOCK_BYTES_MAX) {
            yk_panel_end(panel, "block too long; terminate each block with an empty line");
        }
    }
    if (yk_panel_is_cut_off(panel, hub->size > 0,
                            "last block ignored; terminate each block with an empty line")) {
        fputs("NAK\n\n", panel->out);
        return true;
    }
    return false;
}

const struct yk_dialect yk_dialect_videohub = {
    .size = sizeof(struct videohub),
    .too_many =
        PREAMBLE "VIDEOHUB DEVICE:\nDevice present: false\nReason: too many connections\n\n",
    .if_held = "Companion also listens on port 9990 when its Videohub panel surface is enabled",
    .is_announced = true,
    .read = read_block,
    .answered = answered,
    .write = write_due,
};
