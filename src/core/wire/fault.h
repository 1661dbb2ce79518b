/* fault.h - the fault table (faults.def) and sets of faults. */
#pragma once

#include "core/wire/types.h"

#define YK_FULL_BOX_REMEDY "delete some uploads"
#define YK_BOX_DISK_REMEDY "restart the box, or if its disk is full, " YK_FULL_BOX_REMEDY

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

/* What several faults have in common. A rule about one fault names that fault instead. */
enum yk_fault_class {
    YK_IS_CUT_OFF = 1 << 0,       /* the node's whole network is out of reach */
    YK_IS_NO_PLAYER = 1 << 1,     /* no source would give the screen a picture */
    YK_IS_OF_DEVICE = 1 << 2,     /* an appliance has it with or without a route */
    YK_IS_UNCOMMANDED = 1 << 3,   /* an appliance responds, but gets no commands */
    YK_IS_OF_DISPLAY = 1 << 4,    /* the display may not be in the state that was set */
    YK_IS_AGAINST_POWER = 1 << 5, /* the setting `power` has failed */
    YK_IS_OF_PAYLOAD = 1 << 6,    /* a screen can have it only while datagrams arrive */
    YK_IS_FROM_PLAYER = 1 << 7,   /* a player may report it to its agent */
    YK_IS_DARK_INPUT = 1 << 8,    /* an HDMI input without a picture can cause it */
    YK_IS_UNMENTIONED = 1 << 9,   /* the node's own text may be about something else */
    YK_IS_STARTING = 1 << 10,     /* normal briefly after a start, a switch or a source's return */
    YK_IS_OF_HOST = 1 << 11,      /* the nodes of one host share it */
    YK_IS_OF_DESK = 1 << 12,      /* a warning about a desk's keyboard and mouse */
    YK_IS_OF_TUNER = 1 << 13,     /* a warning that the driver's evidence does not describe */
    YK_IS_SELF_DESCRIBED = 1 << 14, /* a warning whose evidence replaces its detail and remedy */
    YK_IS_OF_SETTING = 1 << 15,     /* a warning that the web UI shows on a screen's tile */
    YK_IS_OF_MODEL = 1 << 16,       /* one that lasts as long as the receiver or its mode does */
    YK_IS_OF_SWITCHER = 1 << 17,    /* a warning that explains the fault of a switcher's output */
    YK_IS_URGENT = 1 << 18,         /* others act on it, so a change is announced at once */
    YK_IS_FOR_STAFF = 1 << 19       /* staff can follow its remedy */
};

struct yk_fault_info {
    const char *code;
    enum yk_fault_owner owner;
    enum yk_impact impact;
    const char *label, *detail, *remedy;
    const char *box_remedy; /* "": `remedy` needs no shell; diagnosis/remedy.h chooses */
    /* A row may leave these out. */
    unsigned is;         /* its classes */
    const char *offline; /* what its label reports as offline: "device", "source" or "keyboard" */
    const char *staff_remedy;  /* what staff can do instead of `remedy` */
    const char *stream_remedy; /* replaces a `box_remedy` that mentions web pages, for a camera */
    /* They make a warning a caution: there is nothing to watch, although nothing is broken. It is
     * amber in every view and result, and raises no alert. */
    const char *hint;    /* the remedy, short enough for a tile */
    const char *summary; /* follows a number of screens */
};

/* The rows before this one are only concluded by observers, and never announced. */
#define YK_FAULT_FIRST_ANNOUNCED YK_FAULT_WRONG_SOURCE
/* This row and those after it are warnings that are announced in `warnings`, not in `faults`. */
#define YK_FAULT_FIRST_IN_WARNINGS YK_FAULT_UNKNOWN_WARNING

/* The row of a fault; for YK_FAULT_NONE its code is "ok". */
const struct yk_fault_info *yk_fault_info(enum yk_fault fault);
/* True if the fault is in any of the classes. */
bool yk_fault_is(enum yk_fault fault, unsigned classes);
/* Returns YK_FAULT_UNKNOWN for a code that is not an announced fault of the table. */
enum yk_fault yk_fault_parse(struct yk_slice code);
/* Returns YK_FAULT_UNKNOWN_WARNING for a code that is not a warning of the table. */
enum yk_fault yk_warning_parse(struct yk_slice code);

/* A set of announced faults; all zeros is the empty set. Bit positions are never stored or sent. */
typedef struct {
    uint32_t words[(YK_FAULT_END + 31) / 32];
} yk_faults;

#define YK_NO_FAULTS ((yk_faults){{0}})
/* The set of its arguments, as by yk_faults_add. */
#define YK_FAULTS(...) yk_faults_from((const enum yk_fault[]){__VA_ARGS__, YK_FAULT_END})

/* The list ends with YK_FAULT_END. */
yk_faults yk_faults_from(const enum yk_fault *list);
/* Ignores YK_FAULT_NONE, and a fault that is never announced. */
void yk_faults_add(yk_faults *faults, enum yk_fault fault);
bool yk_faults_has(yk_faults faults, enum yk_fault fault);
bool yk_faults_any(yk_faults faults);
bool yk_faults_equal(yk_faults a, yk_faults b);
yk_faults yk_faults_merge(yk_faults a, yk_faults b);
yk_faults yk_faults_common(yk_faults a, yk_faults b);
yk_faults yk_faults_without(yk_faults a, yk_faults b);
/* Those that are in any of the classes. */
yk_faults yk_faults_in(yk_faults faults, unsigned classes);
/* Removes and returns the first fault of a set; YK_FAULT_NONE when it is empty. */
enum yk_fault yk_faults_next(yk_faults *faults);
/* The first caution of a set, or YK_FAULT_NONE. A screen's own comes before its source's. */
enum yk_fault yk_caution_in(yk_faults warnings);
/* Removes and returns those that are announced in `warnings`. */
yk_faults yk_faults_split(yk_faults *faults);
/* Writes a member that is an array of codes. */
void yk_faults_write(struct yk_json_writer *writer, const char *key, yk_faults faults);
