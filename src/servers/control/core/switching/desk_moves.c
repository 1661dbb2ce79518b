#include "control/core/switching/desk_moves.h"

#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"
#include "control/core/switching/goal.h"

struct move {
    struct yk_control *control;
    struct yk_switch *request; /* NULL: the first line begins one, without an account */
    void (*submit)(struct yk_switch_line *);
};

static const struct yk_device *goal_of(const struct yk_control *control,
                                       const struct yk_device *node)
{
    return node != NULL ? yk_device_find(control, yk_route_goal(control, node)->source.text) : NULL;
}

static bool shows(const struct yk_device *desk, const struct yk_device *computer)
{
    return yk_id_equal(&desk->position.source, &computer->entry.id);
}

/* ---- who may use a computer */

/* The port's source, unless it is offline, is this desk's, or was left behind by another desk. */
static const struct yk_device *occupant_at(const struct yk_control *control,
                                           const struct yk_device *desk,
                                           const struct yk_device *port)
{
    const struct yk_device *source = goal_of(control, port);
    const struct yk_device *owner = yk_desk_owner(control, source);

    if (source == NULL || owner == desk ||
        (!yk_device_is_live(control, source) && !yk_is_awaited(control, &source->entry.id))) {
        return NULL;
    }
    return owner == NULL || shows(owner, yk_desk_owner(control, port)) ? source : NULL;
}

const struct yk_device *yk_desk_obstacle(struct yk_control *control, const struct yk_device *desk,
                                         const struct yk_device *port)
{
    const struct yk_device *computer = yk_desk_owner(control, port);
    const struct yk_device *input = yk_desk_part(control, computer, YK_USB_INPUT);
    const struct yk_device *occupant = occupant_at(control, desk, port);

    if (yk_desk_owner(control, goal_of(control, input)) == desk) {
        /* A desk whose keyboard has lost the computer gives up the other port too. */
        return yk_desk_part(control, yk_desk_owner(control, occupant), YK_USB_INPUT) != NULL
                   ? NULL
                   : occupant;
    }
    if (occupant != NULL) {
        return occupant;
    }
    occupant = occupant_at(control, desk,
                           port == input ? yk_desk_part(control, computer, YK_USB_DEVICES) : input);
    return yk_desk_owner(control, occupant) != NULL ? occupant : NULL;
}

/* ---- lines */

/* A request's own line for the port or the source takes precedence. A dry run changes no goal, so
 * there only the lines show that another desk came first. */
static bool is_assigned(const struct yk_switch *request, const struct yk_device *port,
                        const struct yk_device *source)
{
    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->set == NULL && !line->is_release && (!line->follows_desk || request->is_dry) &&
            (yk_id_equal(&line->screen, &port->entry.id) ||
             (source != NULL && yk_id_equal(&line->wanted.source, &source->entry.id)))) {
            return true;
        }
    }
    return yk_flag_of(request->left_out, yk_device_id(port));
}

/* A `source` of NULL unpairs the port. */
static void pair(struct move *move, const struct yk_device *port, const struct yk_device *source)
{
    if (move->request == NULL) {
        json_t *who = json_pack("{s:s}", "surface", "network");

        move->request = yk_switch_new(move->control, who, "switch");
        yk_switch_keep(move->request);
        json_decref(who);
    }
    if (!is_assigned(move->request, port, source)) {
        struct yk_switch_line *line =
            yk_switch_add(move->request, port, yk_id_from(yk_device_id(source)));

        line->is_follower = line->follows_desk = true;
        line->is_release = source == NULL;
        move->submit(line);
    }
}

static const struct yk_device *
linked_part(struct yk_control *control, const struct yk_device *owner, enum yk_usb_class usb_class)
{
    const struct yk_device *node = yk_desk_part(control, owner, usb_class);

    return yk_desk_link(control, node) != NULL && !yk_is_removed(control, yk_device_id(node))
               ? node
               : NULL;
}

static void leave_others(struct move *move, const struct yk_device *desk,
                         const struct yk_device *computer)
{
    const struct yk_control *control = move->control;

    for (struct yk_device *port = yk_table_oldest(&control->devices); port != NULL;
         port = yk_table_next(&control->devices, port)) {
        const struct yk_device *owner = yk_desk_link(control, port);

        if (owner != NULL && owner != computer &&
            yk_desk_link(control, goal_of(control, port)) == desk) {
            pair(move, port, NULL);
        }
    }
}

static void pair_ports(struct move *move, const struct yk_device *desk,
                       const struct yk_device *computer)
{
    struct yk_control *control = move->control;

    for (enum yk_usb_class usb_class = 0; usb_class < YK_USB_CLASSES; usb_class++) {
        const struct yk_device *port = linked_part(control, computer, usb_class);
        const struct yk_device *source = linked_part(control, desk, usb_class);

        if (port == NULL || yk_desk_obstacle(control, desk, port) != NULL) {
            continue;
        }

        bool is_unanswered = port->sent != NULL && port->sent->result == YK_RESULT_UNANSWERED;

        if (source != NULL ? goal_of(control, port) != source || is_unanswered
                           : occupant_at(control, desk, port) != NULL) {
            pair(move, port, source);
        }
    }
}

/* A free port goes to a desk that has been watching, and a keyboard brings its desk's devices. That
 * is a separate request, because the account that has left may not see the other desk. */
static void follow_port(struct move *move, const struct yk_switch_line *cause,
                        const struct yk_device *port)
{
    struct yk_control *control = move->control;
    const struct yk_device *computer = yk_desk_owner(control, port);
    const struct yk_device *previous =
        yk_desk_owner(control, yk_device_find(control, cause->before.text));
    const struct yk_device *source = goal_of(control, port);

    if (computer == NULL ||
        (source != NULL ? yk_usb_class_of(port) != YK_USB_INPUT : cause->before.size == 0)) {
        return;
    }
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if (shows(*at, computer) && goal_of(control, *at) == computer &&
            yk_device_is_live(control, *at) && (*at)->traits.showing.size == 0 &&
            (source != NULL ? *at == yk_desk_owner(control, source) : *at != previous)) {
            pair_ports(move, *at, computer);
        }
    }
}

void yk_desks_follow(const struct yk_switch_line *cause, void (*submit)(struct yk_switch_line *))
{
    struct move move = {.control = cause->of->control, .submit = submit};
    const struct yk_device *node = yk_device_find(move.control, cause->screen.text);

    if (node->kind == YK_KIND_USB && !cause->of->is_dry) {
        follow_port(&move, cause, node);
    } else if (yk_desk_part(move.control, node, YK_USB_INPUT) != NULL ||
               yk_desk_part(move.control, node, YK_USB_DEVICES) != NULL) {
        const struct yk_device *computer = yk_device_find(move.control, cause->wanted.source.text);

        move.request = cause->of;
        leave_others(&move, node, computer);
        pair_ports(&move, node, computer);
    }
}
