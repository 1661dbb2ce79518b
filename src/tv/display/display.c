#include "display/display.h"

#include <assert.h>
#include <stdlib.h>

#include "display/cec.h"
#include "display/command.h"
#include "display/pjlink.h"
#include "display/signage.h"

/* ---- through the driver, which retries and reports failures by itself */

static void *open_driver(const struct yk_display_settings *settings,
                         const struct yk_display_env *env)
{
    struct yk_display_env *self = malloc(sizeof *self);

    (void)settings;
    if (self != NULL) {
        *self = *env;
    }
    return self;
}

static void start_driver(void *self, enum yk_display_request request)
{
    const struct yk_display_env *env = self;
    const struct yk_display_result result = {.is_accepted = true,
                                             .is_queued = env->set_power != NULL};

    assert(request == YK_REQUEST_ON || request == YK_REQUEST_OFF);
    if (env->set_power != NULL) {
        env->set_power(env->owner, request == YK_REQUEST_ON ? YK_POWER_ON : YK_POWER_OFF);
    }
    env->done(env->owner, &result);
}

static void close_driver(void *self)
{
    const struct yk_display_env *env = self;

    if (env->set_power != NULL) {
        env->set_power(env->owner, YK_POWER_UNSET);
    }
    free(self);
}

static const struct yk_display_ops by_driver = {.advice = "check the driver's log",
                                                .open = open_driver,
                                                .start = start_driver,
                                                .close = close_driver};

/* ---- all types */

const struct yk_display_ops *yk_display_ops_of(const struct yk_display_settings *settings)
{
    static const struct yk_display_ops *const types[] = {
        [YK_DISPLAY_BY_DRIVER] = &by_driver,
        [YK_DISPLAY_BY_CEC] = &yk_display_cec,
        [YK_DISPLAY_BY_PJLINK] = &yk_display_pjlink,
        [YK_DISPLAY_BY_SIGNAGE] = &yk_display_signage,
        [YK_DISPLAY_BY_COMMAND] = &yk_display_command};

    return types[settings->type];
}

bool yk_display_can_read(const struct yk_display_settings *settings)
{
    return settings->type == YK_DISPLAY_BY_COMMAND ? settings->command.status != NULL
                                                   : settings->type != YK_DISPLAY_BY_DRIVER;
}

bool yk_display_survey(const struct yk_display_settings *settings, struct yk_display_result *result)
{
    const struct yk_display_ops *ops = yk_display_ops_of(settings);

    *result = (struct yk_display_result){0};
    return ops->survey == NULL || ops->survey(settings, result);
}

static void keep_result(void *owner, const struct yk_display_result *result)
{
    *(struct yk_display_result *)owner = *result;
}

bool yk_display_perform(const struct yk_display_settings *settings, enum yk_display_request request,
                        struct yk_display_result *result)
{
    const struct yk_display_ops *ops = yk_display_ops_of(settings);
    uv_loop_t loop;
    const struct yk_display_env env = {.loop = &loop, .owner = result, .done = keep_result};
    void *self;

    assert(yk_display_can_read(settings));
    *result = (struct yk_display_result){0};
    yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                    "cannot query the display; check memory and the open file limit");
    if (uv_loop_init(&loop) != 0) {
        return false;
    }
    self = ops->open(settings, &env);
    if (self != NULL) {
        ops->start(self, request);
        uv_run(&loop, UV_RUN_DEFAULT);
        ops->close(self);
        uv_run(&loop, UV_RUN_DEFAULT);
    }
    uv_loop_close(&loop);
    return result->fault == YK_FAULT_NONE;
}
