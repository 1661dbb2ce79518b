#include "control/restore/copies.h"

#include <arpa/inet.h>
#include <string.h>

#include "base/atomic.h"
#include "box/link/sealed.h"
#include "control/core/model/values.h"

struct offer {
    struct yk_waiting_box box;
    struct yk_box_key sealing_key;
    enum { SILENT, OTHER_CODE, DAMAGED, OPENED } kind; /* from worst to best */
    int64_t counter;
    struct yk_box_payload database;
};

static void fetch(void *item)
{
    struct offer *offer = item;
    struct yk_box_key psk = yk_sealed_psk(&offer->sealing_key);
    struct yk_box_secret secret;
    struct yk_box_reply reply = {0};
    struct in_addr address = {0};

    yk_box_secret_for_copy(&secret, &psk);
    inet_pton(AF_INET, offer->box.address, &address);

    enum yk_box_outcome outcome =
        yk_box_call(address, &secret, &(struct yk_box_request){.verb = YK_BOX_FETCH}, &reply);

    if (outcome == YK_BOX_DONE) {
        offer->database = yk_sealed_open(&offer->sealing_key, reply.payload);
        offer->kind = offer->database.bytes != NULL ? OPENED : DAMAGED;
        offer->counter = offer->kind == OPENED ? yk_sealed_counter(reply.payload) : 0;
    } else if (outcome == YK_BOX_WRONG_SECRET) {
        offer->kind = OTHER_CODE;
    }
    yk_box_reply_clear(&reply);
}

static bool store(const struct offer *best, const char *path, struct yk_refusal *why)
{
    static const char *const problems[] = {
        [SILENT] = "No box responds, and only the site's other boxes have a copy. Switch them on, "
                   "connect this box to their network, and try again. A site of one box needs a "
                   "downloaded backup.",
        [OTHER_CODE] = "No box that responds has a copy for this recovery code. Check each "
                       "character, and switch on all boxes. If the code was replaced, try the "
                       "other one.",
        /* Without the parentheses, Clang 19 warns of a missing comma. */
        [DAMAGED] = ("The recovery code is right, but every copy that was found is damaged or "
                     "forged. Switch on more boxes and try again, or use a downloaded backup.")};
    const char *step = NULL;

    if (best->kind != OPENED) {
        return yk_refuse(why, YK_EXIT_NO, "%s", problems[best->kind]);
    }

    int error =
        yk_atomic_write(path, best->database.bytes, best->database.size, YK_ATOMIC_REPLACE, &step);

    return error == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "The box cannot store the copy: %s. Use another box.", strerror(error));
}

bool yk_copies_fetch(struct yk_box_key sealing_key, const struct yk_box_search *search,
                     const char *path, json_t *outcome, json_t *fetched, struct yk_refusal *why)
{
    struct offer *offers = yk_allocate((search->count + 1) * sizeof *offers);
    struct offer *end = offers + search->count;
    const struct offer *best = end; /* a silent one */

    for (size_t i = 0; i < search->count; i++) {
        offers[i] = (struct offer){.box = search->boxes[i], .sealing_key = sealing_key};
    }
    yk_box_search_each(search->count, sizeof *offers, offers, fetch);
    for (const struct offer *at = offers; at < end; at++) {
        best = at->kind > best->kind || at->counter > best->counter ? at : best;
    }

    bool good = store(best, path, why);
    char remark[YK_REFUSAL_MAX] = "";

    for (struct offer *at = offers; at < end; at++) {
        if (at->kind >= DAMAGED && at->counter < best->counter) {
            yk_append(remark, YK_REFUSAL_MAX, " ", "The copy on %s at %s is %s, and is not used.",
                      at->box.id, at->box.address,
                      at->kind == DAMAGED ? "damaged or forged" : "older");
        }
        if (at->kind >= DAMAGED) {
            json_array_append_new(fetched, json_string(at->box.id));
        }
        free(at->database.bytes);
    }
    json_object_set_new(outcome, "remark", yk_text_value(remark));
    free(offers);
    return good;
}
