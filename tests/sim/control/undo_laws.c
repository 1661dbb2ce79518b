#include "undo_laws.h"

#include <assert.h>
#include <stdio.h>

#include "history.h"

#define WRITES_MAX 1024 /* of one value */

struct text {
    char of[YK_ID_MAX + 1];
};

struct write {
    json_int_t request; /* 0: past control */
    const char *panel;
    struct text before, after;
    bool is_step; /* of its panel's history */
    bool stands;  /* a step that its panel has not taken back, or a change past control */
};

static struct value {
    const char *screen;
    enum undo_aspect aspect;
    struct text now;
    struct write writes[WRITES_MAX];
    int count;
} values[UNDO_SCREENS * UNDO_ASPECTS];

#define EACH_VALUE(value) \
    for (struct value * (value) = values; (value) < values + UNDO_SCREENS * UNDO_ASPECTS; (value)++)

static struct text text_of(const char *text)
{
    struct text copy;

    snprintf(copy.of, sizeof copy.of, "%s", text != NULL ? text : "");
    return copy;
}

static struct text text_of_volume(json_int_t volume)
{
    struct text text;

    snprintf(text.of, sizeof text.of, "%lld", volume);
    return text;
}

static bool is_same(struct text a, struct text b)
{
    return yk_text_is(a.of, b.of);
}

static void require(bool holds, const char *law, const struct value *value)
{
    if (holds) {
        return;
    }
    for (int i = value->count > 8 ? value->count - 8 : 0; i < value->count; i++) {
        const struct write *write = &value->writes[i];

        printf("%lld %-7s %s to %s%s\n", write->request, write->panel, write->before.of,
               write->after.of, write->stands ? " stands" : "");
    }
    history_fail(law, "the %s of %s", value->aspect == UNDO_SOURCE ? "source" : "volume",
                 value->screen);
}

static void add_write(struct value *value, struct write write)
{
    assert(value->count < WRITES_MAX);
    write.before = value->now;
    value->now = write.after;
    value->writes[value->count++] = write;
}

/* A switch to the source that a screen has already is no step. It is listed all the same, because
 * it gets the credit in the log if the screen is off. */
static void add_step(struct value *value, const char *panel, const json_t *answer,
                     struct text after)
{
    bool is_step = value->aspect == UNDO_VOLUME || !is_same(after, value->now);

    add_write(value, (struct write){.request = yk_integer_of(answer, "request"),
                                    .panel = panel,
                                    .after = after,
                                    .is_step = is_step,
                                    .stands = is_step});
}

static const json_t *line_for(const struct value *value, const json_t *answer)
{
    const json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(answer, "results"), i, line) {
        if (yk_text_is(yk_text_of(line, "screen"), value->screen) &&
            (json_object_get(line, "set") != NULL) == (value->aspect == UNDO_VOLUME)) {
            return line;
        }
    }
    return NULL;
}

static bool has_outcome(const json_t *line, const char *outcome)
{
    return yk_text_is(yk_text_of(line, "outcome"), outcome);
}

static bool is_applied(const json_t *line)
{
    return has_outcome(line, "saved") || has_outcome(line, "waiting");
}

static struct text value_in(const json_t *line)
{
    const json_t *set = json_object_get(line, "set");

    return set != NULL ? text_of_volume(yk_integer_of(set, "volume"))
                       : text_of(yk_text_of(line, "source"));
}

/* The request's last write, since a slider has several; -1: it has none. */
static int find_write(const struct value *value, json_int_t request)
{
    int at = value->count - 1;

    while (at >= 0 && value->writes[at].request != request) {
        at--;
    }
    return at;
}

/* The newest write before `end` that stands; -1: there is none. */
static int find_standing(const struct value *value, int end)
{
    int at = end - 1;

    while (at >= 0 && !value->writes[at].stands) {
        at--;
    }
    return at;
}

/* Where the slider's move begins that this write ends: after a break, or after it has last been at
 * its starting value. Steps that have changed nothing cannot be taken back. */
static int find_first_step(const struct value *value, int end)
{
    int first = end;
    int older = find_standing(value, end);

    while (older >= 0 && value->writes[older].request == value->writes[end].request) {
        first = older;
        older = find_standing(value, first);
    }

    struct text start = value->writes[first].before;

    for (int at = first; at < end; at++) {
        if (value->writes[at].stands && is_same(value->writes[at].after, start)) {
            first = at + 1;
        }
    }
    while (first < end && !value->writes[first].stands) {
        first++;
    }
    return first;
}

/* A slider keeps its number, so control takes it for older than a request that was undone in
 * between. */
static bool seems_older(const struct write *write, const struct write *other)
{
    return !other->stands && write->request != 0 && write->request < other->request;
}

static bool is_set_by_another(const struct value *value, int since, const char *panel)
{
    for (int at = find_standing(value, value->count); at > since; at = find_standing(value, at)) {
        const struct write *write = &value->writes[at];

        if (!yk_text_is(write->panel, panel) && !seems_older(write, &value->writes[since])) {
            return true;
        }
    }
    return false;
}

static void check_change(const struct value *value, int at, const char *panel)
{
    require(at >= 0, "undo-takes-back-one-request", value);
    require(is_same(value->now, value->writes[at].after), "undo-needs-the-value-as-it-was-left",
            value);
    require(!is_set_by_another(value, at, panel), "undo-leaves-what-others-have-set", value);
}

/* The last step that stands must go back, unless it is locked. */
static void check_restored(const struct value *value, int at, const json_t *line)
{
    const struct write *write = &value->writes[at];
    struct text before = value->writes[find_first_step(value, at)].before;

    if (at == find_standing(value, value->count) && is_same(value->now, write->after) &&
        !is_same(before, write->after) && !has_outcome(line, "locked") &&
        !yk_text_is(value->screen, UNDO_OFFLINE)) {
        require(is_applied(line) && is_same(value_in(line), before), "undo-restores-its-step",
                value);
        history_count(EVENT_UNDO_BELOW_UNDONE, at < value->count - 1);
    }
}

static void take_back_step(struct value *value, int at, const json_t *answer, struct text after)
{
    const char *panel = value->writes[at].panel;

    for (int i = find_first_step(value, at); i < value->count; i++) {
        value->writes[i].stands = false;
    }
    add_write(value, (struct write){.request = yk_integer_of(answer, "request"),
                                    .panel = panel,
                                    .after = after});
}

static bool judge(struct value *value, const char *panel, json_int_t request, const json_t *answer)
{
    const json_t *line = line_for(value, answer);
    int at = find_write(value, request);
    bool is_own =
        at >= 0 && value->writes[at].is_step && yk_text_is(value->writes[at].panel, panel);
    bool changes = is_applied(line) && !is_same(value_in(line), value->now);

    if (changes) {
        check_change(value, at, panel);
    }
    if (is_own) {
        check_restored(value, at, line);
    }
    if (is_applied(line) && is_own) {
        take_back_step(value, at, answer, value_in(line));
    } else if (is_applied(line)) {
        add_step(value, panel, answer, value_in(line));
    }
    history_count(EVENT_UNDO_OF_ANOTHER, changes && !is_own);
    history_count(EVENT_UNDO_OVERRIDDEN, has_outcome(line, "superseded"));
    return changes;
}

static struct text read_disk(const struct value *value)
{
    const struct bar_node *node = bar_node(value->screen);

    return value->aspect == UNDO_SOURCE ? text_of(node->disk.pairing.producer.text)
                                        : text_of_volume(node->settings.volume);
}

void undo_laws_begin(void)
{
    EACH_VALUE (value) {
        value->screen = bar.nodes[(value - values) / UNDO_ASPECTS].id;
        value->aspect = (enum undo_aspect)((value - values) % UNDO_ASPECTS);
        value->now = read_disk(value);
        value->count = 0;
    }
}

void undo_laws_switched(const char *panel, const json_t *answer)
{
    EACH_VALUE (value) {
        const json_t *line = line_for(value, answer);

        if (is_applied(line)) {
            add_step(value, panel, answer, value_in(line));
        }
    }
}

void undo_laws_foreign(const char *screen, enum undo_aspect aspect, const char *text)
{
    add_write(&values[(bar_node(screen) - bar.nodes) * UNDO_ASPECTS + aspect],
              (struct write){.panel = "foreign", .after = text_of(text), .stands = true});
}

bool undo_laws_undone(const char *panel, json_int_t request, const json_t *answer)
{
    bool has_changed = false;

    EACH_VALUE (value) {
        has_changed |= judge(value, panel, request, answer);
    }
    return has_changed;
}

void undo_laws_settled(void)
{
    EACH_VALUE (value) {
        require(bar_node(value->screen)->core == NULL || is_same(read_disk(value), value->now),
                "the-answers-tell-every-change", value);
    }
}
