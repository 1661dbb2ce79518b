#include "box/nodes/command.h"

#include <string.h>

#include "box/nodes/node.h"
#include "core/wire/fault.h"

#define DISK_FULL "the box's disk is full; " YK_FULL_BOX_REMEDY

/* The form's field for each option, and the remedy if the command's needs a shell. */
static const struct place {
    const char *option, *field, *remedy;
} places[] = {
    {"--from", "url", "check the address"},
    {"--stream", "url", "use that source, or give this device another group"},
    {"--certificate", "certificate", "use an address with TLS"},
    {"--first-channel", "first_channel", "use " YK_TV_CHANNEL_FORMS},
    {"--low-delay", "low_delay", "choose a sound input"},
    {"--tuner", "tuner", "check the receiver's address"},
    {"--browser", "type", "choose another box"},
    {"--device", "devices", "choose another device"},
    {"display.input", "power_input", "use hdmi1 to hdmi4, or a PJLink code such as 31"},
    {"display.id", "power_id", "use the ID in the display's menu"},
    {"--display-id", "power_id", "leave it empty"},
    {"--test-power", "power_test", "check the display"},
    {"display.host", "power_host", "use an IPv4 address, such as 10.0.5.9"},
    {"display.port", "power_host", "use a port from 1 to 65535"},
    {"--power", "power", "check the CEC adapter, or the projector's address and password"},
    {"name", NULL, "choose another name"}, /* the column of an import */
    {NULL, NULL, "leave it out, or correct the device and scan again"},
};

bool yk_box_explain(struct yk_box_reply *reply, const struct yk_refusal *why, const char *remedy)
{
    return why->reason == YK_REFUSED_FULL
               ? yk_box_fail(reply, YK_BOX_FULL, NULL, DISK_FULL)
               : yk_box_fail(reply, YK_BOX_FAILED, NULL, "%.*s; %s", (int)why->cause_size,
                             why->text + why->cause, remedy);
}

bool yk_box_command_run(struct yk_run *command, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    return yk_box_run(command, &why) || yk_box_explain(reply, &why, YK_BOX_REMEDY);
}

static bool explain_result(struct yk_box_reply *reply, const json_t *result, const char *verb)
{
    const char *reason = yk_box_text_of(result, "reason"), *cause = yk_box_text_of(result, "cause");
    const char *option = yk_box_text_of(result, "option");
    const struct place *place = places;
    bool is_row = json_object_get(result, "row") != NULL;

    while (place->option != NULL && strcmp(place->option, option) != 0) {
        place++;
    }
    if (strcmp(reason, "full") == 0) {
        return yk_box_fail(reply, YK_BOX_FULL, NULL, DISK_FULL);
    }
    if (strcmp(reason, "conflict") == 0 && strcmp(option, "--name") == 0) {
        return yk_box_fail(reply, YK_BOX_CONFLICT, "name",
                           "another screen or source has this name; choose another");
    }
    if (place->field == NULL && !is_row) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL,
                           "\"yoke %s\" failed on the box: %s; " YK_BOX_REMEDY, verb, cause);
    }
    return yk_box_fail(reply, YK_BOX_INVALID, place->field, "%s%s%s; %s",
                       is_row ? "" : place->field, is_row ? "" : ": ", cause,
                       json_is_false(json_object_get(result, "needs_shell"))
                           ? yk_box_text_of(result, "remedy")
                           : place->remedy);
}

bool yk_box_save(struct yk_run *command, size_t *row, struct yk_box_reply *reply)
{
    struct yk_refusal why;
    bool has_worked = yk_box_run(command, &why);
    json_t *result = json_loads(command->output, 0, NULL);
    bool is_saved = result == NULL ? has_worked || yk_box_explain(reply, &why, YK_BOX_REMEDY)
                                   : json_is_true(json_object_get(result, "saved")) ||
                                         explain_result(reply, result, command->argv[1]);

    *row = (size_t)json_integer_value(json_object_get(result, "row"));
    json_decref(result);
    return is_saved;
}
