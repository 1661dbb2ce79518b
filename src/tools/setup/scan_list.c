#include "setup/scan_list.h"

#include <ctype.h>
#include <utf8proc.h>

#include "base/name.h"
#include "cli/control/client.h"
#include "config/site_file.h"
#include "setup/address.h"
#include "setup/appliance.h"
#include "setup/cell.h"
#include "setup/memory.h"
#include "setup/roster.h"

#define SLUG_MAX 40
#define MONTHS "jan-feb-mar-apr-may-jun-jul-aug-sep-oct-nov-dec-"

/* ---- IDs and names */

static bool is_used(const struct yk_scan_row *rows, size_t count, const struct yk_scan_row *own,
                    const struct yk_inventory *inventory, const char *word)
{
    for (const struct yk_scan_row *row = rows; row < rows + count; row++) {
        if (row != own && (yk_name_equal(row->id.text, word) || yk_name_equal(row->name, word))) {
            return true;
        }
    }
    return yk_inventory_find_name(inventory, word) != NULL;
}

/* Writes "café-tv-1" as "cafe-tv-1". Writes "" if ASCII cannot represent the name. */
static void make_slug(char slug[SLUG_MAX + 1], const char *name)
{
    utf8proc_uint8_t *plain = NULL;
    size_t size = 0;

    utf8proc_map((const utf8proc_uint8_t *)name, 0, &plain,
                 UTF8PROC_NULLTERM | UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD |
                     UTF8PROC_STRIPMARK);
    for (const uint8_t *at = yk_checked(plain); *at != 0 && size < SLUG_MAX; at++) {
        if (isascii(*at) && isalnum(*at)) {
            slug[size++] = (char)*at;
        } else if (size > 0 && slug[size - 1] != '-') {
            slug[size++] = '-';
        }
    }
    slug[size - (size > 0 && slug[size - 1] == '-')] = '\0';
    free(plain);
}

/* Spreadsheets turn cells such as 007, 1-2 and dec-1 into numbers and dates. */
static bool looks_like_value(const char *slug)
{
    char month[sizeof "dec-"];

    snprintf(month, sizeof month, "%.4s", slug);
    return isdigit((unsigned char)slug[0]) ||
           (strlen(month) == 4 && month[3] == '-' && strstr(MONTHS, month) != NULL);
}

static void choose_id(struct yk_scan_row *rows, size_t count, struct yk_scan_row *row,
                      const struct yk_inventory *inventory)
{
    const char *prefix = row->probe->role == YK_ROLE_PRODUCER ? "tx" : "rx";
    const uint8_t *ip = row->probe->address.ip;
    char slug[SLUG_MAX + 1], id[YK_ID_MAX + 1];

    make_slug(slug, row->name);
    if (looks_like_value(slug) || yk_site_file_reserves(slug)) {
        snprintf(id, sizeof id, "%s-%s", prefix, slug);
    } else {
        snprintf(id, sizeof id, "%s", slug);
    }
    for (unsigned attempt = 1; id[0] == '\0' || is_used(rows, count, row, inventory, id);
         attempt++) {
        snprintf(id, sizeof id, "%s-%u-%u", prefix, ip[2], ip[3]);
        if (attempt > 1) {
            yk_append(id, sizeof id, "-", "%u", attempt);
        }
    }
    yk_id_parse(&row->id, yk_slice_of(id));
}

static void note_shared_channel(struct yk_scan_row *rows, size_t count, struct yk_probe *probe)
{
    for (size_t i = 0; i < count && probe->role == YK_ROLE_PRODUCER; i++) {
        const struct yk_probe *other = rows[i].probe;

        if (other != probe && other->role == YK_ROLE_PRODUCER && probe->channel != YK_NO_CHANNEL &&
            other->channel == probe->channel) {
            yk_append(probe->problem, sizeof probe->problem, "; it also ",
                      "uses the same channel as %s; change one in its web interface, or if they "
                      "are in Flexible mode, import them with that mode and their real channels",
                      YK_ADDRESS_TEXT(&other->address));
            return;
        }
    }
}

/* The device that took over by itself may have been no spare, but a stranger that got the address. */
static void note_displaced(const struct yk_inventory *inventory, struct yk_probe *probe)
{
    for (size_t i = 0; i < inventory->count; i++) {
        const struct yk_known_node *node = &inventory->nodes[i];

        if (yk_mac_matches(node->record.replaced, probe->parsed_mac)) {
            yk_append(probe->problem, sizeof probe->problem, "; it also ",
                      "was the device of %s until another took over at %s; if that is no spare, "
                      "run \"yoke replace %s --host %s\" and scan again",
                      node->id.text, YK_ADDRESS_TEXT(&node->address), node->id.text,
                      YK_ADDRESS_TEXT(&probe->address));
            return;
        }
    }
}

/* Ways to recognize the node of a device, the most reliable first. */
enum match { BY_BOTH, BY_MAC, BY_ADDRESS, MATCH_END };

static struct yk_known_node *find_node(const struct yk_inventory *inventory,
                                       const struct yk_probe *probe, enum match match)
{
    struct yk_known_node *node = match == BY_MAC
                                     ? yk_inventory_find_mac(inventory, probe->parsed_mac)
                                     : yk_inventory_find_address(inventory, &probe->address);

    if (match == BY_BOTH) {
        return yk_known_node_has_device(node, probe) ? node : NULL;
    }
    /* A transmitter is no spare for a screen, nor a receiver for a source. */
    return node != NULL && (probe->role == YK_ROLE_NONE || node->role == YK_ROLE_NONE ||
                            probe->role == node->role)
               ? node
               : NULL;
}

static void match_nodes(struct yk_scan_row *rows, size_t count, struct yk_inventory *inventory,
                        enum match match)
{
    for (struct yk_scan_row *row = rows; row < rows + count; row++) {
        struct yk_known_node *node = row->is_added ? NULL : find_node(inventory, row->probe, match);

        if (node != NULL) {
            yk_cell_make_name(row->name, node->name);
            yk_appliance_assume_role(row->probe, match != BY_ADDRESS ? node->role : YK_ROLE_NONE);
            if (node->is_flexible) { /* an import of this list must not bring an old number back */
                row->probe->channel = node->channel;
            }
            row->id = node->id;
            row->is_added = node->is_excluded = true;
        }
    }
}

void yk_scan_list_name(struct yk_scan_row *rows, size_t count, struct yk_inventory *inventory)
{
    bool *is_shared = yk_array_new(count, sizeof *is_shared);

    for (enum match match = 0; match < MATCH_END; match++) {
        match_nodes(rows, count, inventory, match);
    }
    for (struct yk_scan_row *row = rows; row < rows + count; row++) {
        if (!row->is_added) {
            yk_cell_make_name(row->name, row->probe->name);
            yk_appliance_assume_role(row->probe, YK_ROLE_NONE);
            note_displaced(inventory, row->probe);
        }
        note_shared_channel(rows, count, row->probe);
    }
    for (size_t i = 0; i < count; i++) {
        is_shared[i] = !rows[i].is_added && rows[i].name[0] != '\0' &&
                       is_used(rows, count, &rows[i], inventory, rows[i].name);
    }
    for (size_t i = 0; i < count; i++) {
        if (is_shared[i]) { /* such as a factory default */
            rows[i].name[0] = '\0';
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (!rows[i].is_added) {
            choose_id(rows, count, &rows[i], inventory);
        }
    }
    free(is_shared);
}

/* ---- output */

/* Without a byte order mark, Excel reads UTF-8 as Windows-1252. */
static bool needs_byte_order_mark(const struct yk_scan_row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (const char *at = rows[i].name; *at != '\0'; at++) {
            if (!isascii((unsigned char)*at)) {
                return true;
            }
        }
    }
    return false;
}

static void write_row(FILE *out, const struct yk_scan_row *row)
{
    const struct yk_probe *probe = row->probe;
    char channel[sizeof "-2147483648"] = "";
    const char *const fields[YK_SCAN_FIELDS] = {
        [YK_FIELD_ID] = row->id.text,
        [YK_FIELD_NAME] = row->name,
        [YK_FIELD_HOST] = YK_ADDRESS_TEXT(&probe->address),
        [YK_FIELD_ROLE] = probe->role != YK_ROLE_NONE ? yk_appliance_role_word(probe->role) : "",
        [YK_FIELD_CHANNEL] = channel,
        [YK_FIELD_ROOM] = "",
        [YK_FIELD_NUMBER] = ""};
    const char *const extras[] = {probe->model, probe->firmware, probe->mac, probe->problem};

    if (probe->channel != YK_NO_CHANNEL) {
        snprintf(channel, sizeof channel, "%d", probe->channel);
    }
    for (size_t i = 0; i < YK_SCAN_FIELDS + sizeof extras / sizeof *extras; i++) {
        fputs(i > 0 ? "," : "", out);
        yk_cell_write(out, i < YK_SCAN_FIELDS ? fields[i] : extras[i - YK_SCAN_FIELDS]);
    }
    fputc('\n', out);
}

void yk_scan_list_write_csv(FILE *out, const struct yk_scan_row *rows, size_t count)
{
    fputs(needs_byte_order_mark(rows, count) ? "\xef\xbb\xbf" : "", out);
    for (enum yk_field field = 0; field < YK_SCAN_FIELDS; field++) {
        fprintf(out, "%s,", yk_field_names[field]);
    }
    fputs(YK_ROSTER_EXTRA_COLUMNS "\n", out);
    for (size_t i = 0; i < count; i++) {
        write_row(out, &rows[i]);
    }
}

static const char *or_null(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

void yk_scan_list_print_json(const struct yk_scan_row *rows, size_t count)
{
    for (const struct yk_scan_row *row = rows; row < rows + count; row++) {
        const struct yk_probe *probe = row->probe;
        json_t *object = json_pack(
            "{s:i, s:s, s:s, s:s?, s:s, s:s?, s:o?, s:s?, s:s?, s:s?, s:s?, s:s?, s:b, s:b, s:b, "
            "s:s?}",
            "v", 1, "type", "appliance", "id", row->id.text, "name", or_null(row->name), "host",
            YK_ADDRESS_TEXT(&probe->address), "role",
            probe->role != YK_ROLE_NONE ? yk_appliance_role_word(probe->role) : NULL, "channel",
            probe->channel != YK_NO_CHANNEL ? json_integer(probe->channel) : NULL, "device_name",
            or_null(probe->name), "model", or_null(probe->model), "firmware",
            or_null(probe->firmware), "mac", or_null(probe->mac), "status", or_null(probe->status),
            "added", row->is_added, "old_firmware", probe->has_old_firmware, "flexible",
            probe->seems_flexible, "problem", or_null(probe->problem));

        yk_client_print_json(yk_checked(object));
        json_decref(object);
    }
}
