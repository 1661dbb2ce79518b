#include "control/restore/search.h"

#include <arpa/inet.h>
#include <assert.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "control/boxes/browser.h"
#include "control/core/model/values.h"
#include "net/socket.h"

#define LISTEN_TIME (2 * YK_ANN_INTERVAL + YK_SECOND) /* one announcement may be lost */
#define HEARD_MAX (YK_SEARCH_MAX / 2)                 /* so that a flood leaves room for others */
#define VISIT_LIMIT_S 70                              /* for a box that stalls */

void yk_box_search_add(struct yk_box_search *search, const char *id, const char *address)
{
    struct yk_waiting_box box = {0};

    if (id == NULL || address == NULL || !yk_box_id_is_valid(id) ||
        inet_pton(AF_INET, address, &(struct in_addr){0}) != 1 || search->count == YK_SEARCH_MAX) {
        return;
    }
    yk_append(box.id, sizeof box.id, "", "%s", id);
    yk_append(box.address, sizeof box.address, "", "%s", address);
    for (size_t i = 0; i < search->count; i++) {
        if (memcmp(&search->boxes[i], &box, sizeof box) == 0) {
            return;
        }
    }
    search->boxes[search->count++] = box;
}

/* The IDs of a box's nodes begin with its own. */
static void add_sender(struct yk_box_search *search, const struct yk_datagram *datagram)
{
    json_t *frame = json_loadb((const char *)datagram->bytes.data, datagram->bytes.size, 0, NULL);
    const char *origin = yk_text_of(frame, "origin");
    char id[YK_BOX_ID_SIZE] = "", address[INET_ADDRSTRLEN];

    if (origin != NULL && search->count < HEARD_MAX) {
        yk_append(id, sizeof id, "", "%s", origin);
        yk_box_search_add(search, id,
                          inet_ntop(AF_INET, datagram->from.ip, address, sizeof address));
    }
    json_decref(frame);
}

/* Boxes of 0.3.0 do not announce the mDNS type, and a site may have a group of its own. */
void yk_box_search_listen(struct yk_box_search *search, const char *interface)
{
    static struct yk_box_browser browser = {.type = YK_BOX_ADOPTED_TYPE};
    static struct yk_socket group; /* too large for the stack */
    struct pollfd watched = {.fd = -1, .events = POLLIN};
    struct in_addr address;
    struct yk_refusal ignored;
    int ifindex;

    yk_box_browser_open(&browser, uv_default_loop()); /* the loop never runs */
    if (yk_interface_find(interface, &ifindex, &address, &ignored) &&
        yk_socket_open(&group, &YK_NETWORK_DEFAULT, &ignored) &&
        yk_socket_join(&group, ifindex, address)) {
        watched.fd = group.fd;
    }
    for (yk_time end = yk_now() + LISTEN_TIME; yk_now() < end;) {
        size_t count = poll(&watched, 1, 100) == 1 ? yk_socket_read(&group) : 0;

        for (size_t i = 0; i < count; i++) {
            add_sender(search, &group.batch[i]);
        }
    }
    pthread_mutex_lock(&browser.threads.mutex);
    for (size_t i = 0; i < browser.newest.count; i++) {
        yk_box_search_add(search, browser.newest.boxes[i].id, browser.newest.boxes[i].address);
    }
    pthread_mutex_unlock(&browser.threads.mutex);
}

struct visit {
    pthread_t thread;
    void (*run)(void *item);
    max_align_t item[];
};

static void *run_visit(void *owner)
{
    struct visit *visit = owner;

    visit->run(visit->item);
    return NULL;
}

void yk_box_search_each(size_t count, size_t size, void *items, void (*visit)(void *item))
{
    struct visit *visits[YK_SEARCH_MAX];
    pthread_attr_t attributes;
    struct timespec end;

    assert(count <= YK_SEARCH_MAX);
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, YK_BOX_STACK_BYTES);
    for (size_t i = 0; i < count; i++) {
        visits[i] = yk_allocate(sizeof(struct visit) + size);
        visits[i]->run = visit;
        memcpy(visits[i]->item, (char *)items + i * size, size);
        if (pthread_create(&visits[i]->thread, &attributes, run_visit, visits[i]) != 0) {
            free(visits[i]);
            visits[i] = NULL;
        }
    }
    pthread_attr_destroy(&attributes);
    clock_gettime(CLOCK_MONOTONIC, &end);
    end.tv_sec += VISIT_LIMIT_S;
    for (size_t i = 0; i < count; i++) {
        if (visits[i] != NULL &&
            pthread_clockjoin_np(visits[i]->thread, NULL, CLOCK_MONOTONIC, &end) == 0) {
            memcpy((char *)items + i * size, visits[i]->item, size);
            free(visits[i]);
        }
    }
}
