/* node_parse.h - converts the JSON objects of an agent's status (monitor/status.h) to frames. */
#pragma once

#include <jansson.h>

#include "core/site/site.h"
#include "core/wire/frame.h"

/* A node object, as the announcement that the agent received. */
struct yk_node_parsed {
    struct yk_frame frame; /* its texts point into the JSON object and into `media` */
    struct yk_address address;
    struct yk_address also_at; /* address of a second sender with this id; zero: there is none */
    char key[YK_FINGERPRINT_SIZE];
    enum yk_presence presence;
    bool is_not_off; /* the agent does not count its TV as switched off */
    yk_time age;
    bool has_clock;
    int64_t clock_ahead_ms; /* its clock minus this host's */
    char *media;            /* the caller frees it */
};

/* Returns false when the object is not a valid node. */
bool yk_node_parse(struct yk_node_parsed *node, const json_t *object);
/* Converts an intent; the frame's origin is empty. Returns false when the object is not a valid
 * intent. */
bool yk_intent_parse(struct yk_frame *frame, const json_t *object);
/* Converts a sender with another key, without a time. Returns false when the object is not valid. */
bool yk_other_key_parse(struct yk_refused *refused, const json_t *object);
