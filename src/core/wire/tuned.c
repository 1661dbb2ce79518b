#include "core/wire/tuned.h"

#include <string.h>

#include "core/wire/json_string.h"
#include "core/wire/message.h"

#define ROW(NAME, name, text) {name, text},

static const struct {
    const char *name, *text;
} results[] = {YK_TUNE_RESULTS(ROW)};

const char *yk_tune_result_name(enum yk_tune_result result)
{
    return results[result].name;
}

enum yk_tune_result yk_tune_result_find(struct yk_slice name)
{
    enum yk_tune_result result = YK_TUNE_TUNING;

    while (result < YK_TUNE_FAILED && !yk_slice_equal(name, yk_slice_of(results[result].name))) {
        result++;
    }
    return result;
}

const char *yk_tune_result_text(enum yk_tune_result result)
{
    return results[result].text;
}

enum yk_tune_result yk_tuned_result(const struct yk_tuned *tuned, uint64_t stamp)
{
    return tuned->stamp < stamp    ? YK_TUNE_TUNING
           : tuned->stamp == stamp ? tuned->result
                                   : YK_TUNE_NONE;
}

static void set_text(char *out, size_t most, struct yk_slice text)
{
    size_t used = 0, points;

    memset(out, 0, most + 1);
    for (size_t at = 0; at < text.size;) {
        const uint8_t *start = text.data + at;
        size_t size = *start < 0x80 ? 1 : yk_utf8_size(start, text.data + text.size);

        if (used + size > most) {
            return;
        }
        if (yk_text_is_one_line((struct yk_slice){start, size}, &points)) {
            memcpy(out + used, start, size);
            used += size;
        }
        at += size > 0 ? size : 1;
    }
}

void yk_tuned_set_texts(struct yk_tuned *tuned, struct yk_slice name, struct yk_slice title)
{
    set_text(tuned->name, YK_TUNED_NAME_MAX, name);
    set_text(tuned->title, YK_TUNED_TITLE_MAX, title);
}

bool yk_tuned_equal(const struct yk_tuned *a, const struct yk_tuned *b)
{
    return a->stamp == b->stamp && a->result == b->result && a->is_assumed == b->is_assumed &&
           a->is_standby == b->is_standby && yk_tv_channel_equal(&a->channel, &b->channel) &&
           yk_slice_equal(yk_slice_of(a->name), yk_slice_of(b->name)) &&
           yk_slice_equal(yk_slice_of(a->title), yk_slice_of(b->title));
}

static void write_flag(struct yk_json_writer *writer, const char *key, bool is_set)
{
    if (is_set) {
        yk_json_key(writer, key);
        yk_json_raw(writer, yk_slice_of("true"));
    }
}

void yk_tuned_write(struct yk_json_writer *writer, const struct yk_tuned *tuned)
{
    if (yk_tuned_equal(tuned, &(struct yk_tuned){0})) {
        return;
    }
    yk_json_key(writer, "tuned");
    yk_json_open(writer, '{');
    write_flag(writer, "assumed", tuned->is_assumed);
    yk_json_optional_text(writer, "channel", tuned->channel.text);
    yk_json_optional_text(writer, "name", tuned->name);
    if (tuned->stamp != 0) {
        yk_json_optional_text(writer, "result", yk_tune_result_name(tuned->result));
        yk_json_key(writer, "stamp");
        yk_json_unsigned(writer, tuned->stamp);
    }
    write_flag(writer, "standby", tuned->is_standby);
    yk_json_optional_text(writer, "title", tuned->title);
    yk_json_close(writer, '}');
}

static bool read_flag(const struct yk_json *json, size_t object, const char *key)
{
    return json->tokens[yk_json_member(json, object, key)].type == YK_JSON_TRUE;
}

void yk_tuned_read(const struct yk_json *json, size_t object, struct yk_tuned *tuned)
{
    uint8_t first[YK_FRAME_MAX], second[YK_FRAME_MAX];
    uint64_t stamp;

    if (json->tokens[object].type != YK_JSON_OBJECT) {
        return;
    }
    tuned->is_assumed = read_flag(json, object, "assumed");
    tuned->is_standby = read_flag(json, object, "standby");
    yk_tv_channel_parse(yk_json_member_text(json, object, "channel", first, sizeof first),
                        &tuned->channel);
    yk_tuned_set_texts(tuned, yk_json_member_text(json, object, "name", first, sizeof first),
                       yk_json_member_text(json, object, "title", second, sizeof second));
    if (yk_json_get_uint(json, yk_json_member(json, object, "stamp"), &stamp) && stamp != 0) {
        tuned->stamp = stamp;
        tuned->result =
            yk_tune_result_find(yk_json_member_text(json, object, "result", first, sizeof first));
    }
}
