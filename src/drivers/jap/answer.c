#include "drivers/jap/answer.h"

#include <ctype.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/charset.h"
#include "base/document.h"
#include "base/members.h"
#include "core/wire/json.h"
#include "drivers/jap/media.h"
#include "drivers/jap/uptime.h"

#define MODE_REMEDY "is it in Flexible mode? Set driver.mode to \"flexible\""
#define CLI_REMEDY "Flexible mode needs this command; use Unified mode"

void yk_jap_answer_fail(struct yk_jap_answer *answer, enum yk_jap_ask ask, enum yk_jap_fate fate,
                        const char *format, ...)
{
    va_list arguments;

    memset(answer, 0, sizeof *answer);
    answer->ask = ask;
    answer->fate = fate;
    va_start(arguments, format);
    vsnprintf(answer->reason, sizeof answer->reason, format, arguments);
    va_end(arguments);
}

/* Finds the device's description of a failure. Usually that is "details" in
 * {"error":[{"details":"Invalid URI","uri":"/..."}]}; otherwise the whole object or text is
 * used. */
static const json_t *error_words(const json_t *error)
{
    const json_t *first = json_is_array(error) ? json_array_get(error, 0) : error;
    const json_t *details = json_object_get(first, "details");

    return details != NULL ? details : first != NULL ? first : error;
}

/* Returns what a person can do about a failure. How a device in Flexible mode refuses a switch is
 * not documented, so any refusal names that mode. */
static const char *remedy(enum yk_jap_ask ask, long status)
{
    if (yk_jap_is_cli(ask)) {
        return CLI_REMEDY;
    }
    if (ask == YK_JAP_ASK_SET || (ask == YK_JAP_ASK_CHANNEL && (status == 400 || status == 404))) {
        return MODE_REMEDY;
    }
    return status == 404 || (status >= 300 && status < 400) ? "is this the device's API?"
                                                            : "check its web interface";
}

static void refuse(struct yk_jap_answer *answer, long status, const json_t *error)
{
    enum yk_jap_ask ask = answer->ask;
    char words[YK_SHOWN_MAX] = "";

    if (error != NULL) {
        yk_shown(words, error_words(error));
    }
    if (status == 401 || status == 403) {
        yk_jap_answer_fail(answer, ask, YK_JAP_REFUSED,
                           "requires a login (status %ld), which yoke does not support; %s", status,
                           remedy(ask, status));
    } else if (status >= 300 && status < 400) {
        yk_jap_answer_fail(answer, ask, YK_JAP_REFUSED,
                           "returned a redirect (status %ld), which is not followed; %s", status,
                           remedy(ask, status));
    } else if (words[0] != 0) {
        yk_jap_answer_fail(answer, ask, YK_JAP_REFUSED, "rejected the request: %s (status %ld); %s",
                           words, status, remedy(ask, status));
    } else {
        yk_jap_answer_fail(answer, ask, YK_JAP_REFUSED, "rejected the request with status %ld; %s",
                           status, remedy(ask, status));
    }
    /* "requires" lists the models that have the command. */
    answer->is_unsupported =
        status == 404 || json_array_size(json_object_get(json_array_get(error, 0), "requires")) > 0;
}

static bool is_digits(const char *text, size_t most)
{
    size_t size = strspn(text, "0123456789");

    return size > 0 && size <= most && text[size] == 0;
}

static void read_channel(struct yk_jap_answer *answer, const json_t *data)
{
    const char *text = json_string_value(data); /* some devices send "7" or "0007" */
    json_int_t value = -1;

    if (json_is_integer(data)) {
        value = json_integer_value(data);
    } else if (text != NULL && json_string_length(data) == strlen(text) && is_digits(text, 4)) {
        value = 0;
        for (; *text != 0; text++) {
            value = value * 10 + (*text - '0');
        }
    }
    if (value < 0 || value > YK_JAP_CHANNEL_MAX) {
        yk_jap_answer_fail(answer, YK_JAP_ASK_CHANNEL, YK_JAP_INVALID,
                           "reported an invalid channel, %.60s (expected 0 to %d)", YK_SHOWN(data),
                           YK_JAP_CHANNEL_MAX);
        return;
    }
    answer->channel = (uint16_t)value;
}

static const char *member_text(const json_t *object, const char *name,
                               char published[YK_JAP_WORD_MAX])
{
    const json_t *member = json_object_get(object, name);

    if (json_is_string(member)) {
        yk_shown(published, member);
        return json_string_value(member);
    }
    return "";
}

static bool starts(const char *text, const char *with)
{
    return strncasecmp(text, with, strlen(with)) == 0;
}

/* True when `word` is in the text without a letter next to it, like RX in "MC-RX1". */
static bool has_word(const char *text, const char *word)
{
    for (const char *at = text; (at = strcasestr(at, word)) != NULL; at++) {
        if ((at == text || !isalpha((unsigned char)at[-1])) &&
            !isalpha((unsigned char)at[strlen(word)])) {
            return true;
        }
    }
    return false;
}

/* For "mode" only "Transmitter" has been observed, and it may be absent. Most models have RX or TX
 * in their name. */
static enum yk_jap_kind kind_of(const char *mode, const char *model)
{
    bool is_tx = has_word(model, "TX"), is_rx = has_word(model, "RX");

    if (starts(mode, "Transmit") || starts(mode, "Encod")) {
        return YK_JAP_ENCODER;
    }
    if (starts(mode, "Receiv") || starts(mode, "Decod")) {
        return YK_JAP_DECODER;
    }
    if (is_tx == is_rx) {
        return YK_JAP_KIND_UNKNOWN;
    }
    return is_tx ? YK_JAP_ENCODER : YK_JAP_DECODER;
}

/* The status is free text without a published list, so any other text counts as healthy. */
static enum yk_fault input_of(const char *status)
{
    if (starts(status, "No Video") || starts(status, "No Signal") ||
        starts(status, "Searching for Transmitter")) {
        return YK_FAULT_NO_SIGNAL;
    }
    return starts(status, "Services Stopped") ? YK_FAULT_ENCODER_SILENT : YK_FAULT_NONE;
}

static void read_device(struct yk_jap_answer *answer, const json_t *data)
{
    struct yk_jap_device *device = &answer->device;
    const char *mode = member_text(data, "mode", device->mode);
    const char *model = member_text(data, "model", device->model);
    const char *status = member_text(data, "status", device->status);
    const char *mac = member_text(json_object_get(data, "network"), "mac", device->mac);

    if (!json_is_object(data)) {
        yk_jap_answer_fail(answer, YK_JAP_ASK_DEVICE, YK_JAP_INVALID,
                           "returned invalid device details: \"data\" is not an object; is this "
                           "the device's API?");
        return;
    }
    device->kind = kind_of(mode, model);
    device->input = input_of(status);
    device->is_starting = starts(status, "Starting Services");
    device->parsed_mac = yk_mac_parse(yk_slice_of(mac));
    member_text(json_object_get(data, "firmware"), "version", device->firmware);
    device->uptime_s = yk_jap_uptime_read(json_object_get(data, "uptime"));
}

static void read_name(struct yk_jap_answer *answer, const json_t *data)
{
    const char *name = json_string_value(json_object_get(data, "name"));

    yk_utf8_copy(answer->name, sizeof answer->name, yk_slice_of(name));
}

/* A device returns null for hardware that it lacks. */
static void refuse_null(struct yk_jap_answer *answer)
{
    yk_jap_answer_fail(answer, answer->ask, YK_JAP_REFUSED, "does not support the request");
    answer->is_unsupported = true;
}

/* Settings are often strings. Negative: not a number. */
static json_int_t small_number(const json_t *value)
{
    const char *text = json_string_value(value);

    if (json_is_integer(value)) {
        return json_integer_value(value);
    }
    return text != NULL && is_digits(text, 3) ? strtol(text, NULL, 10) : -1;
}

static void read_layout(struct yk_jap_answer *answer, const json_t *data)
{
    static const char *const names[] = {"totalRows", "totalColumns", "rowPosition",
                                        "columnPosition"};
    uint8_t values[4] = {0};

    if (json_is_null(data)) {
        refuse_null(answer);
        return;
    }
    for (size_t i = 0; i < sizeof values && !json_is_false(data); i++) { /* false: switched off */
        json_int_t value = small_number(json_object_get(data, names[i]));

        if (value < 0 || value > UINT8_MAX) {
            yk_jap_answer_fail(answer, answer->ask, YK_JAP_INVALID,
                               "reported an invalid wall layout, %s", YK_SHOWN(data));
            return;
        }
        values[i] = (uint8_t)value;
    }
    if (values[0] > 1 || values[1] > 1) {
        answer->tile = (struct yk_tile){values[0], values[1], values[2], values[3]};
    }
}

static void read_rotation(struct yk_jap_answer *answer, const json_t *data)
{
    const json_t *degrees = json_object_get(data, "clockwise");
    bool is_off = json_is_false(data) || json_is_false(degrees);
    json_int_t value = is_off ? 0 : small_number(degrees);

    if (json_is_null(data) || json_is_null(degrees)) {
        refuse_null(answer);
        return;
    }
    if (value < 0 || value > 270 || value % 90 != 0) {
        yk_jap_answer_fail(answer, answer->ask, YK_JAP_INVALID, "reported an invalid rotation, %s",
                           YK_SHOWN(data));
        return;
    }
    answer->rotation = (uint16_t)value;
}

/* false, or the parameters with which it runs. */
static void read_pulling(struct yk_jap_answer *answer, const json_t *data)
{
    if (json_is_null(data)) {
        refuse_null(answer);
    } else if (json_is_boolean(data) || json_is_object(data)) {
        answer->is_pulling = !json_is_false(data);
    } else {
        yk_jap_answer_fail(answer, answer->ask, YK_JAP_INVALID,
                           "reported an invalid image pull setting, %s", YK_SHOWN(data));
    }
}

static void read_level(struct yk_jap_answer *answer, const json_t *data)
{
    json_int_t level = small_number(data);

    if (level < 0 || level > YK_JAP_LEVEL_MAX) {
        refuse_null(answer);
    } else {
        answer->level = (uint8_t)level;
    }
}

/* A command's output comes with status 200 even if it has failed, and a prompt may follow it. */
static void read_output(struct yk_jap_answer *answer, const char *text)
{
    static const char *const failures[] = {
        "not found", "no such", "usage",  "invalid",     "unknown",       "illegal", "error",
        "fail",      "denied",  "cannot", "unsupported", "not supported", "false"};
    const char *digits = text + strspn(text, " \t\r\n\"");
    size_t size = strspn(digits, "0123456789");
    bool has_failed = answer->ask == YK_JAP_ASK_PARAMETER &&
                      (size == 0 || size > 4 || strchr(" \t\r\n\"/", digits[size]) == NULL);

    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
        has_failed = has_failed || strcasestr(text, failures[i]) != NULL;
    }
    if (has_failed) {
        json_t *output = json_string(text);

        refuse(answer, 200, output);
        json_decref(output);
    } else if (answer->ask == YK_JAP_ASK_PARAMETER) {
        answer->channel = (uint16_t)strtol(digits, NULL, 10);
    }
}

static void read_confirmation(struct yk_jap_answer *answer, const json_t *data)
{
    if (json_is_null(data) && answer->ask != YK_JAP_ASK_SET) {
        refuse_null(answer);
    } else if (!json_is_string(data) || strcmp(json_string_value(data), "OK") != 0) {
        yk_jap_answer_fail(answer, answer->ask, YK_JAP_INVALID, "returned %s instead of \"OK\"%s",
                           YK_SHOWN(data), answer->ask == YK_JAP_ASK_SET ? "; " MODE_REMEDY : "");
    }
}

static void read_data(struct yk_jap_answer *answer, const json_t *data)
{
    switch (answer->ask) {
    case YK_JAP_ASK_DEVICE:
        read_device(answer, data);
        break;
    case YK_JAP_ASK_CHANNEL:
        read_channel(answer, data);
        break;
    case YK_JAP_ASK_SYSTEM:
        if (json_is_string(data)) {
            yk_shown(answer->system, data);
        }
        break;
    case YK_JAP_ASK_NAME:
        read_name(answer, data);
        break;
    case YK_JAP_ASK_ROTATION:
        read_rotation(answer, data);
        break;
    case YK_JAP_ASK_LAYOUT:
        read_layout(answer, data);
        break;
    case YK_JAP_ASK_PULLING:
        read_pulling(answer, data);
        break;
    case YK_JAP_ASK_LEVEL:
        read_level(answer, data);
        break;
    case YK_JAP_ASK_VIDEO:
    case YK_JAP_ASK_AUDIO:
    case YK_JAP_ASK_PARAMETER:
        read_output(answer, json_is_string(data) ? json_string_value(data) : YK_SHOWN(data));
        break;
    case YK_JAP_ASK_SET:
    case YK_JAP_ASK_VOLUME:
    case YK_JAP_ASK_PULL:
    case YK_JAP_ASK_POWER:
    case YK_JAP_ASK_CEC:
    case YK_JAP_ASK_ROTATE:
    case YK_JAP_ASK_TILE:
    case YK_JAP_ASK_BEZEL:
    case YK_JAP_ASK_OSD:
    case YK_JAP_ASK_END:
        read_confirmation(answer, data);
        break;
    }
}

static void read_document(struct yk_jap_answer *answer, long status, const json_t *document)
{
    const json_t *data = json_object_get(document, "data");
    const json_t *error = json_object_get(document, "error");

    if (json_is_null(error)) {
        error = NULL;
    }
    if (status != 200 || error != NULL) {
        refuse(answer, status, error);
    } else if (data == NULL) {
        yk_jap_answer_fail(answer, answer->ask, YK_JAP_INVALID,
                           "returned JSON without \"data\"; is this the device's API?");
    } else {
        read_data(answer, data);
    }
}

/* A device returns names in whatever encoding they were entered in. NULL without memory. */
static char *decode(struct yk_slice body, size_t *size)
{
    char *text = malloc(YK_CHARSET_MAX(body.size) + 1);

    if (text != NULL) {
        *size = yk_charset_to_utf8(text, (const char *)body.data, body.size);
        text[*size] = '\0';
    }
    return text;
}

static void keep_raw(struct yk_jap_answer *answer, long status, struct yk_slice body)
{
    size_t used = (size_t)snprintf(answer->raw, sizeof answer->raw, "%ld ", status);

    for (size_t i = 0; i < body.size && used + 1 < sizeof answer->raw; i++) {
        answer->raw[used++] = body.data[i] < ' '   ? ' '
                              : body.data[i] > '~' ? '?'
                                                   : (char)body.data[i];
    }
}

/* A login, a redirect, a busy device or an internal error says nothing about the mode. */
static bool is_final(long status)
{
    return status == 200 || status == 501 ||
           (status / 100 == 4 && status != 401 && status != 403 && status != 408 && status != 429);
}

void yk_jap_answer_read(struct yk_jap_answer *answer, enum yk_jap_ask ask, long status,
                        struct yk_slice body)
{
    size_t size = 0;
    char *text = decode(body, &size);
    json_error_t error;
    json_t *document = text != NULL ? yk_document_parse(text, size, &error) : NULL;

    memset(answer, 0, sizeof *answer);
    answer->ask = ask;
    answer->fate = YK_JAP_ANSWERED;
    if (yk_jap_is_cli(ask) && status / 100 == 2 && text != NULL && !json_is_object(document)) {
        read_output(answer, text);
    } else if (document != NULL || status != 200) {
        read_document(answer, status, document);
    } else if (body.size == 0) {
        yk_jap_answer_fail(answer, ask, YK_JAP_INVALID,
                           "returned an empty response; is this the device's API?");
    } else {
        yk_jap_answer_fail(answer, ask, YK_JAP_INVALID,
                           "returned a response that is not JSON; is this the device's API?");
    }
    /* A garbled answer to a command may come from a device that has obeyed. */
    answer->is_declined = answer->fate != YK_JAP_ANSWERED && is_final(status) &&
                          (ask != YK_JAP_ASK_SET || status != 200 || document != NULL);
    keep_raw(answer, status, body);
    json_decref(document);
    free(text);
}
