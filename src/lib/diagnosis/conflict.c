#include "diagnosis/conflict.h"

#include "diagnosis/label.h"
#include "diagnosis/location.h"

bool yk_refuse_same_node(struct yk_refusal *why, enum yk_exit exit, const struct yk_peers *peers,
                         const struct yk_peer *peer, const char *host, const char *choice)
{
    char label[YK_LABEL_MAX];

    return yk_refuse(why, exit, "%s: node already exists at %s; choose another %s",
                     yk_label(label, peers, &peer->entry.id), host, choice);
}

bool yk_refuse_same_stream(struct yk_refusal *why, enum yk_exit exit, const struct yk_peers *peers,
                           const struct yk_peer *peer, const char *choice)
{
    char label[YK_LABEL_MAX];

    return yk_refuse(why, exit, "%s: already uses the same stream at %s; choose another %s",
                     yk_label(label, peers, &peer->entry.id), YK_HOST_TEXT(peer), choice);
}
