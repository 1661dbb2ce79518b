/* piece.h - a piece of an upload, shared without copying. Only the loop's thread counts its users. */
#pragma once

#include <stdlib.h>

#include "box/link/message.h"

struct yk_piece {
    unsigned users;
    struct yk_box_payload payload; /* its bytes are from malloc, as is the piece */
};

/* Both accept NULL. */
static inline struct yk_piece *yk_piece_hold(struct yk_piece *piece)
{
    if (piece != NULL) {
        piece->users++;
    }
    return piece;
}

static inline void yk_piece_drop(struct yk_piece *piece)
{
    if (piece != NULL && --piece->users == 0) {
        free(piece->payload.bytes);
        free(piece);
    }
}
