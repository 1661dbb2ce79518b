/* scan: lists the appliances in one range of addresses. */
#include <arpa/inet.h>

#include "base/subnet.h"
#include "command/print.h"
#include "setup/address.h"
#include "setup/appliance.h"
#include "setup/memory.h"
#include "setup/scan_list.h"
#include "setup/setup.h"

#define OTHERS_SHOWN_MAX 10

struct range {
    uint32_t first; /* in host byte order */
    size_t count;
};

static struct yk_endpoint address_at(struct range range, size_t index)
{
    struct yk_endpoint address = {.port = YK_APPLIANCE_PORT};
    uint32_t ip = htonl(range.first + (uint32_t)index);

    memcpy(address.ip, &ip, sizeof address.ip);
    return address;
}

static bool parse_range(struct range *range, const char *text, struct yk_refusal *why)
{
    struct yk_subnet subnet;

    if (!yk_subnet_parse_scan(&subnet, text, why)) {
        why->exit = YK_EXIT_USAGE;
        return false;
    }
    *range = (struct range){subnet.network, (size_t)~subnet.mask + 1};
    if (range->count > 2) { /* without the network and broadcast addresses */
        *range = (struct range){range->first + 1, range->count - 2};
    }
    return true;
}

/* One of them may be an appliance that is hung, needs a login, or has no API. */
static void report_others(const struct yk_probe *probes, size_t count)
{
    size_t others = 0;

    for (size_t i = 0; i < count; i++) {
        if (probes[i].outcome == YK_PROBE_UNRECOGNIZED && others++ < OTHERS_SHOWN_MAX) {
            yk_print_error("not listed: %s %s", YK_ADDRESS_TEXT(&probes[i].address),
                           probes[i].problem);
        }
    }
    if (others > OTHERS_SHOWN_MAX) {
        yk_print_error("not listed: %zu more hosts that are not appliances",
                       others - OTHERS_SHOWN_MAX);
    }
}

static void report_found(const struct yk_scan_row *rows, size_t count)
{
    size_t transmitters = 0, problems = 0;

    for (size_t i = 0; i < count; i++) {
        const struct yk_probe *probe = rows[i].probe;

        transmitters += probe->role == YK_ROLE_PRODUCER;
        if (probe->problem[0] != '\0') {
            yk_print_error("warning: %s %s", YK_ADDRESS_TEXT(&probe->address), probe->problem);
            problems++;
        }
    }
    yk_print_error("found %zu appliance%s: %zu transmitter%s, %zu with a problem", count,
                   count == 1 ? "" : "s", transmitters, transmitters == 1 ? "" : "s", problems);
}

/* Returns how many appliances it has printed. */
static size_t list(struct yk_probe *probes, size_t probe_count, bool is_json)
{
    struct yk_scan_row *rows = yk_array_new(probe_count, sizeof *rows);
    struct yk_inventory inventory;
    struct yk_refusal ignored; /* a user who cannot read the node files gets new IDs */
    size_t count = 0;

    for (size_t i = 0; i < probe_count; i++) {
        if (probes[i].outcome == YK_PROBE_USABLE || probes[i].outcome == YK_PROBE_UNUSABLE) {
            rows[count++].probe = &probes[i];
        }
    }
    yk_inventory_load(&inventory, NULL, &ignored);
    yk_scan_list_name(rows, count, &inventory);
    if (is_json) {
        yk_scan_list_print_json(rows, count);
    } else {
        yk_scan_list_write_csv(stdout, rows, count);
    }
    fflush(stdout);
    report_others(probes, probe_count);
    if (count > 0) {
        report_found(rows, count);
    }
    yk_inventory_free(&inventory);
    free(rows);
    return count;
}

static bool scan(struct range range, const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_probe *probes = yk_array_new(range.count, sizeof *probes);
    bool has_found;

    for (size_t i = 0; i < range.count; i++) {
        probes[i] = (struct yk_probe){.address = address_at(range, i), .wants_name = true};
    }
    yk_progress("scanning %s", options->words[0]);
    has_found = yk_appliance_probe_all(probes, range.count, why) &&
                (list(probes, range.count, options->json) > 0 ||
                 yk_refuse(why, YK_EXIT_UNANSWERED,
                           "scan: no appliance responded in %s; check the range, and that this "
                           "host can reach port 80 there",
                           options->words[0]));
    free(probes);
    return has_found;
}

int yk_scan(const struct yk_options *options)
{
    struct range range = {0};
    struct yk_refusal why;

    if (!parse_range(&range, options->words[0], &why) || !scan(range, options, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    return YK_EXIT_OK;
}
