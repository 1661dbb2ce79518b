#include "screen/ts/tables.h"

#include <bitstream/mpeg/psi.h>
#include <bitstream/mpeg/ts.h>
#include <stdlib.h>

#define UNLISTED UINT16_MAX /* a rank */

static void discard(struct yk_section *section)
{
    psi_assemble_reset(&section->bytes, &section->size);
}

void yk_tables_reset(struct yk_tables *tables)
{
    discard(&tables->section);
    while (tables->count > 0) {
        discard(&tables->programs[--tables->count].section);
    }
    tables->pat_hash = 0;
}

static struct yk_program *find_program(struct yk_tables *tables, uint16_t number)
{
    for (size_t i = 0; i < tables->count; i++) {
        if (tables->programs[i].number == number) {
            return &tables->programs[i];
        }
    }
    return NULL;
}

static int compare_ranks(const void *a, const void *b)
{
    return ((const struct yk_program *)a)->rank - ((const struct yk_program *)b)->rank;
}

/* Replaces the programs of one PAT section. Those that stay keep their tracks. */
static void read_pat(struct yk_tables *tables, uint8_t *pat, yk_time flow)
{
    const uint8_t *entry;

    for (size_t i = 0; i < tables->count; i++) {
        int section = tables->programs[i].rank >> 8;

        if (section == psi_get_section(pat) || section > psi_get_lastsection(pat)) {
            tables->programs[i].rank = UNLISTED;
        }
    }
    for (uint8_t i = 0; (entry = pat_get_program(pat, i)) != NULL; i++) {
        uint16_t number = patn_get_program(entry); /* 0 is the network table */
        struct yk_program *program = find_program(tables, number);

        if (program == NULL && number != 0 && tables->count < YK_PROGRAMS_MAX) {
            program = &tables->programs[tables->count++];
            *program = (struct yk_program){.number = number, .changed_at = flow};
        }
        if (program != NULL) {
            program->map_pid = patn_get_pid(entry);
            program->rank = (uint16_t)(psi_get_section(pat) << 8 | i);
        }
    }
    qsort(tables->programs, tables->count, sizeof *tables->programs, compare_ranks);
    while (tables->count > 0 && tables->programs[tables->count - 1].rank == UNLISTED) {
        discard(&tables->programs[--tables->count].section);
        tables->pat_hash = 0; /* read it again: new programs may not have had room */
    }
}

static void read_pmt(struct yk_program *program, struct yk_pids *pids, uint8_t *pmt)
{
    const struct yk_program before = *program;
    uint8_t *entry;

    program->count = 0;
    program->changed_at = pids->flow;
    while (program->count < YK_TRACKS_MAX &&
           (entry = pmt_get_es(pmt, (uint8_t)program->count)) != NULL) {
        struct yk_track track = yk_track_read(pmt, entry);

        for (size_t i = 0; i < before.count; i++) {
            if (before.tracks[i].pid == track.pid && before.tracks[i].codec != track.codec) {
                yk_pids_forget_codec(pids, track.pid);
            }
        }
        program->tracks[program->count++] = track;
    }
}

/* Changes are found by content: a restarted encoder may reuse a version number. */
static void read_section(struct yk_tables *tables, struct yk_pids *pids, uint16_t pid,
                         uint8_t *section)
{
    struct yk_program *program;
    uint64_t hash;

    if (!psi_get_syntax(section) || !psi_validate(section) ||
        psi_get_length(section) > PSI_MAX_SIZE || !psi_get_current(section) ||
        !psi_check_crc(section)) {
        return;
    }
    hash = yk_ts_hash((struct yk_slice){section, PSI_HEADER_SIZE + psi_get_length(section)});
    if (pid == PAT_PID) {
        if (hash != tables->pat_hash && pat_validate(section)) {
            tables->pat_hash = hash;
            read_pat(tables, section, pids->flow);
        }
        return;
    }
    program = find_program(tables, pmt_get_program(section));
    if (program != NULL && program->map_pid == pid && hash != program->map_hash &&
        pmt_validate(section)) {
        program->map_hash = hash;
        read_pmt(program, pids, section);
    }
}

/* Programs that share a PID use the buffer of the first. NULL: the PID has no table of ours. */
static struct yk_section *section_of(struct yk_tables *tables, uint16_t pid)
{
    if (pid == PAT_PID) {
        return &tables->section;
    }
    for (size_t i = 0; i < tables->count; i++) {
        if (tables->programs[i].map_pid == pid) {
            return &tables->programs[i].section;
        }
    }
    return NULL;
}

bool yk_tables_handle(struct yk_tables *tables, struct yk_pids *pids, const uint8_t *packet)
{
    uint16_t pid = ts_get_pid(packet);
    struct yk_section *section = section_of(tables, pid);
    struct yk_slice payload = yk_ts_payload(packet);
    const uint8_t *at = payload.data, *end = at + payload.size;
    const uint8_t *first = end; /* of the sections that start in this packet */

    if (section == NULL || payload.size == 0 ||
        (ts_get_unitstart(packet) && at[0] >= payload.size)) {
        return false;
    }
    if (ts_get_unitstart(packet)) {
        first = at + 1 + at[0];
        at++;
    }
    while (at < end) {
        uint8_t size = (uint8_t)((at < first ? first : end) - at), *whole;
        const uint8_t *limit = at + size;

        if (at == first) {
            discard(section);
        }
        if (at < first && section->bytes == NULL) {
            at = first;
            continue;
        }
        whole = psi_assemble_payload(&section->bytes, &section->size, &at, &size);
        at = limit - size; /* biTStream skips padding by clearing the size */
        if (whole != NULL) {
            read_section(tables, pids, pid, whole);
            free(whole);
        }
    }
    return true;
}
