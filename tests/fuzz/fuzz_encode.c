/* encode - a decoded frame is encoded as a canonical frame, which decodes to the same content. */
#include "core/wire/number.h"
#include "fuzz/promises.h"

static struct yk_decoder decoder, decoder_again;

static const struct yk_auth *open_auth(void)
{
    static struct yk_auth auth; /* zeroed: open mode */

    return &auth;
}

static bool is_encodable(const struct yk_frame *frame)
{
    if (frame->type == YK_TYPE_EVT) {
        return frame->as.evt.event != YK_EVENT_NONE;
    }
    /* A pair intent whose producer is not a valid id is decoded, to be answered, but never
     * encoded. */
    return frame->type != YK_TYPE_INTENT || frame->as.intent.op == YK_OP_UNPAIR ||
           frame->as.intent.producer.size > 0;
}

static bool decode(struct yk_decoder *into, struct yk_slice raw, struct yk_frame *frame)
{
    return yk_frame_read_envelope(into, raw, YK_PATH_AUTO, frame) == YK_DROP_NONE &&
           yk_frame_read_body(into, frame);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct yk_frame frame, again;
    uint8_t bytes[YK_FRAME_MAX], bytes_again[YK_FRAME_MAX];
    size_t encoded;

    if (!decode(&decoder, (struct yk_slice){data, size}, &frame) || !is_encodable(&frame)) {
        return 0;
    }
    fuzz_check_frame(&frame);
    encoded = yk_frame_encode(&frame, open_auth(), bytes);
    if (encoded == 0) {
        FUZZ_CHECK(decoder.encoded.size + YK_REAL_MAX > YK_FRAME_MAX,
                   "a frame that fits is encoded: but for ts nothing becomes longer");
        return 0;
    }
    FUZZ_CHECK(decode(&decoder_again, (struct yk_slice){bytes, encoded}, &again),
               "what is encoded can be decoded");
    FUZZ_CHECK(decoder_again.encoded.data == bytes, "what is encoded is canonical");
    FUZZ_CHECK(fuzz_frames_equal(&frame, &again), "what is encoded decodes to the same");
    FUZZ_CHECK(yk_frame_encode(&again, open_auth(), bytes_again) == encoded &&
                   memcmp(bytes, bytes_again, encoded) == 0,
               "encoding again gives the same bytes");
    return 0;
}
