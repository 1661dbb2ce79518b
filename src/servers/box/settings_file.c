#include "box/settings_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "box/host.h"

struct file {
    const char *path; /* NULL: there is none */
    uint8_t bytes[YK_BOX_SETTINGS_MAX];
    size_t size;
};

static bool read_file(struct file *file, struct yk_refusal *why)
{
    /* Windows hides the ending, so people type it again. That file is newer than the sample. */
    static const char *const paths[] = {"/boot/efi/yoke.txt.txt", "/boot/efi/yoke.txt",
                                        "/boot/firmware/yoke.txt", "/boot/yoke.txt"};
    char cause[YK_CAUSE_MAX];

    file->path = NULL;
    file->size = 0;
    for (size_t i = 0; i < sizeof paths / sizeof *paths && file->path == NULL; i++) {
        file->path = yk_file_is_there(paths[i]) ? paths[i] : NULL;
    }
    return file->path == NULL ||
           yk_file_read(file->path, false, file->bytes, sizeof file->bytes, &file->size,
                        &(struct stat){0}, cause) ||
           yk_refuse(why, YK_EXIT_CONFIG, "yoke.txt: %s; %s", cause,
                     yk_file_remedy(errno, "replace it with a plain text file"));
}

bool yk_box_settings_load(struct yk_box_settings *settings, struct yk_refusal *why)
{
    struct file file;

    *settings = (struct yk_box_settings){0};
    return read_file(&file, why) && yk_box_settings_parse(settings, file.bytes, file.size, why);
}

/* Overwrites the file in place. FAT has no journal, so a power cut during a rename could damage the
 * partition that the box boots from. */
bool yk_box_settings_drop_code(struct yk_refusal *why)
{
    struct yk_box_settings settings;
    struct yk_refusal ignored;
    struct file file;

    if (!read_file(&file, &ignored) || file.path == NULL) {
        return true;
    }
    yk_box_settings_parse(&settings, file.bytes, file.size, &ignored);
    if (settings.code.text[0] == '\0') {
        return true;
    }
    yk_box_settings_erase_code(&settings, file.bytes, file.size);

    int fd = open(file.path, O_WRONLY | O_DSYNC | O_NOFOLLOW | O_CLOEXEC);
    int error = fd < 0 ? errno : yk_file_write_all(fd, file.bytes, file.size);

    if (fd >= 0) {
        close(fd);
    }
    return error == 0 || yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                                   "%s: cannot remove the used code: %s; delete its line",
                                   file.path, strerror(error));
}

bool yk_box_settings_export(const struct yk_box_settings *settings, struct yk_refusal *why)
{
    char network[256 + sizeof settings->ntp] = "";
    char pem[64 + sizeof settings->update_key] = "";
    char keys[sizeof settings->ssh_key + 1] = "";

    if (settings->address[0] != '\0') {
        yk_append(network, sizeof network, "", "[Network]\nDHCP=no\nAddress=%s\n",
                  settings->address);
    }
    if (settings->address[0] != '\0' && settings->gateway[0] != '\0') {
        yk_append(network, sizeof network, "", "Gateway=%s\n", settings->gateway);
    }
    if (settings->dns[0] != '\0') {
        yk_append(network, sizeof network, "", "[Network]\nDNS=%s\n", settings->dns);
    }
    if (settings->ntp[0] != '\0') {
        yk_append(network, sizeof network, "", "[Network]\nNTP=%s\n", settings->ntp);
    }
    yk_append(pem, sizeof pem, "", "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n",
              settings->update_key);
    yk_append(keys, sizeof keys, "", "%s\n", settings->ssh_key);
    (void)mkdir(YK_BOX_RUN_FOLDER, 0755); /* a failure shows below */
    return yk_box_write_file(YK_BOX_RUN_FOLDER "/network.conf", network, why) &&
           (settings->update_key[0] == '\0' ||
            yk_box_write_file(YK_BOX_RUN_FOLDER "/update-key.pem", pem, why)) &&
           (settings->ssh_key[0] == '\0' ||
            yk_box_write_file(YK_BOX_RUN_FOLDER "/authorized_keys", keys, why));
}
