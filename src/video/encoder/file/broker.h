/* broker.h - a process outside the encoder's sandbox that opens the source's files for it. Landlock
 * rules belong to inodes, so they cannot cover a file that is replaced. The broker reads no media,
 * and stays inside the agent's fence around key and state. */
#pragma once

#include <limits.h>
#include <stdbool.h>

#define YK_PLAYLIST_NAME ".playlist.json" /* the only hidden file that the broker opens */

struct yk_broker {
    const char *path; /* of the source's file or folder */
    int socket;
};

/* Call this before starting threads. The broker exits with its parent. False and errno on error. */
bool yk_broker_start(struct yk_broker *broker, const char *path);
/* The path of a folder entry, or the source's own if `name` is "". False if it is too long. */
bool yk_broker_path(const struct yk_broker *broker, const char *name, char path[PATH_MAX]);
/* Opens that path read-only. -1 and errno on error: EPIPE if the broker has exited. */
int yk_broker_open(const struct yk_broker *broker, const char *name);
