#include "box/link/request.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "box/link/members.h"

#define BIT(verb) (UINT64_C(1) << (verb))
#define ADOPT BIT(YK_BOX_ADOPT)
#define HAS_TIME (ADOPT | BIT(YK_BOX_START_SITE) | BIT(YK_BOX_RESTORE))
#define VERB(NAME, name, group) [YK_BOX_##NAME] = {name, group},
#define REASON(NAME, name) [YK_BOX_##NAME] = (name),

static const struct {
    const char *name;
    enum { SETUP, READ, WRITE, CONTENT } group;
} verbs[YK_BOX_VERB_END] = {YK_BOX_VERBS(VERB)};
_Static_assert(YK_BOX_VERB_END <= 64, "each verb needs a bit");

static const char *const reason_names[] = {YK_BOX_REASONS(REASON)};

static bool is_word(const char *text)
{
    const char *at = text;

    while (isalnum((unsigned char)*at)) {
        at++;
    }
    return at > text && *at == '\0';
}

static bool is_address(const char *text)
{
    return inet_pton(AF_INET, text, &(struct in_addr){0}) == 1;
}

#define MEMBER(...) YK_BOX_MEMBER(struct yk_box_request, __VA_ARGS__)
static const struct yk_box_member request_members[] = {
    MEMBER("box", box, yk_box_id_is_valid, ADOPT | BIT(YK_BOX_CONFIRM)),
    MEMBER("token", token, is_word, ADOPT),
    MEMBER("name", name, yk_box_is_one_line, ADOPT),
    MEMBER("key", key.hex, yk_box_key_is_valid, ADOPT | BIT(YK_BOX_REKEY)),
    MEMBER("proof", origin.proof, is_word, 0),
    MEMBER("interface", origin.interface, yk_box_is_one_line, 0),
    MEMBER("address", origin.address, is_address, 0),
    {0},
};
#undef MEMBER

#define MEMBER(...) YK_BOX_MEMBER(struct yk_box_reply, __VA_ARGS__, 0)
static const struct yk_box_member reply_members[] = {
    MEMBER("error", error, yk_box_is_one_line), MEMBER("box", box, yk_box_id_is_valid),
    MEMBER("mac", mac, yk_box_is_one_line),     MEMBER("version", version, yk_box_is_one_line),
    MEMBER("link", link, yk_box_is_one_line),   MEMBER("field", field, NULL),
    MEMBER("name", name, yk_box_is_one_line),   {0},
};

const char *yk_box_verb_name(enum yk_box_verb verb)
{
    assert(verb != YK_BOX_NO_VERB && verb < YK_BOX_VERB_END);
    return verbs[verb].name;
}

bool yk_box_changes_state(enum yk_box_verb verb)
{
    return verb != YK_BOX_NO_VERB && (!yk_box_is_management(verb) || verb == YK_BOX_REKEY);
}

bool yk_box_is_management(enum yk_box_verb verb)
{
    return verbs[verb].group != SETUP;
}

bool yk_box_is_content(enum yk_box_verb verb)
{
    return verbs[verb].group == CONTENT;
}

bool yk_box_root_only_reads(enum yk_box_verb verb)
{
    return verbs[verb].group == READ;
}

const char *yk_box_reason_name(enum yk_box_reason reason)
{
    assert(reason < YK_BOX_REASON_END);
    return reason_names[reason];
}

bool yk_box_request_send(FILE *out, const struct yk_box_request *request)
{
    json_t *object = json_pack("{s:s, s:O*}", "request", yk_box_verb_name(request->verb),
                               "arguments", request->arguments);

    yk_box_members_write(object, request_members, request);
    if (request->time_s != 0) {
        json_object_set_new(object, "time", json_integer(request->time_s));
    }
    return yk_box_message_send(out, object, request->payload);
}

static bool read_verb(struct yk_box_request *request, const json_t *object, struct yk_refusal *why)
{
    const char *name = json_string_value(json_object_get(object, "request"));

    for (enum yk_box_verb verb = YK_BOX_NO_VERB + 1; name != NULL && verb < YK_BOX_VERB_END;
         verb++) {
        if (strcmp(name, verbs[verb].name) == 0) {
            request->verb = verb;
            return true;
        }
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "request: not known to yoke " YK_VERSION "; update the box");
}

static bool read_time(struct yk_box_request *request, const json_t *object, struct yk_refusal *why)
{
    if ((BIT(request->verb) & HAS_TIME) == 0) {
        return true;
    }
    request->time_s = json_integer_value(json_object_get(object, "time"));
    return (request->time_s > 0 && request->time_s < YK_BOX_TIME_MAX_S) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "request: \"time\" is missing or not valid; check the sender's clock");
}

bool yk_box_request_receive(FILE *in, struct yk_box_request *request, struct yk_refusal *why)
{
    *request = (struct yk_box_request){0};

    json_t *object = yk_box_message_receive(in, &request->payload, YK_BOX_PIECE_MAX);

    if (object == NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG, "request: malformed, too large or cut off");
    }
    request->arguments = json_incref(json_object_get(object, "arguments"));

    bool good =
        read_verb(request, object, why) &&
        yk_box_members_read(request, request_members, object, BIT(request->verb), "request", why) &&
        read_time(request, object, why) &&
        (request->payload.size == 0 || request->verb == YK_BOX_PUT ||
         request->verb == YK_BOX_BACKUP || request->verb == YK_BOX_KEEP ||
         yk_refuse(why, YK_EXIT_CONFIG, "request: only \"put\" takes a payload"));

    json_decref(object);
    return good;
}

void yk_box_request_clear(struct yk_box_request *request)
{
    json_decref(request->arguments);
    free(request->payload.bytes);
    explicit_bzero(request, sizeof *request);
}

void yk_box_refusal_name_release(struct yk_box_reply *refusal)
{
    const char *release = refusal->version[0] != '\0' ? refusal->version : "0.3.0";

    if (refusal->reason == YK_BOX_INVALID && strverscmp(release, YK_VERSION) < 0) {
        yk_append(refusal->error, sizeof refusal->error, "; ",
                  "the box runs yoke %s, and may need an update", release);
    }
}

bool yk_box_fail(struct yk_box_reply *reply, enum yk_box_reason reason, const char *field,
                 const char *format, ...)
{
    va_list values;

    va_start(values, format);
    vsnprintf(reply->error, sizeof reply->error, format, values);
    va_end(values);
    for (char *at = reply->error; *at != '\0'; at++) {
        if (iscntrl((unsigned char)*at)) {
            *at = ' ';
        }
    }
    reply->reason = reason;
    snprintf(reply->field, sizeof reply->field, "%s", field != NULL ? field : "");
    return false;
}

void yk_box_reply_write(char line[YK_BOX_LINE_MAX], const struct yk_box_reply *reply)
{
    json_t *object = json_object();

    yk_box_members_write(object, reply_members, reply);
    yk_box_members_dump(line, YK_BOX_LINE_MAX, object);
}

bool yk_box_reply_send(FILE *out, const struct yk_box_reply *reply)
{
    json_t *object = reply->error[0] != '\0'
                         ? json_pack("{s:s}", "reason", yk_box_reason_name(reply->reason))
                         : json_pack("{s:O*}", "result", reply->result);

    yk_box_members_write(object, reply_members, reply);
    return yk_box_message_send(out, object, reply->payload);
}

bool yk_box_reply_receive(FILE *in, enum yk_box_verb verb, struct yk_box_reply *reply)
{
    struct yk_box_payload payload;
    struct yk_refusal why;
    json_t *object = yk_box_message_receive(
        in, &payload, verb == YK_BOX_FETCH ? YK_BOX_PIECE_MAX : YK_BOX_MESSAGE_MAX);
    json_t *result = json_object_get(object, "result");
    const char *reason = json_string_value(json_object_get(object, "reason"));
    bool has_arrived = object != NULL;

    *reply = (struct yk_box_reply){0};
    for (enum yk_box_reason known = 0; reason != NULL && known < YK_BOX_REASON_END; known++) {
        if (strcmp(reason, reason_names[known]) == 0) {
            reply->reason = known;
        }
    }
    if (!yk_box_members_read(reply, reply_members, object, 0, "reply", &why)) {
        yk_box_fail(reply, YK_BOX_FAILED, NULL, "%s", why.text);
    }
    if (reply->error[0] == '\0' && (yk_box_is_management(verb) || verb == YK_BOX_RESTORE)) {
        reply->result = json_is_object(result) ? json_incref(result) : NULL;
        reply->payload = payload;
    } else {
        free(payload.bytes);
    }
    json_decref(object);
    return has_arrived;
}

void yk_box_reply_clear(struct yk_box_reply *reply)
{
    json_decref(reply->result);
    free(reply->payload.bytes);
    *reply = (struct yk_box_reply){0};
}
