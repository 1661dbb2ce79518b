#include "control/core/model/labels.h"

#include <stdio.h>

#include "base/refusal.h"
#include "base/utf8.h"
#include "control/core/model/values.h"

#define ID_SHOWN_MAX 32 /* a longer id would leave too little of the name */

/* Labels with their numbers cannot be equal. */
enum form { NAME, NAME_AND_ID, NAME_AND_NUMBER };

/* Controls, and what ends a line or changes its direction. */
static bool is_blank(uint32_t point)
{
    return point <= ' ' || (point >= 0x7f && point <= 0xa0) ||
           (point >= 0x2028 && point <= 0x202f) || (point >= 0x2066 && point <= 0x2069);
}

const char *yk_label_clean(char *out, size_t capacity, const char *name, const char *otherwise)
{
    size_t size = 0, length;
    uint32_t point;

    for (; name != NULL && *name != 0; name += length) {
        length = yk_utf8_next(name, strnlen(name, 4), &point);
        if (length == 0 || size + length >= capacity) {
            break;
        }
        if (!is_blank(point)) {
            memcpy(out + size, name, length);
            size += length;
        } else if (size > 0 && out[size - 1] != ' ') {
            out[size++] = ' ';
        }
    }
    while (size > 0 && (out[size - 1] == ' ' || out[size - 1] == ':')) {
        size--;
    }
    snprintf(out + size, capacity - size, "%s", size == 0 ? otherwise : "");
    return out;
}

static void write_label(char label[YK_LABEL_SIZE], struct yk_labelled place, unsigned index,
                        bool is_input, enum form form)
{
    char end[YK_LABEL_SIZE] = "";

    if (is_input && index == 0) {
        strcpy(label, "No source");
    } else if (place.id == NULL) { /* Home Assistant can hide exactly these */
        snprintf(label, YK_LABEL_SIZE, "%s %u", is_input ? "Input" : "Output", index + 1);
    } else {
        if (form == NAME_AND_ID && strlen(place.id) <= ID_SHOWN_MAX) {
            snprintf(end, sizeof end, " (%s)", place.id);
        } else if (form != NAME) {
            snprintf(end, sizeof end, " #%u", is_input ? index : index + 1);
        }
        yk_label_clean(label, YK_LABEL_SIZE - strlen(end), place.name, place.id);
        yk_append(label, YK_LABEL_SIZE, "", "%s", end);
    }
}

void yk_labels_make(char labels[YK_LABELS_MAX][YK_LABEL_SIZE],
                    const struct yk_labelled places[YK_LABELS_MAX], bool are_inputs)
{
    enum form forms[YK_LABELS_MAX] = {NAME};

    for (bool has_equal = true; has_equal;) {
        json_t *repeated = json_object();

        for (unsigned i = 0; i < YK_LABELS_MAX; i++) {
            write_label(labels[i], places[i], i, are_inputs, forms[i]);
            json_object_set(repeated, labels[i],
                            json_boolean(json_object_get(repeated, labels[i]) != NULL));
        }
        has_equal = false;
        for (unsigned i = 0; i < YK_LABELS_MAX; i++) {
            if (yk_flag_of(repeated, labels[i]) && forms[i] != NAME_AND_NUMBER) {
                forms[i]++;
                has_equal = true;
            }
        }
        json_decref(repeated);
    }
}
