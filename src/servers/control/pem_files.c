#include "control/pem_files.h"

#include <fcntl.h>
#include <grp.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "command/place.h"
#include "command/print.h"

static bool refuse_writing(const char *path, const char *suffix, struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CANNOT_MAKE, "%s%s: cannot write certificate file: %s; %s", path,
                     suffix, strerror(errno),
                     yk_file_remedy(errno, "check the path, and that its directory exists"));
}

static bool read_file(struct yk_pem_file *file, bool links)
{
    return yk_file_read(file->pinned, links, (uint8_t *)file->text, sizeof file->text - 1,
                        &file->size, &file->facts, (char[YK_CAUSE_MAX]){0});
}

static bool open_file(struct yk_pem_file *file, const char *path, struct yk_refusal *why)
{
    char folder[YK_PATH_MAX];
    struct stat facts;

    yk_file_directory(path, folder, sizeof folder);
    file->path = path;
    file->directory = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (file->directory < 0) {
        return refuse_writing(path, "", why);
    }
    snprintf(file->pinned, sizeof file->pinned, "/proc/self/fd/%d/%s", file->directory,
             yk_file_base(path));
    if (lstat(file->pinned, &facts) != 0) {
        return errno == ENOENT || refuse_writing(path, "", why);
    }
    file->exists = !S_ISDIR(facts.st_mode); /* no file can replace a directory */
    file->is_link = S_ISLNK(facts.st_mode);
    file->is_read = read_file(file, yk_file_nofollow(file->directory) == 0);
    file->text[file->size] = 0;
    return true;
}

bool yk_pem_files_open(struct yk_pem_files *files, const char *path, const char *key_path,
                       struct yk_refusal *why)
{
    memset(files, 0, sizeof *files);
    files->key.directory = -1;
    if (!open_file(&files->certificate, path, why) || !open_file(&files->key, key_path, why)) {
        return false;
    }
    files->found.certificate = yk_certificate_parse(files->certificate.text);
    files->found.key = yk_key_parse(files->key.text);
    return true;
}

void yk_pem_files_close(struct yk_pem_files *files)
{
    close(files->certificate.directory);
    close(files->key.directory);
    yk_key_pair_free(&files->found);
}

/* ---- keeping */

/* True when the name with this suffix belongs to anything but our copy of the file. */
static bool is_taken(const struct yk_pem_file *file, const char *suffix)
{
    static struct yk_pem_file copy; /* too large for the stack */

    strcpy(copy.pinned, file->pinned);
    yk_append(copy.pinned, sizeof copy.pinned, "", "%s", suffix);
    return yk_file_is_there(copy.pinned) &&
           !(file->is_read && read_file(&copy, false) && copy.facts.st_uid == geteuid() &&
             copy.size == file->size && memcmp(copy.text, file->text, file->size) == 0);
}

static bool write_copy(const struct yk_pem_file *file, const char *path)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    if (fd < 0) {
        return false;
    }

    bool good = yk_file_write_all(fd, file->text, file->size) == 0 && fsync(fd) == 0;

    if (!good) {
        unlink(path);
    }
    close(fd);
    return good;
}

/* What cannot be read, such as another user's symbolic link, is kept as it is by a hard link. */
static bool keep_file(const struct yk_pem_file *file, const char *suffix, struct yk_refusal *why)
{
    char path[sizeof file->pinned + 32];

    if (!file->exists) {
        return true;
    }
    snprintf(path, sizeof path, "%s%s", file->pinned, suffix);

    bool is_kept = (file->is_read ? write_copy(file, path) : link(file->pinned, path) == 0) ||
                   (errno == EEXIST && !is_taken(file, suffix));

    if (!is_kept || fsync(file->directory) != 0) {
        return refuse_writing(file->path, suffix, why);
    }
    yk_print(stdout, "%s: the former file is kept as %s%s.", file->path, file->path, suffix);
    return true;
}

bool yk_pem_files_keep(const struct yk_pem_files *files, struct yk_refusal *why)
{
    bool is_damaged = files->certificate.exists && files->found.certificate == NULL;
    const char *word = is_damaged ? "damaged" : "former";
    char suffix[32];

    snprintf(suffix, sizeof suffix, ".%s", word);
    for (int i = 2; is_taken(&files->certificate, suffix) || is_taken(&files->key, suffix); i++) {
        snprintf(suffix, sizeof suffix, ".%s-%d", word, i);
    }
    return keep_file(&files->certificate, suffix, why) && keep_file(&files->key, suffix, why);
}

/* ---- writing */

static bool write_file(const struct yk_pem_file *file, enum yk_pem_kind kind,
                       const struct yk_key_pair *pair, struct yk_refusal *why)
{
    const bool is_public = kind == YK_PEM_CERTIFICATE, is_page_key = kind == YK_PEM_PAGE_KEY;
    const struct group *group = is_page_key && geteuid() == 0 ? getgrnam(YK_CONTROL_GROUP) : NULL;
    char temporary[2 * YK_PATH_MAX];
    FILE *out;
    bool good;
    int fd;

    snprintf(temporary, sizeof temporary, "%s.XXXXXX", file->pinned);
    fd = mkstemp(temporary);
    out = fd >= 0 ? fdopen(fd, "w") : NULL;
    const bool is_shared = out != NULL && group != NULL && fchown(fd, 0, group->gr_gid) == 0;

    /* EINVAL: the group has no mapping in this user namespace. */
    good = out != NULL && (group == NULL || is_shared || errno == EINVAL) &&
           fchmod(fd, is_public ? 0644 : (is_shared ? 0640 : 0600)) == 0 &&
           (!is_page_key || fputs(YK_PEM_KEY_MARK, out) >= 0) &&
           (is_public ? PEM_write_X509(out, pair->certificate)
                      : PEM_write_PrivateKey(out, pair->key, NULL, NULL, 0, NULL, NULL)) &&
           fflush(out) == 0 && fsync(fd) == 0 && rename(temporary, file->pinned) == 0;
    if (!good) {
        refuse_writing(file->path, "", why);
        unlink(temporary);
    }
    if (out != NULL) {
        fclose(out);
    }
    return good;
}

static bool sync_folder(const struct yk_pem_file *file, struct yk_refusal *why)
{
    return fsync(file->directory) == 0 || refuse_writing(file->path, "", why);
}

/* The syncs come last, so that a failed one does not part the key from its certificate. */
bool yk_pem_files_write(const struct yk_pem_files *files, const struct yk_key_pair *pair,
                        enum yk_pem_kind key_kind, struct yk_refusal *why)
{
    return write_file(&files->key, key_kind, pair, why) &&
           write_file(&files->certificate, YK_PEM_CERTIFICATE, pair, why) &&
           sync_folder(&files->key, why) && sync_folder(&files->certificate, why);
}
