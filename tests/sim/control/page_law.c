#include "page_law.h"

#include <stdio.h>

#include "base/refusal.h"
#include "history.h"

#define PAGES 2
#define LOOK_INTERVAL (100 * YK_MS)
#define LOOKS_MAX 10

/* Each role, with all rooms and with some. */
static const char *const accounts[] = {"root", "marc", "sven", "vera", "ada", "anna", "sam", "vic"};

static const char *const setup[] = {
    "rooms/Deck {'screens':['patio']}",
    "accounts/sven {'role':'staff'}",
    "accounts/ada {'role':'admin','rooms':['Deck']}",
    "accounts/sam {'role':'staff','rooms':['Bar','Deck']}",
    "accounts/vic {'role':'viewer','rooms':['Deck']}",
    "salvos/deck {'lines':[{'screen':'patio','source':'sat'}]}",
    "schedules/late {'salvo':'deck','date':'2027-03-01','times':['23:00']}",
    "salvos/all {'lines':[{'screen':'*','source':'news'}]}",
    "schedules/close {'salvo':'all','date':'2027-03-01','times':['23:00']}"};

/* None of these changes who may switch tv-1, tv-2 and tv-10, which other laws rely on. */
static const char *const edits[] = {
    "PUT /rooms/Deck {'screens':['patio','seat'],'sources':['keys']}",
    "PUT /rooms/Deck {'screens':['patio'],'sources':[]}",
    "PUT /rooms/Deck {'screens':['seat']}",
    "PUT /accounts/vic {'rooms':['Bar']}",
    "PUT /accounts/vic {'rooms':['Deck']}",
    "PUT /accounts/sam {'role':'viewer'}",
    "PUT /accounts/sam {'role':'staff'}",
    "PUT /site {'name':'Anchor'}",
    "PUT /site {'name':null}",
    "PUT /sources/sat {'name':'Dish','note':'Final'}",
    "PUT /sources/sat {'name':'Satellite','note':''}",
    "PUT /salvos/deck {'lines':[{'screen':'tv-1','source':'sat'}]}",
    "PUT /salvos/deck {'lines':[{'screen':'patio','source':'pc'}]}",
    "PUT /salvos/deck {'by_room':true,'lines':[{'screen':'*','source':'sat'}]}",
    "DELETE /salvos/deck",
    "POST /boxes {'code':'7KQ2-M9XD-4TFB','name':'Lobby','address':'10.0.1.1'}",
    "POST /identify {'screens':['*']}"};

static const char *const deferrals[] = {"close/delay {}", "close/delay {'minutes':60}",
                                        "close/skip {}",  "close/restore {}",
                                        "late/skip {}",   "late/restore {}"};

static struct page {
    const char *account; /* NULL: it is closed */
    json_t *model;
    size_t applied; /* the number of bar.events that it has seen */
} pages[PAGES];

static struct dice dice;

#define ITEM_OF(list) (list)[dice_below(&dice, sizeof(list) / sizeof *(list))]

/* Removes what changes with time alone, and is only sent once a minute. */
static void remove_clocks(json_t *view)
{
    const char *why = yk_text_of(view, "why");

    json_object_del(view, "left_ms");
    json_object_del(json_object_get(view, "lock"), "left_ms");
    if (why != NULL && strstr(why, " ago") != NULL) {
        const char *age = strstr(why, "last seen ");

        json_object_set_new(view, "why",
                            json_sprintf("%.*s%s", (int)(age - why), why, strstr(age, " ago")));
    }
}

/* Turns each list into an object by ID. Notes come with each heartbeat, and `may_undo` with the
 * answers to a panel, so no event has them. */
static json_t *model_of(const json_t *state)
{
    json_t *model = json_deep_copy(state);
    json_t *list = NULL;
    const char *name = NULL;

    json_object_del(model, "event");
    json_object_del(model, "notes");
    json_object_del(json_object_get(model, "me"), "may_undo");
    json_object_del(json_object_get(model, "site"), "time");
    json_object_del(json_object_get(model, "site"), "clock_ahead_ms");
    json_object_foreach (model, name, list) {
        if (json_is_array(list)) {
            json_t *table = json_object();

            for (size_t i = 0; i < json_array_size(list); i++) {
                remove_clocks(json_array_get(list, i));
                json_object_set(table, yk_text_of(json_array_get(list, i), "id"),
                                json_array_get(list, i));
            }
            json_object_set_new(model, name, table);
        }
    }
    return model;
}

static void apply(struct page *page, const json_t *event)
{
    const char *what = yk_text_of(event, "what");
    json_t *view = json_deep_copy(json_object_get(event, what));
    const char *id = yk_text_of(view, "id");
    char plural[32] = "";

    yk_append(plural, sizeof plural, "", "%ss", what);
    remove_clocks(view);
    if (yk_text_is(what, "site")) {
        json_object_del(view, "id");
        json_object_set(page->model, "site", view);
    } else if (yk_text_is(what, "boxes") && yk_flag_of(view, "gone")) {
        json_object_del(page->model, what);
    } else if (yk_text_is(what, "upcoming") || yk_text_is(what, "boxes")) {
        json_object_set(page->model, what, view);
    } else if (yk_text_is(what, "account") && yk_text_is(id, page->account)) {
        json_object_update_existing(json_object_get(page->model, "me"), view);
    } else if (yk_flag_of(view, "gone")) {
        json_object_del(json_object_get(page->model, plural), id);
    } else {
        json_object_set(json_object_get(page->model, plural), id, view);
    }
    json_decref(view);
}

static void apply_events(struct page *page)
{
    for (; page->applied < json_array_size(bar.events); page->applied++) {
        const json_t *item = json_array_get(bar.events, page->applied);

        if (yk_text_is(json_string_value(json_array_get(item, 0)), page->account)) {
            apply(page, json_array_get(item, 1));
        }
    }
}

static void print_differences(const char *path, json_t *open, json_t *fresh)
{
    if (json_is_object(open) && json_is_object(fresh)) {
        json_t *both = json_copy(open);
        json_t *value = NULL;
        const char *key = NULL;

        json_object_update(both, fresh);
        json_object_foreach (both, key, value) {
            char below[256] = "";

            yk_append(below, sizeof below, "", "%s/%s", path, key);
            print_differences(below, json_object_get(open, key), json_object_get(fresh, key));
        }
        json_decref(both);
    } else if (!json_equal(open, fresh)) {
        json_t *pair = json_pack("{s:O?, s:O?}", "open", open, "fresh", fresh);

        printf("%s ", path);
        json_dumpf(pair, stdout, 0);
        printf("\n");
        json_decref(pair);
    }
}

static void open_page(struct page *page, const char *account)
{
    bar.watches = true;

    const json_t *state = bar_wait(bar_call("%s GET /state", account));

    bar.watches = false;
    if (yk_integer_of(state, "status") == 200) { /* else control could not load its accounts */
        *page = (struct page){account, model_of(state), (size_t)yk_integer_of(state, "event")};
    }
}

static void check_page(struct page *page)
{
    for (int look = 0;; look++) {
        json_t *fresh = model_of(bar_wait(bar_call("%s GET /state", page->account)));

        apply_events(page);
        if (json_equal(page->model, fresh)) {
            json_decref(fresh);
            return;
        }
        if (look == LOOKS_MAX) {
            print_differences("", page->model, fresh);
            history_fail("an-open-page-equals-a-fresh-one", "%s", page->account);
        }
        json_decref(fresh);
        bar_pass(LOOK_INTERVAL);
    }
}

static void close_page(struct page *page)
{
    check_page(page);
    history_count(EVENT_PAGE_CHECKED, true);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_UNWATCH, .as.account = page->account});
    json_decref(page->model);
    *page = (struct page){0};
}

void page_law_begin(uint64_t seed)
{
    dice = dice_of(seed, 2);
    for (size_t i = 0; i < sizeof setup / sizeof *setup; i++) {
        if (yk_integer_of(bar_wait(bar_call("root PUT /%s", setup[i])), "status") != 200) {
            history_fail("set-up", "%s", setup[i]);
        }
    }
}

void page_law_act(void)
{
    struct page *page = &pages[dice_below(&dice, PAGES)];
    const char *other = pages[(page - pages + 1) % PAGES].account;

    if (page->account == NULL && dice_chance(&dice, 40)) {
        open_page(page, other != NULL && dice_chance(&dice, 500) ? other : ITEM_OF(accounts));
    } else if (page->account != NULL && dice_chance(&dice, 150)) {
        close_page(page);
    } else if (page->account != NULL && dice_chance(&dice, 200)) {
        bar_call("root %s", ITEM_OF(edits));
    } else if (page->account != NULL && dice_chance(&dice, 200)) {
        const char *account = ITEM_OF(accounts);

        bar_call("%s POST /schedules/%s", account, ITEM_OF(deferrals));
    }
}

void page_law_end(void)
{
    for (struct page *page = pages; page < pages + PAGES; page++) {
        if (page->account != NULL) {
            close_page(page);
        }
    }
}
