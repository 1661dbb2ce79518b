/* reason.h - turns what a service says about a refusal into a short line without secrets. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#define YK_REASON_QUOTED_SIZE 256

/* Zeroed at first. */
struct yk_webhook_reason {
    char text[4096]; /* terminated */
    bool is_cut;
};

/* Appends bytes. What does not fit is dropped, together with the word that it would split. */
void yk_reason_add(struct yk_webhook_reason *reason, const char *bytes, size_t size);
/* Reduces a JSON document to its message, and an HTML page to its title. */
void yk_reason_extract(struct yk_webhook_reason *reason);
/* Replaces the `size` bytes of `secret` with dots: everywhere if it is long, and otherwise where it
 * is a whole word. */
void yk_reason_hide(struct yk_webhook_reason *reason, const char *secret, size_t size);
/* Hides the login, the host, the path's segments and the query's values of a URL. */
void yk_reason_hide_url(struct yk_webhook_reason *reason, const char *url);
/* Writes `: "TEXT"`, escaped and shortened, or "" if there is no text. Returns `out`. */
const char *yk_reason_quote(char out[YK_REASON_QUOTED_SIZE],
                            const struct yk_webhook_reason *reason);
