#include "encoder/status.h"

#include <libavutil/time.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "media/encoder_status.h"

#define REPORT_PERIOD_US 900000 /* so that every frame is reported at one frame per second */

static struct {
    pthread_mutex_t lock;
    struct yk_encoder_link link;
    struct yk_encoder_problem failure, warning, overload;
    bool is_sending;
    int64_t reported_at;
} agent = {.lock = PTHREAD_MUTEX_INITIALIZER};

bool yk_fail(struct yk_failure *failure, enum yk_fault fault, const char *format, ...)
{
    va_list arguments;

    failure->fault = fault;
    failure->needs_restart = false;
    va_start(arguments, format);
    vsnprintf(failure->text, sizeof failure->text, format, arguments);
    va_end(arguments);
    return false;
}

void yk_status_init(void)
{
    yk_encoder_link_init(&agent.link, STDIN_FILENO);
}

static void report(void)
{
    struct yk_encoder_status status = {.is_sending = agent.is_sending, .fault = agent.failure};

    if (yk_fault_info(agent.warning.code)->impact == YK_IMPACT_NONE) {
        status.warning = agent.warning;
    } else if (agent.failure.code == YK_FAULT_NONE) {
        status.fault = agent.warning;
    }
    if (status.fault.code == YK_FAULT_NONE) {
        status.fault = agent.overload;
    }
    yk_encoder_link_report(&agent.link, &status);
    agent.reported_at = av_gettime_relative();
}

void yk_status_failed(const struct yk_failure *failure)
{
    pthread_mutex_lock(&agent.lock);
    agent.is_sending = false;
    agent.overload = (struct yk_encoder_problem){.code = YK_FAULT_NONE};
    yk_encoder_problem_set(&agent.failure, failure->fault, "%s", failure->text);
    report();
    pthread_mutex_unlock(&agent.lock);
}

static void replace(struct yk_encoder_problem *kept, const struct yk_failure *warning)
{
    struct yk_encoder_problem problem = {.code = YK_FAULT_NONE};

    if (warning != NULL) {
        yk_encoder_problem_set(&problem, warning->fault, "%s", warning->text);
    }
    pthread_mutex_lock(&agent.lock);
    if (!yk_encoder_problem_equal(kept, &problem)) {
        *kept = problem;
        report();
    }
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_warn(const struct yk_failure *warning)
{
    replace(&agent.warning, warning);
}

void yk_status_overload(const struct yk_failure *overload)
{
    replace(&agent.overload, overload);
}

void yk_status_sending(void)
{
    pthread_mutex_lock(&agent.lock);
    if (!agent.is_sending || av_gettime_relative() - agent.reported_at >= REPORT_PERIOD_US) {
        agent.is_sending = true;
        agent.failure.code = YK_FAULT_NONE;
        report();
    }
    pthread_mutex_unlock(&agent.lock);
}

bool yk_status_wants_keyframe(void)
{
    char requests[64];
    bool is_wanted = false;

    while (recv(STDIN_FILENO, requests, sizeof requests, MSG_DONTWAIT) > 0) {
        is_wanted = true;
    }
    return is_wanted;
}
