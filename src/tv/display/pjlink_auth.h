/* pjlink_auth.h - PJLink's password, and the proof of it that precedes the first command. */
#pragma once

#include "display/request.h"

#define YK_PJLINK_PASSWORD_MAX 32 /* bytes, as in the specification */
#define YK_PJLINK_NONCE_SIZE 16
#define YK_PJLINK_PROOF_MAX (2 * YK_PJLINK_NONCE_SIZE + 64 + 1)

/* Takes the password out of a file's content, without a byte order mark and the white space
 * around it. Returns NULL, or what is wrong with it. */
const char *yk_pjlink_password_parse(char password[YK_PJLINK_PASSWORD_MAX + 1],
                                     struct yk_slice content);
/* The same from a file, which others must not be able to read. The caller wipes `password`. */
bool yk_pjlink_password_read(char password[YK_PJLINK_PASSWORD_MAX + 1], const char *path,
                             struct yk_display_result *result);

/* The original method. `challenge` follows "PJLINK 1 ". False if OpenSSL does not offer MD5. */
bool yk_pjlink_prove_md5(char proof[YK_PJLINK_PROOF_MAX], const char *challenge,
                         const char *password);
/* Reads what follows "PJLINK 2 ". */
bool yk_pjlink_nonce_parse(uint8_t nonce[YK_PJLINK_NONCE_SIZE], const char *text);
/* The method of version 2.10. */
void yk_pjlink_prove_sha256(char proof[YK_PJLINK_PROOF_MAX],
                            const uint8_t theirs[YK_PJLINK_NONCE_SIZE],
                            const uint8_t ours[YK_PJLINK_NONCE_SIZE], const char *password);
