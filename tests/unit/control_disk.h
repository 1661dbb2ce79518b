/* control_disk.h - the database of control_rig.h, in memory: {records, log}. */
#pragma once

#include "control/core/model/values.h"

static inline void disk_write(const json_t *job, json_t *records, json_t *log)
{
    const char *table, *key;
    json_t *keys, *value;

    json_object_foreach (json_object_get(job, "records"), table, keys) {
        json_object_foreach (keys, key, value) {
            json_object_set(yk_object_in(records, table), key, value);
            json_object_del(json_is_null(value) ? json_object_get(records, table) : NULL, key);
        }
    }
    json_object_foreach (json_object_get(job, "log"), key, value) {
        json_int_t request = yk_integer_of(value, "request");
        size_t place = 0;

        while (yk_integer_of(json_array_get(log, place), "request") > request) {
            place++;
        }
        (yk_integer_of(json_array_get(log, place), "request") == request
             ? json_array_set_new
             : json_array_insert_new)(log, place, json_incref(value));
    }
}

/* Returns the new result of a job; NULL if the disk does not work.
 * Of a query it knows `request` alone; tests/netns has the real database. */
static inline json_t *disk_run(json_t *disk, const json_t *job, bool works)
{
    json_t *records = json_object_get(disk, "records"), *log = json_object_get(disk, "log"),
           *result = NULL, *row;
    const json_t *query = json_object_get(job, "query"),
                 *request = json_object_get(query, "request");
    size_t i;

    if (works) {
        disk_write(job, records, log);
        result = json_pack("{s:o*, s:I, s:[]}", "records",
                           yk_flag_of(job, "load") ? json_deep_copy(records) : NULL, "last",
                           yk_integer_of(json_array_get(log, 0), "request"), "rows");
    }
    json_array_foreach (query != NULL ? log : NULL, i, row) {
        if (request == NULL || json_equal(request, json_object_get(row, "request"))) {
            json_array_append(json_object_get(result, "rows"), row);
        }
    }
    return result;
}
