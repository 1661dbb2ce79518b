/* seal.h - the key of an encrypted stream, and the public "seal" from which holders of the site key
 * derive it (docs/spec/extensions.md#encrypted-video). */
#pragma once

#include "base/refusal.h"
#include "core/wire/auth.h"

/* The site key's fingerprint, a number that rises with each seal of a source, and 64 random bits. */
#define YK_SEAL_FORM "00000000-00000000000000000000000000000000"
#define YK_SEAL_SIZE sizeof YK_SEAL_FORM
/* A notice is a datagram of the stream, without this terminator: the seal and a signature. */
#define YK_SEAL_NOTICE_SIZE sizeof(YK_SEAL_FORM "-00000000000000000000000000000000")
#define YK_STREAM_KEY_TEXT_SIZE (2 * YK_DIGEST_SIZE + 1)

/* Zeroed: the stream is not encrypted. */
struct yk_stream_key {
    bool is_set;
    uint8_t bytes[YK_DIGEST_SIZE];
};

/* A datagram's counter is its nonce. The upper bits number the encoder processes that have had the
 * key, so that each has a range of its own. */
#define YK_COUNTERS_PER_RUN (UINT64_C(1) << 40)
#define YK_RUNS_MAX ((UINT32_C(1) << 24) - 1)

/* What the agent gives to one encoder process, and to no other. */
struct yk_sealer {
    uint8_t key[YK_DIGEST_SIZE];
    uint64_t counter, end; /* the unused counters, without `end` */
    char notice[YK_SEAL_NOTICE_SIZE];
};

bool yk_seal_draw(char seal[YK_SEAL_SIZE], const struct yk_key *site, uint64_t number,
                  struct yk_refusal *why);
bool yk_seal_is_valid(const char *text);
/* Of a valid seal. */
uint64_t yk_seal_number(const char *seal);
bool yk_seal_is_of(const char *seal, const struct yk_key *site);
/* Derives the key of a valid seal. False and `why` if neither site key is the seal's. */
bool yk_seal_derive(struct yk_stream_key *key, const char *seal, const struct yk_auth *auth,
                    struct yk_refusal *why);

/* The signature names the source and its viewers, so that nobody can redirect a stream. */
void yk_seal_notice_write(char notice[YK_SEAL_NOTICE_SIZE], const char *seal,
                          const struct yk_key *site, const char *source, bool admits_browsers);
/* True if the datagram has the form of a notice, and is then copied to `notice`. Needs no key. */
bool yk_seal_notice_parse(char notice[YK_SEAL_NOTICE_SIZE], struct yk_slice datagram);
/* Accepts any text. True, with its seal, if it is a genuine notice of this source. */
[[nodiscard]] bool yk_seal_notice_read(char seal[YK_SEAL_SIZE], const char *notice,
                                       const struct yk_auth *auth, const char *source,
                                       bool admits_browsers);

/* Lower-case hex, for the player's socket only. */
void yk_stream_key_format(char out[YK_STREAM_KEY_TEXT_SIZE], const struct yk_stream_key *key);
bool yk_stream_key_parse(struct yk_stream_key *key, const char *text);
