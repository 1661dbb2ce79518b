#include "control/core/matrix.h"

#include <stdlib.h>

#include "control/core/access/names.h"
#include "control/core/model/holds.h"
#include "control/core/model/wall_record.h"

static struct yk_rights rights_of(const struct yk_matrix *matrix)
{
    return yk_rights_of(matrix->control, yk_name_account(matrix->control, matrix->account));
}

enum yk_matrix_access yk_matrix_access(const struct yk_matrix *matrix)
{
    if (!matrix->control->is_loaded) {
        return matrix->control->open_at == YK_TIME_NEVER ? YK_MATRIX_LOADING
                                                         : YK_MATRIX_NO_DATABASE;
    }
    return rights_of(matrix).rank == YK_RANK_NONE ? YK_MATRIX_NO_ACCOUNT : YK_MATRIX_OPEN;
}

json_t *yk_matrix_addresses(const struct yk_matrix *matrix)
{
    const char *account = yk_name_account(matrix->control, matrix->account);

    return json_object_get(yk_record(matrix->control, "accounts", account), "addresses");
}

/* ---- cells */

void yk_matrix_touch(struct yk_matrix *matrix, enum yk_column column, unsigned index)
{
    matrix->cells[column][index].changed = ++matrix->clock;
}

static void set(struct yk_matrix *matrix, enum yk_column column, unsigned index, json_int_t value)
{
    if (matrix->cells[column][index].value != value) {
        matrix->cells[column][index].value = value;
        yk_matrix_touch(matrix, column, index);
    }
}

static json_int_t checksum(json_int_t before, const char *text)
{
    return text != NULL ? yk_checksum(before, yk_slice_of(text)) : before;
}

/* 0 unless the device is there, has this role and a number, and the account sees it. */
static unsigned number_of(const struct yk_rights *rights, const struct yk_device *device,
                          enum yk_role role)
{
    json_int_t number =
        device != NULL && device->role == role ? yk_integer_of(device->settings, "number") : 0;

    return number > 0 && number <= YK_CONTROL_NUMBER_MAX && yk_sees_device(rights, device)
               ? (unsigned)number
               : 0;
}

/* Fills `devices`, which is zeroed, by number, and returns the highest one. */
static unsigned arrange(const struct yk_rights *rights, enum yk_role role,
                        const struct yk_device **devices)
{
    unsigned highest = 0;

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        unsigned number = number_of(rights, *at, role);

        devices[number] = number != 0 ? *at : NULL;
        highest = number > highest ? number : highest;
    }
    return highest;
}

static void update_labels(struct yk_matrix *matrix, enum yk_column column,
                          const struct yk_device **devices)
{
    struct yk_labelled places[YK_LABELS_MAX] = {{0}};
    json_int_t named = 1;

    for (unsigned i = 0; i < YK_LABELS_MAX; i++) {
        if (devices[i] != NULL) {
            places[i] = (struct yk_labelled){yk_device_id(devices[i]), yk_device_name(devices[i])};
        }
        named = checksum(checksum(checksum(named, "\n"), places[i].id), places[i].name);
    }
    if (named != matrix->named[column]) {
        matrix->named[column] = named;
        yk_labels_make(matrix->labels[column], places, column == YK_COLUMN_INPUT_LABELS);
        for (unsigned i = 0; i < YK_LABELS_MAX; i++) {
            set(matrix, column, i, checksum(0, matrix->labels[column][i]));
        }
    }
}

/* An unplugged appliance keeps its route until it is back, as an offline screen does. */
static const char *confirmed_source(const struct yk_device *screen)
{
    return screen->is_unplugged ? screen->played.text : screen->position.source.text;
}

static void update_output(struct yk_matrix *matrix, const struct yk_rights *rights, unsigned output,
                          const struct yk_device *screen)
{
    const json_t *lock = yk_lock_on(matrix->control, yk_device_id(screen));
    const struct yk_device *source =
        screen != NULL ? yk_device_find(matrix->control, confirmed_source(screen)) : NULL;

    set(matrix, YK_COLUMN_LOCKS, output, checksum(0, yk_text_of(lock, "by")));
    set(matrix, YK_COLUMN_ROUTES, output,
        screen != NULL ? 1 + number_of(rights, source, YK_ROLE_PRODUCER) : 0);
}

void yk_matrix_update(struct yk_matrix *matrix)
{
    const struct yk_device **devices;
    struct yk_rights rights;

    if (matrix->clock != 0 && matrix->revision == matrix->control->revision) {
        return;
    }
    matrix->revision = matrix->control->revision;
    rights = rights_of(matrix);
    devices = yk_allocate((YK_CONTROL_NUMBER_MAX + 1) * sizeof *devices);
    matrix->inputs = 1 + arrange(&rights, YK_ROLE_PRODUCER, devices);
    update_labels(matrix, YK_COLUMN_INPUT_LABELS, devices);
    memset(devices, 0, matrix->inputs * sizeof *devices);
    matrix->outputs = arrange(&rights, YK_ROLE_CONSUMER, devices);
    update_labels(matrix, YK_COLUMN_OUTPUT_LABELS, devices + 1);
    if (matrix->outputs > matrix->outputs_ever) {
        matrix->outputs_ever = matrix->outputs;
    }
    for (unsigned output = 0; output < matrix->outputs_ever; output++) {
        update_output(matrix, &rights, output, devices[output + 1]);
    }
    free(devices);
}

unsigned yk_matrix_input(const struct yk_matrix *matrix, unsigned output)
{
    json_int_t value = matrix->cells[YK_COLUMN_ROUTES][output].value;

    return value > 0 ? (unsigned)value - 1 : 0;
}

bool yk_matrix_is_owner(const struct yk_matrix *matrix, unsigned output,
                        const struct yk_caller *caller)
{
    json_t *who =
        json_pack("{s:s, s:s, s:s}", "account", yk_name_account(matrix->control, caller->account),
                  "surface", caller->surface, "address", caller->address);
    json_int_t owner = checksum(0, YK_LOCK_OWNER(who));

    json_decref(who);
    return matrix->cells[YK_COLUMN_LOCKS][output].value == owner;
}

/* ---- numbers and names */

const char *yk_matrix_id(const struct yk_matrix *matrix, enum yk_role role, unsigned long number)
{
    struct yk_rights rights = rights_of(matrix);

    for (struct yk_device **at = yk_devices_in_order(matrix->control); *at != NULL; at++) {
        if (number != 0 && number_of(&rights, *at, role) == number) {
            return yk_device_id(*at);
        }
    }
    return NULL;
}

unsigned yk_matrix_number(const struct yk_matrix *matrix, const char *word, json_t **problem)
{
    struct yk_rights rights = rights_of(matrix);
    json_t *members = yk_wall_screens(matrix->control, yk_name_wall(&rights, word));
    const char *first = json_string_value(json_array_get(members, 0)); /* stands for its wall */
    const struct yk_device *screen =
        yk_name_device(&rights, first != NULL ? first : word, YK_ROLE_CONSUMER, problem);

    json_decref(members);
    return number_of(&rights, screen, YK_ROLE_CONSUMER);
}

const char *yk_matrix_name(const struct yk_matrix *matrix, const char *id)
{
    const struct yk_device *device = yk_device_find(matrix->control, id);

    return device != NULL ? yk_device_name(device) : id;
}
