#include "setup/switcher.h"

#include <string.h>

#include "base/file.h"
#include "command/print.h"
#include "config/folder.h"
#include "drivers/command/settings.h"
#include "setup/ask.h"
#include "setup/inventory.h"
#include "setup/node_file.h"
#include "setup/option_list.h"
#include "setup/source.h"

/* An option whose value is a name. */
struct name_option {
    const char *option, *member, *question;
    bool (*check)(const char *name, const char *place, struct yk_refusal *why);
};

static const struct name_option system_option = {"--system", "system", "Name of the switcher",
                                                 yk_switcher_check_system};
static const struct name_option output_option = {"--output", "output", "Name of its output",
                                                 yk_switcher_check_output};
static const struct name_option input_option = {"--input", "input", "Name of its input",
                                                yk_switcher_check_input};
static const struct name_option park_option = {"--park-input", "park_input", NULL,
                                               yk_switcher_check_input};

static bool as_usage_error(const char *option, struct yk_refusal *why)
{
    why->exit = YK_EXIT_USAGE;
    return yk_blame(why, YK_REFUSED_INVALID, option);
}

/* An option with a question is required, unless the member exists. */
static bool set_name(json_t *object, const struct name_option *row, const char *value,
                     const struct yk_options *options, struct yk_refusal *why)
{
    if (yk_option_is_reset(options, row->option)) {
        json_object_del(object, row->member);
        return row->question == NULL ||
               yk_refuse(why, YK_EXIT_USAGE, "--reset: %s has no default; give another value",
                         row->option);
    }
    if (value == NULL && (row->question == NULL || json_object_get(object, row->member) != NULL)) {
        return true;
    }
    return yk_ask(&value, row->question, NULL, row->option, why) &&
           (row->check(value, row->option, why) || as_usage_error(row->option, why)) &&
           yk_answer_store(object, row->member, value, why);
}

/* Sets the switcher's name in `object`. A new node goes into the folder of appliances. */
static bool set_system(struct yk_draft *draft, json_t *object, const struct yk_options *options,
                       struct yk_refusal *why)
{
    if (!set_name(object, &system_option, options->system, options, why)) {
        return false;
    }
    yk_id_parse(&draft->system, yk_slice_of(yk_node_text(object, "system")));
    if (draft->before != NULL) {
        return true;
    }
    snprintf(draft->file, sizeof draft->file, YK_APPLIANCE_FOLDER "/%s.json", draft->id);
    draft->is_imported = true;
    return yk_inventory_lock(why);
}

bool yk_switcher_draft_source(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why)
{
    json_t *media = yk_node_media(draft->document);

    draft->is_switcher_input = true;
    return set_system(draft, media, options, why) &&
           set_name(media, &input_option, options->input, options, why);
}

/* ---- the program */

static bool is_sibling(const struct yk_draft *draft, const struct yk_known_node *node)
{
    return yk_id_equal(&node->system, &draft->system) && strcmp(node->id.text, draft->id) != 0 &&
           (node->file == NULL || strcmp(node->file, draft->file) != 0);
}

/* Opens the file of the next other screen of the switcher on this host, from `*index` on. The
 * caller frees it. False if there is none. */
static bool open_sibling(struct yk_setup_node_file *file, const struct yk_draft *draft,
                         const struct yk_inventory *inventory, size_t *index)
{
    while (*index < inventory->count) {
        const struct yk_known_node *node = &inventory->nodes[(*index)++];

        if (node->role == YK_ROLE_CONSUMER && is_sibling(draft, node)) {
            if (yk_node_file_open(file, node->file, &(struct yk_refusal){0})) {
                return true;
            }
            yk_node_file_free(file);
        }
    }
    return false;
}

static json_t *driver_of(const struct yk_setup_node_file *file)
{
    return json_object_get(file->document, "driver");
}

/* Blanks separate the arguments, unless the whole text is a program's path. */
static json_t *words_of(const char *text)
{
    json_t *words = json_array();

    for (text += strspn(text, " "); *text != '\0'; text += strspn(text, " ")) {
        bool is_path = json_array_size(words) == 0 && yk_file_is_there(text);
        size_t size = is_path ? strlen(text) : strcspn(text, " ");

        if (json_array_append_new(words, json_stringn(text, size)) != 0) {
            json_array_clear(words);
            break;
        }
        text += size;
    }
    return words;
}

static bool check_program(const json_t *words, const struct yk_options *options,
                          struct yk_refusal *why)
{
    const char *program = json_string_value(json_array_get(words, 0));

    if (program == NULL || program[0] != '/' || !yk_file_is_there(program)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--command: \"%.200s\" was not found; give the full path of the "
                         "switcher's program",
                         program != NULL ? program : "");
    }
    if (!yk_file_is_program(program)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--command: %.200s is not an executable file; use chmod +x", program);
    }
    return options->no_service || yk_hidden_folder(program) == NULL ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "--command: the service cannot access %s; move the program to /usr/local/bin",
                     yk_hidden_folder(program));
}

/* `shared` is the program of the switcher's other screens, or NULL. */
static bool choose_program(struct yk_draft *draft, json_t *shared, const struct yk_options *options,
                           struct yk_refusal *why)
{
    const char *given = options->command;

    if (given == NULL && (shared != NULL || draft->before != NULL)) {
        json_object_set(draft->driver, "command", shared); /* NULL is ignored */
        return true;
    }
    if (!yk_ask(&given, "Full path of the switcher's program", NULL, "--command", why)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--system: this host has no screen of the switcher %s; check the name, or "
                         "specify --command for a new switcher",
                         draft->system.text);
    }

    json_t *words = words_of(given);

    json_object_set_new(draft->driver, "command", words);
    return check_program(words, options, why) &&
           (shared == NULL || draft->before != NULL || json_equal(words, shared) ||
            yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                      "--command: the switcher %s already has another program; omit the option, "
                      "or change it first with \"yoke change SCREEN --command\"",
                      draft->system.text));
}

static bool set_program(struct yk_draft *draft, const struct yk_options *options,
                        struct yk_refusal *why)
{
    struct yk_setup_node_file sibling = {0};
    struct yk_inventory inventory;
    bool is_set = yk_inventory_load(&inventory, NULL, why);

    open_sibling(&sibling, draft, &inventory, &(size_t){0});
    is_set = is_set &&
             choose_program(draft, json_object_get(driver_of(&sibling), "command"), options, why);
    yk_node_file_free(&sibling);
    yk_inventory_free(&inventory);
    return is_set;
}

bool yk_switcher_draft_screen(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why)
{
    yk_option_set_member(draft->driver, "streams", options->streams ? json_true() : NULL, options,
                         "--streams");
    return set_system(draft, draft->driver, options, why) &&
           set_name(draft->driver, &output_option, options->output, options, why) &&
           set_name(draft->driver, &park_option, options->park_input, options, why) &&
           set_program(draft, options, why);
}

bool yk_switcher_plan_program(struct yk_plan *plan, const struct yk_draft *draft)
{
    json_t *command = json_object_get(draft->driver, "command");
    const size_t count = plan->count;
    struct yk_setup_node_file file;
    struct yk_inventory inventory;

    yk_inventory_load(&inventory, NULL, &(struct yk_refusal){0});
    for (size_t i = 0; open_sibling(&file, draft, &inventory, &i); yk_node_file_free(&file)) {
        if (!json_equal(json_object_get(driver_of(&file), "command"), command)) {
            json_object_set(driver_of(&file), "command", command);
            yk_node_file_save(&file, plan);
        }
    }
    yk_inventory_free(&inventory);
    return plan->count > count;
}

/* ---- the other nodes of the switcher */

static bool check_sibling(const struct yk_draft *draft, const struct yk_known_node *node,
                          struct yk_refusal *why)
{
    const bool is_input = draft->is_switcher_input;
    const struct name_option *row = is_input ? &input_option : &output_option;
    const char *port = yk_node_text(
        is_input ? json_object_get(draft->document, "media") : draft->driver, row->member);

    if (node->is_offline || (node->role == YK_ROLE_PRODUCER) != is_input) {
        return true;
    }
    if (!is_input && node->file == NULL) { /* the runs of two hosts would overlap */
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "--system: the switcher %s has the screen %s; add its screens on that "
                         "host, or give this switcher another name",
                         draft->system.text, YK_KNOWN_LABEL(node)) ||
               yk_blame(why, YK_REFUSED_CONFLICT, "--system");
    }
    return strcmp(port, node->port) != 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: %s already belongs to %s; check the name, or remove that node first",
                     row->option, port, YK_KNOWN_LABEL(node)) ||
           yk_blame(why, YK_REFUSED_CONFLICT, row->option);
}

bool yk_switcher_check_site(const struct yk_draft *draft, const struct yk_peers *peers,
                            struct yk_refusal *why)
{
    if (draft->system.size == 0) {
        return true;
    }

    struct yk_inventory inventory;
    bool is_valid = yk_inventory_load(&inventory, peers, why), has_screen = false;

    for (size_t i = 0; i < inventory.count && is_valid; i++) {
        if (is_sibling(draft, &inventory.nodes[i])) {
            has_screen |= inventory.nodes[i].role == YK_ROLE_CONSUMER;
            is_valid = check_sibling(draft, &inventory.nodes[i], why);
        }
    }
    yk_inventory_free(&inventory);
    if (is_valid && draft->is_switcher_input && !has_screen) {
        yk_print_error("warning: the switcher %s has no screen yet, and only its screens can show "
                       "this source",
                       draft->system.text);
    }
    return is_valid;
}
