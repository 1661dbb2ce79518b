#include "base/command_member.h"

#include <string.h>

#include "base/members.h"

bool yk_command_check(const json_t *command, const char *json_path, struct yk_refusal *why)
{
    size_t count = json_array_size(command);

    if (command == NULL) {
        return true;
    }
    if (count < 1 || count > YK_COMMAND_WORDS_MAX) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %s is not a command; use an array of 1 to %d strings, starting with "
                         "the program",
                         json_path, YK_SHOWN(command), YK_COMMAND_WORDS_MAX);
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *word = json_array_get(command, i);
        size_t size = json_string_length(word);

        if (!json_is_string(word) || size > YK_COMMAND_WORD_BYTES_MAX || (i == 0 && size == 0) ||
            strlen(json_string_value(word)) != size) {
            return yk_refuse(
                why, YK_EXIT_CONFIG,
                "%s[%zu]: %s is not a valid argument; use a string of at most %d bytes", json_path,
                i, YK_SHOWN(word), YK_COMMAND_WORD_BYTES_MAX);
        }
    }
    return true;
}

size_t yk_command_words(const json_t *command, const char *argv[])
{
    for (size_t i = 0; i < json_array_size(command); i++) {
        argv[i] = json_string_value(json_array_get(command, i));
    }
    return json_array_size(command);
}
