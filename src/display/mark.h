/* mark.h - keeps a node's yk_power_mark in a file below /run, which a boot removes. */
#pragma once

#include "display/power.h"

/* A missing or damaged file gives a zeroed mark. */
void yk_power_mark_load(struct yk_power_mark *mark, const char *path);
/* Returns 0 or an errno. */
int yk_power_mark_save(const struct yk_power_mark *mark, const char *path);
