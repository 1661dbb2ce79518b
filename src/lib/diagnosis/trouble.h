/* trouble.h - what is wrong with a node, in a sentence for an installer. */
#pragma once

#include "core/site/site.h"
#include "diagnosis/verdict.h"
#include "media/playback.h"

#define YK_TROUBLE_MAX 2048 /* an error text from a frame, and our text around it */

/* One line, not escaped, and where its parts are. All zeros is empty. */
struct yk_trouble {
    char text[YK_TROUBLE_MAX];
    size_t cause_at;         /* an age, or a place that the reader does not need, is before it */
    size_t remedy_at;        /* after the cause and "; "; 0: the text has no remedy */
    bool is_silent;          /* the text begins with the time since the last announcement */
    bool is_about_appliance; /* the cause is a predicate, such as "has no input signal" */
};

/* The announced state of a live node; "lost" or "gone" for any other. */
const char *yk_presence_name(const struct yk_peer *peer);
/* The same for people: "offline" for a node that is lost or gone, or whose appliance is down. */
const char *yk_presence_label(const struct yk_peer *peer);
/* The same, but "unheard" for a node with that verdict. */
const char *yk_state_label(const struct yk_peers *peers, const struct yk_peer *peer);
/* A node's role for people: "source", "screen" or "usb-port". */
const char *yk_role_label(const struct yk_peer *peer);

/* Writes why the frames of a node are refused. Gives `out`. */
#define YK_COPY_KEY_REMEDY "copy /etc/yoke/site.psk from a working host"
#define YK_REFUSED_TEXT_MAX 384
const char *yk_refused_text(char out[YK_REFUSED_TEXT_MAX], const struct yk_site *site,
                            const struct yk_refused *refused);
/* The same with its parts, into an empty `trouble`. */
void yk_refused_describe(struct yk_trouble *trouble, const struct yk_site *site,
                         const struct yk_refused *refused);

/* Writes one line to `out` (YK_TROUBLE_MAX bytes, not escaped). False when
 * the verdict on the node is healthy. */
bool yk_trouble_of(char *out, const struct yk_site *site, const struct yk_peer *peer, yk_time now);
/* The same, for a caller that already has the verdict. */
bool yk_verdict_text(char *out, const struct yk_site *site, const struct yk_peer *peer,
                     const struct yk_node_verdict *verdict, yk_time now);
/* The same with its parts, into an empty `trouble`. */
bool yk_trouble_describe(struct yk_trouble *trouble, const struct yk_site *site,
                         const struct yk_peer *peer, const struct yk_node_verdict *verdict,
                         yk_time now);
/* The fault table's cause and remedy for a live node, which name no other node but its source. A
 * source's own report is added to the cause. */
void yk_trouble_describe_generally(struct yk_trouble *trouble, const struct yk_peer *peer,
                                   const struct yk_node_verdict *verdict, bool is_for_staff);
/* The text without age and remedy; may be empty. */
struct yk_slice yk_trouble_cause(const struct yk_trouble *trouble);
/* Writes what an offline screen gets when it returns; see yk_observer_waiting. Returns `out`, which
 * has YK_TROUBLE_MAX bytes. */
const char *yk_waiting_text(char *out, const struct yk_peers *peers, const struct yk_id *source);
/* Writes cause and remedy when an active screen announces that it lacks the feature. False when it
 * does not. */
bool yk_playback_warning(char out[YK_PLAYBACK_TEXT_MAX], const struct yk_peer *peer,
                         enum yk_playback_feature feature);
