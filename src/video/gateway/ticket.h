/* ticket.h - hides a link and its records from those who only listen. Both ends use NaCl's box.
 * Whoever can change the traffic can still replace the page.
 *
 * The page fetches an offer, and makes a ticket of it: its own public key, the offer's nonce and a
 * box with the link's code, in hex. A ticket opens one stream, and serves for all its reports. */
#pragma once

#include <sodium.h>

#include "gateway/record.h"
#include "media/browser_link.h"

constexpr size_t YK_TYPED_CODE_MAX = 63; /* bytes, with hyphens and spaces */
constexpr size_t YK_OFFERS_KEPT = 256;   /* a page uses its offer at once */

/* As it is sent. */
struct yk_offer {
    uint8_t public_key[crypto_box_PUBLICKEYBYTES], nonce[crypto_box_NONCEBYTES];
};

/* Made at each start, and never stored. */
struct yk_ticket_issuer {
    uint8_t public_key[crypto_box_PUBLICKEYBYTES], secret_key[crypto_box_SECRETKEYBYTES];
    struct yk_offered_nonce {
        uint8_t bytes[crypto_box_NONCEBYTES];
        bool is_unused;
    } nonces[YK_OFFERS_KEPT];
    size_t next;
};

/* Shared with one page. */
struct yk_page_key {
    uint8_t bytes[crypto_box_BEFORENMBYTES];
};

struct yk_ticket {
    uint8_t public_key[crypto_box_PUBLICKEYBYTES], nonce[crypto_box_NONCEBYTES];
    uint8_t box[crypto_box_MACBYTES + YK_TYPED_CODE_MAX];
    size_t box_size;
};

[[nodiscard]] bool yk_ticket_issuer_init(struct yk_ticket_issuer *issuer);
struct yk_offer yk_ticket_offer(struct yk_ticket_issuer *issuer);
[[nodiscard]] bool yk_ticket_parse(struct yk_ticket *ticket, const char *hex);
/* False if its nonce was used before, or is not among the last offers. */
[[nodiscard]] bool yk_ticket_redeem(struct yk_ticket_issuer *issuer,
                                    const struct yk_ticket *ticket);
/* False if it is for another key, or has no well-formed code. */
[[nodiscard]] bool yk_ticket_open(const struct yk_ticket_issuer *issuer,
                                  const struct yk_ticket *ticket, struct yk_link_code *code,
                                  struct yk_page_key *key);
/* Reads a code as a browser has it in its address, and ignores what a kiosk or scanner appends. */
[[nodiscard]] bool yk_ticket_parse_code(struct yk_link_code *code, const char *text);
/* Writes each record with a random nonce and a box in place of its bytes. */
void yk_records_seal(struct yk_bytes *out, struct yk_slice records, const struct yk_page_key *key);
