#include "control/previews/preview_answer.h"

#include <stdlib.h>

#include "command/place.h"
#include "control/core/model/values.h"
#include "control/previews/preview_client.h"

static void refuse(struct yk_exchange *exchange, const char *reason, const char *text)
{
    json_t *error = json_pack("{s:i, s:s, s:s, s:s, s:s}", "v", 1, "type", "error", "error",
                              "no-preview", "reason", reason, "text", text);
    char *body = json_dumps(error, YK_CONTROL_DUMP);
    json_t *line = json_sprintf("%s\n", body);

    exchange->bytes = json_string_length(line);
    exchange->server->table->answer(exchange->request, 404, "application/json",
                                    json_string_value(line), NULL);
    json_decref(line);
    free(body);
    json_decref(error);
}

void yk_preview_answer(struct yk_exchange *exchange, const json_t *allowed)
{
    struct yk_preview_picture picture =
        yk_preview_client_get(exchange->server->surface.all->previews, yk_text_of(allowed, "id"));
    char age[sizeof "4294967295"];

    _Static_assert(YK_PREVIEWS_MAX == 256, "the text states the limit");
    if (picture.is_over_limit) {
        refuse(exchange, yk_preview_result_name(YK_PREVIEW_BUSY),
               "previews of 256 other sources are being viewed; try again later");
    } else if (picture.jpeg.size == 0) {
        refuse(exchange, yk_text_of(allowed, "reason"), yk_text_of(allowed, "text"));
    } else {
        snprintf(age, sizeof age, "%u", picture.age_s);
        exchange->bytes = picture.jpeg.size;
        exchange->server->table->answer_bytes(exchange->request, 200, "image/jpeg",
                                              picture.jpeg.data, picture.jpeg.size,
                                              (const char *const[]){"Age", age});
    }
}
