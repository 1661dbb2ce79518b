/* Runs `yoke agent` for a folder of node files: check, commission, or run. */
#include <stdio.h>

#include "base/owner.h"
#include "config/config_site.h"
#include "config/guard.h"
#include "service/log.h"
#include "shell/agent.h"
#include "shell/node_set.h"
#include "shell/start.h"

static int refuse(const struct yk_refusal *why)
{
    fflush(stdout);
    yk_start_print_error(why->text);
    return (int)why->exit;
}

/* Prints the refused files. Returns 75 if a retry may help one of them, otherwise the exit status
 * of the first; 0 when there are none. */
static int print_refused(const struct yk_node_set *set)
{
    int status = YK_EXIT_OK;

    for (const struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_REFUSED) {
            refuse(&file->why);
            if (status == YK_EXIT_OK || file->why.exit == YK_EXIT_NOT_YET) {
                status = (int)file->why.exit;
            }
        }
    }
    return status;
}

static int refuse_all(const struct yk_node_set *set)
{
    int status = print_refused(set);
    char line[YK_REFUSAL_MAX];

    snprintf(line, sizeof line, "%.800s: no node can be started; correct the errors above",
             set->folder);
    yk_start_print_error(line);
    return status;
}

static int check(struct yk_node_set *set, const struct yk_auth *auth, bool asks_devices)
{
    unsigned good = 0, count = 0;
    struct yk_refusal why;
    int status;

    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        count++;
        if (file->phase != YK_NODE_FILE_ACCEPTED) {
            continue;
        }
        yk_start_name_subject(&file->id);
        yk_legacy_warn_others(&file->config->legacy, yk_start_print_error);
        yk_start_check_host(file->config);
        if (asks_devices && yk_start_has_device(file->config) &&
            !yk_start_check_device(file->config, &why)) {
            yk_config_refuse_in(file->path, &why);
            yk_node_file_refuse(file, &why);
        } else {
            printf("%s: ok\n", file->id.text);
            good++;
        }
    }
    yk_start_name_subject(NULL);
    status = print_refused(set);
    printf("key: %s\n%u of %u node files are ok\n", auth->key.set ? auth->key.fingerprint : "OPEN",
           good, count);
    return status;
}

/* An existing state file is no error, so that this can be repeated after adding files. */
static int commission_file(const struct yk_node_file *file, const struct yk_start_options *options)
{
    struct yk_refusal why;
    bool is_new;

    yk_owner_begin();
    is_new = !yk_file_is_there(file->config->state_file);
    yk_owner_end();
    if (is_new) {
        return yk_start_commission(options, file->config, file->path);
    }
    return options->admit(file->config, file->path, false, &why) ? YK_EXIT_OK : refuse(&why);
}

static int commission(const struct yk_node_set *set, const struct yk_start_options *options)
{
    int status = print_refused(set);
    struct yk_refusal why;
    size_t count = 0;

    for (const struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        count += file->phase == YK_NODE_FILE_LOADED;
    }
    if (!yk_node_set_check_room(set, count, &why)) {
        yk_config_refuse_in(set->folder, &why);
        return refuse(&why);
    }
    for (const struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        int result =
            file->phase == YK_NODE_FILE_LOADED ? commission_file(file, options) : YK_EXIT_OK;

        status = status != YK_EXIT_OK ? status : result;
    }
    return status;
}

static int run(struct yk_node_set *set, struct yk_auth *auth, enum yk_log_level level)
{
    const struct yk_node_file *first = yk_node_file_find(set->files, YK_NODE_FILE_ACCEPTED);
    struct yk_agent_args args = {.auth = auth, .level_is_held = level != 0, .folder = set};
    struct yk_refusal why;

    if (first == NULL) {
        return refuse_all(set);
    }
    for (const struct yk_node_file *file = first->next; file != NULL; file = file->next) {
        /* The first node tracks the site for all. */
        if (file->config != NULL && file->config->tracked > first->config->tracked) {
            first->config->tracked = file->config->tracked;
        }
    }
    args.config = first->config;
    args.config_path = first->path;
    args.state = first->state;
    args.state_age = first->state_age;
    yk_log_init(level != 0 ? level : first->config->log_level);
    return yk_agent_run(&args, &why) == YK_EXIT_OK ? YK_EXIT_OK : refuse(&why);
}

static int start_loaded(struct yk_node_set *set, const struct yk_start_options *options)
{
    const struct yk_config *shared = yk_node_set_choose_shared(set);
    struct yk_refusal why;
    struct yk_auth *auth;
    int status;

    if (shared == NULL) {
        return refuse_all(set);
    }
    auth = yk_guard_allocate(sizeof *auth);
    if (auth == NULL) {
        yk_refuse(&why, YK_EXIT_INTERNAL, "cannot allocate memory for the key");
        return refuse(&why);
    }
    yk_start_warn_if_open(shared);
    if (!yk_config_load_keys(shared, auth, yk_start_print_error, &why)) {
        return refuse(&why);
    }
    if (options->check) {
        yk_start_check_network(shared);
    }
    yk_node_set_accept(set, auth);
    status =
        options->check ? check(set, auth, options->device) : run(set, auth, options->log_level);
    yk_auth_fini(auth);
    return status;
}

int yk_start_folder(const struct yk_start_options *options)
{
    struct yk_node_set set;
    struct yk_refusal why;
    int status;

    if (!yk_node_set_open(&set, options->config, !options->check && !options->commission, &why)) {
        return refuse(&why);
    }
    if (!yk_node_set_load(&set, yk_start_print_error, &why)) {
        status = refuse(&why);
    } else {
        status = options->commission ? commission(&set, options) : start_loaded(&set, options);
    }
    yk_node_set_close(&set);
    return status;
}
