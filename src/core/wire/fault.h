/* fault.h - the fault table (faults.def) and sets of faults. */
#pragma once

#include "core/wire/types.h"

struct yk_json_writer;

enum yk_fault {
    YK_FAULT_NONE,
#define YK_FAULT(NAME, ...) YK_FAULT_##NAME,
#include "core/wire/faults.def"
#undef YK_FAULT
    YK_FAULT_END
};

/* Whose fault it is. */
enum yk_fault_owner {
    YK_BLAME_NODE, /* source or screen, by the role of the node that has the fault */
    YK_BLAME_SOURCE,
    YK_BLAME_NETWORK,
    YK_BLAME_SCREEN,
    YK_BLAME_HOST
};

/* What a fault means for the picture. */
enum yk_impact {
    YK_IMPACT_NONE,     /* a warning, which never becomes a verdict */
    YK_IMPACT_DEGRADED, /* the picture is damaged */
    YK_IMPACT_WAITING,  /* there is no picture */
    YK_IMPACT_FAILED,
    YK_IMPACT_NO_SOURCE,
    YK_IMPACT_OFFLINE
};

struct yk_fault_info {
    const char *code;
    enum yk_fault_owner owner;
    enum yk_impact impact;
    const char *label, *detail, *remedy;
};

/* The rows before this one are only concluded by observers, and never announced. */
#define YK_FAULT_FIRST_ANNOUNCED YK_FAULT_WRONG_SOURCE

/* A set of announced faults. Bit positions are never stored or sent. */
typedef uint64_t yk_faults;
/* The empty set for YK_FAULT_NONE, and for a fault that is never announced. */
#define YK_FAULT_BIT(fault)                           \
    ((yk_faults)((fault) >= YK_FAULT_FIRST_ANNOUNCED) \
     << (((unsigned)(fault)-YK_FAULT_FIRST_ANNOUNCED) % 64))
_Static_assert(YK_FAULT_END - YK_FAULT_FIRST_ANNOUNCED <= 64, "a bit for each announced fault");

/* The row of a fault; for YK_FAULT_NONE its code is "ok". */
const struct yk_fault_info *yk_fault_info(enum yk_fault fault);
/* Returns YK_FAULT_UNKNOWN for a code that is not an announced fault of the table. */
enum yk_fault yk_fault_parse(struct yk_slice code);
/* Removes and returns the first fault of a set; YK_FAULT_NONE when it is empty. */
enum yk_fault yk_faults_next(yk_faults *faults);
/* Writes the member "faults", an array of codes. */
void yk_faults_write(struct yk_json_writer *writer, yk_faults faults);
