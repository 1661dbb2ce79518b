/* recording.h - records what screens show now as a preset. */
#pragma once

#include "control/core/access/call.h"

/* Replaces the lines of `salvo` with those of the screens that `words` name, or refuses the call. */
bool yk_record_lines(struct yk_call *call, json_t *salvo, const json_t *words);
