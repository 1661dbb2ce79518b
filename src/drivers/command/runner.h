/* runner.h - runs the program of one switcher, for all of its screens in this process. */
#pragma once

#include "drivers/command/routing.h"
#include "drivers/driver.h"

struct yk_switcher_runner;

/* A screen's share of the runner. Its owner sets the first three members. */
struct yk_switcher_member {
    const struct yk_switcher_settings *settings;
    const struct yk_driver_env *env;
    void (*on_run)(struct yk_switcher_member *member); /* called after each run */
    struct yk_switcher_runner *runner;
    struct yk_switcher_output output;
};

/* The first member of a switcher creates its runner. */
bool yk_switcher_join(struct yk_switcher_member *member, struct yk_refusal *why);
/* Calls `left` with the member's host. The last member first waits for the end of the program. */
void yk_switcher_leave(struct yk_switcher_member *member, void (*left)(void *host));
/* Like yk_switcher_set_goal. */
void yk_switcher_request(struct yk_switcher_member *member, enum yk_switcher_goal goal,
                         const char *input);
/* Like yk_switcher_reselect. */
void yk_switcher_request_again(struct yk_switcher_member *member);
const struct yk_switcher *yk_switcher_of(const struct yk_switcher_member *member);
