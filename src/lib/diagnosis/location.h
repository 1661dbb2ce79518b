/* location.h - says where a node is. Frames from another network come from the address of the
 * relay, which must never be mistaken for the node's. */
#pragma once

#include "core/site/peers.h"

#define YK_OTHER_NETWORK "other-network" /* the reason of a refused switch, in JSON */
#define YK_LOCATION_MAX 64

/* Each returns `out`. */
/* "10.0.5.2", or "a host behind the relay 10.0.5.1". */
const char *yk_sender_text(char out[YK_LOCATION_MAX], struct yk_address from);
/* The node's own address if that is known, otherwise like yk_sender_text. */
const char *yk_host_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer);
/* The same for the second node with its ID. */
const char *yk_twin_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer);
/* The address of the relay that passes on the node's frames; "" in our own network. */
const char *yk_relay_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer);
/* "10.3.0.0/24"; "" without an address. */
const char *yk_subnet_text(char out[YK_LOCATION_MAX], struct yk_host_address address);
#define YK_SENDER_TEXT(from) yk_sender_text((char[YK_LOCATION_MAX]){0}, from)
#define YK_HOST_TEXT(peer) yk_host_text((char[YK_LOCATION_MAX]){0}, peer)
#define YK_TWIN_TEXT(peer) yk_twin_text((char[YK_LOCATION_MAX]){0}, peer)
#define YK_RELAY_TEXT(peer) yk_relay_text((char[YK_LOCATION_MAX]){0}, peer)
#define YK_SUBNET_TEXT(address) yk_subnet_text((char[YK_LOCATION_MAX]){0}, address)

/* True unless both are known and the source's stream cannot reach the screen's network. */
bool yk_can_reach(const struct yk_peer *source, const struct yk_peer *screen);
/* True when nodes of other networks are known. */
bool yk_has_relays(const struct yk_peers *peers);
/* True for a node of this network whose clock is so far behind that other networks ignore it. */
bool yk_is_too_late_for_relays(const struct yk_peers *peers, const struct yk_peer *peer);
#define YK_TOO_LATE_TEXT "its clock is over 5 min behind, so it is offline for all other networks"
/* Why a source with these formats cannot reach a screen, and the remedy; without names. */
const char *yk_reach_refusal(yk_formats formats);
/* True when both nodes are known to run at one address in one network. */
bool yk_same_host(const struct yk_peer *a, const struct yk_peer *b);
