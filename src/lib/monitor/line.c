#include "monitor/line.h"

#include <arpa/inet.h>

#include "base/escape.h"
#include "diagnosis/location.h"

static const struct yk_slice null_json = {(const uint8_t *)"null", 4};

void yk_line_open(struct yk_json_writer *line, uint8_t *bytes, size_t capacity, const char *type)
{
    yk_json_writer_init(line, bytes, capacity);
    yk_json_open(line, '{');
    yk_line_unsigned(line, "v", 1);
    yk_line_name(line, "type", type);
}

void yk_line_put(const struct yk_json_writer *part, FILE *out)
{
    yk_escape_json(out, (const char *)part->out, part->size);
}

void yk_line_close(struct yk_json_writer *line, FILE *out)
{
    yk_json_close(line, '}');
    yk_line_put(line, out);
    fputc('\n', out);
}

void yk_line_text(struct yk_json_writer *line, const char *name, bool there, struct yk_slice text)
{
    yk_json_key(line, name);
    if (there) {
        yk_json_string(line, text);
    } else {
        yk_json_raw(line, null_json);
    }
}

void yk_line_name(struct yk_json_writer *line, const char *name, const char *text)
{
    yk_line_text(line, name, text[0] != '\0', yk_slice_of(text));
}

void yk_line_null(struct yk_json_writer *line, const char *name)
{
    yk_line_text(line, name, false, null_json);
}

void yk_line_bool(struct yk_json_writer *line, const char *name, bool value)
{
    yk_json_key(line, name);
    yk_json_raw(line, yk_slice_of(value ? "true" : "false"));
}

void yk_line_unsigned(struct yk_json_writer *line, const char *name, uint64_t value)
{
    yk_json_key(line, name);
    yk_json_unsigned(line, value);
}

void yk_line_version(struct yk_json_writer *line, const struct yk_version *version)
{
    yk_json_key(line, "version");
    yk_json_open(line, '[');
    yk_json_unsigned(line, version->n);
    yk_json_string(line, yk_slice_of(version->author.text));
    yk_json_close(line, ']');
}

void yk_line_verdict(struct yk_json_writer *line, struct yk_node_verdict verdict)
{
    yk_line_verdict_as(line, "verdict", verdict);
}

void yk_line_verdict_as(struct yk_json_writer *line, const char *key,
                        struct yk_node_verdict verdict)
{
    struct yk_verdict_members members;

    if (verdict.fault == YK_FAULT_NONE) {
        yk_line_null(line, key);
        return;
    }
    yk_verdict_members(&members, &verdict);
    yk_json_key(line, key);
    yk_json_open(line, '{');
    for (size_t i = 0; i < YK_VERDICT_MEMBERS; i++) {
        yk_line_name(line, members.list[i].name, members.list[i].value);
    }
    if (verdict.is_uncontrolled) {
        yk_json_key(line, "uncontrolled");
        yk_json_raw(line, yk_slice_of("true"));
    }
    if (verdict.cause != YK_FAULT_NONE) {
        yk_line_name(line, "cause", yk_fault_info(verdict.cause)->code);
    }
    yk_json_close(line, '}');
}

void yk_line_caution(struct yk_json_writer *line, enum yk_fault caution)
{
    if (caution != YK_FAULT_NONE) {
        yk_json_key(line, "caution");
        yk_json_open(line, '{');
        yk_line_name(line, "code", yk_fault_info(caution)->code);
        yk_line_name(line, "label", yk_fault_info(caution)->label);
        yk_line_name(line, "hint", yk_fault_info(caution)->hint);
        yk_json_close(line, '}');
    }
}

static void pairing(struct yk_json_writer *line, const struct yk_peer *peer)
{
    yk_json_key(line, "pairing");
    if (peer->role != YK_ROLE_CONSUMER) {
        yk_json_raw(line, null_json);
        return;
    }
    yk_json_open(line, '{');
    yk_line_name(line, "producer", peer->pairing.producer.text);
    yk_line_version(line, &peer->pairing.version);
    yk_json_close(line, '}');
}

static void driver_status(struct yk_json_writer *line, bool there, struct yk_slice detail)
{
    yk_json_key(line, "driver_status");
    if (!there) {
        yk_json_raw(line, null_json);
        return;
    }
    yk_json_open(line, '{');
    yk_line_text(line, "detail", true, detail);
    yk_json_close(line, '}');
}

void yk_line_tile(struct yk_json_writer *line, struct yk_tile tile)
{
    if (yk_tile_is_set(tile)) {
        yk_json_key(line, "tile");
        yk_json_open(line, '[');
        yk_json_unsigned(line, tile.rows);
        yk_json_unsigned(line, tile.columns);
        yk_json_unsigned(line, tile.row);
        yk_json_unsigned(line, tile.column);
        yk_json_close(line, ']');
    }
}

/* These are left out unless they are announced. */
static void optional_traits(struct yk_json_writer *line, const struct yk_traits *traits)
{
    char address[YK_HOST_ADDRESS_TEXT_MAX];

    if (traits->address.ip[0] != 0) {
        yk_line_name(line, "announced_address", yk_host_address_format(address, traits->address));
    }
    if (yk_mac_is_set(traits->mac)) {
        yk_line_name(line, "mac", YK_MAC_TEXT(traits->mac));
    }
    if (yk_mac_is_set(traits->mac_found)) {
        yk_line_name(line, "mac_found", YK_MAC_TEXT(traits->mac_found));
    }
    if (traits->keeps.size > 0) {
        yk_line_name(line, "keeps", traits->keeps.text);
    }
    if (traits->system.size > 0) {
        yk_line_name(line, "system", traits->system.text);
    }
    yk_tuned_write(line, &traits->tuned);
    yk_tv_write(line, &traits->tv);
    if (traits->has_volume) {
        yk_line_unsigned(line, "volume", traits->volume);
    }
    if (traits->is_private) {
        yk_line_bool(line, "private", true);
    }
    if (traits->preview_port != 0) {
        yk_json_key(line, "preview");
        yk_json_open(line, '{');
        yk_line_unsigned(line, "port", traits->preview_port);
        yk_json_close(line, '}');
    }
}

static void traits(struct yk_json_writer *line, const struct yk_peer *peer)
{
    struct yk_settings settings = yk_peer_settings(peer);

    yk_line_name(line, "release", peer->traits.release);
    yk_line_name(line, "device", peer->traits.device);
    if (peer->traits.decodes != 0) {
        yk_json_key(line, "decodes");
        yk_formats_write(line, peer->traits.decodes);
    } else {
        yk_line_null(line, "decodes");
    }
    yk_json_key(line, "can");
    yk_can_write(line, peer->traits.can);
    yk_json_key(line, "settings");
    yk_settings_write(line, &settings, yk_settings_written(&settings), YK_SETTINGS_FULL);
    yk_line_name(line, "display", yk_display_name(peer->traits.display));
    yk_line_name(line, "showing", peer->traits.showing.text);
    yk_line_name(line, "off", yk_off_name(yk_off_of(peer)));
    yk_line_tile(line, yk_peer_tile(peer));
    optional_traits(line, &peer->traits);
}

static void location(struct yk_json_writer *line, const struct yk_peer *peer)
{
    if (yk_peer_place(peer).network != YK_OWN_NETWORK) {
        yk_line_unsigned(line, "network", yk_peer_place(peer).network);
        yk_line_name(line, "relay", YK_RELAY_TEXT(peer));
        yk_line_name(line, "subnet", YK_SUBNET_TEXT(peer->traits.address));
    }
}

void yk_line_node_as(struct yk_json_writer *line, const struct yk_peer *peer,
                     const struct yk_peer_text *text, yk_time now)
{
    char address[INET_ADDRSTRLEN] = "", other[INET_ADDRSTRLEN] = "";

    if (yk_peer_host(peer)[0] != 0) {
        inet_ntop(AF_INET, yk_peer_host(peer), address, sizeof address);
    }
    if (peer->source.is_two) {
        const uint8_t *twin = yk_peer_twin_host(peer);

        inet_ntop(AF_INET, twin[0] != 0 ? twin : peer->source.other.ip, other, sizeof other);
    }
    yk_line_name(line, "id", peer->entry.id.text);
    yk_line_name(line, "role", yk_role_name(peer->role));
    yk_line_name(line, "kind", yk_kind_name(peer->kind));
    yk_line_text(line, "name", true, text->name);
    if (text->alias.size > 0) {
        yk_line_text(line, "alias", true, text->alias);
    }
    yk_line_name(line, "state", yk_state_name(peer->state));
    yk_line_text(line, "err", peer->has_err, text->err);
    pairing(line, peer);
    yk_json_key(line, "media");
    yk_json_raw(line, peer->has_media ? text->media : null_json);
    driver_status(line, peer->has_evidence, text->evidence);
    yk_faults_write(line, "faults", yk_faults_of(peer));
    yk_line_bool(line, "live", peer->presence == YK_PRESENCE_LIVE);
    yk_line_unsigned(line, "age_ms", (now - peer->last_ann) / YK_MS);
    yk_line_name(line, "address", address);
    yk_line_name(line, "also_at", other);
    yk_line_name(line, "key", peer->key);
    location(line, peer);
    traits(line, peer);
}

void yk_line_node(struct yk_json_writer *line, const struct yk_peer *peer, yk_time now)
{
    struct yk_peer_text text = yk_peer_text(peer);

    yk_line_node_as(line, peer, &text, now);
}
