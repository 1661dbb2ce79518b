#include "box/nodes/image.h"

#include <arpa/inet.h>
#include <string.h>
#include <sysexits.h>

#include "base/file.h"
#include "box/content/store.h"
#include "box/link/arguments.h"
#include "box/link/link.h"
#include "box/nodes/command.h"
#include "box/state.h"

#define SCRIPT "/usr/libexec/yoke-image/update"
#define RESET_FILE "/boot/efi/reset"

static bool run_script(const char *command, const char *argument, struct yk_box_reply *reply)
{
    struct yk_run script = {.argv = {SCRIPT, command, argument}};

    if (yk_box_run(&script, &(struct yk_refusal){0})) {
        return true;
    }
    if (script.status != EX_DATAERR && script.status != EX_TEMPFAIL) {
        return yk_box_explain(reply, &script.failure, YK_BOX_REMEDY);
    }
    return yk_box_fail(reply, script.status == EX_DATAERR ? YK_BOX_INVALID : YK_BOX_CONFLICT, NULL,
                       "%s", script.failure.text);
}

json_t *yk_box_image_describe(void)
{
    struct yk_run script = {.argv = {SCRIPT, "status"}};

    return yk_file_is_there(SCRIPT) && yk_box_run(&script, &(struct yk_refusal){0})
               ? json_loads(script.output, 0, NULL)
               : NULL;
}

bool yk_box_image_update(const json_t *arguments, struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        {"file", 0, YK_BOX_TEXT, YK_BOX_REQUIRED, 1, YK_CONTENT_ID_LENGTH}, {0}};
    struct yk_box_value file;

    if (!yk_file_is_there(SCRIPT)) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL, YK_CONTENT_USE_APT);
    }
    return yk_box_arguments_read(&file, table, arguments, reply) &&
           (strspn(file.text, "0123456789abcdef") == YK_CONTENT_ID_LENGTH ||
            yk_box_fail(reply, YK_BOX_INVALID, "file", "file: use the ID of an upload")) &&
           run_script("begin", file.text, reply);
}

bool yk_box_image_require_idle(struct yk_box_reply *reply)
{
    return !yk_file_is_there(SCRIPT) || run_script("require-idle", NULL, reply);
}

bool yk_box_image_request_reset(struct yk_box_reply *reply)
{
    struct yk_refusal why;

    if (!yk_file_is_there(SCRIPT)) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL,
                           "a Debian host has no factory reset; purge yoke's packages with apt");
    }
    return yk_box_image_require_idle(reply) &&
           ((YK_BOX_RUN(&why, "touch", RESET_FILE) && YK_BOX_RUN(&why, "sync", "-f", RESET_FILE)) ||
            yk_box_explain(reply, &why, "write the image to the box's disk again"));
}

bool yk_box_image_check_service(struct yk_refusal *why)
{
    struct yk_box_state state;
    struct yk_wired wired;
    struct in_addr address;
    struct yk_box_secret secret;
    struct yk_box_reply reply;

    if (!yk_box_state_read(&state, why)) {
        return false;
    }
    yk_box_state_find_wired(&wired, &state);
    if (state.stage != YK_BOX_ADOPTED || inet_pton(AF_INET, wired.address, &address) != 1) {
        return yk_refuse(why, YK_EXIT_NOT_YET, "box: not adopted, or no address; run \"yoke box\"");
    }
    yk_box_secret_from_key(&secret, &state.key);

    bool good = yk_box_call(address, &secret, &(struct yk_box_request){.verb = YK_BOX_DESCRIBE},
                            &reply) == YK_BOX_DONE ||
                yk_refuse(why, YK_EXIT_NOT_YET, "%s: %s; see \"journalctl -u yoke-box\"",
                          wired.address, reply.error);

    yk_box_reply_clear(&reply);
    return good;
}
