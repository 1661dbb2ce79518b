#include "control_rig.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "control/alerts/alert_config.h"
#include "control/core/boxes/box_errands.h"
#include "control/core/model/setting_values.h"
#include "control_disk.h"
#include "core/wire/times.h"

#define EPOCH_NS (INT64_C(1800000000) * (int64_t)YK_SECOND)
#define DELAY (2 * YK_MS) /* of a datagram */
#define FLYING_MAX 1024

/* Senders other than nodes. */
enum { FROM_CONTROL = BAR_NODES_MAX, FROM_DESK };

struct bar bar;

static const struct yk_auth open_mode;
static struct {
    struct flying {
        yk_time at;
        uint8_t sender, bytes[YK_FRAME_MAX];
        size_t size;
    } list[FLYING_MAX];
    size_t first, end;
} air;
static json_t *job;
static json_t *hash; /* that control waits for */
static yk_time job_ends;
static struct yk_box_job box_job;
static yk_time box_job_ends = YK_TIME_NEVER;
static json_t *computed;
static yk_time computed_at = YK_TIME_NEVER;
static struct yk_version last_sent[BAR_NODES_MAX];

static void send_bytes(struct yk_slice bytes, size_t sender)
{
    struct flying *flying = &air.list[air.end++ % FLYING_MAX];

    assert(air.end - air.first < FLYING_MAX);
    flying->at = bar.now + DELAY;
    flying->sender = (uint8_t)sender;
    flying->size = bytes.size;
    memcpy(flying->bytes, bytes.data, bytes.size);
}

static struct yk_frame frame_in(struct yk_slice bytes)
{
    static struct yk_decoder decoder;
    struct yk_frame frame;

    if (yk_frame_read_envelope(&decoder, bytes, YK_PATH_AUTO, &frame) != YK_DROP_NONE ||
        !yk_frame_read_body(&decoder, &frame)) {
        abort();
    }
    return frame;
}

/* ---- nodes: disk and driver answer at once */

static struct yk_input report_of(const struct bar_node *node, uint64_t generation)
{
    enum yk_report status = !node->is_attached && node->traits.keeps.size == 0 ? YK_REPORT_IDLE
                            : node->driver != 0                                ? node->driver
                                                                               : YK_REPORT_ACTIVE;

    return (struct yk_input){.kind = YK_INPUT_REPORT,
                             .as.report = {generation, status,
                                           yk_slice_of(node->evidence != NULL ? node->evidence
                                                       : node->driver != 0    ? "no display"
                                                                              : ""),
                                           YK_FAULTS(node->fault)}};
}

static struct yk_input save_settings(struct bar_node *node, struct yk_slice text)
{
    json_t *entries = json_loadb((const char *)text.data, text.size, 0, NULL);

    YK_EACH_SETTING (key, node->is_disk_full ? 0 : YK_SETTINGS_ALL) {
        const json_t *entry = json_object_get(entries, yk_setting_name(key));
        const json_t *value = json_array_get(entry, 1);

        if (json_is_string(value)
                ? yk_setting_parse(&node->settings, key, yk_slice_of(json_string_value(value)))
                : yk_setting_from_value(&node->settings, key, value)) {
            node->settings.stamps[key] = (uint64_t)json_integer_value(json_array_get(entry, 0));
        }
    }
    json_decref(entries);
    return (struct yk_input){.kind = YK_INPUT_SETTINGS_SAVED,
                             .as.settings_saved = {!node->is_disk_full}};
}

static struct yk_input traits_of(const struct bar_node *node)
{
    return (struct yk_input){.kind = YK_INPUT_TRAITS,
                             .as.traits = {&node->traits, node->trait_faults}};
}

static void tune(struct bar_node *node)
{
    struct yk_tuned *tuned = &node->traits.tuned;
    struct yk_node_view view;

    yk_node_view(node->core, &view);
    tuned->stamp = node->settings.stamps[YK_SETTING_TV_CHANNEL];
    tuned->result = bar.now >= view.tune_until                          ? YK_TUNE_LATE
                    : node->is_tuner_slow                               ? YK_TUNE_TUNING
                    : yk_text_is(node->settings.tv_channel.text, "999") ? YK_TUNE_UNKNOWN_CHANNEL
                                                                        : YK_TUNE_DONE;
    tuned->channel = tuned->result == YK_TUNE_DONE ? node->settings.tv_channel : tuned->channel;
    tuned->is_standby = tuned->is_standby && tuned->result != YK_TUNE_DONE;
    node->tunes += tuned->result != YK_TUNE_LATE;
}

static void step_node(struct bar_node *node, struct yk_input input)
{
    static struct yk_effects effects;
    struct yk_input next[YK_EFFECTS_MAX + 2];
    size_t count = 0;

    if (input.kind == YK_INPUT_START) { /* as in the agent, they come before its first save ends */
        next[count++] = traits_of(node);
    }
    input.now = bar.now;
    yk_node_step(node->core, &input, &effects);
    for (const struct yk_effect *effect = effects.list; effect < effects.list + effects.count;
         effect++) {
        if (effect->kind == YK_EFFECT_SEND) {
            send_bytes(effect->as.send.bytes, (size_t)(node - bar.nodes));
        } else if (effect->kind == YK_EFFECT_PERSIST) {
            node->disk = effect->as.persist.state;
            next[count++] = (struct yk_input){.kind = YK_INPUT_PERSISTED,
                                              .as.persisted = {effect->as.persist.request, true}};
            if (bar.on_saved != NULL) {
                bar.on_saved(node);
            }
        } else if (effect->kind == YK_EFFECT_SAVE_SETTINGS) {
            uint64_t stamp = node->settings.stamps[YK_SETTING_TV_CHANNEL];

            next[count++] = save_settings(node, effect->as.save_settings.text);
            if (stamp != node->settings.stamps[YK_SETTING_TV_CHANNEL]) {
                tune(node);
                next[count++] = traits_of(node);
            }
        } else if (effect->kind == YK_EFFECT_ATTACH || effect->kind == YK_EFFECT_DETACH ||
                   effect->kind == YK_EFFECT_POLL) {
            node->is_attached = effect->kind == YK_EFFECT_POLL ? node->is_attached
                                                               : effect->kind == YK_EFFECT_ATTACH;
            next[count++] =
                report_of(node, effect->as.poll.generation); /* the first member of all three */
        }
    }
    for (size_t i = 0; i < count && input.kind != YK_INPUT_STOP; i++) {
        step_node(node, next[i]);
    }
}

static struct bar_node *find_node(const char *id)
{
    for (struct bar_node *node = bar.nodes; node < bar.nodes + BAR_NODES_MAX; node++) {
        if (yk_text_is(node->id, id)) {
            return node;
        }
    }
    return NULL;
}

struct bar_node *bar_node(const char *id)
{
    struct bar_node *node = find_node(id);

    if (node == NULL) {
        abort();
    }
    return node;
}

void bar_power(const char *id, bool on)
{
    struct bar_node *node = bar_node(id);
    char media[32];
    struct yk_node_options options = {.id = yk_id_from(id),
                                      .name = yk_slice_of(node->name),
                                      .role = node->role,
                                      .kind = node->kind,
                                      .auth = &open_mode,
                                      .tracked = 64,
                                      .seed = dice_roll(&bar.dice)};

    snprintf(media, sizeof media, "{\"of\":\"%s\"}", id);
    options.media = yk_slice_of(node->role == YK_ROLE_CONSUMER ? ""
                                : node->media != NULL          ? node->media
                                                               : media);
    free(node->core);
    node->core = on ? yk_node_init(yk_allocate(yk_node_memory(options.tracked)), &options) : NULL;
    if (on) {
        step_node(node, (struct yk_input){.kind = YK_INPUT_START,
                                          .as.start = {.wall_ns = EPOCH_NS + (int64_t)bar.now,
                                                       .state = node->disk,
                                                       .settings = &node->settings}});
    }
}

void bar_stop(const char *id)
{
    step_node(bar_node(id), (struct yk_input){.kind = YK_INPUT_STOP});
    bar_power(id, false);
}

void bar_describe(const char *id)
{
    step_node(bar_node(id), traits_of(bar_node(id)));
}

void bar_add_tuner(const char *id)
{
    bar_node(id)->traits.can |= YK_SOURCE_SETTINGS;
    bar_zap(id, "1");
}

void bar_zap(const char *id, const char *channel)
{
    if (!yk_tv_channel_parse(yk_slice_of(channel), &bar_node(id)->traits.tuned.channel)) {
        abort();
    }
    if (bar_node(id)->core != NULL) {
        bar_describe(id);
    }
}

static void send_from_desk(struct yk_frame *frame)
{
    static unsigned count;
    uint8_t bytes[YK_FRAME_MAX];

    frame->origin = yk_id_from("cli-desk");
    frame->seq = (uint64_t)EPOCH_NS + bar.now + ++count;
    send_bytes((struct yk_slice){bytes, yk_frame_encode(frame, &open_mode, bytes)}, FROM_DESK);
}

void bar_set(const char *id, enum yk_setting key, const char *value)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};
    struct yk_id screen = yk_id_from(id);
    struct yk_settings settings = {0};
    uint8_t detail[YK_FRAME_MAX];

    if (!yk_setting_parse(&settings, key, yk_slice_of(value))) {
        abort();
    }
    settings.stamps[key] = yk_setting_next_stamp(bar_node(id)->settings.stamps[key],
                                                 (EPOCH_NS + (int64_t)bar.now) / (int64_t)YK_MS);
    frame.as.evt.detail = (struct yk_slice){detail, yk_set_event_write(&screen, &settings, detail)};
    send_from_desk(&frame);
}

void bar_pair(const char *screen, const char *source)
{
    bar_pair_as("op-", screen, source);
}

void bar_pair_as(const char *prefix, const char *screen, const char *source)
{
    static unsigned count;
    const struct bar_node *node = bar_node(screen);
    uint64_t saved = node->disk.pairing.version.n, sent = last_sent[node - bar.nodes].n;
    struct yk_frame frame = {.type = YK_TYPE_INTENT};
    char author[YK_ID_MAX + 1];

    snprintf(author, sizeof author, "%s%08x", prefix, ++count);
    frame.as.intent = (struct yk_intent){source != NULL ? YK_OP_PAIR : YK_OP_UNPAIR,
                                         yk_id_from(screen),
                                         yk_id_from(source),
                                         {(saved > sent ? saved : sent) + 1, yk_id_from(author)}};
    send_from_desk(&frame);
}

/* ---- control */

static void send_for_control(struct yk_slice bytes)
{
    struct yk_frame frame = frame_in(bytes);
    const struct yk_intent *intent = &frame.as.intent;
    const struct bar_node *screen =
        frame.type == YK_TYPE_INTENT ? find_node(intent->consumer.text) : NULL;
    struct yk_version *last = screen != NULL ? &last_sent[screen - bar.nodes] : NULL;

    send_bytes(bytes, FROM_CONTROL);
    bar.set_events += frame.type == YK_TYPE_EVT && frame.as.evt.event == YK_EVENT_SET;
    if (last != NULL && yk_version_compare(last, &intent->version) != 0) {
        *last = intent->version;
        json_array_append_new(bar.intents,
                              json_sprintf("%s>%s", intent->consumer.text, intent->producer.text));
        if (bar.on_intent != NULL) {
            bar.on_intent(intent);
        }
    }
    if (bar.on_sent != NULL) {
        bar.on_sent(&frame);
    }
}

static void note_answer(const struct yk_control_effect *effect)
{
    json_t *answer = json_is_object(effect->json) ? json_deep_copy(effect->json) : json_object();

    assert(json_array_get(bar.answers, effect->ticket - 1) == json_null());
    json_object_set_new(answer, "status",
                        json_integer(json_is_object(effect->json) ? effect->status : 200));
    if (effect->kind == YK_CONTROL_ANSWER && effect->account != NULL) {
        json_object_set_new(answer, "event", json_integer((json_int_t)json_array_size(bar.events)));
    }
    json_array_set_new(bar.answers, effect->ticket - 1, answer);
    if (bar.on_answer != NULL) {
        bar.on_answer(effect->ticket, answer);
    }
}

void bar_step(struct yk_control_input input)
{
    input.now = bar.now;
    for (const struct yk_control_effect *effect = yk_control_step(bar.control, &input);
         effect != NULL; effect = effect->next) {
        if (effect->kind == YK_CONTROL_SEND) {
            send_for_control((struct yk_slice){(const uint8_t *)json_string_value(effect->json),
                                               json_string_length(effect->json)});
        } else if (effect->kind == YK_CONTROL_ANSWER || effect->kind == YK_CONTROL_STREAM) {
            note_answer(effect);
        } else if (effect->kind == YK_CONTROL_EVENT) {
            json_array_append_new(
                bar.events, json_pack("[O, o?]", effect->account, json_deep_copy(effect->json)));
        } else if (effect->kind == YK_CONTROL_POST && effect->channel == YK_CHANNEL_MAIL) {
            bar.on_mail(effect->json);
        } else if (effect->kind == YK_CONTROL_POST && effect->channel == YK_CHANNEL_HEARTBEAT) {
            bar.on_beat();
        } else if (effect->kind == YK_CONTROL_NOTE) {
            bar.logged++;
        } else if (effect->kind == YK_CONTROL_POST && bar.on_post != NULL) {
            bar.on_post(effect->json);
        } else if (effect->kind == YK_CONTROL_HASH) {
            assert(hash == NULL);
            hash = json_sprintf("hash of %s", yk_text_of(effect->json, "password"));
        } else if (effect->kind == YK_CONTROL_BOX_JOB &&
                   yk_box_job_is_errand(bar.control, effect->box_job->number)) {
            if (bar.on_box_errand != NULL) {
                bar.on_box_errand(effect->box_job);
            }
        } else if (effect->kind == YK_CONTROL_BOX_JOB && effect->box_job->number != 0) {
            bar.on_box_request(effect->box_job);
        } else if (effect->kind == YK_CONTROL_BOX_JOB) {
            assert(box_job_ends == YK_TIME_NEVER);
            box_job = *effect->box_job;
            box_job_ends = bar.now + bar.box_time;
        } else if (effect->kind == YK_CONTROL_COMPUTE) {
            assert(computed_at == YK_TIME_NEVER);
            computed_at = yk_earlier(bar.now + bar.compute_time, effect->deadline);
            computed = computed_at < effect->deadline ? bar.compute() : nullptr;
        } else if (effect->kind == YK_CONTROL_STORE) {
            assert(job == NULL);
            job = json_deep_copy(effect->json);
            job_ends = bar.now + bar.disk_time;
        }
    }
}

static void end_job(void)
{
    json_t *result = disk_run(bar.disk, job, bar.disk_problem[0] == 0);

    json_decref(job);
    job = NULL;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_STORED,
                                       .cause_size = strcspn(bar.disk_problem, ";"),
                                       .as.stored = {bar.disk_problem, result}});
    json_decref(result);
}

static void end_box_job(void)
{
    static struct yk_box_results results; /* too large for the stack */

    results.problem[0] = 0;
    snprintf(results.fresh_secret.hex, sizeof results.fresh_secret.hex, "5ec2e7%058llx",
             (unsigned long long)bar.now);
    for (size_t i = 0; i < box_job.count; i++) {
        results.peers[i] = (struct yk_box_result){YK_BOX_UNREACHABLE, {.error = "no route"}};
    }
    box_job_ends = YK_TIME_NEVER;
    if (bar.on_box_job != NULL) {
        bar.on_box_job(&box_job, &results);
    }
    bar_step((struct yk_control_input){.kind = YK_CONTROL_BOX_RESULTS, .as.box_results = &results});
}

static void end_hash(void)
{
    json_t *done = hash;

    hash = NULL;
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_HASHED, .as.hash = json_string_value(done)});
    json_decref(done);
}

static void end_computing(void)
{
    json_t *done = computed;

    computed = nullptr;
    computed_at = YK_TIME_NEVER;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_COMPUTED, .as.computed = done});
    json_decref(done);
}

static int64_t control_wall_ns(void)
{
    return EPOCH_NS + (int64_t)bar.now + bar.clock_ahead_ns;
}

void bar_control(bool on)
{
    uint64_t seed = dice_roll(&bar.dice);
    const struct yk_control_options options = {
        .auth = &open_mode,
        .host = "bar",
        .site = bar.site,
        .time_zones = "Europe/Lisbon Asia/Tokyo UTC",
        .tracked = 64,
        .origin_seed = seed,
        .author_secret = {seed},
        .problem_secret = {(uint8_t)seed, (uint8_t)(seed >> 8)},
        .wall = {control_wall_ns(), bar.now},
        .read_destination = yk_alert_destination_read,
        .large_site = bar.large_site,
        .is_on_box = bar.is_on_box,
        .alert_after = bar.alert_after,
        .alert_waits_for_screen = bar.waits_for_screen,
        .has_channel = {[YK_CHANNEL_WEBHOOK] = bar.alert_after != 0 && !bar.lacks_webhook,
                        [YK_CHANNEL_MAIL] = bar.on_mail != NULL}};

    if (bar.control != NULL) {
        yk_control_free(bar.control);
    }
    json_decref(job);
    json_decref(hash);
    json_decref(computed);
    job = hash = computed = NULL;
    box_job_ends = computed_at = YK_TIME_NEVER;
    bar.control = on ? yk_control_new(&options) : NULL;
    if (on && bar.zone != NULL) {
        bar_step((struct yk_control_input){.kind = YK_CONTROL_ZONE, .as.zone = bar.zone});
    }
}

void bar_step_clock(int64_t seconds)
{
    bar.clock_ahead_ns += seconds * (int64_t)YK_SECOND;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_WALL, .as.wall_ns = control_wall_ns()});
}

static struct yk_caller caller_of(const char *account, const char *panel)
{
    const char *value = strchr(account, '=');
    struct yk_caller caller = {.surface = "test"};

    if (value == NULL) {
        return (struct yk_caller){.account = account,
                                  .panel = panel,
                                  .surface = strstr(panel, "@line") != nullptr ? "line" : "test"};
    }
    if (account[0] == 'u') {
        return (struct yk_caller){
            .account = value + 1, .panel = panel, .surface = "test", .is_local_user = true};
    }
    caller.address = "10.0.0.9";
    *(account[0] == 't' ? &caller.token : &caller.session) = value + 1;
    return caller;
}

uint64_t bar_call(const char *format, ...)
{
    char line[2048], panel[32], account[32], method[8], path[512], secret[YK_SECRET_TEXT] = "";
    struct yk_control_input input = {
        .kind = YK_CONTROL_CALL,
        .as.call = {.ticket = json_array_size(bar.answers) + 1, .method = method, .path = path}};
    va_list arguments;
    int used = 0;

    va_start(arguments, format);
    vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    for (char *quote = line; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    if (sscanf(line, "%31s %7s %511s%n", panel, method, path, &used) != 3 ||
        sscanf(panel, "%31[^@]", account) != 1) {
        abort();
    }
    snprintf(secret, sizeof secret, "a%zu", json_array_size(bar.answers) + 1);
    input.as.call.secret = secret;
    input.as.call.watches = bar.watches;
    input.as.call.caller = caller_of(account, panel);
    input.as.call.body = line[used] != 0 ? json_loads(line + used, 0, NULL) : json_object();
    input.as.call.piece = yk_control_body_kind(method, path) != YK_BODY_JSON
                              ? yk_piece_hold(yk_allocate(sizeof(struct yk_piece)))
                              : NULL;
    json_array_append(bar.answers, json_null());
    bar_step(input);
    yk_piece_drop(input.as.call.piece);
    json_decref(input.as.call.body);
    return input.as.call.ticket;
}

/* ---- time */

static void deliver(const struct flying *flying)
{
    struct yk_slice bytes = {flying->bytes, flying->size};
    bool is_node = flying->sender < FROM_CONTROL;
    uint8_t host = is_node ? bar.nodes[flying->sender].host
                           : (uint8_t)(1 + BAR_NODES + flying->sender - FROM_CONTROL);
    struct yk_address from = {.ip = {10, 0, 0, host != 0 ? host : (uint8_t)(1 + flying->sender)},
                              .port = 9753};
    uint16_t network = is_node ? bar.nodes[flying->sender].network : 0;

    for (struct bar_node *node = bar.nodes; node < bar.nodes + BAR_NODES_MAX; node++) {
        from.network = network ^ node->network;
        if (node->core != NULL && !node->is_deaf && !dice_chance(&bar.dice, bar.loss)) {
            step_node(node,
                      (struct yk_input){.kind = YK_INPUT_DATAGRAM, .as.datagram = {bytes, from}});
        }
    }
    if (is_node && bar.nodes[flying->sender].is_unheard) {
        return;
    }
    if (bar.control != NULL && !dice_chance(&bar.dice, bar.loss)) {
        if (bar.on_heard != NULL) {
            struct yk_frame frame = frame_in(bytes);

            bar.on_heard(&frame);
        }
        from.network = network;
        bar_step(
            (struct yk_control_input){.kind = YK_CONTROL_DATAGRAM, .as.datagram = {bytes, from}});
    }
}

/* True when that time has come; otherwise it may be the `next` one. */
static bool has_come(yk_time at, yk_time *next)
{
    *next = at < *next ? at : *next;
    return at <= bar.now;
}

/* Does what is due; when nothing is, the time goes on, to `until` at most. */
static void turn(yk_time until)
{
    if (air.first < air.end && has_come(air.list[air.first % FLYING_MAX].at, &until)) {
        deliver(&air.list[air.first++ % FLYING_MAX]);
    }
    if (hash != NULL) {
        end_hash();
        return;
    }
    if (job != NULL && has_come(job_ends, &until)) {
        end_job();
    }
    if (has_come(computed_at, &until)) {
        end_computing();
        return;
    }
    if (has_come(box_job_ends, &until)) {
        end_box_job();
        return;
    }
    if (bar.control != NULL && has_come(yk_control_deadline(bar.control), &until)) {
        bar_step((struct yk_control_input){.kind = YK_CONTROL_TICK});
    }
    for (struct bar_node *node = bar.nodes; node < bar.nodes + BAR_NODES_MAX; node++) {
        if (node->core != NULL && has_come(yk_node_deadline(node->core), &until)) {
            step_node(node, (struct yk_input){.kind = YK_INPUT_TICK});
        }
    }
    if (bar.on_turn != NULL) {
        bar.on_turn();
    }
    bar.now = until > bar.now ? until : bar.now;
}

void bar_pass(yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until;) {
        turn(until);
    }
}

json_t *bar_wait(uint64_t ticket)
{
    for (yk_time until = bar.now + 120 * YK_SECOND;
         bar.now < until && json_array_get(bar.answers, ticket - 1) == json_null();) {
        turn(until);
    }
    return json_array_get(bar.answers, ticket - 1);
}

void bar_offer_sources(void)
{
    json_t *settings = json_object();

    for (size_t i = 0; i < BAR_NODES; i++) {
        if (bar.nodes[i].role == YK_ROLE_PRODUCER) {
            json_object_set_new(settings, bar.nodes[i].id,
                                json_pack("{s:b, s:b}", "everywhere", true, "for_computer", false));
        }
    }
    json_object_set_new(json_object_get(bar.disk, "records"), "settings", settings);
}

void bar_open(uint64_t seed)
{
    static const char *const names[BAR_NODES][2] = {
        {"tv-1", "TV 1"},   {"tv-2", "TV 2"}, {"tv-10", "TV 10"},
        {"patio", "Patio"}, {"seat", "Seat"}, {"sat", "Satellite"},
        {"news", "News"},   {"pc", "PC"},     {"keys", "Keys"}};

    bar_control(false);
    for (size_t i = 0; i < BAR_NODES_MAX; i++) {
        free(bar.nodes[i].core);
    }
    json_decref(json_pack("[o*, o*, o*, o*]", bar.disk, bar.answers, bar.events, bar.intents));
    memset(last_sent, 0, sizeof last_sent);
    air.first = air.end;
    bar = (struct bar){.now = YK_SECOND,
                       .dice = dice_of(seed, 0),
                       .disk = json_pack("{s:{}, s:[]}", "records", "log"),
                       .disk_problem = "",
                       .disk_time = 10 * YK_MS,
                       .answers = json_array(),
                       .events = json_array(),
                       .intents = json_array()};
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i] = (struct bar_node){
            .id = names[i][0],
            .name = names[i][1],
            .role = i < BAR_SCREENS ? YK_ROLE_CONSUMER : YK_ROLE_PRODUCER,
            .kind = i == BAR_SCREENS - 1 || i == BAR_NODES - 1 ? YK_KIND_USB : YK_KIND_HDMI};
        bar.nodes[i].traits.can = i < BAR_SCREENS - 1 ? YK_SETTINGS_ALL ^ YK_SOURCE_SETTINGS
                                                      : YK_SETTING_BIT(YK_SETTING_NAME);
        bar_power(names[i][0], true);
    }
    bar_offer_sources();
    bar_control(true);
}
