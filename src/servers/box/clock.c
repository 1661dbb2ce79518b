#include "box/clock.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/build.h"
#include "base/file.h"
#include "box/link/arguments.h"
#include "box/nodes/command.h"
#include "box/nodes/recommission.h"
#include "box/wired.h"

#define TOLERANCE_S 10
#define NTP_TOLERANCE_S 60 /* of a device's clock, against a time server */
#define CHRONY_FOLDER "/etc/chrony/conf.d"
#define CHRONY_FILE CHRONY_FOLDER "/yoke-box.conf"
/* The image writes these two; see its restore-clock. */
#define SAVED_TIME_FILE "/var/lib/yoke-image/clock"
#define RESTORED_FILE "/run/yoke-clock-restored"

struct arguments {
    struct yk_box_value time, recommission, restart;
};

/* chronyc does not count `local` as a source. */
static bool is_synchronized(void)
{
    return YK_BOX_RUN(&(struct yk_refusal){0}, "chronyc", "waitsync", "1", "10");
}

static bool restart_chrony(struct yk_refusal *why)
{
    return !yk_file_is_there(CHRONY_FOLDER) ||
           YK_BOX_RUN(why, "systemctl", "try-restart", "--no-block", "chrony.service");
}

static bool is_off(int64_t time_s, int64_t tolerance_s)
{
    return llabs(time_s - time(NULL)) > tolerance_s;
}

static bool step_clock(int64_t time_s, struct yk_refusal *why)
{
    char text[32];

    snprintf(text, sizeof text, "@%" PRId64, time_s);
    return YK_BOX_RUN(why, "date", "-s", text);
}

/* Many boards have no hardware clock, and only the image has a saved time. */
static void save_clock(void)
{
    YK_BOX_RUN(&(struct yk_refusal){0}, "hwclock", "--systohc");
    (void)utimensat(AT_FDCWD, SAVED_TIME_FILE, NULL, 0);
    yk_box_sync();
}

bool yk_box_set_clock(int64_t time_s, struct yk_refusal *why)
{
    if (is_off(time_s, TOLERANCE_S) && !is_synchronized()) {
        if (!step_clock(time_s, why)) {
            return false;
        }
        save_clock();
    }
    unlink(RESTORED_FILE);
    return true;
}

bool yk_box_configure_time(const char *server, struct yk_refusal *why)
{
    char text[256] = "# Written by yoke-box.\n", old[sizeof text] = "";

    if (!yk_file_is_there(CHRONY_FOLDER)) {
        return true;
    }
    if (server != NULL && yk_wired_is_local(server)) { /* its own clock is the last resort */
        yk_append(text, sizeof text, "", "%sallow\n",
                  yk_file_is_there(RESTORED_FILE) ? "" : "local stratum 10\n");
    } else if (server != NULL) {
        yk_append(text, sizeof text, "", "server %s iburst prefer\n", server);
    }
    yk_file_read(CHRONY_FILE, false, (uint8_t *)old, sizeof old - 1, &(size_t){0},
                 &(struct stat){0}, (char[YK_CAUSE_MAX]){0});
    return strcmp(old, text) == 0 ||
           (yk_box_write_file(CHRONY_FILE, text, why) && restart_chrony(why));
}

/* Another box may be synchronized to a wrong first box, so it takes any time. On the first box,
 * chrony would undo the step. */
static bool apply_time(int64_t time_s, bool is_first, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    if (time_s < yk_build_time) {
        return yk_box_fail(reply, YK_BOX_INVALID, "time",
                           "this device's date is before the release of yoke; correct its clock");
    }
    if (is_first && is_off(time_s, NTP_TOLERANCE_S) && is_synchronized()) {
        return yk_box_fail(reply, YK_BOX_CONFLICT, "time",
                           "the site follows a time server, which disagrees with this device; "
                           "correct this device's clock, or else that server's");
    }
    if (is_off(time_s, TOLERANCE_S) && (!step_clock(time_s, &why) || !restart_chrony(&why))) {
        return yk_box_explain(reply, &why, YK_BOX_REMEDY);
    }
    save_clock();
    unlink(RESTORED_FILE);
    return true;
}

bool yk_box_time_execute(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        YK_BOX_ARGUMENT(struct arguments, time, INTEGER, OPTIONAL, 1, YK_BOX_TIME_MAX_S),
        YK_BOX_ARGUMENT(struct arguments, recommission, BOOLEAN, OPTIONAL, 0, 1),
        YK_BOX_ARGUMENT(struct arguments, restart, BOOLEAN, OPTIONAL, 0, 1),
        {0}};
    struct arguments given = {0};
    struct yk_refusal why;
    bool is_first = yk_wired_is_local(request->origin.address);

    if (!yk_box_arguments_read(&given, table, request->arguments, reply) ||
        (given.time.number != 0 && !apply_time(given.time.number, is_first, reply))) {
        return false;
    }
    if (yk_file_is_there(RESTORED_FILE) && is_synchronized()) {
        unlink(RESTORED_FILE);
    }

    bool recommissions = given.recommission.number != 0 && yk_box_has_nodes_ahead();

    if (!yk_box_configure_time(request->origin.address, &why) ||
        ((recommissions || given.restart.number != 0) &&
         !yk_box_restart_agents(recommissions, &why))) {
        return yk_box_explain(reply, &why, YK_BOX_REMEDY);
    }
    reply->result =
        json_pack("{s:I, s:I, s:b, s:b, s:b}", "time", (json_int_t)time(NULL), "sequence_time",
                  (json_int_t)(yk_box_highest_sequence() / YK_SECOND), "is_first", is_first,
                  "is_restored", yk_file_is_there(RESTORED_FILE), "recommissioned", recommissions);
    return true;
}
