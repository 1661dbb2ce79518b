#include "drivers/usbip/outcome.h"

#include <stdio.h>

#include "base/escape.h"
#include "drivers/link/endpoint.h"

#define LAST_LINE_MAX 120
#define NOT_CONNECTED "tcp connect"

/* What the tool prints, and what it means for an operator. "%s" stands for the producer,
 * "host:port". */
static const struct hint {
    const char *words;
    bool transient;
    const char *meaning;
} hints[] = {
    {"Device busy", true,
     YK_USBIP_BUSY
     " at %s: imported by another host, or by this one before a crash; unpair that USB "
     "port, or run usbip unbind and bind on the source"},
    {"Device not found", false,
     "is not exported at %s; plug it in there, or bind it to usbip-host"},
    {"error state", false, "is in an error state at %s; run usbip unbind and bind on the source"},
    {"version mismatch", false, "is unavailable: the service at %s is not usbipd; check the port"},
    {NOT_CONNECTED, false,
     "is unavailable: no connection to %s; check usbipd and the firewall on that host"},
    {"not found for kernel", false,
     "from %s cannot be imported: this host has no usbip for its kernel; run apt install "
     "linux-tools-$(uname -r)"},
    {"no free port", false, "from %s: " YK_USBIP_NO_FREE_PORT},
    {"record connection", false,
     "from %s was imported but not recorded: cannot write to /var/run/vhci_hcd; free some space "
     "there"},
    {"import device", false,
     "from %s was rejected by the kernel; run as root, and check the device's speed"},
    {"udev_device_new_from_subsystem_sysname", false,
     "from %s cannot be imported: vhci-hcd is not loaded; run modprobe vhci-hcd"},
    {"open vhci_driver", true,
     "from %s cannot be imported now: usbip cannot read the ports; one is initializing or has lost "
     "its device (if \"usbip port\" also fails, write its number to .../vhci_hcd.0/detach)"},
};

static bool contains(struct yk_slice text, const char *words)
{
    return text.size > 0 && memmem(text.data, text.size, words, strlen(words)) != NULL;
}

static void read_refusal(struct yk_usbip_outcome *outcome, struct yk_slice output,
                         const char *busid, const char *peer)
{
    char line[LAST_LINE_MAX];
    size_t from;

    for (size_t i = 0; i < sizeof hints / sizeof hints[0]; i++) {
        if (contains(output, hints[i].words)) {
            size_t used = (size_t)snprintf(outcome->text, sizeof outcome->text, "%s ", busid);
            const char *meaning = hints[i].meaning, *gap = strstr(meaning, "%s");

            snprintf(outcome->text + used, sizeof outcome->text - used, "%.*s%s%s",
                     (int)(gap - meaning), meaning, peer, gap + 2);
            outcome->transient = hints[i].transient;
            return;
        }
    }
    while (output.size > 0 && output.data[output.size - 1] == '\n') {
        output.size--;
    }
    for (from = output.size; from > 0 && output.data[from - 1] != '\n'; from--) {
    } /* go back to the start of the last line */
    yk_escape(line, sizeof line, (const char *)output.data + from, output.size - from);
    snprintf(outcome->text, sizeof outcome->text,
             "%s from %.40s: usbip failed with \"%s\"; check the source's /etc/hosts.deny and log",
             busid, peer, line);
}

void yk_usbip_outcome_unanswered(struct yk_usbip_outcome *outcome,
                                 const struct yk_usbip_target *target)
{
    *outcome = (struct yk_usbip_outcome){.unanswered = true};
    yk_append(outcome->text, sizeof outcome->text, "", "no answer from %s:%u", target->host,
              target->port);
    if (!yk_link_add_subnet_advice(outcome->text, sizeof outcome->text, target->host)) {
        yk_append(outcome->text, sizeof outcome->text, "; ",
                  "if the source is online, a firewall blocks it: allow TCP port %u from this host",
                  target->port);
    }
}

void yk_usbip_outcome_read(struct yk_usbip_outcome *outcome, const struct yk_usbip_end *end,
                           const struct yk_usbip_target *target)
{
    const char *busid = target->busid;
    char peer[YK_USBIP_HOST_MAX + 8];

    memset(outcome, 0, sizeof *outcome);
    snprintf(peer, sizeof peer, "%s:%u", target->host, target->port);
    switch (end->way) {
    case YK_PROCESS_EXITED:
        if (end->number != 0) {
            read_refusal(outcome, end->output, busid, peer);
            if (contains(end->output, NOT_CONNECTED)) {
                yk_link_add_subnet_advice(outcome->text, sizeof outcome->text, target->host);
            }
        } else {
            snprintf(outcome->text, sizeof outcome->text,
                     "%s from %s was imported but disconnected immediately; check the kernel log",
                     busid, peer);
        }
        break;
    case YK_PROCESS_SIGNALLED:
        snprintf(outcome->text, sizeof outcome->text,
                 end->late ? "%s from %s: timed out; check the source's log, and that no "
                             "other attach is running here"
                           : "%s from %s: usbip was killed by a signal",
                 busid, peer);
        break;
    case YK_PROCESS_UNSTARTED:
        snprintf(outcome->text, sizeof outcome->text,
                 "cannot start usbip: %s; run apt install usbip", strerror(end->number));
        break;
    case YK_PROCESS_ABANDONED:
        outcome->stuck = true;
        snprintf(outcome->text, sizeof outcome->text,
                 "%s from %s: usbip does not exit even after SIGKILL; check the kernel log", busid,
                 peer);
        break;
    }
}

const char yk_usbip_link_busy[] = "another USB port has it; unpair that port";

void yk_usbip_outcome_link(struct yk_usbip_outcome *outcome, const struct yk_usbip_target *target,
                           const char *cause, bool is_transient)
{
    *outcome = (struct yk_usbip_outcome){.transient = is_transient};
    snprintf(outcome->text, sizeof outcome->text, "%s %s %.15s:%u: %.300s", target->busid,
             cause == yk_usbip_link_busy ? YK_USBIP_BUSY " at" : "from", target->host, target->port,
             cause);
}
