#include "control/core/model/author.h"

#include <assert.h>
#include <inttypes.h>

#include "core/wire/hash.h"

static struct yk_id derive_author(const struct yk_control *control, const struct yk_device *screen,
                                  uint64_t counter)
{
    const uint64_t operation[] = {screen->serial, counter};
    const struct yk_slice parts[] = {
        {(const uint8_t *)control->author_secret, sizeof control->author_secret},
        {(const uint8_t *)operation, sizeof operation}};
    uint8_t digest[YK_DIGEST_SIZE];
    uint64_t suffix;
    char text[YK_ID_MAX + 1] = "";

    yk_hash(parts, digest);
    memcpy(&suffix, digest, sizeof suffix);
    yk_append(text, sizeof text, "", "control-%s-%016" PRIx64, control->host, suffix);
    return yk_id_from(text);
}

struct yk_version yk_author_new_version(const struct yk_control *control, struct yk_device *screen,
                                        uint64_t counter)
{
    assert(counter > screen->last_counter);
    screen->last_counter = counter;
    return (struct yk_version){counter, derive_author(control, screen, counter)};
}

bool yk_author_is_ours(const struct yk_control *control, const struct yk_device *screen,
                       const struct yk_version *version)
{
    struct yk_id ours;

    if (screen == NULL) {
        return false;
    }
    ours = derive_author(control, screen, version->n);
    return yk_id_equal(&version->author, &ours);
}
