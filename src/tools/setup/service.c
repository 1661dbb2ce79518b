#include "setup/service.h"

#include <string.h>

#include "base/redact.h"
#include "config/folder.h"
#include "setup/memory.h"

#ifndef YK_SHAREDIR
#error "YK_SHAREDIR: where the folder of the drop-ins is installed"
#endif

#define UNITS "/etc/systemd/system"
#define FOLDER UNITS "/%s@%s.service.d"
/* Our drop-ins sort before override.conf of "systemctl edit", which so has the last word. */
#define OWN "/10-yoke-add.conf"
#define LINKED "/10-yoke-add-driver.conf"
#define START "systemctl enable --now %s@%s.service"
#define STOP "systemctl disable --now %s@%s.service; systemctl reset-failed %s@%s.service"
#define DISPLAY_LINE "[Service]\nEnvironment=DISPLAY="
#define DROP_IN YK_SHAREDIR "/drop-ins/%s.conf"
#define TEXT_MAX 512

bool yk_has_systemd(void)
{
    return yk_file_is_there("/run/systemd/system");
}

bool yk_service_is_unit_enabled(const char *unit)
{
    char path[TEXT_MAX];

    snprintf(path, sizeof path, UNITS "/multi-user.target.wants/%s", unit);
    return yk_file_is_there(path);
}

bool yk_service_is_enabled(const char *id)
{
    char unit[YK_UNIT_MAX];

    snprintf(unit, sizeof unit, "yoke-agent@%s.service", id);
    return yk_service_is_unit_enabled(unit);
}

bool yk_service_check_id(const char *id, struct yk_refusal *why)
{
    struct yk_id parsed;

    if (yk_site_file_reserves(id)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: " YK_SITE_FOLDER "/%s.json is reserved; choose another ID", id, id);
    }
    return yk_id_parse(&parsed, yk_slice_of(id)) ||
           yk_refuse(
               why, YK_EXIT_USAGE,
               "\"%.80s\" is not a node ID; use 1 to %d ASCII letters, digits, \".\", \"_\" or "
               "\"-\", such as lobby-1",
               YK_REDACTED(id), YK_ID_MAX);
}

static bool has_unit_file(const char *unit)
{
    static const char *const roots[] = {"/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"};
    char path[TEXT_MAX];

    for (size_t i = 0; i < sizeof roots / sizeof *roots; i++) {
        snprintf(path, sizeof path, "%s/systemd/system/%s.service", roots[i], unit);
        if (yk_file_is_there(path)) {
            return true;
        }
    }
    return false;
}

static bool check_unit(const char *unit, struct yk_refusal *why)
{
    return has_unit_file(unit) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s.service: not in systemd's search path; install the package, or run the "
                     "commands that \"make install\" prints",
                     unit);
}

bool yk_service_check_units(const struct yk_service *service, struct yk_refusal *why)
{
    return check_unit("yoke-agent@", why) &&
           (!service->has_screen || check_unit("yoke-screen@", why));
}

static void add_drop_ins(struct yk_plan *plan, const char *unit, const char *id,
                         const struct yk_service *service)
{
    char folder[TEXT_MAX], target[YK_PATH_MAX], text[TEXT_MAX] = "";

    if (service->module != NULL) {
        snprintf(text, sizeof text,
                 "[Unit]\nWants=modprobe@%s.service\nAfter=modprobe@%s.service\n", service->module,
                 service->module);
    } else if (service->display != NULL) {
        snprintf(text, sizeof text, DISPLAY_LINE "%s\n", service->display);
    }
    snprintf(folder, sizeof folder, FOLDER, unit, id);
    if ((text[0] != 0 || service->drop_in != NULL) && !yk_file_is_there(folder)) {
        yk_plan_add(plan, YK_STEP_FOLDER, "", "%s", folder);
    }
    if (text[0] != 0) {
        yk_plan_add(plan, YK_STEP_FILE, text, "%s" OWN, folder);
    }
    if (service->drop_in != NULL) { /* a link, so that upgrades reach it */
        snprintf(target, sizeof target, DROP_IN, service->drop_in);
        yk_plan_add(plan, YK_STEP_LINK, target, "%s" LINKED, folder);
    }
}

static void add_start(struct yk_plan *plan, const char *unit, const char *id)
{
    char undo[TEXT_MAX];

    snprintf(undo, sizeof undo, STOP, unit, id, unit, id);
    yk_plan_add(plan, YK_STEP_RUN, undo, START, unit, id);
}

void yk_service_add(struct yk_plan *plan, const char *id, const struct yk_service *service)
{
    if (service->module != NULL) { /* modprobe@.service does not say when it fails */
        yk_plan_add(plan, YK_STEP_RUN, "", "modprobe %s", service->module);
    }
    add_drop_ins(plan, service->has_screen ? "yoke-screen" : "yoke-agent", id, service);
    if (service->has_cec) {
        add_drop_ins(plan, "yoke-agent", id, &(struct yk_service){.drop_in = "cec"});
    }
    if (service->has_screen) {
        add_start(plan, "yoke-screen", id);
    }
    add_start(plan, "yoke-agent", id);
}

static void add_stop(struct yk_plan *plan, const char *unit, const char *id)
{
    char template[YK_UNIT_MAX], name[YK_UNIT_MAX], undo[TEXT_MAX];

    snprintf(template, sizeof template, "%s@", unit);
    snprintf(name, sizeof name, "%s@%s.service", unit, id);
    snprintf(undo, sizeof undo, START, unit, id);
    if (yk_has_systemd() && has_unit_file(template)) {
        yk_plan_add(plan, YK_STEP_RUN, yk_service_is_unit_enabled(name) ? undo : "", STOP, unit, id,
                    unit, id);
    }
}

void yk_service_stop(struct yk_plan *plan, const char *id)
{
    add_stop(plan, "yoke-agent", id);
    add_stop(plan, "yoke-screen", id);
}

static void remove_drop_ins(struct yk_plan *plan, const char *unit, const char *id)
{
    static const char *const names[] = {OWN, LINKED, ""};
    char path[TEXT_MAX];

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        snprintf(path, sizeof path, FOLDER "%s", unit, id, names[i]);
        if (yk_file_is_there(path)) {
            yk_plan_add(plan, YK_STEP_DELETE, "", "%s", path);
        }
    }
}

void yk_service_remove_drop_ins(struct yk_plan *plan, const char *id)
{
    remove_drop_ins(plan, "yoke-agent", id);
    remove_drop_ins(plan, "yoke-screen", id);
}

/* ---- agents whose files change */

bool yk_service_find_unit(char unit[YK_UNIT_MAX], const char *file)
{
    struct yk_id id = {0};

    if (strncmp(file, YK_APPLIANCE_FOLDER "/", strlen(YK_APPLIANCE_FOLDER "/")) == 0) {
        strcpy(unit, YK_APPLIANCE_UNIT);
    } else {
        yk_config_id_of(file, &id);
        snprintf(unit, YK_UNIT_MAX, "yoke-agent@%s.service", id.text);
    }
    return yk_has_systemd() && yk_service_is_unit_enabled(unit);
}

bool yk_service_check_folder_unit(struct yk_refusal *why)
{
    char name[] = YK_APPLIANCE_UNIT;

    name[strcspn(name, ".")] = '\0';
    return check_unit(name, why);
}

void yk_service_begin_change(struct yk_plan *plan, const char *unit)
{
    yk_plan_add(plan, YK_STEP_ON_UNDO, "", "systemctl start %s", unit);
}

void yk_service_end_change(struct yk_plan *plan, const char *unit, const char *verb)
{
    char undo[TEXT_MAX];

    snprintf(undo, sizeof undo, "systemctl stop %s; systemctl reset-failed %s", unit, unit);
    yk_plan_add(plan, YK_STEP_RUN, undo, "systemctl %s %s", verb, unit);
}

void yk_service_enable_folder(struct yk_plan *plan)
{
    if (!yk_service_is_unit_enabled(YK_APPLIANCE_UNIT)) {
        yk_plan_add(plan, YK_STEP_RUN, "systemctl disable " YK_APPLIANCE_UNIT,
                    "systemctl enable " YK_APPLIANCE_UNIT);
    }
}

/* ---- nodes whose needs change */

/* Leaves `text` empty if there is none. */
static void read_drop_in(char text[TEXT_MAX], const char *path)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;
    bool is_read = yk_file_read(path, false, (uint8_t *)text, TEXT_MAX - 1, &size, &facts, cause);

    text[is_read ? size : 0] = '\0';
}

bool yk_service_change(struct yk_plan *plan, const char *id, const struct yk_service *before,
                       const struct yk_service *after, enum yk_service_phase phase)
{
    const char *had = before->has_cec ? "cec" : before->drop_in;
    const char *needs = after->has_cec ? "cec" : after->drop_in;
    char own[TEXT_MAX], link[TEXT_MAX], old[TEXT_MAX], text[YK_PATH_MAX];
    struct yk_service missing = {0};
    size_t count = plan->count;

    snprintf(own, sizeof own, FOLDER OWN, after->has_screen ? "yoke-screen" : "yoke-agent", id);
    snprintf(link, sizeof link, FOLDER LINKED, "yoke-agent", id);
    read_drop_in(old, own);
    if (phase == YK_SERVICE_REVOKE) {
        if (after->sets_display && after->display == NULL && old[0] != '\0') {
            yk_plan_add(plan, YK_STEP_UNLINK, "", "%s", own)->before = yk_checked(strdup(old));
        }
        if (had != NULL && needs == NULL && yk_file_is_there(link)) {
            snprintf(text, sizeof text, DROP_IN, had);
            yk_plan_add(plan, YK_STEP_UNLINK, text, "%s", link);
        }
        return plan->count > count;
    }
    if (after->display != NULL && yk_file_is_there(own)) {
        snprintf(text, sizeof text, DISPLAY_LINE "%s\n", after->display);
        if (strcmp(text, old) != 0) {
            yk_plan_add(plan, YK_STEP_EDIT, text, "%s", own)->before = yk_checked(strdup(old));
        }
    } else if (after->has_screen) {
        add_drop_ins(plan, "yoke-screen", id, &(struct yk_service){.display = after->display});
    } else {
        missing.display = after->display;
    }
    missing.drop_in = had == NULL && !yk_file_is_there(link) ? needs : NULL;
    add_drop_ins(plan, "yoke-agent", id, &missing);
    return plan->count > count;
}
