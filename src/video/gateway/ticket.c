#include "gateway/ticket.h"

#include <stdio.h>
#include <string.h>

bool yk_ticket_issuer_init(struct yk_ticket_issuer *issuer)
{
    *issuer = (struct yk_ticket_issuer){};
    return sodium_init() >= 0 && crypto_box_keypair(issuer->public_key, issuer->secret_key) == 0;
}

struct yk_offer yk_ticket_offer(struct yk_ticket_issuer *issuer)
{
    struct yk_offered_nonce *nonce = &issuer->nonces[issuer->next++ % YK_OFFERS_KEPT];
    struct yk_offer offer;

    randombytes_buf(nonce->bytes, sizeof nonce->bytes);
    nonce->is_unused = true;
    memcpy(offer.public_key, issuer->public_key, sizeof offer.public_key);
    memcpy(offer.nonce, nonce->bytes, sizeof offer.nonce);
    return offer;
}

bool yk_ticket_parse(struct yk_ticket *ticket, const char *hex)
{
    constexpr size_t BOX_AT = offsetof(struct yk_ticket, box);
    size_t size;

    if (sodium_hex2bin((uint8_t *)ticket, BOX_AT + sizeof ticket->box, hex, strlen(hex), nullptr,
                       &size, nullptr) != 0 ||
        size < BOX_AT + crypto_box_MACBYTES) {
        return false;
    }
    ticket->box_size = size - BOX_AT;
    return true;
}

bool yk_ticket_redeem(struct yk_ticket_issuer *issuer, const struct yk_ticket *ticket)
{
    for (size_t i = 0; i < YK_OFFERS_KEPT; i++) {
        struct yk_offered_nonce *nonce = &issuer->nonces[i];

        if (nonce->is_unused && memcmp(nonce->bytes, ticket->nonce, sizeof nonce->bytes) == 0) {
            nonce->is_unused = false;
            return true;
        }
    }
    return false;
}

bool yk_ticket_open(const struct yk_ticket_issuer *issuer, const struct yk_ticket *ticket,
                    struct yk_link_code *code, struct yk_page_key *key)
{
    char typed[YK_TYPED_CODE_MAX + 1] = {};

    return crypto_box_beforenm(key->bytes, ticket->public_key, issuer->secret_key) == 0 &&
           crypto_box_open_easy_afternm((uint8_t *)typed, ticket->box, ticket->box_size,
                                        ticket->nonce, key->bytes) == 0 &&
           yk_ticket_parse_code(code, typed);
}

bool yk_ticket_parse_code(struct yk_link_code *code, const char *text)
{
    static const char escaped_space[] = "%20"; /* the web UI shows a code in groups */
    char typed[YK_TYPED_CODE_MAX + 1];

    snprintf(typed, sizeof typed, "%s", text);
    for (char *at; (at = strstr(typed, escaped_space)) != nullptr;) {
        memset(at, ' ', strlen(escaped_space));
    }
    typed[strcspn(typed, "/?&#%")] = '\0';
    return yk_link_code_parse(code, typed);
}

void yk_records_seal(struct yk_bytes *out, struct yk_slice records, const struct yk_page_key *key)
{
    struct yk_bytes scratch = {};
    struct yk_record record;

    while (yk_record_read(&record, &records)) {
        const size_t size = crypto_box_NONCEBYTES + crypto_box_MACBYTES + record.bytes.size;
        uint8_t *nonce = yk_bytes_reserve(&scratch, size);

        randombytes_buf(nonce, crypto_box_NONCEBYTES);
        crypto_box_easy_afternm(nonce + crypto_box_NONCEBYTES, record.bytes.data, record.bytes.size,
                                nonce, key->bytes);
        record.bytes = (struct yk_slice){nonce, size};
        yk_record_write(out, record);
    }
    yk_bytes_free(&scratch);
}
