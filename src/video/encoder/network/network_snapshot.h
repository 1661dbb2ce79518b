/* network_snapshot.h - turns the URL of a still image into video. A thread fetches the image again
 * and again, so that the frames keep their pace while a camera is slow to answer. */
#pragma once

#include <libavformat/avformat.h>

#include "encoder/network/network_download.h"
#include "media/encoder_settings.h"

struct yk_snapshots;

/* Starts with the image in `first`, and adds its track to `format`. Keeps `url`. NULL when out of
 * memory. */
struct yk_snapshots *yk_snapshots_open(AVFormatContext *format, const char *url,
                                       const struct yk_network_download *first,
                                       const struct yk_encoder_settings *settings);
void yk_snapshots_close(struct yk_snapshots **snapshots);
/* Waits until the next frame is due. Packets share one buffer until the image changes. Returns 0,
 * AVERROR(ETIMEDOUT) if the server has stalled, or AVERROR_EOF if it has answered with anything but
 * an image of the same format. */
int yk_snapshots_read(struct yk_snapshots *snapshots, AVPacket *packet);
