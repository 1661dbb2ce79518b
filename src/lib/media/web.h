/* web.h - the protocol between yoke-encoder and yoke-web, which runs one browser per connection.
 *
 * The encoder connects to a SOCK_SEQPACKET Unix socket, and sends its source's packet
 * (encoder_settings.h). Each packet from the service is a struct yk_web_report. Closing the
 * connection ends the browser. */
#pragma once

#define YK_WEB_SOCKET "/run/yoke-web.sock"
#define YK_WEB_BROWSER "/usr/lib/chromium/chromium"
#define YK_WEB_INSTALL "install the package yoke-web, and enable yoke-web.socket"
#define YK_WEB_LOAD_SECONDS 30
#define YK_WEB_DETAIL_SIZE 80

enum yk_web_event {
    YK_WEB_DISPLAY = 1, /* comes first, with a socket that is connected to the X server */
    YK_WEB_SHOW,        /* the page is complete. Detail: an address that it was denied, or "" */
    YK_WEB_HOLD,        /* stop reading the display, then answer with one byte */
    /* Failures. Nothing may be sent until the next YK_WEB_SHOW. */
    YK_WEB_NO_BROWSER,
    YK_WEB_ENDED, /* the encoder's name for a closed connection */
    YK_WEB_UNKNOWN_HOST,
    YK_WEB_UNREACHABLE,
    YK_WEB_DENIED,
    YK_WEB_UNTRUSTED, /* detail: the fingerprint of the certificate, if it is known */
    YK_WEB_SERVER_ERROR,
    YK_WEB_LOGIN_REFUSED,
    YK_WEB_LOGIN_FORM,
    YK_WEB_NOT_A_PAGE,
    YK_WEB_STALLED,
    YK_WEB_HUNG,
    YK_WEB_CRASHED,
    YK_WEB_NOT_INSTALLED,     /* in place of YK_WEB_DISPLAY */
    YK_WEB_OTHER_CERTIFICATE, /* detail: its fingerprint */
    YK_WEB_UNTRUSTED_ELSEWHERE,
    YK_WEB_FRAME_FAILED,
    YK_WEB_FRAME_REFUSED,
    YK_WEB_PART_STALLED, /* a frame that fills the picture, or another server's script */
    YK_WEB_EVENT_END
};

struct yk_web_report {
    enum yk_web_event event;
    char detail[YK_WEB_DETAIL_SIZE]; /* a status, an error or an IP address; never a secret */
};
