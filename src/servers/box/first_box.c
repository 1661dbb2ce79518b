#include "box/first_box.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/build.h"
#include "base/file.h"
#include "box/clock.h"
#include "box/host.h"
#include "box/link/restore_files.h"
#include "box/rescue.h"
#include "box/site.h"
#include "box/web_ui.h"
#include "cli/control/client.h"
#include "config/first_box_files.h"
#include "config/site_file.h"

/* ---- the web UI */

bool yk_first_box_mark(struct yk_refusal *why)
{
    char folder[YK_PATH_MAX];

    yk_file_directory(YK_FIRST_BOX_FILE, folder, sizeof folder);
    (void)mkdir(folder, 0755); /* a failure shows below */
    return yk_file_is_there(YK_FIRST_BOX_FILE) || yk_box_write_file(YK_FIRST_BOX_FILE, "", why);
}

/* A disk that continues its site may have an unfit certificate. If it stays so, `refresh` says why. */
static bool start_control(struct yk_refusal *why)
{
    if (!yk_first_box_mark(why)) {
        return false;
    }
    YK_BOX_RUN(why, "yoke", "control", "--renew-certificate");
    return YK_BOX_RUN(why, "yoke", "control", "--start") ||
           (yk_file_is_there(YK_RESTORE_DAMAGE_MARK) &&
            yk_refuse(why, YK_EXIT_NO,
                      "This box has a site with a damaged database. Choose Continue a site. "
                      "To erase that site and the box's uploads instead, write the image to the "
                      "box's disk again."));
}

static bool write_words(const struct yk_box_state *state, struct yk_refusal *why)
{
    char name[YK_HOSTNAME_MAX + 1], text[2 * YK_HOSTNAME_MAX] = "";
    struct yk_wired wired;

    yk_box_state_find_wired(&wired, state);
    if (wired.address[0] == '\0') {
        return true; /* the same address will probably return, and is then no news */
    }
    yk_append(text, sizeof text, "", "Web UI: https://%s" YK_WEB_UI_PORT, wired.address);
    if (yk_web_ui_name(name)) {
        yk_append(text, sizeof text, " or ", "https://%s" YK_WEB_UI_PORT, name);
    }
    return yk_box_write_file(YK_FIRST_BOX_WORDS_FILE, text, why);
}

bool yk_first_box_refresh(const struct yk_box_state *state, struct yk_refusal *why)
{
    if (!yk_box_site_has_control()) {
        return true;
    }

    /* Only a Debian host is upgraded without a boot, which would have marked it. */
    bool good = (yk_file_is_there(YK_FIRST_BOX_FILE) ||
                 (yk_first_box_mark(why) &&
                  YK_BOX_RUN(why, "systemctl", "try-restart", YK_BOX_CONTROL_UNIT))) &&
                YK_BOX_RUN(why, "yoke", "control", "--renew-certificate");

    return write_words(state, why) && good;
}

bool yk_first_box_replace_authority(const struct yk_box_state *state, struct yk_refusal *why)
{
    if (state->site != YK_BOX_SITE_STARTED || !yk_box_site_has_control()) {
        return yk_refuse(why, YK_EXIT_NO,
                         "this box has not started the site; choose the one that has");
    }
    return YK_BOX_RUN(why, "yoke", "control", "--new-authority") && write_words(state, why);
}

/* ---- starting */

bool yk_first_box_check_start(const struct yk_box_state *state,
                              const struct yk_box_request *request, struct yk_refusal *why)
{
    if (request->time_s < yk_build_time) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "This device's clock is wrong, and the site would take its time from it. "
                         "Set the date, and try again.");
    }
    if (state->site == YK_BOX_SITE_JOINED) {
        yk_box_site_leave();
    }
    return state->site == YK_BOX_SITE_STARTED || !yk_box_site_has_files() ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "This host is already in a site. Adopt it in that site's web UI, under "
                     "Devices. If the site has no control server, run \"yoke control --start\" on "
                     "this host.");
}

static bool provide_site(const char *interface, struct yk_refusal *why)
{
    char old[IF_NAMESIZE];
    struct yk_wired wired;

    if (yk_file_is_there(YK_SITE_FILE)) {
        yk_box_site_interface(old, interface);
        return yk_wired_find(&wired, old) && wired.state == YK_WIRED_NO_CARRIER
                   ? yk_box_site_set_interface(interface, why)
                   : yk_box_site_repair_interface(interface, why);
    }
    yk_box_site_leave(); /* a power cut may have left the key alone */
    return YK_BOX_RUN(why, "yoke", "keygen", "--interface", interface);
}

enum owner { OWNER_UNKNOWN, OWNER_NONE, OWNER_EXISTS };

/* Asks the control server whether an admin of all rooms can sign in. */
static enum owner find_owner(void)
{
    json_t *answer = yk_client_ask("GET", "/accounts", NULL, &(struct yk_refusal){0});
    const json_t *accounts = json_object_get(answer, "accounts");
    enum owner owner = json_is_array(accounts) ? OWNER_NONE : OWNER_UNKNOWN;

    for (size_t i = 0; i < json_array_size(accounts); i++) {
        /* An answer without the member must not open the site to a new owner. */
        if (!json_is_false(json_object_get(json_array_get(accounts, i), "site_owner"))) {
            owner = OWNER_EXISTS;
        }
    }
    json_decref(answer);
    return owner;
}

/* Gives a new site something to try its screens with. A site that continues has had its one. */
static bool provide_test_source(const struct yk_box_state *state, struct yk_refusal *why)
{
    char id[YK_ID_MAX];

    snprintf(id, sizeof id, "%s-test", state->id);
    return !yk_box_can_encode() || find_owner() == OWNER_EXISTS ||
           (yk_box_remove_node(id, why) && yk_box_add_node(id, "Test pattern", "test", why));
}

bool yk_first_box_check_owner(struct yk_refusal *why)
{
    return find_owner() != OWNER_NONE ||
           yk_refuse(why, YK_EXIT_NO,
                     "no admin has a password yet in the site that this box has started; to keep "
                     "that site, open the address on the box's TV, and set a password there; to "
                     "use the box in another site, write the image to its disk again");
}

/* The control server logs this link, and raises an alert. */
static bool write_rescue_link(struct yk_box_state *state, struct yk_box_reply *reply,
                              struct yk_refusal *why)
{
    json_t *answer = yk_client_ask("POST", "/link", json_pack("{s:b}", "rescue", true), why);
    const char *link = yk_client_text(answer, "link", NULL);
    bool good = link != NULL ? yk_box_rescue_end(state, why)
                             : yk_refuse(why, YK_EXIT_NOT_YET,
                                         "The control server is not ready. Try the same code again "
                                         "in a minute. If this persists, choose Continue a site.");

    yk_append(reply->link, sizeof reply->link, "", "%s", good ? link : "");
    json_decref(answer);
    return good;
}

/* The adoption code is on a TV, so once the site has an owner, it leads only to the sign-in page. */
static bool write_link(struct yk_box_state *state, const struct yk_box_request *request,
                       struct yk_box_reply *reply, struct yk_refusal *why)
{
    struct yk_run link = {.argv = {"yoke", "control", "--link"}};

    if (yk_box_rescue_is_proof(state, request)) {
        return write_rescue_link(state, reply, why);
    }
    if (!yk_box_run(&link, why)) {
        return false;
    }
    link.output[strcspn(link.output, find_owner() != OWNER_NONE ? "#\n" : "\n")] = '\0';
    yk_append(reply->link, sizeof reply->link, "", "%s", link.output);
    return true;
}

bool yk_first_box_start(struct yk_box_state *state, const struct yk_box_request *request,
                        struct yk_box_reply *reply, struct yk_refusal *why)
{
    struct yk_wired wired;

    if (state->stage == YK_BOX_ADOPTED ||
        (state->site == YK_BOX_SITE_STARTED && find_owner() == OWNER_EXISTS)) {
        return write_link(state, request, reply, why);
    }
    if (!yk_first_box_check_start(state, request, why)) {
        return false;
    }
    yk_wired_find(&wired, request->origin.interface);
    memcpy(state->mac, wired.mac, sizeof state->mac);
    state->stage = YK_BOX_WAITING;
    state->site = YK_BOX_SITE_STARTED;
    state->key = (struct yk_box_key){0};
    if (!yk_box_rescue_exclude(state, why) || !yk_box_state_save(state, why) ||
        !yk_box_set_clock(request->time_s, why) || !yk_box_configure_time(wired.address, why) ||
        !provide_site(request->origin.interface, why) || !start_control(why) ||
        !provide_test_source(state, why)) {
        return false;
    }
    yk_box_sync();
    return write_link(state, request, reply, why);
}

bool yk_first_box_suspend(struct yk_refusal *why)
{
    return YK_BOX_RUN(why, "systemctl", "disable", "--now", YK_BOX_CONTROL_UNIT);
}
