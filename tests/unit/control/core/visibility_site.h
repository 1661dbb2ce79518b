/* visibility_site.h - a random site, and the test's own record of where its admin has put each
 * device. The record follows the requests that the server accepts, and never reads a view. */
#pragma once

#include <stdarg.h>

#include "control/core/model/laptop_link.h"
#include "unit/schedule_trace.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define PICK(list) ((list)[dice_below(&dice, COUNT(list))])
#define EACH_DEVICE(at) \
    for (struct device * (at) = site.devices; (at) < site.devices + site.count; (at)++)
#define BOXES 3
#define NAMES_MAX 128
#define NAME "name%03zuq" /* no ID or name is a part of another word */
#define STREAM "{\"group\":\"239.10.0.%zu\",\"port\":5004%s}"

enum type {
    SCREEN, /* a box's own */
    SHELL_SCREEN,
    BROWSER_SCREEN,
    RECEIVER,
    USB_PORT,
    COMPUTER_PORT,
    FIRST_SOURCE,
    SHELL_SOURCE = FIRST_SOURCE,
    CAMERA,
    PAGE,
    FILES,
    TUNER,
    LAPTOP,
    PATTERN,
    TRANSMITTER,
    USB_DEVICE,
    KEYBOARD,
};

/* As a box lists them; nullptr: the node is on another host. */
static const char *const box_types[] = {
    [SCREEN] = "screen",
    [BROWSER_SCREEN] = "browser_screen",
    [RECEIVER] = "appliance",
    [USB_PORT] = "usb_port",
    [COMPUTER_PORT] = "computer",
    [CAMERA] = "stream",
    [PAGE] = "page",
    [FILES] = "files",
    [TUNER] = "capture",
    [LAPTOP] = "laptop",
    [PATTERN] = "test",
    [TRANSMITTER] = "appliance",
    [USB_DEVICE] = "usb",
    [KEYBOARD] = "desk",
};
static const char *const rooms[] = {"Bar", "Lounge", "Office"};

struct device {
    enum type type;
    char id[40], file_name[32], media[96];
    size_t box;
    bool names[NAMES_MAX]; /* that it has had */
    bool is_gone;

    unsigned rooms; /* one bit for each */
    bool is_everywhere;
    bool is_stored;       /* by 0.10.0, which offered it to all rooms */
    struct device *owner; /* the desk or computer of which it is a part */
};

struct account {
    const char *name, *role;
    unsigned rooms;
    struct device *content;
};

static struct dice dice;
static struct {
    struct device devices[BAR_NODES_MAX];
    struct account accounts[3];
    size_t count, names;
    json_t *story;    /* for a failure's message */
    json_t *box_jobs; /* the numbers of those that wait for a reply */
} site;

static bool chance(unsigned percent)
{
    return dice_below(&dice, 100) < percent;
}

/* Returns a string that lasts for the next 127 calls. */
__attribute__((format(printf, 1, 2))) static const char *text(const char *format, ...)
{
    static char texts[128][1536];
    static size_t next;
    char *out = texts[next++ % COUNT(texts)];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(out, sizeof *texts, format, arguments);
    va_end(arguments);
    return out;
}

/* ---- devices */

static bool is_source(const struct device *device)
{
    return device->type >= FIRST_SOURCE;
}

static bool is_usb(const struct device *device)
{
    return device->type == USB_PORT || device->type == COMPUTER_PORT || device->type >= USB_DEVICE;
}

static const char *path_of(const struct device *device)
{
    return text("/%s/%s", is_source(device) ? "sources" : "screens", device->id);
}

static const char *box_id(size_t box)
{
    return text("box-0000000%zu", box + 1);
}

/* Returns nullptr if there is none. */
static struct device *pick(enum type first, enum type last)
{
    struct device *found = nullptr;
    uint64_t count = 0;

    EACH_DEVICE (device) {
        if (!device->is_gone && device->type >= first && device->type <= last &&
            dice_below(&dice, ++count) == 0) {
            found = device;
        }
    }
    return found;
}

/* ---- requests */

static void on_box_request(const struct yk_box_job *job)
{
    json_array_append_new(site.box_jobs,
                          json_pack("[I, s]", (json_int_t)job->number, job->request.box));
}

/* Each reply lists the box's nodes, but only admins get that of a request about them. */
static void reply_for_boxes(bool lists_nodes)
{
    static struct yk_box_results results;

    while (json_array_size(site.box_jobs) > 0) {
        const json_t *job = json_array_get(site.box_jobs, 0);
        json_t *nodes = json_array();

        EACH_DEVICE (device) {
            if (box_types[device->type] != nullptr && !device->is_gone &&
                yk_text_is(box_id(device->box), json_string_value(json_array_get(job, 1)))) {
                json_array_append_new(nodes, json_pack("{s:s, s:s}", "id", device->id, "type",
                                                       box_types[device->type]));
            }
        }

        json_t *result = lists_nodes ? json_pack("{s:O}", "nodes", nodes) : json_object();

        results.number = (uint64_t)json_integer_value(json_array_get(job, 0));
        results.peers[0] = (struct yk_box_result){YK_BOX_DONE, {.result = result}};
        json_array_remove(site.box_jobs, 0);
        bar_step(
            (struct yk_control_input){.kind = YK_CONTROL_BOX_RESULTS, .as.box_results = &results});
        json_decref(result);
        json_decref(nodes);
    }
}

static json_t *ask(const char *who, const char *request)
{
    reply_for_boxes(true);

    uint64_t ticket = bar_call("%s %s", who, request);

    reply_for_boxes(yk_text_is(who, "root"));
    return bar_wait(ticket);
}

static void tell(const char *what)
{
    json_array_append_new(site.story, json_string(what));
}

/* True if the server has accepted it. */
static bool admin(const char *request)
{
    const char *error = yk_text_of(ask("root", request), "error");

    tell(text("root %s -> %s", request, error != nullptr ? error : "ok"));
    return error == nullptr;
}

/* ---- the admin's forms */

static void save_room(size_t room, struct device *moved, bool is_member)
{
    char ids[1024] = "";

    EACH_DEVICE (device) {
        if (!device->is_gone && is_source(device) == is_source(moved) &&
            (device == moved ? is_member : (device->rooms >> room & 1) != 0)) {
            yk_append(ids, sizeof ids, ",", "'%s'", device->id);
        }
    }
    if (!admin(text("PUT /rooms/%s {'%s':[%s]}", rooms[room],
                    is_source(moved) ? "sources" : "screens", ids))) {
        return;
    }
    if (!is_member) {
        moved->rooms &= ~(1U << room);
    } else {
        moved->rooms = (is_source(moved) ? moved->rooms : 0) | 1U << room;
        moved->is_everywhere = moved->is_stored = false;
    }
}

/* The field "Available in" of a new source, or "Room" of a new screen. */
static void place(struct device *device)
{
    size_t room = dice_below(&dice, COUNT(rooms));
    bool is_everywhere = chance(25);

    if (chance(12)) {
        return;
    }
    if (!is_source(device)) {
        save_room(room, device, true);
    } else if (admin(
                   text("PUT /devices {'devices':[{'id':'%s','role':'source',%s}]}", device->id,
                        is_everywhere ? "'everywhere':true" : text("'room':'%s'", rooms[room])))) {
        device->is_everywhere = is_everywhere;
        device->rooms = is_everywhere ? 0 : 1U << room;
    }
}

static void describe_node(struct device *device, struct bar_node *node)
{
    size_t index = (size_t)(device - site.devices);
    bool is_appliance = device->type == RECEIVER || device->type == TRANSMITTER;
    bool is_screen = !is_source(device) && !is_usb(device);

    *node = (struct bar_node){
        .id = device->id,
        .name = device->file_name,
        .role = is_source(device) ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER,
        .kind = is_usb(device) ? YK_KIND_USB : YK_KIND_HDMI,
        .media = device->type == USB_DEVICE ? nullptr : device->media,
        .host = (uint8_t)(box_types[device->type] != nullptr ? 50 + device->box : 100 + index),
        .traits.can =
            is_screen ? YK_SETTINGS_ALL ^ YK_SOURCE_SETTINGS : YK_SETTING_BIT(YK_SETTING_NAME),
        .traits.is_private = device->type == LAPTOP};
    if (device->type == KEYBOARD) {
        snprintf(device->media, sizeof device->media,
                 "{\"host\":\"10.0.0.%d\",\"input_port\":9758}", node->host);
    } else if (device->type == TRANSMITTER) {
        snprintf(device->media, sizeof device->media,
                 "{\"channel\":%zu,\"group\":\"239.92.0.%zu\"}", index, index);
    } else {
        snprintf(device->media, sizeof device->media, STREAM, index + 1,
                 chance(20) ? ",\"seal\":\"x\"" : "");
    }
    if (is_screen) {
        node->traits.decodes = is_appliance ? YK_FORMAT_CHANNEL
                               : device->type == BROWSER_SCREEN
                                   ? YK_FORMAT_STREAM | YK_FORMAT_BROWSER
                                   : YK_FORMAT_STREAM | YK_FORMAT_SEALED;
    }
    if (is_appliance) {
        yk_traits_set_device(&node->traits, yk_slice_of(text("10.0.5.%zu", index)));
    }
    if (device->type == LAPTOP) {
        node->trait_faults = YK_FAULTS(YK_FAULT_NO_PRESENTER);
    }
}

/* `owner` is the desk or computer of a keyboard or its port. */
static struct device *add_device(enum type type, size_t box, struct device *owner)
{
    size_t index = site.count++;
    struct device *device = &site.devices[index];
    const char *id = owner != nullptr             ? text("%s-input", owner->id)
                     : type == SCREEN             ? box_id(box)
                     : box_types[type] == nullptr ? text("node%02zuq", index)
                                                  : text("%s-node%02zuq", box_id(box), index);

    *device = (struct device){.type = type, .box = box, .owner = owner};
    yk_append(device->id, sizeof device->id, "", "%s", id);
    if (owner != nullptr) {
        yk_append(device->file_name, sizeof device->file_name, "", "%s keyboard", owner->file_name);
    } else {
        device->names[site.names] = true;
        snprintf(device->file_name, sizeof device->file_name, NAME, site.names++);
    }
    describe_node(device, &bar.nodes[index]);
    if (type == TUNER) {
        bar_add_tuner(device->id);
    }
    bar_power(device->id, true);
    tell(text("%s starts as %s, of type %d", device->id, device->file_name, type));
    /* The server refuses these if the box was removed with its last device. */
    if (type == RECEIVER || type == TRANSMITTER) {
        admin(text("POST /boxes/%s/import {'appliances':[]}", box_id(box)));
    } else if (box_types[type] != nullptr && type != SCREEN) {
        admin(text("POST /boxes/%s/nodes {'type':'%s'}", box_id(box), box_types[type]));
    }
    return device;
}

static struct device *add_some(enum type first, enum type last)
{
    enum type type = (enum type)dice_between(&dice, first, last);

    return add_device(type, dice_below(&dice, BOXES), nullptr);
}

static void link_to(struct device *part, struct device *owner)
{
    if (part == nullptr || owner == nullptr ||
        !admin(text("PUT %s {'belongs':'%s'}", path_of(part), owner->id))) {
        return;
    }
    EACH_DEVICE (other) {
        if (other->owner == owner && other->type == part->type) {
            other->owner = nullptr;
        }
    }
    part->owner = owner;
}

static void save_account(struct account *account)
{
    struct account next = *account;
    char names[64] = "";

    next.rooms = 1U << dice_below(&dice, COUNT(rooms));
    next.rooms |= chance(20) ? 1U << dice_below(&dice, COUNT(rooms)) : 0;
    next.content = chance(50) ? pick(FILES, FILES) : nullptr;
    for (size_t i = 0; i < COUNT(rooms); i++) {
        if ((next.rooms >> i & 1) != 0) {
            yk_append(names, sizeof names, ",", "'%s'", rooms[i]);
        }
    }
    ck_assert(admin(text("PUT /accounts/%s {'role':'%s','rooms':[%s],'content':[%s]}", next.name,
                         next.role, names,
                         next.content != nullptr ? text("'%s'", next.content->id) : "")));
    *account = next;
}

/* ---- the site */

static void start_with_boxes(uint64_t seed)
{
    json_t *boxes = json_object();

    bar_open(seed);
    bar_control(false);
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
        bar.nodes[i] = (struct bar_node){};
    }
    bar_pass(YK_SECOND); /* for the frames of those nodes */
    for (size_t box = 0; box < BOXES; box++) {
        json_object_set_new(
            boxes, box_id(box),
            json_pack("{s:b, s:s}", "adopted", true, "address", text("10.0.0.%zu", 50 + box)));
        add_device(SCREEN, box, nullptr);
    }
    json_object_set_new(bar.disk, "records", json_pack("{s:o}", "boxes", boxes));
    bar.on_box_request = on_box_request;
    trace_restart();
}

/* Leaves the records as 0.10.0 would have written them. */
static void store_as_0_10_0(void)
{
    const json_t *devices = json_object_get(json_object_get(bar.disk, "records"), "devices");

    bar_control(false);
    EACH_DEVICE (device) {
        json_object_del(json_object_get(devices, device->id), "opt_in");
        device->is_stored = is_source(device);
    }
    tell("the site is upgraded from 0.10.0");
    trace_restart();
}

static void open_random_site(uint64_t seed)
{
    static const char *const roles[] = {"viewer", "staff", "operator", "admin"};

    json_decref(site.story);
    json_decref(site.box_jobs);
    memset(&site, 0, sizeof site);
    site.story = json_array();
    site.box_jobs = json_array();
    dice = dice_of(seed, 1);
    start_with_boxes(seed);
    for (size_t i = 0; i < COUNT(rooms); i++) {
        ck_assert(admin(text("PUT /rooms/%s {'create':true}", rooms[i])));
    }
    for (size_t i = 0; i < 2; i++) {
        struct device *computer = add_some(TUNER, TUNER);

        add_device(KEYBOARD, i, &site.devices[i]);
        add_device(COMPUTER_PORT, computer->box, computer);
        add_some(SHELL_SCREEN, RECEIVER);
        add_some(USB_PORT, USB_PORT);
        add_some(FIRST_SOURCE, TRANSMITTER);
        add_some(FIRST_SOURCE, USB_DEVICE);
    }
    add_some(FILES, LAPTOP);
    add_some(USB_DEVICE, USB_DEVICE);
    bar_pass(2 * YK_SECOND);
    if (chance(40)) {
        store_as_0_10_0();
    }
    EACH_DEVICE (device) {
        if (device->type != KEYBOARD && !(device->type == COMPUTER_PORT && chance(70))) {
            place(device);
        }
    }
    EACH_DEVICE (device) {
        struct yk_laptop_report report = {.kind = YK_LAPTOP_CONNECTED,
                                          .source = yk_id_from(device->id)};

        if (device->type == LAPTOP) {
            bar_step((struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT,
                                               .as.laptop_report = &report});
        }
    }
    site.accounts[0] = (struct account){.name = "anna", .role = "staff"};
    site.accounts[1] = (struct account){.name = "ben", .role = "operator"};
    site.accounts[2] = (struct account){.name = "cleo", .role = PICK(roles)};
    for (size_t i = 0; i < COUNT(site.accounts); i++) {
        save_account(&site.accounts[i]);
    }
}
