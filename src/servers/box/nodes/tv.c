#include "box/nodes/tv.h"

#include <stdlib.h>
#include <string.h>

#include "box/nodes/command.h"
#include "box/site.h"
#include "config/site_file.h"
#include "media/desk_id.h"

static bool lacks_tv(const struct yk_box_node *node)
{
    return json_is_true(json_object_get(node->view, "no_tv"));
}

bool yk_box_has_tv(const char *box)
{
    struct yk_box_node node;
    bool has_tv = yk_box_node_read(&node, box, &(struct yk_box_reply){0}) && !lacks_tv(&node);

    json_decref(node.view);
    return has_tv;
}

bool yk_box_form_resolve_tv(struct yk_box_form *form, struct yk_box_reply *reply)
{
    const bool had_tv = !lacks_tv(&form->stored);
    const bool has_tv = form->no_tv.is_given ? form->no_tv.number == 0 : had_tv;

    form->no_tv.is_given = has_tv != had_tv;
    if (has_tv) {
        return true;
    }
    if (!yk_box_id_is_valid(form->stored.id.text)) {
        return yk_box_fail(reply, YK_BOX_INVALID, "no_tv",
                           "no_tv: applies only to a box's own screen; remove this screen instead");
    }
    if (yk_box_has_node(yk_input_id(&form->stored.id).text)) {
        return yk_box_fail(
            reply, YK_BOX_CONFLICT, "no_tv",
            "no_tv: this box is a desk, which needs a TV; remove its keyboard first");
    }
    if (form->sound_output.is_given ||
        (form->power.is_given && strcmp(form->power.text, "none") != 0)) {
        const char *field = form->sound_output.is_given ? "sound_output" : "power";

        return yk_box_fail(reply, YK_BOX_INVALID, field,
                           "%s: does not apply to a box without a TV; remove it", field);
    }
    if (strcmp(yk_box_text_of(form->stored.view, "power"), "none") != 0) {
        form->power = (struct yk_box_value){.is_given = true, .text = "none"};
    }
    return true;
}

/* Takes over `driver`. */
static bool save_driver(const char *box, json_t *driver, struct yk_refusal *why)
{
    char path[YK_PATH_MAX];
    json_t *document = NULL;

    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", box);

    bool is_read = yk_box_site_read(path, &document, &(struct stat){0}, why);
    char *text = json_object_set_new(document, "driver", driver) == 0
                     ? json_dumps(document, JSON_INDENT(2))
                     : NULL;
    bool good = is_read && (text != NULL ? yk_box_write_file(path, text, why)
                                         : yk_refuse(why, YK_EXIT_CONFIG, "%s: is invalid", path));

    free(text);
    json_decref(document);
    return good;
}

static bool systemctl(const char *verb, const char *unit, const char *box, struct yk_refusal *why)
{
    char name[2 * YK_ID_MAX];

    snprintf(name, sizeof name, "%s@%s.service", unit, box);
    return YK_BOX_RUN(why, "systemctl", verb, name);
}

/* `yoke change` chooses the sound output, and restarts the agent and the player. */
bool yk_box_tv_add(const char *box, struct yk_box_reply *reply)
{
    struct yk_run change = {.argv = {"yoke", "change", box, "--json", "--reset=audio"}};
    struct yk_refusal why;
    bool good = systemctl("enable", "yoke-screen", box, &why);

    yk_box_sync();
    good =
        good && save_driver(box, json_pack("{s:s, s:s}", "type", "igmp", "player", "screen"), &why);
    return good ? yk_box_save(&change, &(size_t){0}, reply)
                : yk_box_explain(reply, &why, YK_BOX_REMEDY);
}

bool yk_box_tv_remove(const char *box, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    return (YK_BOX_RUN(&why, "yoke", "unpair", box) &&
            save_driver(box, json_pack("{s:s}", "type", "null"), &why) &&
            systemctl("restart", "yoke-agent", box, &why) &&
            systemctl("stop", "yoke-screen", box, &why) &&
            systemctl("disable", "yoke-screen", box, &why)) ||
           yk_box_explain(reply, &why, YK_BOX_REMEDY);
}
