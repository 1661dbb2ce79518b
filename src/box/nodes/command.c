#include "box/nodes/command.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* An import has rooms only in a shell. */
static bool needs_shell(const char *text)
{
    static const char *const signs[] = {"yoke ",  "--",    " /",  "run \"",
                                        "option", "input", " ID", "rooms"};
    bool found = false;

    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        found = found || strstr(text, signs[i]) != NULL;
    }
    return found;
}

bool yk_box_explain(struct yk_box_reply *reply, const char *message, const char *remedy)
{
    static const struct {
        const char *prefix, *field, *remedy;
    } places[] = {
        {"--from: ", "url", "check the address"},
        {"--certificate: ", "certificate", "use an address with TLS"},
        {"--device: ", "devices", "choose another device"},
        {"--power: display.input: ", "power_input", "use a PJLink input code, such as 31"},
        {"--power: display.host: ", "power_host", "use an IPv4 address, such as 10.0.5.9"},
        {"--power: ", "power", "check the CEC adapter, or the projector's address and password"},
        {"scan: ", "range", "use a range such as 10.0.5.0/24"},
    };
    const char *field = NULL;

    for (size_t i = 0; i < sizeof places / sizeof *places && field == NULL; i++) {
        if (strncmp(message, places[i].prefix, strlen(places[i].prefix)) == 0) {
            message += strlen(places[i].prefix);
            field = places[i].field;
            remedy = places[i].remedy;
        }
    }

    int cause = (int)strcspn(message, ";");
    const char *own = message + cause + strspn(message + cause, "; ");

    if (strstr(own, "--name") != NULL) {
        return yk_box_fail(reply, YK_BOX_CONFLICT, "name",
                           "another screen or source has this name; choose another");
    }
    if (strstr(message, strerror(ENOSPC)) != NULL) {
        return yk_box_fail(reply, YK_BOX_FULL, NULL, "the box's disk is full; delete some uploads");
    }
    return yk_box_fail(reply, field != NULL ? YK_BOX_INVALID : YK_BOX_FAILED, field, "%.*s; %s",
                       cause, message, own[0] == '\0' || needs_shell(own) ? remedy : own);
}

bool yk_box_command_run(struct yk_box_command *command, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    command->keeps_streams = true;
    if (yk_box_run(command, &why)) {
        return true;
    }
    yk_box_explain(reply, command->message, YK_BOX_REMEDY);
    return reply->reason == YK_BOX_FAILED && yk_box_explain(reply, why.text, YK_BOX_REMEDY);
}

void yk_box_command_free(struct yk_box_command *command)
{
    free(command->out);
    free(command->errors);
}
