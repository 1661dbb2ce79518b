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

json_t *yk_verdict_view(const struct yk_rights *rights, struct yk_node_verdict verdict)
{
    json_t *view = yk_verdict_value(rights->control, verdict);

    if (verdict.fault != YK_FAULT_NONE && rights->rank < YK_RANK_OPERATOR) {
        json_object_set_new(view, "remedy", json_string(yk_verdict_staff_remedy(&verdict)));
    }
    return view;
}

const char *yk_general_remedy(const struct yk_control *control, enum yk_fault fault,
                              const char *node)
{
    struct yk_node_verdict verdict = {.fault = fault, .node = yk_id_from(node)};

    yk_control_locate(control, &verdict);
    return yk_verdict_general_remedy(&verdict);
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
    const char *general = yk_general_remedy(control, fault, id);

    return json_sprintf("%s; %s", yk_fault_info(fault)->detail,
                        yk_remedy_fill(general, id, yk_is_appliance(&peer->traits)).text);
}
