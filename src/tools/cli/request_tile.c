/* What a request does for a screen of a video wall (docs/control/video-walls.md). */
#include "cli/request_internal.h"
#include "diagnosis/decoding.h"
#include "diagnosis/location.h"
#include "diagnosis/verdict.h"

static const struct yk_peer *screen_of(const struct yk_request *operation)
{
    return yk_peers_find(&operation->observer->site.peers, &operation->consumer.id);
}

static enum yk_outcome find_obstacle(struct yk_request *operation)
{
    const struct yk_peer *screen = screen_of(operation);
    const struct yk_peer *source =
        yk_peers_find(&operation->observer->site.peers, &operation->producer.id);

    if (screen != NULL && !yk_setting_in(screen->traits.can, YK_SETTING_TILE)) {
        return YK_OUTCOME_WALL_UNSUPPORTED;
    }
    if ((screen == NULL || yk_is_offline(screen)) && !operation->options.is_blind) {
        return YK_OUTCOME_WALL_OFFLINE;
    }
    if (screen != NULL && source != NULL && source->kind != screen->kind) {
        operation->reason = YK_REASON_KIND_MISMATCH;
        return YK_OUTCOME_REFUSED;
    }
    if (!yk_can_decode(screen, source)) {
        return YK_OUTCOME_CANNOT_DECODE;
    }
    if (!yk_can_reach(source, screen)) {
        return YK_OUTCOME_WALL_UNREACHED;
    }
    return yk_observer_version(operation->observer, &operation->consumer.id, NULL).n >= YK_INT_MAX
               ? YK_OUTCOME_EXHAUSTED
               : YK_OUTCOME_NONE;
}

bool yk_request_check_wall(struct yk_request *operation, yk_time now)
{
    enum yk_outcome obstacle = find_obstacle(operation);

    if (obstacle != YK_OUTCOME_NONE) {
        yk_request_finish(operation, obstacle, now);
    }
    return obstacle == YK_OUTCOME_NONE;
}

void yk_request_bind_tile(struct yk_request *operation, yk_time now)
{
    const struct yk_peer *screen = screen_of(operation);
    uint64_t *stamp = &operation->tile_setting.stamps[YK_SETTING_TILE];
    uint64_t announced = screen != NULL ? screen->settings.stamps[YK_SETTING_TILE] : 0;
    uint64_t unix_ns = yk_wall_at(&operation->observer->site.receiver.wall, now);

    operation->needs_tile = yk_tile_is_set(operation->options.tile);
    if (operation->needs_tile) {
        yk_settings_set_tile(&operation->tile_setting, operation->options.tile,
                             &operation->intent.version);
        *stamp = yk_setting_next_stamp(announced > *stamp ? announced : *stamp,
                                       (int64_t)(unix_ns / YK_MS));
    }
}

void yk_request_check_tile(struct yk_request *operation, yk_time now)
{
    const struct yk_peer *screen = screen_of(operation);

    if (screen == NULL || !yk_tile_is_set(operation->options.tile)) {
        return;
    }
    operation->needs_tile = !yk_tile_equal(yk_peer_tile(screen), operation->options.tile);
    /* The pairing is ours, so a newer tile is from a request that lost, or from a fast clock. */
    if (operation->needs_tile && screen->settings.stamps[YK_SETTING_TILE] >=
                                     operation->tile_setting.stamps[YK_SETTING_TILE]) {
        yk_request_bind_tile(operation, now);
    }
}
