/* frame.h - reads and writes frames: bytes to structs and back (docs/protocol.md#envelope,
 * docs/protocol.md#bodies). */
#pragma once

#include "core/wire/auth.h"
#include "core/wire/fault.h"
#include "core/wire/json.h"
#include "core/wire/protocol.h"
#include "core/wire/traits.h"

constexpr size_t YK_TOKEN_SIZE = 8;
constexpr char YK_MORE_TOKENS = '+'; /* ends answers that are incomplete */

/* Texts in these structs are UTF-8 without JSON escapes. `media` and `detail` are canonical JSON
 * objects, which are passed on unread. The slices of a decoded frame point into its `struct
 * yk_decoder` or into the datagram, and are valid until the next decode. The slices of a frame
 * to encode are borrowed. */
struct yk_ann {
    enum yk_role role;
    enum yk_kind kind;
    struct yk_slice name;  /* at most YK_NAME_MAX code points */
    struct yk_slice alias; /* the configured name of a renamed node, as long; size 0: none */
    enum yk_state state;
    bool has_err;
    struct yk_slice err;
    struct yk_pairing pairing; /* only for consumers; null on the wire for a producer */
    struct yk_slice media;     /* only for producers: a JSON object; size 0: null */
    bool has_evidence;         /* driver_status is present and valid */
    struct yk_slice evidence;  /* driver_status.detail */
    yk_faults faults;
    bool wants_key_frame; /* only for consumers: loss has damaged the picture */
    bool has_answers;
    struct yk_slice answers; /* the tokens of requests (docs/protocol.md#announce) */
    struct yk_traits traits;
    yk_setting_set listed; /* the keys that the member `settings` has */
    bool is_partial;       /* the other keys did not fit, so nothing is known of them */
    struct yk_settings settings;
};

/* The keys whose stamp the announcement states; one that it does not list was never written. */
static inline yk_setting_set yk_ann_stated_settings(const struct yk_ann *ann)
{
    return ann->is_partial ? ann->listed | (YK_SETTINGS_ALL & ~ann->traits.can) : YK_SETTINGS_ALL;
}

/* A pairing intent with its known members only (docs/protocol.md#anti-entropy). If op is pair and
 * `producer` is "none", the frame had no valid node id there: such an intent is answered, but never
 * cached. If op is unpair, `producer` is always "none". */
struct yk_intent {
    enum yk_op op;
    struct yk_id consumer;
    struct yk_id producer;
    struct yk_version version;
};

/* True when all known members are the same (docs/protocol.md#answers). */
bool yk_intent_equal(const struct yk_intent *a, const struct yk_intent *b);

struct yk_ack { /* from the consumer that sent the frame */
    struct yk_version version;
    bool applied;
    enum yk_reason reason;
};

struct yk_evt {
    enum yk_event event;  /* YK_EVENT_NONE: a name that we do not know; the frame is still valid */
    struct yk_slice slug; /* the name of the event; set when decoded, ignored when encoded */
    struct yk_slice detail;
};

struct yk_frame {
    enum yk_type type;
    struct yk_id origin;
    uint64_t seq; /* 1 ... YK_INT_MAX, based on Unix nanoseconds */
    /* the sender's clock in Unix milliseconds, only for messages to people; when decoded, rounded
     * and limited to YK_SECONDS_MS_MAX either way */
    int64_t ts_ms;
    union {
        struct yk_ann ann;
        struct yk_intent intent;
        struct yk_ack ack;
        struct yk_evt evt;
    } as;
};

/* Memory for decoding one frame at a time. About 16 KiB; nothing in it has to be freed. */
struct yk_decoder {
    struct yk_json json;                 /* index of the canonical form */
    uint8_t canonical[YK_CANONICAL_MAX]; /* used when the datagram was not in canonical form */
    uint8_t text[YK_FRAME_MAX];          /* strings that had escapes, without them */
    size_t text_used;
    struct yk_slice encoded; /* the frame in canonical form, with sig; size 0: it was not JSON */
    struct yk_slice sig;     /* the value of sig in `encoded`, without quotes */
    size_t body_token;       /* the token of the body in `json` */
};

/* How to read a datagram. Canonical text is indexed directly; any other text is rewritten first.
 * Both ways give the same frame. */
enum yk_path {
    YK_PATH_AUTO,
    YK_PATH_GENERAL /* always rewrite; for tests */
};

/* Checks the size, the JSON, `v` and the envelope, in the order of docs/protocol.md#admission. On
 * success gives YK_DROP_NONE and fills `frame` except for the body. */
YK_MUST_USE enum yk_drop yk_frame_read_envelope(struct yk_decoder *decoder, struct yk_slice raw,
                                                enum yk_path path, struct yk_frame *frame);

/* Gives the bytes of `decoder->encoded` before and after the member sig. These two parts, one after
 * the other, are what is signed (docs/protocol.md#signature). */
void yk_frame_signed_parts(const struct yk_decoder *decoder, struct yk_slice parts[2]);

/* Reads the body of the frame whose envelope was read last. False when it is malformed. */
YK_MUST_USE bool yk_frame_read_body(struct yk_decoder *decoder, struct yk_frame *frame);

/* Reads the traits of an announcement into zeroed `traits` from any object that has such members.
 * `decoder->json` must be the index of that object in canonical form. */
void yk_frame_read_traits(const struct yk_decoder *decoder, struct yk_traits *traits);

/* Reads an announcement's body into zeroed `ann` from an object of the frame that was read last. */
YK_MUST_USE bool yk_ann_read(struct yk_decoder *decoder, size_t object, struct yk_ann *ann);
/* Writes the members of an announcement's body into an open object. */
void yk_ann_write(struct yk_json_writer *writer, const struct yk_ann *ann);

/* Signs `frame` and writes it to `out` in canonical form. Gives the size, or 0 when the frame is
 * larger than YK_FRAME_MAX and must not be sent. Texts must be valid UTF-8. */
YK_MUST_USE size_t yk_frame_encode(const struct yk_frame *frame, const struct yk_auth *auth,
                                   uint8_t out[YK_FRAME_MAX]);

/* Writes a pairing as the object {"producer", "version"}, for announcements,
 * events and the state file. */
void yk_pairing_write(struct yk_json_writer *writer, const struct yk_pairing *pairing);
/* The same into an open object. */
void yk_pairing_write_members(struct yk_json_writer *writer, const struct yk_pairing *pairing);
