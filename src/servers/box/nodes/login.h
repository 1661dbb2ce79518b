/* login.h - the user and password in a stream's normalized URL. */
#pragma once

#include "base/url.h"

/* Writes the URL without login and fragment, and without its query unless all of that is known to
 * be harmless. Accepts any text. False if the rest may still hold a secret: the host is ambiguous,
 * or the path looks like parameters, a login or a token. */
bool yk_box_url_without_secrets(char out[YK_URL_MAX], const char *url);

bool yk_box_url_has_login(const char *url);
/* Writes `url` with this user and password, which are plain text. NULL keeps that of `url`, or else
 * that of `stored` if scheme, host and port are the same. `stored` may be "". An empty user removes
 * the login. False if the result is too long, or could be read as the URL of another host. */
bool yk_box_url_set_login(char out[YK_URL_MAX], const char *url, const char *stored,
                          const char *user, const char *password);
