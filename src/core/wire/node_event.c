#include "core/wire/node_event.h"

struct yk_slice yk_node_event_write(const struct yk_id *node, const struct yk_ann *ann,
                                    const char *token, uint8_t out[YK_FRAME_MAX])
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_FRAME_MAX);
    yk_json_open(&writer, '{');
    if (ann != NULL) {
        yk_json_key(&writer, "announcement");
        yk_json_open(&writer, '{');
        yk_ann_write(&writer, ann);
        yk_json_close(&writer, '}');
    }
    yk_json_key(&writer, "node");
    yk_json_string(&writer, yk_slice_of(node->text));
    if (token != nullptr) {
        yk_json_key(&writer, "token");
        yk_json_string(&writer, yk_slice_of(token));
    }
    yk_json_close(&writer, '}');
    return (struct yk_slice){out, writer.size};
}

static bool read_id(const struct yk_json *json, size_t detail, const char *key, struct yk_id *id)
{
    size_t token = yk_json_member(json, detail, key);

    return token != 0 && json->tokens[token].type == YK_JSON_STRING &&
           yk_id_parse(id, yk_json_raw_string(json, token));
}

static bool is_event(const struct yk_frame *frame, enum yk_event event)
{
    return frame->type == YK_TYPE_EVT && frame->as.evt.event == event;
}

static bool read_event(const struct yk_frame *frame, enum yk_event event, const char *key,
                       struct yk_id *id)
{
    struct yk_json json;

    return is_event(frame, event) && yk_json_index_canonical(&json, frame->as.evt.detail) &&
           read_id(&json, 0, key, id);
}

bool yk_removed_event_read(const struct yk_frame *frame, struct yk_id *node)
{
    return read_event(frame, YK_EVENT_REMOVED, "node", node);
}

bool yk_announce_event_read(const struct yk_frame *frame, struct yk_id *node)
{
    return read_event(frame, YK_EVENT_ANNOUNCE, "node", node);
}

bool yk_announce_token_read(const struct yk_frame *frame, struct yk_id *token)
{
    return read_event(frame, YK_EVENT_ANNOUNCE, "token", token) && token->size == YK_TOKEN_SIZE;
}

bool yk_cannot_save_event_read(const struct yk_frame *frame, struct yk_decoder *decoder,
                               struct yk_id *node, struct yk_ann *ann)
{
    const struct yk_json *json = &decoder->json;

    if (!is_event(frame, YK_EVENT_CANNOT_SAVE)) {
        return false;
    }

    size_t detail = yk_json_member(json, decoder->body_token, "detail");
    size_t body = yk_json_member(json, detail, "announcement");

    *ann = (struct yk_ann){0};
    return read_id(json, detail, "node", node) && body != 0 &&
           json->tokens[body].type == YK_JSON_OBJECT && yk_ann_read(decoder, body, ann);
}
