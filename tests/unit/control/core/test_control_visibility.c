/* Random activity on random sites. Nothing that an account with limited rooms receives may name a
 * device that no admin has put in its rooms or offered to it.
 *
 * The account may learn the ID, but not the name, of:
 * - a source that somebody has sent to one of its screens;
 * - the port of a computer that it knows, and a port without a room that its switch has changed;
 * - the box that runs one of its devices;
 * - a device that is gone.
 *
 * VISIBILITY_SITES=N tries N sites, and VISIBILITY_SEED=N starts with that one. */
#include "visibility_site.h"

#define OPENAPI "src/servers/control/openapi.json"
#define ACTIONS_A_SITE 60
#define ACTIONS_A_READING 20
#define OPERATOR (&site.accounts[1])
#define EACH_ACCOUNT(at) \
    for (struct account * (at) = site.accounts; (at) < site.accounts + COUNT(site.accounts); (at)++)

/* What an account has been entitled to at some time. */
struct knowledge {
    bool ids[BAR_NODES_MAX];
    bool names[NAMES_MAX];
};

static const char *const presets[] = {"p0", "p1", "p2", "p3", "p4", "p5"};
static const char *const walls[] = {"w0", "w1", "w2"};

static struct knowledge known[COUNT(site.accounts)];
static uint64_t seed;
static json_t *api_paths;
static struct {
    unsigned accepted, refused, events, rows, hidden;
} totals;

/* ---- the oracle */

static bool is_desk_part(const struct device *device)
{
    return device->type == KEYBOARD ||
           (device->type == USB_DEVICE && device->owner != nullptr && !is_source(device->owner));
}

/* A keyboard is available where its desk is, also a stored one. */
static bool is_in_rooms(const struct account *account, const struct device *device)
{
    unsigned of_desk = is_desk_part(device) && !device->owner->is_gone ? device->owner->rooms : 0;

    return !device->is_gone && ((device->rooms | of_desk) & account->rooms) != 0;
}

static bool is_given(const struct account *account, const struct device *device)
{
    return is_in_rooms(account, device) || account->content == device || device->is_everywhere ||
           (device->is_stored && !is_desk_part(device));
}

static bool knows_id(const struct knowledge *knows, const struct device *device)
{
    bool is_port = !is_source(device) && device->owner != nullptr;

    return knows->ids[device - site.devices] || device->is_gone ||
           (is_port && knows->ids[device->owner - site.devices]);
}

static void update_knowledge(void)
{
    EACH_ACCOUNT (account) {
        struct knowledge *knows = &known[account - site.accounts];

        EACH_DEVICE (device) {
            const struct device *owner = device->owner;
            bool is_own = !device->is_gone && is_given(account, device);
            bool is_input = device->type == KEYBOARD || device->type == COMPUTER_PORT;

            knows->ids[device - site.devices] |=
                is_own || (!device->is_gone && knows_id(knows, device));
            for (size_t i = 0; is_own && i < site.names; i++) {
                knows->names[i] |= device->names[i] || (is_input && owner->names[i]);
            }
        }
    }
}

/* ---- the check */

struct reading {
    const struct account *account;
    struct knowledge *knows;
    const char *request; /* an answer may repeat its words */
    const json_t *whole;
};

static void fail_with(const struct reading *reading, const char *problem)
{
    json_dumpf(json_pack("{s:O, s:O}", "story", site.story, "received", reading->whole), stderr,
               JSON_INDENT(1));
    ck_abort_msg("VISIBILITY_SEED=%d: %s of %s %s; see above", (int)seed, reading->request,
                 reading->account->name, problem);
}

/* The device with the longest ID at the start of a text; nullptr: none. */
static const struct device *device_at(const char *at)
{
    const struct device *found = nullptr;

    if (at == nullptr || (strncmp(at, "box-", 4) != 0 && strncmp(at, "node", 4) != 0)) {
        return nullptr;
    }
    EACH_DEVICE (device) {
        if (strncmp(at, device->id, strlen(device->id)) == 0 &&
            (found == nullptr || strlen(device->id) > strlen(found->id))) {
            found = device;
        }
    }
    return found;
}

static void check_text(const struct reading *reading, const char *member, const char *value)
{
    for (const char *at = value; *at != 0; at++) {
        const struct device *device = device_at(at);
        size_t name = 0;

        if (device != nullptr) {
            if (!knows_id(reading->knows, device) &&
                strstr(reading->request, device->id) == nullptr) {
                fail_with(reading, text("has the ID %s in \"%s\": %s", device->id, member, value));
            }
            at += strlen(device->id) - 1;
        } else if (strncmp(at, "name", 4) == 0 && strspn(at + 4, "0123456789") == 3 &&
                   at[7] == 'q' && !reading->knows->names[name = strtoul(at + 4, nullptr, 10)] &&
                   strstr(reading->request, text(NAME, name)) == nullptr) {
            fail_with(reading, text("has " NAME " in \"%s\": %s", name, member, value));
        }
    }
}

static void learn_source(const struct reading *reading, const json_t *object, const char *member)
{
    const struct device *source = device_at(yk_text_of(object, member));

    if (source != nullptr && is_source(source)) {
        reading->knows->ids[source - site.devices] = true;
    }
}

/* Finds the sources of the account's screens, in their views and in the lines about them. */
static void learn_routes(const struct reading *reading, json_t *value)
{
    static const char *const routes[] = {"shows", "before", "source", "showing"};
    static const char *const settings[] = {"settings", "asked_settings", "set", "was"};
    const char *id = yk_text_of(value, "screen"), *key = nullptr;
    const struct device *screen = device_at(id != nullptr ? id : yk_text_of(value, "id"));
    json_t *item = nullptr;
    size_t i = 0;

    if (screen != nullptr && is_usb(screen) && screen->rooms == 0 &&
        (yk_flag_of(value, "follower") || yk_flag_of(value, "released"))) {
        reading->knows->ids[screen - site.devices] = true;
    }
    if (screen != nullptr && !is_source(screen) && reading->knows->ids[screen - site.devices] &&
        !yk_text_is(yk_text_of(value, "outcome"), "forbidden")) {
        for (i = 0; i < COUNT(routes); i++) {
            learn_source(reading, value, routes[i]);
            learn_source(reading, json_object_get(value, settings[i]), "fallback");
        }
        learn_source(reading, json_object_get(value, "asked"), "source");
    }
    json_object_foreach (value, key, item) {
        learn_routes(reading, item);
    }
    json_array_foreach (value, i, item) {
        learn_routes(reading, item);
    }
}

static void check_value(const struct reading *reading, const char *member, json_t *value)
{
    const struct device *device = device_at(yk_text_of(value, "id"));
    const char *key = nullptr;
    json_t *item = nullptr;
    size_t i = 0;

    if (json_is_string(value)) {
        check_text(reading, member, json_string_value(value));
    }
    json_object_foreach (value, key, item) {
        if (device == nullptr || !yk_text_is(key, "box") ||
            !yk_text_is(json_string_value(item), box_id(device->box))) {
            check_text(reading, member, key);
            check_value(reading, key, item);
        }
    }
    json_array_foreach (value, i, item) {
        check_value(reading, member, item);
    }
}

static struct reading check(const struct account *account, const char *request, json_t *value)
{
    struct reading reading = {account, &known[account - site.accounts], request, value};

    learn_routes(&reading, value);
    check_value(&reading, "", value);
    return reading;
}

static void check_events(void)
{
    json_t *event = nullptr;
    size_t i = 0;

    update_knowledge();
    EACH_ACCOUNT (account) { /* a line can precede the view that has its source */
        json_t *own = json_array();

        json_array_foreach (bar.events, i, event) {
            if (yk_text_is(json_string_value(json_array_get(event, 0)), account->name)) {
                json_array_append(own, json_array_get(event, 1));
            }
        }
        totals.events += (unsigned)json_array_size(own);
        learn_routes(&(struct reading){.knows = &known[account - site.accounts]}, own);
        json_array_foreach (own, i, event) {
            check(account, "an event", event);
        }
        json_decref(own);
    }
    json_array_clear(bar.events);
}

static json_t *use(const struct account *account, const char *request)
{
    json_t *answer = ask(account->name, request);

    check_events();
    check(account, request, answer);
    return answer;
}

/* The lists follow the present rights exactly. Only All rooms can lapse, which the oracle omits. */
static void check_state(const struct account *account)
{
    json_t *state = ask(account->name, "GET /state"), *view = nullptr;
    struct reading reading = check(account, "GET /state", state);
    size_t i = 0;

    EACH_DEVICE (device) {
        bool is_listed = false;

        json_array_foreach (json_object_get(state, is_source(device) ? "sources" : "screens"), i,
                            view) {
            is_listed |= yk_text_is(yk_text_of(view, "id"), device->id);
        }
        if (is_listed ? !is_given(account, device) : is_in_rooms(account, device)) {
            fail_with(&reading, text("%s %s", is_listed ? "lists" : "lacks", device->id));
        }
        totals.hidden += !is_listed;
    }
}

/* ---- words for requests */

/* An ID, a name, or a misspelling that asks for a suggestion. */
static const char *word_for(const struct device *device)
{
    if (device == nullptr) {
        return "nothing";
    }
    if (chance(90)) {
        return device->id;
    }
    return text("%.*s", (int)strcspn(device->file_name, chance(50) ? " " : "q"), device->file_name);
}

/* Mostly one that the account has; nullptr stands for the admin. */
static const char *word_of(const struct account *account, enum type first, enum type last)
{
    const struct device *device = pick(first, last);

    for (int tries = chance(90) ? 20 : 0;
         tries > 0 && account != nullptr && device != nullptr && !is_given(account, device);
         tries--) {
        device = pick(first, last);
    }
    return word_for(device);
}

static const char *screens_of(const struct account *account)
{
    switch (dice_below(&dice, 10)) {
    case 0:
        return "*";
    case 1:
        return text("room:%s", PICK(rooms));
    case 2:
        return PICK(walls);
    default:
        return word_of(account, SCREEN, RECEIVER);
    }
}

static const char *video_of(const struct account *account)
{
    return word_of(account, FIRST_SOURCE, TRANSMITTER);
}

static const char *line_of(const struct account *account)
{
    bool is_for_port = chance(20);
    const char *screen =
        is_for_port ? word_of(account, USB_PORT, COMPUTER_PORT) : screens_of(account);
    const char *source = is_for_port ? word_of(account, USB_DEVICE, KEYBOARD) : video_of(account);

    return chance(85) ? text("{'screen':'%s','source':'%s'}", screen, source)
                      : text("{'screen':'%s','set':{'fallback':'%s'}}", screen, source);
}

static const char *preset_of(const struct account *account)
{
    const char *first = line_of(account);
    const char *second = chance(50) ? text(",%s", line_of(account)) : "";
    const char *channels =
        chance(25) ? text(",'channels':{'%s':'7'}", word_of(account, TUNER, TUNER)) : "";

    if (chance(20)) {
        return text("{'record':['%s'],'settings':true,'record_channels':true}",
                    screens_of(account));
    }
    return text("{'lines':[%s%s]%s%s}", first, second, channels,
                account == nullptr && chance(40) ? ",'by_room':true" : "");
}

/* An edit that POST /impact can also check. */
static const char *edit_of(const struct account *account, bool is_check)
{
    const char *path = nullptr, *body = nullptr;

    if (chance(65)) {
        path = text("/salvos/%s", PICK(presets));
        body = preset_of(account);
    } else {
        const char *left = word_of(account, SCREEN, RECEIVER);

        path = text("/walls/%s", PICK(walls));
        body = text("{'layout':'1x2','screens':['%s','%s']}", left,
                    word_of(account, SCREEN, RECEIVER));
    }
    return is_check
               ? text("POST /impact {'edits':[{'method':'PUT','path':'%s','body':%s}]}", path, body)
               : text("PUT %s %s", path, body);
}

/* Times in a few minutes, so that they pass during the test. */
static const char *schedule_of(const char *preset)
{
    unsigned minute = (unsigned)(bar.now / (60 * YK_SECOND) + dice_between(&dice, 1, 2));

    return text("PUT /schedules/%s {'salvo':'%s','times':['%02u:%02u']," DAILY "}", preset, preset,
                8 + minute / 60, minute % 60);
}

/* What any account may try. */
static const char *request_of(const struct account *account)
{
    const char *how = chance(70) ? "'partial':true" : chance(50) ? "'dry':true" : "'dry':false";
    const char *screens = screens_of(account), *preset = PICK(presets);

    switch (dice_below(&dice, 22)) {
    case 0:
        return "POST /undo {'partial':true}";
    case 1:
        return text("POST /switch {'screens':['%s'],'previous':true,%s}", screens, how);
    case 2:
        return text("POST /switch {'screens':['%s'],'set':{'tv_channel':'5'},%s}",
                    word_of(account, TUNER, TUNER), how);
    case 3:
        return text("POST /switch {'screens':['%s'],'set':{'power':'on'},%s}", screens, how);
    case 4:
        return text("PUT /locks {'screens':['%s'],'minutes':1}",
                    word_of(account, SCREEN, COMPUTER_PORT));
    case 5:
    case 6:
    case 7:
    case 8:
        return edit_of(account, chance(25));
    case 9:
    case 10:
        return text("POST /salvos/%s/run {%s}", preset, how);
    case 11:
    case 12:
        return schedule_of(preset);
    case 13:
        return text("POST /schedules/%s/%s", preset, chance(50) ? "skip" : "delay {'minutes':1}");
    case 14:
        return text("POST /sources/%s/presentation {'screens':['%s'],'dry':true}",
                    word_of(account, LAPTOP, LAPTOP), screens);
    case 15:
        return chance(50)
                   ? text("POST /identify {'screens':['%s']}", screens)
                   : text("PUT /sources/%s {'note':'x'}", word_of(account, FIRST_SOURCE, KEYBOARD));
    default:
        return text("POST /switch {'lines':[%s],%s}", line_of(account), how);
    }
}

/* ---- what only the admin, or nobody, does */

static void stop_node(struct device *device)
{
    if (bar_node(device->id)->core != nullptr) {
        tell(text("%s stops", device->id));
        bar_stop(device->id);
    }
    bar_pass(YK_SECOND);
}

static void break_node(struct device *device)
{
    static const enum yk_fault of_sources[] = {YK_FAULT_NO_SIGNAL, YK_FAULT_INPUT_FAILED,
                                               YK_FAULT_DEVICE_OFFLINE};
    static const enum yk_fault of_screens[] = {YK_FAULT_NO_STREAM, YK_FAULT_PLAYER_FAILED,
                                               YK_FAULT_BAD_MEDIA, YK_FAULT_PACKET_LOSS};
    static const enum yk_fault of_usb[] = {YK_FAULT_USB_FAILED, YK_FAULT_USB_IN_USE,
                                           YK_FAULT_USB_DISK_BUSY};
    struct bar_node *node = bar_node(device->id);

    node->fault = node->fault != YK_FAULT_NONE ? YK_FAULT_NONE
                  : is_usb(device)             ? PICK(of_usb)
                  : is_source(device)          ? PICK(of_sources)
                                               : PICK(of_screens);
    node->driver = node->fault == YK_FAULT_NONE ? 0
                   : chance(50)                 ? YK_REPORT_ERROR
                                                : YK_REPORT_PENDING;
    tell(text("%s restarts with fault %d", device->id, node->fault));
    bar_power(device->id, true);
}

/* Two sources then send to one group. */
static void copy_stream(struct device *source)
{
    const struct device *other = pick(FIRST_SOURCE, PATTERN);

    if (source != nullptr && other != source) {
        tell(text("%s restarts with the stream of %s", source->id, other->id));
        memcpy(source->media, other->media, sizeof source->media);
        bar_power(source->id, true);
    }
}

static void rename_device(struct device *device)
{
    if (admin(text("PUT %s {'name':'" NAME "'}", path_of(device), site.names))) {
        device->names[site.names++] = true;
    }
}

static void take_over(struct device *heir, const struct device *gone)
{
    for (size_t i = 0; i < site.names; i++) {
        heir->names[i] |= gone->names[i];
    }
    heir->rooms = gone->rooms;
    heir->is_everywhere = gone->is_everywhere || (gone->is_stored && !is_desk_part(gone));
    heir->is_stored = false;
    heir->owner = gone->owner;
}

/* An heir gives up its own links and rights. */
static struct device *handed_over(struct device *device, struct device *gone, struct device *heir)
{
    if (device == gone) {
        return heir;
    }
    return device == heir ? nullptr : device;
}

/* Without an heir, the device is removed. */
static void hand_over(struct device *gone, struct device *heir)
{
    stop_node(gone);
    if (!admin(heir != nullptr ? text("PUT %s {'replaces':'%s'}", path_of(heir), gone->id)
                               : text("PUT %s {'number':null}", path_of(gone)))) {
        return;
    }
    gone->is_gone = true;
    EACH_DEVICE (other) { /* an input node belongs to its owner by its ID */
        if (other->type != KEYBOARD && other->type != COMPUTER_PORT) {
            other->owner = handed_over(other->owner, gone, heir);
        }
    }
    EACH_ACCOUNT (account) {
        account->content = handed_over(account->content, gone, heir);
    }
    if (heir != nullptr) {
        take_over(heir, gone);
    }
}

static void replace_device(struct device *gone)
{
    struct device *heir = nullptr;

    if (gone->type == KEYBOARD || gone->type == COMPUTER_PORT || site.count == BAR_NODES_MAX) {
        return;
    }
    heir = gone->type == SCREEN ? add_some(SHELL_SCREEN, SHELL_SCREEN)
                                : add_some(gone->type, gone->type);
    hand_over(gone, heir);
}

static void follow(struct device *follower, struct device *leader)
{
    if (follower != nullptr && leader != nullptr &&
        admin(text("PUT %s {'follows':'%s'}", path_of(follower), leader->id))) {
        follower->owner = nullptr;
    }
}

static void offer_everywhere(struct device *source, bool is_everywhere)
{
    if (admin(
            text("PUT %s {'everywhere':%s}", path_of(source), is_everywhere ? "true" : "false"))) {
        source->rooms = is_everywhere ? 0 : source->rooms;
        source->is_everywhere = is_everywhere;
        source->is_stored = false;
    }
}

/* A hotkey, or `yoke pair`, ignores rooms. */
static void pair_past_server(void)
{
    struct device *keyboard = pick(KEYBOARD, KEYBOARD), *port = pick(COMPUTER_PORT, COMPUTER_PORT);
    struct device *screen = pick(SCREEN, RECEIVER), *source = pick(FIRST_SOURCE, TRANSMITTER);

    if (chance(50) && screen != nullptr && source != nullptr) {
        tell(text("%s is paired with %s", screen->id, source->id));
        bar_pair(screen->id, source->id);
    } else if (keyboard != nullptr && port != nullptr) {
        tell(text("%s takes %s", keyboard->id, port->id));
        bar_pair_as("agent-take-", keyboard->owner->id, port->owner->id);
        bar_pair_as("agent-take-", port->id, keyboard->id);
    }
}

static void open_streams(void)
{
    bar.watches = true;
    EACH_ACCOUNT (account) {
        check_state(account);
    }
    bar.watches = false;
}

static void change_site(void)
{
    struct device *device = pick(SCREEN, KEYBOARD), *part = nullptr;
    size_t room = dice_below(&dice, COUNT(rooms));

    switch (dice_below(&dice, 23)) {
    case 0:
    case 1:
        save_room(room, device, (device->rooms >> room & 1) == 0);
        break;
    case 2:
        offer_everywhere(pick(FIRST_SOURCE, KEYBOARD), chance(40));
        break;
    case 3:
    case 4:
        rename_device(device);
        break;
    case 5:
        replace_device(device);
        break;
    case 6:
        hand_over(device, nullptr);
        break;
    case 7:
        if (site.count < BAR_NODES_MAX) {
            part =
                chance(50) ? add_some(SHELL_SCREEN, USB_PORT) : add_some(FIRST_SOURCE, USB_DEVICE);
            bar_pass(YK_SECOND);
            place(part);
        }
        break;
    case 8:
    case 9:
        part = pick(USB_DEVICE, USB_DEVICE);
        link_to(part, chance(70) ? pick(SCREEN, SHELL_SCREEN) : pick(FIRST_SOURCE, TUNER));
        part = pick(USB_PORT, USB_PORT);
        link_to(part, pick(TUNER, TUNER));
        break;
    case 10:
        part = pick(SCREEN, USB_PORT);
        follow(part, pick(SCREEN, RECEIVER));
        break;
    case 11:
        save_account(&PICK(site.accounts));
        break;
    case 12:
    case 13:
        stop_node(device);
        break;
    case 14:
    case 15:
    case 16:
        break_node(device);
        break;
    case 17:
    case 18:
        pair_past_server();
        break;
    case 19:
        copy_stream(pick(FIRST_SOURCE, PATTERN));
        break;
    case 20:
        tell("the server restarts");
        trace_restart();
        open_streams();
        break;
    default:
        tell("time passes");
        bar_pass(15 * YK_SECOND);
        bar.now += 30 * YK_SECOND * chance(50);
    }
}

/* ---- the test */

static void read_path(const struct account *account, const char *pattern)
{
    char path[256] = "";

    for (const char *at = pattern; *at != 0; at++) {
        const char *word = text("%c", *at);

        if (*at == '{') {
            at = strchr(at, '}');
            word = strstr(pattern, "/screens/")    ? word_of(account, SCREEN, COMPUTER_PORT)
                   : strstr(pattern, "/sources/")  ? word_of(account, FIRST_SOURCE, KEYBOARD)
                   : strstr(pattern, "/boxes/")    ? box_id(dice_below(&dice, BOXES))
                   : strstr(pattern, "/rooms/")    ? PICK(rooms)
                   : strstr(pattern, "/walls/")    ? PICK(walls)
                   : strstr(pattern, "/accounts/") ? PICK(site.accounts).name
                                                   : PICK(presets);
        }
        yk_append(path, sizeof path, "", "%s", word);
    }
    use(account, text("GET %s", path));
}

static void read_everything(const struct account *account)
{
    const char *path = nullptr;
    json_t *methods = nullptr;

    check_state(account);
    totals.rows += (unsigned)json_array_size(json_object_get(use(account, "GET /log"), "rows"));
    use(account, text("GET /log {'screen':'%s'}", screens_of(account)));
    use(account, text("GET /log {'source':'%s','problems':'false'}", video_of(account)));
    use(account, text("GET /log {'q':'%s'}", video_of(nullptr)));
    json_object_foreach (api_paths, path, methods) {
        if (json_object_get(methods, "get") != nullptr && !yk_text_is(path, "/state") &&
            !yk_text_is(path, "/log")) {
            read_path(account, path);
        }
    }
}

static void act(void)
{
    if (chance(35)) {
        change_site();
    } else if (chance(45)) {
        admin(request_of(nullptr));
    } else {
        const struct account *account = chance(50) ? OPERATOR : &PICK(site.accounts);
        const char *request = request_of(account);

        tell(text("%s %s", account->name, request));

        const json_t *answer = use(account, request);

        totals.accepted += yk_text_of(answer, "error") == nullptr;
        totals.refused += yk_text_of(answer, "error") != nullptr;
    }
    bar_pass(100 * YK_MS);
    check_events();
}

static void try_site(void)
{
    open_random_site(seed);
    memset(known, 0, sizeof known);
    update_knowledge();
    open_streams();
    for (size_t i = 0; i < 2 * COUNT(presets); i++) {
        admin(edit_of(chance(60) ? OPERATOR : nullptr, false));
    }
    for (size_t i = 0; i < COUNT(presets); i += 2) {
        use(OPERATOR, schedule_of(presets[i]));
        admin(schedule_of(presets[i + 1]));
    }
    for (int i = 1; i <= ACTIONS_A_SITE; i++) {
        act();
        if (i % ACTIONS_A_READING == 0) {
            EACH_ACCOUNT (account) {
                read_everything(account);
            }
        }
    }
}

static uint64_t number_from(const char *variable, uint64_t usual)
{
    const char *value = getenv(variable);

    return value != nullptr ? strtoull(value, nullptr, 10) : usual;
}

START_TEST(a_limited_account_learns_of_no_other_device)
{
    uint64_t first = number_from("VISIBILITY_SEED", 1), count = number_from("VISIBILITY_SITES", 30);
    json_t *api = json_load_file(OPENAPI, 0, nullptr);

    api_paths = json_object_get(api, "paths");
    ck_assert_ptr_nonnull(json_object_get(api_paths, "/screens/{id}"));
    for (seed = first; seed < first + count; seed++) {
        try_site();
    }
    printf("%u requests accepted and %u refused, %u events, %u log rows, %u hidden devices\n",
           totals.accepted, totals.refused, totals.events, totals.rows, totals.hidden);
    ck_assert_uint_ge(totals.accepted, count);
    ck_assert_uint_ge(totals.refused, count);
    ck_assert_uint_ge(totals.events, count);
    ck_assert_uint_ge(totals.rows, count);
    ck_assert_uint_ge(totals.hidden, count);
    json_decref(api);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_limited_account_learns_of_no_other_device, nullptr};

    return suite_main("control visibility", tests);
}
