#include "control/core/model/box_nodes.h"

#include "box/link/form.def"
#include "control/core/model/hosts.h"
#include "control/core/model/name_index.h"
#include "diagnosis/desk.h"

#define NODES_MAX 1024 /* of one box */

/* True if the node's ID is a box's ID, alone or with a suffix. */
static bool read_prefix(char box[YK_BOX_ID_SIZE], const char *node)
{
    size_t size = strnlen(node, YK_BOX_ID_SIZE - 1);

    memcpy(box, node, size);
    box[size] = 0;
    return yk_box_id_is_valid(box) && (node[size] == 0 || node[size] == '-');
}

const char *yk_box_of(const struct yk_control *control, const char *node)
{
    char prefix[YK_BOX_ID_SIZE];
    const char *box = read_prefix(prefix, node)
                          ? prefix
                          : yk_text_of(yk_record(control, YK_BOX_NODES, node), "box");
    void *entry = json_object_iter_at(yk_records(control, YK_BOXES), box);

    return yk_flag_of(json_object_iter_value(entry), "adopted") ? json_object_iter_key(entry)
                                                                : NULL;
}

const struct yk_device *yk_box_device(const struct yk_control *control, const char *box,
                                      const struct yk_device *except)
{
    const struct yk_device *best = yk_device_find(control, box);
    const char *id = NULL;
    json_t *record = NULL;

    best = best != except ? best : NULL;
    json_object_foreach (yk_records(control, YK_BOX_NODES), id, record) {
        const struct yk_device *device =
            yk_text_is(yk_text_of(record, "box"), box) ? yk_device_find(control, id) : NULL;

        if (best != NULL && yk_device_is_live(control, best)) {
            break;
        }
        if (device != NULL && device != except &&
            (best == NULL || yk_device_is_live(control, device))) {
            best = device;
        }
    }
    return best;
}

const char *yk_box_address(const struct yk_control *control, const char *box)
{
    const char *heard = yk_host_of(control, yk_device_id(yk_box_device(control, box, NULL)));
    const char *stored = yk_text_of(yk_record(control, YK_BOXES, box), "address");

    return heard != NULL ? heard : stored != NULL ? stored : "";
}

const char *yk_box_name(const struct yk_control *control, const char *box)
{
    const struct yk_device *screen = yk_device_find(control, box);

    return screen != NULL ? yk_device_name(screen) : box; /* a replacement has taken its name */
}

void yk_box_job_aim(struct yk_control *control, struct yk_box_job *job)
{
    const char *box = job->request.box;

    job->number = ++control->last_box_job;
    job->secret = yk_box_secret_read(yk_record(control, YK_BOXES, box), "next_secret");
    if (job->secret.hex[0] == 0) {
        job->secret = yk_boxes_secret(control);
    }
    if (box[0] != 0) {
        job->old_secret = yk_box_old_secret(control, box);
        yk_append(job->addresses[job->count++], INET_ADDRSTRLEN, "", "%s",
                  yk_box_address(control, box));
    }
}

static bool has_live_device(const struct yk_control *control, const json_t *ids)
{
    for (size_t i = 0; i < json_array_size(ids); i++) {
        if (yk_device_is_live(control,
                              yk_device_find(control, json_string_value(json_array_get(ids, i))))) {
            return true;
        }
    }
    return false;
}

const char *yk_box_first_name(struct yk_control *control, const char *name, const char *id)
{
    return has_live_device(control, yk_index_device_names(control, name)) ||
                   has_live_device(control, yk_index_device_ids(control, name))
               ? id
               : name;
}

json_t *yk_boxes_adopted(const struct yk_control *control)
{
    json_t *list = json_array();
    json_t *record = NULL;
    const char *id = NULL;

    json_object_foreach (yk_records(control, YK_BOXES), id, record) {
        if (yk_flag_of(record, "adopted")) {
            json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s*}", "id", id, "name",
                                                  yk_box_name(control, id), "address",
                                                  yk_box_address(control, id), "unlocked",
                                                  yk_text_of(record, "unlocked")));
        }
    }
    return list;
}

bool yk_box_has_returned(const struct yk_control *control, const char *box)
{
    const struct yk_device *screen = yk_box_id_is_valid(box) ? yk_device_find(control, box) : NULL;

    return screen != NULL && yk_device_is_live(control, screen) &&
           yk_record(control, YK_BOXES, box) == NULL && yk_boxes_secret(control).hex[0] != 0;
}

json_t *yk_boxes_returned(const struct yk_control *control)
{
    json_t *list = json_array();

    for (const struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        if (yk_box_has_returned(control, yk_device_id(at))) {
            json_array_append_new(list, json_string(yk_device_id(at)));
        }
    }
    return list;
}

static void put_node(struct yk_control *control, const char *id, json_t *record)
{
    if (!json_equal(record, yk_record(control, YK_BOX_NODES, id))) {
        json_object_set(yk_records(control, YK_BOX_NODES), id, record);
        yk_record_save(control, YK_BOX_NODES, id);
    }
    json_decref(record);
}

static bool is_live_at(const struct yk_control *control, const char *id, const char *address)
{
    const struct yk_device *device = yk_device_find(control, id);

    return device != NULL && yk_device_is_live(control, device) &&
           yk_text_is(yk_host_of(control, id), address);
}

static bool may_claim(const struct yk_control *control, const char *box, const char *address,
                      const char *id)
{
    const char *owner = yk_box_of(control, id);

    return owner != NULL
               ? yk_text_is(owner, box)
               : !read_prefix((char[YK_BOX_ID_SIZE]){0}, id) && is_live_at(control, id, address);
}

void yk_box_nodes_learn(struct yk_control *control, const char *box, const char *address,
                        const json_t *nodes)
{
    json_t *listed = json_object();
    json_t *record = NULL;
    const char *key = NULL;
    void *next = NULL;

    for (size_t i = 0; i < json_array_size(nodes) && i < NODES_MAX; i++) {
        struct yk_id id = yk_id_from(yk_text_of(json_array_get(nodes, i), "id"));
        struct yk_id type = yk_id_from(yk_text_of(json_array_get(nodes, i), "type"));

        /* Also the folder of a source that is being added or removed is listed as "kept". */
        if (!yk_text_is(type.text, "kept") && may_claim(control, box, address, id.text)) {
            json_object_set(listed, id.text, json_true());
            record = json_pack("{s:s, s:s}", "box", box, "type", type.text);
            if (!yk_box_node_is_deleted(control, id.text)) {
                json_object_update_missing(record, yk_record(control, YK_BOX_NODES, id.text));
            }
            put_node(control, id.text, record);
        }
    }
    /* A list can be older than the reply that has added a node. */
    json_object_foreach_safe (yk_records(control, YK_BOX_NODES), next, key, record) {
        if (yk_text_is(yk_text_of(record, "box"), box) && json_object_get(listed, key) == NULL &&
            !yk_box_node_is_deleted(control, key) && !is_live_at(control, key, address)) {
            yk_record_drop(control, YK_BOX_NODES, key);
        }
    }
    json_decref(listed);
}

bool yk_box_file_is_recovered(const json_t *file)
{
    return yk_integer_of(file, "width") == 0 && yk_integer_of(file, "pages") == 0;
}

/* True if the saved playlist describes a file that the box has only recovered. */
static bool knows_more(const json_t *saved, const json_t *playlist)
{
    const json_t *file = nullptr, *known = nullptr;
    size_t i = 0, k = 0;

    json_array_foreach (json_object_get(playlist, "files"), i, file) {
        json_array_foreach (
            yk_box_file_is_recovered(file) ? json_object_get(saved, "files") : nullptr, k, known) {
            if (yk_text_is(yk_text_of(known, "file"), yk_text_of(file, "file")) &&
                !yk_box_file_is_recovered(known)) {
                return true;
            }
        }
    }
    return false;
}

/* The saved playlist stays if the box sends none, or has lost its own. */
static void set_export(json_t *record, json_t *export)
{
    json_t *saved = json_object_get(json_object_get(record, "export"), "playlist");
    const json_t *playlist = json_object_get(export, "playlist");

    json_object_del(record, "lacks_playlist");
    if (knows_more(saved, playlist)) {
        json_object_set(record, "lacks_playlist", json_true());
    }
    if (playlist == nullptr || yk_flag_of(record, "lacks_playlist")) {
        json_object_set(export, "playlist", saved);
    }
    json_object_set_new(record, "export", export);
}

bool yk_box_nodes_keep_exports(struct yk_control *control, const char *box, const json_t *nodes,
                               bool is_export)
{
    bool has_saved = false;

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        json_t *node = json_array_get(nodes, i);
        json_t *record = yk_record(control, YK_BOX_NODES, yk_text_of(node, "id"));
        const char *saved = yk_text_of(json_object_get(record, "export"), "revision");
        const char *revision = yk_text_of(node, "revision");

        if (yk_text_is(yk_text_of(record, "box"), box) && revision != NULL &&
            (is_export || !yk_text_is(saved, revision))) {
            record = json_copy(record);
            set_export(record, json_deep_copy(node));
            put_node(control, yk_text_of(node, "id"), record);
            has_saved = true;
        }
    }
    return has_saved;
}

static void set_deleted(struct yk_control *control, const char *box, const char *node, json_t *who)
{
    const struct yk_device *device = yk_device_find(control, node);

    if (device != NULL && yk_text_is(yk_box_of(control, node), box)) {
        put_node(control, node, json_pack("{s:s, s:O}", "box", box, "deleted", who));
        yk_host_set_removed(control, device, true);
    }
}

/* A box removes an input node together with its screen or source. */
void yk_box_node_set_deleted(struct yk_control *control, const char *box, const char *node,
                             json_t *who)
{
    struct yk_id video = yk_id_from(node), input = yk_input_id(&video);
    const char *type = yk_text_of(yk_record(control, YK_BOX_NODES, input.text), "type");

    if (yk_text_is(type, "computer") || yk_text_is(type, "desk")) {
        set_deleted(control, box, input.text, who);
    }
    set_deleted(control, box, node, who);
}

bool yk_box_node_is_deleted(const struct yk_control *control, const char *node)
{
    return json_object_get(yk_record(control, YK_BOX_NODES, node), "deleted") != NULL;
}

bool yk_box_lacks_tv(const struct yk_control *control, const char *node)
{
    return yk_flag_of(json_object_get(yk_record(control, YK_BOX_NODES, node), "export"), "no_tv");
}

bool yk_is_left_out(const struct yk_control *control, const char *node)
{
    return yk_is_removed(control, node) || yk_box_lacks_tv(control, node);
}

#define IF_VIDEO(NAME, name, kind, ...) \
    yk_text_is(kind, "source") || yk_text_is(kind, "computer") ? name : NULL,

bool yk_box_type_is_video(const char *type)
{
    const char *const names[] = {YK_BOX_NODE_TYPES(IF_VIDEO)};
    bool is_video = false;

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        is_video |= yk_text_is(names[i], type);
    }
    return is_video;
}

bool yk_box_node_is(const struct yk_control *control, const char *node, const char *type)
{
    return yk_text_is(yk_text_of(yk_record(control, YK_BOX_NODES, node), "type"), type) &&
           yk_box_of(control, node) != NULL;
}

bool yk_has_content(const struct yk_control *control, const char *source)
{
    return yk_box_node_is(control, source, "files");
}

bool yk_manages_content(const struct yk_rights *rights, const char *source)
{
    return (yk_is_site_admin(rights) || yk_list_has(rights->content, source)) &&
           yk_has_content(rights->control, source);
}
