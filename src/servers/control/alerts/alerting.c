#include "control/alerts/alerting.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/module.h"
#include "control/alerts/mail_message.h"
#include "control/core/model/values.h"

static bool load_module(struct yk_alert_sender *sender, struct yk_refusal *why)
{
    if (sender->table == NULL) {
        sender->table = yk_module_table(YK_WEBHOOK_MODULE, sizeof *sender->table, why);
    }
    return sender->table != NULL;
}

bool yk_alerting_load(struct yk_alerting *alerting, struct yk_refusal *why)
{
    const struct yk_alert_config *config = alerting->config;
    char password[YK_MAIL_PASSWORD_SIZE];
    bool good = true;

    for (enum yk_channel channel = 0; good && channel < YK_CHANNELS; channel++) {
        good = !config->has_channel[channel] || load_module(&alerting->senders[channel], why);
    }
    good = good && yk_mail_password_read(&config->mail, password, why);
    explicit_bzero(password, sizeof password);
    return good;
}

static void send_to_webhook(struct yk_alert_sender *sender, const struct yk_alert_config *config)
{
    struct yk_webhook_request request =
        yk_webhook_request_new(config->format, config->url, sender->message);

    sender->table->post(&request, &sender->terms, &sender->result);
    yk_webhook_request_free(&request);
    yk_webhook_annotate(config->format, config->url, &sender->result);
}

/* Some services answer 200 for a URL that they do not know. */
static void send_heartbeat(struct yk_alert_sender *sender, const char *url)
{
    struct yk_send_result *result = &sender->result;

    sender->table->heartbeat(url, &sender->terms, result);
    yk_append(result->receipt, sizeof result->receipt, "",
              "heartbeat accepted (HTTP %ld); check that the service shows it", result->status);
}

static bool send_mail(struct yk_alert_sender *sender, const struct yk_mail_config *config,
                      struct yk_refusal *why)
{
    char password[YK_MAIL_PASSWORD_SIZE];
    bool good = yk_mail_password_read(config, password, why);

    if (good) {
        char *text = yk_mail_compose(&config->account, sender->message);

        sender->table->mail(&config->account, password, text, &sender->terms, &sender->result);
        free(text);
    }
    explicit_bzero(password, sizeof password);
    return good;
}

static bool try_to_send(struct yk_alert_sender *sender, struct yk_refusal *why)
{
    struct yk_alert_config stored;
    const struct yk_alert_config *config =
        sender->destination != NULL ? &stored : sender->alerting->config;
    uv_thread_t self = uv_thread_self();

    if (uv_thread_equal(&self, &sender->loop_thread)) { /* see work.h; this would stop switching */
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "cannot start a thread; check the service's task and memory limits");
    }
    if (!load_module(sender, why) ||
        (sender->destination != NULL &&
         !yk_alert_config_read_stored(&stored, sender->channel, sender->destination, why))) {
        return false;
    }
    if (sender->channel == YK_CHANNEL_MAIL) {
        return send_mail(sender, &config->mail, why);
    }
    if (sender->channel == YK_CHANNEL_HEARTBEAT) {
        send_heartbeat(sender, config->url);
    } else {
        send_to_webhook(sender, config);
    }
    return true;
}

static void send_message(void *owner)
{
    struct yk_alert_sender *sender = owner;
    struct yk_refusal why;

    sender->result = (struct yk_send_result){0};
    if (!try_to_send(sender, &why)) {
        yk_append(sender->result.problem, sizeof sender->result.problem, "", "%s", why.text);
    }
    if (sender->destination != NULL) {
        yk_alert_reword(sender->result.problem, sizeof sender->result.problem);
        yk_alert_reword(sender->result.receipt, sizeof sender->result.receipt);
    }
}

static void on_sent(void *owner)
{
    struct yk_alert_sender *sender = owner;
    struct yk_send_result result = sender->result; /* the owner may begin the next post */

    json_decref(sender->message);
    json_decref(sender->destination);
    free(sender->terms.appliances.addresses);
    sender->message = NULL;
    sender->alerting->posted(sender->alerting->owner,
                             &(struct yk_post_result){.channel = sender->channel,
                                                      .problem = result.problem,
                                                      .receipt = result.receipt,
                                                      .is_permanent = result.is_permanent,
                                                      .is_partial = result.is_partial,
                                                      .is_unreachable = result.is_unreachable,
                                                      .is_unsent = result.is_unsent});
}

static struct yk_appliances find_appliances(const struct yk_control *control)
{
    json_t *list = yk_control_appliances(control);
    struct yk_appliances found = {
        .addresses = yk_allocate((json_array_size(list) + 1) * sizeof(struct in_addr))};

    for (size_t i = 0; i < json_array_size(list); i++) {
        found.count += inet_pton(AF_INET, json_string_value(json_array_get(list, i)),
                                 &found.addresses[found.count]) == 1;
    }
    json_decref(list);
    return found;
}

void yk_alerting_post(struct yk_alerting *alerting, const struct yk_control *control,
                      enum yk_channel channel, const json_t *message)
{
    struct yk_alert_sender *sender = &alerting->senders[channel];

    assert(sender->message == NULL);
    sender->destination = json_deep_copy(yk_control_destination(control, channel));
    assert((sender->destination == NULL) == alerting->config->has_channel[channel]);
    sender->terms = (struct yk_send_terms){.is_cancelled = &alerting->is_cancelled};
    if (sender->destination != NULL) {
        sender->terms.is_restricted = true;
        sender->terms.appliances = find_appliances(control);
    }
    sender->alerting = alerting;
    sender->channel = channel;
    sender->message = json_deep_copy(message);
    sender->loop_thread = uv_thread_self();
    yk_work_begin(&sender->work, alerting->loop, sender, send_message, on_sent);
}

void yk_alerting_cancel(struct yk_alerting *alerting)
{
    alerting->is_cancelled = true;
}
