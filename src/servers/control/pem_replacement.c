#include "control/pem_replacement.h"

#include <grp.h>
#include <openssl/x509v3.h>

#include "command/place.h"
#include "control/configuration.h"

static bool has_built_in_certificate(const struct yk_pem_files *files)
{
    return yk_certificate_maker(files->certificate.text) == YK_MAKER_BUILT_IN &&
           X509_check_ca(files->found.certificate) == 0;
}

/* Anybody can forge a certificate for another user's key, so it is proof only if root or the key's
 * owner has written it. */
static bool has_built_in_key(const struct yk_pem_files *files)
{
    uid_t writer = files->certificate.facts.st_uid;

    return strncmp(files->key.text, YK_PEM_KEY_MARK, strlen(YK_PEM_KEY_MARK)) == 0 ||
           (has_built_in_certificate(files) && files->found.key != NULL &&
            (writer == 0 || writer == files->key.facts.st_uid) &&
            X509_check_private_key(files->found.certificate, files->found.key) == 1);
}

/* Earlier releases did not mark their keys, but gave them this group. An owner may have, too. */
static bool has_servers_key(const struct yk_pem_files *files)
{
    const struct group *group = getgrnam(YK_CONTROL_GROUP);

    return files->found.key != NULL && !files->key.is_link && group != NULL &&
           files->key.facts.st_gid == group->gr_gid;
}

/* Other paths would also mean another CA, so a damaged file is to be replaced where it is. */
static bool check_folder(const struct yk_pem_files *files, const struct yk_pem_file *file,
                         struct yk_refusal *why)
{
    bool is_foreign = files->found.certificate != NULL && !has_built_in_certificate(files);
    struct stat ours, found;

    return (stat(YK_CERTIFICATE_FOLDER, &ours) == 0 && fstat(file->directory, &found) == 0 &&
            ours.st_dev == found.st_dev && ours.st_ino == found.st_ino) ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: not replaced, because it is outside " YK_CERTIFICATE_FOLDER
                     " and is not the built-in certificate or its key; %s",
                     file->path,
                     is_foreign ? YK_CHANGE_TO_BUILT_IN
                                : "check http.certificate and http.key; for a built-in certificate "
                                  "at these paths, move both files away if nothing else uses them, "
                                  "then " YK_CERTIFICATE_REMEDY);
}

bool yk_pem_make_way(const struct yk_pem_files *files, struct yk_refusal *why)
{
    bool may_drop_certificate = !files->certificate.exists || has_built_in_certificate(files);
    bool may_drop_key = !files->key.exists || has_built_in_key(files);

    return (may_drop_certificate || check_folder(files, &files->certificate, why)) &&
           (may_drop_key || has_servers_key(files) || check_folder(files, &files->key, why)) &&
           ((may_drop_certificate && may_drop_key) || yk_pem_files_keep(files, why));
}
