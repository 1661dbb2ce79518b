/* Rules on a datagram and its envelope. */
#include "snooper/conformance/internal.h"

bool yk_rule_oversize(struct yk_rule_context *context)
{
    return context->received->verdict == YK_DROP_OVERSIZE &&
           yk_rule_report(context, "%zu bytes or more", context->received->raw.size);
}

bool yk_rule_json(struct yk_rule_context *context)
{
    return context->received->verdict == YK_DROP_MALFORMED &&
           context->received->canonical.size == 0 &&
           yk_rule_report(context, "%zu bytes of invalid JSON", context->received->raw.size);
}

/* Returns the index of the first byte that differs, or the length of the shorter text. */
static size_t first_difference(struct yk_slice a, struct yk_slice b)
{
    size_t at = 0;

    while (at < a.size && at < b.size && a.data[at] == b.data[at]) {
        at++;
    }
    return at;
}

bool yk_rule_canonical(struct yk_rule_context *context)
{
    const struct yk_received_frame *received = context->received;

    return !received->is_canonical &&
           yk_rule_report(context, "differs from the canonical form at byte %zu",
                          first_difference(received->raw, received->canonical));
}

/* Returns the token of a member of the frame; 0: it is missing, or the frame is not an object. */
static size_t member(const struct yk_rule_context *context, const char *name)
{
    const struct yk_json *json = yk_view_json(context);

    return json->tokens[0].type == YK_JSON_OBJECT ? yk_json_member(json, 0, name) : 0;
}

bool yk_rule_non_integer(struct yk_rule_context *context)
{
    const struct yk_json *json = yk_view_json(context);
    size_t ts = member(context, "ts");

    for (size_t i = 0; i < json->count; i++) {
        if (json->tokens[i].type == YK_JSON_REAL && i != ts) {
            struct yk_slice text = yk_json_encoded(json, i);

            return yk_rule_report(context, "the number %.*s", (int)text.size,
                                  (const char *)text.data);
        }
    }
    return false;
}

bool yk_rule_version_form(struct yk_rule_context *context)
{
    size_t v = member(context, "v");

    return v != 0 && yk_view_json(context)->tokens[v].type != YK_JSON_INTEGER &&
           yk_rule_report(context, "v is not an integer");
}

bool yk_rule_version_other(struct yk_rule_context *context)
{
    return context->received->verdict == YK_DROP_VERSION && yk_rule_report(context, "v is not 1");
}

bool yk_rule_envelope(struct yk_rule_context *context)
{
    size_t v = member(context, "v");
    bool is_reported = v != 0 && yk_view_json(context)->tokens[v].type != YK_JSON_INTEGER;

    return context->received->verdict == YK_DROP_MALFORMED && !context->received->has_envelope &&
           !is_reported &&
           yk_rule_report(context, "a member is missing, unexpected or has the wrong type");
}

/* ---- signatures */

enum sig_trouble { SIG_GOOD, SIG_MISSING, SIG_MISFORMED, SIG_NEEDLESS, SIG_WRONG };

static enum sig_trouble sig_trouble(const struct yk_rule_context *context)
{
    struct yk_slice sig = context->observer->site.receiver.decoder.sig;

    if (context->received->verdict != YK_DROP_AUTH) {
        return SIG_GOOD;
    }
    if (sig.size == 0) {
        return SIG_MISSING;
    }
    for (size_t i = 0; i < sig.size; i++) {
        bool is_hex = (sig.data[i] >= '0' && sig.data[i] <= '9') ||
                      (sig.data[i] >= 'a' && sig.data[i] <= 'f');

        if (!is_hex || sig.size != YK_SIG_SIZE) {
            return SIG_MISFORMED;
        }
    }
    return context->auth->key.set ? SIG_WRONG : SIG_NEEDLESS;
}

bool yk_rule_sig_form(struct yk_rule_context *context)
{
    return sig_trouble(context) == SIG_MISFORMED &&
           yk_rule_report(context, "sig (%zu bytes) is not 64 lowercase hex digits",
                          context->observer->site.receiver.decoder.sig.size);
}

bool yk_rule_unsigned(struct yk_rule_context *context)
{
    return sig_trouble(context) == SIG_MISSING && yk_rule_report(context, "sig is empty");
}

bool yk_rule_signed_open(struct yk_rule_context *context)
{
    return sig_trouble(context) == SIG_NEEDLESS && yk_rule_report(context, "the frame is signed");
}

bool yk_rule_signature(struct yk_rule_context *context)
{
    return sig_trouble(context) == SIG_WRONG &&
           yk_rule_report(context, "signed with another key, or modified in transit");
}

bool yk_rule_future(struct yk_rule_context *context)
{
    uint64_t clock = yk_wall_at(&context->observer->site.receiver.wall, context->received->now);
    uint64_t seq = context->received->frame.seq;

    return context->received->verdict == YK_DROP_STALE &&
           yk_receiver_is_ahead(&context->observer->site.receiver, seq, context->received->now) &&
           yk_rule_report(context, "seq is %llu s ahead",
                          (unsigned long long)((seq - clock) / YK_SECOND));
}
