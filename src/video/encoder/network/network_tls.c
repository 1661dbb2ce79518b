#include "encoder/network/network_tls.h"

#include <dlfcn.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <libavformat/avformat.h>
#include <libavutil/avstring.h>
#include <string.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/network_clues.h"

static int (*library_handshake)(gnutls_session_t session);
static const char *trusted = "", *also_trusted = "";
static bool is_intercepting;
static _Thread_local bool is_also_trusted;    /* the server of this thread's latest handshake */
static _Thread_local char expected_host[256]; /* "": FFmpeg verifies the server */

static enum yk_network_cause check_server(gnutls_session_t session)
{
    char fingerprint[YK_TLS_FINGERPRINT_SIZE];
    unsigned count = 0, status = 0;
    const gnutls_datum_t *chain = gnutls_certificate_get_peers(session, &count);

    if (chain == NULL || count == 0) {
        return YK_CAUSE_TLS;
    }
    yk_fingerprint_of(fingerprint, chain[0].data, chain[0].size);
    memcpy(yk_clues.certificate, fingerprint, sizeof fingerprint); /* all threads share that */
    if (trusted[0] != '\0') {
        return strcmp(fingerprint, trusted) == 0 ? YK_CAUSE_NONE : YK_CAUSE_OTHER_CERTIFICATE;
    }
    is_also_trusted = also_trusted[0] != '\0' && strcmp(fingerprint, also_trusted) == 0;
    if (is_also_trusted) {
        return YK_CAUSE_NONE;
    }
    if (expected_host[0] == '\0') {
        return YK_CAUSE_NONE; /* FFmpeg verifies it next; only FFmpeg knows a redirect's host */
    }
    if (gnutls_certificate_verify_peers3(session, expected_host, &status) < 0 ||
        (status & ~(unsigned)(GNUTLS_CERT_INVALID | GNUTLS_CERT_UNEXPECTED_OWNER)) != 0) {
        return YK_CAUSE_UNTRUSTED;
    }
    return status != 0 ? YK_CAUSE_WRONG_NAME : YK_CAUSE_NONE;
}

__attribute__((visibility("default"))) int gnutls_handshake(gnutls_session_t session)
{
    int result = library_handshake != NULL ? library_handshake(session) : GNUTLS_E_INTERNAL_ERROR;
    enum yk_network_cause cause =
        result == GNUTLS_E_SUCCESS ? check_server(session) : YK_CAUSE_NONE;

    if (cause != YK_CAUSE_NONE) {
        yk_clues.cause = cause;
        return GNUTLS_E_CERTIFICATE_ERROR;
    }
    return result;
}

/* FFmpeg verifies a server with these two calls, right after the handshake. GnuTLS implements them
 * with the more general functions that they call here. */
__attribute__((visibility("default"))) int
gnutls_certificate_verify_peers2(gnutls_session_t session, unsigned *status)
{
    *status = 0;
    return is_also_trusted ? 0 : gnutls_certificate_verify_peers(session, NULL, 0, status);
}

__attribute__((visibility("default"))) unsigned
gnutls_x509_crt_check_hostname(gnutls_x509_crt_t cert, const char *hostname)
{
    return is_also_trusted || gnutls_x509_crt_check_hostname2(cert, hostname, 0);
}

/* False if libavformat has a copy of GnuTLS inside it, whose handshake cannot be replaced. */
static bool libavformat_uses(const void *handshake)
{
    const char *configuration = avformat_configuration();
    Dl_info info;
    void *libavformat =
        dladdr(configuration, &info) != 0 ? dlopen(info.dli_fname, RTLD_LAZY | RTLD_NOLOAD) : NULL;
    bool is_linked = libavformat != NULL && dlsym(libavformat, "gnutls_handshake") == handshake;

    if (libavformat != NULL) {
        dlclose(libavformat);
    }
    return is_linked && strstr(configuration, "--enable-gnutls") != NULL;
}

void yk_tls_init(const char *only, const char *also)
{
    void *library = dlsym(RTLD_NEXT, "gnutls_handshake");

    memcpy(&library_handshake, &library, sizeof library_handshake);
    trusted = only;
    also_trusted = also;
    is_intercepting = library != NULL && dlsym(RTLD_DEFAULT, "gnutls_handshake") != library &&
                      libavformat_uses(library);
}

/* FFmpeg would verify rtmps://, but not when it reconnects to log in. */
bool yk_tls_expect(const char *url)
{
    bool is_ours = av_strstart(url, "rtsps:", NULL) || av_strstart(url, "rtmps:", NULL);

    av_url_split(NULL, 0, NULL, 0, expected_host, sizeof expected_host, NULL, NULL, 0,
                 is_ours ? url : "");
    if (is_ours && expected_host[0] == '\0') {
        return false;
    }
    return is_intercepting || (!is_ours && trusted[0] == '\0');
}

int yk_tls_set_options(AVDictionary **options)
{
    return av_dict_set(options, "tls_verify", is_intercepting && trusted[0] != '\0' ? "0" : "1", 0);
}
