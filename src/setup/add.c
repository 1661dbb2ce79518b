/* add: drafts a node, surveys the site, plans the changes of this host, makes them, and listens for
 * the node. */
#include <stdlib.h>
#include <string.h>

#include "base/owner.h"
#include "base/path_owner.h"
#include "base/redact.h"
#include "cli/local.h"
#include "command/print.h"
#include "config/guard.h"
#include "config/key.h"
#include "diagnosis/trouble.h"
#include "media/url.h"
#include "setup/setup.h"
#include "setup/survey.h"

#define HEARD_LIMIT (15 * YK_SECOND) /* from the start of its service; usual is under a second */

struct adding {
    const struct yk_options *options;
    struct yk_draft draft;
    struct yk_plan plan;
    struct yk_context *context;
    struct yk_config config;    /* the draft, as its agent will read it */
    const struct yk_peer *peer; /* the node, once it is heard */
};

/* ---- before anything is changed */

static bool check_host(const struct yk_options *options, struct yk_refusal *why)
{
    uid_t owner;

    if (yk_path_owner(YK_SITE_FOLDER, &owner)) {
        (void)yk_owner_set(owner); /* what is there is read with the owner's rights */
    }
    return yk_site_file_check(YK_SITE_FOLDER, why) &&
           (options->no_service || yk_has_systemd() ||
            yk_refuse(why, YK_EXIT_CONFIG,
                      "add: systemd is not running; use --no-service to create only the files"));
}

static void ignore(const char *line)
{
    (void)line;
}

static bool check_draft(struct adding *adding, struct yk_refusal *why)
{
    struct yk_config *config = &adding->config;

    if (!yk_config_parse(config, json_deep_copy(adding->draft.document), adding->draft.file,
                         YK_SITE_FILE, why)) {
        return false;
    }
    if (yk_file_is_there(config->state_file)) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "%s: state file of an earlier node exists; choose another ID or remove the file",
            config->state_file);
    }
    return config->driver->inspect == NULL ||
           config->driver->inspect(config->driver_self, ignore, yk_access_warn, why);
}

/* The output of a dry run ends up in logs and bug reports. */
static void redact_url(json_t *driver)
{
    json_t *source = json_object_get(driver, "source");

    if (yk_may_hold_password(json_string_value(source))) {
        json_string_set(source, YK_URL_REDACTED(json_string_value(source)));
        yk_print(
            stdout,
            "# The URL may contain a password and is shortened. Put the full URL in \"source\".");
    }
}

static bool make_plan(struct adding *adding, struct yk_refusal *why)
{
    const struct yk_draft *draft = &adding->draft;
    char text[sizeof adding->plan.steps[0].with];
    /* What a device calls itself must not control the terminal. */
    size_t flags = JSON_INDENT(2) | (adding->options->dry_run ? JSON_ENSURE_ASCII : 0);
    bool has_url = draft->source != NULL && draft->source->type == YK_SOURCE_NETWORK;
    size_t size;

    if (has_url && adding->options->dry_run) {
        redact_url(draft->driver);
    }
    size = json_dumpb(draft->document, text, sizeof text, flags);
    if (size == 0 || size + sizeof "\n" > sizeof text) {
        return yk_refuse(why, YK_EXIT_USAGE, "add: the values are too long; shorten them");
    }
    strcpy(text + size, "\n");
    yk_plan_add(&adding->plan, has_url ? YK_STEP_SECRET : YK_STEP_FILE, text, "%s", draft->file);
    yk_plan_add(&adding->plan, YK_STEP_STATE, draft->file, "%s", adding->config.state_file);
    if (!adding->options->no_service) {
        yk_service_add(&adding->plan, draft->id, &draft->service);
    }
    return true;
}

static bool prepare(struct adding *adding, struct yk_refusal *why)
{
    if (!check_host(adding->options, why) || !yk_draft_make(&adding->draft, adding->options, why)) {
        return false;
    }
    if (!adding->options->no_service && !yk_service_check_units(&adding->draft.service, why)) {
        return false;
    }
    adding->context = yk_survey_open(&adding->draft, &adding->plan, adding->options, why);
    return adding->context != NULL && yk_survey(adding->context, &adding->draft, why) &&
           check_draft(adding, why) && make_plan(adding, why);
}

/* ---- afterwards */

static bool has_begun_site(const struct adding *adding)
{
    return adding->plan.steps[0].kind == YK_STEP_SITE;
}

static void on_frame(void *owner, const struct yk_frame *frame, yk_time now)
{
    struct adding *adding = owner;

    (void)now;
    if (frame->type == YK_TYPE_ANN && yk_id_equal(&frame->origin, &adding->config.id)) {
        adding->peer = yk_peers_find(&adding->context->observer->site.peers, &frame->origin);
    }
}

/* A producer is pending until it sends, or knows why it cannot. */
static bool is_starting(const struct yk_peer *peer)
{
    return peer == NULL || (peer->role == YK_ROLE_PRODUCER && peer->state != YK_STATE_ACTIVE &&
                            peer->state != YK_STATE_ERROR);
}

/* Its agent may know why. */
static bool refuse_unheard(struct adding *adding, struct yk_refusal *why)
{
    static struct yk_local local;
    const char *cause = "check this host's firewall";
    struct yk_findings findings;

    yk_local_learn(&local, adding->context);
    yk_local_findings_of(&local, &adding->config.id, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        if (findings.list[i].cause >= YK_CAUSE_NETWORK &&
            findings.list[i].cause <= YK_CAUSE_SAVING) {
            cause = findings.list[i].text;
        }
    }
    return yk_refuse(why, YK_EXIT_UNANSWERED, "%s: did not come online and was removed; %s",
                     adding->draft.id, cause);
}

static bool wait_for_node(struct adding *adding, struct yk_refusal *why)
{
    yk_time until = yk_now() + HEARD_LIMIT;

    if (has_begun_site(adding) &&
        !yk_key_load(&adding->context->access.auth, YK_SITE_KEY, "", yk_access_warn, why)) {
        return false;
    }
    yk_peers_pin(&adding->context->observer->site.peers, &adding->config.id);
    yk_progress("%s: started; waiting until it is ready", adding->draft.id);
    while (is_starting(adding->peer) && yk_now() < until && yk_plan_may_go_on(why)) {
        yk_context_listen(adding->context, until, adding, on_frame);
    }
    return yk_plan_may_go_on(why) && (adding->peer != NULL || refuse_unheard(adding, why));
}

/* Returns the node to suggest for a pairing; NULL: there is none. A screen that shows something is
 * left alone. */
static const char *find_partner(const struct adding *adding)
{
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next_live(&adding->context->observer->site.peers, peer)) != NULL) {
        if (peer->kind == adding->peer->kind && peer->role != adding->peer->role &&
            peer->pairing.producer.size == 0) {
            return peer->entry.id.text;
        }
    }
    return NULL;
}

static void print_next(const struct adding *adding)
{
    const struct yk_draft *draft = &adding->draft;
    const char *partner = find_partner(adding);

    if (draft->service.display != NULL) {
        yk_print(
            stdout,
            "next, in a terminal of the desktop %s and in its autostart: xhost +si:localuser:%s",
            draft->service.display, draft->service.has_screen ? "yoke-screen" : "yoke");
    }
    if (has_begun_site(adding)) {
        yk_print(stdout, "next, for each other host: yoke invite");
    } else if (adding->peer->role == YK_ROLE_CONSUMER) {
        yk_print(stdout, "next: yoke pair %s %s", draft->id, partner != NULL ? partner : "SOURCE");
    } else {
        yk_print(stdout, "next: yoke pair %s %s", partner != NULL ? partner : "SCREEN", draft->id);
    }
}

static int report_started(const struct adding *adding)
{
    const struct yk_site *site = &adding->context->observer->site;
    const struct yk_peer *peer = adding->peer;
    char label[YK_LABEL_MAX], trouble[YK_TROUBLE_MAX];

    yk_print(stdout, "added: %s is online %s%s", yk_label(label, &site->peers, &peer->entry.id),
             peer->state == YK_STATE_ERROR ? "but " : "and ",
             peer->state == YK_STATE_ERROR ? "not working yet" : yk_state_name(peer->state));
    if (yk_trouble_of(trouble, site, peer, yk_now()) || yk_source_warning(trouble, peer)) {
        yk_print(stdout, "    %s", trouble);
    }
    print_next(adding);
    return is_starting(peer) || peer->state == YK_STATE_ERROR ? YK_EXIT_NOT_YET : YK_EXIT_OK;
}

static int report_written(const struct yk_draft *draft)
{
    const struct yk_service *service = &draft->service;
    char display[32] = "";

    if (service->display != NULL) {
        snprintf(display, sizeof display, "DISPLAY=%s ", service->display);
    }
    yk_print(stdout, "added: %s (not started)", draft->id);
    if (service->module != NULL) {
        yk_print(stdout, "next, at each boot: modprobe %s", service->module);
    }
    yk_print(stdout, "next, at each boot: %syoke agent --config %s",
             service->has_screen ? "" : display, draft->file);
    if (service->has_screen) {
        yk_print(
            stdout,
            "next, at each boot: install -d -o USER /run/yoke-screen && cp %s /run/yoke-screen",
            draft->file);
        yk_print(stdout, "next, as that USER: %syoke screen --config /run/yoke-screen/%s.json",
                 display, draft->id);
    }
    return YK_EXIT_OK;
}

static int add(struct adding *adding)
{
    const struct yk_options *options = adding->options;
    struct yk_plan *plan = &adding->plan;
    struct yk_refusal why;
    bool good = prepare(adding, &why);

    if (good && options->dry_run) {
        yk_plan_print(plan);
        return YK_EXIT_OK;
    }
    if (!good || !yk_plan_run(plan, &why) ||
        (!options->no_service && !wait_for_node(adding, &why))) {
        yk_print_error("%s", why.text);
        yk_plan_undo(plan);
        return (int)why.exit;
    }
    if (has_begun_site(adding)) {
        yk_print(stdout, "new site: key %s, %s", plan->site.fingerprint,
                 yk_access_network(&plan->site.network));
    }
    return options->no_service ? report_written(&adding->draft) : report_started(adding);
}

int yk_add(const struct yk_options *options)
{
    static struct adding adding; /* too large for the stack; this function runs once */
    int status;

    yk_guard_process();
    adding.options = options;
    status = add(&adding);
    yk_config_fini(&adding.config);
    if (adding.context != NULL) {
        yk_context_close(adding.context);
    }
    json_decref(adding.draft.document);
    return status;
}
