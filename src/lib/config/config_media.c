#include "config/config_media.h"

#include <stdlib.h>
#include <string.h>

#include "base/members.h"
#include "core/wire/json.h"

/* The nesting level of media in a frame: the frame is level 1, its body level 2. */
#define MEDIA_LEVEL 3

/* State of the recursive check; the path grows and shrinks with the recursion. */
struct walk {
    char json_path[YK_JSON_PATH_MAX];
    struct yk_refusal *why;
};

static bool check_value(struct walk *walk, json_t *value, unsigned level);

static bool check_members(struct walk *walk, json_t *object, unsigned level)
{
    const char *name;
    json_t *member;

    json_object_foreach (object, name, member) {
        size_t before = yk_json_path_enter(walk->json_path, name, strlen(name), 0);

        if (!check_value(walk, member, level + 1)) {
            return false;
        }
        walk->json_path[before] = 0;
    }
    return true;
}

static bool check_elements(struct walk *walk, json_t *array, unsigned level)
{
    size_t index;
    json_t *element;

    json_array_foreach (array, index, element) {
        size_t before = yk_json_path_enter(walk->json_path, NULL, 0, index);

        if (!check_value(walk, element, level + 1)) {
            return false;
        }
        walk->json_path[before] = 0;
    }
    return true;
}

/* Checks `value`; `level` is its nesting level if it is an object or an array. The recursion is
 * limited by YK_DEPTH_MAX. */
static bool check_value(struct walk *walk, json_t *value, unsigned level)
{
    if (json_is_real(value)) {
        return yk_refuse(walk->why, YK_EXIT_CONFIG,
                         "%s: %s is not an integer; use an integer or a string", walk->json_path,
                         YK_SHOWN(value));
    }
    if (!json_is_object(value) && !json_is_array(value)) {
        return true;
    }
    if (level > YK_DEPTH_MAX) {
        return yk_refuse(walk->why, YK_EXIT_CONFIG,
                         "%s: nested %u levels deep; the maximum for media is %u", walk->json_path,
                         level - MEDIA_LEVEL + 1, YK_DEPTH_MAX - MEDIA_LEVEL + 1);
    }
    return json_is_object(value) ? check_members(walk, value, level)
                                 : check_elements(walk, value, level);
}

static bool refuse_size(size_t size, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "media: %zu bytes, but a whole frame is limited to %d; shorten it", size,
                     YK_FRAME_MAX);
}

/* Encodes the media with the core's own writer, so that announced media follow the rules of the
 * protocol. */
static bool encode(struct yk_config *config, json_t *media, struct yk_refusal *why)
{
    char *text = json_dumps(media, JSON_COMPACT);
    struct yk_json *json = malloc(sizeof *json);
    bool ok = false;

    if (text == NULL || json == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "media: out of memory");
    } else if (strlen(text) > YK_FRAME_MAX) {
        refuse_size(strlen(text), why);
    } else if (!yk_json_index(json, yk_slice_of(text))) {
        yk_refuse(why, YK_EXIT_CONFIG, "media: cannot be encoded in an announcement; simplify it");
    } else {
        config->media_size = yk_json_canonicalise(json, config->media, sizeof config->media);
        ok = config->media_size > 0 || refuse_size(strlen(text), why);
    }
    free(json);
    free(text);
    return ok;
}

bool yk_config_set_media(struct yk_config *config, json_t *media, struct yk_refusal *why)
{
    bool given = media != NULL && !json_is_null(media);
    struct walk walk = {.json_path = "media", .why = why};

    config->media_size = 0;
    if (given && config->site.role == YK_ROLE_CONSUMER) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media: %s is not allowed when node.role is \"consumer\"; remove it",
                         YK_SHOWN(media));
    }
    if (given && !json_is_object(media)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "media: %s is not an object; use an object or null",
                         YK_SHOWN(media));
    }
    if (given && (!check_value(&walk, media, MEDIA_LEVEL) || !encode(config, media, why))) {
        return false;
    }
    return config->site.role == YK_ROLE_CONSUMER ||
           config->driver->check_media(config->driver_self,
                                       (struct yk_slice){config->media, config->media_size}, why);
}
