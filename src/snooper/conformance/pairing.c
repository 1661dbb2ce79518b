/* Rules on pairings. A sender's frames are accepted only in the order in which it sent them, so
 * "after" is certain even when frames are lost. */
#include "snooper/conformance/internal.h"

/* Arguments for the format "[%llu,%s]". */
#define VERSION_TEXT(version) (unsigned long long)(version)->n, (version)->author.text

static bool is_consumer(const struct yk_sender *sender)
{
    return sender != NULL && sender->announced && sender->role == YK_ROLE_CONSUMER;
}

/* Returns the version that the announcement shows; NULL: it is not a consumer's. */
static const struct yk_version *published(const struct yk_rule_context *context)
{
    const struct yk_ann *ann = &context->received->frame.as.ann;

    return ann->role == YK_ROLE_CONSUMER ? &ann->pairing.version : NULL;
}

bool yk_rule_ack_producer(struct yk_rule_context *context)
{
    return context->sender != NULL && context->sender->announced &&
           context->sender->role == YK_ROLE_PRODUCER &&
           yk_rule_report(context, "ack of [%llu,%s]",
                          VERSION_TEXT(&context->received->frame.as.ack.version));
}

bool yk_rule_ack_old(struct yk_rule_context *context)
{
    const struct yk_ack *ack = &context->received->frame.as.ack;
    const struct yk_version *governing;

    if (!ack->applied || context->sender == NULL) {
        return false;
    }
    governing =
        is_consumer(context->sender) &&
                yk_version_compare(&context->sender->pairing.version, &context->sender->applied) > 0
            ? &context->sender->pairing.version
            : &context->sender->applied;
    return yk_version_compare(&ack->version, governing) < 0 &&
           yk_rule_report(context, "applied [%llu,%s] while [%llu,%s] is in effect",
                          VERSION_TEXT(&ack->version), VERSION_TEXT(governing));
}

bool yk_rule_ack_unshown(struct yk_rule_context *context)
{
    const struct yk_version *version = published(context);

    return version != NULL && context->sender != NULL &&
           yk_version_compare(version, &context->sender->applied) < 0 &&
           yk_rule_report(context, "announces [%llu,%s] after applying [%llu,%s]",
                          VERSION_TEXT(version), VERSION_TEXT(&context->sender->applied));
}

bool yk_rule_ack_below(struct yk_rule_context *context)
{
    const struct yk_version *version = published(context);

    return version != NULL && context->sender != NULL &&
           yk_version_compare(version, &context->sender->superseded) < 0 &&
           yk_rule_report(context, "announces [%llu,%s] after rejecting [%llu,%s] as superseded",
                          VERSION_TEXT(version), VERSION_TEXT(&context->sender->superseded));
}

bool yk_rule_version_back(struct yk_rule_context *context)
{
    const struct yk_version *version = published(context);

    return version != NULL && is_consumer(context->sender) &&
           yk_version_compare(version, &context->sender->pairing.version) < 0 &&
           yk_rule_report(context, "[%llu,%s] after [%llu,%s]", VERSION_TEXT(version),
                          VERSION_TEXT(&context->sender->pairing.version));
}

/* True when the present frame has made the operation ambiguous. */
static bool became_ambiguous(const struct yk_rule_context *context, const struct yk_id *consumer,
                             const struct yk_version *version)
{
    const struct yk_operation *operation = yk_operation_of(context->observer, consumer, version);

    for (size_t i = 0; operation != NULL && i < context->observer->change_count; i++) {
        const struct yk_change *change = &context->observer->changes[i];

        if (change->kind == YK_CHANGE_OPERATION && change->operation.outcome == YK_SEEN_AMBIGUOUS &&
            yk_version_compare(&change->operation.version, version) == 0) {
            return true;
        }
    }
    return false;
}

bool yk_rule_version_twice(struct yk_rule_context *context)
{
    const struct yk_frame *frame = &context->received->frame;
    const struct yk_version *version = published(context);
    bool differs;

    if (version == NULL || version->n == 0) {
        return false;
    }
    differs = is_consumer(context->sender) &&
              yk_version_compare(version, &context->sender->pairing.version) == 0 &&
              !yk_id_equal(&frame->as.ann.pairing.producer, &context->sender->pairing.producer);
    return (differs || became_ambiguous(context, &frame->origin, version)) &&
           yk_rule_report(context, "[%llu,%s] with a different producer than before",
                          VERSION_TEXT(version));
}

bool yk_rule_two_bodies(struct yk_rule_context *context)
{
    const struct yk_intent *intent = &context->received->frame.as.intent;

    return became_ambiguous(context, &intent->consumer, &intent->version) &&
           yk_rule_report(context, "[%llu,%s] of %s has conflicting intents",
                          VERSION_TEXT(&intent->version), intent->consumer.text);
}

bool yk_rule_author_reused(struct yk_rule_context *context)
{
    const struct yk_intent *intent = &context->received->frame.as.intent;
    const struct yk_author_use *first = yk_table_find(context->authors, &intent->version.author);
    const struct yk_operation *operation =
        yk_operation_of(context->observer, &intent->consumer, &intent->version);

    if (operation == NULL || operation->intents != 1) {
        return false; /* reported with the first intent */
    }
    return first != NULL &&
           (first->n != intent->version.n || !yk_id_equal(&first->consumer, &intent->consumer)) &&
           yk_rule_report(context, "[%llu,%s] of %s reuses the author of version %llu of %s",
                          VERSION_TEXT(&intent->version), intent->consumer.text,
                          (unsigned long long)first->n, first->consumer.text);
}

void yk_author_use_remember(struct yk_table *authors, const struct yk_intent *intent)
{
    struct yk_author_use *use = yk_table_find(authors, &intent->version.author);

    if (use == NULL) {
        if (authors->count == authors->capacity) {
            yk_table_remove(authors, yk_table_oldest(authors));
        }
        use = yk_table_add(authors, &intent->version.author);
        use->consumer = intent->consumer;
        use->n = intent->version.n;
    }
    yk_table_touch(authors, use);
}

bool yk_rule_kind_mismatch(struct yk_rule_context *context)
{
    const struct yk_ann *ann = &context->received->frame.as.ann;
    const struct yk_peer *producer =
        yk_peers_find(&context->observer->site.peers, &ann->pairing.producer);

    return ann->role == YK_ROLE_CONSUMER && ann->state == YK_STATE_ACTIVE && producer != NULL &&
           producer->kind != ann->kind &&
           yk_rule_report(context, "active with %s, which is %s", producer->entry.id.text,
                          yk_kind_name(producer->kind));
}
