#include "drivers/usbip/source/import_keys.h"

#include "base/sysfs.h"
#include "core/wire/times.h"
#include "drivers/link/link.h"

/* A waiting port connects too, but not for longer than a handshake. */
static void clear_doubts(void *context, const struct yk_driver_port *port)
{
    const struct yk_usbip_survey *survey = context;
    const struct yk_driver_env *env = survey->importers->env;

    for (size_t i = 0; i < survey->binder->count; i++) {
        struct yk_usbip_import *import = &survey->importers->imports[i];

        if (import->trust == YK_USBIP_DOUBTED && import->doubted_for >= YK_USBIP_SETTLE_TIME &&
            yk_link_accepts_key(port->key, env->credentials(env->host).auth) &&
            yk_usbip_port_explains(survey, port, i, YK_LINK_HANDSHAKE_MS * YK_MS)) {
            import->trust = YK_USBIP_TRUSTED;
        }
    }
}

/* The binder frees only the devices that it has bound. For the others, -1 closes the socket. */
static void shut_out(const struct yk_usbip_survey *survey, size_t index, const char *why)
{
    const struct yk_usbip_item *item = &survey->binder->items[index];
    const struct yk_driver_env *env = survey->importers->env;
    const char *devices = survey->importers->paths->devices;

    survey->importers->imports[index].trust = YK_USBIP_REVOKED;
    env->log(env->host, YK_LOG_WARNING, "%s: ending its import: %s", item->busid, why);
    if (item->hold != YK_USBIP_BOUND &&
        yk_sysfs_write("-1", "%s/%s/usbip_sockfd", devices, item->busid) != 0) {
        env->log(env->host, YK_LOG_ERROR, "%s: cannot end its import; replug it", item->busid);
    }
}

/* A plain import of a device that another program has bound is not ours to end. */
static void check_inherited(const struct yk_usbip_survey *survey, const struct yk_auth *auth)
{
    const struct yk_usbip_binder *binder = survey->binder;
    struct yk_usbip_importers *importers = survey->importers;

    memcpy(importers->keys, binder->keys, sizeof importers->keys);
    if (binder->is_encrypted == importers->settings->encrypt &&
        strcmp(binder->keys[0], auth->key.fingerprint) == 0) {
        return;
    }
    for (size_t i = 0; i < binder->count; i++) {
        if (importers->imports[i].is_used &&
            (binder->is_encrypted || binder->items[i].hold == YK_USBIP_BOUND)) {
            shut_out(survey, i, "it began with another site key or transport");
        }
    }
}

/* A source that was starved has heard no port meanwhile, so a late update counts little. Returns
 * true when all imports are trusted. */
static bool update_trust(struct yk_usbip_survey *survey, bool has_dropped_key)
{
    struct yk_usbip_importers *importers = survey->importers;
    yk_time listened = yk_earlier(survey->now - importers->updated_at, 2 * YK_DRIVER_POLL);
    bool trusts_all = true;

    importers->updated_at = survey->now;
    for (size_t i = 0; i < survey->binder->count; i++) {
        struct yk_usbip_import *import = &importers->imports[i];

        if (!import->is_used) {
            import->trust = YK_USBIP_TRUSTED;
        } else if (has_dropped_key && import->trust == YK_USBIP_TRUSTED) {
            import->trust = YK_USBIP_DOUBTED;
        }
        import->doubted_for = has_dropped_key ? 0 : import->doubted_for + listened;
    }
    importers->env->each_port(importers->env->host, clear_doubts, survey);
    for (size_t i = 0; i < survey->binder->count; i++) {
        const struct yk_usbip_import *import = &importers->imports[i];

        if (import->trust == YK_USBIP_DOUBTED && import->doubted_for >= YK_USBIP_PROOF_TIME) {
            shut_out(survey, i,
                     "a site key was removed, and no port with the current key has the device; if "
                     "the importer is yours, finish the key rotation there");
        }
        trusts_all &= import->trust == YK_USBIP_TRUSTED;
    }
    return trusts_all;
}

void yk_usbip_check_keys(struct yk_usbip_survey *survey)
{
    struct yk_usbip_importers *importers = survey->importers;
    struct yk_usbip_binder *binder = survey->binder;
    const struct yk_auth *auth = importers->env->credentials(importers->env->host).auth;
    bool is_encrypted = importers->settings->encrypt;

    if (binder->is_inherited) {
        binder->is_inherited = false;
        check_inherited(survey, auth);
    }

    bool trusts_all =
        update_trust(survey, is_encrypted && yk_link_has_retired_key(importers->keys, auth));

    yk_link_note_keys(importers->keys, auth);
    /* The journal keeps the former keys meanwhile, so that a restart clears no doubt. */
    if (trusts_all &&
        (binder->is_encrypted != is_encrypted || strcmp(binder->keys[0], importers->keys[0]) != 0 ||
         strcmp(binder->keys[1], importers->keys[1]) != 0)) {
        binder->is_encrypted = is_encrypted;
        yk_link_note_keys(binder->keys, auth);
        binder->dirty = true;
    }
}
