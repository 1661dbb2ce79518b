/* attachment.h - what the driver should hold, what it was asked to do, and what it holds
 * (docs/protocol.md#driver). Each consumer and each producer has one. */
#pragma once

#include "core/node/backoff.h"
#include "core/node/outbox.h"
#include "core/node/status.h"
#include "core/wire/report.h"

/* The order matters: from ATTACHING on, the driver may hold media. */
enum yk_attachment_phase {
    /* nothing is held: the release is confirmed, or nothing was ever attached */
    YK_ATTACHMENT_FREE = 1,
    YK_ATTACHMENT_RELEASING, /* a release was requested and is not confirmed */
    YK_ATTACHMENT_STUCK,     /* the release failed; it is retried when the retry is due */
    YK_ATTACHMENT_ATTACHING, /* an attach was requested and is not confirmed */
    YK_ATTACHMENT_ATTACHED,  /* confirmed by a report with this generation */
    YK_ATTACHMENT_DRIFTED,   /* was attached, is not any more, without an error; retried when due */
    YK_ATTACHMENT_FAILED     /* the attach failed; it is retried when the retry is due */
};

struct yk_text {
    size_t size;
    uint8_t bytes[YK_REPORT_DETAIL_MAX];
};

/* What a report says beside its status. */
struct yk_report_detail {
    struct yk_slice text;
    yk_faults faults;
};

struct yk_attachment {
    enum yk_attachment_phase phase;
    /* of the last request to the driver; reports with an older one are ignored */
    uint64_t generation;
    bool wanted;       /* attach `media` after what is held is released */
    bool is_divisible; /* the media are a list of devices, which the driver holds independently */
    bool is_attach_deferred;      /* until the change has been announced, in the same step */
    bool failing;                 /* the last attempt failed, and none succeeded since */
    enum yk_detach_reason reason; /* of the last release; 0 before the first */
    struct yk_backoff retry;
    yk_time poll_due;
    /* until when the route that a switch has left may stay; YK_TIME_NEVER: there is none */
    yk_time old_route_until;
    /* ATTACHED: the evidence; failing: the error; otherwise what it waits for */
    struct yk_text detail;
    yk_faults faults; /* reported together with `detail` */
    size_t media_size;
    uint8_t media[YK_FRAME_MAX];
};

/* Starts with nothing held and nothing to attach. */
void yk_attachment_init(struct yk_attachment *attachment, yk_time now);

/* Attaches this media. If the same media is attached already, the driver is asked again at once: an
 * attach is idempotent. Other media is attached after the driver has released what it holds, or,
 * if the media are divisible, by yk_attachment_announced without a release. Either way the
 * retry wait starts again from the shortest. An unconfirmed release for an unpairing is repeated
 * as one for a replacement. */
void yk_attachment_attach(struct yk_attachment *attachment, struct yk_slice media,
                          struct yk_outbox *outbox);
/* To be called at the end of each step, after the announcement. */
void yk_attachment_announced(struct yk_attachment *attachment, struct yk_outbox *outbox);
/* Releases what is held. Nothing is to be attached afterwards. */
void yk_attachment_release(struct yk_attachment *attachment, enum yk_detach_reason reason,
                           struct yk_outbox *outbox);
/* Like yk_attachment_release, but asks the driver even when nothing is known to be held: an earlier
 * run of the agent may have left something attached. */
void yk_attachment_demand_release(struct yk_attachment *attachment, enum yk_detach_reason reason,
                                  struct yk_outbox *outbox);
/* To be called after the release for a switch to another producer. An appliance confirms that
 * release and keeps its route, which may now stay for YK_REPLACE_WAIT. */
void yk_attachment_limit_old_route(struct yk_attachment *attachment, yk_time now);
/* Releases as for an unpairing if that time has passed without an attach. It has no deadline of its
 * own, because a poll is due every second. */
void yk_attachment_expire_old_route(struct yk_attachment *attachment, struct yk_outbox *outbox);
/* Attaches nothing after a release that is in progress. What is attached now stays attached. */
void yk_attachment_cancel_next(struct yk_attachment *attachment);

/* Handles a report of the driver. Reports with an older generation are ignored. */
void yk_attachment_report(struct yk_attachment *attachment, uint64_t generation,
                          enum yk_report status, struct yk_report_detail detail,
                          struct yk_outbox *outbox);
/* Does the polls and retries that are due. An attach is retried only when `may_attach`
 * is true. Otherwise the retry is dropped, and the caller uses yk_attachment_attach
 * when circumstances change. */
void yk_attachment_tick(struct yk_attachment *attachment, bool may_attach,
                        struct yk_outbox *outbox);
yk_time yk_attachment_deadline(const struct yk_attachment *attachment);

/* True from the failure of a release until its confirmation, also while it is repeated. */
bool yk_attachment_has_failed_release(const struct yk_attachment *attachment);
/* Gives the state to announce, with its text, as far as the driver determines it. When nothing is
 * held, the state is idle unless `should_hold` is true. */
void yk_attachment_status(const struct yk_attachment *attachment, bool should_hold,
                          struct yk_status_text *status);
