/* names.h - finds what people mean by a word: an id, a name, a pattern, a room or a wall.
 * What an account does not see does not exist for it.
 * `problem` gets a new object with `text` and `near`, for the error "unknown". */
#pragma once

#include "control/core/access/call.h"

/* Finds one device; NULL and `problem` when the word means none or several. */
struct yk_device *yk_name_device(const struct yk_rights *rights, const char *word,
                                 enum yk_role role, json_t **problem);
/* The same for a call, which is refused when the device is unknown. */
struct yk_device *yk_call_device(struct yk_call *call, const char *word, enum yk_role role);

/* The wall (wall_record.h) that "NAME" or "wall:NAME" means. NULL: there is none, or a screen also
 * has the bare name. */
const json_t *yk_name_wall(const struct yk_rights *rights, const char *word);

/* True for a word that is neither a pattern nor a room. */
bool yk_names_one(const struct yk_rights *rights, const char *word);
/* Refuses a word for screens that is too long, or one pattern too many: matching takes time. */
bool yk_call_check_word(struct yk_call *call, const char *word);
/* Returns a new list with the ids that a word stands for, or NULL and `problem`. A pattern or a
 * room stands for the account's screens of `kind` that were not removed from their hosts. For
 * YK_KIND_NONE it stands for all of them, also for removed ones. A wall stands for its screens in
 * reading order. */
json_t *yk_name_screens(const struct yk_rights *rights, const char *word, enum yk_kind kind,
                        json_t **problem);
/* Returns a new object whose keys are the ids that a list of words stands for, or refuses the
 * call. */
json_t *yk_call_screens(struct yk_call *call, const json_t *words, enum yk_kind kind);

/* The key of the room, salvo or account that a word means; `word` itself when there is none. NULL
 * and `problem` when it means several. The result is valid until the records change. */
const char *yk_name_record(const struct yk_rights *rights, const char *table, const char *word,
                           json_t **problem);
/* The same for a call, which is refused when the word is ambiguous. */
const char *yk_call_record(struct yk_call *call, const char *table, const char *word);
/* The same among all records of a table; `word` itself when it means none or several. */
const char *yk_name_key(struct yk_control *control, const char *table, const char *word);
/* The same for an account, which may be root. */
const char *yk_name_account(struct yk_control *control, const char *word);

/* True when there is such a record, and the account sees it; else the call is refused. */
bool yk_check_record(struct yk_call *call);
