/* sealed.h - the recovery code, what derives from it, and the sealed copies that it opens
 * (docs/reference/recovery-code.md). No I/O. The functions abort if OpenSSL has no memory. */
#pragma once

#include "box/link/code.h"
#include "box/link/message.h"

#define YK_RECOVERY_CODE_LENGTH 24
#define YK_RECOVERY_CODE_TEXT_SIZE (YK_RECOVERY_CODE_LENGTH / 4 * 5)
#define YK_SEALED_MAX YK_BOX_PIECE_MAX /* bytes of a sealed copy */
#define YK_SEALED_OVERHEAD 44          /* of those, the ones that are not the database */

/* As a box's code, but twice as long. */
struct yk_recovery_code {
    char text[YK_RECOVERY_CODE_LENGTH + 1];
};

/* Writes a new code in groups of four. `random` has at least 120 bits of entropy. */
void yk_recovery_code_make(char out[YK_RECOVERY_CODE_TEXT_SIZE], const char *random);
/* As yk_box_code_parse. */
bool yk_recovery_code_parse(struct yk_recovery_code *code, const char *text, const char *place,
                            struct yk_refusal *why);

/* None of these reveals its argument. */
struct yk_box_key yk_recovery_verifier(const struct yk_recovery_code *code);
struct yk_box_key yk_recovery_sealing_key(const struct yk_recovery_code *code);
struct yk_box_key yk_sealed_psk(const struct yk_box_key *sealing_key);

/* Returns new bytes. Of two copies, the one with the higher `counter` is newer. */
struct yk_box_payload yk_sealed_make(const struct yk_box_key *sealing_key, int64_t counter,
                                     struct yk_box_payload database);
/* Returns new bytes, or none if the copy is damaged, forged or sealed with another key. */
struct yk_box_payload yk_sealed_open(const struct yk_box_key *sealing_key,
                                     struct yk_box_payload sealed);
/* 0: this is no sealed copy. The number is only a claim until the copy has been opened. */
int64_t yk_sealed_counter(struct yk_box_payload sealed);
