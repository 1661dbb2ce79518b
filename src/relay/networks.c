#include "relay/networks.h"

#include <stdlib.h>

#define NAMES_MAX 160 /* bytes of a list of networks in a message */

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

enum yk_heartbeat yk_networks_receive(struct yk_networks *networks, const struct yk_id *own,
                                      const struct yk_id *network, struct yk_slice message,
                                      yk_time now)
{
    struct yk_table *table = &networks->table;
    struct yk_relay_network *record;
    struct yk_id kind, instance, heard;

    if (!next_word(&message, &kind) || !next_word(&message, &instance)) {
        return YK_HEARTBEAT_NONE;
    }
    if (strcmp(kind.text, "relay") != 0) {
        return strcmp(kind.text, "check") == 0 ? YK_HEARTBEAT_CHECK : YK_HEARTBEAT_NONE;
    }
    record = yk_table_find(table, network);
    if (record == NULL) {
        if (table->count == table->capacity) {
            yk_table_remove(table, yk_table_oldest(table));
        }
        record = yk_table_add(table, network);
    }
    yk_table_touch(table, record);
    if (!yk_id_equal(&instance, &record->instance)) {
        record->has_two_relays = yk_id_equal(&instance, &record->earlier_instance);
        record->earlier_instance = record->instance;
        record->instance = instance;
    }
    record->heard_at = now;
    record->receives_us = message.size == 0;
    while (next_word(&message, &heard)) {
        record->receives_us |= yk_id_equal(&heard, own);
    }
    return YK_HEARTBEAT_RELAY;
}

unsigned yk_networks_review(const struct yk_networks *networks,
                            const struct yk_relay_settings *settings,
                            struct yk_relay_problems *problems, yk_time since, yk_time now)
{
    const struct yk_table *table = &networks->table;
    char silent[NAMES_MAX] = "", deaf[NAMES_MAX] = "";
    unsigned heard = 0;

    for (size_t i = 0; i < settings->filter.count; i++) {
        if (yk_table_find(table, &settings->filter.names[i]) == NULL) {
            yk_append(silent, sizeof silent, ", ", "%s", settings->filter.names[i].text);
        }
    }
    for (const struct yk_relay_network *one = yk_table_oldest(table); one != NULL;
         one = yk_table_next(table, one)) {
        const struct yk_id *name = &one->entry.id;

        if (yk_id_equal(name, &settings->name) ||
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
    return heard;
}
