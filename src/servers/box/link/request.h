/* request.h - the fixed table of requests that a box accepts, and its replies. Unknown members
 * outside `arguments` are ignored, so that releases can add some. */
#pragma once

#include <net/if.h>
#include <netinet/in.h>

#include "box/link/code.h"
#include "box/link/message.h"
#include "core/wire/types.h"

#define YK_BOX_LINE_MAX 8192         /* bytes of the state, or of a reply without a result */
#define YK_BOX_UPDATE_NODE "@update" /* the `node` that an update file is uploaded to */
#define YK_CONTENT_NAME_MAX 255      /* bytes of an uploaded file's name */
#define YK_BOX_TIME_MAX_S INT64_C(4102444800) /* the year 2100 */
#define YK_BOX_TEST_SIZE "640x360" /* of the test pattern: leaves the CPU to the box's screen */
#define YK_BOX_TOKEN_SIZE 600
#define YK_BOX_MAC_SIZE sizeof "52:54:00:12:34:56"

/* NAME, name, group. All but SETUP are management requests, which need the box key and an adopted
 * box. Root executes READ and WRITE, and the network service CONTENT. */
#define YK_BOX_VERBS(X)                                                                          \
    X(HELLO, "hello", SETUP) /* with the code or the box key: who are you? */                    \
    X(ADOPT, "adopt", SETUP) /* with the code: set the clock, join the site, save the box key */ \
    X(CONFIRM, "confirm", SETUP) /* with the box key: add the screen and drop the code */        \
    X(REFRESH, "refresh", SETUP) /* from the box itself: make the host match the saved state */  \
    X(REPAIR, "repair", SETUP)   /* likewise: restore a damaged database without the owner */    \
    X(START_SITE, "start-site", SETUP) /* from the box itself, with the code */                  \
    X(BACKUP, "backup", SETUP)         /* likewise: a piece of the backup to restore */          \
    X(RESTORE, "restore", SETUP)       /* likewise */                                            \
    X(INVITE, "invite", READ)                                                                    \
    X(DESCRIBE, "describe", READ)                                                                \
    X(TRY, "try", READ)                                                                          \
    X(ADD, "add", WRITE)                                                                         \
    X(CHANGE, "change", WRITE)                                                                   \
    X(REMOVE, "remove", WRITE)                                                                   \
    X(LOG, "log", READ)                                                                          \
    X(SCAN, "scan", READ)                                                                        \
    X(IMPORT, "import", WRITE)                                                                   \
    X(KEY, "key", WRITE)                                                                         \
    X(REKEY, "rekey", WRITE)                                                                     \
    X(REPORT, "report", READ)                                                                    \
    X(REBOOT, "reboot", WRITE)                                                                   \
    X(IMAGE, "image", READ)                                                                      \
    X(UPDATE, "update", WRITE)                                                                   \
    X(RESET, "reset", WRITE)                                                                     \
    X(TIME, "time", WRITE)                                                                       \
    X(EXPORT, "export", READ)                                                                    \
    X(RECREATE, "recreate", WRITE)                                                               \
    X(DOWNLOAD, "download", CONTENT)                                                             \
    X(AUTHORITY, "authority", WRITE)                                                             \
    X(KEEP, "keep", CONTENT)   /* store a sealed copy */                                         \
    X(FETCH, "fetch", CONTENT) /* with the PSK of that copy */                                   \
    X(FILES, "files", CONTENT)                                                                   \
    X(UPLOAD, "upload", CONTENT)                                                                 \
    X(PUT, "put", CONTENT)                                                                       \
    X(ARRANGE, "arrange", CONTENT)                                                               \
    X(EDIT, "edit", CONTENT)                                                                     \
    X(TIMES, "times", CONTENT)       /* `edit`, with days, hours and the time zone */            \
    X(ZONE, "zone", CONTENT)         /* store the site's time zone with every playlist */        \
    X(PLAYLIST, "playlist", CONTENT) /* the saved copy of a playlist that was lost */            \
    X(DELETE, "delete", CONTENT)                                                                 \
    X(THUMBNAIL, "thumbnail", CONTENT)

/* Why a request was refused. */
#define YK_BOX_REASONS(X)                        \
    X(FAILED, "failed") /* none of the others */ \
    X(INVALID, "invalid")                        \
    X(UNKNOWN, "unknown")                        \
    X(CONFLICT, "conflict")                      \
    X(FULL, "full")                              \
    X(TOO_LARGE, "too-large")                    \
    X(UNPLAYABLE, "unplayable")                  \
    X(BUSY, "busy")                              \
    X(OUTDATED, "outdated") /* found by the control server */

#define YK_BOX_ENUM(NAME, ...) YK_BOX_##NAME,
enum yk_box_verb { YK_BOX_NO_VERB, YK_BOX_VERBS(YK_BOX_ENUM) YK_BOX_VERB_END };
enum yk_box_reason { YK_BOX_REASONS(YK_BOX_ENUM) YK_BOX_REASON_END };

/* Zero what a verb does not take. */
struct yk_box_request {
    enum yk_box_verb verb;
    char box[YK_BOX_ID_SIZE];         /* adopt, confirm: the ID from `hello` */
    char token[YK_BOX_TOKEN_SIZE];    /* adopt: as from `yoke invite` */
    char name[YK_NAME_BYTES_MAX + 1]; /* adopt: of the screen */
    struct yk_box_key key;            /* adopt, rekey */
    int64_t time_s;                   /* adopt, start-site: Unix time */
    json_t *arguments;                /* management; NULL: none */
    struct yk_box_payload payload;    /* put */

    /* What the box's network service has observed. It overwrites what a peer sends here. */
    struct yk_box_origin {
        char proof[YK_BOX_KEY_SIZE]; /* the code or key that the peer has shown */
        char interface[IF_NAMESIZE];
        char address[INET_ADDRSTRLEN]; /* the peer's */
    } origin;
};

struct yk_box_reply {
    char error[YK_REFUSAL_MAX]; /* "": success */
    enum yk_box_reason reason;
    char field[64];                     /* the argument that the error is about, or "" */
    char name[YK_CONTENT_NAME_MAX + 1]; /* of an unplayable file, or "" */
    char box[YK_BOX_ID_SIZE];           /* this and the next: hello */
    char mac[YK_BOX_MAC_SIZE];
    char version[32];              /* hello, and any refusal; 0.3.0 omits it there */
    char link[512];                /* start-site: where the browser goes next */
    json_t *result;                /* management: an object, or NULL */
    struct yk_box_payload payload; /* thumbnail, download */
};

const char *yk_box_verb_name(enum yk_box_verb verb);
const char *yk_box_reason_name(enum yk_box_reason reason);
bool yk_box_is_management(enum yk_box_verb verb);
/* Whether root may change the box's saved state for it. */
bool yk_box_changes_state(enum yk_box_verb verb);
bool yk_box_is_content(enum yk_box_verb verb);
bool yk_box_root_only_reads(enum yk_box_verb verb); /* so it needs no lock on the state */

/* Texts must be valid UTF-8; the receiver refuses what is sent otherwise. */
bool yk_box_request_send(FILE *out, const struct yk_box_request *request);
/* A refusal names the member, but never its value. Clear the request in any case. */
bool yk_box_request_receive(FILE *in, struct yk_box_request *request, struct yk_refusal *why);
/* Frees arguments and payload, and wipes the rest. */
void yk_box_request_clear(struct yk_box_request *request);

/* An older box finds a newer argument invalid, so this adds the box's release to such an error. */
void yk_box_refusal_name_release(struct yk_box_reply *refusal);

/* Sets the reply's error and returns false. `field` may be NULL. */
__attribute__((format(printf, 4, 5))) bool yk_box_fail(struct yk_box_reply *reply,
                                                       enum yk_box_reason reason, const char *field,
                                                       const char *format, ...);
/* Writes only the reply's texts. */
void yk_box_reply_write(char line[YK_BOX_LINE_MAX], const struct yk_box_reply *reply);
bool yk_box_reply_send(FILE *out, const struct yk_box_reply *reply);
/* False if no complete message arrives. One with invalid members becomes an error. Only a
 * successful reply to a management `verb` needs to be cleared. */
bool yk_box_reply_receive(FILE *in, enum yk_box_verb verb, struct yk_box_reply *reply);
/* Frees result and payload, and zeroes the rest. */
void yk_box_reply_clear(struct yk_box_reply *reply);
