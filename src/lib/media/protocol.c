#include "media/protocol.h"

#include <stdio.h>

#include "core/wire/json.h"

#define PLAY_WITH_KEY "decrypt"

static const char *const orders[YK_SCREEN_ORDER_END] = {
    [YK_SCREEN_PLAY] = "play",     [YK_SCREEN_STOP] = "stop",       [YK_SCREEN_TEXT] = "text",
    [YK_SCREEN_OUTPUT] = "output", [YK_SCREEN_MESSAGE] = "message", [YK_SCREEN_NOTICE] = "notice",
    [YK_SCREEN_MODE] = "mode",     [YK_SCREEN_PROBE] = "probe",     [YK_SCREEN_LINK] = "link"};
static const char *const tv_states[YK_TV_STATE_END] = {
    [YK_TV_UNKNOWN] = "unknown", [YK_TV_ABSENT] = "absent", [YK_TV_CONNECTED] = "connected"};
static const char *const viewer_states[YK_VIEWER_STATE_END] = {[YK_VIEWER_ABSENT] = "absent",
                                                               [YK_VIEWER_HIDDEN] = "hidden",
                                                               [YK_VIEWER_STALLED] = "stalled",
                                                               [YK_VIEWER_VISIBLE] = "visible"};

static size_t finish(struct yk_json_writer *writer)
{
    yk_json_close(writer, '}');
    return writer->full ? 0 : writer->size;
}

static void write_number(struct yk_json_writer *writer, const char *name, uint64_t value)
{
    yk_json_key(writer, name);
    yk_json_unsigned(writer, value);
}

static void write_text(struct yk_json_writer *writer, const char *name, const char *value)
{
    yk_json_key(writer, name);
    yk_json_string(writer, yk_slice_of(value));
}

struct yk_screen_output yk_screen_output_of(const struct yk_settings *settings)
{
#define SETTING(KEY) (uint16_t)yk_setting_number(settings, YK_SETTING_##KEY)
#define ROW(name, member, max, is_always_sent, value) .member = (value),
    return (struct yk_screen_output){YK_SCREEN_OUTPUT_MEMBERS(ROW)};
#undef ROW
#undef SETTING
}

static void write_output(struct yk_json_writer *writer, const struct yk_screen_output *output)
{
    const struct yk_screen_output defaults = yk_screen_output_of(&(struct yk_settings){});
    bool has_order = false;

#define ROW(name, member, max, is_always_sent, value)            \
    if (!has_order && strcmp(#name, "order") > 0) {              \
        has_order = true;                                        \
        write_text(writer, "order", orders[YK_SCREEN_OUTPUT]);   \
    }                                                            \
    if ((is_always_sent) || output->member != defaults.member) { \
        write_number(writer, #name, output->member);             \
    }
    YK_SCREEN_OUTPUT_MEMBERS(ROW)
#undef ROW
}

static void write_play(struct yk_json_writer *writer, uint64_t generation,
                       const struct yk_screen_selection *selection)
{
    bool has_tile = yk_tile_is_set(selection->tile);

    if (has_tile) {
        write_number(writer, "bezel_height", selection->bezel.height);
        write_number(writer, "bezel_width", selection->bezel.width);
        write_number(writer, "column", selection->tile.column);
        write_number(writer, "columns", selection->tile.columns);
    }
    write_number(writer, "generation", generation);
    if (selection->has_hold) {
        write_number(writer, "hold_ms", selection->hold_ms);
    }
    if (selection->key.is_set) {
        char key[YK_STREAM_KEY_TEXT_SIZE];

        yk_stream_key_format(key, &selection->key);
        write_text(writer, "key", key);
    }
    if (selection->language[0] != '\0') {
        write_text(writer, "language", selection->language);
    }
    write_text(writer, "order", selection->key.is_set ? PLAY_WITH_KEY : orders[YK_SCREEN_PLAY]);
    if (selection->program != 0) {
        write_number(writer, "program", selection->program);
    }
    if (has_tile) {
        write_number(writer, "row", selection->tile.row);
        write_number(writer, "rows", selection->tile.rows);
    }
}

size_t yk_screen_request_write(const struct yk_screen_request *request, uint8_t *out)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_SCREEN_MESSAGE_MAX);
    yk_json_open(&writer, '{');
    if (request->order == YK_SCREEN_OUTPUT) {
        write_output(&writer, &request->output);
    } else if (request->order == YK_SCREEN_PLAY) {
        write_play(&writer, request->generation, &request->selection);
    } else if (request->order == YK_SCREEN_TEXT || request->order == YK_SCREEN_MESSAGE) {
        write_number(&writer, "large", request->large);
        write_number(&writer, "ms", request->ms);
        write_text(&writer, "order", orders[request->order]);
        write_text(&writer, "text", request->text);
    } else if (request->order == YK_SCREEN_MODE) {
        write_text(&writer, "mode", request->mode);
        write_text(&writer, "order", orders[YK_SCREEN_MODE]);
    } else if (request->order == YK_SCREEN_LINK) {
        write_text(&writer, "hash", request->link.hex);
        write_text(&writer, "node", request->node.text);
        write_text(&writer, "order", orders[YK_SCREEN_LINK]);
    } else {
        write_text(&writer, "order", orders[request->order]);
    }
    return finish(&writer);
}

void yk_screen_request_set_end(struct yk_screen_request *request, yk_time until, yk_time now)
{
    yk_time ms = until > now ? (until - now) / YK_MS : 0;

    request->ms = ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
    if (ms == 0) {
        request->text[0] = '\0';
    }
}

static size_t write_facts(const struct yk_screen_facts *facts, uint8_t *out)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_SCREEN_MESSAGE_MAX);
    yk_json_open(&writer, '{');
#define NUMBER(name) write_number(&writer, #name, facts->name);
#define TEXT(name, size) write_text(&writer, #name, facts->name);
    YK_SCREEN_FACTS(NUMBER, TEXT)
#undef NUMBER
#undef TEXT
    return finish(&writer);
}

size_t yk_screen_facts_write(const struct yk_screen_facts *facts, uint8_t *out)
{
    struct yk_screen_facts fitted = *facts;
    size_t size;

    while ((size = write_facts(&fitted, out)) == 0 && fitted.trouble[0] != '\0') {
        fitted.notice[0] = '\0';
        fitted.trouble[strlen(fitted.trouble) / 2] = '\0';
    }
    return size;
}

size_t yk_screen_tv_write(const struct yk_screen_tv *tv, uint8_t *out)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_SCREEN_MESSAGE_MAX);
    yk_json_open(&writer, '{');
    write_text(&writer, "mode", tv->mode);
    write_number(&writer, "mode_missing", tv->is_mode_missing);
    write_text(&writer, "modes", tv->modes);
    write_text(&writer, "name", tv->name);
    write_text(&writer, "port", tv->port);
    write_text(&writer, "tv", tv_states[tv->state]);
    return finish(&writer);
}

size_t yk_screen_viewer_write(const struct yk_screen_viewer *viewer, uint8_t *out)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_SCREEN_MESSAGE_MAX);
    yk_json_open(&writer, '{');
    write_number(&writer, "slow", viewer->is_slow);
    write_number(&writer, "sound_blocked", viewer->is_sound_blocked);
    write_text(&writer, "unplayable_audio", viewer->unplayable_audio);
    write_text(&writer, "unplayable_video", viewer->unplayable_video);
    write_text(&writer, "viewer", viewer_states[viewer->state]);
    return finish(&writer);
}

/* What is absent, or of another type, is 0 or "". */
static uint64_t read_number(const struct yk_json *json, const char *name)
{
    size_t token = yk_json_member(json, 0, name);
    uint64_t value;

    return token != 0 && yk_json_get_uint(json, token, &value) ? value : 0;
}

static void read_text(const struct yk_json *json, const char *name, char *out, size_t capacity)
{
    size_t token = yk_json_member(json, 0, name);
    uint8_t text[YK_SCREEN_MESSAGE_MAX];
    size_t size = 0;

    if (token != 0 && json->tokens[token].type == YK_JSON_STRING) {
        size = yk_json_unescape(yk_json_raw_string(json, token), text);
    }
    yk_utf8_copy(out, capacity, (struct yk_slice){text, size});
}

static bool is_object(struct yk_json *json, struct yk_slice message)
{
    return message.size <= YK_SCREEN_MESSAGE_MAX && yk_json_index_canonical(json, message) &&
           json->tokens[0].type == YK_JSON_OBJECT;
}

static bool read_output(struct yk_screen_output *output, const struct yk_json *json)
{
    bool is_valid = read_number(json, "rotate") % 90 == 0;

    *output = yk_screen_output_of(&(struct yk_settings){});
#define ROW(name, member, max, ...)                          \
    if (yk_json_member(json, 0, #name) != 0) {               \
        is_valid &= read_number(json, #name) <= (max);       \
        output->member = (uint16_t)read_number(json, #name); \
    }
    YK_SCREEN_OUTPUT_MEMBERS(ROW)
#undef ROW
    return is_valid;
}

/* Saturates, so that a large number does not wrap to a valid one. */
static uint8_t read_byte(const struct yk_json *json, const char *name)
{
    uint64_t value = read_number(json, name);

    return value < UINT8_MAX ? (uint8_t)value : UINT8_MAX;
}

static bool read_tile(struct yk_screen_selection *selection, const struct yk_json *json)
{
    if (yk_json_member(json, 0, "rows") == 0) {
        return true;
    }
    selection->tile = (struct yk_tile){.rows = read_byte(json, "rows"),
                                       .columns = read_byte(json, "columns"),
                                       .row = read_byte(json, "row"),
                                       .column = read_byte(json, "column")};
    selection->bezel = (struct yk_bezel){.width = read_byte(json, "bezel_width"),
                                         .height = read_byte(json, "bezel_height")};
    return yk_tile_is_set(selection->tile) && yk_tile_is_valid(selection->tile) &&
           selection->bezel.width <= YK_BEZEL_MAX && selection->bezel.height <= YK_BEZEL_MAX;
}

static bool read_key(struct yk_stream_key *key, const struct yk_json *json)
{
    char text[2 * YK_STREAM_KEY_TEXT_SIZE]; /* a longer text must not be cut to a valid one */

    read_text(json, "key", text, sizeof text);
    return yk_stream_key_parse(key, text);
}

static bool read_link(struct yk_screen_request *request, const struct yk_json *json)
{
    char node[2 * sizeof request->node.text], hash[2 * sizeof request->link.hex];

    read_text(json, "node", node, sizeof node);
    read_text(json, "hash", hash, sizeof hash);
    return yk_id_parse(&request->node, yk_slice_of(node)) &&
           yk_fingerprint_parse(request->link.hex, hash);
}

bool yk_screen_request_read(struct yk_screen_request *request, struct yk_slice message)
{
    struct yk_json json;
    uint64_t ms, program, hold;
    char word[16];

    memset(request, 0, sizeof *request);
    if (!is_object(&json, message)) {
        return false;
    }
    read_text(&json, "order", word, sizeof word);
    for (enum yk_screen_order order = YK_SCREEN_PLAY; order < YK_SCREEN_ORDER_END; order++) {
        if (strcmp(word, orders[order]) == 0) {
            request->order = order;
        }
    }
    if (strcmp(word, PLAY_WITH_KEY) == 0 && read_key(&request->selection.key, &json)) {
        request->order = YK_SCREEN_PLAY;
    }
    if (request->order == YK_SCREEN_OUTPUT) {
        return read_output(&request->output, &json);
    }
    if (request->order == YK_SCREEN_LINK) {
        return read_link(request, &json);
    }
    request->generation = read_number(&json, "generation");
    program = read_number(&json, "program");
    request->selection.program = (uint16_t)program;
    read_text(&json, "language", request->selection.language, sizeof request->selection.language);
    hold = read_number(&json, "hold_ms");
    request->selection.has_hold = yk_json_member(&json, 0, "hold_ms") != 0;
    request->selection.hold_ms = (uint16_t)(hold < YK_HOLD_MAX_MS ? hold : YK_HOLD_MAX_MS);
    ms = read_number(&json, "ms");
    request->ms = ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
    request->large = read_number(&json, "large") != 0;
    read_text(&json, "text", request->text, sizeof request->text);
    read_text(&json, "mode", request->mode, sizeof request->mode);
    return request->order != 0 && program <= UINT16_MAX && read_tile(&request->selection, &json);
}

static void read_fact(const struct yk_json *json, const char *name, char *out, size_t capacity)
{
    char text[YK_SCREEN_MESSAGE_MAX]; /* of a player that somebody may have taken over */

    read_text(json, name, text, sizeof text);
    yk_screen_fact_set(out, capacity, text);
}

bool yk_screen_facts_read(struct yk_screen_facts *facts, struct yk_slice message)
{
    struct yk_json json;

    memset(facts, 0, sizeof *facts);
    if (!is_object(&json, message)) {
        return false;
    }
#define NUMBER(name) facts->name = read_number(&json, #name);
#define TEXT(name, size) read_fact(&json, #name, facts->name, sizeof facts->name);
    YK_SCREEN_FACTS(NUMBER, TEXT)
#undef NUMBER
#undef TEXT
    return true;
}

bool yk_screen_tv_read(struct yk_screen_tv *tv, struct yk_slice message)
{
    struct yk_json json;
    char word[16];

    if (!is_object(&json, message) || yk_json_member(&json, 0, "tv") == 0) {
        return false;
    }
    memset(tv, 0, sizeof *tv);
    read_text(&json, "tv", word, sizeof word);
    for (enum yk_tv_state state = YK_TV_ABSENT; state < YK_TV_STATE_END; state++) {
        if (strcmp(word, tv_states[state]) == 0) {
            tv->state = state;
        }
    }
    read_fact(&json, "mode", tv->mode, sizeof tv->mode);
    read_fact(&json, "modes", tv->modes, sizeof tv->modes);
    read_fact(&json, "name", tv->name, sizeof tv->name);
    read_fact(&json, "port", tv->port, sizeof tv->port);
    tv->is_mode_missing = read_number(&json, "mode_missing") != 0;
    return true;
}

bool yk_screen_viewer_read(struct yk_screen_viewer *viewer, struct yk_slice message)
{
    struct yk_json json;
    char word[16];

    if (!is_object(&json, message) || yk_json_member(&json, 0, "viewer") == 0) {
        return false;
    }
    memset(viewer, 0, sizeof *viewer);
    read_text(&json, "viewer", word, sizeof word);
    for (enum yk_viewer_state state = YK_VIEWER_HIDDEN; state < YK_VIEWER_STATE_END; state++) {
        if (strcmp(word, viewer_states[state]) == 0) {
            viewer->state = state;
        }
    }
    read_fact(&json, "unplayable_audio", viewer->unplayable_audio, YK_VIEWER_CODEC_SIZE);
    read_fact(&json, "unplayable_video", viewer->unplayable_video, YK_VIEWER_CODEC_SIZE);
    viewer->is_sound_blocked = read_number(&json, "sound_blocked") != 0;
    viewer->is_slow = read_number(&json, "slow") != 0;
    return true;
}

void yk_screen_fact_set(char *out, size_t capacity, const char *text)
{
    size_t size = 0;

    for (; text[size] != '\0' && text[size] != '\n' && size + 1 < capacity; size++) {
        out[size] = text[size] >= ' ' && text[size] <= '~' ? text[size] : '?';
    }
    out[size] = '\0';
}

void yk_screen_cause_set(struct yk_screen_facts *facts, enum yk_fault fault, const char *detail)
{
    yk_screen_fact_set(facts->cause, sizeof facts->cause, yk_fault_info(fault)->code);
    yk_screen_fact_set(facts->cause_detail, sizeof facts->cause_detail, detail);
}
