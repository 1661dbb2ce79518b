#include "shell/held_frame.h"

static void follow_private_source(struct yk_held_frame *frame, const struct yk_node_view *view,
                                  enum yk_fallback_use use)
{
    const bool is_on_source = use == YK_FALLBACK_UNUSED;
    const struct yk_id *id = is_on_source ? &view->pairing->producer : &view->settings->fallback;
    const struct yk_peer *source = yk_peers_find(view->peers, id);
    const bool is_current =
        is_on_source ? view->is_attached || id->size == 0 : use == YK_FALLBACK_PLAYING;

    if (is_current) {
        frame->is_withdrawn = false;
    } else if (frame->private_source.size > 0 && !yk_id_equal(id, &frame->private_source)) {
        frame->is_withdrawn = true;
    }
    /* Its first frame can be on the screen before the driver reports it. */
    if (source != NULL && source->traits.is_private) {
        frame->private_source = *id;
    } else if (is_current) {
        frame->private_source = (struct yk_id){0};
    }
}

void yk_held_frame_follow(struct yk_held_frame *frame, const struct yk_node_view *view,
                          bool is_desk, enum yk_fallback_use use)
{
    if (view->is_attached || view->pairing->producer.size == 0 || view->traits->showing.size > 0) {
        frame->shown = view->pairing->version;
    }
    frame->is_of_last_computer =
        is_desk && yk_version_compare(&frame->shown, &view->pairing->version) != 0;
    follow_private_source(frame, view, use);
}
