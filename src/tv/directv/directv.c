/* The module yoke-directv.so: tunes and reads a DirecTV receiver through its HTTP interface. */
#include <stdlib.h>
#include <string.h>

#include "base/module.h"
#include "http_client/transport.h"
#include "tv_tuner/tv_tuner.h"

#define BODY_MAX 16384
#define REQUEST_MS 8000
#define RETRY_MS 500
#define CONFLICTS_MAX 3
/* How long a refused request is repeated. A read must end before an order that waits for it expires. */
#define READ_RETRY_TIME (4 * YK_SECOND)
#define TUNE_RETRY_TIME (15 * YK_SECOND) /* for each step */
#define NO_MINOR "65535"
#define FORBIDDEN 403

enum { ACTIVE, STANDBY }; /* the values of "mode" */

/* A read is VERSION, MODE and PROGRAM. In a tune, only VERSION can prevent TUNE, and PROGRAM follows
 * a 403, to tell a bad channel from forbidden access. */
enum step { VERSION, MODE, POWER_ON, TUNE, PROGRAM };

static const char *const paths[] = {
    [VERSION] = "info/getVersion",
    [MODE] = "info/mode?clientAddr=0",
    [POWER_ON] = "remote/processKey?key=poweron&hold=keyPress&clientAddr=0",
    [TUNE] = "tv/tune?clientAddr=0",
    [PROGRAM] = "tv/getTuned?clientAddr=0",
};

struct directv {
    uv_timer_t timer; /* starts the next request */
    struct yk_tv_tuner_env env;
    struct yk_tv_tuner_settings settings;
    char address[YK_ENDPOINT_TEXT_MAX];
    struct yk_http_transport *transport;
    struct yk_http_transfer transfer; /* `easy` is NULL between requests */
    struct yk_tv_channel channel;     /* not set: this is a read */
    struct yk_tv_answer answer;
    enum step step;
    unsigned conflicts; /* in this step */
    bool is_waking;
    yk_time retry_until;
    size_t size;
    char body[BODY_MAX + 1];
};

static void finish(struct directv *self, enum yk_tune_result result, const char *problem)
{
    self->answer.result = result;
    if (result != YK_TUNE_DONE) {
        yk_append(self->answer.text, sizeof self->answer.text, "", "%s %s", self->address, problem);
    }
    self->env.done(self->env.owner, &self->answer);
}

/* ---- requests */

static size_t on_body(char *data, size_t size, size_t count, void *context)
{
    struct directv *self = context;

    size *= count;
    if (size > BODY_MAX - self->size) {
        return 0;
    }
    memcpy(self->body + self->size, data, size);
    self->size += size;
    return size;
}

static void end_transfer(struct directv *self)
{
    if (self->transfer.easy != NULL) {
        yk_http_transport_stop(self->transport, &self->transfer);
        curl_easy_cleanup(self->transfer.easy);
        self->transfer.easy = NULL;
    }
}

static void send_request(uv_timer_t *timer)
{
    struct directv *self = timer->data;
    const char *channel = self->channel.text, *dot = strchr(channel, '.');
    char url[128];

    snprintf(url, sizeof url, "http://%s/%s", self->address, paths[self->step]);
    if (self->step == TUNE) {
        yk_append(url, sizeof url, "&", "major=%.*s&minor=%s", (int)strcspn(channel, "."), channel,
                  dot != NULL ? dot + 1 : NO_MINOR);
    }
    self->size = 0;
    self->transfer.easy = curl_easy_init();
    if (self->transfer.easy != NULL) {
        yk_http_transfer_set_url(&self->transfer, url);
        curl_easy_setopt(self->transfer.easy, CURLOPT_TIMEOUT_MS, (long)REQUEST_MS);
        curl_easy_setopt(self->transfer.easy, CURLOPT_WRITEFUNCTION, on_body);
        curl_easy_setopt(self->transfer.easy, CURLOPT_WRITEDATA, self);
    }
    if (self->transfer.easy == NULL || !yk_http_transport_start(self->transport, &self->transfer)) {
        end_transfer(self);
        finish(self, YK_TUNE_FAILED, "could not be queried: out of memory");
    }
}

static void go_to(struct directv *self, enum step step)
{
    self->step = step;
    self->conflicts = 0;
    uv_timer_start(&self->timer, send_request, 0, 0);
}

/* False if there is no time left. */
static bool retry(struct directv *self)
{
    return uv_hrtime() < self->retry_until &&
           uv_timer_start(&self->timer, send_request, RETRY_MS, 0) == 0;
}

/* ---- responses */

static struct yk_slice text_of(const json_t *object, const char *member)
{
    const json_t *value = json_object_get(object, member);

    return (struct yk_slice){(const uint8_t *)json_string_value(value), json_string_length(value)};
}

static json_int_t number_of(const json_t *object, const char *member)
{
    const json_t *value = json_object_get(object, member);

    return json_is_integer(value) ? json_integer_value(value) : -1;
}

/* A title in another encoding must not hide the channel. */
static json_t *parse_body(struct directv *self)
{
    json_t *body = json_loadb(self->body, self->size, JSON_ALLOW_NUL, NULL);

    for (unsigned char *at = (void *)self->body; (char *)at < self->body + self->size; at++) {
        *at = *at < ' ' ? ' ' : *at > '~' ? '?' : *at;
    }
    self->body[self->size] = '\0';
    return body != NULL ? body : json_loads(self->body, JSON_ALLOW_NUL, NULL);
}

static void report_raw(const struct directv *self, long status, json_t *body)
{
    char *compact, line[YK_REFUSAL_MAX];

    json_object_del(body, "accessCardId"); /* it identifies the subscription */
    compact = json_dumps(body, JSON_COMPACT | JSON_ENSURE_ASCII);
    snprintf(line, sizeof line, "%ld %.800s", status, compact != NULL ? compact : self->body);
    self->env.raw(self->env.owner, paths[self->step], line);
    free(compact);
}

static void on_version(struct directv *self, const json_t *body)
{
    const char *wanted = self->settings.receiver_id;
    struct yk_slice id = text_of(body, "receiverId");

    if (id.size == 0 || id.size >= sizeof self->answer.receiver_id) {
        finish(self, YK_TUNE_WRONG_DEVICE, "is not a DirecTV receiver; check the address");
        return;
    }
    memcpy(self->answer.receiver_id, id.data, id.size);
    if (wanted != NULL && strcmp(wanted, self->answer.receiver_id) != 0) {
        finish(self, YK_TUNE_WRONG_DEVICE,
               "is another receiver; correct the address, or remove the tuner and add it again");
    } else {
        go_to(self, MODE);
    }
}

/* `mode` is the answer to MODE, or -1. "poweron" does not toggle, so it is also sent in doubt. */
static void prepare_tune(struct directv *self, json_int_t mode)
{
    if (self->step == POWER_ON) {
        self->is_waking = true;
        go_to(self, self->answer.seen.is_standby ? MODE : TUNE);
    } else if (self->is_waking && mode == STANDBY && retry(self)) {
        return;
    } else {
        self->answer.seen.is_standby = mode == STANDBY;
        go_to(self, self->is_waking || mode == ACTIVE ? TUNE : POWER_ON);
    }
    self->retry_until = uv_hrtime() + TUNE_RETRY_TIME;
}

/* A recording or an app has no valid channel. */
static void read_program(struct yk_tuned *seen, const json_t *body)
{
    char channel[64];

    snprintf(channel, sizeof channel, "%lld", number_of(body, "major"));
    if (number_of(body, "minor") >= 0 && number_of(body, "minor") != UINT16_MAX) {
        yk_append(channel, sizeof channel, ".", "%lld", number_of(body, "minor"));
    }
    yk_tv_channel_parse(yk_slice_of(channel), &seen->channel);
    yk_tuned_set_texts(seen, text_of(body, "callsign"), text_of(body, "title"));
}

static void on_success(struct directv *self, const json_t *body)
{
    if (self->step == VERSION) {
        on_version(self, body);
    } else if (self->step == MODE && number_of(body, "mode") != STANDBY) {
        go_to(self, PROGRAM);
    } else if (self->step != PROGRAM) {
        self->answer.seen.is_standby = self->step == MODE;
        finish(self, YK_TUNE_DONE, NULL);
    } else {
        read_program(&self->answer.seen, body);
        finish(self, YK_TUNE_DONE, NULL);
    }
}

static void on_refusal(struct directv *self, long status, bool is_conflict)
{
    if (self->is_waking && retry(self)) {
        return;
    }
    if (self->answer.seen.is_standby) {
        finish(self, YK_TUNE_FAILED, "did not become ready in time; switch it on, or restart it");
    } else if (is_conflict) {
        finish(self, YK_TUNE_BUSY, "is busy, or cannot show the channel; check its picture");
    } else if (status == FORBIDDEN && self->step == TUNE) {
        go_to(self, PROGRAM);
    } else if (status == FORBIDDEN) {
        finish(self, YK_TUNE_REFUSED,
               "refuses requests; allow External Access and Current Program in its settings");
    } else {
        finish(self, YK_TUNE_WRONG_DEVICE,
               "does not answer like a DirecTV receiver; check the address");
    }
}

static void on_response(void *owner, CURLcode code)
{
    struct directv *self = owner;
    bool is_tune = yk_tv_channel_is_set(&self->channel);
    long status = 0, sent = 0;
    json_t *body;
    json_int_t result;

    curl_easy_getinfo(self->transfer.easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(self->transfer.easy, CURLINFO_REQUEST_SIZE, &sent);
    end_transfer(self);
    body = parse_body(self);
    if (code == CURLE_OK && (status != 200 || self->step == TUNE || !is_tune)) {
        report_raw(self, status, body);
    }
    result = number_of(json_object_get(body, "status"), "commandResult");

    bool is_conflict = status == 500 || (status > 500 && self->step != VERSION) ||
                       (status != FORBIDDEN && result > 0);

    if (is_conflict && ++self->conflicts < CONFLICTS_MAX && retry(self)) {
        json_decref(body);
        return;
    }
    if (is_tune && (self->step == MODE || self->step == POWER_ON)) {
        prepare_tune(self, number_of(body, "mode"));
    } else if (is_tune && self->step == PROGRAM && status != FORBIDDEN) {
        finish(self, YK_TUNE_UNKNOWN_CHANNEL, "rejects the channel; check the number");
    } else if (code != CURLE_OK) {
        /* A tune whose response was lost may have worked: a read will tell. */
        finish(self, self->step == TUNE && sent > 0 ? YK_TUNE_DONE : YK_TUNE_UNREACHABLE,
               "does not respond; check its power, cable and address");
    } else if (status == 200 && json_is_object(body) && result <= 0) {
        on_success(self, body);
    } else {
        on_refusal(self, status, is_conflict);
    }
    json_decref(body);
}

/* ---- the module */

static void start(void *context, const struct yk_tv_channel *channel)
{
    struct directv *self = context;

    self->channel = channel != NULL ? *channel : (struct yk_tv_channel){0};
    self->answer = (struct yk_tv_answer){0};
    self->is_waking = false;
    self->retry_until = uv_hrtime() + (channel != NULL ? TUNE_RETRY_TIME : READ_RETRY_TIME);
    go_to(self, VERSION);
}

static void *open_directv(const struct yk_tv_tuner_settings *settings,
                          const struct yk_tv_tuner_env *env)
{
    struct directv *self = calloc(1, sizeof *self);

    if (self == NULL || (self->transport = yk_http_transport_acquire(env->loop)) == NULL) {
        free(self);
        return NULL;
    }
    self->env = *env;
    self->settings = *settings;
    self->transfer = (struct yk_http_transfer){.owner = self, .done = on_response};
    yk_endpoint_text(self->address, &settings->at);
    uv_timer_init(env->loop, &self->timer);
    self->timer.data = self;
    return self;
}

static void release(uv_handle_t *timer)
{
    struct directv *self = timer->data;

    yk_http_transport_release(self->transport, self, free);
}

static void close_directv(void *context)
{
    struct directv *self = context;

    end_transfer(self);
    uv_close((uv_handle_t *)&self->timer, release);
}

static const struct yk_tv_tuner_ops ops = {open_directv, start, close_directv};
YK_MODULE(ops);
