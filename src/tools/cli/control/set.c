#include "cli/control/set.h"

#include <unistd.h>

#include "cli/control/client.h"
#include "cli/control/results.h"
#include "command/print.h"

#define POLL_MS 100
#define TIMEOUT_MAX_MS 25000 /* the client waits 30 s for an answer */

static bool has_text(const json_t *object, const char *member, const char *text)
{
    return strcmp(yk_client_text(object, member, ""), text) == 0;
}

/* Like yk_client_call, but prints no JSON. */
static json_t *call(const char *method, const char *path, json_t *body, int *status)
{
    return yk_client_call(&(const struct yk_options){.json = false}, method, path, body, status);
}

static json_t *find_device(const json_t *state, const char *id)
{
    static const char *const lists[] = {"screens", "sources"};
    json_t *device;
    size_t i;

    for (size_t list = 0; list < sizeof lists / sizeof *lists; list++) {
        json_array_foreach (json_object_get(state, lists[list]), i, device) {
            if (has_text(device, "id", id)) {
                return device;
            }
        }
    }
    return NULL;
}

static json_t *screens_of(const struct yk_set_words *words)
{
    json_t *screens = json_array();

    for (size_t i = 0; i < words->node_count; i++) {
        if (json_array_append_new(screens, json_string(words->nodes[i])) != 0) {
            json_decref(screens);
            return NULL;
        }
    }
    return screens;
}

/* ---- showing */

static void print_settings(json_t *screen, bool is_json)
{
    json_t *settings = json_object_get(screen, "settings"), *can = json_object_get(screen, "can");
    bool is_live = !has_text(screen, "look", "unreached");
    char values[YK_REFUSAL_MAX] = "", keys[YK_REFUSAL_MAX] = "";

    if (is_json) {
        json_t *line =
            json_pack("{s:i, s:s, s:O, s:O, s:b, s:O, s:O}", "v", 1, "type", "settings", "id",
                      json_object_get(screen, "id"), "name", json_object_get(screen, "name"),
                      "live", is_live, "can", can, "settings", settings);

        yk_client_print_json(line);
        json_decref(line);
        return;
    }
    yk_client_append_settings(values, settings);
    for (size_t i = 0; i < json_array_size(can); i++) {
        yk_append(keys, sizeof keys, ", ", "%s", json_string_value(json_array_get(can, i)));
    }
    yk_print(stdout, "%s%s: %s (%s%s)", yk_client_text(screen, "id", ""),
             is_live ? "" : " (offline)", values[0] != 0 ? values : "defaults",
             keys[0] != 0 ? "supports " : "does not support settings", keys);
}

/* The log's filters resolve a word as a switch does, and need only the right to look. */
static json_t *resolve(const char *query, const char *word, struct yk_refusal *why)
{
    char path[YK_CLIENT_PATH_MAX] = "/log?limit=1&";

    yk_client_append(path, query, word);
    return yk_client_ask("GET", path, NULL, why);
}

/* Adds the source that `word` means, with its channel as `settings`. False: it has no tuner. */
static bool add_tuner(json_t *devices, const json_t *state, const char *word)
{
    json_t *answer = resolve("source=", word, &(struct yk_refusal){0});
    json_t *source = find_device(state, yk_client_text(answer, "source", ""));
    json_t *tuned = json_object_get(source, "tuned");

    json_decref(answer);
    if (tuned != NULL) {
        json_object_set_new(source, "settings",
                            json_pack("{s:s*}", yk_setting_name(YK_SETTING_TV_CHANNEL),
                                      yk_client_text(tuned, "channel", NULL)));
        json_object_set(devices, yk_client_text(source, "id", ""), source);
    }
    return tuned != NULL;
}

static int show(const struct yk_set_words *words, bool is_json)
{
    int status = YK_EXIT_OK;
    json_t *state = call("GET", "/state", NULL, &status), *ids = json_object(), *value;
    const char *id;

    for (size_t i = 0; status == YK_EXIT_OK && i < words->node_count; i++) {
        struct yk_refusal why;
        json_t *answer = resolve("screen=", words->nodes[i], &why);
        const json_t *screens = json_object_get(answer, "screens");
        size_t j;

        if (json_array_size(screens) > 0 || !add_tuner(ids, state, words->nodes[i])) {
            status = yk_client_status(answer, &why);
        }
        json_array_foreach (screens, j, value) {
            json_object_set(ids, json_string_value(value),
                            find_device(state, json_string_value(value)));
        }
        json_decref(answer);
    }
    json_object_foreach (status == YK_EXIT_OK ? ids : NULL, id, value) {
        print_settings(value, is_json);
    }
    json_decref(ids);
    json_decref(state);
    return status;
}

/* ---- the name */

/* Returns the new view of the screen or source, or NULL after an error. */
static json_t *put_name(const char *word, const char *name, int *status)
{
    struct yk_refusal why;
    json_t *answer = yk_client_put_device(word, json_pack("{s:s}", "name", name), &why);

    *status = yk_client_status(answer, &why);
    if (*status != YK_EXIT_OK) {
        json_decref(answer);
        return NULL;
    }
    return answer;
}

static bool is_name_pending(const json_t *device)
{
    return json_object_get(json_object_get(device, "asked_settings"), "name") != NULL;
}

static bool is_offline(const json_t *device)
{
    return has_text(device, "look", "unreached");
}

/* Returns a new result, as of a switch. */
static json_t *name_result(const json_t *device, const char *name)
{
    json_t *result = json_pack("{s:O, s:{s:s?}, s:s}", "screen", json_object_get(device, "id"),
                               "set", "name", name[0] != 0 ? name : NULL, "outcome", "saved");

    if (json_array_size(json_object_get(device, "can")) == 0) {
        json_object_update_new(
            result,
            json_pack("{s:s, s:s, s:s}", "outcome", "refused", "reason", "upgrade", "text",
                      "only the control server has the name, because the node cannot store it"));
    } else if (is_name_pending(device)) {
        json_object_update_new(
            result,
            json_pack("{s:s, s:s}", "outcome", is_offline(device) ? "waiting" : "unanswered",
                      "text", "the control server has the name, and will send it again"));
    }
    return result;
}

/* Appends the result once the node has confirmed, is offline, or the time is over. */
static int set_name(const struct yk_set_words *words, json_int_t timeout_ms, json_t *results)
{
    int status = YK_EXIT_OK;
    json_t *device = put_name(words->nodes[0], words->values.name, &status);

    for (; is_name_pending(device) && !is_offline(device) && timeout_ms > 0;
         timeout_ms -= POLL_MS) {
        json_t *state, *newer;

        usleep(POLL_MS * 1000);
        state = call("GET", "/state", NULL, &status);
        newer = json_incref(find_device(state, yk_client_text(device, "id", "")));
        json_decref(state);
        if (newer == NULL) {
            break;
        }
        json_decref(device);
        device = newer;
    }
    if (device != NULL) {
        json_array_append_new(results, name_result(device, words->values.name));
    }
    json_decref(device);
    return status;
}

/* ---- the other settings */

/* The server works out the end, in the site's time zone. */
static json_t *message_of(const struct yk_message_order *order)
{
    return json_pack(
        "{s:s, s:s, s:o}", "text", order->message.text, "style",
        yk_message_style_name(order->message.style), order->has_until ? "until" : "for",
        order->has_until ? json_sprintf("%02d:%02d", order->until / 60, order->until % 60)
                         : json_integer(yk_message_order_seconds(order)));
}

static int set_others(const struct yk_set_words *words, json_int_t timeout_ms, json_t *results)
{
    const char *renamed = yk_client_text(json_array_get(results, 0), "screen", NULL);
    json_t *set = json_object(), *answer;
    int status = YK_EXIT_OK;

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        char text[YK_SETTING_TEXT_MAX];
        bool is_word = key == YK_SETTING_FALLBACK && words->fallback != NULL;

        if (key != YK_SETTING_NAME && yk_setting_in(words->keys, key) &&
            json_object_set_new(
                set, yk_setting_name(key),
                json_string(is_word ? words->fallback
                                    : yk_setting_format(&words->values, key, text))) != 0) {
            json_decref(set);
            set = NULL; /* not UTF-8, which the call reports */
        }
    }
    if (words->message.message.text[0] != '\0') {
        json_object_set_new(set, yk_setting_name(YK_SETTING_MESSAGE), message_of(&words->message));
    }
    answer = call("POST", "/switch",
                  json_pack("{s:o, s:o, s:b, s:I}", "screens",
                            renamed != NULL ? json_pack("[s]", renamed) : screens_of(words), "set",
                            set, "partial", true, "timeout_ms", timeout_ms),
                  &status);
    json_array_extend(results, json_object_get(answer, "results"));
    json_decref(answer);
    return status;
}

/* Adds a result to its screen's line. The keys that were sent decide the outcome. */
static void merge_result(json_t *line, const json_t *result)
{
    const char *reason = yk_client_text(result, "reason", ""), *key;
    bool is_unsupported = strcmp(reason, "unsupported") == 0 || strcmp(reason, "upgrade") == 0;
    json_t *set = json_object_get(result, "set"), *settings = json_object_get(line, "settings"),
           *value;
    const char *outcome = is_unsupported ? reason
                          : strcmp(reason, "settings-not-saved") == 0
                              ? "not-saved"
                              : yk_client_text(result, "outcome", "");

    if (json_object_size(settings) == 0 ||
        (!is_unsupported && has_text(line, "outcome", "saved"))) {
        json_object_set_new(line, "outcome", json_string(outcome));
        json_object_set(line, "text", json_object_get(result, "text"));
    }
    json_object_update_new(
        line, json_pack("{s:O*, s:O*}", "unconfirmed", json_object_get(result, "unconfirmed"),
                        "fault", json_object_get(json_object_get(result, "verdict"), "code")));
    json_object_foreach (set, key, value) {
        if (is_unsupported) {
            json_array_append_new(json_object_get(line, "unsupported"), json_string(key));
        } else {
            json_object_set(settings, key, value);
        }
    }
}

static void print_json(const json_t *results)
{
    int status = YK_EXIT_OK;
    json_t *state = call("GET", "/state", NULL, &status), *lines = json_object(), *value;
    const char *id;
    size_t i;

    json_array_foreach (results, i, value) {
        id = yk_client_text(value, "screen", "");
        if (json_object_get(lines, id) == NULL) {
            json_object_set_new(lines, id,
                                json_pack("{s:i, s:s, s:s, s:O?, s:n, s:{}, s:[]}", "v", 1, "type",
                                          "set", "id", id, "name",
                                          json_object_get(find_device(state, id), "name"),
                                          "outcome", "settings", "unsupported"));
        }
        merge_result(json_object_get(lines, id), value);
    }
    json_object_foreach (lines, id, value) {
        yk_client_print_json(value);
    }
    json_decref(lines);
    json_decref(state);
}

int yk_control_set(const struct yk_set_words *words, const struct yk_options *options)
{
    yk_setting_set name = words->keys & YK_SETTING_BIT(YK_SETTING_NAME);
    json_int_t timeout_ms = (json_int_t)(options->timeout / YK_MS);
    int status = YK_EXIT_OK, reported;
    json_t *results;

    if (words->keys == 0) {
        return show(words, options->json);
    }
    if (name != 0 && words->node_count > 1) {
        yk_print_error("name: %zu nodes are selected; name one at a time", words->node_count);
        return YK_EXIT_USAGE;
    }
    timeout_ms = timeout_ms < 1 ? 1 : timeout_ms > TIMEOUT_MAX_MS ? TIMEOUT_MAX_MS : timeout_ms;
    results = json_array();
    if (name != 0) {
        status = set_name(words, timeout_ms, results);
    }
    if (status == YK_EXIT_OK && words->keys != name) {
        status = set_others(words, timeout_ms, results);
    }
    if (options->json && json_array_size(results) > 0) {
        print_json(results);
    }
    reported = yk_results_report(options, results);
    json_decref(results);
    return status != YK_EXIT_OK ? status : reported;
}
