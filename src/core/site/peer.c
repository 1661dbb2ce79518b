#include "core/site/peer.h"

#include <assert.h>
#include <string.h>

#include "core/wire/body_hash.h"

struct yk_peer_text yk_peer_text(const struct yk_peer *peer)
{
    const uint8_t *at = peer->text;
    struct yk_peer_text text = {.media = {at, peer->media_size}};

    text.name = (struct yk_slice){at += peer->media_size, peer->name_size};
    text.alias = (struct yk_slice){at += peer->name_size, peer->alias_size};
    text.err = (struct yk_slice){at += peer->alias_size, peer->err_size};
    text.evidence = (struct yk_slice){at + peer->err_size, peer->evidence_size};
    return text;
}

/* Appends as much of a text as the record has room for, and returns that size. */
static uint16_t append(struct yk_peer *peer, size_t *used, struct yk_slice text)
{
    size_t size = yk_utf8_cut(text, sizeof peer->text - *used);

    if (size > 0) {
        memcpy(peer->text + *used, text.data, size);
    }
    *used += size;
    return (uint16_t)size;
}

static size_t message_offset(const struct yk_peer *peer)
{
    return (size_t)peer->media_size + peer->name_size + peer->alias_size + peer->err_size +
           peer->evidence_size;
}

static struct yk_message load_message(const struct yk_peer *peer)
{
    struct yk_message message = {.end = peer->message_end, .style = peer->message_style};

    memcpy(message.text, peer->text + message_offset(peer), peer->message_size);
    return message;
}

/* Without room, the setting counts as not announced. */
static void store_message(struct yk_peer *peer, struct yk_message message)
{
    size_t used = message_offset(peer);

    if (strlen(message.text) > sizeof peer->text - used) {
        message = (struct yk_message){0};
        peer->settings.stamps[YK_SETTING_MESSAGE] = 0;
        peer->settings.has_value &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_MESSAGE);
    }
    peer->message_end = message.end;
    peer->message_style = message.style;
    peer->message_size = append(peer, &used, yk_slice_of(message.text));
}

void yk_peer_set_text(struct yk_peer *peer, struct yk_peer_text text)
{
    struct yk_message message = load_message(peer);
    size_t used = 0;

    peer->media_size = append(peer, &used, text.media);
    peer->name_size = append(peer, &used, text.name);
    /* A truncated alias would be another name. */
    peer->alias_size =
        text.alias.size <= sizeof peer->text - used ? append(peer, &used, text.alias) : 0;
    peer->err_size = append(peer, &used, text.err);
    peer->evidence_size = append(peer, &used, text.evidence);
    store_message(peer, message);
}

struct yk_place yk_peer_place(const struct yk_peer *peer)
{
    return (struct yk_place){peer->source.address.network, peer->is_confined};
}

bool yk_peer_is_silenced(const struct yk_peer *peer)
{
    return peer->presence == YK_PRESENCE_LOST &&
           yk_faults_has(peer->faults, YK_FAULT_STATE_NOT_SAVED);
}

const uint8_t *yk_peer_host(const struct yk_peer *peer)
{
    return peer->source.address.network == YK_OWN_NETWORK ? peer->source.address.ip
                                                          : peer->traits.address.ip;
}

const uint8_t *yk_peer_twin_host(const struct yk_peer *peer)
{
    const struct yk_source *source = &peer->source;
    const uint8_t *first = source->is_two ? source->hosts[0] : peer->traits.address.ip;
    const uint8_t *second = source->is_two ? source->hosts[1] : peer->twin.address.ip;

    return memcmp(second, yk_peer_host(peer), 4) != 0 ? second : first;
}

bool yk_peer_is_other_host(const struct yk_peer *peer, const struct yk_ann *ann)
{
    const uint8_t *known = peer->traits.address.ip, *stated = ann->traits.address.ip;

    return known[0] != 0 && stated[0] != 0 && memcmp(known, stated, 4) != 0;
}

bool yk_peer_twin_offers(const struct yk_peer *peer, struct yk_slice media, yk_time period,
                         yk_time now)
{
    return now < peer->twin.at + period && peer->twin.media == yk_slice_hash(media);
}

struct yk_settings yk_peer_settings(const struct yk_peer *peer)
{
    struct yk_settings settings = {.values = peer->settings, .message = load_message(peer)};

    if (yk_setting_in(settings.has_value, YK_SETTING_NAME)) {
        assert(peer->name_size <= YK_NAME_BYTES_MAX);
        memcpy(settings.name, yk_peer_text(peer).name.data, peer->name_size);
    }
    return settings;
}

struct yk_tile yk_peer_tile(const struct yk_peer *peer)
{
    bool is_bound = peer->pairing.producer.size > 0 &&
                    yk_version_tag_names(peer->settings.tile_version, &peer->pairing.version);

    return is_bound ? peer->settings.tile : (struct yk_tile){0};
}

void yk_peer_set_settings(struct yk_peer *peer, const struct yk_settings *settings)
{
    peer->settings = settings->values;
    store_message(peer, settings->message);
}
