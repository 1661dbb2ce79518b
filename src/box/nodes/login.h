/* login.h - the user and password in a stream's normalized URL. */
#pragma once

#include "media/url.h"

bool yk_box_url_has_login(const char *url);
/* Writes `url` with this user and password, which are plain text. NULL keeps that of `url`, or else
 * that of `stored` if scheme, host and port are the same. `stored` may be "". An empty user removes
 * the login. False if the result is too long, or could be read as the URL of another host. */
bool yk_box_url_set_login(char out[YK_URL_MAX], const char *url, const char *stored,
                          const char *user, const char *password);
