/* account: who may use control, and in which rooms. */
#include <unistd.h>

#include "base/name.h"
#include "base/pattern.h"
#include "cli/control/client.h"
#include "cli/secret.h"
#include "command/print.h"
#include "command/verbs.h"

#define PASSWORD_MAX 1024 /* more than control takes */

static void print_passed(const json_t *passed)
{
    const json_t *name = nullptr;
    size_t i = 0;

    json_array_foreach (json_object_get(passed, "schedules"), i, name) {
        yk_print(stdout, "schedule %s now belongs to %s", json_string_value(name),
                 yk_client_text(passed, "to", ""));
    }
}

static void print_account(const json_t *account)
{
    const json_t *rooms = json_object_get(account, "rooms");
    char list[YK_PRINT_MAX] = "";

    for (size_t i = 0; i < json_array_size(rooms); i++) {
        yk_append(list, sizeof list, ", ", "%s", json_string_value(json_array_get(rooms, i)));
    }
    if (rooms == NULL) {
        yk_print(stdout, "%s: removed", yk_client_text(account, "name", ""));
        print_passed(json_object_get(account, "passed"));
        yk_client_print_dependents(account);
    } else {
        yk_print(stdout, "%s: %s in %s%s%s", yk_client_text(account, "name", ""),
                 yk_client_text(account, "role", ""),
                 json_is_null(rooms) ? "all rooms"
                 : list[0] != 0      ? list
                                     : "no rooms",
                 json_is_true(json_object_get(account, "has_password")) ? "; has a password" : "",
                 json_is_true(json_object_get(account, "has_token")) ? "; has a token" : "");
    }
    if (json_object_get(account, "token") != NULL) {
        yk_print(stdout, "sign-in link: %s", yk_client_text(account, "link", ""));
        yk_print(stdout, "token (shown only once): %s", yk_client_text(account, "token", ""));
    }
}

/* A terminal does not show it, so there it is typed twice. */
static bool read_password(char password[PASSWORD_MAX], struct yk_refusal *why)
{
    char again[PASSWORD_MAX];
    bool good = yk_secret_read(password, PASSWORD_MAX, "new password: ", why) &&
                (!isatty(STDIN_FILENO) ||
                 (yk_secret_read(again, sizeof again, "retype new password: ", why) &&
                  (strcmp(password, again) == 0 ||
                   yk_refuse(why, YK_EXIT_NO, "passwords do not match; try again"))));

    password[strcspn(password, "\r\n")] = 0;
    return good;
}

static bool is_room(const json_t *rooms, const char *text, size_t size)
{
    json_t *word = json_stringn(text, size), *room;
    bool found = false;
    size_t i;

    json_array_foreach (rooms, i, room) {
        found = found || (word != NULL &&
                          yk_name_equal(json_string_value(word), yk_client_text(room, "name", "")));
    }
    json_decref(word);
    return found;
}

/* The size of a list's first item. It includes commas if they are part of a room's name. */
static size_t item_size(const json_t *rooms, const char *list)
{
    size_t first = strcspn(list, ",");

    for (size_t size = strlen(list); size > first; size--) {
        if ((list[size] == ',' || list[size] == 0) && is_room(rooms, list, size)) {
            return size;
        }
    }
    return first;
}

/* Returns a new array of the rooms in a comma-separated list; NULL: it is not UTF-8. */
static json_t *split_rooms(const char *list)
{
    struct yk_refusal ignored; /* the request that follows reports the same failure */
    json_t *state =
        strchr(list, ',') != NULL ? yk_client_ask("GET", "/state", NULL, &ignored) : NULL;
    json_t *rooms = json_array();

    for (const char *at = list; rooms != NULL && *at != 0; at += strspn(at, ", ")) {
        size_t size = item_size(json_object_get(state, "rooms"), at);

        if (json_array_append_new(rooms, json_stringn(at, size)) != 0) {
            json_decref(rooms);
            rooms = NULL;
        }
        at += size;
    }
    json_decref(state);
    return rooms;
}

/* Returns the new body of a change; NULL: a word is not UTF-8. */
static json_t *body_of(const struct yk_options *options, const char *password)
{
    json_t *body = json_pack("{s:o*, s:s*}", "token", options->token ? json_true() : NULL, "role",
                             options->role != 0 ? yk_roles[options->role - 1].word : NULL),
           *rooms;

    if ((options->password && json_object_set_new(body, "password", json_string(password)) != 0) ||
        (options->name != NULL &&
         json_object_set_new(body, "name", json_string(options->name)) != 0)) {
        json_decref(body);
        return NULL;
    }
    if (options->rooms == NULL) {
        return body;
    }
    rooms = yk_pattern_is_all(options->rooms) ? json_null() : split_rooms(options->rooms);
    if (json_object_set_new(body, "rooms", rooms) != 0) {
        json_decref(body);
        return NULL;
    }
    return body;
}

static int run_account(const struct yk_options *options)
{
    bool changes = options->role != 0 || options->rooms != NULL || options->password ||
                   options->token || options->name != NULL;
    char path[YK_CLIENT_PATH_MAX] = "/accounts", password[PASSWORD_MAX];
    struct yk_refusal why;
    int status = YK_EXIT_OK;
    json_t *answer, *account;
    size_t i;

    if ((size_t)changes + options->remove > options->word_count ||
        (options->password && options->token)) {
        return yk_client_usage("no arguments, NAME [--role ROLE] [--rooms LIST] [--password | "
                               "--token] [--rename NEW], NAME --remove");
    }
    if (options->password && !read_password(password, &why)) {
        return yk_client_status(NULL, &why);
    }
    yk_client_append(path, "/", options->words[0]);
    answer = yk_client_call(options,
                            changes           ? "PUT"
                            : options->remove ? "DELETE"
                                              : "GET",
                            path, changes ? body_of(options, password) : NULL, &status);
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
    .summary = "manage control server accounts",
    .about = "Lists all accounts, or shows, creates or modifies one. Omitted settings keep\n"
             "their values. Local users use the account with their user name and must be in\n"
             "the group yoke-control.\n"
             "\n"
             "A viewer has read-only access. Staff can switch, undo, run presets and edit the\n"
             "notes of sources. An operator can also lock and edit presets. An admin has full\n"
             "access. Network access requires a password or token; changing either ends the\n"
             "account's sessions.\n",
    .exit_statuses = YK_CLIENT_EXIT_STATUSES("success", "", ""),
    .run = run_account,
};
