#include "box/repairs.h"

#include "box/admin_client.h"

#define REPAIRS_MAX 3
#define REPAIRS_TIME (24 * 3600 * YK_SECOND)

void yk_box_repairs_note(struct yk_box_repairs *repairs, bool is_needed, yk_time now)
{
    if (now >= repairs->damages_until) {
        repairs->damages = 0;
    }
    if (is_needed && !repairs->is_needed && repairs->damages++ == 0) {
        repairs->damages_until = now + REPAIRS_TIME;
    }
    repairs->is_needed = is_needed;
}

void yk_box_repairs_attempt(const struct yk_box_repairs *repairs, struct yk_box_reply *reply)
{
    if (repairs->is_needed && repairs->damages > REPAIRS_MAX) {
        yk_box_fail(reply, YK_BOX_FAILED, "",
                    "The database has failed again after %d repairs, so this box's disk is "
                    "probably failing. Switch the box off and on, or continue the site on another "
                    "box.",
                    REPAIRS_MAX);
    } else if (repairs->is_needed) {
        yk_box_admin_call(&(struct yk_box_request){.verb = YK_BOX_REPAIR}, reply);
    }
}
