/* Linked into a gateway for tests: each stream's timeline starts 15 s before its limit of 24 days. */
#include "gateway/copier.h"

#define AGE (INT64_C(90) * (INT32_MAX - 15000))

/* The linker's --wrap directs calls of yk_copier_handle() here. */
void wrap_handle(struct yk_copier *copier,
                 const uint8_t *packet) __asm__("__wrap_yk_copier_handle");
void real_handle(struct yk_copier *copier,
                 const uint8_t *packet) __asm__("__real_yk_copier_handle");

void wrap_handle(struct yk_copier *copier, const uint8_t *packet)
{
    bool was_started = copier->video != NULL;

    real_handle(copier, packet);
    if (!was_started && copier->video != NULL) {
        copier->held.pts += AGE - copier->held.dts;
        copier->held.dts = copier->audio_seen_at = AGE;
    }
}
