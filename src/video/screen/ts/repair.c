#include "screen/ts/repair.h"

#include <assert.h>

void yk_repair_init(struct yk_repair *repair, struct yk_reorder *reorder)
{
    memset(repair, 0, offsetof(struct yk_repair, symbols));
    repair->reorder = reorder;
}

/* ---- kept datagrams */

static struct yk_slice bytes_of(const struct yk_kept_datagram *kept)
{
    return (struct yk_slice){kept->bytes, kept->size};
}

static size_t kept_count(const struct yk_repair *repair)
{
    return repair->count < YK_REPAIR_SLOTS ? (size_t)repair->count : YK_REPAIR_SLOTS;
}

/* `age` 0 is the newest. */
static struct yk_kept_datagram *kept_at(struct yk_repair *repair, size_t age)
{
    assert(age < kept_count(repair));
    return &repair->kept[(repair->count - 1 - age) % YK_REPAIR_SLOTS];
}

/* Returns the age, or YK_REPAIR_SLOTS. Each keyframe of a still picture can have the same
 * datagrams, so old ones do not count. */
static size_t find(struct yk_repair *repair, uint32_t checksum)
{
    for (size_t age = 0; age < kept_count(repair); age++) {
        const struct yk_kept_datagram *kept = kept_at(repair, age);

        if (kept->checksum == checksum && kept->at + YK_REPAIR_MEMORY >= repair->last_block_at) {
            return age;
        }
    }
    return YK_REPAIR_SLOTS;
}

static void pass_on(struct yk_repair *repair, struct yk_slice datagram)
{
    repair->reorder->sink.handle(repair->reorder->sink.context, datagram);
}

static void release(struct yk_repair *repair, struct yk_kept_datagram *kept)
{
    if (kept->is_held) {
        kept->is_held = false;
        repair->held_count--;
        pass_on(repair, bytes_of(kept));
    }
}

/* Releases the datagrams that are at least this old, in their order of arrival. */
static void release_from(struct yk_repair *repair, size_t age)
{
    for (size_t i = kept_count(repair); i-- > age && repair->held_count > 0;) {
        release(repair, kept_at(repair, i));
    }
}

/* NULL when none is held. */
static struct yk_kept_datagram *oldest_held(struct yk_repair *repair)
{
    for (size_t age = kept_count(repair); age-- > 0 && repair->held_count > 0;) {
        if (kept_at(repair, age)->is_held) {
            return kept_at(repair, age);
        }
    }
    return NULL;
}

static struct yk_kept_datagram *keep(struct yk_repair *repair, struct yk_slice datagram,
                                     uint32_t checksum, yk_time now)
{
    struct yk_kept_datagram *kept = &repair->kept[repair->count % YK_REPAIR_SLOTS];

    if (repair->count >= YK_REPAIR_SLOTS && kept->is_held) {
        release_from(repair, 0);
    }
    repair->count++;
    kept->at = now;
    kept->checksum = checksum;
    kept->size = (uint16_t)datagram.size;
    kept->is_held = false;
    memcpy(kept->bytes, datagram.data, datagram.size);
    return kept;
}

/* ---- blocks */

/* Where the datagrams of the block are. */
struct survey {
    struct yk_kept_datagram *found[YK_BLOCK_MEDIA_MAX]; /* NULL: missing */
    size_t missing;
    size_t oldest; /* age of the oldest one that was found */
    size_t passed; /* one more than the last index that was passed on */
};

static struct survey survey_block(struct yk_repair *repair)
{
    struct survey survey = {0};

    for (size_t i = 0; i < repair->block.media_count; i++) {
        size_t age = find(repair, repair->block.checksums[i]);

        if (age == YK_REPAIR_SLOTS) {
            survey.missing++;
            continue;
        }
        survey.found[i] = kept_at(repair, age);
        survey.oldest = age > survey.oldest ? age : survey.oldest;
        survey.passed = survey.found[i]->is_held ? survey.passed : i + 1;
    }
    return survey;
}

static bool decode(struct yk_repair *repair, const struct survey *survey)
{
    for (size_t i = 0; i < repair->block.media_count; i++) {
        repair->symbols.is_present[i] = survey->found[i] != NULL;
        if (survey->found[i] != NULL) {
            yk_symbol_pack(repair->symbols.bytes[i], bytes_of(survey->found[i]));
        } else {
            memset(repair->symbols.bytes[i], 0, YK_SYMBOL_MAX);
        }
    }
    return yk_erasure_decode(&repair->block, &repair->symbols);
}

/* Later datagrams of other tracks may have been passed on already. That is harmless. */
static bool pass_on_decoded(struct yk_repair *repair, size_t index, bool is_overtaken)
{
    uint8_t bytes[YK_MEDIA_SIZE];
    struct yk_slice datagram = {bytes, yk_symbol_unpack(bytes, repair->symbols.bytes[index])};

    if (datagram.size == 0 || yk_erasure_checksum(datagram) != repair->block.checksums[index] ||
        (is_overtaken && !yk_reorder_continues(repair->reorder, datagram))) {
        return false;
    }
    repair->repaired += datagram.size / YK_TS_SIZE;
    pass_on(repair, datagram);
    return true;
}

/* Passes on the rest of the block in its true order. */
static void finish_block(struct yk_repair *repair, const struct survey *survey, bool is_decoded,
                         yk_time now)
{
    bool is_restored[YK_BLOCK_MEDIA_MAX] = {false};
    uint8_t bytes[YK_MEDIA_SIZE];
    struct yk_kept_datagram *held;
    bool has_arrived = survey->missing < repair->block.media_count;

    if (has_arrived) {
        repair->last_block_at = kept_at(repair, survey->oldest)->at;
    }
    /* What is older waits for repair data that was lost. */
    release_from(repair, has_arrived ? survey->oldest + 1 : 0);
    for (size_t i = 0; i < repair->block.media_count; i++) {
        if (survey->found[i] != NULL) {
            release(repair, survey->found[i]);
        } else {
            is_restored[i] = is_decoded && pass_on_decoded(repair, i, i < survey->passed);
            repair->has_failed |= !is_restored[i];
        }
    }
    while ((held = oldest_held(repair)) != NULL &&
           yk_reorder_continues(repair->reorder, bytes_of(held))) {
        release(repair, held);
    }
    for (size_t i = 0; i < repair->block.media_count; i++) {
        if (is_restored[i]) { /* the original may only be late */
            keep(repair,
                 (struct yk_slice){bytes, yk_symbol_unpack(bytes, repair->symbols.bytes[i])},
                 repair->block.checksums[i], now);
        }
    }
    repair->is_block_open = false;
}

static void give_up_block(struct yk_repair *repair, yk_time now)
{
    if (repair->is_block_open) {
        struct survey survey = survey_block(repair);

        finish_block(repair, &survey, survey.missing > 0 && decode(repair, &survey), now);
    }
}

/* A relay that repacks the stream leaves repair data that matches no datagram. */
static void activate(struct yk_repair *repair, const struct survey *survey, yk_time now)
{
    repair->is_block_open = false;
    if (survey->missing < repair->block.media_count) {
        yk_reorder_flush(repair->reorder);
        repair->active_until = now + YK_REPAIR_TIMEOUT;
    }
}

static void handle_repair(struct yk_repair *repair, const struct yk_repair_datagram *datagram,
                          yk_time now)
{
    const struct yk_block *block = &datagram->block;
    size_t place = (size_t)block->media_count + datagram->index;
    struct survey survey;
    bool is_decoded;

    if (!yk_block_equal(block, &repair->block)) {
        give_up_block(repair, now);
        repair->block = *block;
        repair->is_block_open = true;
        memset(repair->symbols.is_present, 0, sizeof repair->symbols.is_present);
    }
    if (!repair->is_block_open) {
        return;
    }
    survey = survey_block(repair);
    if (now >= repair->active_until) {
        activate(repair, &survey, now);
        return;
    }
    repair->active_until = now + YK_REPAIR_TIMEOUT;
    repair->symbols.is_present[place] = true;
    memcpy(repair->symbols.bytes[place], datagram->symbol, YK_SYMBOL_SIZE(block->packets));
    is_decoded = survey.missing > 0 && decode(repair, &survey);
    if (survey.missing == 0 || is_decoded || datagram->index + 1 == block->repair_count) {
        finish_block(repair, &survey, is_decoded, now);
    }
}

/* ---- media */

/* The counters wrap, so after a gap they cannot tell which datagram is next. */
static void handle_media(struct yk_repair *repair, struct yk_slice datagram, yk_time now)
{
    uint32_t checksum = yk_erasure_checksum(datagram);
    bool is_next = repair->held_count == 0 && yk_reorder_continues(repair->reorder, datagram);
    size_t age = find(repair, checksum);
    struct yk_kept_datagram *kept;

    if (!is_next && age < YK_REPAIR_SLOTS) {
        return; /* filler data repeats too, but with counters in sequence */
    }
    kept = keep(repair, datagram, checksum, now);
    if (is_next) {
        pass_on(repair, datagram);
    } else {
        kept->is_held = true;
        repair->held_count++;
    }
}

void yk_repair_expire(struct yk_repair *repair, yk_time now)
{
    const struct yk_kept_datagram *held = oldest_held(repair);

    if (held != NULL && (now >= held->at + YK_REPAIR_WAIT || now >= repair->active_until)) {
        give_up_block(repair, now);
        release_from(repair, 0);
    }
}

void yk_repair_handle(struct yk_repair *repair, struct yk_slice datagram, yk_time now)
{
    struct yk_repair_datagram parsed;

    yk_repair_expire(repair, now);
    if (yk_repair_read(&parsed, datagram)) {
        handle_repair(repair, &parsed, now);
    } else if (!yk_is_media_datagram(datagram)) {
        release_from(repair, 0);
        yk_reorder_plain(repair->reorder, datagram, now);
    } else if (now < repair->active_until) {
        handle_media(repair, datagram, now);
    } else {
        keep(repair, datagram, yk_erasure_checksum(datagram), now);
        yk_reorder_plain(repair->reorder, datagram, now);
    }
}
