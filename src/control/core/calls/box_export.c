#include "control/core/calls/box_export.h"

#include "box/link/form.def"
#include "control/core/calls/box_zone.h"
#include "control/core/model/heirs.h"

void yk_box_export_note(struct yk_control *control, const struct yk_box_job *job,
                        const json_t *result)
{
    const char *box = job->request.box;
    enum yk_box_verb verb = job->request.verb;
    const json_t *nodes = json_object_get(result, "nodes");
    bool has_changed = verb == YK_BOX_ARRANGE || verb == YK_BOX_EDIT || verb == YK_BOX_DELETE ||
                       verb == YK_BOX_TIMES || verb == YK_BOX_RECREATE ||
                       (verb == YK_BOX_PUT && yk_flag_of(result, "done"));

    /* A box lists its nodes until it restarts for its reset. */
    if (json_is_array(nodes) && !yk_box_node_is_deleted(control, box)) {
        yk_box_nodes_learn(control, box, job->addresses[0], nodes);
        has_changed |= yk_box_nodes_keep_exports(control, box, nodes, verb == YK_BOX_EXPORT);
    }
    if (has_changed && verb != YK_BOX_EXPORT) {
        yk_box_errand_want(control, &yk_export_errand, box);
        yk_box_errand_want(control, &yk_zone_errand, box); /* a playlist may be new */
    }
    yk_heirs_note(control, &job->request, result);
}

enum { PATH, SPARE = 2 }; /* of the column `change`, beside 0 and 1 */
#define INHERITED(name, type, min, max, types, try, add, change, ...) \
    (change) == SPARE ? #name : "",

json_t *yk_box_export_inherited(const struct yk_control *control, const char *gone,
                                const char *spare)
{
    static const char *const fields[] = {YK_BOX_FIELDS(INHERITED)};
    const json_t *export = json_object_get(yk_record(control, YK_BOX_NODES, gone), "export");
    json_t *arguments = NULL;

    if (!yk_text_is(yk_text_of(export, "type"), "appliance") ||
        !yk_text_is(yk_text_of(yk_record(control, YK_BOX_NODES, spare), "type"), "appliance")) {
        return NULL;
    }
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        json_t *value = json_object_get(export, fields[i]);

        if (value != NULL && !json_is_null(value) && !json_is_false(value) &&
            !yk_text_is(json_string_value(value), "none")) {
            arguments = arguments != NULL ? arguments : json_pack("{s:s}", "node", spare);
            json_object_set(arguments, fields[i], value);
        }
    }
    return arguments;
}

static bool prepare(struct yk_control *control, struct yk_box_job *job)
{
    (void)control;
    job->request.verb = YK_BOX_EXPORT;
    return true;
}

static void ended(struct yk_control *control, const struct yk_box_job *job,
                  enum yk_errand_outcome outcome, const struct yk_box_reply *reply)
{
    if (outcome == YK_ERRAND_DONE) {
        yk_box_export_note(control, job, reply->result);
    }
}

const struct yk_box_errand yk_export_errand = {prepare, ended};
