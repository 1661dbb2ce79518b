#include "box/rescue.h"

#include <string.h>

#include "base/file.h"
#include "box/host.h"
#include "box/settings_file.h"
#include "service/log.h"

/* An empty file for each code. They are not in the state, where 0.3.0 would drop them. */
#define USED_PREFIX YK_BOX_STATE_FOLDER "/used-"
#define USED_PATH(code) used_path((char[sizeof USED_PREFIX + YK_BOX_CODE_LENGTH]){0}, code)

static const char *used_path(char *out, const struct yk_box_code *code)
{
    memcpy(stpcpy(out, USED_PREFIX), code->text, sizeof code->text);
    return out;
}

static bool mark_used(const struct yk_box_code *code, struct yk_refusal *why)
{
    return code->text[0] == '\0' || yk_box_write_file(USED_PATH(code), "", why);
}

bool yk_box_rescue_load(struct yk_box_state *state, struct yk_refusal *why)
{
    struct yk_box_settings settings;

    yk_box_settings_load(&settings, &(struct yk_refusal){0});
    if (state->site != YK_BOX_SITE_STARTED || settings.code.text[0] == '\0' ||
        yk_box_state_opens_page(state, settings.code.text)) {
        return true;
    }
    if (yk_file_is_there(USED_PATH(&settings.code))) {
        yk_log(YK_LOG_INFO, "yoke.txt: its code has been used; to sign in, write a new one");
        return true;
    }
    yk_log(YK_LOG_WARNING, "yoke.txt has a new code, which signs in as admin on the setup page");
    state->rescue = settings.code;
    return yk_box_state_save(state, why);
}

bool yk_box_rescue_is_proof(const struct yk_box_state *state, const struct yk_box_request *request)
{
    return yk_box_proof_matches(request->origin.proof, state->rescue.text);
}

/* Marked first: otherwise a line that is still in yoke.txt would bring it back after a power cut. */
bool yk_box_rescue_end(struct yk_box_state *state, struct yk_refusal *why)
{
    bool is_marked = mark_used(&state->rescue, why);

    state->rescue = (struct yk_box_code){0};
    return is_marked && yk_box_state_save(state, why);
}

bool yk_box_rescue_exclude(const struct yk_box_state *state, struct yk_refusal *why)
{
    return state->site != YK_BOX_SITE_STARTED || mark_used(&state->code, why);
}
