#include "setup/desk_options.h"

#include "command/print.h"
#include "diagnosis/desk.h"
#include "drivers/input/settings.h"
#include "setup/ask.h"
#include "setup/option_list.h"

#define SEPARATORS ", \t"

static bool set_list(struct yk_draft *input, const struct yk_options *options,
                     struct yk_refusal *why)
{
    const char *rest = options->computers;

    if (yk_option_is_reset(options, "--computers")) {
        json_object_del(input->driver, "computers");
    }
    if (input->before != NULL && rest == NULL) {
        return true;
    }
    if (!yk_ask(&rest, "Computers (comma-separated IDs)", NULL,
                "the desk's computers, such as --computers pc-1,pc-2", why)) {
        return false;
    }

    json_t *list = json_array();

    json_object_set_new(input->driver, "computers", list);
    for (rest += strspn(rest, SEPARATORS); *rest != '\0'; rest += strspn(rest, SEPARATORS)) {
        json_array_append_new(list, json_stringn_nocheck(rest, strcspn(rest, SEPARATORS)));
        rest += strcspn(rest, SEPARATORS);
    }
    if (!yk_input_computers_check(list, "--computers", why)) {
        why->exit = YK_EXIT_USAGE;
        return false;
    }
    return json_array_size(list) > 0 ||
           yk_refuse(why, YK_EXIT_USAGE, "--computers: the list is empty; name at least one");
}

bool yk_desk_draft(struct yk_draft *input, const struct yk_options *options, struct yk_refusal *why)
{
    input->service = (struct yk_service){.drop_in = "desk", .module = "evdev"};
    if (yk_option_is_reset(options, "--hotkey")) {
        json_object_del(input->driver, "hotkey");
    }
    return set_list(input, options, why) &&
           (options->hotkey == NULL ||
            yk_answer_store(input->driver, "hotkey", options->hotkey, why));
}

void yk_desk_warn_unknown(const struct yk_draft *input, const struct yk_peers *peers)
{
    const json_t *list = json_object_get(input->driver, "computers");

    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *text = json_string_value(json_array_get(list, i));
        struct yk_id id;

        if (yk_id_parse(&id, yk_slice_of(text)) && yk_desk_port(peers, &id) == NULL) {
            yk_print_error("warning: --computers: %s is not a known computer; check its ID, or run "
                           "\"yoke add computer %s\" on its host",
                           text, text);
        }
    }
}
