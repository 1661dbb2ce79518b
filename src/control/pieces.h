/* pieces.h - limits the memory that the pieces of uploads take, on all servers together. A piece
 * that does not fit is not read until others have ended, so TCP slows its client down. */
#pragma once

#include "control/server.h"

/* Reads the body, of at most the request's `body_max`, now or when its turn has come. */
void yk_piece_begin(struct yk_exchange *exchange);
/* Moves the complete body to a new string. */
json_t *yk_piece_take(struct yk_exchange *exchange);
void yk_piece_end(struct yk_exchange *exchange);
