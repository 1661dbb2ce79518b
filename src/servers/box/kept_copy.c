#include "box/kept_copy.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/atomic.h"
#include "box/link/arguments.h"
#include "box/link/sealed.h"
#include "core/wire/fault.h"

#define FOLDER "/var/lib/yoke-sealed"
#define PATH FOLDER "/copy" /* the key's hex digits, then the copy; empty after an erasure */
#define PSK_BYTES (YK_BOX_KEY_SIZE - 1)

/* Returns at most `size` new bytes from `offset` on. */
static struct yk_box_payload read_part(long offset, size_t size)
{
    FILE *file = fopen(PATH, "rbe");
    struct yk_box_payload part = {malloc(size), 0};

    if (file != NULL) {
        if (part.bytes != NULL && fseek(file, offset, SEEK_SET) == 0) {
            part.size = fread(part.bytes, 1, size, file);
        }
        fclose(file);
    }
    return part;
}

struct yk_box_key yk_kept_copy_psk(void)
{
    struct yk_box_payload part = read_part(0, PSK_BYTES);
    struct yk_box_key psk = {""};

    if (part.size == PSK_BYTES) {
        memcpy(psk.hex, part.bytes, PSK_BYTES);
    }
    free(part.bytes);
    return yk_box_key_is_valid(psk.hex) ? psk : (struct yk_box_key){""};
}

json_int_t yk_kept_copy_counter(void)
{
    struct yk_box_payload start = read_part(PSK_BYTES, YK_SEALED_OVERHEAD + 1);
    json_int_t counter = yk_sealed_counter(start);

    free(start.bytes);
    return counter;
}

/* Returns 0 or an errno. */
static int store(const char *psk, struct yk_box_payload sealed)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    uint8_t *bytes = malloc(PSK_BYTES + sealed.size);
    size_t size = psk != NULL ? PSK_BYTES + sealed.size : 0;
    const char *step = NULL;

    if (bytes == NULL) {
        return ENOMEM;
    }
    if (size > 0) {
        memcpy(mempcpy(bytes, psk, PSK_BYTES), sealed.bytes, sealed.size);
    }
    pthread_mutex_lock(&mutex);
    (void)mkdir(FOLDER, 0700); /* systemd has made it for the service */
    yk_atomic_sweep(PATH);

    int error = yk_atomic_write(PATH, bytes, size, YK_ATOMIC_REPLACE, &step);

    pthread_mutex_unlock(&mutex);
    free(bytes);
    return error;
}

void yk_kept_copy_keep(const struct yk_box_request *request, bool runs_control,
                       struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        {"psk", 0, YK_BOX_TEXT, YK_BOX_OPTIONAL, PSK_BYTES, PSK_BYTES}, {0}};
    struct yk_box_value psk;

    if (!yk_box_arguments_read(&psk, table, request->arguments, reply)) {
        return;
    }
    if (psk.text != NULL
            ? !yk_box_key_is_valid(psk.text) || yk_sealed_counter(request->payload) == 0
            : request->payload.size > 0) {
        yk_box_fail(reply, YK_BOX_INVALID, "psk", "send a key and a sealed copy, or neither");
        return;
    }

    json_int_t previous = yk_kept_copy_counter();
    int error = store(psk.text, request->payload);

    if (error == 0) {
        reply->result = json_pack("{s:I, s:b}", "previous", previous, "runs_control", runs_control);
    } else {
        yk_box_fail(reply, YK_BOX_FAILED, NULL, "cannot store the copy: %s; " YK_BOX_DISK_REMEDY,
                    strerror(error));
    }
}

void yk_kept_copy_fetch(struct yk_box_reply *reply)
{
    reply->payload = read_part(PSK_BYTES, YK_SEALED_MAX);
}
