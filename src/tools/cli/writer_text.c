/* Text lines and a table for people. */
#include <arpa/inet.h>
#include <string.h>

#include "base/columns.h"
#include "base/escape.h"
#include "cli/node_warnings.h"
#include "cli/writer.h"
#include "command/print.h"
#include "diagnosis/location.h"
#include "diagnosis/media.h"
#include "diagnosis/remedy.h"
#include "diagnosis/trouble.h"
#include "diagnosis/usb.h"
#include "diagnosis/wall.h"

#define MEDIA_COLUMNS 32 /* media can be as long as a frame: only the beginning is shown */
#define CELL_MAX YK_ESCAPED_MAX(YK_NAME_BYTES_MAX)

enum column { ID, ROLE, KIND, STATE, SHOWS, AGE, ADDRESS, DEVICE, RELEASE, NAME, COLUMN_COUNT };

static const char *const titles[COLUMN_COUNT] = {
    [ID] = "ID",
    [ROLE] = "ROLE",
    [KIND] = "KIND",
    [STATE] = "STATE",
    [SHOWS] = "SOURCE / MEDIA",
    [AGE] = "SEEN",
    [NAME] = "NAME",
    [ADDRESS] = "ADDRESS",
    [DEVICE] = "DEVICE",
    [RELEASE] = "RELEASE",
};

/* One line of the table; its texts are escaped. */
struct row {
    char cells[COLUMN_COUNT][CELL_MAX];
};

static void set_cell(struct row *row, enum column column, struct yk_slice text)
{
    yk_escape(row->cells[column], CELL_MAX, (const char *)text.data, text.size);
}

static void set_media(struct row *row, struct yk_slice media)
{
    char *cell = row->cells[SHOWS];
    char brief[YK_MEDIA_TEXT_MAX];
    size_t cut;

    yk_media_brief(brief, media);
    set_cell(row, SHOWS, yk_slice_of(brief));
    cut = yk_columns_cut(cell, strlen(cell), MEDIA_COLUMNS);
    if (cell[cut] != '\0') {
        cut = yk_columns_cut(cell, strlen(cell), MEDIA_COLUMNS - 3);
        strcpy(cell + cut, "...");
    }
}

static void fill(struct row *row, const struct yk_roster *roster, const struct yk_peer *peer)
{
    struct yk_peer_text text;
    char address[INET_ADDRSTRLEN] = "-", age[32];

    text = yk_peer_text(peer);
    if (yk_peer_host(peer)[0] != 0) {
        inet_ntop(AF_INET, yk_peer_host(peer), address, sizeof address);
    } else if (yk_peer_place(peer).network != YK_OWN_NETWORK) {
        strcpy(address, "(relayed)");
    }
    set_cell(row, ID, yk_slice_of(peer->entry.id.text));
    set_cell(row, ROLE, yk_slice_of(yk_role_label(peer)));
    set_cell(row, KIND, yk_slice_of(yk_kind_name(peer->kind)));
    set_cell(row, STATE, yk_slice_of(yk_state_label(&roster->context->observer->site.peers, peer)));
    if (peer->role == YK_ROLE_PRODUCER && peer->has_media) {
        set_media(row, text.media);
    } else {
        set_cell(row, SHOWS,
                 yk_slice_of(peer->pairing.producer.size > 0 ? peer->pairing.producer.text : "-"));
    }
    set_cell(row, AGE, yk_slice_of(yk_duration(age, roster->now - peer->last_ann)));
    set_cell(row, ADDRESS, yk_slice_of(address));
    set_cell(row, DEVICE,
             yk_slice_of(yk_is_appliance(&peer->traits) ? yk_device_text(&peer->traits) : "-"));
    set_cell(row, RELEASE,
             yk_slice_of(peer->traits.release[0] != '\0' ? peer->traits.release : "-"));
    set_cell(row, NAME, text.name);
}

static void widen(size_t widths[COLUMN_COUNT], const struct row *row)
{
    for (int column = 0; column < COLUMN_COUNT; column++) {
        size_t width = yk_columns(row->cells[column], strlen(row->cells[column]));

        widths[column] = width > widths[column] ? width : widths[column];
    }
}

/* A column of width 0 is left out. */
static void print_row(FILE *out, const size_t widths[COLUMN_COUNT], const struct row *row)
{
    for (int column = 0; column < COLUMN_COUNT; column++) {
        const char *cell = row->cells[column];
        size_t width = yk_columns(cell, strlen(cell));
        bool is_last = column + 1 == COLUMN_COUNT;

        if (widths[column] > 0) {
            fprintf(out, "%s%*s", cell, is_last ? 0 : (int)(widths[column] - width + 2), "");
        }
    }
    fputc('\n', out);
}

static void print_reasons(FILE *out, const struct yk_roster *roster, const struct yk_peer *peer)
{
    char reason[YK_TROUBLE_MAX];
    const struct yk_site *site = &roster->context->observer->site;
    struct yk_condition condition = yk_condition_of(&site->peers, peer);
    struct yk_pairing waiting = yk_observer_waiting(roster->context->observer, &peer->entry.id);
    struct yk_wall_report wall;
    struct yk_node_warnings warnings;
    struct yk_notes notes;

    if (yk_verdict_text(reason, site, peer, &condition.verdict, roster->now)) {
        yk_print(out, "    %s [%s]", reason, yk_fault_info(condition.verdict.fault)->code);
    }
    if (waiting.version.n > 0) {
        yk_print(out, "    %s", yk_waiting_text(reason, &site->peers, &waiting.producer));
    }
    yk_notes_of(&notes, &site->peers, peer, &condition);
    for (size_t i = 0; i < notes.count; i++) {
        yk_print(out, "    %s", notes.list[i].text);
    }
    if (yk_wall_report(&wall, &site->peers, peer)) {
        yk_print(out, "    %s", wall.text);
    }
    yk_node_warnings_of(&warnings, &site->peers, peer, roster->own_clock_is_wrong);
    for (size_t i = 0; i < warnings.count; i++) {
        yk_print(out, "    %s", warnings.list[i]);
    }
    if (peer->presence == YK_PRESENCE_LIVE && peer->key[0] != '\0' &&
        strcmp(peer->key, roster->context->access.auth.next.fingerprint) == 0) {
        yk_print(out, "    signs with the second key, %s (psk_file_next)", peer->key);
    }
}

static void print_problems(FILE *out, const struct yk_roster *roster)
{
    const struct yk_problems *problems = &roster->problems;
    size_t screens, count = yk_problems_total(problems, &screens);
    size_t ports = yk_usb_count(problems->screens, problems->screen_count);
    char text[YK_PROBLEM_TEXT_MAX];
    struct yk_wall_problem wall;

    if (count == 0) {
        return;
    }
    if (roster->context->is_isolated) {
        yk_print(out, "check this host first: it is cut off, so this list may be wrong");
        return;
    }
    yk_print(out, "%zu problem%s, %s affected", count, count == 1 ? "" : "s",
             yk_consumers_text(text, screens, ports));
    for (size_t i = 0; i < problems->count; i++) {
        yk_print(out, "  check %s", yk_problem_text(text, problems, &problems->list[i]));
    }
    for (size_t i = 0; count > problems->count && i < roster->count; i++) {
        if (yk_wall_problem(&wall, problems->peers, roster->peers[i])) {
            yk_print(out, "  check %s", wall.text);
        }
    }
}

static void print_summary(FILE *out, const struct yk_roster *roster)
{
    const struct yk_context *context = roster->context;
    size_t live = 0;

    for (size_t i = 0; i < roster->count; i++) {
        live += !yk_is_offline(roster->peers[i]);
    }
    yk_print(out, "%zu of %zu nodes online at %s, %s%s", live, roster->count,
             yk_context_network(context), context->access.open ? "OPEN (not signed)" : "key ",
             context->access.auth.key.fingerprint);
}

static void roster(FILE *out, const struct yk_roster *roster)
{
    size_t widths[COLUMN_COUNT] = {0};
    bool has_devices = false, releases_differ = false;
    struct row row;

    if (roster->count > 0) {
        for (int column = 0; column < COLUMN_COUNT; column++) {
            strcpy(row.cells[column], titles[column]);
        }
        widen(widths, &row);
        for (size_t i = 0; i < roster->count; i++) {
            fill(&row, roster, roster->peers[i]);
            widen(widths, &row);
            has_devices = has_devices || yk_is_appliance(&roster->peers[i]->traits);
            releases_differ |=
                strcmp(roster->peers[i]->traits.release, roster->peers[0]->traits.release) != 0;
        }
        if (!releases_differ) {
            widths[RELEASE] = 0;
        }
        if (!has_devices) {
            widths[DEVICE] = 0;
        }
        for (int column = 0; column < COLUMN_COUNT; column++) {
            strcpy(row.cells[column], titles[column]);
        }
        print_row(out, widths, &row);
    }
    for (size_t i = 0; i < roster->count; i++) {
        fill(&row, roster, roster->peers[i]);
        print_row(out, widths, &row);
        print_reasons(out, roster, roster->peers[i]);
    }
    print_problems(out, roster);
    print_summary(out, roster);
    if (roster->count > 0 && roster->local != NULL && roster->local->agents == 0) {
        yk_print(out, "offline nodes are not listed; run yoke list on a host with an agent");
    }
}

/* Writes what the request is about, such as "dec-1 is paired with enc-1". */
static const char *sentence(char *out, size_t capacity, const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    char consumer[YK_LABEL_MAX], producer[YK_LABEL_MAX], place[YK_WALL_PLACE_MAX];

    yk_label(consumer, peers, &operation->consumer.id);
    if (operation->options.op == YK_OP_UNPAIR) {
        snprintf(out, capacity, "%s is unpaired", consumer);
    } else {
        snprintf(out, capacity, "%s is paired with %s", consumer,
                 yk_label(producer, peers, &operation->producer.id));
    }
    if (yk_tile_is_set(operation->options.tile)) {
        yk_append(out, capacity, " ", "as %s", yk_wall_place(place, operation->options.tile));
    }
    return out;
}

static void print_refusal(FILE *out, const struct yk_request *operation, const char *consumer)
{
    if (operation->authored > 0 && operation->outcome == YK_OUTCOME_REFUSED) {
        yk_print(out, "refused: %s returned %s for version %llu", consumer,
                 yk_reason_name(operation->reason),
                 (unsigned long long)operation->intent.version.n);
    } else if (operation->outcome == YK_OUTCOME_EXHAUSTED) {
        yk_print(out, "refused: %s has reached the maximum pairing version; nothing was sent",
                 consumer);
    } else if (operation->outcome == YK_OUTCOME_WALL_OFFLINE) {
        yk_print(out, "refused: %s is offline; nothing was sent", consumer);
    } else if (operation->outcome == YK_OUTCOME_WALL_UNSUPPORTED) {
        yk_print(out, "refused: %s cannot be part of a video wall; nothing was sent", consumer);
    } else if (operation->outcome == YK_OUTCOME_WALL_UNREACHED) {
        yk_print(out, "refused: %s does not reach the network of %s; nothing was sent",
                 operation->producer.id.text, consumer);
    } else {
        yk_print(out, "refused: %s cannot decode %s; nothing was sent", consumer,
                 operation->producer.id.text);
    }
}

static void result(FILE *out, const struct yk_request *operation)
{
    const char *outcome = yk_outcome_name(operation->outcome);
    char consumer[YK_LABEL_MAX], elapsed[32], about[2 * YK_LABEL_MAX + YK_WALL_PLACE_MAX + 32];
    unsigned long long n = operation->intent.version.n;

    yk_label(consumer, &operation->observer->site.peers, &operation->consumer.id);
    yk_duration(elapsed, operation->ended - operation->started);
    sentence(about, sizeof about, operation);
    switch (operation->outcome) {
    case YK_OUTCOME_APPLIED:
    case YK_OUTCOME_ACTIVE:
    case YK_OUTCOME_IDLE:
        yk_print(out, "%s: %s (version %llu, %llu ms)", outcome, about, n,
                 (unsigned long long)((operation->ended - operation->started) / YK_MS));
        break;
    case YK_OUTCOME_NOT_ACTIVE:
    case YK_OUTCOME_NOT_IDLE:
        yk_print(out, "%s: %s (version %llu), but its state is %s after %s", outcome, about, n,
                 yk_state_name(operation->state), elapsed);
        break;
    case YK_OUTCOME_REFUSED:
    case YK_OUTCOME_CANNOT_DECODE:
    case YK_OUTCOME_EXHAUSTED:
    case YK_OUTCOME_WALL_OFFLINE:
    case YK_OUTCOME_WALL_UNSUPPORTED:
    case YK_OUTCOME_WALL_UNREACHED:
        print_refusal(out, operation, consumer);
        break;
    case YK_OUTCOME_TILE_UNCONFIRMED:
        yk_print(out, "%s: %s saved version %llu, but did not confirm its tile within %s", outcome,
                 consumer, n, elapsed);
        break;
    case YK_OUTCOME_UNANSWERED:
        yk_print(out, "%s: %s did not acknowledge version %llu within %s", outcome, consumer, n,
                 elapsed);
        break;
    case YK_OUTCOME_NONE:
    case YK_OUTCOME_USAGE_ERROR:
        break;
    }
}

/* The names of checks are JSON values and cannot change; the table uses the manual's terms. */
static const char *check_label(const char *name, const struct yk_path_checks *checks)
{
    static const struct {
        const char *name, *label;
    } labels[] = {{"heard", "screen"},
                  {"producer", "source"},
                  {"source", "health"},
                  {"picture", "video"},
                  {"sound", "audio"}};

    if (checks->is_of_source && strcmp(name, "heard") == 0) {
        return "source";
    }
    if (checks->is_usb && strcmp(name, "heard") == 0) {
        return "usb-port";
    }
    if (checks->is_usb && strcmp(name, "screens") == 0) {
        return "usb-ports";
    }
    for (size_t i = 0; i < sizeof labels / sizeof labels[0]; i++) {
        if (strcmp(name, labels[i].name) == 0) {
            return labels[i].label;
        }
    }
    return name;
}

/* The last line when no check has failed. */
static void print_passed(FILE *out, const struct yk_id *node, const struct yk_path_checks *checks,
                         const struct yk_problem *problem)
{
    char warnings[YK_PRINT_MAX / 2] = "";

    for (yk_faults left = checks->warnings; yk_faults_any(left);) {
        const struct yk_fault_info *info = yk_fault_info(yk_faults_next(&left));

        yk_append(warnings, sizeof warnings, ", ", "%s [%s]", info->label, info->code);
    }
    if (checks->is_wall_incomplete) {
        yk_append(warnings, sizeof warnings, ", ", "the video wall is incomplete");
    }
    if (warnings[0] == '\0' && (checks->warned != NULL || problem != NULL)) {
        snprintf(warnings, sizeof warnings, "see the line \"%s\" above",
                 checks->warned != NULL ? check_label(checks->warned, checks) : "check");
    }
    yk_print(out, "%s: %s%s%s", node->text,
             checks->verdict.off != YK_OFF_NO ? "the TV is off; " : "",
             warnings[0] != '\0' ? "warning: " : "no problems found from this host", warnings);
}

static void print_check(FILE *out, const char *label, const struct yk_check *check)
{
    static const char *const marks[] = {
        [YK_CHECK_OK] = "ok", [YK_CHECK_BROKEN] = "BROKEN", [YK_CHECK_UNCHECKED] = "?"};

    yk_print(out, "%-7s %-9s %s", marks[check->verdict], label, check->text);
    if (check->next[0] != '\0') {
        yk_print(out, "%-17s %s %s", "",
                 check->verdict == YK_CHECK_BROKEN ? "next:" : "see:", check->next);
    }
}

static void check(FILE *out, const struct yk_id *node, const struct yk_check *check)
{
    (void)node; /* the text names it */
    print_check(out, check->name, check);
}

static void checks(FILE *out, const struct yk_id *consumer, const struct yk_path_checks *checks,
                   const struct yk_problems *problems)
{
    const struct yk_problem *problem = yk_problem_of(problems, consumer);
    char text[YK_PROBLEM_TEXT_MAX];

    for (size_t i = 0; i < checks->count; i++) {
        print_check(out, check_label(checks->checks[i].name, checks), &checks->checks[i]);
    }
    if (problem != NULL) {
        yk_print(out, "check %s", yk_problem_text(text, problems, problem));
    }
    if (checks->checks[checks->count - 1].verdict != YK_CHECK_BROKEN) {
        print_passed(out, consumer, checks, problem);
    } else if (checks->verdict.fault != YK_FAULT_NONE && !checks->is_host_at_fault) {
        const struct yk_fault_info *info = yk_fault_info(checks->verdict.fault);
        const char *label = yk_verdict_own_label(&checks->verdict);

        yk_print(out, "%s: %s [%s]%s", consumer->text, label, info->code,
                 checks->verdict.off != YK_OFF_NO ? "; the TV is off" : "");
    }
}

static void screen(FILE *out, const struct yk_peers *peers, const struct yk_id *id, bool is_shown)
{
    static const char *const reasons[] = {[YK_UNSHOWN_UNKNOWN] = "no answer:",
                                          [YK_UNSHOWN_OFFLINE] = "offline:",
                                          [YK_UNSHOWN_NO_BROWSER] = "no browser:",
                                          [YK_UNSHOWN_NO_OUTPUT] = "cannot show:",
                                          [YK_UNSHOWN_UNSUPPORTED] = "cannot show:"};
    char label[YK_LABEL_MAX];

    yk_print(out, "%-13s %s",
             is_shown ? "shows it:" : reasons[yk_unshown_of(yk_peers_find(peers, id))],
             yk_label(label, peers, id));
}

static void versions(FILE *out, const struct yk_part *parts, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (parts[i].version[0] != '\0') {
            fprintf(out, "%s %s\n", parts[i].name, parts[i].version);
        }
    }
}

const struct yk_writer yk_writer_text = {
    .result = result,
    .roster = roster,
    .check = check,
    .checks = checks,
    .screen = screen,
    .version = versions,
};

const struct yk_writer *yk_writer(bool json)
{
    return json ? &yk_writer_json : &yk_writer_text;
}
