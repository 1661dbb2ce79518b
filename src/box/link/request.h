/* request.h - the fixed table of requests that a box accepts, and its replies. Each is one line of
 * JSON. Unknown members are ignored, so that releases can add some. */
#pragma once

#include <net/if.h>
#include <netinet/in.h>

#include "box/link/code.h"
#include "core/wire/types.h"

#define YK_BOX_LINE_MAX 8192 /* bytes of a request or reply, with its line end and terminator */
#define YK_BOX_TOKEN_SIZE 600
#define YK_BOX_MAC_SIZE sizeof "52:54:00:12:34:56"

enum yk_box_verb {
    YK_BOX_HELLO = 1, /* with the code or the box key: who are you? */
    YK_BOX_ADOPT,     /* with the code: set the clock, join the site and save the box key */
    YK_BOX_CONFIRM,   /* with the box key: add the screen and drop the code */
    /* These two come only from the box's own network service. */
    YK_BOX_REFRESH,    /* bring the host in line with the saved state */
    YK_BOX_START_SITE, /* with the code */
    YK_BOX_VERB_END
};

/* Zero what a verb does not take. */
struct yk_box_request {
    enum yk_box_verb verb;
    char box[YK_BOX_ID_SIZE];         /* adopt, confirm: the ID from `hello` */
    char token[YK_BOX_TOKEN_SIZE];    /* adopt: as from `yoke invite` */
    char name[YK_NAME_BYTES_MAX + 1]; /* adopt: of the screen */
    struct yk_box_key key;            /* adopt */
    int64_t time_s;                   /* adopt, start-site: Unix time */

    /* What the box's network service has observed. It overwrites what a peer sends here. */
    struct yk_box_origin {
        char proof[YK_BOX_KEY_SIZE]; /* the code or key that the peer has shown */
        char interface[IF_NAMESIZE];
        char address[INET_ADDRSTRLEN]; /* the peer's */
    } origin;
};

struct yk_box_reply {
    char error[YK_REFUSAL_MAX]; /* "": success */
    char box[YK_BOX_ID_SIZE];   /* this and the next two: hello */
    char mac[YK_BOX_MAC_SIZE];
    char version[32];
    char link[512]; /* start-site: where the browser goes next */
};

const char *yk_box_verb_name(enum yk_box_verb verb);

/* Texts must be valid UTF-8; the parser refuses what is written otherwise. */
void yk_box_request_write(char line[YK_BOX_LINE_MAX], const struct yk_box_request *request);
/* A refusal names the member, but never its value. */
bool yk_box_request_parse(struct yk_box_request *request, const char *line, size_t size,
                          struct yk_refusal *why);

void yk_box_reply_write(char line[YK_BOX_LINE_MAX], const struct yk_box_reply *reply);
bool yk_box_reply_parse(struct yk_box_reply *reply, const char *line, size_t size,
                        struct yk_refusal *why);
