#include "control/core/model/notes.h"

#include <string.h>

#define NOTE(cause, remedy) {cause "; " remedy, sizeof(cause) - 1}

void yk_note_set(struct yk_control *control, const char *word, const char *text, size_t cause_size)
{
    json_object_set_new(control->cause_sizes, word, json_integer((json_int_t)cause_size));
    yk_control_note(control, word, text);
}

void yk_note_advise(struct yk_control *control, const char *word, const char *cause,
                    const char *remedy)
{
    char text[YK_REFUSAL_MAX] = "";

    if (cause[0] != 0) {
        yk_append(text, sizeof text, "", "%s; %s", cause, remedy);
    }
    yk_note_set(control, word, text, strlen(cause));
}

struct yk_server_note yk_note_get(const struct yk_control *control, const char *word)
{
    static const struct {
        const char *word;
        struct yk_server_note note;
    } on_box[] = {
        {"database", NOTE("the database cannot be read or written", YK_DATABASE_BOX_REMEDY)},
        {"backup", NOTE("the automatic backup cannot be written", YK_SERVER_BOX_REMEDY)},
        {"new-database",
         NOTE("the database of the control server's box was missing, so a new one was created",
              "to get the site back, " YK_CONTINUE_REMEDY)},
    };
    const char *text = yk_text_of(control->notes, word);
    size_t size = (size_t)yk_integer_of(control->cause_sizes, word);

    if (text == NULL) {
        return (struct yk_server_note){0};
    }
    for (size_t i = 0; control->is_on_box && i < sizeof on_box / sizeof *on_box; i++) {
        if (yk_text_is(word, on_box[i].word)) {
            return on_box[i].note;
        }
    }
    return (struct yk_server_note){
        text, size > 0 && size + strlen("; ") < strlen(text) ? size : strlen(text)};
}
