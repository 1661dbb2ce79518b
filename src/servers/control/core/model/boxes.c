#include "control/core/model/boxes.h"

void yk_boxes_set_discovery(struct yk_control *control, const struct yk_box_discovery *discovery)
{
    json_t *waiting = json_array();

    for (size_t i = 0; i < discovery->count; i++) {
        json_array_append_new(waiting, json_pack("{s:s, s:s}", "id", discovery->boxes[i].id,
                                                 "address", discovery->boxes[i].address));
    }
    json_object_set_new(
        yk_records(control, YK_BOX_DISCOVERY), YK_BOX_DISCOVERY_RECORD,
        json_pack("{s:o, s:s?}", "waiting", waiting, "problem", discovery->problem));
    yk_record_show(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}

struct yk_box_key yk_box_secret_read(const json_t *record, const char *member)
{
    const char *text = yk_text_of(record, member);
    struct yk_box_key secret = {""};

    if (text != NULL && yk_box_key_is_valid(text)) {
        memcpy(secret.hex, text, sizeof secret.hex);
    }
    return secret;
}

struct yk_box_key yk_boxes_secret(const struct yk_control *control)
{
    return yk_box_secret_read(yk_record(control, YK_BOX_SECRETS, YK_BOX_SECRET_RECORD), "secret");
}

struct yk_box_key yk_box_old_secret(const struct yk_control *control, const char *box)
{
    return yk_box_secret_read(yk_record(control, YK_BOXES, box), "old_secret");
}

json_t *yk_boxes_code_digest(const struct yk_box_key *secret, const struct yk_box_code *code)
{
    struct yk_auth auth;
    uint8_t digest[YK_DIGEST_SIZE];
    char text[2 * YK_DIGEST_SIZE + 1];

    yk_auth_init(&auth, yk_slice_of(secret->hex), (struct yk_slice){NULL, 0});
    yk_key_derive(&auth.key, code->text, digest);
    yk_auth_fini(&auth);
    return json_string(yk_hex(text, digest, sizeof digest));
}

const char *yk_boxes_find_unfinished(const struct yk_control *control,
                                     const struct yk_box_code *code)
{
    struct yk_box_key secret = yk_boxes_secret(control);
    json_t *digest = secret.hex[0] != 0 ? yk_boxes_code_digest(&secret, code) : NULL;
    json_t *record = NULL;
    const char *id = NULL;
    const char *found = NULL;

    json_object_foreach (yk_records(control, YK_BOXES), id, record) {
        if (json_equal(json_object_get(record, "code_digest"), digest) && yk_box_id_is_valid(id)) {
            found = id;
        }
    }
    json_decref(digest);
    return found;
}
