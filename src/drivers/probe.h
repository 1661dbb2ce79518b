/* probe.h - what the setup commands learn about an appliance without changing it. */
#pragma once

#include "base/endpoint.h"
#include "core/wire/mac.h"
#include "core/wire/protocol.h"
#include "core/wire/types.h"

#define YK_NO_CHANNEL (-1)
#define YK_PROBE_WORD_MAX 80
#define YK_PROBE_TEXT_MAX 400

enum yk_probe_outcome {
    YK_PROBE_UNREACHABLE = 1, /* nothing accepts connections at the address */
    YK_PROBE_UNRECOGNIZED,    /* something does, but it does not respond like an appliance */
    YK_PROBE_UNUSABLE,        /* an appliance whose role or channel cannot be read */
    YK_PROBE_USABLE
};

/* All texts are UTF-8, and "" if unknown. They come from the device, so they must be escaped. */
struct yk_probe {
    /* Set by the caller, who zeroes the rest. */
    struct yk_endpoint address;
    bool wants_name;

    enum yk_probe_outcome outcome;
    enum yk_role role;
    struct yk_mac parsed_mac;
    bool is_role_assumed; /* the device states none; set by yk_appliance_assume_role */
    int channel;          /* or YK_NO_CHANNEL */
    bool has_old_firmware;
    bool seems_flexible; /* it reports no channel, as in Flexible mode */
    char name[YK_NAME_BYTES_MAX + 1];
    char model[YK_PROBE_WORD_MAX], firmware[YK_PROBE_WORD_MAX];
    char mac[YK_PROBE_WORD_MAX], status[YK_PROBE_WORD_MAX];
    /* Cause and remedy, to follow the address in a sentence. Only a warning if it is usable. */
    char problem[YK_PROBE_TEXT_MAX];
};

/* For an appliance that has responded. A Flexible transmitter also needs a channel from the user. */
static inline enum yk_probe_outcome yk_probe_outcome_of(const struct yk_probe *probe)
{
    return probe->role != YK_ROLE_NONE && (probe->channel != YK_NO_CHANNEL || probe->seems_flexible)
               ? YK_PROBE_USABLE
               : YK_PROBE_UNUSABLE;
}

/* Called each time another probe has finished. */
typedef void yk_probe_progress(size_t done, size_t count);
