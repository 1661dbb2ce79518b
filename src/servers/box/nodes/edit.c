#include "box/nodes/edit.h"

#include <assert.h>
#include <string.h>

#include "box/nodes/cleanup.h"
#include "box/nodes/command.h"
#include "box/nodes/media.h"
#include "box/nodes/tv.h"
#include "display/settings.h"
#include "drivers/input/settings.h"
#include "media/desk_id.h"

#define OPTIONS_MAX 13
#define VALUE_MAX (YK_INPUT_COMPUTERS_MAX * (YK_ID_MAX + 1))
#define SET_FIELD(name, type, min, max, types, try, add, change, spare, option, member) \
    set_field(line, option, YK_BOX_##type, &form->name);

/* A command line. Each value is joined to its option, so that it cannot be read as another. */
struct line {
    struct yk_run command;
    size_t words, count;
    char options[OPTIONS_MAX][32 + VALUE_MAX];
    char resets[128];
    char input[YK_SOURCE_PACKET_MAX];
};

/* `value` is NULL for a flag. */
static void add_option(struct line *line, const char *option, const char *value)
{
    assert(line->count < OPTIONS_MAX);
    snprintf(line->options[line->count], sizeof *line->options, "--%s%s%s", option,
             value != NULL ? "=" : "", value != NULL ? value : "");
    line->command.argv[line->words++] = line->options[line->count++];
}

/* NULL leaves the option out, and "" resets it. */
static void set(struct line *line, const char *option, const char *value)
{
    if (value != NULL && value[0] == '\0') {
        yk_append(line->resets, sizeof line->resets, ",", "%s", option);
    } else if (value != NULL) {
        add_option(line, option, value);
    }
}

static void set_field(struct line *line, const char *option, enum yk_box_type type,
                      const struct yk_box_value *value)
{
    char text[VALUE_MAX] = "";

    if (option == NULL) {
        return;
    }
    for (size_t i = 0; i < json_array_size(value->array); i++) {
        yk_append(text, sizeof text, ",", "%s", json_string_value(json_array_get(value->array, i)));
    }
    if (type == YK_BOX_INTEGER && value->text == NULL) {
        snprintf(text, sizeof text, "%d", (int)value->number);
    }
    if (type == YK_BOX_NUMBER && value->text == NULL) {
        snprintf(text, sizeof text, "%g", value->real);
    }
    if (type == YK_BOX_BOOLEAN && value->number != 0) {
        add_option(line, option, NULL);
    } else if (value->is_given) {
        set(line, option, type == YK_BOX_TEXT ? value->text : text);
    }
}

/* A field that equals the stored one is not given, so another type takes over address and input. */
static void set_power(struct line *line, const struct yk_box_form *form)
{
    const char *type = YK_BOX_FORM_TEXT(form, power), *input = YK_BOX_FORM_TEXT(form, power_input);
    char display[VALUE_MAX];

    if (!yk_display_type_is_networked(type)) {
        set(line, "power", form->power.text);
    } else if (form->power.is_given || form->power_host.is_given || form->power_password.is_given ||
               form->power_input.is_given || form->power_id.is_given) {
        snprintf(display, sizeof display, "%s:%s", type, YK_BOX_FORM_TEXT(form, power_host));
        set(line, "power", display);
        set(line, "input", input[0] != '\0' ? input : form->power_input.text);
        line->command.input = form->power_password.text;
    }
}

/* The file of a multicast stream must not have the member at all. */
static void set_encryption(struct line *line, const struct yk_box_form *form)
{
    if (!form->encrypt.is_given && form->multicast.port == 0) {
        return;
    }
    if (form->multicast.port == 0 && form->encryption != YK_ENCRYPTION_SITE) {
        add_option(line, form->encryption == YK_ENCRYPTION_NONE ? "plain" : "encrypt", NULL);
    } else if (json_is_boolean(json_object_get(form->stored.view, "encrypt"))) {
        set(line, "encrypt", "");
    }
}

/* Input, token and password go through standard input, where other users cannot see them. */
static void set_form(struct line *line, const struct yk_box_form *form)
{
    const char *token = form->page.page.token;
    bool is_new_input = strcmp(form->source, form->stored.source) != 0;
    bool was_multicast = form->stored.multicast.port != 0;

    if (form->multicast.port != 0) {
        set(line, "stream", is_new_input ? form->source : NULL);
        set(line, "from", was_multicast ? NULL : "");
    } else if (is_new_input) {
        set(line, "stream", was_multicast ? "" : NULL); /* that group is the device's */
        set(line, "from", "-");
        yk_append(line->input, sizeof line->input, "", "%s", form->source);
    }
    if (token[0] != '\0' &&
        (line->input[0] != '\0' || strcmp(token, form->stored.input.page.token) != 0)) {
        add_option(line, "token", NULL);
        yk_append(line->input, sizeof line->input, "\n", "%s", token);
    } else if (strcmp(token, form->stored.input.page.token) != 0) {
        set(line, "token", "");
    }
    line->command.input = line->input[0] != '\0' ? line->input : NULL;
    if (strcmp(form->fingerprint, form->stored.input.certificate) != 0 || form->drops_former ||
        (is_new_input && form->fingerprint[0] != '\0')) { /* it stays the only trusted one */
        set(line, "certificate", form->fingerprint);
    }
    if (form->link_hash.hex[0] != '\0') {
        add_option(line, form->stored.view == NULL ? "browser" : "renew-link", NULL);
        add_option(line, "link-sha256", form->link_hash.hex);
    }
    if (form->declines_low_delay) {
        add_option(line, "no-low-delay", NULL);
    }
    YK_BOX_FIELDS(SET_FIELD)
    set_encryption(line, form);
    set_power(line, form);
}

static bool finish(const char *id, bool needs_label, const char *kept, struct yk_box_reply *reply)
{
    struct yk_box_node node;

    if (!yk_box_node_read(&node, id, reply)) {
        return false;
    }
    if (needs_label) {
        yk_box_media_write_label(id, node.view);
    }
    json_decref(node.view);
    yk_box_cleanup_cancel();
    if (kept != NULL) {
        yk_box_cleanup_kept(kept);
    }
    reply->result = json_pack("{s:s, s:o}", "node", id, "nodes", yk_box_node_list());
    return true;
}

/* The node must be new, because the cleanup after a failure removes it. */
static bool choose_input_id(struct yk_id *id, const char *video, struct yk_box_reply *reply)
{
    if (!yk_id_parse(id, yk_slice_of(video)) || id->size > YK_DESK_ID_MAX) {
        return yk_box_fail(reply, YK_BOX_INVALID, "picture",
                           "picture: its ID is too long; choose another source");
    }
    *id = yk_input_id(id);
    return !yk_box_has_node(id->text) ||
           yk_box_fail(reply, YK_BOX_CONFLICT, NULL,
                       "this %s; change or remove its keyboard under Devices",
                       yk_box_id_is_valid(video) ? "box is already a desk"
                                                 : "source is already a computer");
}

bool yk_box_add(const char *box, struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *kind = yk_box_node_types[form->stored.type].kind;
    const char *existing = form->stored.type == YK_BOX_NODE_DESK ? box : form->picture.text;
    bool has_files = form->stored.type == YK_BOX_NODE_FILES;
    const char *kept = form->kept.text;
    struct yk_id id = form->id;
    struct line line = {
        .command.argv = {"yoke", "add", kind, existing != NULL ? existing : id.text, "--json"},
        .words = 5};

    if (form->stored.type == YK_BOX_NODE_DESK && !yk_box_has_tv(box)) {
        return yk_box_fail(reply, YK_BOX_CONFLICT, NULL,
                           "this box has no TV, which a desk needs; choose another box");
    }
    if (!(existing != NULL ? choose_input_id(&id, existing, reply)
                           : id.size > 0 || yk_box_node_make_id(&id, box, reply)) ||
        !yk_box_cleanup_note(YK_BOX_CLEANUP_NODE, json_pack("[s]", id.text), reply)) {
        return false;
    }
    if (has_files) {
        snprintf(form->source, sizeof form->source, "file:%s", YK_BOX_MEDIA_PATH(id.text));
    }
    set_form(&line, form);
    if ((!has_files || yk_box_media_provide(id.text, kept, reply)) &&
        yk_box_save(&line.command, &(size_t){0}, reply)) {
        return finish(id.text, has_files, kept, reply);
    }
    if (has_files && kept != NULL) {
        yk_box_media_provide(kept, id.text, &(struct yk_box_reply){0});
    }
    yk_box_cleanup_run();
    return false;
}

/* `yoke change` replaces the node's file in one step, so a power cut needs no note. */
bool yk_box_change(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct line line = {.command.argv = {"yoke", "change", form->stored.id.text, "--json"},
                        .words = 4};
    const char *id = form->stored.id.text;
    bool removes_tv = form->no_tv.number != 0, adds_tv = form->no_tv.is_given && !removes_tv;
    size_t bare = line.words;

    set_form(&line, form);
    set(&line, "reset", line.resets[0] != '\0' ? line.resets : NULL);
    return (!adds_tv || yk_box_tv_add(id, reply)) &&
           (line.words == bare || yk_box_save(&line.command, &(size_t){0}, reply)) &&
           (!removes_tv || yk_box_tv_remove(id, reply)) && finish(id, false, NULL, reply);
}

bool yk_box_remove(const char *box, const struct yk_box_node *node, struct yk_box_reply *reply)
{
    const char *id = node->id.text;
    bool has_media = node->type == YK_BOX_NODE_FILES || node->type == YK_BOX_NODE_KEPT;
    enum yk_box_cleanup what = has_media             ? YK_BOX_CLEANUP_NODE_AND_MEDIA
                               : yk_box_has_node(id) ? YK_BOX_CLEANUP_NODE
                                                     : YK_BOX_CLEANUP_APPLIANCES;
    struct yk_run command = {.argv = {"yoke", "remove", id, "--json"}};
    struct yk_refusal why;

    if (strcmp(id, box) == 0) {
        return yk_box_fail(reply, YK_BOX_INVALID, "node", "a box's own screen cannot be removed");
    }
    /* A disk that is too full for the note must not prevent the removal that frees it. */
    yk_box_cleanup_note(what, json_pack("[s]", id), &(struct yk_box_reply){0});

    bool good =
        (node->type == YK_BOX_NODE_KEPT || yk_box_save(&command, &(size_t){0}, reply)) &&
        (!has_media || yk_box_media_delete(id, &why) || yk_box_explain(reply, &why, YK_BOX_REMEDY));

    yk_box_cleanup_kept(id);
    yk_box_cleanup_cancel();
    reply->result = good ? json_pack("{s:o}", "nodes", yk_box_node_list()) : NULL;
    return good;
}
