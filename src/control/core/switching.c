/* The calls that switch: from words to lines, and whether they may go. */
#include "control/core/switching.h"

#include "control/core/handlers.h"
#include "control/core/names.h"
#include "control/core/route.h"
#include "core/wire/identify_event.h"

#define TIMEOUT_MAX_MS 60000
#define MATCHES_MAX 10000 /* of all words of a request together */
#define IDENTIFY_SECONDS 60
#define IDENTIFY_COPIES 2

/* A switch while its lines are made. */
struct making {
    struct yk_call *call;
    struct yk_switch *request;
    bool is_lenient; /* what is unknown gets a line, and stops nothing */
    bool is_named;   /* the words that are read now name one screen each */
    size_t matches;
};

static bool check_network(struct yk_call *call)
{
    const char *problem = yk_text_of(call->control->notes, "network");

    return problem == NULL || yk_call_refuse(call, YK_ERROR_NETWORK, "%s", problem);
}

static void refuse_until(struct yk_call *call, yk_time end)
{
    yk_time now = call->control->now;
    int seconds = end > now ? (int)((end - now + YK_SECOND - 1) / YK_SECOND) : 1;

    yk_call_refuse_with(
        call, YK_ERROR_WAIT,
        json_pack("{s:o, s:i}", "text",
                  json_sprintf("too many switches in progress; try again in %d s", seconds),
                  "retry_after", seconds));
}

bool yk_switch_check_ready(struct yk_call *call)
{
    if (!yk_flag_of(call->body, "dry") && !check_network(call)) {
        return false;
    }
    if (yk_switches_are_many(call->control)) {
        refuse_until(call, yk_switches_next_end(call->control));
        return false;
    }
    return true;
}

struct yk_switch *yk_switch_begin(struct yk_call *call, const char *what)
{
    struct yk_switch *request;
    json_int_t timeout_ms = 0;

    if (!yk_call_integer(call, "timeout_ms", 1, TIMEOUT_MAX_MS, &timeout_ms) ||
        !yk_switch_check_ready(call)) {
        return NULL;
    }
    request = yk_switch_new(call->control, call->who, what);
    request->panel = call->panel;
    request->is_dry = yk_flag_of(call->body, "dry");
    request->is_undoable = call->refusal == NULL;
    request->timeout = timeout_ms != 0 ? (yk_time)timeout_ms * YK_MS : request->timeout;
    return request;
}

void yk_switch_release(struct yk_call *call, struct yk_switch *request)
{
    request->ticket = call->ticket;
    call->ticket = 0;
    yk_switch_keep(request);
    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->result == YK_RESULT_OPEN) {
            yk_route_submit(line);
        }
    }
}

/* ---- from words to lines */

bool yk_check_lines(struct yk_call *call, const json_t *lines)
{
    json_t *line;
    size_t i;

    json_array_foreach (lines, i, line) {
        if (!yk_call_check_item(call, "lines", i, line, "screen:s source:sn previous:b")) {
            return false;
        }
        if (json_object_get(line, "screen") == NULL ||
            (json_object_get(line, "source") != NULL) == yk_flag_of(line, "previous")) {
            return yk_call_refuse(call, YK_ERROR_SYNTAX,
                                  "line %zu: requires \"screen\" and either \"source\" (null for "
                                  "none) or \"previous\": true",
                                  i + 1);
        }
        if (!yk_call_check_word(call, yk_text_of(line, "screen"))) {
            return false;
        }
    }
    return i > 0 || yk_call_refuse(call, YK_ERROR_SYNTAX, "at least one screen is required");
}

struct yk_switch_line *yk_switch_add_unknown(struct yk_switch *request,
                                             const struct yk_device *screen, const char *word,
                                             const char *source, json_t *text)
{
    struct yk_switch_line *line = yk_switch_add(request, screen, yk_id_from(source));

    line->is_named = true;
    yk_switch_decide(line, YK_RESULT_REFUSED, "unknown", text);
    json_object_set_new(line->more, "screen", json_string(word));
    return line;
}

static bool add_screen(struct making *making, const struct yk_device *screen,
                       const struct yk_device *source, bool goes_back)
{
    const struct yk_position *goal = yk_route_goal(making->call->control, screen);
    struct yk_id wanted = goes_back ? goal->before : yk_id_from(yk_device_id(source));
    struct yk_switch_line *line = yk_switch_find(making->request, screen);

    if (++making->matches > MATCHES_MAX) {
        return yk_call_refuse(making->call, YK_ERROR_TOO_LARGE,
                              "too many overlapping patterns; use fewer");
    }
    if (line != NULL) {
        return line->is_named != making->is_named || line->result == YK_RESULT_FORBIDDEN ||
               yk_id_equal(&line->wanted.source, &wanted) ||
               yk_call_refuse(making->call, YK_ERROR_TWICE,
                              "%s is assigned two different sources; list it once, by name",
                              yk_device_id(screen));
    }
    line = yk_switch_add(making->request, screen, wanted);
    line->is_named = making->is_named;
    if (yk_switch_admit(line, &making->call->rights) && goes_back && !goal->has_before) {
        yk_switch_decide(line, YK_RESULT_REFUSED, "no-previous", json_string("no previous source"));
    }
    return true;
}

static bool add_line(struct making *making, const json_t *given)
{
    const struct yk_rights *rights = &making->call->rights;
    const char *word = yk_text_of(given, "screen"), *source_word = yk_text_of(given, "source");
    json_t *problem = NULL, *ids = NULL;
    const struct yk_device *source =
        source_word != NULL ? yk_name_device(rights, source_word, YK_ROLE_PRODUCER, &problem)
                            : NULL;
    bool good = true;

    if (problem == NULL) {
        ids = yk_name_screens(rights, word, source != NULL ? source->kind : YK_KIND_HDMI, &problem);
    }
    if (problem != NULL && !making->is_lenient) {
        return yk_call_refuse_with(making->call, YK_ERROR_UNKNOWN, problem);
    }
    if (problem != NULL) {
        const struct yk_device *screen = yk_device_find(rights->control, word);

        yk_switch_add_unknown(making->request, yk_sees_device(rights, screen) ? screen : NULL, word,
                              source_word, json_incref(json_object_get(problem, "text")));
    }
    for (size_t i = 0; good && i < json_array_size(ids); i++) {
        good = add_screen(
            making, yk_device_find(rights->control, json_string_value(json_array_get(ids, i))),
            source, yk_flag_of(given, "previous"));
    }
    json_decref(ids);
    json_decref(problem);
    return good;
}

/* Named screens come first: they are no part of the patterns beside them. */
static bool add_lines(struct making *making, const json_t *lines, bool are_named)
{
    const json_t *line;
    size_t i;

    making->is_named = are_named;
    json_array_foreach (lines, i, line) {
        if (yk_names_one(&making->call->rights, yk_text_of(line, "screen")) == are_named &&
            !add_line(making, line)) {
            return false;
        }
    }
    return true;
}

/* Without `partial`, one line that may not go stops all. */
static bool check_whole(struct yk_call *call, const struct yk_switch *request)
{
    static const enum yk_error order[] = {YK_ERROR_FORBIDDEN,     YK_ERROR_LOCKED,
                                          YK_ERROR_KIND_MISMATCH, YK_ERROR_CANNOT_DECODE,
                                          YK_ERROR_NO_PREVIOUS,   YK_ERROR_UNKNOWN};

    for (size_t i = 0; i < sizeof order / sizeof *order; i++) {
        for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
            if (yk_text_is(line->reason != NULL ? line->reason : yk_result_name(line->result),
                           yk_error_name(order[i]))) {
                json_t *more = json_copy(line->more);

                json_object_set_new(more, "text",
                                    json_sprintf("%s: %s; nothing was switched", line->screen.text,
                                                 yk_text_of(line->more, "text")));
                json_object_set_new(more, "results", yk_switch_results(request, false));
                return yk_call_refuse_with(call, order[i], more);
            }
        }
    }
    return true;
}

static void run_lines(struct yk_call *call, const struct yk_run *run)
{
    struct making making = {.call = call, .is_lenient = run->preset != NULL && run->is_partial};
    struct yk_switch *request;

    if (!yk_check_lines(call, run->lines) ||
        (request = yk_switch_begin(call, run->preset != NULL ? "salvo" : "switch")) == NULL) {
        return;
    }
    making.request = request;
    request->passes_locks = run->passes_locks;
    request->spared = json_deep_copy(run->spared);
    request->as_of_ms = run->as_of_ms;
    json_object_update(request->row, run->row);
    if (run->preset != NULL) {
        json_object_set_new(request->row, "salvo", json_string(run->preset));
    }
    if (add_lines(&making, run->lines, true) && add_lines(&making, run->lines, false) &&
        (run->is_partial || check_whole(call, request))) {
        yk_switch_release(call, request);
    } else {
        yk_switch_free(request);
    }
}

json_t *yk_run_own(struct yk_control *control, json_t *who, json_int_t panel, uint64_t ticket,
                   const struct yk_run *run)
{
    json_t *refusal = NULL;
    struct yk_call call = {.control = control,
                           .who = who,
                           .panel = panel,
                           .ticket = ticket,
                           .rights = yk_rights_of(control, yk_text_of(who, "account")),
                           .refusal = &refusal};

    run_lines(&call, run);
    return refusal;
}

void yk_post_switch(struct yk_call *call)
{
    json_t *lines = json_object_get(call->body, "lines"), *screen;
    bool is_partial = yk_flag_of(call->body, "partial");
    size_t i;

    if (lines != NULL) {
        if (yk_call_check(call, call->body, "lines:a partial:b dry:b timeout_ms:i")) {
            run_lines(call, &(struct yk_run){.lines = lines, .is_partial = is_partial});
        }
        return;
    }
    lines = json_array();
    json_array_foreach (json_object_get(call->body, "screens"), i, screen) {
        json_array_append_new(lines, json_pack("{s:O, s:O*, s:O*}", "screen", screen, "source",
                                               json_object_get(call->body, "source"), "previous",
                                               json_object_get(call->body, "previous")));
    }
    run_lines(call, &(struct yk_run){.lines = lines, .is_partial = is_partial});
    json_decref(lines);
}

void yk_run_salvo(struct yk_call *call)
{
    if (yk_check_record(call)) {
        /* A dry run answers for every line. */
        const struct yk_run run = {
            .lines = json_object_get(yk_record(call->control, "salvos", call->name), "lines"),
            .preset = call->name,
            .is_partial = yk_flag_of(call->body, "partial") || yk_flag_of(call->body, "dry")};

        run_lines(call, &run);
    }
}

/* ---- identify */

static void send_identify(struct yk_control *control, const struct yk_id *screens, size_t count)
{
    uint8_t detail[YK_FRAME_MAX];
    struct yk_frame frame = {
        .type = YK_TYPE_EVT,
        .as.evt = {
            .event = YK_EVENT_IDENTIFY,
            .detail = {detail, yk_identify_write(screens, count, IDENTIFY_SECONDS, detail)}}};

    for (int i = 0; i < IDENTIFY_COPIES; i++) {
        yk_control_send(control, &frame);
    }
}

void yk_post_identify(struct yk_call *call)
{
    json_t *all = json_pack("[s]", "*"), *words = json_object_get(call->body, "screens"),
           *asked = json_array(), *value;
    json_t *screens = check_network(call)
                          ? yk_call_screens(call, words != NULL ? words : all, YK_KIND_HDMI)
                          : NULL;
    struct yk_id batch[YK_IDENTIFY_SCREENS_MAX];
    size_t count = 0;
    const char *id;

    json_object_foreach (screens, id, value) {
        batch[count++] = yk_id_from(id);
        json_array_append_new(asked, json_string(id));
        if (count == YK_IDENTIFY_SCREENS_MAX ||
            json_array_size(asked) == json_object_size(screens)) {
            send_identify(call->control, batch, count);
            count = 0;
        }
    }
    if (screens != NULL) {
        yk_call_answer(call, "identify", json_pack("{s:O}", "asked", asked));
    }
    json_decref(asked);
    json_decref(screens);
    json_decref(all);
}
