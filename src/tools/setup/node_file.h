/* node_file.h - a node's configuration file while a command creates or edits it. */
#pragma once

#include "setup/plan.h"

#define YK_NODE_FILE_DUMP (JSON_INDENT(2) | JSON_REAL_PRECISION(15)) /* keeps 29.97 as it is */

struct yk_setup_node_file {
    char *path;
    char *before;     /* its present text; NULL: it is new */
    json_t *document; /* as written, without defaults; the caller changes it */
};

/* The caller frees `file`, also after a failure. */
bool yk_node_file_open(struct yk_setup_node_file *file, const char *path, struct yk_refusal *why);
void yk_node_file_free(struct yk_setup_node_file *file);

/* Refuses a document that its agent would refuse. */
bool yk_node_file_check(const struct yk_setup_node_file *file, struct yk_refusal *why);
/* Appends the step that writes the document. */
void yk_node_file_save(const struct yk_setup_node_file *file, struct yk_plan *plan);

/* Returns a string member of a part of a document; "" if there is none. */
const char *yk_node_text(const json_t *object, const char *member);
/* Returns the member "media" of a document, which it creates if needed. */
json_t *yk_node_media(json_t *document);
