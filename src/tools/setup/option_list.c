#include "setup/option_list.h"

#include <string.h>

struct yk_slice yk_option_list_next(const char **list)
{
    const char *word = *list + strspn(*list, ", -");

    *list = word + strcspn(word, ", ");
    return (struct yk_slice){(const uint8_t *)word, (size_t)(*list - word)};
}

bool yk_option_list_has(const char *list, struct yk_slice name)
{
    while (list != NULL && *list != '\0') {
        if (yk_slice_equal(yk_option_list_next(&list), name)) {
            return true;
        }
    }
    return false;
}

bool yk_option_is_reset(const struct yk_options *options, const char *option)
{
    return yk_option_list_has(options->reset, yk_option_list_next(&option));
}

void yk_option_set_member(json_t *object, const char *member, json_t *value,
                          const struct yk_options *options, const char *option)
{
    if (value != NULL) {
        json_object_set_new(object, member, value);
    } else if (yk_option_is_reset(options, option)) {
        json_object_del(object, member);
    }
}
