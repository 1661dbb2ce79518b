/* usbip - gives any bytes to every parser of the usbip driver (kernel, tool, disk and network).
 * The result is a value within its limits that is written as it was read, or a refusal that
 * names the place. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "drivers/link/endpoint.h"
#include "drivers/link/link_wire.h"
#include "drivers/usbip/list.h"
#include "drivers/usbip/outcome.h"
#include "drivers/usbip/port/journal.h"
#include "drivers/usbip/source/binder_journal.h"
#include "drivers/usbip/source/binder_sysfs.h"
#include "fuzz/promises.h"

#define BOOT_ID "01234567-89ab-cdef-0123-456789abcdef"

static bool ends(const char *text, size_t capacity)
{
    return memchr(text, 0, capacity) != NULL;
}

/* Checks values that are put into a command line. */
static void check_target(const struct yk_usbip_target *target)
{
    FUZZ_CHECK(ends(target->host, sizeof target->host) && target->host[0] > ' ', "there is a host");
    FUZZ_CHECK(target->port > 0 && target->mark <= YK_USBIP_MARK_MAX, "a port, a mark");
    FUZZ_CHECK(ends(target->busid, sizeof target->busid) && target->busid[0] >= '1' &&
                   target->busid[0] <= '9' &&
                   strspn(target->busid, "0123456789-.") == strlen(target->busid) &&
                   strstr(target->busid, "..") == NULL,
               "a busid is numbers");
}

static void try_record(struct yk_slice text)
{
    char again[2 * YK_USBIP_RECORD_MAX], port[YK_USBIP_PORT_TEXT_MAX];
    struct yk_usbip_target target;

    if (!yk_usbip_record_parse(&target, text)) {
        return;
    }
    check_target(&target);
    yk_usbip_port_text(port, &target);
    snprintf(again, sizeof again, "%s %s %s\n", target.host, port, target.busid);
    FUZZ_CHECK(strlen(again) == text.size && memcmp(again, text.data, text.size) == 0,
               "a record is spelled in one way");
}

static bool handle_status(void *owner, const struct yk_usbip_status *status)
{
    unsigned *next = owner;

    FUZZ_CHECK(status->number >= *next, "ports come in order");
    FUZZ_CHECK(status->state >= YK_USBIP_FREE && status->state <= YK_USBIP_BROKEN, "a state");
    FUZZ_CHECK(strspn(status->local, "0123456789-.") == strlen(status->local), "a local busid");
    *next = status->number + 1;
    return true;
}

static void try_media(struct yk_slice text)
{
    struct yk_usbip_media media;
    struct yk_refusal why = {.text = ""};

    if (yk_usbip_media_read(&media, text, &why)) {
        FUZZ_CHECK(media.count > 0 && media.count <= YK_USBIP_BUSIDS_MAX, "a few devices");
        for (size_t i = 0; i < media.count; i++) {
            check_target(&media.targets[i]);
            FUZZ_CHECK(yk_usbip_host_is_valid(media.targets[i].host), "an address");
            FUZZ_CHECK(yk_usbip_record_fits(&media.targets[i]), "its record is not cut");
        }
    } else {
        FUZZ_CHECK(media.count == 0 && strncmp(why.text, "media", 5) == 0,
                   "refused media are none, and the place is named");
    }
}

static void try_journal(struct yk_slice text)
{
    static struct yk_usbip_journal journal, again;
    struct yk_refusal why = {.text = ""};
    char *encoded, *spelled_again;

    if (!yk_usbip_journal_decode(&journal, text, "journal", "usb-1", BOOT_ID, &why)) {
        FUZZ_CHECK(journal.count == 0 && why.text[0] != 0, "a refused journal proves nothing");
        return;
    }
    for (size_t i = 0; i < journal.count; i++) {
        check_target(&journal.entries[i].target);
    }
    encoded = yk_usbip_journal_encode(&journal, "usb-1", BOOT_ID);
    FUZZ_CHECK(encoded != NULL && strlen(encoded) < YK_USBIP_JOURNAL_MAX, "it can be saved");
    FUZZ_CHECK(
        yk_usbip_journal_decode(&again, yk_slice_of(encoded), "journal", "usb-1", BOOT_ID, &why),
        "what is saved can be read");
    spelled_again = yk_usbip_journal_encode(&again, "usb-1", BOOT_ID);
    FUZZ_CHECK(spelled_again != NULL && strcmp(encoded, spelled_again) == 0, "as the same");
    free(spelled_again);
    free(encoded);
}

/* Reads the bytes as the journal of a producer. */
static void try_bindings(struct yk_slice text)
{
    static struct yk_usbip_binder binder, again;
    struct yk_refusal why = {.text = ""};
    char *encoded, *spelled_again;

    if (!yk_usbip_binder_decode(&binder, text, "journal", "usb-1", BOOT_ID, &why)) {
        FUZZ_CHECK(binder.count == 0 && why.text[0] != 0, "a refused journal holds nothing");
        return;
    }
    FUZZ_CHECK(binder.count <= YK_USBIP_HELD_MAX, "no more than can be held");
    encoded = yk_usbip_binder_encode(&binder, "usb-1", BOOT_ID);
    FUZZ_CHECK(encoded != NULL && strlen(encoded) < YK_USBIP_BINDER_JOURNAL_MAX, "it can be saved");
    FUZZ_CHECK(
        yk_usbip_binder_decode(&again, yk_slice_of(encoded), "journal", "usb-1", BOOT_ID, &why),
        "what is saved can be read");
    spelled_again = yk_usbip_binder_encode(&again, "usb-1", BOOT_ID);
    FUZZ_CHECK(spelled_again != NULL && strcmp(encoded, spelled_again) == 0, "as the same");
    free(spelled_again);
    free(encoded);
}

/* Reads the bytes as the messages of an encrypted link. Their texts go into paths and the log. */
static void try_link(struct yk_slice bytes)
{
    uint8_t again[YK_LINK_REQUEST_SIZE];
    struct yk_link_request request;
    struct yk_link_reply reply;

    if (yk_link_request_parse(&request, bytes)) {
        struct yk_usbip_target target = {.host = "10.77.0.1", .port = 3240};

        memcpy(target.busid, request.busid, sizeof target.busid);
        if (strcmp(request.busid, YK_LINK_INPUT) != 0) {
            check_target(&target);
        }
        FUZZ_CHECK(ends(request.port, sizeof request.port) &&
                       ends(request.source, sizeof request.source),
                   "the IDs are terminated");
        FUZZ_CHECK(strpbrk(request.port, "\n\033/") == NULL &&
                       strpbrk(request.source, "\n\033/") == NULL,
                   "the IDs are safe to log");
    }
    if (yk_link_reply_parse(&reply, bytes)) {
        yk_link_reply_write(again, &reply);
        FUZZ_CHECK(reply.answer < YK_LINK_ANSWERS && memcmp(again, bytes.data, bytes.size) == 0,
                   "a reply is written as it was read");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct yk_usbip_target target = {
        .host = "10.77.0.1", .port = 3240, .busid = "1-1"};
    struct yk_slice text = {data, size};
    struct yk_usbip_end end = {.way = YK_PROCESS_EXITED, .number = 1, .output = text};
    struct yk_usbip_outcome outcome;
    unsigned next = 0;
    size_t words;

    try_record(text);
    (void)yk_usbip_status_parse(text, &next, handle_status);
    (void)yk_usbip_list_has(text, "1-1");
    try_media(text);
    try_journal(text);
    try_bindings(text);
    try_link(text);
    (void)yk_usbip_table_has(text, "1-1", &words);
    FUZZ_CHECK(words <= size, "words of the table");
    yk_usbip_outcome_read(&outcome, &end, &target);
    FUZZ_CHECK(outcome.text[0] != 0 && ends(outcome.text, sizeof outcome.text), "words that end");
    return 0;
}
