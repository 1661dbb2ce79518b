/* network_document.h - decides what to do with a URL that libavformat does not take for a stream. */
#pragma once

#include "encoder/network/network_cause.h"
#include "encoder/network/network_download.h"

/* The demuxer for a stream that only its URL has disguised; otherwise NULL. */
const char *yk_document_demuxer(const struct yk_network_download *download);
/* Replaces `url` with the only entry of a playlist. Otherwise returns why the document cannot be
 * played. */
enum yk_network_cause yk_document_follow(char url[YK_URL_MAX],
                                         const struct yk_network_download *download);
/* True if `cause` comes from fetching what looks like a WHEP or WHIP endpoint, which needs POST. */
bool yk_document_is_webrtc(const char *url, enum yk_network_cause cause);
