#include "control/file_answer.h"

#include <ctype.h>
#include <limits.h>

#include "command/place.h"
#include "control/core/model/values.h"

#define DISPOSITION "attachment; filename*=UTF-8''" /* RFC 6266 */

static void begin(struct yk_exchange *exchange, const json_t *answer)
{
    char value[sizeof DISPOSITION + 3 * (size_t)NAME_MAX] = DISPOSITION;

    for (const char *at = yk_text_of(answer, "name"); at != NULL && *at != 0; at++) {
        yk_append(value, sizeof value, "",
                  isalnum((unsigned char)*at) || *at == '.' ? "%c" : "%%%02X", (unsigned char)*at);
    }
    exchange->file_offset = yk_integer_of(answer, "offset");
    exchange->file_size = yk_integer_of(answer, "bytes");
    exchange->server->table->answer_parts(exchange->request, "application/octet-stream",
                                          (uint64_t)(exchange->file_size - exchange->file_offset),
                                          (const char *[]){"Content-Disposition", value});
}

/* A refusal has no data, which cuts the connection. */
void yk_file_answer(struct yk_exchange *exchange, const json_t *answer)
{
    if (exchange->file_size == 0 &&
        yk_integer_of(answer, "bytes") <= yk_integer_of(answer, "offset")) {
        exchange->server->table->add_part(exchange->request, NULL, 0);
        return;
    }
    if (exchange->file_size == 0) {
        begin(exchange, answer);
    }
    exchange->bytes = json_string_length(json_object_get(answer, "data"));
    exchange->file_offset += (json_int_t)exchange->bytes;
    exchange->server->table->add_part(exchange->request, yk_text_of(answer, "data"),
                                      exchange->file_offset <= exchange->file_size ? exchange->bytes
                                                                                   : 0);
}

void yk_file_answer_continue(void *server, struct yk_http_request *request)
{
    struct yk_surface *surface = &((struct yk_server *)server)->surface;
    struct yk_exchange *exchange = request->data;
    struct yk_control_input input = {
        .kind = YK_CONTROL_CALL,
        .as.call = {.ticket = exchange->ticket = yk_surface_ticket(surface),
                    .caller = exchange->caller,
                    .method = request->method,
                    .path = request->path + strlen(YK_CONTROL_API),
                    .body =
                        json_pack("{s:o}", "offset", json_sprintf("%lld", exchange->file_offset))}};

    yk_surface_step(surface, &input);
    json_decref(input.as.call.body);
}
