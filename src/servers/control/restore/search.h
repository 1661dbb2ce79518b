/* search.h - finds the adopted boxes of the network, without a key. Nothing that it finds is proved:
 * an address may be wrong, and an ID may repeat. */
#pragma once

#include "control/core/model/box_job.h"

#define YK_SEARCH_MAX 1024

struct yk_box_search {
    size_t count;
    struct yk_waiting_box boxes[YK_SEARCH_MAX];
};

/* Listens for some seconds, to mDNS and to the control group. Call it once in a process. */
void yk_box_search_listen(struct yk_box_search *search, const char *interface);
/* Ignores what is known already, invalid or NULL. */
void yk_box_search_add(struct yk_box_search *search, const char *id, const char *address);

/* Runs `visit` on all items in parallel. An item that takes too long stays as it was; its thread
 * has a copy, so whatever the item points to must last as long as the process. */
void yk_box_search_each(size_t count, size_t size, void *items, void (*visit)(void *item));
