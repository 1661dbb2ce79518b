#include "tv_tuner/tv_tuner.h"

#include <assert.h>

#include "base/module.h"

struct inspection {
    void (*fact)(const char *line);
    struct yk_tv_answer *answer;
};

const struct yk_tv_tuner_ops *yk_tv_tuner_ops_of(const struct yk_tv_tuner_settings *settings,
                                                 struct yk_refusal *why)
{
    assert(settings->type != YK_TV_TUNER_NONE);
    return settings->type == YK_TV_TUNER_COMMAND
               ? &yk_tv_tuner_command
               : yk_module_table("directv", sizeof(struct yk_tv_tuner_ops), why);
}

static void keep_answer(void *owner, const struct yk_tv_answer *answer)
{
    *((struct inspection *)owner)->answer = *answer;
}

static void print_raw(void *owner, const char *request, const char *response)
{
    const struct inspection *inspection = owner;
    char line[YK_REFUSAL_MAX];

    if (inspection->fact != NULL) {
        snprintf(line, sizeof line, "tuner: raw answer to %s: %s", request, response);
        inspection->fact(line);
    }
}

bool yk_tv_tuner_inspect(const struct yk_tv_tuner_settings *settings,
                         void (*fact)(const char *line), struct yk_tv_answer *answer)
{
    struct yk_refusal why = {.text = "cannot query it; check memory and the open file limit"};
    const struct yk_tv_tuner_ops *ops = yk_tv_tuner_ops_of(settings, &why);
    struct inspection inspection = {fact, answer};
    uv_loop_t loop;
    void *self;

    *answer = (struct yk_tv_answer){.result = YK_TUNE_FAILED};
    yk_append(answer->text, sizeof answer->text, "", "%s", why.text);
    if (ops == NULL || uv_loop_init(&loop) != 0) {
        return false;
    }
    self =
        ops->open(settings, &(struct yk_tv_tuner_env){&loop, &inspection, keep_answer, print_raw});
    if (self != NULL) {
        ops->start(self, NULL);
        uv_run(&loop, UV_RUN_DEFAULT);
        ops->close(self);
        uv_run(&loop, UV_RUN_DEFAULT);
    }
    uv_loop_close(&loop);
    return answer->result == YK_TUNE_DONE;
}
