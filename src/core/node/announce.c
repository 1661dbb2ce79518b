#include "core/node/announce.h"

#include <string.h>

static void describe(struct yk_frame *frame, const struct yk_node_options *options)
{
    *frame = (struct yk_frame){.type = YK_TYPE_ANN};
    frame->as.ann.role = options->role;
    frame->as.ann.kind = options->kind;
    frame->as.ann.name = options->name;
    if (options->role == YK_ROLE_PRODUCER) {
        frame->as.ann.media = options->media;
    }
}

/* The size of the encoded frame when its numbers have their full length; 0 when it does not fit. */
static size_t measure(struct yk_frame frame, const struct yk_id *origin, const struct yk_auth *auth)
{
    uint8_t bytes[YK_FRAME_MAX];

    frame.origin = *origin;
    frame.seq = YK_INT_MAX;
    frame.ts_ms = INT64_MAX;
    return yk_frame_encode(&frame, auth, bytes);
}

/* Cuts the error text until the frame fits. yk_node_fits made sure that the
 * frame fits without it. */
static void cut_err(struct yk_frame *frame, const struct yk_outbox *outbox)
{
    struct yk_ann *ann = &frame->as.ann;
    struct yk_frame bare = *frame;

    bare.as.ann.err.size = 0;
    while (yk_json_string_size(ann->err) - 2 >
           YK_FRAME_MAX - measure(bare, outbox->origin, outbox->auth)) {
        ann->err.size = yk_utf8_cut(ann->err, ann->err.size - 1);
    }
}

static bool fits(const struct yk_frame *frame, const struct yk_outbox *outbox)
{
    return measure(*frame, outbox->origin, outbox->auth) > 0;
}

/* Lists as many settings as fit, but at least one, continuing where the last announcement ended. */
static void list_in_turns(struct yk_frame *frame, struct yk_extras *extras,
                          const struct yk_outbox *outbox)
{
    struct yk_ann *ann = &frame->as.ann;
    enum yk_setting first = extras->next;

    ann->listed = 0;
    ann->is_partial = true;
    for (unsigned i = 0; i < YK_SETTING_END; i++) {
        enum yk_setting key = (first + i) % YK_SETTING_END;
        yk_setting_set before = ann->listed;

        ann->listed |= YK_SETTING_BIT(key) & ann->traits.can;
        if (before != 0 && !fits(frame, outbox)) {
            ann->listed = before;
            extras->next = key;
            return;
        }
    }
}

static void cut_answers(struct yk_frame *frame, char *answers, const struct yk_outbox *outbox)
{
    struct yk_ann *ann = &frame->as.ann;

    while (ann->answers.size >= YK_TOKEN_SIZE && !fits(frame, outbox)) {
        ann->answers.size = (ann->answers.size / YK_TOKEN_SIZE - 1) * YK_TOKEN_SIZE;
        answers[ann->answers.size++] = YK_MORE_TOKENS;
    }
    ann->has_answers = fits(frame, outbox);
}

/* What a full frame gives up, in this order. yk_node_fits reserves no room for any of it, so that
 * media that fill the frame remain valid. */
enum optional {
    TITLE,
    TV_MODES,
    TV,
    DEVICE,
    DISPLAY,
    ADDRESS,
    SHOWING,
    ERR_TEXT,
    TUNED,
    DECODES,
    FAULTS,
    PRIVACY
};

static void drop(struct yk_ann *ann, enum optional what)
{
    if (what == TITLE) {
        ann->traits.tuned.title[0] = '\0';
    } else if (what == TV_MODES) {
        ann->traits.tv.mode_count = 0;
    } else if (what == TV) {
        ann->traits.tv = (struct yk_tv){0};
    } else if (what == DEVICE) {
        ann->traits.device[0] = ann->traits.tuned.name[0] = '\0';
        ann->traits.preview_port = 0;
        ann->traits.mac = ann->traits.mac_found = ann->traits.wake = (struct yk_mac){0};
    } else if (what == DISPLAY) {
        ann->traits.display = YK_DISPLAY_NONE;
        ann->traits.is_applying = ann->traits.has_volume = false;
    } else if (what == ADDRESS) {
        ann->traits.address = (struct yk_host_address){0};
    } else if (what == SHOWING) {
        ann->traits.showing = ann->traits.keeps = (struct yk_id){0};
    } else if (what == ERR_TEXT) {
        ann->err.size = 0;
    } else if (what == TUNED) {
        ann->traits.tuned = (struct yk_tuned){0};
    } else if (what == DECODES) {
        ann->traits.decodes = 0;
        ann->traits.system = (struct yk_id){0};
    } else if (what == FAULTS) {
        ann->faults = YK_NO_FAULTS;
    } else {
        ann->traits.is_private = false;
    }
}

/* Drops members until the frame fits. The error text is then restored, for the caller to cut. */
static void drop_optional(struct yk_frame *frame, const struct yk_outbox *outbox)
{
    struct yk_ann *ann = &frame->as.ann;
    size_t err_size = ann->err.size;

    for (enum optional what = TITLE; what <= PRIVACY && !fits(frame, outbox); what++) {
        drop(ann, what);
    }
    ann->err.size = err_size;
}

/* Commands depend on the alias, so it outranks the error text. Nothing is given up for one that
 * would not fit anyway. */
static bool has_room_for_alias(struct yk_frame frame, const struct yk_outbox *outbox)
{
    for (enum optional what = TITLE; what <= ERR_TEXT; what++) {
        drop(&frame.as.ann, what);
    }
    return fits(&frame, outbox);
}

static void shorten(struct yk_frame *frame, struct yk_extras *extras,
                    const struct yk_outbox *outbox)
{
    struct yk_ann *ann = &frame->as.ann;

    ann->traits.release[0] = '\0';
    ann->has_evidence = fits(frame, outbox) && ann->has_evidence;
    if (!fits(frame, outbox) && (ann->listed & (ann->listed - 1)) != 0) {
        list_in_turns(frame, extras, outbox);
    }
    cut_answers(frame, extras->answers, outbox);
    if (ann->alias.size > 0 && !has_room_for_alias(*frame, outbox)) {
        ann->alias.size = 0;
    }
    drop_optional(frame, outbox);
    if (ann->has_err && !fits(frame, outbox)) {
        cut_err(frame, outbox);
    }
}

bool yk_announce(struct yk_outbox *outbox, const struct yk_node_options *options,
                 const struct yk_pairing *pairing, const struct yk_status_text *status,
                 struct yk_extras *extras, bool wants_key_frame)
{
    struct yk_frame frame;
    struct yk_ann *ann = &frame.as.ann;

    describe(&frame, options);
    ann->state = status->state;
    ann->wants_key_frame = wants_key_frame;
    if (pairing != NULL) {
        ann->pairing = *pairing;
    }
    ann->has_err = status->err_size > 0;
    ann->err = (struct yk_slice){status->err, status->err_size};
    ann->has_evidence = status->evidence_size > 0;
    ann->evidence = (struct yk_slice){status->evidence, status->evidence_size};
    ann->faults = status->faults;
    ann->alias = extras->alias;
    ann->has_answers = true;
    ann->answers = yk_slice_of(extras->answers);
    ann->traits = extras->traits;
    /* The driver's report arrives one input before its traits. */
    if ((ann->state == YK_STATE_ACTIVE && !yk_faults_has(ann->faults, YK_FAULT_OFF_HOURS)) ||
        ann->pairing.producer.size == 0) {
        ann->traits.showing = (struct yk_id){0};
    }
    ann->settings = extras->settings;
    ann->listed = yk_settings_written(&extras->settings);
    if (!fits(&frame, outbox)) {
        shorten(&frame, extras, outbox);
    }
    return yk_outbox_send(outbox, &frame);
}

static void widest_id(struct yk_id *id)
{
    memset(id->text, 'x', YK_ID_MAX);
    id->size = YK_ID_MAX;
}

/* The longest announcement without texts and optional members. */
static void describe_widest(struct yk_frame *frame, const struct yk_node_options *options)
{
    struct yk_ann *ann = &frame->as.ann;

    describe(frame, options);
    ann->state = YK_STATE_PENDING; /* the longest name of a state */
    ann->has_err = false;          /* null is longer than an empty text */
    if (options->role == YK_ROLE_CONSUMER) {
        ann->wants_key_frame = true;
        widest_id(&ann->pairing.producer);
        widest_id(&ann->pairing.version.author);
        ann->pairing.version.n = YK_INT_MAX;
    }
}

bool yk_announce_fits_any_name(const struct yk_node_options *options, yk_setting_set can)
{
    uint8_t longest[YK_NAME_BYTES_MAX];
    struct yk_frame frame;
    struct yk_ann *ann = &frame.as.ann;

    describe_widest(&frame, options);
    memset(longest, 'x', sizeof longest);
    if (yk_json_string_size(ann->name) - 2 < sizeof longest) {
        ann->name = (struct yk_slice){longest, sizeof longest};
    }
    ann->traits.can = can;
    ann->listed = YK_SETTING_BIT(YK_SETTING_NAME);
    ann->settings.stamps[YK_SETTING_NAME] = YK_STAMP_MAX;
    return measure(frame, &options->id, options->auth) > 0;
}

bool yk_node_fits(const struct yk_node_options *options, size_t *over)
{
    struct yk_frame frame;
    struct yk_ann *ann = &frame.as.ann;
    size_t bare;

    describe_widest(&frame, options);
    *over = 0;
    if (measure(frame, &options->id, options->auth) > 0) {
        return true;
    }
    /* A name of 64 code points fits together with everything else, so the media is what is too
     * large. `bare` was measured with "null" in its place. */
    ann->media.size = 0;
    bare = measure(frame, &options->id, options->auth) - strlen("null");
    *over = bare + options->media.size - YK_FRAME_MAX;
    return false;
}
