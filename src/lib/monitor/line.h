/* line.h - writes the members of the JSON lines that programs read. Members may be added, never
 * renamed. It uses the protocol's own JSON writer, so that what a peer announced (integers of
 * any size, media) is printed unchanged. */
#pragma once

#include <stdio.h>

#include "core/site/peers.h"
#include "core/wire/json.h"
#include "diagnosis/verdict.h"

/* Bytes for one line. A peer's texts fit a frame, and grow up to six times when they consist of
 * control characters. */
#define YK_LINE_MAX (8 * YK_FRAME_MAX)

/* Begins a line with {"v":1,"type":TYPE in `bytes`, which has `capacity` bytes. */
void yk_line_open(struct yk_json_writer *line, uint8_t *bytes, size_t capacity, const char *type);
/* Writes the content of `part` to `out`, escaped for terminals (yk_escape_json): it contains
 * peers' texts as they were received. */
void yk_line_put(const struct yk_json_writer *part, FILE *out);
/* Adds } and writes the line to `out`. */
void yk_line_close(struct yk_json_writer *line, FILE *out);

/* Adds a string member, or null when `there` is false. */
void yk_line_text(struct yk_json_writer *line, const char *name, bool there, struct yk_slice text);
/* The same for a C string, where "" gives null. */
void yk_line_name(struct yk_json_writer *line, const char *name, const char *text);
void yk_line_null(struct yk_json_writer *line, const char *name);
void yk_line_bool(struct yk_json_writer *line, const char *name, bool value);
void yk_line_unsigned(struct yk_json_writer *line, const char *name, uint64_t value);
/* "version": [n, author] */
void yk_line_version(struct yk_json_writer *line, const struct yk_version *version);
/* Writes "tile": [ROWS, COLUMNS, ROW, COLUMN], or nothing for the whole picture. */
void yk_line_tile(struct yk_json_writer *line, struct yk_tile tile);
/* "verdict": an object, or null when it is healthy */
void yk_line_verdict(struct yk_json_writer *line, struct yk_node_verdict verdict);
void yk_line_verdict_as(struct yk_json_writer *line, const char *key,
                        struct yk_node_verdict verdict);
/* Writes nothing for NULL. */
void yk_line_caution(struct yk_json_writer *line, enum yk_fault caution);
/* Adds all members of a node. */
void yk_line_node(struct yk_json_writer *line, const struct yk_peer *peer, yk_time now);
/* The same, with these texts instead of the node's own. */
void yk_line_node_as(struct yk_json_writer *line, const struct yk_peer *peer,
                     const struct yk_peer_text *text, yk_time now);
