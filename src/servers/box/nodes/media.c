#include "box/nodes/media.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "box/content/store.h"
#include "box/host.h"
#include "core/wire/fault.h"
#include "service/log.h"

#define LABEL_PATH(id) yk_box_media_path((char[YK_BOX_MEDIA_PATH_MAX]){0}, id, YK_SOURCE_LABEL)

const char *yk_box_media_path(char out[YK_BOX_MEDIA_PATH_MAX], const char *id, const char *rest)
{
    snprintf(out, YK_BOX_MEDIA_PATH_MAX, YK_CONTENT_FOLDER "/%s%s", id, rest);
    return out;
}

/* The network service writes in it, and new files get the encoder's group. */
static bool create(const char *path)
{
    const struct passwd *writer = getpwnam("yoke-box");
    const struct group *readers = getgrnam("yoke");

    (void)mkdir(YK_BOX_MEDIA_PATH(""), 0755);
    return mkdir(path, 0700) == 0 &&
           (writer == NULL || readers == NULL ||
            chown(path, writer->pw_uid, readers->gr_gid) == 0) &&
           chmod(path, S_ISGID | 0750) == 0;
}

bool yk_box_media_provide(const char *id, const char *old_id, struct yk_box_reply *reply)
{
    const char *path = YK_BOX_MEDIA_PATH(id);

    return (old_id != NULL ? rename(YK_BOX_MEDIA_PATH(old_id), path) == 0 : create(path)) ||
           yk_box_fail(reply, errno == ENOSPC ? YK_BOX_FULL : YK_BOX_FAILED, NULL,
                       "the box cannot create the source's folder: %s; " YK_BOX_DISK_REMEDY,
                       strerror(errno));
}

/* The network service holds the lock while it writes. */
bool yk_box_media_delete(const char *id, struct yk_refusal *why)
{
    const char *path = YK_BOX_MEDIA_PATH(id);

    return !yk_file_is_there(path) ||
           YK_BOX_RUN(why, "flock", "--wait=60", path, "rm", "-rf", "--one-file-system", path);
}

void yk_box_media_write_label(const char *id, const json_t *view)
{
    char text[YK_SOURCE_LABEL_MAX] = "";
    struct yk_refusal why;

    json_dumpb(view, text, sizeof text - 1, JSON_COMPACT);
    if (!yk_box_write_file(LABEL_PATH(id), text, &why)) {
        yk_log(YK_LOG_WARNING, "%s", why.text);
    }
}

json_t *yk_box_media_read_label(const char *id)
{
    char text[YK_SOURCE_LABEL_MAX] = "";

    if (!yk_file_is_there(YK_BOX_MEDIA_PATH(id))) {
        return NULL;
    }
    yk_file_read(LABEL_PATH(id), false, (uint8_t *)text, sizeof text - 1, &(size_t){0},
                 &(struct stat){0}, (char[YK_CAUSE_MAX]){0});

    json_t *label = json_loads(text, 0, NULL);
    json_t *view = json_pack("{s:O?}", "name", json_object_get(label, "name"));

    json_decref(label);
    return view;
}
