#include "box/link/request.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <string.h>

#include "base/document.h"
#include "box/link/members.h"

#define TIME_MAX_S INT64_C(4102444800) /* the year 2100 */
#define BIT(verb) (1U << (verb))
#define ADOPT BIT(YK_BOX_ADOPT)
#define HAS_TIME (ADOPT | BIT(YK_BOX_START_SITE))

static const char *const verb_names[YK_BOX_VERB_END] = {
    [YK_BOX_HELLO] = "hello",     [YK_BOX_ADOPT] = "adopt",           [YK_BOX_CONFIRM] = "confirm",
    [YK_BOX_REFRESH] = "refresh", [YK_BOX_START_SITE] = "start-site",
};

static bool is_word(const char *text)
{
    const char *at = text;

    while (isalnum((unsigned char)*at)) {
        at++;
    }
    return at > text && *at == '\0';
}

static bool is_one_line(const char *text)
{
    const char *at = text;

    while (!iscntrl((unsigned char)*at)) {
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
    MEMBER("name", name, is_one_line, ADOPT),
    MEMBER("key", key.hex, yk_box_key_is_valid, ADOPT),
    MEMBER("proof", origin.proof, is_word, 0),
    MEMBER("interface", origin.interface, is_one_line, 0),
    MEMBER("address", origin.address, is_address, 0),
    {0},
};
#undef MEMBER

#define MEMBER(...) YK_BOX_MEMBER(struct yk_box_reply, __VA_ARGS__, 0)
static const struct yk_box_member reply_members[] = {
    MEMBER("error", error, is_one_line), MEMBER("box", box, yk_box_id_is_valid),
    MEMBER("mac", mac, is_one_line),     MEMBER("version", version, is_one_line),
    MEMBER("link", link, is_one_line),   {0},
};

const char *yk_box_verb_name(enum yk_box_verb verb)
{
    assert(verb >= YK_BOX_HELLO && verb < YK_BOX_VERB_END);
    return verb_names[verb];
}

void yk_box_request_write(char line[YK_BOX_LINE_MAX], const struct yk_box_request *request)
{
    json_t *object = json_pack("{s:s}", "request", yk_box_verb_name(request->verb));

    yk_box_members_write(object, request_members, request);
    if (request->time_s != 0) {
        json_object_set_new(object, "time", json_integer(request->time_s));
    }
    yk_box_members_dump(line, YK_BOX_LINE_MAX, object);
}

static bool read_verb(struct yk_box_request *request, const json_t *object, struct yk_refusal *why)
{
    const char *name = json_string_value(json_object_get(object, "request"));

    for (enum yk_box_verb verb = YK_BOX_HELLO; name != NULL && verb < YK_BOX_VERB_END; verb++) {
        if (strcmp(name, verb_names[verb]) == 0) {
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
    return (request->time_s > 0 && request->time_s < TIME_MAX_S) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "request: \"time\" is missing or not valid; check the sender's clock");
}

bool yk_box_request_parse(struct yk_box_request *request, const char *line, size_t size,
                          struct yk_refusal *why)
{
    json_t *object = yk_document_parse(line, size, &(json_error_t){0});

    *request = (struct yk_box_request){0};

    bool good =
        read_verb(request, object, why) &&
        yk_box_members_read(request, request_members, object, BIT(request->verb), "request", why) &&
        read_time(request, object, why);

    json_decref(object);
    return good;
}

void yk_box_reply_write(char line[YK_BOX_LINE_MAX], const struct yk_box_reply *reply)
{
    json_t *object = json_object();

    yk_box_members_write(object, reply_members, reply);
    yk_box_members_dump(line, YK_BOX_LINE_MAX, object);
}

bool yk_box_reply_parse(struct yk_box_reply *reply, const char *line, size_t size,
                        struct yk_refusal *why)
{
    json_t *object = yk_document_parse(line, size, &(json_error_t){0});

    *reply = (struct yk_box_reply){0};

    bool good = yk_box_members_read(reply, reply_members, object, 0, "reply", why);

    json_decref(object);
    return good;
}
