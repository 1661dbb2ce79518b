#include "screen/ts/decryption.h"

#include "media/reception.h"

/* Longer than a change of keys takes, and shorter than YK_SILENT_MS. */
#define FAULT_DELAY (1500 * YK_MS)

static bool has_key(const struct yk_unsealer *unsealer, const struct yk_stream_key *key)
{
    return unsealer->key.is_set == key->is_set &&
           yk_hash_equal(unsealer->key.bytes, key->bytes, sizeof key->bytes);
}

void yk_decryption_start(struct yk_decryption *decryption, const struct yk_stream_key *key)
{
    if (!has_key(&decryption->current, key)) {
        struct yk_unsealer previous = decryption->previous;

        decryption->previous = decryption->current;
        decryption->current =
            has_key(&previous, key) ? previous : (struct yk_unsealer){.key = *key};
    }
    decryption->sender.port = 0;
    decryption->notice[0] = '\0';
    decryption->rejected = 0;
}

bool yk_decryption_handle(struct yk_decryption *decryption, struct yk_address *from,
                          struct yk_slice *datagram, yk_time now)
{
    uint64_t newest = decryption->current.newest;
    size_t size;

    if (!decryption->current.key.is_set) {
        return true;
    }
    if (yk_seal_notice_parse(decryption->notice, *datagram)) {
        return false;
    }
    size = yk_cipher_unseal(&decryption->current, decryption->plain, *datagram);
    if (size == 0) {
        if (decryption->rejected++ == 0) {
            decryption->first_rejected_at = now;
        }
        decryption->last_rejected_at = now;
        return false;
    }
    /* A copy from another address may overtake its original, and has to count in its place. So only
     * a jump of the counter, as after a restart of the encoder, changes the sender. */
    if (decryption->sender.port == 0 || decryption->current.newest - newest >= YK_REPLAY_WINDOW) {
        decryption->sender = *from;
    }
    decryption->rejected = 0;
    *from = decryption->sender;
    *datagram = (struct yk_slice){decryption->plain, size};
    return true;
}

void yk_decryption_report(const struct yk_decryption *decryption, struct yk_screen_facts *facts,
                          yk_time now)
{
    uint64_t silent_ms = (now - decryption->last_rejected_at) / YK_MS;

    if (decryption->rejected > 0 && silent_ms < YK_SILENT_MS &&
        decryption->last_rejected_at - decryption->first_rejected_at >= FAULT_DELAY) {
        facts->datagrams += decryption->rejected;
        facts->silent_ms = silent_ms;
        yk_screen_cause_set(facts, YK_FAULT_DECRYPTION_FAILED, "");
        memcpy(facts->notice, decryption->notice, sizeof facts->notice);
    }
}
