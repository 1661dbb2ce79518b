/* verbs.h - the verbs of `yoke`: the tools, one file each, and those that separate programs run. */
#pragma once

#include "command/options.h"

/* The verbs of programs.c get `run` from their programs. */
extern const struct yk_verb yk_verb_add;
extern const struct yk_verb yk_verb_scan;
extern const struct yk_verb yk_verb_change;
extern const struct yk_verb yk_verb_replace;
extern const struct yk_verb yk_verb_agent;
extern const struct yk_verb yk_verb_box;
extern const struct yk_verb yk_verb_control;
extern const struct yk_verb yk_verb_relay;
extern const struct yk_verb yk_verb_screen;
extern const struct yk_verb yk_verb_snoop;
extern const struct yk_verb yk_verb_pair;
extern const struct yk_verb yk_verb_unpair;
extern const struct yk_verb yk_verb_set;
extern const struct yk_verb yk_verb_list;
extern const struct yk_verb yk_verb_why;
extern const struct yk_verb yk_verb_identify;
extern const struct yk_verb yk_verb_keygen;
extern const struct yk_verb yk_verb_invite;
extern const struct yk_verb yk_verb_join;
extern const struct yk_verb yk_verb_report;
extern const struct yk_verb yk_verb_version;
extern const struct yk_verb yk_verb_switch;
extern const struct yk_verb yk_verb_undo;
extern const struct yk_verb yk_verb_preset;
extern const struct yk_verb yk_verb_salvo;
extern const struct yk_verb yk_verb_lock;
extern const struct yk_verb yk_verb_link;
extern const struct yk_verb yk_verb_unlink;
extern const struct yk_verb yk_verb_log;
extern const struct yk_verb yk_verb_account;
extern const struct yk_verb yk_verb_schedule;
extern const struct yk_verb yk_verb_adopt;
extern const struct yk_verb yk_verb_alert;
extern const struct yk_verb yk_verb_previews;
