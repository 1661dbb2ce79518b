#include "box/state.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/document.h"
#include "base/file.h"
#include "box/link/members.h"
#include "box/link/restore_files.h"

#define FORMAT 1
#define REMEDY                                                                                    \
    "undo any downgrade. Otherwise, remove the file on a Debian host, or write the image again, " \
    "which erases the box's uploads and any site on it"

static const char *const stages[] = {"waiting", "adopting", "adopted", NULL};
static const char *const sites[] = {"foreign", "joined", "started", NULL};

static bool is_code(const char *text)
{
    struct yk_box_code code;

    return yk_box_code_parse(&code, text, "", &(struct yk_refusal){0}) &&
           strcmp(code.text, text) == 0;
}

#define IN(stage) (1U << YK_BOX_##stage)
#define MEMBER(...) YK_BOX_MEMBER(struct yk_box_state, __VA_ARGS__)
static const struct yk_box_member members[] = {
    MEMBER("id", id, yk_box_id_is_valid, ~0U),
    MEMBER("mac", mac, NULL, 0),
    MEMBER("port", port, NULL, 0),
    MEMBER("name", name, NULL, ~IN(WAITING)),
    MEMBER("code", code.text, is_code, ~IN(ADOPTED)),
    MEMBER("key", key.hex, yk_box_key_is_valid, ~IN(WAITING)),
    MEMBER("rescue", rescue.text, is_code, 0),
    {0},
};

bool yk_box_state_opens_page(const struct yk_box_state *state, const char *code)
{
    return yk_box_proof_matches(code, state->code.text) ||
           yk_box_proof_matches(code, state->rescue.text);
}

bool yk_box_state_needs_repair(const struct yk_box_state *state)
{
    return state->stage == YK_BOX_ADOPTED && state->site == YK_BOX_SITE_STARTED &&
           access(YK_RESTORE_DAMAGE_MARK, F_OK) == 0;
}

void yk_box_state_find_wired(struct yk_wired *wired, const struct yk_box_state *state)
{
    bool has_chosen = state->stage == YK_BOX_ADOPTED || state->site == YK_BOX_SITE_STARTED;

    if (!has_chosen || !(yk_wired_find(wired, state->port) || yk_wired_find(wired, state->mac))) {
        yk_wired_find(wired, NULL);
    }
}

void yk_box_state_write(char line[YK_BOX_LINE_MAX], const struct yk_box_state *state)
{
    json_t *object = json_pack("{s:i, s:s, s:s}", "v", FORMAT, "stage", stages[state->stage],
                               "site", sites[state->site]);

    yk_box_members_write(object, members, state);
    yk_box_members_dump(line, YK_BOX_LINE_MAX, object);
}

/* Returns the index of the member's text, or -1. */
static int find_word(const char *const *words, const json_t *object, const char *member)
{
    const char *text = json_string_value(json_object_get(object, member));

    for (int i = 0; text != NULL && words[i] != NULL; i++) {
        if (strcmp(text, words[i]) == 0) {
            return i;
        }
    }
    return -1;
}

bool yk_box_state_parse(struct yk_box_state *state, const char *line, size_t size,
                        struct yk_refusal *why)
{
    json_t *object = yk_document_parse(line, size, &(json_error_t){0});
    int stage = find_word(stages, object, "stage"), site = find_word(sites, object, "site");
    struct yk_box_state parsed = {.stage = (enum yk_box_stage)stage,
                                  .site = (enum yk_box_site)site};
    bool good = json_integer_value(json_object_get(object, "v")) == FORMAT && stage >= 0 &&
                site >= 0 && yk_box_members_read(&parsed, members, object, 1U << stage, "", why);

    json_decref(object);
    if (good) {
        *state = parsed;
    }
    return good || yk_refuse(why, YK_EXIT_CONFIG,
                             YK_BOX_STATE_FILE ": damaged, or from a newer release; " REMEDY);
}

bool yk_box_state_save(const struct yk_box_state *state, struct yk_refusal *why)
{
    char line[YK_BOX_LINE_MAX];
    const char *step = NULL;

    yk_box_state_write(line, state);

    int error = yk_atomic_write(YK_BOX_STATE_FILE, line, strlen(line), YK_ATOMIC_REPLACE, &step);

    return error == 0 || yk_refuse(why, yk_file_exit(error, YK_EXIT_CANNOT_MAKE),
                                   YK_BOX_STATE_FILE ": cannot write: %s; %s", strerror(error),
                                   yk_file_remedy(error, "check the disk"));
}

bool yk_box_state_renew(struct yk_box_state *state, struct yk_refusal *why)
{
    *state = (struct yk_box_state){.stage = YK_BOX_WAITING, .site = state->site};
    return yk_box_id_make(state->id, why) && yk_box_code_make(&state->code, why) &&
           yk_box_state_save(state, why);
}

bool yk_box_state_read(struct yk_box_state *state, struct yk_refusal *why)
{
    char text[YK_BOX_LINE_MAX];
    char cause[YK_CAUSE_MAX];
    size_t size = 0;

    *state = (struct yk_box_state){0};
    if (yk_file_read(YK_BOX_STATE_FILE, false, (uint8_t *)text, sizeof text, &size,
                     &(struct stat){0}, cause)) {
        return yk_box_state_parse(state, text, size, why);
    }
    return errno == ENOENT || yk_refuse(why, YK_EXIT_CONFIG, YK_BOX_STATE_FILE ": %s; %s", cause,
                                        yk_file_remedy(errno, REMEDY));
}

bool yk_box_state_open(struct yk_box_state *state, struct yk_refusal *why)
{
    (void)mkdir(YK_BOX_STATE_FOLDER, 0700); /* a failure shows below */

    int folder = open(YK_BOX_STATE_FOLDER, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (folder < 0 || TEMP_FAILURE_RETRY(flock(folder, LOCK_EX)) != 0) {
        return yk_refuse(why, yk_file_exit(errno, YK_EXIT_CANNOT_MAKE),
                         YK_BOX_STATE_FOLDER ": %s; %s", strerror(errno),
                         yk_file_remedy(errno, "check the disk"));
    }
    yk_atomic_sweep(YK_BOX_STATE_FILE);
    return yk_box_state_read(state, why) &&
           (state->id[0] != '\0' || yk_box_state_renew(state, why));
}
