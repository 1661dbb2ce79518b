/* yoke-box: the program that `yoke box` runs. */
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptors.h"
#include "box/admin.h"
#include "box/nodes/image.h"
#include "box/notice.h"
#include "box/service.h"
#include "command/print.h"
#include "command/verbs.h"
#include "config/guard.h"
#include "service/log.h"

static bool print_status(struct yk_refusal *why)
{
    struct yk_box_state state;
    struct yk_wired wired;
    char notice[YK_BOX_NOTICE_MAX];
    char *rest = notice;

    if (!yk_box_state_read(&state, why)) {
        return false;
    }
    if (state.id[0] == '\0') {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "box: this host has no code yet; run \"systemctl enable --now yoke-box\"");
    }
    yk_box_state_find_wired(&wired, &state);
    yk_box_notice_write(notice, &state, &wired, "", "");
    for (const char *line = strsep(&rest, "\n"); rest != NULL; line = strsep(&rest, "\n")) {
        yk_print(stdout, "%s%s", line[0] == '#' ? "   " : "", line + (line[0] == '#'));
    }
    return true;
}

/* A mistake in the file must not keep the network from starting. The TV shows it. */
static bool export_settings(struct yk_refusal *why)
{
    struct yk_box_settings settings;

    if (!yk_box_settings_load(&settings, why)) {
        yk_log(YK_LOG_WARNING, "%s", why->text);
    }
    return yk_box_settings_export(&settings, why);
}

static bool run_part(const struct yk_options *options, struct yk_refusal *why)
{
    if (options->box_serves + options->box_admin + options->box_prepares + options->box_checks +
            options->box_settings >
        1) {
        return yk_refuse(why, YK_EXIT_USAGE, "box: use one option at a time");
    }
    if (options->box_serves) {
        return yk_box_service_run(why);
    }
    if (geteuid() != 0) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE, "box: only root may do this; use sudo");
    }
    if (options->box_admin) {
        yk_box_admin_serve(stdin, stdout);
        return true;
    }
    return options->box_prepares   ? yk_box_admin_prepare(why)
           : options->box_checks   ? yk_box_image_check_service(why)
           : options->box_settings ? export_settings(why)
                                   : print_status(why);
}

static int run(const struct yk_options *options)
{
    struct yk_refusal why;

    yk_log_init(YK_LOG_INFO);
    if (!run_part(options, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    return YK_EXIT_OK;
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_box;

    verb.run = run;
    yk_descriptors_fill();
    yk_guard_process();
    signal(SIGPIPE, SIG_IGN);
    umask(0022);
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
