/* requests.h - decides which of the browser's requests get the page's token or login. No I/O. */
#pragma once

#include <jansson.h>

#include "media/page.h"

struct yk_requests {
    /* Set by the owner; the rest starts as zero. */
    const struct yk_page_address *page;
    const char *token;

    /* By the most recent IDs. */
    json_t *own_requests, *own_frames; /* true if no other site has had a part in it */
    json_t *challenged;                /* requests that were given the login */
    bool has_other_site;               /* has provided a document */
};

/* Call this before the page is loaded into an empty tab. */
void yk_requests_reset(struct yk_requests *requests);
/* A new frame belongs to the same site as its parent. */
void yk_requests_add_frame(struct yk_requests *requests, const char *id, const char *parent);
/* Takes the event Fetch.requestPaused, and returns the parameters of Fetch.continueRequest. */
json_t *yk_requests_continue(struct yk_requests *requests, json_t *event, bool is_top_document);
/* The same for Fetch.authRequired and Fetch.continueWithAuth. */
json_t *yk_requests_authenticate(struct yk_requests *requests, json_t *event);
