/* link_wire.h - the messages of an encrypted import: those between the two hosts, inside TLS, and
 * those between an agent and its link process, yoke-usb-link
 * (docs/spec/extensions.md#encrypted-usb). */
#pragma once

#include "core/wire/auth.h"
#include "drivers/link/busid.h"

#define YK_LINK_PROGRAM "yoke-usb-link"
#define YK_LINK_KEY_LABEL "yoke usb link 1"

/* ---- between the hosts */

#define YK_LINK_ID_FIELD (YK_ID_MAX + 1) /* bytes of a node ID with its padding */
#define YK_LINK_REQUEST_SIZE (4 + 2 * YK_LINK_ID_FIELD + YK_USBIP_BUSID_MAX + 1)
#define YK_LINK_REPLY_SIZE 10
#define YK_LINK_INPUT "input" /* in place of a bus ID: a desk's keyboard and mouse */

struct yk_link_request {
    char port[YK_LINK_ID_FIELD], source[YK_LINK_ID_FIELD]; /* node IDs */
    char busid[YK_USBIP_BUSID_MAX + 1];
};

enum yk_link_answer {
    YK_LINK_GRANTED = 0,
    YK_LINK_OTHER_SOURCE, /* the request names another source */
    YK_LINK_NOT_EXPORTED, /* the source has not bound that device */
    YK_LINK_BUSY,
    YK_LINK_KERNEL_REFUSED,
    YK_LINK_ANSWERS
};

/* The kernel's enum usb_device_speed, as far as vhci-hcd accepts it. */
enum yk_link_speed { YK_LINK_LOW = 1, YK_LINK_FULL, YK_LINK_HIGH, YK_LINK_SUPER = 5 };

struct yk_link_reply {
    enum yk_link_answer answer;
    enum yk_link_speed speed; /* this and devid are 0 unless it is granted */
    uint32_t devid;           /* bus number in the high half, device number in the low half */
};

/* True when both IDs and the bus ID are terminated and valid. */
bool yk_link_request_is_valid(const struct yk_link_request *request);
bool yk_link_reply_is_valid(const struct yk_link_reply *reply);
void yk_link_request_write(uint8_t out[YK_LINK_REQUEST_SIZE],
                           const struct yk_link_request *request);
void yk_link_reply_write(uint8_t out[YK_LINK_REPLY_SIZE], const struct yk_link_reply *reply);
/* These accept exactly what the writers produce for valid messages. */
bool yk_link_request_parse(struct yk_link_request *request, struct yk_slice bytes);
bool yk_link_reply_parse(struct yk_link_reply *reply, struct yk_slice bytes);

/* ---- between an agent and its link process */

/* The descriptors that the process inherits. */
enum {
    YK_LINK_FD_AGENT = 3, /* SOCK_SEQPACKET, one struct a message */
    YK_LINK_FD_NETWORK,   /* TCP; at a port, it may still be connecting */
    YK_LINK_FD_KERNEL,    /* a stream socket whose other end goes to the kernel's USB/IP */
    YK_LINK_FDS
};

struct yk_link_key {
    char identity[YK_FINGERPRINT_SIZE]; /* the site key's fingerprint; "": no key */
    uint8_t secret[YK_DIGEST_SIZE];     /* derived from the site key */
};

/* The agent's first message. At a source, the process then sends a yk_link_request and receives a
 * yk_link_reply. At a port, it sends the yk_link_reply. */
struct yk_link_setup {
    char version[16]; /* YK_VERSION: a package upgrade replaces the program under a running agent */
    bool is_source;
    struct yk_link_key keys[2];     /* a port uses the first; a source accepts both */
    struct yk_link_request request; /* at a port */
};

/* The exit status of the process. */
enum yk_link_end {
    YK_LINK_RELEASED = 0,   /* this host's kernel or agent has ended the link */
    YK_LINK_NO_SANDBOX = 2, /* 1 is left to sanitizers */
    YK_LINK_OTHER_VERSION,
    YK_LINK_NO_LIBRARY,
    YK_LINK_NOT_LISTENING,
    YK_LINK_UNREACHABLE,
    YK_LINK_PEER_CLOSED,
    YK_LINK_WRONG_KEY,
    YK_LINK_CERTIFICATE,
    YK_LINK_NOT_TLS,
    YK_LINK_BAD_MESSAGE,
    YK_LINK_CORRUPTED,
    /* Found by the agent: */
    YK_LINK_STALLED,
    YK_LINK_DIED,
    YK_LINK_ENDS
};
