#include "relay/networks.h"

#include <stdlib.h>

#define NAMES_MAX 160 /* bytes of a list of networks in a message */
/* Heartbeats are sent every second, so a relay that starts or reconnects misses ours
 * for less than this. */
#define MISSED_MIN (3 * YK_SECOND)

bool yk_networks_open(struct yk_networks *networks, struct yk_refusal *why)
{
    const size_t size = sizeof(struct yk_relay_network);
    uint64_t seed;

    if (!yk_random(&seed, sizeof seed, why) ||
        (networks->memory = yk_new(yk_table_memory(YK_NETWORKS_MAX, size), why)) == NULL) {
        return false;
    }
    yk_table_init(&networks->table, networks->memory, YK_NETWORKS_MAX, size, seed);
    return true;
}

void yk_networks_close(struct yk_networks *networks)
{
    free(networks->memory);
    networks->memory = NULL;
}

void yk_heartbeat_write(char out[YK_HEARTBEAT_MAX], const struct yk_relay_settings *settings,
                        const char *instance, bool is_check)
{
    snprintf(out, YK_HEARTBEAT_MAX, "%s %s", is_check ? "check" : "relay", instance);
    for (size_t i = 0; i < settings->filter.count && !is_check; i++) {
        yk_append(out, YK_HEARTBEAT_MAX, " ", "%s", settings->filter.names[i].text);
    }
}

/* Removes the first word from `rest`. False when there is none, or it is not a name. */
static bool next_word(struct yk_slice *rest, struct yk_id *word)
{
    const uint8_t *space = rest->size > 0 ? memchr(rest->data, ' ', rest->size) : NULL;
    size_t size = space != NULL ? (size_t)(space - rest->data) : rest->size;

    if (!yk_id_parse(word, (struct yk_slice){rest->data, size})) {
        return false;
    }
    size += space != NULL;
    *rest = (struct yk_slice){rest->data + size, rest->size - size};
    return true;
}

void yk_networks_report(const struct yk_networks *networks, const struct yk_id *own, yk_time now,
                        char out[YK_RECEIVES_MAX])
{
    snprintf(out, YK_RECEIVES_MAX, "%s", own->text);
    for (const struct yk_relay_network *one = yk_table_oldest(&networks->table); one != NULL;
         one = yk_table_next(&networks->table, one)) {
        yk_time last = one->heard_at > one->checked_at ? one->heard_at : one->checked_at;

        if (now - last <= YK_NETWORK_SILENCE) {
            yk_append(out, YK_RECEIVES_MAX, " ", "%s", one->entry.id.text);
        }
    }
    if (strlen(out) == YK_RECEIVES_MAX - 1) {
        out[0] = 0;
    }
}

static bool is_listed(struct yk_slice names, const struct yk_id *name)
{
    struct yk_id word;

    while (next_word(&names, &word)) {
        if (yk_id_equal(&word, name)) {
            return true;
        }
    }
    return false;
}

static void note_report(struct yk_relay_network *record, bool misses_us, yk_time now)
{
    if (!misses_us) {
        record->missed_since = record->missed_at = 0;
        return;
    }
    if (record->missed_at == 0 || now - record->missed_at >= MISSED_MIN) {
        record->missed_since = now;
    }
    record->missed_at = now;
}

bool yk_network_misses_us(const struct yk_relay_network *network, yk_time since)
{
    yk_time first = network->missed_since > since ? network->missed_since : since;

    return network->missed_at >= first + MISSED_MIN;
}

enum yk_heartbeat_kind yk_networks_receive(struct yk_networks *networks, const struct yk_id *own,
                                           const struct yk_id *network, struct yk_slice message,
                                           const char *receives, yk_time now)
{
    struct yk_table *table = &networks->table;
    struct yk_relay_network *record;
    struct yk_id kind, instance;

    if (!next_word(&message, &kind) || !next_word(&message, &instance) ||
        (strcmp(kind.text, "relay") != 0 && strcmp(kind.text, "check") != 0)) {
        return YK_HEARTBEAT_NONE;
    }
    record = yk_table_find(table, network);
    if (record == NULL) {
        if (table->count == table->capacity) {
            yk_table_remove(table, yk_table_oldest(table));
        }
        record = yk_table_add(table, network);
    }
    yk_table_touch(table, record);
    if (strcmp(kind.text, "check") == 0) {
        record->checked_at = now;
        return YK_HEARTBEAT_CHECK;
    }
    if (!yk_id_equal(&instance, &record->instance)) {
        record->has_two_relays = yk_id_equal(&instance, &record->earlier_instance);
        record->earlier_instance = record->instance;
        record->instance = instance;
        record->missed_since = record->missed_at = 0;
    }
    record->heard_at = now;
    record->receives_us = message.size == 0 || is_listed(message, own);
    note_report(record, receives != NULL && !is_listed(yk_slice_of(receives), own), now);
    return YK_HEARTBEAT_RELAY;
}

unsigned yk_networks_review(const struct yk_networks *networks,
                            const struct yk_relay_settings *settings,
                            struct yk_relay_problems *problems, yk_time since, yk_time now)
{
    const struct yk_table *table = &networks->table;
    char silent[NAMES_MAX] = "", deaf[NAMES_MAX] = "", missing[NAMES_MAX] = "";
    unsigned heard = 0;

    for (size_t i = 0; i < settings->filter.count; i++) {
        const struct yk_relay_network *one = yk_table_find(table, &settings->filter.names[i]);

        if (one == NULL || one->heard_at == 0) {
            yk_append(silent, sizeof silent, ", ", "%s", settings->filter.names[i].text);
        }
    }
    for (const struct yk_relay_network *one = yk_table_oldest(table); one != NULL;
         one = yk_table_next(table, one)) {
        const struct yk_id *name = &one->entry.id;

        if (one->heard_at == 0 || yk_id_equal(name, &settings->name) ||
            !yk_relay_filter_includes(&settings->filter, name)) {
            continue;
        }
        if (now - one->heard_at > YK_NETWORK_SILENCE) {
            yk_append(silent, sizeof silent, ", ", "%s", name->text);
            continue;
        }
        heard++;
        if (!one->receives_us) {
            yk_append(deaf, sizeof deaf, ", ", "%s", name->text);
        } else if (yk_network_misses_us(one, since)) {
            yk_append(missing, sizeof missing, ", ", "%s", name->text);
        }
    }
    if (silent[0] == 0) {
        problems->kinds[YK_RELAY_SILENT].until = 0;
    } else if (now - since > YK_NETWORK_SILENCE) {
        yk_relay_problem_note(problems, YK_RELAY_SILENT, now,
                              "no heartbeat from %s; check the relay there, its link, and that "
                              "\"%s\" may read its topic",
                              silent, settings->user);
    }
    if (deaf[0] == 0) {
        problems->kinds[YK_RELAY_ONE_WAY].until = 0;
    } else {
        yk_relay_problem_note(problems, YK_RELAY_ONE_WAY, now,
                              "%s is not heard by %s; add it to \"hear\" there, or leave that "
                              "network out of \"hear\" here",
                              settings->name.text, deaf);
    }
    if (missing[0] == 0) {
        problems->kinds[YK_RELAY_UNDELIVERED].until = 0;
    } else {
        yk_relay_problem_note(problems, YK_RELAY_UNDELIVERED, now,
                              "%s is not heard by %s: the broker delivers nothing from here; allow "
                              "the account there to read %s/%s in the broker's ACL",
                              settings->name.text, missing, settings->topic, settings->name.text);
    }
    return heard;
}
