/* file_answer.h - the HTTP response to GET /sources/ID/files/FILE/download. Each piece is a call of
 * its own, made when the client has read the last. So a download holds one piece in memory, and ends
 * with the caller's permission. */
#pragma once

#include "control/server.h"

/* Takes the core's answer to the request itself, or to yk_file_answer_continue. */
void yk_file_answer(struct yk_exchange *exchange, const json_t *answer);
/* The `next_part` of the HTTP server. */
void yk_file_answer_continue(void *server, struct yk_http_request *request);
