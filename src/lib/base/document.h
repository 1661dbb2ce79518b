/* document.h - strict parsing of a JSON document from a file. */
#pragma once

#include <jansson.h>

/* Parses `size` bytes. The caller frees the document with json_decref. NULL when the
 * text is not valid JSON, has a duplicate key or contains a zero byte; `error` then has
 * line, column and text. */
json_t *yk_document_parse(const char *text, size_t size, json_error_t *error);
