/* journal_file.h - the common part of both journals: a JSON file that belongs to one node and
 * one boot, and that only its owner may write. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "core/wire/types.h"

#define YK_USBIP_JOURNAL_VERSION 1

/* Describes one kind of journal. */
struct yk_usbip_journal_form {
    size_t size;            /* size in bytes of the decoded journal; all zeros is an empty one */
    size_t text_max;        /* limit of the text, in bytes */
    const char *no_journal; /* message for an invalid file, with the remedy */
    const char *meanwhile;  /* what does not happen until the file can be read */
    bool (*decode)(void *journal, const json_t *root); /* decodes the content; false: corrupt */
};

/* Decodes `text`, which was read from `path`. A journal of another boot counts as empty. False
 * and `why` (78) when it is corrupt or belongs to another node; `journal` is empty then. */
bool yk_usbip_journal_file_decode(const struct yk_usbip_journal_form *form, void *journal,
                                  struct yk_slice text, const char *path, const char *node_id,
                                  const char *boot_id, struct yk_refusal *why);
/* The same for the file; a missing file is an empty journal. */
bool yk_usbip_journal_file_load(const struct yk_usbip_journal_form *form, void *journal,
                                const char *path, const char *node_id, const char *boot_id,
                                struct yk_refusal *why);
