#include "drivers/jap/client.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "drivers/jap/media.h"
#include "http_client/transport.h"

#define URL_MAX 96
/* What a person can do about an answer that is not understood. */
#define IS_IT_THE_API "; is this the device's API?"
#define WHEN_IT_LASTS "; restart it if this persists"
#define TOO_LARGE "returned a response larger than 16 KiB" IS_IT_THE_API
#define BROKEN "returned a malformed response" WHEN_IT_LASTS

struct yk_jap_client {
    void *owner;
    void (*answered)(void *owner, const struct yk_jap_answer *answer);
    yk_jap_may_command *may_command; /* NULL: this client only reads */
    void (*closed)(void *owner);
    char address[32]; /* "10.0.5.20:80" */
    struct yk_http_transport *transport;
    uv_idle_t closing; /* never started: closing it defers the end to the loop */
    /* The request in progress; its `easy` is NULL when there is none. */
    struct yk_http_transfer transfer;
    struct curl_slist *headers, *json_headers;
    enum yk_jap_ask ask;
    enum yk_jap_ask held; /* the command that waits for this ASK_DEVICE; 0: none */
    char command[YK_JAP_COMMAND_MAX];
    size_t header_size, body_size;
    bool overflow; /* headers or body exceeded their limit */
    uint8_t *body; /* YK_JAP_BODY_MAX bytes, only during a request */
};

static const char *const paths[YK_JAP_ASK_END] = {
    [YK_JAP_ASK_DEVICE] = "details/device",
    [YK_JAP_ASK_CHANNEL] = "details/channel",
    [YK_JAP_ASK_SYSTEM] = "settings/system/mode",
    [YK_JAP_ASK_NAME] = "settings/device",
    [YK_JAP_ASK_ROTATION] = "settings/videowall/rotate",
    [YK_JAP_ASK_LAYOUT] = "details/videowall/layout",
    [YK_JAP_ASK_PULLING] = "details/imagepull",
    [YK_JAP_ASK_LEVEL] = "details/audio/stereo/volume",
    [YK_JAP_ASK_SET] = "command/channel",
    [YK_JAP_ASK_VIDEO] = "command/cli",
    [YK_JAP_ASK_AUDIO] = "command/cli",
    [YK_JAP_ASK_PARAMETER] = "command/cli",
    [YK_JAP_ASK_VOLUME] = "command/audio/stereo/volume",
    [YK_JAP_ASK_POWER] = "command/cec/tv",
    [YK_JAP_ASK_CEC] = "command/cec/bytes",
    [YK_JAP_ASK_ROTATE] = "command/videowall/rotate/clockwise",
    [YK_JAP_ASK_TILE] = "command/videowall/layout",
    [YK_JAP_ASK_BEZEL] = "command/videowall/bezel",
    [YK_JAP_ASK_PULL] = "command/imagepull",
    [YK_JAP_ASK_OSD] = "command/osd",
};

/* All that the device's shell is ever given, apart from a channel number. */
static const char *const cli_lines[YK_JAP_ASK_END] = {
    [YK_JAP_ASK_VIDEO] = "channel -v",
    [YK_JAP_ASK_AUDIO] = "channel -a",
    [YK_JAP_ASK_PARAMETER] = "lmparam g CH_SELECT_V",
};

/* ---- receiving an answer; a return value other than the size makes curl stop */

static size_t handle_header(char *data, size_t size, size_t count, void *context)
{
    struct yk_jap_client *client = context;

    (void)data;
    client->header_size += size * count;
    if (client->header_size > YK_JAP_HEADERS_MAX) {
        client->overflow = true;
        return 0;
    }
    return size * count;
}

static size_t handle_body(char *data, size_t size, size_t count, void *context)
{
    struct yk_jap_client *client = context;

    size *= count;
    if (size > YK_JAP_BODY_MAX - client->body_size) {
        client->overflow = true;
        return 0;
    }
    memcpy(client->body + client->body_size, data, size);
    client->body_size += size;
    return size;
}

/* ---- the result of a request */

static void fail_connect(const struct yk_jap_client *client, struct yk_jap_answer *answer)
{
    long number = 0;

    curl_easy_getinfo(client->transfer.easy, CURLINFO_OS_ERRNO, &number);
    if (number == ECONNREFUSED) {
        yk_jap_answer_fail(
            answer, client->ask, YK_JAP_UNSENT,
            "refused the connection; it is still starting, or is not a supported device");
    } else {
        yk_jap_answer_fail(answer, client->ask, YK_JAP_UNSENT,
                           "cannot be reached (%s); check its power, cable and address",
                           number != 0 ? strerror((int)number) : "no connection");
    }
}

static bool is_answering(const struct yk_jap_client *client)
{
    curl_off_t first_byte = 0;

    curl_easy_getinfo(client->transfer.easy, CURLINFO_STARTTRANSFER_TIME_T, &first_byte);
    return first_byte != 0 || client->transfer.has_bytes;
}

static void fail_late(const struct yk_jap_client *client, struct yk_jap_answer *answer)
{
    curl_off_t connected = 0;

    curl_easy_getinfo(client->transfer.easy, CURLINFO_CONNECT_TIME_T, &connected);
    if (connected == 0) {
        yk_jap_answer_fail(answer, client->ask, YK_JAP_UNSENT,
                           "cannot be reached within %d s; check its power, cable and address",
                           YK_JAP_CONNECT_MS / 1000);
    } else if (!is_answering(client)) {
        yk_jap_answer_fail(answer, client->ask, YK_JAP_INVALID,
                           "did not respond within %d s" WHEN_IT_LASTS, YK_JAP_TOTAL_MS / 1000);
    } else {
        yk_jap_answer_fail(answer, client->ask, YK_JAP_INVALID,
                           "did not complete its response within %d s" WHEN_IT_LASTS,
                           YK_JAP_TOTAL_MS / 1000);
    }
}

static void fail(const struct yk_jap_client *client, CURLcode code, struct yk_jap_answer *answer)
{
    const char *what = "returned a response that is not HTTP" IS_IT_THE_API;

    switch (code) {
    case CURLE_COULDNT_CONNECT:
        fail_connect(client, answer);
        return;
    case CURLE_OPERATION_TIMEDOUT:
        fail_late(client, answer);
        return;
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
        what = client->header_size == 0 ? "reset the connection" WHEN_IT_LASTS : BROKEN;
        break;
    case CURLE_GOT_NOTHING:
        what = "closed the connection without a response" WHEN_IT_LASTS;
        break;
    case CURLE_PARTIAL_FILE:
        what = "returned a truncated response" WHEN_IT_LASTS;
        break;
    case CURLE_WRITE_ERROR:
        what = client->overflow ? TOO_LARGE : BROKEN;
        break;
#if CURL_AT_LEAST_VERSION(8, 6, 0)
    case CURLE_TOO_LARGE:
        what = TOO_LARGE;
        break;
#endif
    case CURLE_OUT_OF_MEMORY: /* curl 7 also reports this for a header line above its own limit */
        what = is_answering(client) ? TOO_LARGE : "could not be queried: out of memory";
        break;
    default: /* newer versions of curl may use another error for an unreadable answer */
        break;
    }
    yk_jap_answer_fail(answer, client->ask, YK_JAP_INVALID, "%s", what);
}

void yk_jap_client_cancel(struct yk_jap_client *client)
{
    if (client->transfer.easy != NULL) {
        yk_http_transport_stop(client->transport, &client->transfer);
        curl_easy_cleanup(client->transfer.easy);
        client->transfer.easy = NULL;
    }
    free(client->body);
    client->body = NULL;
    client->held = 0;
}

static bool start(struct yk_jap_client *client, enum yk_jap_ask ask);

static void finish(void *context, CURLcode code)
{
    struct yk_jap_client *client = context;
    enum yk_jap_ask held = client->held;
    struct yk_jap_answer answer;
    long status = 0;

    curl_easy_getinfo(client->transfer.easy, CURLINFO_RESPONSE_CODE, &status);
    if (code == CURLE_OK) {
        yk_jap_answer_read(&answer, client->ask, status,
                           (struct yk_slice){client->body, client->body_size});
    } else {
        fail(client, code, &answer);
    }
    yk_jap_client_cancel(client);
    if (held != 0 && answer.fate == YK_JAP_ANSWERED &&
        client->may_command(client->owner, &answer.device, held, client->command)) {
        if (start(client, held)) {
            return;
        }
        yk_jap_answer_fail(&answer, held, YK_JAP_UNSENT, "could not be queried: out of memory");
    }
    client->answered(client->owner, &answer);
}

/* ---- sending a request */

static struct curl_slist *make_headers(const char *content_type)
{
    const char *const lines[] = {"Accept: application/json", content_type, "Connection: close",
                                 "Expect:"};
    struct curl_slist *list = NULL;

    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        struct curl_slist *longer = curl_slist_append(list, lines[i]);

        if (longer == NULL) {
            curl_slist_free_all(list);
            return NULL;
        }
        list = longer;
    }
    return list;
}

static bool is_command(enum yk_jap_ask ask)
{
    return ask >= YK_JAP_ASK_SET;
}

static void set_options(struct yk_jap_client *client)
{
    const char *body = is_command(client->ask) ? client->command : "";
    bool is_json = body[0] == '{' || body[0] == '[' || body[0] == '"';
    char url[URL_MAX];
    CURL *easy = client->transfer.easy;

    snprintf(url, sizeof url, "http://%s/cgi-bin/api/%s", client->address, paths[client->ask]);
    yk_http_transfer_set_url(&client->transfer, url);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)YK_JAP_CONNECT_MS);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)YK_JAP_TOTAL_MS);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, is_json ? client->json_headers : client->headers);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, handle_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, client);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, handle_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, client);
    if (is_command(client->ask)) {
        curl_easy_setopt(easy, CURLOPT_POSTFIELDS, client->command);
    }
}

static bool start(struct yk_jap_client *client, enum yk_jap_ask ask)
{
    client->ask = ask;
    client->header_size = client->body_size = 0;
    client->overflow = false;
    client->body = malloc(YK_JAP_BODY_MAX);
    client->transfer.easy = client->body != NULL ? curl_easy_init() : NULL;
    if (client->transfer.easy != NULL) {
        set_options(client);
        if (yk_http_transport_start(client->transport, &client->transfer)) {
            return true;
        }
    }
    yk_jap_client_cancel(client);
    return false;
}

void yk_jap_client_allow_commands(struct yk_jap_client *client, yk_jap_may_command *may_command)
{
    client->may_command = may_command;
}

static bool submit(struct yk_jap_client *client, enum yk_jap_ask ask, const char *body)
{
    if (!is_command(ask)) {
        return start(client, ask);
    }
    assert(client->may_command != NULL);
    snprintf(client->command, sizeof client->command, "%s", body);
    client->held = ask;
    return start(client, YK_JAP_ASK_DEVICE);
}

bool yk_jap_client_ask(struct yk_jap_client *client, enum yk_jap_ask ask, uint16_t channel)
{
    char body[32];

    assert(channel <= YK_JAP_CHANNEL_MAX);
    if (yk_jap_is_cli(ask)) {
        snprintf(body, sizeof body, "%s %u", cli_lines[ask], channel);
    } else {
        snprintf(body, sizeof body, "%u", channel);
    }
    return submit(client, ask, ask == YK_JAP_ASK_PARAMETER ? cli_lines[ask] : body);
}

bool yk_jap_client_send(struct yk_jap_client *client, enum yk_jap_ask ask, const char *body)
{
    assert(!yk_jap_is_cli(ask));
    return submit(client, ask, body);
}

const char *yk_jap_request_name(enum yk_jap_ask ask)
{
    return yk_jap_is_cli(ask) ? cli_lines[ask] : paths[ask];
}

static void free_client(struct yk_jap_client *client)
{
    if (client != NULL) {
        curl_slist_free_all(client->headers);
        curl_slist_free_all(client->json_headers);
        free(client);
    }
}

struct yk_jap_client *
yk_jap_client_open(uv_loop_t *loop, const char *host, uint16_t port, void *owner,
                   void (*answered)(void *owner, const struct yk_jap_answer *answer),
                   struct yk_refusal *why)
{
    struct yk_jap_client *client = calloc(1, sizeof *client);

    if (client == NULL || (client->headers = make_headers("Content-Type: text/plain")) == NULL ||
        (client->json_headers = make_headers("Content-Type: application/json")) == NULL ||
        (client->transport = yk_http_transport_acquire(loop)) == NULL) {
        free_client(client);
        yk_refuse(why, YK_EXIT_INTERNAL, "driver: out of memory");
        return NULL;
    }
    client->owner = owner;
    client->answered = answered;
    client->transfer = (struct yk_http_transfer){.owner = client, .done = finish};
    snprintf(client->address, sizeof client->address, "%s:%u", host, port);
    uv_idle_init(loop, &client->closing);
    client->closing.data = client;
    return client;
}

static void released(void *context)
{
    struct yk_jap_client *client = context;
    void (*closed)(void *owner) = client->closed;
    void *owner = client->owner;

    free_client(client);
    closed(owner);
}

static void release(uv_handle_t *closing)
{
    struct yk_jap_client *client = closing->data;

    yk_http_transport_release(client->transport, client, released);
}

void yk_jap_client_close(struct yk_jap_client *client, void (*closed)(void *owner))
{
    client->closed = closed;
    yk_jap_client_cancel(client);
    uv_close((uv_handle_t *)&client->closing, release);
}
