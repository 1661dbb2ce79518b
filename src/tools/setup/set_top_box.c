#include "setup/set_top_box.h"

#include <arpa/inet.h>
#include <string.h>

#include "base/file.h"
#include "base/redact.h"
#include "setup/address.h"
#include "setup/option_list.h"
#include "tv_tuner/tv_tuner.h"

#define DIRECTV "directv:"
#define COMMAND "command:"

static json_t *directv_member(const char *address, struct yk_refusal *why)
{
    struct yk_tv_tuner_settings settings = {.type = YK_TV_TUNER_DIRECTV};
    const char *problem = yk_address_parse(&settings.at, address);
    struct yk_tv_answer answer;
    char host[INET_ADDRSTRLEN];

    if (problem != NULL) {
        yk_refuse(why, YK_EXIT_USAGE, "--tuner: \"%.80s\" %s", YK_REDACTED(address), problem);
        return NULL;
    }
    if (settings.at.port == YK_APPLIANCE_PORT && strstr(address, ":80") == NULL) {
        settings.at.port = YK_DIRECTV_PORT;
    }
    if (!yk_tv_tuner_inspect(&settings, NULL, &answer)) {
        yk_refuse(why, YK_EXIT_CONFIG, "--tuner: %s", answer.text);
        return NULL;
    }
    return json_pack("{s:s, s:s, s:i, s:s}", "type", "directv", "host",
                     inet_ntop(AF_INET, settings.at.ip, host, sizeof host), "port",
                     settings.at.port, "receiver_id", answer.receiver_id);
}

static json_t *member_of(const char *text, struct yk_refusal *why)
{
    if (strncmp(text, DIRECTV, strlen(DIRECTV)) == 0) {
        return directv_member(text + strlen(DIRECTV), why);
    }
    yk_refuse(why, YK_EXIT_USAGE,
              "--tuner: \"%.80s\" is invalid; use directv:ADDRESS[:PORT], none, or command: and "
              "the full path of a program",
              YK_REDACTED(text));
    if (strncmp(text, COMMAND "/", strlen(COMMAND "/")) != 0 ||
        !yk_file_is_program(text + strlen(COMMAND))) {
        return NULL;
    }
    return json_pack("{s:s, s:[s, s]}", "type", "command", "tune", text + strlen(COMMAND),
                     YK_CHANNEL_MARK);
}

bool yk_set_top_box_draft(struct yk_draft *draft, const struct yk_options *options,
                          struct yk_refusal *why)
{
    const char *text = yk_option_is_reset(options, "--tuner") ? "none" : options->tuner;

    if (text != NULL && strcmp(text, "none") == 0) {
        json_object_del(draft->document, "tuner");
    } else if (text != NULL &&
               json_object_set_new(draft->document, "tuner", member_of(text, why)) != 0) {
        return yk_mark_plain(why) || yk_blame(why, YK_REFUSED_INVALID, "--tuner");
    }
    return json_object_get(draft->document, "tuner") == NULL ||
           json_object_get(draft->driver, "first_channel") == NULL ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "--tuner: a URL with " YK_CHANNEL_MARK
                     " is a tuner already; use only one of them") ||
           yk_mark_plain(why) || yk_blame(why, YK_REFUSED_INVALID, "--tuner");
}
