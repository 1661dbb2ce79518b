/* Passes changes of the wall clock on to the nodes. */
#include "shell/agent_internal.h"

static void report_step(struct yk_agent *agent, bool is_trusted)
{
    for (struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        node->waiting.wall = true;
        node->waiting.wall_is_trusted = is_trusted;
        yk_agent_reported(node);
    }
}

static void review(uv_timer_t *timer);

static void schedule_review(struct yk_agent *agent)
{
    yk_time pause = yk_clock_trust_pause(&agent->clock_trust);

    if (pause != YK_TIME_NEVER) {
        uv_timer_start(&agent->clock_review, review, pause / YK_MS, 0);
    }
}

static void review(uv_timer_t *timer)
{
    struct yk_agent *agent = timer->data;
    struct yk_node_view first;

    yk_node_view(agent->nodes->core, &first);

    bool is_confirmed =
        yk_clock_trust_review(&agent->clock_trust, first.site,
                              (const uint8_t *)&agent->group.socket.joined_address, uv_hrtime());

    schedule_review(agent);
    if (is_confirmed) {
        yk_log(YK_LOG_INFO, "sequence numbers continue from the new time");
        report_step(agent, true);
    }
}

static void on_step(void *owner)
{
    struct yk_agent *agent = owner;

    yk_log(YK_LOG_INFO, "the system clock was changed");
    yk_clock_trust_stepped(&agent->clock_trust, uv_hrtime());
    schedule_review(agent);
    report_step(agent, false);
}

bool yk_agent_clock_open(struct yk_agent *agent)
{
    agent->clock_trust = (struct yk_clock_trust){.started = agent->started};
    uv_timer_init(&agent->loop, &agent->clock_review);
    agent->clock_review.data = agent;
    schedule_review(agent);
    return yk_wall_open(&agent->wall, &agent->loop, agent, on_step) == 0;
}
