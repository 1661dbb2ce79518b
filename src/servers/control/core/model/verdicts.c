#include "control/core/model/verdicts.h"

#include "control/core/model/box_nodes.h"

void yk_control_locate(const struct yk_control *control, struct yk_node_verdict *verdict)
{
    verdict->is_on_box =
        verdict->fault != YK_FAULT_NONE && yk_box_of(control, verdict->node.text) != NULL;
    verdict->is_box_stream =
        verdict->is_on_box && yk_box_node_is(control, verdict->node.text, "stream");
}

json_t *yk_verdict_value(const struct yk_control *control, struct yk_node_verdict verdict)
{
    struct yk_verdict_members members;

    if (verdict.fault == YK_FAULT_NONE) {
        return json_null();
    }

    json_t *view = json_object();

    yk_control_locate(control, &verdict);
    yk_verdict_members(&members, &verdict);
    for (size_t i = 0; i < YK_VERDICT_MEMBERS; i++) {
        json_object_set_new(view, members.list[i].name, json_string(members.list[i].value));
    }
    json_object_set(view, "uncontrolled", verdict.is_uncontrolled ? json_true() : NULL);
    if (verdict.cause != YK_FAULT_NONE) {
        json_object_set_new(view, "cause", json_string(yk_fault_info(verdict.cause)->code));
    }
    return view;
}

void yk_add_caution(json_t *view, enum yk_fault caution)
{
    if (caution != YK_FAULT_NONE) {
        const struct yk_fault_info *info = yk_fault_info(caution);

        json_object_set_new(view, "caution",
                            json_pack("{s:s, s:s, s:s, s:s}", "code", info->code, "label",
                                      info->label, "hint", info->hint, "summary", info->summary));
    }
}

const char *yk_verdict_offline(const struct yk_node_verdict *verdict)
{
    enum yk_fault fault = verdict->is_source_unplugged ? YK_FAULT_SOURCE_OFFLINE : verdict->fault;

    return verdict->is_uncontrolled ? NULL : yk_fault_info(fault)->offline;
}

json_t *yk_fault_text(const struct yk_control *control, const struct yk_peer *peer,
                      enum yk_fault fault)
{
    const char *id = peer->entry.id.text;
    const char *general = yk_remedy_choose(fault, yk_box_of(control, id) != NULL);

    return json_sprintf("%s; %s", yk_fault_info(fault)->detail,
                        yk_remedy_fill(general, id, yk_is_appliance(&peer->traits)).text);
}
