#include "box/admin.h"

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "box/clock.h"
#include "box/first_box.h"
#include "box/host.h"
#include "box/link/arguments.h"
#include "box/nodes/cleanup.h"
#include "box/nodes/requests.h"
#include "box/port.h"
#include "box/rescue.h"
#include "box/restore.h"
#include "box/site.h"
#include "config/site_file.h"
#include "service/log.h"

#define INTERFACE_WAIT_S 15 /* for a USB adapter, or a driver that loads firmware */
#define CLOCKS_WAIT (20 * YK_SECOND)
#define CLOCKS_PAUSE_S 3
#define COPY "copy" /* stored as the MAC address */

static bool show_notice(bool is_shown, struct yk_refusal *why)
{
    return is_shown ? YK_BOX_RUN(why, "systemctl", "start", "--no-block", YK_BOX_NOTICE_UNIT)
                    : YK_BOX_RUN(why, "systemctl", "stop", YK_BOX_NOTICE_UNIT);
}

/* The screen counts only once the stage says so. Until then, its TV must show the code. */
static bool remove_unconfirmed_screen(const struct yk_box_state *state, struct yk_refusal *why)
{
    return state->stage == YK_BOX_ADOPTED || yk_box_remove_node(state->id, why);
}

/* ---- boot */

/* False if the box has stored the MAC address of an interface that is missing. */
static bool await_own_interface(struct yk_wired *wired, const struct yk_box_state *state)
{
    for (int waited = 0; !yk_wired_find(wired, state->mac) && state->mac[0] != '\0'; waited++) {
        if (waited == INTERFACE_WAIT_S || strcmp(state->mac, COPY) == 0) {
            return false;
        }
        sleep(1);
    }
    return true;
}

/* The verdict is saved first and the new ID last, so all this is repeated after a power cut. */
static bool forget_original(struct yk_box_state *state, struct yk_refusal *why)
{
    yk_log(YK_LOG_WARNING,
           "%s: the MAC address has changed, so this disk is a copy or was moved; adopt the box "
           "again",
           state->id);
    memcpy(state->mac, COPY, sizeof COPY);
    if (!yk_box_state_save(state, why) || !yk_box_cleanup_copy(state->id, why) ||
        (state->site == YK_BOX_SITE_STARTED && !yk_first_box_suspend(why))) {
        return false;
    }
    if (state->site == YK_BOX_SITE_JOINED) {
        yk_box_site_leave();
    }
    yk_box_sync();
    return yk_box_configure_time(NULL, why) && yk_box_state_renew(state, why);
}

bool yk_box_admin_prepare(struct yk_refusal *why)
{
    struct yk_box_state state;
    struct yk_wired wired;

    if (!yk_box_state_open(&state, why)) {
        return false;
    }
    yk_box_restore_clean();
    if (!await_own_interface(&wired, &state) && yk_wired_find(&wired, NULL)) {
        return forget_original(&state, why);
    }
    yk_box_cleanup_run();
    if (state.site == YK_BOX_SITE_STARTED) {
        yk_first_box_mark(why); /* for a site of 0.3.0; `refresh` reports a failure */
    }
    return (state.site == YK_BOX_SITE_FOREIGN || yk_box_site_repair_interface(wired.name, why)) &&
           remove_unconfirmed_screen(&state, why);
}

/* ---- requests */

static bool refresh_waiting(struct yk_box_state *state, struct yk_refusal *why)
{
    struct yk_box_state old = *state;
    struct yk_box_settings settings;
    struct yk_refusal bad_line;
    struct yk_wired wired;
    bool is_valid = yk_box_settings_load(&settings, &bad_line);

    if (settings.code.text[0] != '\0') {
        state->code = settings.code;
    }
    if (state->mac[0] == '\0') {
        yk_wired_find(&wired, NULL);
        memcpy(state->mac, wired.mac, sizeof state->mac);
    }
    return show_notice(true, why) &&
           ((strcmp(old.code.text, state->code.text) == 0 && strcmp(old.mac, state->mac) == 0) ||
            yk_box_state_save(state, why)) &&
           remove_unconfirmed_screen(state, why) &&
           (is_valid || yk_refuse(why, bad_line.exit, "%s", bad_line.text));
}

static bool refresh(struct yk_box_state *state, struct yk_refusal *why)
{
    bool good = yk_box_rescue_load(state, why) &&
                (state->stage == YK_BOX_ADOPTED ? yk_box_settings_drop_code(why)
                                                : refresh_waiting(state, why));

    good &= yk_box_follow_port(state, why);
    return (state->site != YK_BOX_SITE_STARTED || yk_first_box_refresh(state, why)) && good;
}

/* The token goes through standard input, where other users cannot see it. */
static bool join(const struct yk_box_state *state, const struct yk_box_request *request,
                 struct yk_refusal *why)
{
    char interface[IF_NAMESIZE];
    struct yk_run command = {.argv = {"yoke", "join", "--interface", interface},
                             .input = request->token};
    /* With site.json in place, `yoke join` creates nothing, so its status 73 means another site. */
    bool has_own_site = state->site == YK_BOX_SITE_STARTED && yk_file_is_there(YK_SITE_FILE);

    if (state->site != YK_BOX_SITE_FOREIGN &&
        !yk_box_site_repair_interface(request->origin.interface, why)) {
        return false;
    }
    yk_box_site_interface(interface, request->origin.interface);
    return yk_box_run(&command, why) ||
           (has_own_site && command.status == YK_EXIT_CANNOT_MAKE &&
            yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                      "this box has started a site of its own, which adoption would destroy; if "
                      "that site is no longer needed, download its uploads, and write the image to "
                      "the box's disk again"));
}

/* Who wrote the site's files is saved before they are, and the key after them. */
static bool adopt(struct yk_box_state *state, const struct yk_box_request *request,
                  struct yk_refusal *why)
{
    struct yk_wired wired;

    if (!remove_unconfirmed_screen(state, why) ||
        (state->site == YK_BOX_SITE_STARTED && !yk_first_box_check_owner(why))) {
        return false;
    }
    if (state->site == YK_BOX_SITE_JOINED) {
        yk_box_site_leave();
    } else if (!yk_box_site_has_files()) {
        state->site = YK_BOX_SITE_JOINED;
    }
    if (!yk_box_state_save(state, why) || !join(state, request, why) ||
        (!yk_wired_is_local(request->origin.address) && !yk_box_set_clock(request->time_s, why)) ||
        !yk_box_configure_time(request->origin.address, why)) {
        return false;
    }
    if (yk_wired_find(&wired, request->origin.interface)) {
        memcpy(state->mac, wired.mac, sizeof state->mac);
    }
    memcpy(state->name, request->name, sizeof state->name);
    state->key = request->key;
    state->stage = YK_BOX_ADOPTING;
    return yk_box_state_save(state, why);
}

/* `yoke add` refuses while clocks differ. After a restore, the other boxes need some seconds to get
 * the time of their new first box. */
static bool add_screen(const struct yk_box_state *state, struct yk_refusal *why)
{
    yk_time deadline = yk_now() + (state->site == YK_BOX_SITE_STARTED ? CLOCKS_WAIT : 0);

    while (!yk_box_add_node(state->id, state->name, NULL, why)) {
        if (why->reason != YK_REFUSED_CLOCK || yk_now() >= deadline) {
            return false;
        }
        sleep(CLOCKS_PAUSE_S);
    }
    return true;
}

static bool confirm(struct yk_box_state *state, struct yk_refusal *why)
{
    struct yk_box_state adopted = *state;
    struct yk_refusal later;

    if (state->stage == YK_BOX_ADOPTED) {
        return true;
    }
    adopted.stage = YK_BOX_ADOPTED;
    adopted.code = adopted.rescue = (struct yk_box_code){0};

    bool good =
        remove_unconfirmed_screen(state, why) && show_notice(false, why) && add_screen(state, why);

    yk_box_restore_clean();
    yk_box_sync();
    good = good && yk_box_rescue_exclude(state, why) && yk_box_state_save(&adopted, why);
    if (good) {
        *state = adopted;
    }
    if (!refresh(state, &later)) {
        yk_log(YK_LOG_WARNING, "%s", later.text);
    }
    return good;
}

/* The proof is checked against the saved state: the network service's copy may be old. */
static bool check(const struct yk_box_state *state, const struct yk_box_request *request,
                  struct yk_refusal *why)
{
    bool needs_key = request->verb == YK_BOX_CONFIRM || yk_box_is_management(request->verb);

    if (request->verb == YK_BOX_REFRESH || request->verb == YK_BOX_REPAIR ||
        yk_box_repair_code(state, request) != NULL) {
        return true;
    }
    if (request->verb == YK_BOX_START_SITE || request->verb == YK_BOX_BACKUP ||
                request->verb == YK_BOX_RESTORE
            ? !yk_box_state_opens_page(state, request->origin.proof)
            : !yk_box_proof_matches(request->origin.proof,
                                    needs_key ? state->key.hex : state->code.text)) {
        return yk_refuse(why, YK_EXIT_NO, "%s: needs the box's %s; adopt the box again",
                         yk_box_verb_name(request->verb), needs_key ? "key" : "code");
    }
    if (yk_box_is_management(request->verb) && state->stage != YK_BOX_ADOPTED) {
        return yk_refuse(why, YK_EXIT_NO, "the box's adoption has not finished; adopt it again");
    }
    if (request->box[0] != '\0' && strcmp(request->box, state->id) != 0) {
        return yk_refuse(why, YK_EXIT_NO, "this is %s, not %s; try again", state->id, request->box);
    }
    return (request->origin.interface[0] != '\0' && request->origin.address[0] != '\0') ||
           yk_refuse(why, YK_EXIT_NOT_YET, "the box's address has changed; try again");
}

static bool execute(struct yk_box_state *state, const struct yk_box_request *request,
                    struct yk_box_reply *reply, struct yk_refusal *why)
{
    switch (request->verb) {
    case YK_BOX_REFRESH:
        return refresh(state, why);
    case YK_BOX_REPAIR:
        return yk_box_repair(state, reply, why);
    case YK_BOX_ADOPT:
        return adopt(state, request, why);
    case YK_BOX_CONFIRM:
        return confirm(state, why);
    case YK_BOX_REKEY:
        state->key = request->key;
        return yk_box_state_save(state, why);
    case YK_BOX_START_SITE:
        if (!yk_box_restore_check_finished(why)) {
            return false;
        }
        yk_box_restore_clean();
        return yk_first_box_start(state, request, reply, why);
    case YK_BOX_TIME:
        return yk_box_time_execute(request, reply) ||
               yk_refuse(why, YK_EXIT_NO, "%s", reply->error);
    case YK_BOX_BACKUP:
        return yk_box_restore_receive(request, why);
    case YK_BOX_RESTORE:
        return yk_box_restore(state, request, reply, why);
    case YK_BOX_INVITE:
        return yk_box_invite(reply, why);
    case YK_BOX_AUTHORITY:
        return yk_box_arguments_read(NULL, &(struct yk_box_argument){0}, request->arguments, reply)
                   ? yk_first_box_replace_authority(state, why)
                   : yk_refuse(why, YK_EXIT_NO, "%s", reply->error);
    default:
        return yk_box_nodes_execute(state->id, request, reply) ||
               yk_refuse(why, YK_EXIT_NO, "%s", reply->error);
    }
}

/* The TV is the only place for such an error, unless a screen uses it. */
static bool open_state(struct yk_box_state *state, struct yk_refusal *why)
{
    bool good = yk_box_state_open(state, why);

    if (!good && !yk_box_site_has_nodes()) {
        show_notice(true, &(struct yk_refusal){0});
    }
    return good;
}

void yk_box_admin_serve(FILE *in, FILE *out)
{
    char line[YK_BOX_LINE_MAX] = "";
    struct yk_box_request request;
    struct yk_box_reply reply = {0};
    struct yk_box_state state;
    struct yk_refusal why;

    if (!yk_box_request_receive(in, &request, &why) ||
        !(yk_box_root_only_reads(request.verb) ? yk_box_state_read(&state, &why)
                                               : open_state(&state, &why)) ||
        !check(&state, &request, &why) || !execute(&state, &request, &reply, &why)) {
        memcpy(reply.error, why.text, sizeof reply.error);
    }
    yk_box_reply_send(out, &reply);
    yk_box_reply_clear(&reply);
    yk_box_request_clear(&request);
    /* Read again, because a failed step may have left changes unsaved. */
    if (yk_box_state_read(&state, &why) && state.id[0] != '\0') {
        yk_box_state_write(line, &state);
        fputs(line, out);
    }
}
