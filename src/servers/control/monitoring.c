#include "control/monitoring.h"

#include "base/build.h"
#include "base/handle.h"
#include "command/place.h"
#include "control/core/model/values.h"
#include "monitor/metrics.h"
#include "service/wall.h"

static void update(struct yk_monitoring *monitoring)
{
    monitoring->view.at = (struct yk_timestamp){yk_now(), yk_wall_now()};
    yk_reception_update(&monitoring->reception, &monitoring->group->join);
}

static void on_timer(uv_timer_t *timer)
{
    struct yk_monitoring *monitoring = timer->data;

    yk_rates_pass(&monitoring->view.rates, yk_now());
    monitoring->reception.filtered = yk_group_filtered(monitoring->group, yk_now());
}

static struct yk_problem_label problem_group(const void *core,
                                             const struct yk_node_verdict *verdict)
{
    return yk_control_problem_group(core, verdict);
}

static void locate(const void *core, struct yk_node_verdict *verdict)
{
    yk_control_locate(core, verdict);
}

bool yk_monitoring_open(struct yk_monitoring *monitoring, uv_loop_t *loop,
                        const struct yk_control *core, struct yk_group *group,
                        struct yk_refusal *why)
{
    monitoring->core = core;
    monitoring->group = group;
    monitoring->reception =
        (struct yk_reception){.network = group->network, .listening_since = yk_now()};
    monitoring->view = (struct yk_http_view){.observer = yk_control_observer(core),
                                             .reception = &monitoring->reception,
                                             .source = "control",
                                             .program = "yoke-control",
                                             .commit = yk_build_commit,
                                             .problem_group = problem_group,
                                             .locate = locate,
                                             .context = core,
                                             .started = {yk_now(), yk_wall_now()}};
    monitoring->timer.data = monitoring;
    uv_timer_init(loop, &monitoring->timer);
    uv_timer_start(&monitoring->timer, on_timer, 0, YK_RATE_WINDOW / YK_MS);
    return yk_http_view_init(&monitoring->view, why);
}

void yk_monitoring_close(struct yk_monitoring *monitoring)
{
    yk_handle_close(&monitoring->timer);
    yk_http_view_fini(&monitoring->view);
}

void yk_monitoring_perform(struct yk_monitoring *monitoring, const struct yk_control_effect *effect)
{
    if (effect->kind == YK_CONTROL_RECEIVED) {
        monitoring->reception.received++;
        yk_rates_pass(&monitoring->view.rates, effect->received->now);
        yk_rates_receive(&monitoring->view.rates, effect->received);
    } else {
        update(monitoring);
        yk_http_view_changed(&monitoring->view, monitoring->view.at, effect->change);
    }
}

/* ---- the state */

static bool has_note(const json_t *notes, const char *what)
{
    for (size_t i = 0; i < json_array_size(notes); i++) {
        if (yk_text_is(yk_text_of(json_array_get(notes, i), "what"), what)) {
            return true;
        }
    }
    return false;
}

static json_t *merge_notes(json_t *own, const json_t *others)
{
    json_t *notes = json_copy(own), *note;
    size_t i;

    json_array_foreach (others, i, note) {
        if (!has_note(own, yk_text_of(note, "what"))) {
            json_array_append(notes, note);
        }
    }
    return notes;
}

static bool put_head(const struct yk_http_view *view, json_t *state, FILE *out)
{
    json_t *both = json_copy(state), *head;
    uint8_t bytes[YK_VIEW_HEAD_MAX];
    struct yk_json_writer line;
    bool good;

    yk_json_writer_init(&line, bytes, sizeof bytes);
    yk_json_open(&line, '{');
    yk_http_view_head(view, &line);
    yk_json_close(&line, '}');
    head = json_loadb((const char *)bytes, line.size, 0, NULL);
    json_object_set_new(
        both, "notes",
        merge_notes(json_object_get(state, "notes"), json_object_get(head, "notes")));
    fputc('{', out);
    good = json_object_update_missing(both, head) == 0 &&
           json_dumpf(both, out, YK_CONTROL_DUMP | JSON_EMBED) == 0;
    json_decref(head);
    json_decref(both);
    return good;
}

bool yk_monitoring_state(struct yk_monitoring *monitoring, json_t *state, FILE *out,
                         struct yk_http_making *making)
{
    update(monitoring);
    return (making->part > 0 || put_head(&monitoring->view, state, out)) &&
           yk_http_view_lists(&monitoring->view, out, making);
}

/* ---- metrics */

static void write_switches(json_t *outcomes, FILE *out)
{
    const char *surface, *outcome;
    json_t *counts, *count;

    yk_metric(out, "yoke_switches_total", "counter",
              "Screen switches, by surface and reported outcome.");
    json_object_foreach (outcomes, surface, counts) {
        json_object_foreach (counts, outcome, count) {
            const struct yk_label labels[] = {{"surface", yk_slice_of(surface)},
                                              {"outcome", yk_slice_of(outcome)}};

            yk_sample(out, "yoke_switches_total", labels, 2, (uint64_t)json_integer_value(count));
        }
    }
}

bool yk_monitoring_metrics(struct yk_monitoring *monitoring, const struct yk_http_counts *http,
                           FILE *out, struct yk_http_making *making)
{
    update(monitoring);
    if (making->part == 0) {
        write_switches(yk_control_outcomes(monitoring->core), out);
    }
    return yk_http_view_metrics(&monitoring->view, http, out, making);
}
