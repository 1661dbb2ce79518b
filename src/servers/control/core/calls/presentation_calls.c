#include "control/core/calls/presentation_calls.h"

#include "control/core/access/names.h"
#include "control/core/access/sessions.h"
#include "control/core/calls/presentations.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/tuning.h"

static bool read_count(struct yk_call *call, const char *what, const char *text, json_int_t *count)
{
    *count = yk_count_from(text);
    return *count >= 0 || yk_call_refuse(yk_call_about(call, what), YK_ERROR_SYNTAX,
                                         "%s: invalid value \"%s\"; expected a whole number", what,
                                         text != NULL ? text : "");
}

/* `presentation` may be NULL. Only a local user is known by `account`. */
static bool is_presenter(const struct yk_presenting *presentation, const char *digest,
                         const char *account)
{
    return presentation != NULL && yk_text_is(digest, presentation->digest) &&
           (digest[0] != 0 || yk_text_is(account, yk_text_of(presentation->who, "account")));
}

json_int_t yk_presentation_of(const struct yk_control *control, const struct yk_caller *caller,
                              const char *number)
{
    const struct yk_presenting *found = yk_presentation_find(control, yk_count_from(number));
    char digest[YK_DIGEST_TEXT];

    return is_presenter(found, yk_caller_digest(digest, caller), caller->account) &&
                   found->end == YK_ENDED_NOT_YET
               ? found->number
               : 0;
}

/* Returns NULL if it has refused the call. */
static struct yk_laptop *find_free_laptop(struct yk_call *call, const struct yk_device *source)
{
    struct yk_laptop *laptop = yk_laptop_find(call->control, &source->entry.id);
    const char *name = yk_device_name(source);

    if (laptop == NULL && !yk_device_is_live(call->control, source)) {
        yk_call_refuse(call, YK_ERROR_OTHER_NETWORK,
                       "%s is offline; try again shortly, or ask an admin to check it", name);
    } else if (!yk_is_laptop(call->control, source)) {
        yk_call_refuse(call, YK_ERROR_KIND_MISMATCH,
                       "%s is not a Laptop source; choose one, or ask an admin to add one", name);
    } else if (laptop == NULL) {
        yk_call_refuse(call, YK_ERROR_OTHER_NETWORK,
                       "%s is not connected; a Laptop source must run on the control server's "
                       "host. If it does, try again shortly",
                       name);
    } else if (laptop->running != NULL) {
        yk_call_refuse(call, YK_ERROR_IN_USE,
                       "%s is already presenting on %s; wait, or stop that presentation first",
                       yk_text_of(laptop->running->who, "account"), name);
    } else {
        return laptop;
    }
    return NULL;
}

void yk_post_presentation(struct yk_call *call)
{
    const struct yk_device *source = yk_call_device(call, call->name, YK_ROLE_PRODUCER);
    struct yk_laptop *laptop =
        source != NULL && yk_check_watchers(call, source) ? find_free_laptop(call, source) : NULL;

    if (laptop == NULL || !yk_check_switch_to(call, source)) {
        return;
    }
    if (yk_flag_of(call->body, "dry")) {
        yk_call_answer(call, "presentation", yk_audience_view(&call->rights, &laptop->source));
    } else {
        yk_presentation_start(call, laptop);
    }
}

bool yk_is_late_batch(const struct yk_call *call)
{
    const struct yk_presenting *found =
        yk_presentation_find(call->control, yk_count_from(call->item));

    return is_presenter(found, call->digest, yk_text_of(call->who, "account")) &&
           found->end != YK_ENDED_NOT_YET;
}

static bool check_source(struct yk_call *call, const struct yk_presenting *presentation)
{
    const struct yk_device *source = yk_call_device(call, call->name, YK_ROLE_PRODUCER);

    return source != NULL &&
           (yk_id_equal(&source->entry.id, &presentation->source) ||
            yk_call_refuse(call, YK_ERROR_UNKNOWN,
                           "presentation %lld is not on %s; send its batches to %s",
                           presentation->number, call->name, presentation->source.text));
}

void yk_put_batch(struct yk_call *call)
{
    json_int_t number = 0;
    json_int_t offset = 0;

    if (!read_count(call, "presentation", call->item, &number) ||
        !read_count(call, "offset", yk_text_of(call->body, "offset"), &offset)) {
        return;
    }

    struct yk_presenting *presentation = yk_presentation_find(call->control, number);

    if (presentation == NULL) {
        yk_presentation_answer_end(call, number, YK_ENDED_UNKNOWN);
    } else if (!is_presenter(presentation, call->digest, yk_text_of(call->who, "account"))) {
        yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                       "presentation %lld belongs to another session; start your own", number);
    } else if (presentation->end != YK_ENDED_NOT_YET) {
        yk_presentation_answer_end(call, number, presentation->end);
    } else if (presentation->ticket != 0) {
        yk_call_refuse(call, YK_ERROR_WAIT, "another batch is in progress; send one at a time");
    } else if (check_source(call, presentation)) {
        yk_presentation_feed(call, presentation, offset);
    }
}

void yk_delete_presentation(struct yk_call *call)
{
    const struct yk_device *source = yk_call_device(call, call->name, YK_ROLE_PRODUCER);
    const char *given = yk_text_of(call->body, "presentation");
    json_int_t number = 0;

    if (source == NULL || (given != NULL && !read_count(call, "presentation", given, &number))) {
        return;
    }

    struct yk_presenting *running = yk_presentation_on(call->control, source);

    if (running == NULL || (given != NULL && number != running->number)) {
        yk_call_answer(call, "presentation", NULL);
    } else if (is_presenter(running, call->digest, call->rights.account) ||
               yk_check_watchers(call, source)) {
        yk_presentation_end(call->control, running, YK_ENDED_STOPPED, call->who);
        yk_presentation_answer_end(call, running->number, running->end);
    }
}
