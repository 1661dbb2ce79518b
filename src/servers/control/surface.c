#include "control/surface.h"

#include "base/handle.h"
#include "control/core/model/values.h"
#include "service/log.h"

#define RETRY_MS 1000

void yk_surfaces_add(struct yk_surfaces *all, struct yk_surface *surface)
{
    surface->all = all;
    surface->next = all->first;
    all->first = surface;
}

static void open_closed(uv_timer_t *timer)
{
    struct yk_surfaces *all = timer->data;

    for (struct yk_surface *surface = all->first; surface != NULL; surface = surface->next) {
        if (surface->open != NULL && !surface->is_open) {
            surface->open(surface);
        }
    }
}

void yk_surfaces_start(struct yk_surfaces *all)
{
    all->retry.data = all;
    uv_timer_init(all->loop, &all->retry);
    uv_timer_start(&all->retry, open_closed, RETRY_MS, RETRY_MS);
    open_closed(&all->retry);
}

void yk_surfaces_perform(struct yk_surfaces *all, const struct yk_control_effect *effect)
{
    for (struct yk_surface *surface = all->first; surface != NULL; surface = surface->next) {
        surface->perform(surface, effect);
    }
}

void yk_surfaces_close(struct yk_surfaces *all)
{
    yk_handle_close(&all->retry);
    for (struct yk_surface *surface; (surface = all->first) != NULL; surface->close(surface)) {
        all->first = surface->next;
    }
}

uint64_t yk_surface_ticket(struct yk_surface *surface)
{
    return ++surface->all->last_ticket;
}

void yk_surface_step(struct yk_surface *surface, struct yk_control_input *input)
{
    surface->all->step(surface->all->owner, input);
}

void yk_surface_report(struct yk_surface *surface, const struct yk_refusal *problem)
{
    static const struct yk_refusal none = {};
    char listen[YK_ENDPOINT_TEXT_MAX];
    bool is_open = problem != nullptr && problem->text[0] == 0;

    problem = problem != nullptr ? problem : &none;

    json_t *facts = json_pack(
        "{s:s, s:s, s:b, s:b, s:o, s:O*, s:s*, s:o*}", "name", surface->name, "listen",
        yk_endpoint_text(listen, &surface->endpoint), "read_only", surface->is_read_only, "open",
        is_open, "why", yk_text_value(problem->text), "hosts", surface->hosts, "origin",
        surface->origin, "configured", surface->is_configured ? json_true() : nullptr);

    if (is_open && !surface->is_open) {
        yk_log_kind(YK_LOG_INFO, "surface", "%s: listening on %s", surface->name, listen);
    }
    surface->is_open = is_open;
    yk_surface_step(surface, &(struct yk_control_input){.kind = YK_CONTROL_SURFACE,
                                                        .cause_size = problem->cause_size,
                                                        .as.surface = facts});
    json_decref(facts);
}
