/* unencrypted.h - answers HTTP requests that reach the TLS port without TLS. It writes to sockets
 * itself, so it must stay out of the HTTP module, which the snooper loads too. */
#pragma once

#include "http/http.h"

/* For `intercept` in struct yk_http_content. */
bool yk_unencrypted_answer(const struct yk_http_content *content, int fd);
