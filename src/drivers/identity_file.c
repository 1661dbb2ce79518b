#include "drivers/identity_file.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/document.h"
#include "drivers/remote_devices.h"

#define UNSAFE_BITS 022
#define FILE_MAX 1024 /* leaves room for the members of later releases */

const char *yk_identity_path(char out[PATH_MAX], const char *state_file)
{
    /* The configuration leaves room for a suffix, so nothing is cut. */
    snprintf(out, PATH_MAX, "%.*s" YK_IDENTITY_SUFFIX, (int)(PATH_MAX - sizeof YK_IDENTITY_SUFFIX),
             state_file);
    return out;
}

const char *yk_identity_encode(char out[YK_IDENTITY_TEXT_MAX], const char *node_id,
                               const struct yk_identity_record *record)
{
    snprintf(out, YK_IDENTITY_TEXT_MAX,
             "{\"mac\":\"%s\",%s\"node\":\"%.*s\",%s\"replaced\":\"%s\",\"role\":\"%s\",\"v\":1}\n",
             YK_MAC_TEXT(record->device.mac), record->has_moved ? "\"moved\":true," : "", YK_ID_MAX,
             node_id, record->refuses_audio ? "\"refuses_audio\":true," : "",
             YK_MAC_TEXT(record->replaced), yk_role_name(record->device.role));
    return out;
}

static struct yk_slice member_text(const json_t *object, const char *name)
{
    return yk_slice_of(json_string_value(json_object_get(object, name)));
}

static bool decode(const json_t *root, struct yk_identity_record *record, struct yk_id *node)
{
    struct yk_slice mac = member_text(root, "mac");

    record->device.role = (enum yk_role)yk_role_from_string(member_text(root, "role"));
    record->device.mac = yk_mac_parse(mac);
    record->replaced = yk_mac_parse(member_text(root, "replaced"));
    record->has_moved = json_is_true(json_object_get(root, "moved"));
    record->refuses_audio = json_is_true(json_object_get(root, "refuses_audio"));
    return json_integer_value(json_object_get(root, "v")) == 1 &&
           record->device.role != YK_ROLE_NONE &&
           (mac.size == 0 || yk_mac_is_set(record->device.mac)) &&
           yk_id_parse(node, member_text(root, "node"));
}

static bool load(const char *state_file, struct yk_identity_record *record, struct yk_id *node,
                 char cause[YK_CAUSE_MAX])
{
    char path[PATH_MAX], text[FILE_MAX];
    json_error_t error;
    struct stat facts;
    json_t *root;
    size_t size;
    bool is_valid;

    *record = (struct yk_identity_record){0};
    yk_identity_path(path, state_file);
    if (!yk_file_read(path, false, (uint8_t *)text, sizeof text, &size, &facts, cause)) {
        return errno == ENOENT;
    }
    if (!yk_file_is_safe(path, &facts, UNSAFE_BITS, cause)) {
        return false;
    }
    root = yk_document_parse(text, size, &error);
    is_valid = decode(root, record, node);
    json_decref(root);
    if (!is_valid) {
        *record = (struct yk_identity_record){0};
        snprintf(cause, YK_CAUSE_MAX, "the file is damaged");
    }
    return is_valid;
}

bool yk_identity_load(const char *state_file, struct yk_identity_record *record,
                      char cause[YK_CAUSE_MAX])
{
    struct yk_id node;

    return load(state_file, record, &node, cause);
}

/* Writes the path of the state file to which a directory entry belongs. False unless the entry is
 * the record of another node. */
static bool other_state_file(char out[PATH_MAX], const char *own, const char *entry)
{
    const char *suffix = strrchr(entry, '.');

    return suffix != NULL && strcmp(suffix, YK_IDENTITY_SUFFIX) == 0 &&
           snprintf(out, PATH_MAX, "%.*s%.*s", (int)(yk_file_base(own) - own), own,
                    (int)(suffix - entry), entry) < PATH_MAX &&
           strcmp(out, own) != 0;
}

static bool find_local_owner(const char *state_file, struct yk_mac mac, struct yk_id *owner)
{
    char path[PATH_MAX], ignored[YK_CAUSE_MAX]; /* each node reports its own damaged record */
    DIR *directory = yk_file_directory(state_file, path, sizeof path) ? opendir(path) : NULL;
    struct yk_identity_record record;
    const struct dirent *entry;
    bool is_found = false;

    if (directory == NULL) {
        return false;
    }
    while (!is_found && (entry = readdir(directory)) != NULL) {
        /* Older releases leave the record when they remove a node. */
        is_found = other_state_file(path, state_file, entry->d_name) &&
                   load(path, &record, owner, ignored) && yk_mac_matches(record.device.mac, mac) &&
                   yk_file_is_there(path);
    }
    closedir(directory);
    return is_found;
}

bool yk_identity_find_owner(const char *state_file, struct yk_mac mac, struct yk_id *owner)
{
    return find_local_owner(state_file, mac, owner) ||
           yk_remote_devices_find_saved(state_file, mac, owner);
}
