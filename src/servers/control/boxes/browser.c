#include "control/boxes/browser.h"

#include <arpa/inet.h>
#include <avahi-client/lookup.h>
#include <avahi-common/domain.h>
#include <avahi-common/simple-watch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RETRY_S 5 /* while D-Bus is unavailable */
#define NO_AVAHI                                                                               \
    "boxes cannot be discovered, because avahi-daemon is not running on the control server's " \
    "host; install and start it, or enter the box's address"
#define NO_THREAD                                                                            \
    "boxes cannot be discovered, because a thread could not be started; check the task and " \
    "memory limits of yoke-control, or enter the box's address"

/* One announcement on one interface. Its resolver stays, to follow a change of address. */
struct service {
    AvahiServiceResolver *resolver; /* NULL: the entry is free */
    AvahiIfIndex interface;
    char name[AVAHI_LABEL_MAX];
    struct yk_waiting_box box; /* without an address until it is resolved */
};

/* One connection to the daemon. */
struct session {
    struct yk_box_browser *browser;
    bool is_browsing, has_failed;
    struct service services[YK_WAITING_BOXES_MAX];
};

/* ---- in the thread */

static int compare_boxes(const void *a, const void *b)
{
    const struct yk_waiting_box *left = a, *right = b;
    int order = strcmp(left->id, right->id);

    return order != 0 ? order : strcmp(left->address, right->address);
}

/* False when the browser is closed. */
static bool publish(const struct session *session)
{
    struct yk_box_browser *browser = session->browser;
    struct yk_box_discovery found = {.problem = session->is_browsing ? NULL : NO_AVAHI};

    for (size_t i = 0; i < YK_WAITING_BOXES_MAX; i++) {
        const struct yk_waiting_box *box = &session->services[i].box;

        if (box->address[0] != 0 &&
            bsearch(box, found.boxes, found.count, sizeof *box, compare_boxes) == NULL) {
            found.boxes[found.count++] = *box;
            qsort(found.boxes, found.count, sizeof *box, compare_boxes);
        }
    }
    pthread_mutex_lock(&browser->threads.mutex);

    bool has_changed = found.problem != browser->newest.problem ||
                       memcmp(found.boxes, browser->newest.boxes, sizeof found.boxes) != 0;

    browser->newest = found;
    return yk_box_threads_unlock(&browser->threads, has_changed);
}

/* The port is ignored: an announcement must not direct us to another service. */
static void on_resolved(AvahiServiceResolver *resolver, AvahiIfIndex interface,
                        AvahiProtocol protocol, AvahiResolverEvent event, const char *name,
                        const char *type, const char *domain, const char *host,
                        const AvahiAddress *address, uint16_t port, AvahiStringList *texts,
                        AvahiLookupResultFlags flags, void *owner)
{
    struct yk_waiting_box *box = &((struct service *)owner)->box;

    (void)resolver, (void)interface, (void)protocol, (void)name, (void)type, (void)domain;
    (void)host, (void)port, (void)texts, (void)flags;
    memset(box->address, 0, sizeof box->address);
    if (event != AVAHI_RESOLVER_FOUND || address->proto != AVAHI_PROTO_INET) {
        return;
    }

    uint32_t ip = ntohl(address->data.ipv4.address);

    if (ip >> 24 != 0 && ip >> 24 != IN_LOOPBACKNET && !IN_MULTICAST(ip) && !IN_BADCLASS(ip)) {
        inet_ntop(AF_INET, &address->data.ipv4.address, box->address, sizeof box->address);
    }
}

static void free_service(struct service *service)
{
    if (service->resolver != NULL) {
        avahi_service_resolver_free(service->resolver);
    }
    *service = (struct service){0};
}

/* Prefers a free entry, then one whose box has gone without a goodbye. NULL: all are in use. */
static struct service *find_room(struct session *session)
{
    struct service *stale = NULL;

    for (struct service *at = session->services; at < session->services + YK_WAITING_BOXES_MAX;
         at++) {
        if (at->resolver == NULL) {
            return at;
        }
        stale = stale == NULL && at->box.address[0] == 0 ? at : stale;
    }
    return stale;
}

/* Of two boxes with one ID, one announces itself as "ID #2". */
static void add_service(struct session *session, AvahiClient *client, AvahiIfIndex interface,
                        const char *name, const char *domain)
{
    struct service *service = find_room(session);
    char id[YK_BOX_ID_SIZE + 1] = "";

    yk_append(id, sizeof id, "", "%.*s", (int)strcspn(name, " "), name);
    if (service == NULL || !yk_box_id_is_valid(id)) {
        return;
    }
    free_service(service);
    service->interface = interface;
    yk_append(service->name, sizeof service->name, "", "%s", name);
    memcpy(service->box.id, id, sizeof service->box.id);
    service->resolver = avahi_service_resolver_new(client, interface, AVAHI_PROTO_INET, name,
                                                   session->browser->type, domain, AVAHI_PROTO_INET,
                                                   AVAHI_LOOKUP_NO_TXT, on_resolved, service);
}

static void on_service(AvahiServiceBrowser *browser, AvahiIfIndex interface, AvahiProtocol protocol,
                       AvahiBrowserEvent event, const char *name, const char *type,
                       const char *domain, AvahiLookupResultFlags flags, void *owner)
{
    struct session *session = owner;

    (void)protocol, (void)type, (void)flags;
    session->has_failed |= event == AVAHI_BROWSER_FAILURE;
    if (event == AVAHI_BROWSER_NEW) {
        add_service(session, avahi_service_browser_get_client(browser), interface, name, domain);
    }
    for (size_t i = 0; event == AVAHI_BROWSER_REMOVE && i < YK_WAITING_BOXES_MAX; i++) {
        if (session->services[i].interface == interface &&
            strcmp(session->services[i].name, name) == 0) {
            free_service(&session->services[i]);
        }
    }
}

static void on_client(AvahiClient *client, AvahiClientState state, void *owner)
{
    struct session *session = owner;

    if (state == AVAHI_CLIENT_FAILURE) {
        session->has_failed = true;
    } else if (state != AVAHI_CLIENT_CONNECTING && !session->is_browsing) {
        session->is_browsing =
            avahi_service_browser_new(client, AVAHI_IF_UNSPEC, AVAHI_PROTO_INET,
                                      session->browser->type, NULL, 0, on_service, session) != NULL;
        session->has_failed = !session->is_browsing;
    }
}

/* Returns when the daemon or D-Bus has gone. Freeing the client frees its browser and resolvers. */
static void browse(struct yk_box_browser *browser, AvahiSimplePoll *poll)
{
    struct session session = {.browser = browser};
    AvahiClient *client = avahi_client_new(avahi_simple_poll_get(poll), AVAHI_CLIENT_NO_FAIL,
                                           on_client, &session, NULL);

    if (client != NULL) {
        while (!session.has_failed && publish(&session) &&
               avahi_simple_poll_iterate(poll, -1) == 0) {}
        avahi_client_free(client);
    }
}

static void *run(void *owner)
{
    const struct session absent = {.browser = owner};

    for (;; sleep(RETRY_S)) {
        AvahiSimplePoll *poll = avahi_simple_poll_new();

        if (poll != NULL) {
            browse(owner, poll);
            avahi_simple_poll_free(poll);
        }
        if (!publish(&absent)) {
            return NULL;
        }
    }
}

/* ---- on the loop */

static void on_woken(uv_async_t *woken)
{
    struct yk_box_browser *browser = woken->data;

    pthread_mutex_lock(&browser->threads.mutex);

    struct yk_box_discovery discovery = browser->newest;

    pthread_mutex_unlock(&browser->threads.mutex);
    browser->changed(browser->owner, &discovery);
}

void yk_box_browser_open(struct yk_box_browser *browser, uv_loop_t *loop)
{
    if (browser->type == NULL) {
        browser->type = YK_BOX_SERVICE_TYPE;
    }
    yk_box_threads_open(&browser->threads, loop, browser, on_woken);
    if (!yk_box_thread_start(run, browser)) {
        browser->newest.problem = NO_THREAD;
        uv_async_send(&browser->threads.woken);
    }
}
