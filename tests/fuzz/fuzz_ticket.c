/* ticket - any bytes as a browser screen's ticket, as the code inside a genuine one, and as a
 * sequence of offers and uses. Only an unaltered ticket opens, and each offer serves once. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/typed_code.h"
#include "fuzz/fuzz.h"
#include "gateway/ticket.h"

constexpr size_t BOX_AT = offsetof(struct yk_ticket, box);
constexpr size_t HEX_SIZE = 2 * sizeof(struct yk_ticket) + 1;
constexpr size_t STEPS_MAX = 32;
constexpr uint8_t OFFER = 0x80; /* in a step; the other bits are a count or an age */

static struct yk_ticket_issuer issuer;

static const char *format(char hex[HEX_SIZE], const struct yk_ticket *ticket)
{
    return sodium_bin2hex(hex, HEX_SIZE, (const uint8_t *)ticket, BOX_AT + ticket->box_size);
}

static bool opens(const char *hex, struct yk_link_code *code, struct yk_page_key *key)
{
    struct yk_ticket ticket;
    char again[HEX_SIZE];

    if (!yk_ticket_parse(&ticket, hex)) {
        return false;
    }
    FUZZ_CHECK(ticket.box_size >= crypto_box_MACBYTES && ticket.box_size <= sizeof ticket.box,
               "a box is within bounds");
    FUZZ_CHECK(strcasecmp(format(again, &ticket), hex) == 0, "a ticket round-trips");
    return yk_ticket_open(&issuer, &ticket, code, key);
}

static bool is_accepted(const char *hex)
{
    return opens(hex, &(struct yk_link_code){}, &(struct yk_page_key){});
}

static void check_code(const char *text)
{
    struct yk_link_code code, again;

    FUZZ_CHECK(!yk_ticket_parse_code(&code, text) ||
                   (strspn(code.text, YK_CODE_ALPHABET) == YK_LINK_CODE_LENGTH &&
                    yk_ticket_parse_code(&again, code.text) && strcmp(again.text, code.text) == 0),
               "a code has only its own letters, and round-trips");
}

/* Does what the page does. */
static struct yk_ticket make_ticket(struct yk_slice content, struct yk_page_key *key)
{
    const struct yk_offer offer = yk_ticket_offer(&issuer);
    struct yk_ticket ticket = {.box_size = crypto_box_MACBYTES + content.size};
    uint8_t secret_key[crypto_box_SECRETKEYBYTES];

    memcpy(ticket.nonce, offer.nonce, sizeof ticket.nonce);
    FUZZ_CHECK(crypto_box_keypair(ticket.public_key, secret_key) == 0 &&
                   crypto_box_beforenm(key->bytes, offer.public_key, secret_key) == 0 &&
                   crypto_box_easy_afternm(ticket.box, content.data, content.size, ticket.nonce,
                                           key->bytes) == 0,
               "a page can make a ticket");
    return ticket;
}

static void check_altered(struct yk_ticket ticket, size_t choice)
{
    constexpr size_t IGNORED_BIT = 8 * crypto_box_PUBLICKEYBYTES - 1; /* by X25519 (RFC 7748) */
    const size_t bit = choice % (8 * (BOX_AT + ticket.box_size));
    char hex[HEX_SIZE];

    hex[choice % strlen(format(hex, &ticket))] = '\0';
    FUZZ_CHECK(!is_accepted(hex), "a truncated ticket is rejected");
    ((uint8_t *)&ticket)[bit / 8] ^= (uint8_t)(1U << bit % 8);
    FUZZ_CHECK(bit == IGNORED_BIT || !is_accepted(format(hex, &ticket)),
               "an altered ticket is rejected");
}

/* Anybody can make a genuine ticket, with any content. Its last two bytes choose the alteration. */
static void check_genuine(struct yk_slice content)
{
    struct yk_page_key page_key, key;
    const struct yk_ticket ticket = make_ticket(content, &page_key);
    struct yk_link_code expected, code;
    char typed[YK_TYPED_CODE_MAX + 1] = {}, hex[HEX_SIZE];
    uint16_t choice = 0;

    memcpy(typed, content.data, content.size);

    const bool has_code = yk_ticket_parse_code(&expected, typed);

    FUZZ_CHECK(opens(format(hex, &ticket), &code, &key) == has_code,
               "a genuine ticket opens exactly if it has a code");
    FUZZ_CHECK(!has_code || (strcmp(code.text, expected.text) == 0 &&
                             memcmp(key.bytes, page_key.bytes, sizeof key.bytes) == 0),
               "both ends have the same code and key");
    for (size_t i = 0; i < content.size; i++) {
        choice = (uint16_t)(choice << 8 | content.data[i]);
    }
    check_altered(ticket, choice);
}

/* Each byte makes some offers, or uses an earlier one. */
static void check_offers(struct yk_slice steps)
{
    static struct {
        struct yk_ticket ticket;
        bool is_used;
    } offers[STEPS_MAX * OFFER];
    size_t count = 0;

    FUZZ_CHECK(!yk_ticket_redeem(&issuer, &(struct yk_ticket){}), "a nonce must have been offered");
    for (size_t i = 0; i < steps.size; i++) {
        const size_t number = steps.data[i] % OFFER;
        const size_t age = number < OFFER / 2 ? number : YK_OFFERS_KEPT + number - 3 * OFFER / 4;

        for (size_t made = 0; steps.data[i] >= OFFER && made <= number; made++, count++) {
            const struct yk_offer offer = yk_ticket_offer(&issuer);

            memcpy(offers[count].ticket.nonce, offer.nonce, sizeof offer.nonce);
            offers[count].is_used = false;
        }
        if (steps.data[i] < OFFER && age < count) {
            auto offer = &offers[count - 1 - age];

            FUZZ_CHECK(yk_ticket_redeem(&issuer, &offer->ticket) ==
                           (!offer->is_used && age < YK_OFFERS_KEPT),
                       "exactly the recent, unused offers are redeemed");
            offer->is_used = true;
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);

    FUZZ_CHECK(text != nullptr && yk_ticket_issuer_init(&issuer), "there is an issuer");
    FUZZ_CHECK(!is_accepted(text), "a forged ticket is rejected");
    check_code(text);
    check_offers((struct yk_slice){data, MIN(size, STEPS_MAX)});
    check_genuine((struct yk_slice){data, MIN(size, YK_TYPED_CODE_MAX)});
    free(text);
    return 0;
}
