/* pieces.h - limits the memory that the pieces of uploads take, on all servers together. A piece
 * that does not fit is not read until others have ended, so TCP slows its client down. */
#pragma once

#include "control/core/model/piece.h"
#include "control/server.h"

/* Reads the body now or when its turn has come. */
void yk_piece_begin(struct yk_exchange *exchange);
/* Moves the complete body to a new piece. */
struct yk_piece *yk_piece_acquire(struct yk_exchange *exchange);
void yk_piece_end(struct yk_exchange *exchange);
