/* tab.h - the browser's one tab: its state, kept current by the browser's events, and the answers
 * to its dialogs, requests and login prompts. */
#pragma once

#include "media/page.h"
#include "web/devtools.h"

struct yk_tab {
    /* Set by the owner, with the sockets of `devtools`; the rest starts as zero. */
    struct yk_devtools devtools;
    const struct yk_page_address *page;
    const char *token;
    void (*before_load)(void); /* returns when the picture may change */

    char frame[YK_DEVTOOLS_ID_SIZE];      /* the main frame */
    char loader[YK_DEVTOOLS_ID_SIZE];     /* of its document */
    char challenged[YK_DEVTOOLS_ID_SIZE]; /* the last request that was given the login */
    struct yk_page_address requested;     /* for the main frame, last */

    bool is_loading; /* cleared by the owner. When it or `has_crashed` is set, a wait ends */
    bool has_crashed;
    bool is_blank;
    bool has_stopped; /* the document and its images have loaded, or failed */
    bool is_idle;     /* its requests have paused for half a second */
};

/* `width` and `height` are in CSS pixels. */
bool yk_tab_attach(struct yk_tab *tab, int width, int height, uint64_t deadline);
/* Returns the reply, as yk_devtools_call does. */
json_t *yk_tab_navigate(struct yk_tab *tab, const char *url, uint64_t deadline);
