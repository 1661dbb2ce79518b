#include "drivers/igmp/sealing.h"

#include <assert.h>

#include "core/wire/json.h"
#include "drivers/igmp/igmp_internal.h"

/* A screen follows a notice within 2 s. It has then missed the first keyframe, and the source may not
 * hear that it needs another. */
constexpr uint64_t SECOND_KEYFRAME_POLL = 3;

static const struct yk_auth *auth_of(const struct yk_igmp *self)
{
    return self->env.credentials(self->env.host).auth;
}

/* A member "browsers" of the user's own must not admit them. */
static json_t *sealed_media(const struct yk_igmp *self, const char *seal)
{
    json_t *object = json_loads(self->sealing.plain, JSON_ALLOW_NUL, NULL);
    json_t *browsers = self->settings.encryption == YK_ENCRYPTION_SITE ? json_true() : NULL;

    json_object_del(object, "browsers");
    if (json_object_update_new(object,
                               json_pack("{s:s, s:o*}", "seal", seal, "browsers", browsers)) != 0) {
        json_decref(object);
        return NULL;
    }
    return object;
}

static bool set_media(struct yk_igmp *self, const char *seal, struct yk_refusal *why)
{
    struct yk_igmp_sealing *sealing = &self->sealing;
    json_t *object = sealed_media(self, seal);
    uint8_t text[YK_FRAME_MAX], canonical[YK_FRAME_MAX];
    struct yk_json index;
    size_t size = json_dumpb(object, (char *)text, sizeof text, JSON_COMPACT);

    json_decref(object);
    size = size <= sizeof text && yk_json_index(&index, (struct yk_slice){text, size})
               ? yk_json_canonicalise(&index, canonical, sizeof canonical)
               : 0;
    if (size == 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media: no room for the seal of the encryption; shorten it" YK_OR_OMIT_SEAL);
    }
    memcpy(sealing->media, canonical, size);
    sealing->media[size] = '\0';
    return true;
}

bool yk_igmp_sealing_init(struct yk_igmp *self, struct yk_slice media, struct yk_refusal *why)
{
    assert(media.size < sizeof self->sealing.plain);
    memcpy(self->sealing.plain, media.data, media.size);
    self->sealing.plain[media.size] = '\0';
    return set_media(self, YK_SEAL_FORM, why);
}

bool yk_igmp_sealing_applies(const struct yk_igmp *self)
{
    return self->settings.has_encoder &&
           yk_encryption_applies(self->settings.encryption, auth_of(self)->key.set);
}

bool yk_igmp_sealing_is_due(const struct yk_igmp *self)
{
    if (!yk_igmp_sealing_applies(self)) {
        return self->settings.has_encoder && self->media.seal[0] != '\0';
    }
    return !self->media.key.is_set || self->sealing.runs == YK_RUNS_MAX ||
           !yk_seal_is_of(self->media.seal, &auth_of(self)->key);
}

bool yk_igmp_sealing_renew(struct yk_igmp *self)
{
    struct yk_igmp_sealing *sealing = &self->sealing;
    struct yk_igmp_media *media = &self->media;
    uint64_t number = self->env.credentials(self->env.host).run + sealing->seals++;

    explicit_bzero(&media->key, sizeof media->key);
    if (!yk_igmp_sealing_applies(self)) {
        media->seal[0] = '\0';
        self->env.announce(self->env.host, sealing->plain);
        return true;
    }
    if (!yk_seal_draw(media->seal, &auth_of(self)->key, number, &self->failure) ||
        !set_media(self, media->seal, &self->failure) ||
        !yk_seal_derive(&media->key, media->seal, auth_of(self), &self->failure)) {
        return false;
    }
    sealing->sending_polls = sealing->runs = 0;
    self->env.announce(self->env.host, sealing->media);
    return true;
}

struct yk_sealer yk_igmp_sealing_next_run(struct yk_igmp *self)
{
    uint64_t first = self->sealing.runs * YK_COUNTERS_PER_RUN;
    struct yk_sealer sealer = {.counter = first, .end = first + YK_COUNTERS_PER_RUN};

    assert(!yk_igmp_sealing_is_due(self));
    self->sealing.runs++;
    memcpy(sealer.key, self->media.key.bytes, sizeof sealer.key);
    yk_seal_notice_write(sealer.notice, self->media.seal, &auth_of(self)->key,
                         self->env.site.node_id, self->settings.encryption == YK_ENCRYPTION_SITE);
    return sealer;
}

void yk_igmp_sealing_poll(struct yk_igmp *self)
{
    if (self->media.key.is_set && yk_igmp_encoder_status(self->encoder)->is_sending &&
        ++self->sealing.sending_polls == SECOND_KEYFRAME_POLL) {
        yk_igmp_encoder_refresh(self->encoder);
    }
}

bool yk_igmp_sealing_unlock(const struct yk_igmp *self, struct yk_igmp_media *media,
                            struct yk_refusal *why)
{
    if (media->seal[0] == '\0') {
        return true;
    }
    if (self->settings.is_browser && !media->admits_browsers) {
        return yk_refuse(why, YK_EXIT_CONFIG, YK_NOT_FOR_BROWSERS "; " YK_ADMIT_BROWSERS, "SOURCE");
    }
    if (self->screen == NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG, YK_NOT_FOR_OTHERS "; " YK_ADMIT_OTHERS, "SOURCE");
    }
    memcpy(media->key_seal, media->seal, sizeof media->seal);
    return yk_seal_derive(&media->key, media->seal, auth_of(self), why);
}

bool yk_igmp_sealing_follow(const struct yk_igmp *self, struct yk_igmp_media *media,
                            const char *source, bool is_live, const char *notice)
{
    char noticed[YK_SEAL_SIZE];
    const char *seal = is_live ? media->seal : media->key_seal;

    if (!media->key.is_set) {
        return false;
    }
    if (yk_seal_notice_read(noticed, notice, auth_of(self), source, media->admits_browsers) &&
        yk_seal_number(noticed) > yk_seal_number(media->key_seal)) {
        seal = noticed;
    }
    if (strcmp(seal, media->key_seal) == 0 ||
        !yk_seal_derive(&media->key, seal, auth_of(self), &(struct yk_refusal){})) {
        return false;
    }
    memcpy(media->key_seal, seal, sizeof media->key_seal);
    self->env.log(self->env.host, YK_LOG_INFO, "%s: decrypting with the seal %s", source,
                  seal == noticed ? "in its stream" : "that it announces");
    return true;
}
