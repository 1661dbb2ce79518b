#include "box/nodes/site_key.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "box/link/arguments.h"
#include "box/link/key_round.h"
#include "box/nodes/command.h"
#include "box/nodes/node.h"
#include "box/site.h"
#include "box/state.h"
#include "config/folder.h"
#include "config/key.h"

#define DROP_IN_FOLDER "/etc/systemd/system/" YK_BOX_CONTROL_UNIT ".d"
#define DROP_IN DROP_IN_FOLDER "/next-key.conf"
#define CREDENTIAL \
    "[Service]\nLoadCredential=next.psk:" YK_BOX_NEXT_KEY "\nSetCredential=next.psk:\\n\n"

struct arguments {
    struct yk_box_value round, fingerprint, key;
};

static bool has_key(const char *path, const char *fingerprint)
{
    uint8_t key[YK_KEY_MAX];
    size_t size = 0;
    struct yk_auth auth = {0};
    struct stat facts;
    char cause[YK_CAUSE_MAX];

    if (yk_file_read_guarded(path, key, sizeof key, &size, &facts, cause) &&
        yk_file_is_safe(path, &facts, S_IRWXG | S_IRWXO, cause) && size > 0) {
        size -= key[size - 1] == '\n';
        yk_auth_init(&auth, (struct yk_slice){key, size}, (struct yk_slice){NULL, 0});
    }

    bool matches = strcmp(auth.key.fingerprint, fingerprint) == 0;

    yk_auth_fini(&auth);
    explicit_bzero(key, sizeof key);
    return matches;
}

/* A service keeps its old key if its file names one, or cannot be reloaded. */
static bool check_file(const char *path, struct yk_refusal *why)
{
    json_t *file = NULL;

    if (!yk_box_site_read(path, &file, &(struct stat){0}, why)) {
        return false;
    }

    const char *next = yk_box_text_of(file, "psk_file_next");
    bool needs_check = file == NULL || (json_object_get(file, "node") != NULL &&
                                        strstr(path, YK_APPLIANCE_FOLDER "/") == NULL);
    bool is_standard = strcmp(path, YK_SITE_FILE) == 0
                           ? strcmp(yk_box_text_of(file, "psk_file"), YK_SITE_KEY) == 0 &&
                                 (next[0] == '\0' || strcmp(next, YK_BOX_NEXT_KEY) == 0)
                           : json_object_get(file, "psk_file") == NULL && next[0] == '\0';

    json_decref(file);
    if (!is_standard) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s names a key file of its own; have that edit undone", path);
    }
    return !needs_check || YK_BOX_RUN(why, "yoke", "agent", "--check", "--config", path);
}

static bool check_files(struct yk_refusal *why)
{
    glob_t found = {0};
    bool good = true;

    yk_file_glob_guarded("{" YK_SITE_FOLDER "," YK_APPLIANCE_FOLDER "}/*.json", &found);
    for (size_t i = 0; i < found.gl_pathc && good; i++) {
        good = check_file(found.gl_pathv[i], why);
    }
    globfree(&found);
    return good;
}

static bool check_write(int error, struct yk_refusal *why)
{
    return error == 0 || yk_refuse(why, YK_EXIT_CANNOT_MAKE, "cannot write %s: %s", YK_BOX_NEXT_KEY,
                                   strerror(error));
}

/* For the control server's next start. While it runs, it follows the rounds by itself. */
static bool set_credential(bool is_used, struct yk_refusal *why)
{
    if (is_used) {
        mkdir(DROP_IN_FOLDER, 0755);
    } else {
        unlink(DROP_IN);
        rmdir(DROP_IN_FOLDER);
    }
    return (!is_used || yk_box_write_file(DROP_IN, CREDENTIAL, why)) &&
           YK_BOX_RUN(why, "systemctl", "daemon-reload");
}

static bool use_second_key(bool is_used, struct yk_refusal *why)
{
    json_t *site = NULL;

    if (!yk_box_site_read(YK_SITE_FILE, &site, &(struct stat){0}, why)) {
        return false;
    }
    json_object_del(site, "psk_file_next");
    if (is_used) {
        json_object_set_new(site, "psk_file_next", json_string(YK_BOX_NEXT_KEY));
    }

    char *text = json_dumps(site, JSON_INDENT(2));
    bool good = text != NULL ? yk_box_write_file(YK_SITE_FILE, text, why)
                             : yk_refuse(why, YK_EXIT_CONFIG, "cannot read " YK_SITE_FILE);

    free(text);
    json_decref(site);
    return good && (!yk_box_site_has_control() || set_credential(is_used, why));
}

#define RELOAD_ALL                                                                           \
    "systemctl", "try-reload-or-restart", "yoke-agent@*", "yoke-appliances*", "yoke-snoop*", \
        "yoke-relay*"

static bool change_keys(enum yk_key_round round, const char *key, bool is_signing,
                        struct yk_refusal *why)
{
    bool good = true;

    if (round == YK_ROUND_ACCEPT) {
        int error = yk_atomic_write(YK_BOX_NEXT_KEY, key, strlen(key), YK_ATOMIC_REPLACE,
                                    &(const char *){0});

        good = check_write(error, why) && use_second_key(true, why);
    } else if (round == YK_ROUND_DROP) {
        good = use_second_key(false, why) &&
               (unlink(YK_BOX_NEXT_KEY) == 0 || errno == ENOENT || check_write(errno, why));
    } else if (!is_signing) {
        good = renameat2(AT_FDCWD, YK_SITE_KEY, AT_FDCWD, YK_BOX_NEXT_KEY, RENAME_EXCHANGE) == 0 ||
               check_write(errno, why);
    }
    yk_box_sync();
    /* A reload fails if a node's check does, as for a lost state file, although it was applied.
     * That must not hold back the new key. Without waiting, only systemd itself can fail. */
    return good && (YK_BOX_RUN(why, RELOAD_ALL) || YK_BOX_RUN(why, RELOAD_ALL, "--no-block"));
}

bool yk_box_key_round(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        YK_BOX_ARGUMENT(struct arguments, round, TEXT, REQUIRED, 1, 16),
        YK_BOX_ARGUMENT(struct arguments, fingerprint, TEXT, REQUIRED, 1, YK_FINGERPRINT_SIZE - 1),
        YK_BOX_ARGUMENT(struct arguments, key, TEXT, OPTIONAL, YK_KEY_DRAWN, YK_KEY_DRAWN),
        {0}};
    struct arguments given = {0};
    struct yk_refusal why;

    if (!yk_box_arguments_read(&given, table, request->arguments, reply)) {
        return false;
    }

    enum yk_key_round round = yk_key_round_parse(given.round.text);
    bool is_signing = has_key(YK_SITE_KEY, given.fingerprint.text);

    if (round == YK_ROUND_END || (round == YK_ROUND_ACCEPT) != (given.key.text != NULL)) {
        return yk_box_fail(reply, YK_BOX_INVALID, "round",
                           "round: expected check, sign, drop, or accept with a key");
    }
    if (!is_signing && (round == YK_ROUND_ACCEPT || round == YK_ROUND_DROP ||
                        !has_key(YK_BOX_NEXT_KEY, given.fingerprint.text))) {
        return yk_box_fail(
            reply, YK_BOX_CONFLICT, "fingerprint",
            "its site key is different or unreadable; restart the box, and try again. If this "
            "persists, download its uploads and a backup, then reset it and adopt it again");
    }
    if (round == YK_ROUND_CHECK ? !check_files(&why)
                                : !change_keys(round, given.key.text, is_signing, &why)) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL, "%s", why.text);
    }
    reply->result =
        json_pack("{s:o, s:b}", "nodes", yk_box_node_list(), "runs_control",
                  yk_box_site_has_control() && yk_wired_is_local(request->origin.address));
    return true;
}
