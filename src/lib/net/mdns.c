#include "net/mdns.h"

#include <avahi-client/publish.h>
#include <avahi-common/simple-watch.h>
#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/interface.h"
#include "service/log.h"

#define LOOK_MS 1000 /* at `is_stopped` */
#define RETRY_S 2

struct yk_mdns {
    atomic_bool is_stopped;
    struct yk_endpoint endpoint;
    char name[48]; /* with a number, it fits a DNS label */
    const char *type, *record;
    unsigned collisions; /* with the names of other services */
    bool is_added, has_failed;
};

/* 0: the interface is down or gone. */
static AvahiIfIndex find_interface(const struct yk_endpoint *endpoint)
{
    char name[IF_NAMESIZE] = "";
    struct in_addr address;

    memcpy(&address, endpoint->ip, sizeof address);
    yk_interface_in(address, yk_endpoint_is_loopback(endpoint) ? 8 : 32, name);
    return address.s_addr == INADDR_ANY ? AVAHI_IF_UNSPEC : (AvahiIfIndex)if_nametoindex(name);
}

static void on_group(AvahiEntryGroup *group, AvahiEntryGroupState state, void *owner)
{
    struct yk_mdns *mdns = owner;

    (void)group;
    mdns->collisions += state == AVAHI_ENTRY_GROUP_COLLISION;
    mdns->has_failed |= state == AVAHI_ENTRY_GROUP_COLLISION || state == AVAHI_ENTRY_GROUP_FAILURE;
}

static bool add_service(struct yk_mdns *mdns, AvahiClient *client)
{
    AvahiEntryGroup *group = avahi_entry_group_new(client, on_group, mdns); /* the client's */
    AvahiIfIndex interface = find_interface(&mdns->endpoint);
    char name[64];

    strcpy(name, mdns->name);
    if (mdns->collisions > 0) {
        yk_append(name, sizeof name, " ", "#%u", mdns->collisions + 1);
    }
    return group != NULL && interface != 0 &&
           avahi_entry_group_add_service(group, interface, AVAHI_PROTO_INET, 0, name, mdns->type,
                                         NULL, NULL, mdns->endpoint.port, mdns->record,
                                         NULL) == 0 &&
           avahi_entry_group_commit(group) == 0;
}

/* When the daemon has ended or the host has a new name, all begins again. */
static void on_client(AvahiClient *client, AvahiClientState state, void *owner)
{
    struct yk_mdns *mdns = owner;

    if (mdns->is_added || state == AVAHI_CLIENT_FAILURE) {
        mdns->has_failed = true;
    } else if (state == AVAHI_CLIENT_S_RUNNING) {
        mdns->is_added = true;
        mdns->has_failed = !add_service(mdns, client);
    }
}

static void announce(struct yk_mdns *mdns, AvahiSimplePoll *poll)
{
    AvahiClient *client;

    mdns->is_added = mdns->has_failed = false;
    client =
        avahi_client_new(avahi_simple_poll_get(poll), AVAHI_CLIENT_NO_FAIL, on_client, mdns, NULL);
    if (client != NULL) {
        while (!mdns->is_stopped && !mdns->has_failed &&
               avahi_simple_poll_iterate(poll, LOOK_MS) == 0) {}
        avahi_client_free(client);
    }
}

static void *run(void *owner)
{
    struct yk_mdns *mdns = owner;

    for (; !mdns->is_stopped; sleep(RETRY_S)) {
        AvahiSimplePoll *poll = avahi_simple_poll_new();

        if (poll != NULL) {
            announce(mdns, poll);
            avahi_simple_poll_free(poll);
        }
    }
    free(mdns);
    return NULL;
}

struct yk_mdns *yk_mdns_start(const char *name, const char *type, const char *record,
                              struct yk_endpoint endpoint)
{
    struct yk_mdns *mdns = malloc(sizeof *mdns);
    pthread_t thread;
    int error = ENOMEM;

    if (mdns != NULL) {
        *mdns = (struct yk_mdns){.endpoint = endpoint, .type = type, .record = record};
        snprintf(mdns->name, sizeof mdns->name, "%s", name);
        error = pthread_create(&thread, NULL, run, mdns);
    }
    if (error != 0) {
        yk_log(YK_LOG_WARNING, "%s: mDNS announcement failed: %s; enter the address manually", type,
               strerror(error));
        free(mdns);
        return NULL;
    }
    pthread_detach(thread);
    return mdns;
}

void yk_mdns_stop(struct yk_mdns *mdns)
{
    if (mdns != NULL) {
        mdns->is_stopped = true;
    }
}
