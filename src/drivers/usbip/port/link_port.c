#include "drivers/usbip/port/link_port.h"

#include <assert.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/sysfs.h"
#include "drivers/link/endpoint.h"
#include "drivers/usbip/status.h"

static void finish(struct yk_link_port *port, const char *cause, bool is_transient)
{
    struct yk_usbip_outcome outcome;

    port->attaching = NULL;
    uv_timer_stop(&port->cancel);
    yk_usbip_outcome_link(&outcome, &port->target, cause, is_transient);
    port->attached(port->owner, &outcome);
}

/* Returns the lowest free port of a hub for that speed, or -1. */
static long find_free_port(const char *vhci, enum yk_link_speed speed)
{
    const char *hub = speed == YK_LINK_SUPER ? "ss " : "hs ";
    char path[PATH_MAX], line[128];
    long found = -1;

    for (unsigned controller = 0; found < 0; controller++) {
        FILE *status;

        snprintf(path, sizeof path, "%s/status%s%.0u", vhci, controller > 0 ? "." : "", controller);
        status = fopen(path, "re");
        if (status == NULL) {
            break;
        }
        while (found < 0 && fgets(line, sizeof line, status) != NULL) {
            if (strncmp(line, hub, strlen(hub)) == 0) {
                char *rest;
                long number = strtol(line + strlen(hub), &rest, 10);

                found = strtol(rest, NULL, 10) == YK_USBIP_FREE ? number : -1;
            }
        }
        (void)fclose(status);
    }
    return found;
}

static bool write_record(const struct yk_link_port *port, long number)
{
    char path[PATH_MAX], marked[YK_USBIP_PORT_TEXT_MAX];
    bool is_written;
    int fd;

    (void)mkdir(port->paths->records, 0700);
    snprintf(path, sizeof path, "%s/port%ld", port->paths->records, number);
    yk_usbip_port_text(marked, &port->target);
    fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0) {
        return false;
    }
    is_written = dprintf(fd, "%s %s %s\n", port->target.host, marked, port->target.busid) > 0;
    close(fd);
    return is_written;
}

/* Returns NULL, or why the device could not be imported. */
static const char *import(const struct yk_link_port *port, const struct yk_link *link)
{
    long number = find_free_port(port->paths->vhci, link->reply.speed);
    char text[64];

    if (number < 0) {
        return YK_USBIP_NO_FREE_PORT;
    }
    snprintf(text, sizeof text, "%ld %d %u %u", number, link->kernel, link->reply.devid,
             (unsigned)link->reply.speed);
    if (yk_sysfs_write(text, "%s/attach", port->paths->vhci) != 0) {
        return "rejected by the kernel; check the kernel log";
    }
    if (!write_record(port, number)) {
        (void)shutdown(link->kernel, SHUT_RDWR); /* an import without a record would be nobody's */
        return "cannot write to /var/run/vhci_hcd; free some space there";
    }
    return NULL;
}

static void on_established(void *owner, struct yk_link *link)
{
    static const char *const refusals[YK_LINK_ANSWERS] = {
        [YK_LINK_OTHER_SOURCE] = "another source answers there; give each source its own port",
        [YK_LINK_NOT_EXPORTED] = "the source does not export it; plug it in there",
        [YK_LINK_BUSY] = yk_usbip_link_busy,
        [YK_LINK_KERNEL_REFUSED] = "the source's kernel refused it; check the log there",
    };
    struct yk_link_port *port = owner;
    const char *cause =
        link->reply.answer == YK_LINK_GRANTED ? import(port, link) : refusals[link->reply.answer];

    if (cause != NULL) {
        yk_link_stop(link);
        finish(port, cause, link->reply.answer != YK_LINK_OTHER_SOURCE);
    } else { /* the text is used only if the next scan finds no import */
        port->loss[0] = 0;
        finish(port, "disconnected immediately; check the kernel log", false);
    }
}

static void on_ended(void *owner, struct yk_link *link, enum yk_link_end end)
{
    struct yk_link_port *port = owner;

    if (link == port->attaching) {
        finish(port, YK_LINK_FAILURE(link, end),
               end == YK_LINK_NOT_LISTENING || end == YK_LINK_PEER_CLOSED);
    } else if (end != YK_LINK_RELEASED && end != YK_LINK_PEER_CLOSED) {
        snprintf(port->loss, sizeof port->loss, "%s from %s: %s", link->request.busid,
                 link->address, yk_link_end_text(end));
        port->env->log(port->env->host, YK_LOG_WARNING, "%s", port->loss);
    }
}

static void on_cancel(uv_timer_t *timer)
{
    struct yk_link_port *port = timer->data;

    yk_link_stop(port->attaching);
    finish(port, "the attach was cancelled", false);
}

void yk_link_port_cancel(struct yk_link_port *port)
{
    if (port->attaching != NULL) {
        uv_timer_start(&port->cancel, on_cancel, 0, 0);
    }
}

bool yk_link_port_attach(struct yk_link_port *port, const struct yk_usbip_target *target,
                         struct yk_usbip_outcome *outcome)
{
    struct yk_refusal why;

    assert(port->attaching == NULL);
    port->target = *target;
    port->attaching =
        yk_link_connect(&port->links, port->env, target->host, target->port, target->busid, &why);
    if (port->attaching == NULL) {
        yk_usbip_outcome_link(outcome, target, why.text, false);
    }
    return port->attaching != NULL;
}

void yk_link_port_open(struct yk_link_port *port, const struct yk_driver_env *env,
                       const struct yk_usbip_paths *paths, void *owner,
                       void (*attached)(void *owner, struct yk_usbip_outcome *outcome))
{
    *port = (struct yk_link_port){.env = env, .paths = paths, .owner = owner, .attached = attached};
    port->links = (struct yk_links){
        .loop = env->loop, .owner = port, .established = on_established, .ended = on_ended};
    uv_timer_init(env->loop, &port->cancel);
    port->cancel.data = port;
}

void yk_link_port_close(struct yk_link_port *port)
{
    yk_links_close(&port->links);
    yk_handle_close(&port->cancel);
}
