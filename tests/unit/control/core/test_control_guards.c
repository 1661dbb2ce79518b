/* Calls that only an admin may make, and intents that the network loses. */
#include "unit/control_trace.h"

START_TEST(an_operator_of_all_rooms_cannot_change_the_setup)
{
    trace_open();
    CALL("marc PUT /rooms/Bar {'screens':['patio']}", "403 forbidden");
    CALL("marc PUT /rooms/Terrace {'screens':['patio']}", "403 forbidden");
    CALL("marc DELETE /rooms/Bar", "403 forbidden");
    CALL("marc PUT /site {'name':'Inn'}", "403 forbidden");
    CALL("marc DELETE /accounts/anna", "403 forbidden");
    CALL("marc POST /link {}", "403 forbidden");
}
END_TEST

START_TEST(a_lost_intent_is_sent_again)
{
    uint64_t ticket;

    trace_open();
    bar.loss = 1000; /* no node hears the intent, so none can repeat it for control */
    ticket = bar_call(SWITCH("marc", "tv-1", "news"));
    bar_pass(YK_SECOND);
    SHOWS("tv-1", "");
    bar.loss = 0;
    ANSWER(ticket, "tv-1>news saved");
    SHOWS("tv-1", "news");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_operator_of_all_rooms_cannot_change_the_setup,
        a_lost_intent_is_sent_again,
        NULL,
    };

    return suite_main("control guards", tests);
}
