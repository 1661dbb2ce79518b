/* network_tls.h - decides which TLS servers are trusted (ADR 71).
 *
 * FFmpeg passes no options to the TLS connection of rtsps://, and cannot trust a single
 * certificate. So this program defines gnutls_handshake, which libavformat then calls instead of
 * the library's. A handshake with an untrusted server fails, before any request is sent. */
#pragma once

#include <libavutil/dict.h>
#include <stdbool.h>

/* `only` is the fingerprint of the only certificate to accept; "": those of the host's authorities,
 * and the one that `also` names. Keeps both. Call this before entering the sandbox. */
void yk_tls_init(const char *only, const char *also);
/* Call this before connecting to `url`. False if this build of FFmpeg would not check the server. */
bool yk_tls_expect(const char *url);
/* Adds the options that every HTTP and RTMP request needs. Returns 0 or a libav error. */
int yk_tls_set_options(AVDictionary **options);
