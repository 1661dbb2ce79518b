/* What the agent writes on its screen: words.c chooses the topic, and this the text. */
#include <stdio.h>
#include <string.h>

#include "base/box_id.h"
#include "base/file.h"
#include "config/first_box_files.h"
#include "diagnosis/desk.h"
#include "diagnosis/label.h"
#include "diagnosis/path.h"
#include "media/protocol.h"
#include "shell/agent_internal.h"

#define LOOK_MS 500

/* Checks the way from the pairing to the picture, as `yoke why` does. */
static void check_path(struct yk_agent_node *node, struct yk_path_checks *checks)
{
    struct yk_findings findings;
    struct yk_status_facts facts;
    struct yk_node_view view;
    struct yk_path_facts path;
    struct yk_peer self;

    yk_agent_see(node, &view, &facts);
    yk_diagnose(&findings, &facts.evidence);
    yk_status_self(&self, &view, &facts);
    path = (struct yk_path_facts){
        .site = view.site,
        .consumer = self.entry.id,
        .self = &self,
        .newest = self.pairing.version,
        .host = &findings,
        .key = facts.evidence.key,
        .network = facts.evidence.interface,
        .options = "",
        .now = facts.evidence.now,
        .is_here = true,
        .retry_ms = -1,
        .arrival = !facts.stream.is_known ? YK_ARRIVAL_UNKNOWN
                   : facts.stream.arrives ? YK_ARRIVAL_SOME
                                          : YK_ARRIVAL_NONE,
        .arrival_why = "",
        .arrival_time = YK_WORDS_DELAY,
        .querier = facts.querier,
        .stream = facts.stream,
    };
    yk_path_check(checks, &path);
}

/* On a first box, adds a line of small print with the web UI's address. */
static void say(struct yk_agent_node *node, const char *words)
{
    char text[YK_SCREEN_TEXT_MAX + 1] = "";

    yk_append(text, sizeof text, "", "%s", words);
    if (node->words.shows_web_ui &&
        strlen(text) + strlen(YK_SCREEN_SMALL_PRINT) + strlen(node->words.web_ui) < sizeof text) {
        strcat(text, strstr(text, YK_SCREEN_SMALL_PRINT) != NULL ? "\n" : YK_SCREEN_SMALL_PRINT);
        strcat(text, node->words.web_ui);
    }
    yk_driver_host_say(&node->host, text, false);
}

static bool is_web_ui_due(struct yk_words *words, enum yk_topic topic)
{
    char line[YK_WORDS_WEB_UI_MAX], cause[YK_CAUSE_MAX];
    size_t size = 0;
    bool has_line =
        words->has_player && yk_file_read(YK_FIRST_BOX_WORDS_FILE, false, (uint8_t *)line,
                                          sizeof line - 1, &size, &(struct stat){0}, cause);

    line[has_line ? size : 0] = '\0';
    return yk_words_add_web_ui(words, topic, line, uv_hrtime());
}

/* Says what is broken. The driver ignores a text that it already shows. */
static void write_trouble(struct yk_agent_node *node, const struct yk_node_view *view)
{
    static struct yk_path_checks checks; /* too large for the stack */
    const struct yk_peer *producer = yk_peers_find(view->peers, &view->pairing->producer);
    char name[YK_NAME_BYTES_MAX + 1], cause[YK_REPORT_DETAIL_MAX + 1];
    char text[YK_NOTICE_MAX + sizeof cause];

    check_path(node, &checks);
    yk_path_notice(text, &checks,
                   yk_name_of(name, view->peers, &view->pairing->producer, "The source"));
    /* At a desk, "Input failed" would seem to be about the keyboard, and the user can act on the cause. */
    if (node->words.is_desk && checks.verdict.fault == YK_FAULT_INPUT_FAILED && producer != NULL) {
        snprintf(text, sizeof text, "%s: No picture" YK_SCREEN_SMALL_PRINT "%s", name,
                 producer->traits.is_private
                     ? yk_plain(cause, sizeof cause, yk_peer_text(producer).err)
                     : yk_fault_info(YK_FAULT_INPUT_FAILED)->detail);
    }
    say(node, text);
}

/* The id is there too: the screen's fonts may lack the letters of the name. */
static void write_name(struct yk_agent_node *node, const char *name)
{
    const struct yk_config *config = node->config;
    bool has_name = strcmp(name, config->id.text) != 0;
    char text[YK_NAME_BYTES_MAX + YK_ID_MAX + 2];

    snprintf(text, sizeof text, "%s%s%s", has_name ? name : "", has_name ? "\n" : "",
             config->id.text);
    if (yk_driver_host_say(&node->host, text, true) && !node->words.is_identified) {
        node->words.is_identified = node->waiting.identified = true;
    }
}

static struct yk_desk own_desk(const struct yk_node_view *view)
{
    const struct yk_peer self = {.entry.id = view->options->id,
                                 .presence = YK_PRESENCE_LIVE,
                                 .role = view->options->role,
                                 .kind = view->options->kind,
                                 .traits = *view->traits,
                                 .pairing = *view->pairing};

    return yk_desk_of(view->peers, &self);
}

static void write_words(struct yk_agent_node *node)
{
    char notice[YK_DESK_NOTICE_MAX], text[YK_SCREEN_TEXT_MAX + 1];
    struct yk_node_view view;
    struct yk_desk desk;
    enum yk_topic topic;
    const char *name;

    yk_node_view(node->core, &view);
    desk = own_desk(&view);
    yk_desk_notice(notice, view.peers, &desk);
    node->words.is_desk = desk.state != YK_DESK_NONE;
    node->words.awaits_computer = node->settings.frame.is_of_last_computer;
    node->words.has_keyboard_notice = notice[0] != '\0';
    node->words.is_watching = desk.state == YK_DESK_WATCHING;
    topic = yk_words_choose(&node->words, &view, uv_hrtime());
    name = view.settings->name[0] != '\0' ? view.settings->name : node->reload.name;

    /* The address is for the box's own TV. Its browser screens can be anywhere. */
    bool shows_web_ui =
        (view.traits->decodes & YK_FORMAT_BROWSER) == 0 && is_web_ui_due(&node->words, topic);

    if (topic == node->words.topic && shows_web_ui == node->words.shows_web_ui &&
        (topic == YK_TOPIC_NOTHING || topic == YK_TOPIC_NAME) &&
        node->words.name_stamp == view.settings->stamps[YK_SETTING_NAME] &&
        (topic != YK_TOPIC_NAME || node->words.is_identified)) {
        return; /* the driver has it */
    }
    node->words.topic = topic;
    node->words.shows_web_ui = shows_web_ui;
    node->words.name_stamp = view.settings->stamps[YK_SETTING_NAME];
    switch (topic) {
    case YK_TOPIC_NOTHING:
        say(node, "");
        break;
    case YK_TOPIC_NAME:
        write_name(node, name);
        break;
    case YK_TOPIC_TROUBLE:
        write_trouble(node, &view);
        break;
    case YK_TOPIC_KEYBOARD:
        snprintf(text, sizeof text, YK_SCREEN_SMALL_PRINT "%s", notice);
        yk_driver_host_say(&node->host, text, false);
        break;
    case YK_TOPIC_SWITCHING:
        say(node, yk_name_of(text, view.peers, &view.pairing->producer, "Switching"));
        break;
    case YK_TOPIC_NO_SOURCE:
        if (!yk_desk_guide(text, sizeof text, view.peers, &desk)) {
            snprintf(text, sizeof text, yk_is_generated_id(name) ? "No source" : "%s\nNo source",
                     name);
        }
        say(node, text);
        break;
    }
}

static void look(uv_timer_t *timer)
{
    struct yk_agent_node *node = timer->data;

    if (node->phase == YK_AGENT_RUNNING) {
        write_words(node);
    }
    if (!node->words.has_player && node->words.topic == YK_TOPIC_NOTHING) {
        uv_timer_stop(timer);
    }
}

void yk_agent_identify(struct yk_agent_node *node, uint32_t seconds)
{
    node->words.identify_until = uv_hrtime() + seconds * YK_SECOND;
    node->words.is_identified = false;
    write_words(node);
    uv_timer_start(&node->words_due, look, LOOK_MS, LOOK_MS);
}

void yk_agent_words_open(struct yk_agent_node *node)
{
    yk_words_init(&node->words, json_object_get(node->config->document, "driver"));
    uv_timer_init(&node->agent->loop, &node->words_due);
    node->words_due.data = node;
    if (node->words.has_player) {
        uv_timer_start(&node->words_due, look, LOOK_MS, LOOK_MS);
    }
}
