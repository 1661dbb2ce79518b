#include "box/nodes/rack.h"

#include <stdlib.h>
#include <string.h>

#include "base/subnet.h"
#include "box/link/arguments.h"
#include "box/nodes/cleanup.h"
#include "box/nodes/command.h"
#include "box/nodes/node.h"
#include "media/jap.h"

#define ROWS_MAX 256
#define FIRST_ROW 2 /* after the header */

bool yk_box_scan(const json_t *arguments, struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        {"range", 0, YK_BOX_TEXT, YK_BOX_REQUIRED, 0, 64}, {0}};
    struct yk_box_value range;
    struct yk_refusal why;

    if (!yk_box_arguments_read(&range, table, arguments, reply)) {
        return false;
    }
    if (!yk_subnet_parse_scan(&(struct yk_subnet){0}, range.text, &why)) {
        return yk_box_fail(reply, YK_BOX_INVALID, "range", "%s", why.text + why.cause);
    }

    struct yk_run scan = {.argv = {"yoke", "scan", "--json", range.text}};
    bool good = yk_box_command_run(&scan, reply) || scan.status == YK_EXIT_UNANSWERED;

    if (good) {
        json_t *rows = json_array();

        for (char *rest = scan.output; rest != NULL;) {
            json_array_append_new(rows, json_loads(strsep(&rest, "\n"), 0, NULL));
        }
        *reply = (struct yk_box_reply){.result = json_pack("{s:o}", "appliances", rows)};
    }
    return good;
}

struct row {
    struct yk_box_value host, name, id, role, mac, channel, switching;
    bool has_channel;
    struct yk_id node;
    bool is_new;
};

static bool read_row(struct row *row, const json_t *object, const char *box,
                     struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        YK_BOX_ARGUMENT(struct row, host, TEXT, REQUIRED, 1, 32),
        YK_BOX_ARGUMENT(struct row, name, TEXT, OPTIONAL, 0, YK_NAME_BYTES_MAX),
        YK_BOX_ARGUMENT(struct row, id, TEXT, OPTIONAL, 0, YK_ID_MAX),
        YK_BOX_ARGUMENT(struct row, role, TEXT, OPTIONAL, 0, 16),
        YK_BOX_ARGUMENT(struct row, mac, TEXT, OPTIONAL, 0, 32),
        YK_BOX_ARGUMENT(struct row, channel, INTEGER, OPTIONAL, 0, YK_JAP_CHANNEL_MAX),
        YK_BOX_ARGUMENT(struct row, switching, TEXT, OPTIONAL, 0, 16),
        {0}};
    json_t *known = json_object(); /* a scan's row has more members */
    struct yk_box_node node = {0};

    for (const struct yk_box_argument *member = table; member->name != NULL; member++) {
        json_object_set(known, member->name, json_object_get(object, member->name));
    }

    bool good = yk_box_arguments_read(row, table, known, reply);

    row->is_new = !good || row->id.text == NULL ||
                  !yk_box_node_read(&node, row->id.text, &(struct yk_box_reply){0}) ||
                  node.type != YK_BOX_NODE_APPLIANCE;
    row->node = node.id;
    row->has_channel = json_is_integer(json_object_get(known, "channel"));
    if (row->is_new && (row->name.text == NULL || row->name.text[0] == '\0')) {
        row->name = row->id;
    }
    json_decref(node.view);
    json_decref(known);
    return good && (!row->is_new || yk_box_node_make_id(&row->node, box, reply));
}

static void write_cell(FILE *sheet, const char *text, char end)
{
    fputc('"', sheet);
    for (; text != NULL && *text != '\0'; text++) {
        fprintf(sheet, "%s%c", *text == '"' ? "\"" : "", *text);
    }
    fprintf(sheet, "\"%c", end);
}

static char *make_sheet(const struct row *rows, size_t count)
{
    char *text = NULL;
    size_t size = 0;
    FILE *sheet = open_memstream(&text, &size);

    if (sheet == NULL) {
        abort();
    }
    fputs("channel,id,name,host,mac,switching,role\n", sheet);
    for (const struct row *row = rows; row < rows + count; row++) {
        fprintf(sheet, row->has_channel ? "%d," : ",", (int)row->channel.number);
        write_cell(sheet, row->node.text, ',');
        write_cell(sheet, row->name.text, ',');
        write_cell(sheet, row->host.text, ',');
        write_cell(sheet, row->mac.text, ',');
        write_cell(sheet, row->switching.text, ',');
        write_cell(sheet, row->role.text, '\n');
    }
    fclose(sheet);
    return text;
}

static bool blame_row(struct yk_box_reply *reply, size_t index)
{
    reply->reason = YK_BOX_INVALID;
    snprintf(reply->field, sizeof reply->field, "appliances.%zu", index);
    return false;
}

static json_t *list_imported(const struct row *rows, size_t count)
{
    json_t *list = json_array();
    struct yk_box_node node;

    for (const struct row *row = rows; row < rows + count; row++) {
        yk_box_node_read(&node, row->node.text, &(struct yk_box_reply){0});
        json_array_append_new(list, node.view);
    }
    return list;
}

static bool import_rows(const struct row *rows, size_t count, struct yk_box_reply *reply)
{
    char *sheet = make_sheet(rows, count);
    struct yk_run add = {.argv = {"yoke", "add", "--csv=-", "--preview", "--json"}, .input = sheet};
    size_t row = 0;
    bool good = yk_box_save(&add, &row, reply);

    if (good) {
        reply->result = json_pack("{s:o, s:o}", "imported", list_imported(rows, count), "nodes",
                                  yk_box_node_list());
    } else if (row >= FIRST_ROW && row - FIRST_ROW < count) {
        const char *text = strdupa(reply->error);

        yk_box_fail(reply, YK_BOX_INVALID, NULL, "%s: %s", rows[row - FIRST_ROW].host.text, text);
        blame_row(reply, row - FIRST_ROW);
    }
    if (add.status < 0) { /* it was killed, and could not undo its steps */
        yk_box_cleanup_run();
    }
    yk_box_cleanup_cancel();
    free(sheet);
    return good;
}

bool yk_box_import(const char *box, const json_t *arguments, struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        {"appliances", 0, YK_BOX_ARRAY, YK_BOX_REQUIRED, 1, ROWS_MAX}, {0}};
    static struct row rows[ROWS_MAX]; /* a process serves one request */
    struct yk_box_value list;

    if (!yk_box_arguments_read(&list, table, arguments, reply)) {
        return false;
    }

    json_t *new_ids = json_array();

    for (size_t i = 0; i < json_array_size(list.array); i++) {
        if (!read_row(&rows[i], json_array_get(list.array, i), box, reply)) {
            json_decref(new_ids);
            return blame_row(reply, i);
        }
        if (rows[i].is_new) {
            json_array_append_new(new_ids, json_string(rows[i].node.text));
        }
    }
    return yk_box_cleanup_note(YK_BOX_CLEANUP_APPLIANCES, new_ids, reply) &&
           import_rows(rows, json_array_size(list.array), reply);
}

bool yk_box_import_as(const char *box, const struct yk_id *id, const json_t *object,
                      struct yk_box_reply *reply)
{
    struct row row;

    if (!read_row(&row, object, box, reply)) {
        return false;
    }
    row.node = *id;
    return yk_box_cleanup_note(YK_BOX_CLEANUP_APPLIANCES, json_pack("[s]", id->text), reply) &&
           import_rows(&row, 1, reply);
}
