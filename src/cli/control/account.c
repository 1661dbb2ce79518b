/* account: who may use control, and in which rooms. */
#include "cli/control/client.h"
#include "cli/print.h"
#include "cli/verbs.h"

static void print_account(const json_t *account)
{
    const json_t *rooms = json_object_get(account, "rooms");
    char list[YK_PRINT_MAX] = "";

    for (size_t i = 0; i < json_array_size(rooms); i++) {
        yk_append(list, sizeof list, ", ", "%s", json_string_value(json_array_get(rooms, i)));
    }
    if (rooms == NULL) {
        yk_print(stdout, "%s: removed", yk_client_text(account, "name", ""));
    } else {
        yk_print(stdout, "%s: %s in %s", yk_client_text(account, "name", ""),
                 yk_client_text(account, "role", ""),
                 json_is_null(rooms) ? "all rooms"
                 : list[0] != 0      ? list
                                     : "no room");
    }
}

/* Returns the new body of a change; NULL: a word is not UTF-8. */
static json_t *body_of(const struct yk_options *options)
{
    json_t *body = json_pack("{s:s*}", "role",
                             options->role != 0 ? yk_roles[options->role - 1].word : NULL),
           *rooms;

    if (options->rooms == NULL) {
        return body;
    }
    rooms = strcmp(options->rooms, "*") == 0 ? json_null() : json_array();
    json_object_set_new(body, "rooms", rooms);
    for (const char *at = options->rooms; json_is_array(rooms) && *at != 0;
         at += strspn(at, ", ")) {
        size_t size = strcspn(at, ",");

        if (json_array_append_new(rooms, json_stringn(at, size)) != 0) {
            json_decref(body);
            return NULL;
        }
        at += size;
    }
    return body;
}

static int run_account(const struct yk_options *options)
{
    bool changes = options->role != 0 || options->rooms != NULL;
    char path[YK_CLIENT_PATH_MAX] = "/accounts";
    int status = YK_EXIT_OK;
    json_t *answer, *account;
    size_t i;

    if ((size_t)changes + options->remove > options->word_count) {
        return yk_client_usage("nothing, NAME [--role ROLE] [--rooms LIST], NAME --remove");
    }
    yk_client_append(path, "/", options->words[0]);
    answer = yk_client_call(options,
                            changes           ? "PUT"
                            : options->remove ? "DELETE"
                                              : "GET",
                            path, changes ? body_of(options) : NULL, &status);
    if (answer != NULL && !options->json && options->word_count > 0) {
        print_account(answer);
    } else if (answer != NULL && !options->json) {
        yk_print(stdout, "root: admin in all rooms");
        json_array_foreach (json_object_get(answer, "accounts"), i, account) {
            print_account(account);
        }
    }
    json_decref(answer);
    return status;
}

const struct yk_verb yk_verb_account = {
    .name = "account",
    .words = "[NAME]",
    .word_values = {YK_VALUE_ACCOUNT},
    .needs_none = true,
    .takes = YK_TAKES_ACCOUNT | YK_TAKES_JSON,
    .summary = "who may use control, and in which rooms",
    .about =
        "Lists the accounts, or shows, makes or changes one; what is not given stays. A user of\n"
        "this host has the account of the same name, and has to be in the group yoke-control.\n"
        "A viewer sees; an operator switches, locks and runs salvos; an admin does the rest.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("done", "", ""),
    .run = run_account,
};
