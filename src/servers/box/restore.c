#include "box/restore.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "box/clock.h"
#include "box/first_box.h"
#include "box/host.h"
#include "box/link/restore_files.h"
#include "box/site.h"

#define JOINING_FILE YK_BOX_STATE_FOLDER "/joining" /* the database may be here without its key */

bool yk_box_restore_check_finished(struct yk_refusal *why)
{
    return !yk_file_is_there(JOINING_FILE) ||
           yk_refuse(why, YK_EXIT_NO, "A restore was interrupted. Choose Continue a site again.");
}

void yk_box_restore_clean(void)
{
    unlink(YK_RESTORE_UPLOAD);
    unlink(YK_RESTORE_STAGED);
    unlink(YK_RESTORE_STAGED "-journal");
    yk_atomic_sweep(YK_RESTORE_STAGED);
    unlink(YK_RESTORE_NEWER);
    yk_atomic_sweep(YK_RESTORE_NEWER);
}

bool yk_box_invite(struct yk_box_reply *reply, struct yk_refusal *why)
{
    /* Named, so that a second key from an interrupted rotation is no obstacle. */
    struct yk_run invite = {.argv = {"yoke", "invite", "--psk-file", YK_SITE_KEY}};

    if (!yk_box_run(&invite, why)) {
        return false;
    }
    reply->result = json_pack("{s:s%}", "token", invite.output, strcspn(invite.output, "\n"));
    return true;
}

bool yk_box_restore_receive(const struct yk_box_request *request, struct yk_refusal *why)
{
    json_int_t offset = json_integer_value(json_object_get(request->arguments, "offset"));

    if (offset < 0 || offset > YK_RESTORE_MAX - (json_int_t)request->payload.size) {
        unlink(YK_RESTORE_UPLOAD);
        return yk_refuse(why, YK_EXIT_NO,
                         "This file is larger than %d MiB, so it is not a backup. Choose another.",
                         YK_RESTORE_MAX >> 20);
    }

    int fd =
        open(YK_RESTORE_UPLOAD, O_WRONLY | O_CREAT | O_CLOEXEC | (offset == 0 ? O_TRUNC : 0), 0600);
    int error = fd < 0 || lseek(fd, offset, SEEK_SET) < 0
                    ? errno
                    : yk_file_write_all(fd, request->payload.bytes, request->payload.size);

    close(fd);
    if (error != 0) {
        unlink(YK_RESTORE_UPLOAD);
    }
    return error == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "The box cannot store the backup: %s. Use a box with a larger disk.",
                     strerror(error));
}

/* Sets the reply's result, which holds the token unless this is a check. */
static bool examine(const struct yk_box_state *state, const struct yk_box_request *request,
                    struct yk_box_reply *reply, struct yk_refusal *why)
{
    json_t *order =
        json_pack("{s:s, s:s, s:b, s:b, s:b}", "box", state->id, "interface",
                  request->origin.interface, "adopted", state->stage == YK_BOX_ADOPTED, "damaged",
                  yk_box_state_needs_repair(state), "unattended", request->verb == YK_BOX_REPAIR);

    json_object_update_missing(order, request->arguments);

    char *input = json_dumps(order, 0);
    struct yk_run helper = {.argv = {"yoke", "control", "--restore"}, .input = input};
    const char *error = "The box could not read this backup. Choose another.", *question = "";

    if (yk_box_run(&helper, why) && (reply->result = json_loads(helper.output, 0, NULL)) != NULL) {
        error = NULL;
        json_unpack(reply->result, "{s?s, s?s}", "error", &error, "question", &question);
    }
    free(input);
    json_decref(order);
    if (error != NULL) {
        yk_box_fail(reply, YK_BOX_FAILED, question, "%s", error);
    }
    return error == NULL || yk_refuse(why, YK_EXIT_NO, "%s", reply->error);
}

static bool install(struct yk_refusal *why)
{
    return !yk_file_is_there(YK_RESTORE_STAGED) ||
           yk_restore_install(YK_RESTORE_DATABASE, (char[YK_RESTORE_PATH_SIZE]){}) ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "The box cannot install the backup: %s. Use another box.", strerror(errno));
}

/* The database comes before the key: without its owner, the box's code alone would open the site. */
static bool continue_site(struct yk_box_state *state, const struct yk_box_request *request,
                          const char *token, struct yk_refusal *why)
{
    struct yk_run join = {.argv = {"yoke", "join", "--interface", request->origin.interface},
                          .input = token};
    char test[YK_ID_MAX];

    snprintf(test, sizeof test, "%s-test", state->id); /* from a site that was started by mistake */
    if (!yk_first_box_suspend(why) || !yk_box_remove_node(test, why)) {
        return false;
    }
    yk_box_site_leave();
    state->stage = YK_BOX_WAITING;
    state->site = YK_BOX_SITE_STARTED;
    if (!yk_box_state_save(state, why) || !yk_box_write_file(JOINING_FILE, "", why) ||
        !install(why) || (token != NULL && !yk_box_run(&join, why))) {
        return false;
    }
    unlink(JOINING_FILE);
    return true;
}

/* Only the stopped server's file is sure to have its last edit. */
static bool salvage(const struct yk_box_state *state, struct yk_box_request request,
                    struct yk_box_reply *reply, struct yk_refusal *why)
{
    request.arguments = json_pack("{s:b}", "stopped", true);
    yk_box_reply_clear(reply);

    bool good = examine(state, &request, reply, why);

    json_decref(request.arguments);
    return good;
}

/* The server starts even after a failure, so that it reports the damage again. */
static bool repair(const struct yk_box_state *state, const struct yk_box_request *request,
                   struct yk_box_reply *reply, struct yk_refusal *why)
{
    bool is_kept = json_is_true(json_object_get(reply->result, "kept"));
    bool good = YK_BOX_RUN(why, "systemctl", "stop", YK_BOX_CONTROL_UNIT) &&
                (!is_kept || salvage(state, *request, reply, why)) && install(why);

    return YK_BOX_RUN(why, "systemctl", "start", YK_BOX_CONTROL_UNIT) && good;
}

bool yk_box_repair(const struct yk_box_state *state, struct yk_box_reply *reply,
                   struct yk_refusal *why)
{
    struct yk_box_request request = {.verb = YK_BOX_REPAIR};

    yk_box_site_interface(request.origin.interface, "");
    return !yk_box_state_needs_repair(state) ||
           (examine(state, &request, reply, why) && repair(state, &request, reply, why));
}

const char *yk_box_repair_code(const struct yk_box_state *state,
                               const struct yk_box_request *request)
{
    return request->verb == YK_BOX_RESTORE && yk_box_state_needs_repair(state)
               ? json_string_value(json_object_get(request->arguments, "recovery_code"))
               : NULL;
}

bool yk_box_restore(struct yk_box_state *state, const struct yk_box_request *request,
                    struct yk_box_reply *reply, struct yk_refusal *why)
{
    /* A box that has a site already keeps its clock: its code may be on a TV. */
    if (!yk_first_box_check_start(state, request, why) ||
        (state->site != YK_BOX_SITE_STARTED && !yk_box_set_clock(request->time_s, why)) ||
        !examine(state, request, reply, why)) {
        return false;
    }
    if (json_is_true(json_object_get(request->arguments, "check"))) {
        return true;
    }

    const char *token = json_string_value(json_object_get(reply->result, "token"));
    bool good = state->stage == YK_BOX_ADOPTED ? repair(state, request, reply, why)
                                               : continue_site(state, request, token, why);

    yk_box_reply_clear(reply); /* the token must not reach the browser */
    if (!good || !yk_first_box_start(state, request, reply, why)) {
        return false;
    }
    unlink(YK_RESTORE_UPLOAD);
    return true;
}
