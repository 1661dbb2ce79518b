/* Random edits of small random sites. POST /impact must name exactly what dry runs show to be lost,
 * and the schedules must then read as they do after a restart.
 *
 * The truth comes only from the API, while all screens are blank. The check is asked while they
 * show a preset.
 *
 * On sites with all that owners configure, the check must also name exactly what a comparison of
 * all records shows to be lost. EDIT_SITES=N tries N sites, and EDIT_SEED=N starts with that one. */
#include <stdarg.h>

#include "unit/computer_trace.h"
#include "unit/configured_facts.h"
#include "unit/schedule_trace.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define PICK(list) ((list)[dice_below(&dice, COUNT(list))])
#define EDITS_A_SITE 4

static const char *const screens[] = {"a1", "a2", "a3", "b1", "b2", "spare"};
static const char *const sources[] = {"s1", "s2"}; /* and s0, which every room keeps */
static const char *const rooms[] = {"Bar", "Lounge", "Patio"};
static const char *const presets[] = {"p0", "p1", "p2", "p3"};
static const char *const walls[] = {"w0", "w1"};
static const char *const accounts[] = {"root", "marc", "anna", "ben",
                                       "cleo"}; /* three have rooms */
static const char *const patterns[] = {"*", "a*", "b*", "*1", "TV *"};

static struct dice dice;
static json_t *story; /* the calls that the server has accepted, for a failure's message */

static bool chance(unsigned percent)
{
    return dice_below(&dice, 100) < percent;
}

/* Returns a string that lasts for the next 63 calls. */
__attribute__((format(printf, 1, 2))) static const char *text(const char *format, ...)
{
    static char texts[64][1024];
    static size_t next;
    char *out = texts[next++ % COUNT(texts)];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(out, sizeof *texts, format, arguments);
    va_end(arguments);
    return out;
}

static json_t *ask(const char *call)
{
    return bar_wait(bar_call("%s", call));
}

static bool try_call(const char *call)
{
    bool is_accepted = yk_text_of(ask(call), "error") == NULL;

    if (is_accepted) {
        json_array_append_new(story, json_string(call));
    }
    return is_accepted;
}

/* ---- random sites */

static const char *some_of(const char *const *words, size_t count, unsigned percent)
{
    char list[256] = "";

    for (size_t i = 0; i < count; i++) {
        if (chance(percent)) {
            yk_append(list, sizeof list, ",", "'%s'", words[i]);
        }
    }
    return text("[%s]", list);
}

static const char *random_word(void)
{
    switch (dice_below(&dice, 6)) {
    case 0:
        return PICK(patterns);
    case 1:
    case 2:
        return text("room:%s", PICK(rooms));
    case 3:
        return PICK(walls);
    default:
        return PICK(screens);
    }
}

static const char *random_preset(void)
{
    static const char *const gifts[] = {"'source':'s0'",
                                        "'source':'s1'",
                                        "'source':'s2'",
                                        "'source':'s1'",
                                        "'set':{'volume':30}",
                                        "'set':{'rotate':90}",
                                        "'source':'s2','set':{'volume':30}"};
    char lines[512] = "";

    for (uint64_t i = dice_between(&dice, 1, 3); i > 0; i--) {
        const char *word = random_word();

        yk_append(lines, sizeof lines, ",", "{'screen':'%s',%s}", word, PICK(gifts));
    }

    bool is_by_room = chance(25);

    return text("{'lines':[%s],'by_room':%s%s}", lines, is_by_room ? "true" : "false",
                chance(15) ? ",'channels':{'s1':'7'}" : "");
}

static const char *random_wall(void)
{
    size_t first = dice_below(&dice, COUNT(screens));

    return text("{'layout':'1x2','screens':['%s','%s']}", screens[first],
                screens[(first + 1) % COUNT(screens)]);
}

static void open_nodes(uint64_t seed)
{
    static const char *const names[] = {"TV 1",  "TV 2", "TV 3", "TV 4", "Door",
                                        "Spare", "S0",   "S1",   "S2"};

    bar_open(seed);
    bar_control(false);
    json_object_set_new(bar.disk, "records", json_object());
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i] = (struct bar_node){.name = names[i], .kind = YK_KIND_HDMI};
        if (i < COUNT(screens)) {
            yk_setting_set lacking = chance(15) ? YK_SETTING_BIT(YK_SETTING_TILE) : 0;

            lacking |= chance(20) ? YK_SETTING_BIT(YK_SETTING_VOLUME) : 0;
            bar.nodes[i].id = screens[i];
            bar.nodes[i].role = YK_ROLE_CONSUMER;
            bar.nodes[i].traits.can = YK_SETTINGS_ALL ^ YK_SOURCE_SETTINGS ^ lacking;
        } else {
            bar.nodes[i].id = i == COUNT(screens) ? "s0" : sources[i - COUNT(screens) - 1];
            bar.nodes[i].role = YK_ROLE_PRODUCER;
            bar.nodes[i].traits.can = YK_SETTING_BIT(YK_SETTING_NAME);
        }
    }
    bar_pass(YK_SECOND); /* for the frames of the former nodes */
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, true);
    }
    bar_add_tuner("s1");
    bar_offer_sources();
    trace_restart();
}

/* The server refuses some of these calls, which only makes the site smaller. */
static void open_random_site(uint64_t seed)
{
    static const char *const room_lists[] = {"['Bar']", "['Bar']", "['Lounge']", "['Patio']",
                                             "['Bar','Lounge']"};
    static const char *const roles[] = {"staff", "operator", "operator", "admin"};
    char members[COUNT(rooms) + 1][128] = {""};

    dice = dice_of(seed, 1);
    json_decref(story);
    story = json_array();
    open_nodes(seed);
    for (size_t i = 0; i < COUNT(screens); i++) {
        size_t room = chance(70) ? i / 3 : dice_below(&dice, COUNT(members));

        yk_append(members[room], sizeof *members, ",", "'%s'", screens[i]);
    }
    for (size_t i = 0; i < COUNT(rooms); i++) {
        try_call(text("root PUT /rooms/%s {'screens':[%s],'sources':%s}", rooms[i], members[i],
                      some_of(sources, COUNT(sources), 20)));
    }
    try_call("root PUT /accounts/marc {'role':'operator'}");
    for (size_t i = 2; i < COUNT(accounts); i++) {
        const char *role = PICK(roles);

        try_call(text("root PUT /accounts/%s {'role':'%s','rooms':%s}", accounts[i], role,
                      PICK(room_lists)));
    }
    for (size_t i = 0; i < COUNT(walls); i++) {
        try_call(text("root PUT /walls/%s %s", walls[i], random_wall()));
    }
    for (size_t i = 0; i < COUNT(presets); i++) {
        while (!try_call(text("root PUT /salvos/%s %s", presets[i], random_preset()))) {}
        try_call(text("%s PUT /schedules/%s {'salvo':'%s','times':['22:0%d']," DAILY "}",
                      PICK(accounts), presets[i], presets[i], (int)i / 2));
    }
    for (size_t i = 0; i < 2; i++) {
        const char *follower = PICK(screens);

        try_call(text("root PUT /screens/%s {'follows':'%s'}", follower, PICK(screens)));
    }
}

struct edit {
    const char *method;
    char path[64], body[1024];
    const char *gone, *successor; /* devices */
    const char *target;           /* the preset, wall or account that it names */
};

static struct edit make_edit(const char *method, const char *table, const char *name,
                             const char *body)
{
    struct edit edit = {.method = method, .target = name};

    snprintf(edit.path, sizeof edit.path, "/%s/%s", table, name);
    snprintf(edit.body, sizeof edit.body, "%s", body);
    return edit;
}

static struct edit hand_over(const char *table, const char *gone, const char *successor)
{
    struct edit edit = successor != NULL
                           ? make_edit("PUT", table, successor, text("{'replaces':'%s'}", gone))
                           : make_edit("PUT", table, gone, "{'number':null}");

    edit.gone = gone;
    edit.successor = successor;
    return edit;
}

/* A screen that has not been removed. */
static const char *random_screen(void)
{
    const char *id = PICK(screens);

    while (bar_node(id)->core == NULL) {
        id = PICK(screens);
    }
    return id;
}

static struct edit random_edit(void)
{
    const char *screen = random_screen(), *room = PICK(rooms);
    const char *other = random_screen(), *source = PICK(sources);
    const char *preset = PICK(presets), *wall = PICK(walls);
    const char *account = accounts[dice_between(&dice, 1, COUNT(accounts) - 1)];
    char members[128] = "";
    const json_t *id = NULL;
    size_t i = 0;

    switch (dice_below(&dice, 18)) {
    case 0:
    case 1:
    case 2:
        json_array_foreach (trace_get(text("root GET /rooms/%s", room), "screens"), i, id) {
            yk_append(members, sizeof members, "", "'%s',", json_string_value(id));
        }
        return make_edit("PUT", "rooms", room, text("{'screens':[%s'%s']}", members, screen));
    case 3:
        return make_edit("PUT", "rooms", room,
                         text("{'screens':%s}", some_of(screens, COUNT(screens), 40)));
    case 4:
    case 5:
        return make_edit("PUT", "rooms", room,
                         text("{'sources':%s}", some_of(sources, COUNT(sources), 50)));
    case 6:
        return chance(50) ? make_edit("DELETE", "rooms", room, "{}")
                          : make_edit("PUT", "rooms", room, "{'name':'Hall'}");
    case 7:
        return make_edit("PUT", "screens", screen,
                         chance(50) ? "{'name':'TV 9'}" : "{'name':'Back'}");
    case 8:
    case 9:
        return hand_over("screens", screen, NULL);
    case 10:
    case 11:
    case 12:
        return hand_over("screens", screen, other);
    case 13:
        if (bar_node("s1")->core == NULL || bar_node("s2")->core == NULL) {
            return make_edit("PUT", "sources", source, "{'everywhere':false}");
        }
        return hand_over("sources", source, chance(50) ? NULL : PICK(sources));
    case 14:
    case 15:
        return chance(80) ? make_edit("PUT", "walls", wall, random_wall())
                          : make_edit("DELETE", "walls", wall, "{}");
    case 16:
        return chance(80) ? make_edit("PUT", "salvos", preset, random_preset())
                          : make_edit("DELETE", "salvos", preset, "{}");
    default:
        return make_edit("PUT", "accounts", account,
                         chance(30) ? "{'role':'staff'}"
                                    : text("{'rooms':%s}", some_of(rooms, COUNT(rooms), 60)));
    }
}

/* ---- the truth */

/* Returns the new object {gets: {DEVICE: {MEMBER: value}}, fails}. */
static json_t *dry_run(const char *call)
{
    const json_t *answer = ask(call), *line = NULL;
    json_t *gets = json_object();
    bool fails = yk_text_of(answer, "error") != NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(answer, "results"), i, line) {
        const char *outcome = yk_text_of(line, "outcome");
        json_t *set = json_object_get(line, "set");

        if (yk_flag_of(line, "follower") || yk_text_is(outcome, "skipped")) {
            continue;
        }
        if (yk_text_is(outcome, "refused") || yk_text_is(outcome, "forbidden")) {
            fails = true;
        } else if (set != NULL) {
            json_object_update(yk_object_in(gets, yk_text_of(line, "screen")), set);
        } else {
            json_object_set(yk_object_in(gets, yk_text_of(line, "screen")), "source", json_true());
        }
    }
    return json_pack("{s:o, s:b}", "gets", gets, "fails", fails);
}

/* A schedule runs as its owner would. If he has lost a room and no longer sees the preset, it runs
 * his part. Returns NULL if it cannot run. */
static json_t *dry_run_schedule(const char *name)
{
    const json_t *schedule = ask(text("root GET /schedules/%s", name));
    const char *owner = yk_text_of(schedule, "owner"), *problem = yk_text_of(schedule, "problem");

    if (owner == NULL || (problem != NULL && (strstr(problem, "may no longer schedule") != NULL ||
                                              strstr(problem, "or change the preset") != NULL ||
                                              strstr(problem, "choose another preset") != NULL))) {
        return NULL;
    }

    bool is_hidden = yk_text_of(ask(text("%s GET /salvos/%s", owner, name)), "error") != NULL;

    if (is_hidden) {
        ask(text("root PUT /salvos/%s {'by_room':true}", name));
    }

    json_t *run = dry_run(text("%s POST /salvos/%s/run {'dry':true}", owner, name));

    if (is_hidden) {
        ask(text("root PUT /salvos/%s {'by_room':false}", name));
    }
    json_object_set_new(run, "fails", json_boolean(problem != NULL));
    return run;
}

/* Returns a new object with the dry runs as "ACCOUNT NAME", each account's state as "ACCOUNT", and
 * the schedules as "schedule NAME". */
static json_t *try_everything(void)
{
    json_t *truth = json_object();

    ask("root POST /switch {'screens':['*'],'source':null,'partial':true}");
    for (size_t i = 0; i < COUNT(accounts); i++) {
        const char *who = accounts[i];

        json_object_set(truth, who, ask(text("%s GET /state", who)));
        for (size_t j = 0; j < COUNT(presets); j++) {
            json_t *run = dry_run(text("%s POST /salvos/%s/run {'dry':true}", who, presets[j]));

            json_object_set_new(truth, text("%s %s", who, presets[j]), run);
        }
        for (size_t j = 0; j < COUNT(walls); j++) {
            json_t *run = dry_run(
                text("%s POST /switch {'screens':['%s'],'source':'s0','partial':true,'dry':true}",
                     who, walls[j]));

            json_object_set_new(truth, text("%s %s", who, walls[j]), run);
        }
    }
    for (size_t i = 0; i < COUNT(presets); i++) {
        json_t *run = dry_run_schedule(presets[i]);

        json_object_set_new(truth, text("schedule %s", presets[i]), run);
    }
    return truth;
}

static json_t *find_item(const json_t *state, const char *list, const char *member,
                         const char *value)
{
    json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(state, list), i, item) {
        if (yk_text_is(yk_text_of(item, member), value)) {
            return item;
        }
    }
    return NULL;
}

struct trial {
    struct edit edit;
    json_t *before, *after;
};

static bool has_device(const json_t *truth, const char *who, const char *id)
{
    return find_item(json_object_get(truth, who),
                     bar_node(id)->role == YK_ROLE_CONSUMER ? "screens" : "sources", "id",
                     id) != NULL;
}

static bool has_record(const json_t *truth, const char *who, const char *type, const char *name)
{
    return find_item(json_object_get(truth, who), text("%ss", type), "name", name) != NULL;
}

/* True if the preset or wall had the device by its ID. */
static bool had_by_id(const struct trial *trial, const char *name, const char *id)
{
    const json_t *state = json_object_get(trial->before, "root");
    const json_t *preset = find_item(state, "salvos", "name", name);

    return preset == NULL || find_item(preset, "lines", "screen", id) != NULL ||
           json_object_get(json_object_get(preset, "channels"), id) != NULL;
}

/* How many places lose something from a preset, wall or schedule. `who` is as in try_everything. */
static int count_lost(const struct trial *trial, const char *who, const char *name)
{
    const struct edit *edit = &trial->edit;
    const json_t *before = json_object_get(trial->before, text("%s %s", who, name));
    const json_t *after = json_object_get(trial->after, text("%s %s", who, name));
    json_t *had = json_object_get(before, "gets"), *has = json_object_get(after, "gets");
    bool is_staff = !yk_text_is(who, "root") && !yk_text_is(who, "schedule");
    bool stops = !is_staff && json_object_size(had) > 0 &&
                 (json_object_size(has) == 0 ||
                  (yk_flag_of(after, "fails") && !yk_flag_of(before, "fails")));
    json_t *members = NULL, *value = NULL;
    const char *id = NULL, *member = NULL;
    int lost = 0;

    json_object_foreach (had, id, members) {
        const char *heir = yk_text_is(id, edit->gone) ? edit->successor : id;
        bool is_screen = bar_node(id)->role == YK_ROLE_CONSUMER, misses = false;

        if (heir == NULL || (is_screen && yk_text_is(id, edit->successor))) {
            lost += !is_staff && (stops || had_by_id(trial, name, id));
            continue;
        }
        json_object_foreach (members, member, value) {
            misses = misses || json_object_get(json_object_get(has, heir), member) == NULL;
        }
        lost += misses && (!is_staff || has_device(trial->after, who, heir));
    }
    return lost == 0 && stops ? 1 : lost;
}

static void expect_record(json_t *expected, const struct trial *trial, const char *type,
                          const char *name)
{
    bool is_target = yk_text_is(trial->edit.target, name);
    int lost = is_target ? 0 : count_lost(trial, "root", name);
    json_t *staff = json_object();

    for (size_t i = 1; i < COUNT(accounts); i++) {
        bool counts = is_target ? has_record(trial->after, "root", type, name) &&
                                      !has_record(trial->after, accounts[i], type, name)
                                : !yk_text_is(trial->edit.target, accounts[i]);

        if (counts && count_lost(trial, accounts[i], name) > 0) {
            json_object_set(staff, accounts[i], json_true());
        }
    }
    if (lost > 0) {
        json_object_set_new(expected, text("%s %s", type, name), json_integer(lost));
    } else if (json_object_size(staff) > 0) {
        json_object_set(expected, text("%s %s", type, name), staff);
    }
    json_decref(staff);
}

/* Returns the new object {"TYPE NAME": lost screens, or the accounts for which it stops}. */
static json_t *expect(const struct trial *trial)
{
    json_t *expected = json_object(), *screen = NULL;
    size_t i = 0;

    for (i = 0; i < COUNT(presets); i++) {
        int lost = count_lost(trial, "schedule", presets[i]);

        expect_record(expected, trial, "salvo", presets[i]);
        if (lost > 0) {
            json_object_set_new(expected, text("schedule %s", presets[i]), json_integer(lost));
        }
    }
    for (i = 0; i < COUNT(walls); i++) {
        expect_record(expected, trial, "wall", walls[i]);
    }
    json_array_foreach (json_object_get(json_object_get(trial->before, "root"), "screens"), i,
                        screen) {
        const char *id = yk_text_of(screen, "id");
        const char *heir = yk_text_is(id, trial->edit.gone) ? trial->edit.successor : id;
        const json_t *now = find_item(json_object_get(trial->after, "root"), "screens", "id", heir);

        if (now != NULL && !yk_text_is(id, trial->edit.successor) &&
            yk_text_of(screen, "follows") != NULL && yk_text_of(now, "follows") == NULL) {
            json_object_set_new(expected, text("link %s", yk_text_of(screen, "name")),
                                json_integer(1));
        }
    }
    return expected;
}

/* ---- the comparison */

/* Returns a new object like that of `expect`. */
static json_t *read_impact(const json_t *impact)
{
    static const char *const types[] = {"schedule", "salvo", "wall", "link"};
    json_t *named = json_object(), *item = NULL, *account = NULL;
    size_t i = 0, j = 0;

    json_array_foreach (json_object_get(impact, "dependents"), i, item) {
        const char *key = text("%s %s", yk_text_of(item, "type"), yk_text_of(item, "name"));
        const json_t *only_for = json_object_get(item, "only_for");

        for (j = 0; j < COUNT(types); j++) {
            if (yk_text_is(yk_text_of(item, "type"), types[j]) && only_for == NULL) {
                json_object_set(named, key, json_object_get(item, "lost"));
            }
        }
        json_array_foreach (json_object_get(only_for, "accounts"), j, account) {
            json_object_set(yk_object_in(named, key), json_string_value(account), json_true());
        }
    }
    return named;
}

/* Takes over both objects. */
static void assert_same(uint64_t seed, json_t *got, json_t *expected)
{
    json_t *all = json_copy(got), *value = NULL;
    const char *key = NULL;

    json_object_update(all, expected);
    json_object_foreach (all, key, value) {
        if (!json_equal(json_object_get(got, key), json_object_get(expected, key))) {
            json_dumpf(json_pack("{s:O, s:O?, s:O?}", "calls", story, "got",
                                 json_object_get(got, key), "expected",
                                 json_object_get(expected, key)),
                       stderr, JSON_INDENT(1));
            ck_abort_msg("EDIT_SEED=%d: \"%s\" is wrong; see above", (int)seed, key);
        }
    }
    json_decref(json_pack("[o, o, o]", all, got, expected));
}

/* Returns how many things the edit has broken; -1: it was refused. */
static int try_edit(uint64_t seed)
{
    struct trial trial = {.edit = random_edit(), .before = try_everything()};
    const struct edit *edit = &trial.edit;
    int broken = -1;

    try_call(text("root POST /salvos/%s/run {'partial':true}", PICK(presets)));
    if (edit->gone != NULL) {
        bar_stop(edit->gone);
        bar_pass(YK_SECOND);
    }

    json_t *impact = ask(text("root POST /impact {'edits':[{'method':'%s','path':'%s','body':%s}]}",
                              edit->method, edit->path, edit->body));
    bool is_made = try_call(text("root %s %s %s", edit->method, edit->path, edit->body));

    ck_assert_int_eq(is_made, yk_text_of(impact, "refusal") == NULL);
    if (is_made) {
        trial.after = try_everything();

        json_t *expected = expect(&trial);

        broken = (int)json_object_size(expected);
        assert_same(seed, read_impact(impact), expected);
    } else if (edit->gone != NULL) {
        bar_power(edit->gone, true);
        bar_pass(YK_SECOND);
    }
    json_decref(trial.before);
    json_decref(trial.after);
    return broken;
}

/* Returns a new object with all that each account sees of the schedules. */
static json_t *read_schedules(void)
{
    json_t *views = json_object();

    for (size_t i = 0; i < COUNT(accounts); i++) {
        const char *who = accounts[i];
        const json_t *state = ask(text("%s GET /state", who));
        json_t *days = trace_get(text("%s GET /week", who), "days");

        ck_assert_uint_eq(json_array_size(days), 7);
        json_object_set(views, text("%s week", who), days);
        json_object_set(views, text("%s schedules", who), json_object_get(state, "schedules"));
        json_object_set(views, text("%s upcoming", who), json_object_get(state, "upcoming"));
        json_object_set(views, text("%s note", who),
                        find_item(state, "notes", "what", "schedules"));
    }
    return views;
}

static uint64_t number_from(const char *variable, uint64_t usual)
{
    const char *value = getenv(variable);

    return value != NULL ? strtoull(value, NULL, 10) : usual;
}

static void try_sites(bool has_child)
{
    uint64_t first = number_from("EDIT_SEED", 1), count = number_from("EDIT_SITES", 50);
    int made = 0, harmful = 0;

    for (uint64_t seed = first; seed < first + count; seed++) {
        open_random_site(seed);
        if (has_child) {
            trace_use_child();
            trace_restart();
        }
        for (int i = 0; i < EDITS_A_SITE; i++) {
            int broken = try_edit(seed);

            made += broken >= 0;
            harmful += broken > 0;
        }

        json_t *cached = read_schedules();

        trace_restart();
        assert_same(seed, cached, read_schedules());
    }
    printf("%d edits, of which %d broke something\n", made, harmful);
    ck_assert_int_ge(4 * harmful, made);
    ck_assert_int_ge(2 * (uint64_t)made, count * EDITS_A_SITE);
    ck_assert(has_child ? trace_children >= count * EDITS_A_SITE : trace_children == 0);
}

/* ---- what owners configure */

static const char *const loss_types[] = {"setting", "link",     "fallback", "desk",
                                         "date",    "deferral", "account"};
static const char *const dates[] = {"2027-01-15", "2027-01-16", "2027-01-18"};
static const char *const usb_sources[] = {"a1-input", "b1-input", "camera", "stick"};

/* The rig has no USB nodes left, so these are stored and offline. The input nodes are keyboards. */
static void store_usb_nodes(void)
{
    json_t *records = json_object_get(bar.disk, "records");

    bar_pass(YK_SECOND);
    bar_control(false);
    for (size_t i = 0; i < COUNT(usb_sources); i++) {
        const char *id = usb_sources[i];
        bool is_keyboard = strstr(id, "-input") != NULL;

        json_object_set_new(yk_object_in(records, "devices"), id,
                            json_pack("{s:s, s:s, s:s, s:b}", "role", "producer", "kind", "usb",
                                      "name", id, "input", is_keyboard));
        if (is_keyboard) {
            json_t *computers = chance(50) ? json_pack("[s, s]", "s1", "s2")
                                           : json_pack("[s, s]", PICK(sources), "s0");

            json_object_set_new(yk_object_in(records, "box_nodes"), id,
                                json_pack("{s:{s:o}}", "export", "computers", computers));
        }
    }
    json_object_set_new(
        yk_object_in(records, "devices"), "port",
        json_pack("{s:s, s:s, s:s}", "role", "consumer", "kind", "usb", "name", "port"));
    trace_restart();
}

static void configure_screen(const char *id)
{
    static const char *const values[] = {
        "'mute':true",     "'mute':false",         "'volume':40",     "'volume':100",
        "'rotate':90",     "'fallback':'s1'",      "'fallback':'s2'", "'power':'auto'",
        "'captions':true", "'mode':'1280x720@50'", "'bezel':'12,20'"};

    if (chance(50)) {
        bar_node(id)->traits.can &=
            (yk_setting_set)dice_below(&dice, YK_SETTINGS_ALL) | YK_SETTING_BIT(YK_SETTING_TILE);
        bar_describe(id);
    }
    try_call(text("root POST /switch {'screens':['%s'],'source':'%s'}", id, PICK(sources)));
    for (size_t i = 0; i < 4; i++) {
        try_call(text("root POST /switch {'screens':['%s'],'set':{%s}}", id, PICK(values)));
    }
    try_call(text("root PUT /screens/%s {'note':'Behind %s','place':%d}", id, id,
                  (int)dice_below(&dice, 9)));
    if (chance(30)) {
        try_call(text("root PUT /silences/%s {'minutes':600}", id));
    }
    if (chance(20)) {
        try_call(text("%s PUT /locks {'screens':['%s'],'minutes':600}", PICK(accounts), id));
    }
}

static const char *random_date_changes(const char *date)
{
    static const char *const times[] = {"[]", "[]", "['23:00']", "['21:00','23:30']"};
    char changes[256] = "";

    for (size_t i = 0; i < COUNT(presets); i++) {
        if (chance(35)) {
            yk_append(changes, sizeof changes, ",", "{'schedule':'%s','times':%s}", presets[i],
                      PICK(times));
        }
    }
    if (chance(30)) {
        yk_append(changes, sizeof changes, ",", "{'salvo':'%s','times':['20:00']}", PICK(presets));
    }
    return text("{'name':'Day %s','changes':[%s]}", date, changes);
}

static void configure_site(void)
{
    store_usb_nodes();
    /* No name may equal an ID, or that ID would select the replacement that gets the name. */
    try_call("root PUT /screens/spare {'name':'Reserve'}");
    for (size_t i = 0; i < COUNT(screens); i++) {
        configure_screen(screens[i]);
    }
    for (size_t i = 0; i < COUNT(sources); i++) {
        try_call(text("root PUT /sources/%s {'name':'Feed %zu'}", sources[i], i));
        try_call(text("root PUT /sources/%s {'note':'Rack "
                      "%zu','preview':%s,'favourites':[{'channel':'7','name':'News'}]}",
                      sources[i], i, chance(50) ? "true" : "false"));
    }
    try_call(text("root PUT /sources/camera {'belongs':'%s'}", chance(50) ? "a1" : "s1"));
    for (size_t i = 0; i < COUNT(dates); i++) {
        try_call(text("root PUT /exceptions/%s %s", dates[i], random_date_changes(dates[i])));
    }
    for (size_t i = 0; i < COUNT(presets); i++) {
        const char *who = PICK(accounts);

        try_call(
            text("%s POST /schedules/%s/%s {}", who, presets[i], chance(50) ? "skip" : "delay"));
    }
}

/* Sets `who` for the edits that an operator can make. */
static struct edit random_owners_edit(const char **who)
{
    static const char *const timings[] = {
        "{'enabled':false}",        "{'times':['21:00']}",
        "{'days':['sat','sun']}",   "{'days':['fri'],'name':'Friday'}",
        "{'name':'Evening'}",       "{'date':'2027-01-18'}",
        "{'except':['2027-01-15']}"};
    const char *schedule = PICK(presets), *date = PICK(dates), *screen = random_screen();
    const char *usb_source = chance(50) ? "camera" : "stick", *source = PICK(sources);
    uint64_t kind = dice_below(&dice, 16);

    *who = kind < 5 ? PICK(accounts) : "root";
    switch (kind) {
    case 0:
        return make_edit("DELETE", "schedules", schedule, "{}");
    case 1:
    case 2:
        return make_edit("PUT", "schedules", schedule, PICK(timings));
    case 3:
        return make_edit("DELETE", "exceptions", date, "{}");
    case 4:
        return make_edit("PUT", "exceptions", date, random_date_changes(date));
    case 5:
        return make_edit("PUT", "sources", usb_source,
                         text("{'belongs':'%s'}", chance(50) ? "a1" : "s1"));
    case 6:
        return chance(50)
                   ? make_edit("PUT", "screens", "port", text("{'belongs':'%s'}", source))
                   : make_edit("PUT", "screens", screen, text("{'follows':'%s'}", random_screen()));
    case 7:
        return chance(50)
                   ? make_edit("DELETE", "accounts", accounts[1 + dice_below(&dice, 4)], "{}")
                   : make_edit("PUT", "salvos", schedule, "{'name':'Opening'}");
    case 8:
        return bar_node("s1")->core != NULL && bar_node("s2")->core != NULL
                   ? hand_over("sources", source, chance(30) ? NULL : PICK(sources))
                   : random_edit();
    default:
        return random_edit();
    }
}

static json_t *read_facts(void)
{
    bar_pass(YK_SECOND); /* for the screens' answers, and the save */
    return facts_read(ask("root GET /state"));
}

/* Returns a new object like that of facts_lost. Adds its keys' types to `types`. */
static json_t *read_losses(const json_t *impact, json_t *types)
{
    json_t *named = json_object(), *item = NULL, *setting = NULL;
    size_t i = 0, j = 0;

    json_array_foreach (json_object_get(impact, "dependents"), i, item) {
        const char *type = yk_text_of(item, "type"), *name = yk_text_of(item, "name");

        type = yk_text_is(type, "deleted-date") ? "date" : type;
        json_object_set(types, type, json_true());
        json_array_foreach (json_object_get(item, "settings"), j, setting) {
            json_object_set(named, text("%s %s", json_string_value(setting), name), json_true());
        }
        for (j = 0; j < COUNT(loss_types); j++) {
            if (yk_text_is(type, loss_types[j]) && !yk_text_is(type, "setting")) {
                json_object_set(
                    named,
                    text("%s %s", type, yk_text_is(type, "date") ? yk_text_of(item, "date") : name),
                    json_true());
            }
        }
    }
    return named;
}

static void try_owners_edit(uint64_t seed, json_t *types)
{
    const char *who = NULL;
    struct edit edit = random_owners_edit(&who);
    json_t *before = read_facts();

    if (edit.gone != NULL) {
        bar_stop(edit.gone);
        bar_pass(YK_SECOND);
    }

    json_t *impact = ask(text("%s POST /impact {'edits':[{'method':'%s','path':'%s','body':%s}]}",
                              who, edit.method, edit.path, edit.body));

    if (try_call(text("%s %s %s %s", who, edit.method, edit.path, edit.body))) {
        json_t *after = read_facts();
        const struct facts_edit request = {edit.path, edit.body, edit.gone, edit.successor};

        assert_same(seed, read_losses(impact, types), facts_lost(before, after, &request));
        ck_assert_pstr_eq(yk_text_of(impact, "refusal"), NULL);
        json_decref(after);
    } else {
        ck_assert_uint_eq(json_array_size(json_object_get(impact, "dependents")), 0);
        if (edit.gone != NULL) {
            bar_power(edit.gone, true);
        }
    }
    json_decref(before);
}

START_TEST(the_check_names_all_that_owners_have_configured_and_lose)
{
    uint64_t first = number_from("EDIT_SEED", 1), count = number_from("EDIT_SITES", 50);
    json_t *types = json_object();

    for (uint64_t seed = first; seed < first + count; seed++) {
        open_random_site(seed);
        configure_site();
        for (int i = 0; i < 2 * EDITS_A_SITE; i++) {
            try_owners_edit(seed, types);
        }
    }
    for (size_t i = 0; count >= 50 && i < COUNT(loss_types); i++) {
        ck_assert_msg(yk_flag_of(types, loss_types[i]), "no edit has lost a %s", loss_types[i]);
    }
    json_decref(types);
}
END_TEST

START_TEST(the_check_names_what_breaks_and_schedules_stay_current)
{
    try_sites(false);
}
END_TEST

START_TEST(the_same_holds_if_a_child_computes_the_answers)
{
    trace_children = 0;
    try_sites(true);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_check_names_what_breaks_and_schedules_stay_current,
                                  the_same_holds_if_a_child_computes_the_answers,
                                  the_check_names_all_that_owners_have_configured_and_lose, NULL};

    return suite_main("control random edits", tests);
}
