#include "relay/link_problem.h"

#include <errno.h>
#include <netdb.h>

#include "relay/mqtt.h"

#define REPORT(...) yk_append(link->problem, sizeof link->problem, ": ", __VA_ARGS__)

bool yk_link_is_denied(const struct yk_relay_link *link)
{
    return link->refusal == MQTT_RC_NOT_AUTHORIZED ||
           link->refusal == MQTT_RC_BAD_USERNAME_OR_PASSWORD;
}

static void explain_refusal(struct yk_relay_link *link)
{
    const struct yk_relay_settings *settings = link->settings;
    const char *reason = mosquitto_reason_string(link->refusal);
    bool is_denied = yk_link_is_denied(link);

    if (link->stage == YK_LINK_ACCOUNT && is_denied) {
        REPORT("rejected the account \"%s\" or its password; check broker.user and "
               "broker.password_file",
               settings->user);
    } else if (link->stage == YK_LINK_SUBSCRIBE) {
        REPORT("\"%s\" may not subscribe to %s/+ (%s); allow it in the broker's ACL",
               settings->user, settings->topic, reason);
    } else if (is_denied) {
        REPORT("\"%s\" may not publish to %s; allow it in the broker's ACL", settings->user,
               link->topic);
    } else {
        REPORT("refused the relay (%s); it needs MQTT 5 with QoS 1; see the broker's log", reason);
    }
}

static const char *cause_of(int result, int error)
{
    if (result == YK_LINK_TIMED_OUT) {
        return "no response";
    }
    if (result == MOSQ_ERR_NOMEM) {
        return "a message is too large";
    }
    if (error != 0 && error != EPROTO && error != EAGAIN) {
        return strerror(error);
    }
    return result == MOSQ_ERR_PROTOCOL || result == MOSQ_ERR_MALFORMED_PACKET
               ? "invalid MQTT data"
               : "closed by the broker";
}

void yk_link_explain(struct yk_relay_link *link, int result, int error)
{
    const struct yk_relay_settings *settings = link->settings;
    const struct yk_tls_trace *trace = &link->trace;
    const char *cause = cause_of(result, trace->error != 0 ? trace->error : error);

    snprintf(link->problem, sizeof link->problem, "broker %s:%d", settings->host, settings->port);
    if (link->stage == YK_LINK_NAME) {
        REPORT("cannot resolve the name: %s; check broker.host and DNS",
               gai_strerror(link->resolver.known.error));
    } else if (trace->certificate != NULL) {
        REPORT("certificate rejected: %s; check broker.host, broker.ca_file and this host's clock",
               trace->certificate);
    } else if (result == MOSQ_ERR_OVERSIZE_PACKET || link->refusal == MQTT_RC_PACKET_TOO_LARGE) {
        REPORT("a packet is too large for it; raise its limit (max_packet_size) to 8 KiB or more");
    } else if (link->refusal != 0) {
        explain_refusal(link);
    } else if (link->farewell != 0) {
        REPORT("ended the connection: %s; ask its operator, or see its log",
               mosquitto_reason_string(link->farewell));
    } else if (link->stage == YK_LINK_CONNECTION) {
        REPORT("cannot connect: %s; check that the broker is running and reachable", cause);
    } else if (link->stage == YK_LINK_CERTIFICATE) {
        REPORT("TLS handshake failed: %s; check that the broker responds, with TLS on this port",
               trace->protocol != NULL ? trace->protocol : cause);
    } else if (result == YK_LINK_TIMED_OUT) {
        REPORT(
            "does not respond in time; the link is cut or too slow, or the broker is overloaded");
    } else {
        REPORT("connection lost: %s; see the broker's log", cause);
    }
}
