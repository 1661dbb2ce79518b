#include "cli/set_print.h"

#include <assert.h>
#include <string.h>

#include "base/clock.h"
#include "cli/explain.h"
#include "cli/message_text.h"
#include "cli/names.h"
#include "command/print.h"
#include "diagnosis/label.h"
#include "diagnosis/remedy.h"
#include "monitor/line.h"

#define VALUES_MAX 1024 /* bytes of all settings as text */

static const struct {
    const char *word;  /* in JSON */
    const char *label; /* in text */
    int status;
} outcomes[] = {
    [YK_SET_SAVED] = {"saved", "saved:", YK_EXIT_OK},
    [YK_SET_UNSUPPORTED] = {"unsupported", "unsupported:", YK_EXIT_NO},
    [YK_SET_UPGRADE] = {"upgrade", "unsupported:", YK_EXIT_NO},
    [YK_SET_SUPERSEDED] = {"superseded", "superseded:", YK_EXIT_NO},
    [YK_SET_WAITING] = {"waiting", "offline:", YK_EXIT_UNANSWERED},
    [YK_SET_NOT_SAVED] = {"not-saved", "not saved:", YK_EXIT_UNANSWERED},
    [YK_SET_NOT_TUNED] = {"not-tuned", "not tuned:", YK_EXIT_NO},
    [YK_SET_UNANSWERED] = {"unanswered", "no answer:", YK_EXIT_UNANSWERED},
};
#define OUTCOMES (sizeof outcomes / sizeof *outcomes)

static const char *key_list(char out[VALUES_MAX], yk_setting_set keys)
{
    out[0] = '\0';
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys & YK_SETTINGS_TYPED, key)) {
            yk_append(out, VALUES_MAX, ", ", "%s", yk_setting_name(key));
        }
    }
    return out;
}

static void open_line(struct yk_json_writer *line, uint8_t bytes[YK_LINE_MAX], const char *type,
                      const struct yk_id *id, const struct yk_peer *peer)
{
    yk_line_open(line, bytes, YK_LINE_MAX, type);
    yk_line_name(line, "id", id->text);
    yk_line_text(line, "name", peer != NULL,
                 peer != NULL ? yk_peer_text(peer).name : yk_slice_of(""));
}

/* In the form of the control server's API. */
static void add_message(struct yk_json_writer *line, const struct yk_message *message)
{
    yk_json_open(line, '{');
    yk_line_text(line, "text", true, yk_slice_of(message->text));
    yk_line_name(line, "style", yk_message_style_name(message->style));
    yk_line_unsigned(line, "end", (uint64_t)message->end);
    yk_json_close(line, '}');
}

static void add_values(struct yk_json_writer *line, const struct yk_settings *settings,
                       yk_setting_set keys)
{
    yk_json_key(line, "settings");
    yk_json_open(line, '{');
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys, key)) {
            yk_json_key(line, yk_setting_name(key));
            if (key == YK_SETTING_MESSAGE && yk_setting_in(settings->has_value, key)) {
                add_message(line, &settings->message);
            } else {
                yk_setting_write(line, settings, key);
            }
        }
    }
    yk_json_close(line, '}');
}

/* Why a node announces no `can`. The announcement of a source does not tell which cause applies. */
static const char *why_no_settings(const struct yk_peer *peer)
{
    return peer->role == YK_ROLE_PRODUCER
               ? "its media leave no room for a new name, or it does not support settings; shorten "
                 "its media if they are long"
               : "the node does not support settings; configure it on its own host";
}

void yk_set_print_settings(const struct yk_peers *peers, const struct yk_peer *peer, bool is_json)
{
    char label[YK_LABEL_MAX], values[VALUES_MAX], can[VALUES_MAX];
    struct yk_settings announced = yk_peer_settings(peer);
    yk_setting_set keys;
    bool is_live = peer->presence == YK_PRESENCE_LIVE;
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    if (!is_live) { /* a live screen removes a message itself, whatever our clock says */
        yk_settings_expire(&announced, yk_wall_now() / (int64_t)YK_MS);
    }
    /* The saved channel is only the last request. */
    (void)!yk_setting_parse(&announced, YK_SETTING_TV_CHANNEL,
                            yk_slice_of(peer->traits.tuned.channel.text));
    keys = announced.has_value & YK_SETTINGS_TYPED;
    if (is_json) {
        open_line(&line, bytes, "settings", &peer->entry.id, peer);
        yk_line_bool(&line, "live", is_live);
        yk_json_key(&line, "can");
        yk_can_write(&line, peer->traits.can);
        add_values(&line, &announced, keys);
        yk_line_close(&line, stdout);
        return;
    }
    yk_settings_describe(&announced, keys, values, sizeof values);
    yk_print(stdout, "%s%s: %s (%s%s)", yk_label(label, peers, &peer->entry.id),
             is_live ? "" : " (offline)", keys != 0 ? values : "defaults",
             peer->traits.can != 0 ? "supports " : why_no_settings(peer),
             key_list(can, peer->traits.can));
}

static void print_result(const struct yk_peers *peers, const struct yk_set_request *request,
                         bool is_json)
{
    char label[YK_LABEL_MAX], values[VALUES_MAX], missing[VALUES_MAX];
    yk_setting_set sent = yk_settings_written(&request->settings);
    bool is_unconfirmed = request->outcome == YK_SET_SAVED && request->is_applying;
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    if (is_json) {
        open_line(&line, bytes, "set", &request->node, yk_peers_find(peers, &request->node));
        yk_line_name(&line, "outcome", outcomes[request->outcome].word);
        add_values(&line, &request->settings, sent);
        yk_json_key(&line, "unsupported");
        yk_can_write(&line, request->unsupported);
        if (request->fault != YK_FAULT_NONE) {
            yk_line_name(&line, "fault", yk_fault_info(request->fault)->code);
        }
        if (request->tuned != YK_TUNE_NONE) {
            yk_line_name(&line, "tuned", yk_tune_result_name(request->tuned));
        }
        if (is_unconfirmed) {
            yk_line_bool(&line, "unconfirmed", true);
        }
        yk_line_close(&line, stdout);
        return;
    }
    yk_print(stdout, "%-13s %s%s%s%s%s%s%s", outcomes[request->outcome].label,
             yk_label(label, peers, &request->node), sent != 0 ? " " : "",
             yk_settings_describe(&request->settings, sent, values, sizeof values),
             request->unsupported != 0 ? " (cannot set " : "",
             key_list(missing, request->unsupported), request->unsupported != 0 ? ")" : "",
             request->fault != YK_FAULT_NONE ? " (not applied)"
             : is_unconfirmed                ? " (not confirmed)"
                                             : "");
}

static void explain_waiting(struct yk_context *context, const struct yk_set_request *request,
                            const char *label)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    char name[YK_NAME_BYTES_MAX + 1], similar[YK_LABEL_MAX];
    struct yk_id id;

    if (yk_setting_in(request->settings.has_value, YK_SETTING_TV_CHANNEL)) {
        yk_print_error(
            "%s is offline or unknown (see yoke list); run the command again when it is back",
            label);
    } else if (peers->live_count == 0) {
        yk_print_error("%s is offline, and no other node is online to keep its settings; run the "
                       "command again when it is back",
                       label);
        yk_context_explain_silence(context);
    } else if (yk_peers_find(peers, &request->node) != NULL) {
        yk_print_error("%s is offline; it gets the settings if it returns within 24 hours%s", label,
                       yk_setting_in(request->settings.has_value, YK_SETTING_MESSAGE)
                           ? ", but a message only until its end"
                           : "");
    } else if (yk_names_nearest(peers, request->node.text, YK_ROLE_CONSUMER, &id, name)) {
        yk_print_error("%s: no node with this ID or name is known; did you mean %s?", label,
                       yk_label(similar, peers, &id));
    } else {
        yk_print_error("%s: no node with this ID or name is known (see yoke list); it gets the "
                       "settings if it starts within 24 hours",
                       label);
    }
    if (!(peers->live_count > 0 && yk_explain_refused(&context->observer->site, &request->node)) &&
        yk_peers_find(peers, &request->node) == NULL) {
        yk_explain_wall_names(peers);
    }
}

static void explain_unsupported(const struct yk_peer *peer, yk_setting_set keys, const char *label)
{
    char missing[VALUES_MAX], can[VALUES_MAX];

    if (peer->traits.can == 0) {
        yk_print_error("%s: %s", label, why_no_settings(peer));
        return;
    }
    yk_print_error("%s does not support %s, only %s; see docs/operate/settings.md", label,
                   key_list(missing, keys), key_list(can, peer->traits.can));
}

static void warn_of_device(const struct yk_set_request *request, const struct yk_peer *peer,
                           const char *label)
{
    if (request->fault != YK_FAULT_NONE) {
        yk_print_error("warning: %s: %s; %s", label, yk_fault_info(request->fault)->detail,
                       yk_peer_remedy(peer, request->fault).text);
    } else if (request->is_applying) {
        yk_print_error("warning: %s: its device has not accepted the setting yet; see yoke why %s",
                       label, request->node.text);
    }
}

static void explain_outcome(struct yk_context *context, const struct yk_set_request *request,
                            const char *label)
{
    const struct yk_peer *peer = yk_peers_find(&context->observer->site.peers, &request->node);
    char values[VALUES_MAX];

    if (request->outcome == YK_SET_WAITING) {
        explain_waiting(context, request, label);
    } else if (request->outcome == YK_SET_SUPERSEDED) {
        struct yk_settings announced = yk_peer_settings(peer);

        yk_print_error(
            "%s has a newer setting, %s; run the command again to replace it", label,
            yk_settings_describe(&announced, request->superseded, values, sizeof values));
    } else if (request->outcome == YK_SET_NOT_SAVED) {
        yk_print_error("%s cannot save its settings; on its host, %s", label,
                       yk_peer_remedy(peer, YK_FAULT_SETTINGS_NOT_SAVED).text);
    } else if (request->outcome == YK_SET_UNANSWERED && request->tuned == YK_TUNE_NONE) {
        yk_print_error("%s did not confirm in time; other nodes will resend the settings; see yoke "
                       "why %s",
                       label, request->node.text);
    }
}

int yk_set_print_results(struct yk_context *context, const struct yk_set_request *requests,
                         size_t count, int send_error, bool is_json)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    bool is_explained[OUTCOMES] = {false}, has_unsupported = false;
    int worst = YK_EXIT_OK;

    for (size_t i = 0; i < count; i++) {
        assert(requests[i].outcome != YK_SET_RUNNING);
        print_result(peers, &requests[i], is_json);
    }
    fflush(stdout); /* so that it appears before the explanation on a terminal */
    for (const struct yk_set_request *request = requests; request < requests + count; request++) {
        int status = request->unsupported != 0 ? YK_EXIT_NO : outcomes[request->outcome].status;
        const struct yk_peer *peer = yk_peers_find(peers, &request->node);
        char label[YK_LABEL_MAX];

        yk_label(label, peers, &request->node);
        if (request->unsupported != 0 && !has_unsupported && peer != NULL) {
            has_unsupported = true;
            explain_unsupported(peer, request->unsupported, label);
        }
        if (request->outcome == YK_SET_SAVED && peer != NULL) {
            warn_of_device(request, peer, label);
        }
        if (yk_tune_result_text(request->tuned)[0] != '\0') {
            yk_print_error("%s: %s", label, yk_tune_result_text(request->tuned));
        }
        if (!is_explained[request->outcome] && send_error == 0) {
            is_explained[request->outcome] = true;
            explain_outcome(context, request, label);
        }
        worst = worst == YK_EXIT_NO || status == YK_EXIT_OK ? worst : status;
    }
    if (send_error != 0 && worst != YK_EXIT_OK) {
        yk_context_explain_send_error(context, send_error);
    }
    return worst;
}
