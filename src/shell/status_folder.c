#include "shell/status_folder.h"

#include <stdlib.h>
#include <string.h>

#include "base/escape.h"
#include "base/refusal.h"

bool yk_cause_is_of_node(enum yk_cause cause)
{
    return cause == YK_CAUSE_DISK_SLOW || cause == YK_CAUSE_NUMBERS || cause == YK_CAUSE_SAVING ||
           cause == YK_CAUSE_ID_CONFLICT || cause == YK_CAUSE_CLOCK_AHEAD ||
           cause == YK_CAUSE_SAME_MEDIA;
}

void yk_status_folder_free(struct yk_status_folder *folder)
{
    free(folder->others);
    json_decref(folder->members);
    json_decref(folder->findings);
    memset(folder, 0, sizeof *folder);
}

bool yk_status_folder_reset(struct yk_status_folder *folder, const char *path, size_t nodes)
{
    yk_status_folder_free(folder);
    folder->path = path;
    folder->others = calloc(nodes, sizeof *folder->others);
    folder->members = json_array();
    folder->findings = json_array();
    folder->least_seq_left = UINT64_MAX;
    return folder->others != NULL && folder->members != NULL && folder->findings != NULL;
}

/* Paths and quotations from a damaged file need not be UTF-8. */
static json_t *string_of(const char *text)
{
    char escaped[YK_ESCAPED_MAX(YK_REFUSAL_MAX)];
    json_t *string = json_string(text);

    if (string != NULL) {
        return string;
    }
    yk_escape(escaped, sizeof escaped, text, strlen(text));
    return json_string(escaped);
}

void yk_status_folder_add_finding(struct yk_status_folder *folder, const struct yk_id *member,
                                  enum yk_cause cause, const char *text)
{
    json_array_append_new(folder->findings,
                          json_pack("{s:s,s:n,s:s,s:o}", "cause", yk_cause_name(cause), "node",
                                    "member", member->text, "text", string_of(text)));
}

static int by_id(const void *a, const void *b)
{
    const struct yk_peer *left = a, *right = b;

    return strcmp(left->entry.id.text, right->entry.id.text);
}

static int to_id(const void *id, const void *peer)
{
    return strcmp(((const struct yk_id *)id)->text, ((const struct yk_peer *)peer)->entry.id.text);
}

void yk_status_folder_sort(struct yk_status_folder *folder)
{
    qsort(folder->others, folder->other_count, sizeof *folder->others, by_id);
}

bool yk_status_folder_has_other(const struct yk_status_folder *folder, const struct yk_id *id)
{
    return bsearch(id, folder->others, folder->other_count, sizeof *folder->others, to_id) != NULL;
}

static const char *text_of(const json_t *finding, const char *name)
{
    const char *text = json_string_value(json_object_get(finding, name));

    return text != NULL ? text : "";
}

void yk_status_folder_extend(const struct yk_status_folder *folder, json_t *status)
{
    json_t *findings = json_object_get(status, "findings");
    json_t *warnings = json_object_get(status, "warnings");
    json_t *finding;
    size_t index;

    /* The node's own problems come back below, with its id. */
    for (size_t i = json_array_size(findings); i-- > 0;) {
        if (yk_cause_is_of_node(yk_cause_parse(text_of(json_array_get(findings, i), "cause")))) {
            json_array_remove(findings, i);
            json_array_remove(warnings, i);
        }
    }
    json_array_foreach (folder->findings, index, finding) {
        json_array_append(findings, finding);
        json_array_append_new(
            warnings, json_sprintf("%s: %s", text_of(finding, "member"), text_of(finding, "text")));
    }
    json_object_set_new(status, "folder", string_of(folder->path));
    json_object_set(status, "members", folder->members);
}
