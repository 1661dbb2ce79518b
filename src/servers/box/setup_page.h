/* setup_page.h - the page at https://ADDRESS of a waiting box, which starts or continues a site. */
#pragma once

#include <uv.h>

#include "base/work.h"
#include "box/self_signed.h"
#include "box/wired.h"
#include "http/http.h"

struct yk_setup_server {
    const struct yk_http_table *table;
    struct yk_http *http; /* NULL: closed */
    uv_poll_t poll;
};

/* Zero it, then set the first two members. It must outlive the loop. */
struct yk_setup_page {
    uv_loop_t *loop;
    const struct yk_wired *wired; /* the box's present address */
    bool leads_to_web_ui;         /* both servers only redirect there; may be set at any time */

    struct yk_self_signed identity;
    struct yk_setup_server secure, plain; /* the second redirects to the first */
    bool is_busy;                         /* `request` is on its way */
    struct yk_http_request *caller;       /* NULL: it has left */
    struct yk_work work;
    struct yk_box_request request;
    struct yk_box_reply reply;
};

/* Opens the page, at most once. Does nothing on a host without the control server. */
bool yk_setup_page_open(struct yk_setup_page *page, const char *box, struct yk_refusal *why);
/* Returns the certificate's fingerprint, or "" while the page is closed. */
const char *yk_setup_page_fingerprint(const struct yk_setup_page *page);
void yk_setup_page_close(struct yk_setup_page *page);
