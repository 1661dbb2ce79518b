#include "cli/local_status.h"

#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "cli/arrival.h"

/* Findings of one cause that are kept from the nodes of a folder: a full disk affects hundreds. */
#define SAME_CAUSE_MAX 3
#define REFUSED_FILES_MAX 10

static void copy_text(char *out, size_t capacity, const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));

    snprintf(out, capacity, "%s", text != NULL ? text : "");
}

static yk_time read_time(const json_t *object, const char *name)
{
    json_int_t ms = json_integer_value(json_object_get(object, name));

    return ms > 0 ? yk_time_of_ms((uint64_t)ms) : 0;
}

static void read_querier(struct yk_querier_seen *seen, const json_t *querier)
{
    const json_t *received = json_object_get(querier, "heard");

    seen->known = json_is_object(querier);
    seen->received = json_is_object(received);
    copy_text(seen->interface, sizeof seen->interface, querier, "interface");
    copy_text(seen->unheard, sizeof seen->unheard, querier, "unheard");
    copy_text(seen->address, sizeof seen->address, received, "address");
    seen->listened = read_time(querier, "listened_ms");
    seen->version = (int)json_integer_value(json_object_get(received, "version"));
    seen->age = read_time(received, "age_ms");
}

static void read_stream(struct yk_stream_seen *seen, const json_t *stream)
{
    seen->is_known = json_is_object(stream);
    seen->arrives = json_is_true(json_object_get(stream, "arrives"));
    seen->is_measured = json_object_get(stream, "bits_per_s") != NULL;
#define NUMBER(name, help) \
    seen->name = (uint64_t)json_integer_value(json_object_get(stream, #name));
    YK_STREAM_NUMBERS(NUMBER)
#undef NUMBER
#define TEXT(name, size) copy_text(seen->name, size, stream, #name);
    YK_STREAM_TEXTS(TEXT)
#undef TEXT
    copy_text(seen->second_sender, sizeof seen->second_sender, stream, "second_sender");
}

static struct yk_id read_id(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    struct yk_id id = {0};

    if (text == NULL || !yk_id_parse(&id, yk_slice_of(text))) {
        return (struct yk_id){0};
    }
    return id;
}

static const char *find_by(const json_t *status, const char *member, const char *word)
{
    const json_t *nodes = json_object_get(status, "nodes");

    for (size_t i = 0; word != NULL && i <= json_array_size(nodes); i++) {
        const json_t *node =
            i == 0 ? json_object_get(status, "self") : json_array_get(nodes, i - 1);
        const char *text = json_string_value(json_object_get(node, member));

        if (text != NULL && yk_name_equal(text, word)) {
            return json_string_value(json_object_get(node, "id"));
        }
    }
    return NULL;
}

const char *yk_local_find_called(const json_t *status, const char *word)
{
    const char *id = find_by(status, "id", word);

    id = id != NULL ? id : find_by(status, "name", word);
    return id != NULL ? id : find_by(status, "alias", word);
}

/* `node` is the status itself, or one of its members. */
static void add_node(struct yk_local *local, const struct yk_local_process *process,
                     const json_t *status, const json_t *node)
{
    const json_t *retry = json_object_get(node, "retry_ms");
    const json_t *user = json_object_get(status, "user");
    struct yk_local_agent *agent;

    if (local->agents == YK_LOCAL_NODES_MAX) {
        return;
    }
    agent = &local->list[local->agents++];
    *agent = (struct yk_local_agent){
        .id = read_id(node, "id"),
        .process = process,
        .user = json_is_integer(user) ? (uid_t)json_integer_value(user) : YK_ANY_USER,
        .retry_ms = json_is_integer(retry) ? json_integer_value(retry) : -1};
    read_querier(&agent->querier, json_object_get(status, "querier"));
    read_stream(&agent->stream, json_object_get(json_object_get(node, "self"), "stream"));
}

/* `node` is the status itself, or one of its members. */
static void read_last_line(struct yk_local_process *process, const json_t *node)
{
    process->node = read_id(node, "id");
    copy_text(process->last_line, sizeof process->last_line, node, "last_line");
}

static bool has_room_for(const struct yk_local *local, enum yk_cause cause)
{
    unsigned same = 0;

    for (size_t i = 0; i < local->finding_count; i++) {
        same += local->findings[i].finding.cause == cause;
    }
    return same < (cause == YK_CAUSE_AGENT ? REFUSED_FILES_MAX : SAME_CAUSE_MAX);
}

/* `folder` is the process if it runs one, otherwise NULL. */
static void add_findings(struct yk_local *local, const struct yk_local_process *folder,
                         const json_t *status, const char *about)
{
    const json_t *list = json_object_get(status, "findings");

    for (size_t i = 0; i < json_array_size(list) && local->finding_count < YK_LOCAL_FINDINGS_MAX;
         i++) {
        const json_t *object = json_array_get(list, i);
        const char *cause = json_string_value(json_object_get(object, "cause"));
        const char *text = json_string_value(json_object_get(object, "text"));
        struct yk_local_finding *finding = &local->findings[local->finding_count];
        struct yk_id member = read_id(object, "member");

        if (cause == NULL || text == NULL) {
            continue;
        }
        if (member.size > 0 && !has_room_for(local, yk_cause_parse(cause)) &&
            (about == NULL || strcmp(about, member.text) != 0)) {
            local->findings_left_out++;
            continue;
        }
        finding->agent = member.size > 0 ? member : read_id(status, "id");
        finding->folder = member.size > 0 ? NULL : folder;
        finding->finding.node = read_id(object, "node");
        finding->finding.cause = yk_cause_parse(cause);
        snprintf(finding->finding.text, sizeof finding->finding.text, "%s", text);
        local->finding_count++;
    }
}

bool yk_local_add_process(struct yk_local *local, const json_t *status, const char *about)
{
    /* There is room: at most YK_LOCAL_AGENTS_MAX agents are asked. */
    struct yk_local_process *process = &local->processes[local->process_count];
    const json_t *members = json_object_get(status, "members");
    const char *about_id = yk_local_find_called(status, about);
    yk_time up = read_time(status, "up_ms");

    about = about_id != NULL ? about_id : about;
    copy_text(process->name, sizeof process->name, status, members != NULL ? "folder" : "id");
    for (unsigned i = 0; members != NULL && i < local->process_count; i++) {
        if (strcmp(local->processes[i].name, process->name) == 0) {
            return false;
        }
    }
    local->process_count++;
    local->up_longest = up > local->up_longest ? up : local->up_longest;
    copy_text(process->version, sizeof process->version, status, "version");
    copy_text(process->commit, sizeof process->commit, status, "commit");
    if (members == NULL) {
        add_node(local, process, status, status);
        read_last_line(process, status);
    }
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);

        add_node(local, process, status, member);
        if (about != NULL && strcmp(about, read_id(member, "id").text) == 0) {
            read_last_line(process, member);
        }
    }
    add_findings(local, members != NULL ? process : NULL, status, about);
    return true;
}
