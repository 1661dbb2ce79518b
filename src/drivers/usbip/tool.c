#include "drivers/usbip/tool.h"

#include <stdlib.h>
#include <string.h>

struct yk_usbip_tool {
    void *owner;
    void (*ended)(void *owner, const struct yk_usbip_end *end);
    struct yk_process *process;
    size_t size;
    uint8_t bytes[YK_USBIP_OUTPUT_MAX];
};

static void append(struct yk_usbip_tool *tool, const char *text, size_t size)
{
    size_t room = sizeof tool->bytes - tool->size;

    size = size < room ? size : room;
    memcpy(tool->bytes + tool->size, text, size);
    tool->size += size;
}

static void end(struct yk_usbip_tool *tool)
{
    const struct yk_process_end *how = yk_process_end(tool->process);
    const struct yk_usbip_end reported = {.way = how->way,
                                          .number = how->number,
                                          .late = how->late,
                                          .output = {tool->bytes, tool->size}};

    tool->ended(tool->owner, &reported);
    free(tool);
}

static void on_output(void *owner, enum yk_process_event event, const char *text)
{
    struct yk_usbip_tool *tool = owner;

    switch (event) {
    case YK_PROCESS_OUTPUT:
        append(tool, text, strlen(text));
        append(tool, "\n", 1);
        break;
    case YK_PROCESS_SETTLED:
        break;
    case YK_PROCESS_OVERDUE:
        yk_process_abandon(tool->process);
        break;
    case YK_PROCESS_ENDED:
        end(tool);
        break;
    }
}

struct yk_usbip_tool *
yk_usbip_tool_start(uv_loop_t *loop, const char *const argv[], unsigned limit_ms, int lock,
                    void *owner, void (*ended)(void *owner, const struct yk_usbip_end *end),
                    struct yk_refusal *why)
{
    const struct yk_spawn_how how = {.keep = lock, .limit_ms = limit_ms};
    struct yk_usbip_tool *tool = calloc(1, sizeof *tool);

    if (tool == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "cannot start \"%.80s\": out of memory", argv[0]);
        return NULL;
    }
    tool->owner = owner;
    tool->ended = ended;
    tool->process = yk_process_start(loop, argv, &how, tool, on_output, why);
    if (tool->process == NULL) {
        free(tool);
        return NULL;
    }
    return tool;
}

void yk_usbip_tool_stop(struct yk_usbip_tool *tool)
{
    yk_process_stop(tool->process);
}
