#include "media/encoder_members.h"

#include <assert.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define TYPE(name) (1U << YK_SOURCE_##name)
#define ALL_TYPES (~0U)
#define PLACE(FORM, field)                                                         \
    .form = YK_FORM_##FORM, .offset = offsetof(struct yk_encoder_settings, field), \
    .size = sizeof((struct yk_encoder_settings *)NULL)->field
#define OWN_CODE .form = YK_FORM_OWN_CODE
#define NUMBER(field, LEAST, MOST) PLACE(NUMBER, field), .least = (LEAST), .most = (MOST)
#define FLAG(field) PLACE(FLAG, field)
#define ROW(NAME, check, TYPES, SCOPE, ...) \
    {.name = #NAME, .types = (TYPES), .scope = (SCOPE), __VA_ARGS__},

const struct yk_encoder_member yk_encoder_members[] = {YK_ENCODER_MEMBERS(ROW){.name = NULL}};

/* The name ends at `end`. */
static const struct yk_encoder_member *find(const char *text, char end)
{
    for (const struct yk_encoder_member *at = yk_encoder_members; at->name != NULL; at++) {
        size_t size = strlen(at->name);

        if (strncmp(text, at->name, size) == 0 && text[size] == end) {
            return at;
        }
    }
    return NULL;
}

const struct yk_encoder_member *yk_encoder_member_find(const char *name)
{
    return find(name, '\0');
}

void *yk_encoder_member_in(struct yk_encoder_settings *settings,
                           const struct yk_encoder_member *member)
{
    assert(member->form != YK_FORM_OWN_CODE);
    return (char *)settings + member->offset;
}

bool yk_encoder_member_write(char out[YK_ENCODER_OPTION_MAX],
                             const struct yk_encoder_settings *settings,
                             const struct yk_encoder_member *member, enum yk_member_route route)
{
    const void *value = (const char *)settings + member->offset;

    if ((member->goes & route) == 0) {
        return false;
    }
    assert(member->form != YK_FORM_OWN_CODE);
    if (member->form == YK_FORM_NUMBER || member->form == YK_FORM_FLAG) {
        int number = member->form == YK_FORM_FLAG ? *(const bool *)value : *(const int *)value;

        snprintf(out, YK_ENCODER_OPTION_MAX, "%s=%d", member->name, number);
        return number != 0;
    }
    snprintf(out, YK_ENCODER_OPTION_MAX, "%s=%s", member->name, (const char *)value);
    return *(const char *)value != '\0';
}

bool yk_encoder_number_parse(int *value, const char *text)
{
    char extra;

    return sscanf(text, "%7d%c", value, &extra) == 1 && *value > 0;
}

bool yk_encoder_member_parse(struct yk_encoder_settings *settings, const char *text,
                             enum yk_member_route route)
{
    const struct yk_encoder_member *member = find(text, '=');

    if (member == NULL || (member->goes & route) == 0) {
        return false;
    }

    void *value = yk_encoder_member_in(settings, member);

    text += strlen(member->name) + 1;
    if (member->form == YK_FORM_NUMBER) {
        return yk_encoder_number_parse(value, text);
    }
    if (member->form == YK_FORM_FLAG) {
        *(bool *)value = true;
        return strcmp(text, "1") == 0;
    }
    if (member->form == YK_FORM_FINGERPRINT) {
        return yk_fingerprint_parse(value, text);
    }
    if (member->form == YK_FORM_LANGUAGE && settings->kind->type == YK_SOURCE_PAGE) {
        return yk_language_parse_tag(value, text);
    }
    return (size_t)snprintf(value, member->size, "%s", text) < member->size;
}
