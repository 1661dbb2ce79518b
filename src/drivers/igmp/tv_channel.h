/* tv_channel.h - the channel of a source whose URL has {channel}. The one that plays is saved, so
 * that the source resumes it after a restart. */
#pragma once

#include "base/saver.h"
#include "base/url.h"
#include "drivers/driver.h"

struct yk_igmp;

struct yk_igmp_tv_channel {
    struct yk_tv_channel playing; /* not set: the URL is fixed */
    struct yk_tv_channel asked;   /* while `tuned` is set */
    struct yk_tv_channel stored;  /* the last one that was given to the saver */
    yk_driver_tuned *tuned;       /* NULL: no request is open */
    void *owner;
    struct yk_saver saver;
};

void yk_igmp_tv_channel_open(struct yk_igmp *self);
/* Like yk_igmp_settings_url, with the channel that plays. May return `out`. */
const char *yk_igmp_tv_channel_url(const struct yk_igmp *self, char out[YK_URL_MAX]);
/* The driver's `tune`. */
void yk_igmp_tv_channel_tune(void *context, const struct yk_tv_channel *channel, void *owner,
                             yk_driver_tuned *tuned);
/* Passes an open request to the encoder, if one is running. Also call it for each new encoder. */
void yk_igmp_tv_channel_send(struct yk_igmp *self);
/* Ends the open request, if there is one. */
void yk_igmp_tv_channel_finish(void *context, enum yk_tune_result result);
