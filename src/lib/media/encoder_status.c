#include "media/encoder_status.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>

#include "base/refusal.h"
#include "core/wire/json.h"

/* The size of the printable character at the start of `text`; 0 when there is none. */
static size_t printable_size(const char *text)
{
    const uint8_t *bytes = (const uint8_t *)text;

    if (bytes[0] < ' ' || bytes[0] == 0x7f || (bytes[0] == 0xc2 && bytes[1] < 0xa0)) {
        return 0;
    }
    for (size_t size = 1; size <= strnlen(text, 4); size++) {
        if (yk_utf8_valid((struct yk_slice){bytes, size}, NULL)) {
            return size;
        }
    }
    return 0;
}

bool yk_encoder_problem_set(struct yk_encoder_problem *problem, enum yk_fault code,
                            const char *format, ...)
{
    va_list arguments;

    problem->code = code;
    va_start(arguments, format);
    vsnprintf(problem->detail, sizeof problem->detail, format, arguments);
    va_end(arguments);
    for (char *at = problem->detail; *at != '\0'; at += printable_size(at)) {
        if (printable_size(at) == 0) {
            *at = '?';
        }
    }
    return false;
}

bool yk_encoder_problem_equal(const struct yk_encoder_problem *a,
                              const struct yk_encoder_problem *b)
{
    return a->code == b->code && (a->code == YK_FAULT_NONE || strcmp(a->detail, b->detail) == 0);
}

void yk_encoder_link_init(struct yk_encoder_link *link, int socket)
{
    int type = 0;
    socklen_t size = sizeof type;

    *link = (struct yk_encoder_link){.socket = socket};
    link->takes_status =
        getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && type == SOCK_SEQPACKET;
}

static void update_problem(struct yk_encoder_problem *last, const struct yk_encoder_problem *now)
{
    struct yk_encoder_problem clean = {.code = YK_FAULT_NONE};

    if (now->code != YK_FAULT_NONE) {
        yk_encoder_problem_set(&clean, now->code, "%s", now->detail);
        if (!yk_encoder_problem_equal(last, &clean)) {
            fprintf(stderr, "%s\n", clean.detail);
        }
    }
    *last = clean;
}

void yk_encoder_link_report(struct yk_encoder_link *link, const struct yk_encoder_status *status)
{
    struct yk_encoder_problem *fault = &link->last.fault, *warning = &link->last.warning;
    char packet[YK_ENCODER_STATUS_MAX];

    link->last.is_sending = status->is_sending;
    update_problem(fault, &status->fault);
    update_problem(warning, &status->warning);
    update_problem(&link->last.reduction, &status->reduction);
    if (link->takes_status) {
        snprintf(packet, sizeof packet, "%s\n%s\n%s\n%s\n%s",
                 status->is_sending ? "sending" : "waiting", yk_fault_info(fault->code)->code,
                 fault->detail, yk_fault_info(warning->code)->code, warning->detail);
        if (status->reduction.code != YK_FAULT_NONE) {
            yk_append(packet, sizeof packet, "\n", "%s\n%s",
                      yk_fault_info(status->reduction.code)->code, link->last.reduction.detail);
        }
        (void)!send(link->socket, packet, strlen(packet), MSG_DONTWAIT | MSG_NOSIGNAL);
    }
}

static bool read_problem(struct yk_encoder_problem *problem, char **lines,
                         enum yk_fault (*parse)(struct yk_slice code))
{
    const char *code = strsep(lines, "\n");
    const char *detail = strsep(lines, "\n");

    if (detail != NULL && strcmp(code, yk_fault_info(YK_FAULT_NONE)->code) != 0) {
        enum yk_fault fault = parse(yk_slice_of(code));

        yk_encoder_problem_set(problem, fault, "%s",
                               detail[0] != '\0' ? detail : yk_fault_info(fault)->detail);
    }
    return detail != NULL;
}

bool yk_encoder_status_read(struct yk_encoder_status *status, struct yk_slice packet)
{
    char text[YK_ENCODER_STATUS_MAX] = "", *lines = text;

    *status = (struct yk_encoder_status){0};
    if (packet.size == 0 || packet.size >= sizeof text) {
        return false;
    }
    memcpy(text, packet.data, packet.size);
    status->is_sending = strcmp(strsep(&lines, "\n"), "sending") == 0;
    if (!read_problem(&status->fault, &lines, yk_fault_parse) ||
        !read_problem(&status->warning, &lines, yk_warning_parse)) {
        return false;
    }
    (void)read_problem(&status->reduction, &lines, yk_warning_parse);
    return true;
}
