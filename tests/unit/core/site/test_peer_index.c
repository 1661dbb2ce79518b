/* The peer table's indexes find the same peers as a search through all of them. */
#include "core/node/rng.h"
#include "core/site/peers.h"
#include "lib/suite.h"

enum { TRACKED = 400, IDS = 600, VALUES = 700, STEPS = 20000 };

static struct yk_peers peers;
static struct yk_rng rng = {1};

static unsigned below(unsigned limit)
{
    return (unsigned)(yk_rng_next(&rng) % limit);
}

/* Valid until the next call. Equal addresses have equal texts. */
static struct yk_slice random_media(void)
{
    static char text[64];
    unsigned value = below(VALUES);

    if (value % 3 == 0) {
        snprintf(text, sizeof text, "{\"device\":%u}", value);
    } else {
        snprintf(text, sizeof text, "{\"group\":\"239.1.1.%u\",\"port\":%u}", value % 200,
                 5000 + value / 200);
    }
    return yk_slice_of(value < 50 ? "" : text);
}

static struct yk_address random_address(void)
{
    unsigned value = below(VALUES);

    return (struct yk_address){.ip = {10, 0, value / 256, value % 256}};
}

static void change_a_peer(yk_time now)
{
    static const char key[YK_FINGERPRINT_SIZE] = "";
    struct yk_ann ann = {.role = below(8) > 0 ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER};
    struct yk_address from = random_address();
    struct yk_frame frame = {.seq = now};
    struct yk_peer_change change;

    frame.origin.size = snprintf(frame.origin.text, sizeof frame.origin.text, "n%u", below(IDS));
    ann.media = random_media();
    if (below(5) == 0) {
        yk_peers_bye(&peers, &frame.origin);
    } else if (below(5) == 0) {
        yk_peers_note_two(&peers, &frame.origin, from.ip, from.ip, now);
    } else {
        yk_peers_announce(&peers, &frame.origin, &ann, key, now, &change);
        yk_peers_note_source(&peers, &frame, YK_DROP_NONE, from, now);
    }
}

static bool offers(const struct yk_peer *peer, struct yk_slice media)
{
    return peer->presence == YK_PRESENCE_LIVE && peer->role == YK_ROLE_PRODUCER && media.size > 0 &&
           yk_slice_equal(yk_peer_text(peer).media, media);
}

START_TEST(indexes_follow_changes_and_evictions)
{
    void *memory = calloc(1, yk_peers_memory(TRACKED));

    yk_peers_init(&peers, memory, TRACKED, 1);
    for (yk_time step = 1; step <= STEPS; step++) {
        const struct yk_peer *peer = NULL, *found;
        struct yk_address address = random_address();
        struct yk_slice media;
        int sources = 0, neighbours = 0;

        change_a_peer(step * YK_SECOND);
        media = random_media();
        while ((peer = yk_peers_next(&peers, peer)) != NULL) {
            sources += offers(peer, media);
            neighbours += memcmp(peer->source.address.ip, address.ip, sizeof address.ip) == 0;
        }
        while ((peer = yk_peers_next_at(&peers, address.ip, peer)) != NULL) {
            neighbours--;
        }
        found = yk_peers_with_media(&peers, media, NULL);
        ck_assert_int_eq(neighbours, 0);
        ck_assert(found != NULL ? offers(found, media) : sources == 0);
        ck_assert((yk_peers_with_media(&peers, media, found) != NULL) == (sources > 1));
    }
    ck_assert_uint_gt(peers.evicted, 0);
    free(memory);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {indexes_follow_changes_and_evictions, NULL};

    return suite_main("peer index", tests);
}
