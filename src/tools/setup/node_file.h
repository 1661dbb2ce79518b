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
