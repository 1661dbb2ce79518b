#include "config/key.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/owner.h"
#include "config/guard.h"

#define UNSAFE_BITS 077          /* whoever may read a key can pair */
#define EDGE_BYTES "\r\n\t \v\f" /* rarely intended at the start or end of a key */
#define GET_KEY "copy the site key there; only for a new site, create one with \"yoke keygen FILE\""

/* The buffer into which keys are read: a single one, so that it can be locked in memory. It is
 * wiped after use. */
static struct {
    uint8_t key[YK_KEY_MAX], next[YK_KEY_MAX];
} buffers;

/* HMAC pads a short key with zeros, so a key of NUL bytes signs like an empty key. A power cut
 * can leave such a file after a key was copied. */
static bool is_empty(const uint8_t *key, size_t size)
{
    while (size > 0 && key[size - 1] == 0) {
        size--;
    }
    return size == 0;
}

static bool is_edge(uint8_t byte)
{
    return byte != 0 && strchr(EDGE_BYTES, byte) != NULL;
}

static void warn_about_edges(const char *path, const uint8_t *key, size_t size, char *warning)
{
    const char *end = is_edge(key[size - 1]) ? "ends" : is_edge(key[0]) ? "begins" : NULL;

    if (size >= 3 && (memcmp(key, "\xef\xbb\xbf", 3) == 0 || memcmp(key, "\xff\xfe", 2) == 0)) {
        snprintf(warning, YK_REFUSAL_MAX,
                 "key %s: begins with a byte order mark, which counts as part of the key; copy the "
                 "site key with scp instead of a text editor",
                 path);
    } else if (key[size - 1] == 0) {
        snprintf(warning, YK_REFUSAL_MAX,
                 "key %s: ends with NUL bytes, which are ignored; if the file is damaged, copy the "
                 "site key again",
                 path);
    } else if (end != NULL) {
        snprintf(warning, YK_REFUSAL_MAX,
                 "key %s: %s with a space, CR or extra LF, which counts as part of the key; remove "
                 "that character unless all nodes have the same file",
                 path, end);
    }
}

bool yk_key_read(const char *path, uint8_t key[YK_KEY_MAX], size_t *size, char *warning,
                 struct yk_refusal *why)
{
    struct stat facts;
    char cause[YK_CAUSE_MAX];

    warning[0] = 0;
    if (!yk_file_read(path, true, key, YK_KEY_MAX, size, &facts, cause)) {
        return yk_refuse(why, yk_file_exit(errno, YK_EXIT_CONFIG), "key %s: %s; %s", path, cause,
                         yk_file_remedy(errno, GET_KEY));
    }
    if (!yk_file_is_safe(path, &facts, UNSAFE_BITS, cause)) {
        explicit_bzero(key, *size);
        return yk_refuse(why, YK_EXIT_UNSAFE, "key %s: %s", path, cause);
    }
    if (*size > 0 && key[*size - 1] == '\n') {
        --*size;
    }
    if (is_empty(key, *size)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "key %s: %s; " GET_KEY, path,
                         *size == 0 ? "empty"
                                    : "contains only NUL bytes, so it is effectively empty");
    }
    warn_about_edges(path, key, *size, warning);
    return true;
}

/* A credential of the service manager is different: it was given to this process. */
bool yk_key_read_named(const char *path, uint8_t key[YK_KEY_MAX], size_t *size, char *warning,
                       struct yk_refusal *why)
{
    bool good;

    if (yk_file_is_credential(path)) {
        return yk_key_read(path, key, size, warning, why);
    }
    yk_owner_begin();
    good = yk_key_read(path, key, size, warning, why);
    yk_owner_end();
    return good;
}

/* Reads a key if the path is not empty; otherwise `size` is 0. */
static bool read_if_given(const char *path, uint8_t key[YK_KEY_MAX], size_t *size,
                          void (*warn)(const char *line), struct yk_refusal *why)
{
    char warning[YK_REFUSAL_MAX];

    *size = 0;
    if (path[0] == 0) {
        return true;
    }
    if (!yk_key_read_named(path, key, size, warning, why)) {
        *size = 0;
        return false;
    }
    if (warning[0] != 0) {
        warn(warning);
    }
    return true;
}

const char *yk_key_text(const struct yk_auth *auth)
{
    static char text[sizeof "key , second key " + 2 * YK_FINGERPRINT_SIZE];

    snprintf(text, sizeof text, "key %s, second key %s",
             auth->key.set ? auth->key.fingerprint : "OPEN",
             auth->next.set ? auth->next.fingerprint : "none");
    return text;
}

void yk_key_guard(const struct yk_auth *auth, void (*warn)(const char *line))
{
    static bool is_warned;
    char line[YK_REFUSAL_MAX];

    yk_guard_process();
    if ((!yk_guard_memory(auth, sizeof *auth) || !yk_guard_memory(&buffers, sizeof buffers)) &&
        !is_warned) {
        is_warned = true;
        snprintf(line, sizeof line,
                 "the key cannot be kept out of swap: %s; raise the locked memory limit (ulimit "
                 "-l, LimitMEMLOCK=)",
                 strerror(errno));
        warn(line);
    }
}

bool yk_key_load(struct yk_auth *auth, const char *psk_file, const char *psk_file_next,
                 void (*warn)(const char *line), struct yk_refusal *why)
{
    size_t key_size, next_size = 0;
    bool ok;

    if (psk_file[0] != 0) {
        yk_key_guard(auth, warn);
    }
    ok = read_if_given(psk_file, buffers.key, &key_size, warn, why) &&
         read_if_given(psk_file_next, buffers.next, &next_size, warn, why);
    if (ok) {
        yk_auth_init(auth, (struct yk_slice){buffers.key, key_size},
                     (struct yk_slice){buffers.next, next_size});
    }
    explicit_bzero(&buffers, sizeof buffers);
    return ok;
}

bool yk_key_draw(char key[YK_KEY_DRAWN], struct yk_refusal *why)
{
    uint8_t random[YK_KEY_DRAWN / 2];

    if (!yk_random(random, sizeof random, why)) {
        return false;
    }
    yk_hex_digits(key, random, sizeof random);
    explicit_bzero(random, sizeof random);
    return true;
}

bool yk_key_generate(const char *path, char fingerprint[YK_FINGERPRINT_SIZE],
                     struct yk_refusal *why)
{
    char text[YK_KEY_DRAWN + 1];
    const char *step;
    struct yk_auth auth;
    int error;

    yk_guard_process();
    if (!yk_key_draw(text, why)) {
        return false;
    }
    text[YK_KEY_DRAWN] = '\n';
    error = yk_atomic_write(path, text, sizeof text, YK_ATOMIC_CREATE, &step);
    if (error == 0) {
        yk_auth_init(&auth, (struct yk_slice){(const uint8_t *)text, YK_KEY_DRAWN},
                     (struct yk_slice){NULL, 0});
        memcpy(fingerprint, auth.key.fingerprint, YK_FINGERPRINT_SIZE);
        yk_auth_fini(&auth);
    }
    explicit_bzero(text, sizeof text);
    if (error == EEXIST) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "key %s: already exists; choose another file, or move it away if no host uses this key",
            path);
    }
    return error == 0 || yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                                   "key %s: cannot be created: %s: %s; its directory must exist, "
                                   "be writable and have free space",
                                   path, step, strerror(error));
}
