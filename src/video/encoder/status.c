#include "encoder/status.h"

#include <libavutil/time.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#define REPORT_PERIOD_US 900000 /* so that every frame is reported at one frame per second */
#define WAITING_PERIOD_US 10000000
#define READ_PERIOD_US 20000

static struct {
    pthread_mutex_t lock;
    struct yk_encoder_link link;
    struct yk_encoder_problem failure, concerns[YK_CONCERN_COUNT];
    bool is_sending;
    int64_t sent_at, reported_at, read_at;
    bool wants_keyframe;
    char channel_url[YK_URL_MAX]; /* "": no request */
    void (*on_failure)(const struct yk_failure *failure);
} agent = {.lock = PTHREAD_MUTEX_INITIALIZER};

bool yk_fail(struct yk_failure *failure, enum yk_fault fault, const char *remedy,
             const char *format, ...)
{
    va_list arguments;

    *failure = (struct yk_failure){.fault = fault, .remedy = remedy};
    va_start(arguments, format);
    vsnprintf(failure->cause, sizeof failure->cause, format, arguments);
    va_end(arguments);
    return false;
}

bool yk_fail_as(struct yk_failure *failure, const char *thing, const struct yk_failure_type *type)
{
    yk_fail(failure, type->fault, type->remedy, "%s: %s", thing, type->cause);
    failure->box_remedy = type->box_remedy;
    return false;
}

struct yk_encoder_problem yk_failure_describe(const struct yk_failure *failure)
{
    struct yk_encoder_problem problem;

    yk_encoder_problem_set(&problem, failure->fault, "%s%s%s%s%s", failure->cause,
                           failure->remedy != NULL ? "; " : "",
                           failure->remedy != NULL ? failure->remedy : "",
                           failure->certificate[0] != '\0' ? ", or set driver.certificate to " : "",
                           failure->certificate);
    return problem;
}

void yk_status_init(void)
{
    yk_encoder_link_init(&agent.link, STDIN_FILENO);
}

void yk_status_divert(void (*on_failure)(const struct yk_failure *failure))
{
    agent.on_failure = on_failure;
}

static void report(void)
{
    struct yk_encoder_status status = {.is_sending = agent.is_sending, .fault = agent.failure};

    for (int i = 0; i < YK_CONCERN_COUNT; i++) {
        bool is_warning = yk_fault_info(agent.concerns[i].code)->impact == YK_IMPACT_NONE;
        struct yk_encoder_problem *reported = is_warning ? &status.warning : &status.fault;

        if (i == YK_CONCERN_REDUCED && status.warning.code != YK_FAULT_NONE) {
            reported = &status.reduction;
        }
        /* The other concerns describe a stream, so they wait while there is none. */
        if (reported->code == YK_FAULT_NONE &&
            (i == YK_CONCERN_GENERAL || agent.failure.code == YK_FAULT_NONE)) {
            *reported = agent.concerns[i];
        }
    }
    yk_encoder_link_report(&agent.link, &status);
    agent.reported_at = av_gettime_relative();
}

static void report_failure(const struct yk_failure *failure)
{
    agent.is_sending = false;
    agent.concerns[YK_CONCERN_OVERLOAD] = (struct yk_encoder_problem){.code = YK_FAULT_NONE};
    agent.failure = yk_failure_describe(failure);
    report();
}

void yk_status_failed(const struct yk_failure *failure)
{
    if (agent.on_failure != NULL) {
        agent.on_failure(failure);
        return;
    }
    pthread_mutex_lock(&agent.lock);
    report_failure(failure);
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_set(enum yk_concern concern, const struct yk_failure *problem)
{
    struct yk_encoder_problem clean = {.code = YK_FAULT_NONE};

    if (problem != NULL) {
        clean = yk_failure_describe(problem);
    }
    pthread_mutex_lock(&agent.lock);
    if (!yk_encoder_problem_equal(&agent.concerns[concern], &clean)) {
        agent.concerns[concern] = clean;
        report();
    }
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_warn(const struct yk_failure *warning)
{
    yk_status_set(YK_CONCERN_GENERAL, warning);
}

void yk_status_sending(void)
{
    pthread_mutex_lock(&agent.lock);
    agent.sent_at = av_gettime_relative();
    if (!agent.is_sending || agent.sent_at - agent.reported_at >= REPORT_PERIOD_US) {
        agent.is_sending = true;
        agent.failure.code = YK_FAULT_NONE;
        report();
    }
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_waiting(void)
{
    pthread_mutex_lock(&agent.lock);
    if (agent.reported_at != 0 && av_gettime_relative() - agent.reported_at >= WAITING_PERIOD_US) {
        agent.is_sending = false;
        report();
    }
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_awaiting_input(const struct yk_failure *stall)
{
    int64_t now = av_gettime_relative();

    pthread_mutex_lock(&agent.lock);
    if (agent.is_sending && now - agent.sent_at >= YK_ENCODER_SENDING_MS * INT64_C(1000)) {
        report_failure(stall);
    } else if (agent.is_sending && now - agent.reported_at >= REPORT_PERIOD_US) {
        report(); /* the agent counts from the last report, which may be older than the video */
    }
    pthread_mutex_unlock(&agent.lock);
}

static void read_requests(void)
{
    char packet[YK_URL_MAX];
    ssize_t size;

    while ((size = recv(STDIN_FILENO, packet, sizeof packet - 1, MSG_DONTWAIT)) > 0) {
        if (size > 1 && agent.link.takes_status) {
            snprintf(agent.channel_url, sizeof agent.channel_url, "%.*s", (int)size, packet);
        } else {
            agent.wants_keyframe = true;
        }
    }
    agent.read_at = av_gettime_relative();
}

bool yk_status_wants_keyframe(void)
{
    bool is_wanted;

    pthread_mutex_lock(&agent.lock);
    read_requests();
    is_wanted = agent.wants_keyframe;
    agent.wants_keyframe = false;
    pthread_mutex_unlock(&agent.lock);
    return is_wanted;
}

bool yk_status_wants_channel(void)
{
    bool is_wanted;

    pthread_mutex_lock(&agent.lock);
    if (agent.link.takes_status && av_gettime_relative() >= agent.read_at + READ_PERIOD_US) {
        read_requests();
    }
    is_wanted = agent.channel_url[0] != '\0';
    pthread_mutex_unlock(&agent.lock);
    return is_wanted;
}

void yk_status_pop_channel(char url[YK_URL_MAX])
{
    pthread_mutex_lock(&agent.lock);
    memcpy(url, agent.channel_url, YK_URL_MAX);
    agent.channel_url[0] = '\0';
    pthread_mutex_unlock(&agent.lock);
}

void yk_status_tuned(enum yk_tune_result result)
{
    char packet[64];

    snprintf(packet, sizeof packet, YK_ENCODER_TUNED "%s", yk_tune_result_name(result));
    (void)!send(STDIN_FILENO, packet, strlen(packet), MSG_NOSIGNAL);
}
