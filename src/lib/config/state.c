/* Encodes, decodes, loads and creates the state file. */
#include <errno.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/atomic.h"
#include "base/clock.h"
#include "base/document.h"
#include "base/members.h"
#include "config/store.h"
#include "core/wire/frame.h"

#define UNSAFE_BITS 022 /* whoever may write a state can pair */
#define WRONG_PATH "correct state_file, which must name a regular file that only this node uses"

size_t yk_statefile_encode(const struct yk_durable *state, char out[YK_STATE_MAX])
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, (uint8_t *)out, YK_STATE_MAX);
    yk_json_open(&writer, '{');
    yk_json_key(&writer, "pairing");
    yk_pairing_write(&writer, &state->pairing);
    yk_json_key(&writer, "seq");
    yk_json_unsigned(&writer, state->seq);
    yk_json_close(&writer, '}');
    return writer.size;
}

__attribute__((format(printf, 2, 3))) static bool bad(char cause[YK_CAUSE_MAX], const char *format,
                                                      ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(cause, YK_CAUSE_MAX, format, arguments);
    va_end(arguments);
    return false;
}

/* Writes "PATH is VALUE, not ..." to `cause`; always returns false. */
static bool bad_value(char cause[YK_CAUSE_MAX], const char *json_path, const json_t *value,
                      const char *wanted)
{
    return bad(cause, "%s is %s, not %s", json_path, YK_SHOWN(value), wanted);
}

/* Reads an integer from 0 to 2^63-1; booleans and reals are refused. */
static bool read_count(const json_t *value, const char *json_path, uint64_t *count,
                       char cause[YK_CAUSE_MAX])
{
    if (!json_is_integer(value) || json_integer_value(value) < 0) {
        return bad_value(cause, json_path, value, "an integer from 0 to 2^63-1");
    }
    *count = (uint64_t)json_integer_value(value);
    return true;
}

static bool read_id(const json_t *value, const char *json_path, struct yk_id *id,
                    char cause[YK_CAUSE_MAX])
{
    struct yk_slice text = {(const uint8_t *)json_string_value(value), json_string_length(value)};

    if (!json_is_string(value) || !yk_id_parse(id, text)) {
        return bad_value(cause, json_path, value, "a node ID");
    }
    return true;
}

static bool read_version(const json_t *value, struct yk_version *version, char cause[YK_CAUSE_MAX])
{
    const json_t *author = json_array_get(value, 1);

    memset(version, 0, sizeof *version);
    if (!json_is_array(value) || json_array_size(value) != 2) {
        return bad_value(cause, "pairing.version", value, "an array of a counter and an author");
    }
    if (!read_count(json_array_get(value, 0), "pairing.version[0]", &version->n, cause)) {
        return false;
    }
    if (version->n > 0) {
        return read_id(author, "pairing.version[1]", &version->author, cause);
    }
    if (!json_is_string(author) || json_string_length(author) != 0) {
        return bad_value(cause, "pairing.version[1]", author, "\"\", as required for version 0");
    }
    return true;
}

static bool read_pairing(const json_t *value, struct yk_pairing *pairing, char cause[YK_CAUSE_MAX])
{
    const json_t *producer = json_object_get(value, "producer");
    const json_t *version = json_object_get(value, "version");

    if (producer == NULL || version == NULL || json_object_size(value) != 2) {
        return bad_value(cause, "pairing", value, "an object with only producer and version");
    }
    if (!read_version(version, &pairing->version, cause)) {
        return false;
    }
    memset(&pairing->producer, 0, sizeof pairing->producer);
    if (json_is_null(producer)) {
        return true;
    }
    if (!read_id(producer, "pairing.producer", &pairing->producer, cause)) {
        return false;
    }
    if (pairing->version.n == 0) {
        return bad_value(cause, "pairing.producer", producer, "null, as required for version 0");
    }
    return true;
}

static bool read_state(const json_t *root, struct yk_durable *state, char cause[YK_CAUSE_MAX])
{
    const json_t *seq = json_object_get(root, "seq");
    const json_t *pairing = json_object_get(root, "pairing");

    if (seq == NULL || pairing == NULL || json_object_size(root) != 2) {
        return bad_value(cause, "it", root, "an object with only pairing and seq");
    }
    return read_count(seq, "seq", &state->seq, cause) &&
           read_pairing(pairing, &state->pairing, cause);
}

bool yk_statefile_decode(struct yk_slice text, struct yk_durable *state, char cause[YK_CAUSE_MAX])
{
    json_error_t error;
    json_t *root;
    bool ok;

    if (text.size == 0) {
        return bad(cause, "it is empty");
    }
    root = yk_document_parse((const char *)text.data, text.size, &error);
    if (root == NULL) {
        return bad(cause, "line %d, column %d: %s", error.line, error.column, error.text);
    }
    ok = read_state(root, state, cause);
    json_decref(root);
    return ok;
}

/* Appends the remedy for a lost or broken state to `why`; always returns false. */
static bool add_recovery(struct yk_refusal *why, const char *config_file, bool exists)
{
    yk_append(why->text, sizeof why->text, "; ",
              "%s run \"yoke agent --config %s --commission\" to start as a new node",
              exists ? "if this is not the node's state, correct state_file; otherwise restore a "
                       "backup, or move it away and"
                     : "restore a backup, or",
              config_file);
    return false;
}

bool yk_statefile_load(const char *path, const char *config_file, struct yk_durable *state,
                       struct yk_refusal *why)
{
    uint8_t text[YK_STATE_MAX];
    struct stat facts = {0};
    char cause[YK_CAUSE_MAX];
    size_t size;

    if (!yk_file_read(path, false, text, sizeof text, &size, &facts, cause)) {
        int error = errno;
        const char *remedy = yk_file_remedy(error, S_ISREG(facts.st_mode) ? NULL : WRONG_PATH);

        if (error == ENOENT) {
            yk_refuse(why, YK_EXIT_CONFIG, "state_file %s: does not exist", path);
            return add_recovery(why, config_file, false);
        }
        yk_refuse(why, yk_file_exit(error, YK_EXIT_CONFIG), "state_file %s: %s", path, cause);
        if (remedy == NULL) {
            return add_recovery(why, config_file, true);
        }
        yk_append(why->text, sizeof why->text, "; ", "%s", remedy);
        return false;
    }
    if (!yk_file_is_safe(path, &facts, UNSAFE_BITS, cause)) {
        return yk_refuse(why, YK_EXIT_UNSAFE, "state_file %s: %s", path, cause);
    }
    if (!yk_statefile_decode((struct yk_slice){text, size}, state, cause)) {
        yk_refuse(why, YK_EXIT_CONFIG, "state_file %s: corrupt: %s", path, cause);
        return add_recovery(why, config_file, true);
    }
    return true;
}

yk_time yk_statefile_age(const char *path)
{
    struct stat facts;
    int64_t age = 0;

    if (stat(path, &facts) == 0) {
        age = yk_wall_now() - (int64_t)facts.st_mtim.tv_sec * (int64_t)YK_SECOND;
    }
    return age > 0 ? (yk_time)age : 0;
}

bool yk_statefile_commission(const char *path, struct yk_refusal *why)
{
    static const struct yk_durable fresh;
    char text[YK_STATE_MAX];
    const char *step;
    struct stat facts;
    int error =
        yk_atomic_write(path, text, yk_statefile_encode(&fresh, text), YK_ATOMIC_CREATE, &step);

    if (error == EEXIST && lstat(path, &facts) == 0 && !S_ISREG(facts.st_mode)) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE, "state_file %s: already exists; " WRONG_PATH,
                         path);
    }
    if (error == EEXIST) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "state_file %s: already exists; start the agent without --commission, or, "
                         "if it is this node's own state, move it away to start as a new node",
                         path);
    }
    if (error != 0) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "state_file %s: %s: %s; its directory must exist, be writable and have "
                         "free space",
                         path, step, strerror(error)) ||
               yk_blame_errno(why, error);
    }
    return true;
}
