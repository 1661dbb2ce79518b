#include "diagnosis/rotation.h"

#include <stdio.h>
#include <string.h>

bool yk_may_lack_key(const struct yk_peer *node, const char *key)
{
    return node != NULL && node->presence == YK_PRESENCE_LIVE && strcmp(node->key, key) != 0 &&
           !yk_faults_has(node->faults, YK_FAULT_STATE_NOT_SAVED);
}

const char *yk_rotation_text(char out[YK_ROTATION_TEXT_MAX], const struct yk_peer *node,
                             const char *sender, const char *key)
{
    snprintf(out, YK_ROTATION_TEXT_MAX, "it signs with key %s, but %s with %s: %s", node->key,
             sender, key, yk_fault_info(YK_FAULT_MISSED_ROTATION)->detail);
    return out;
}
