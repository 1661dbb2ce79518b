#include "setup/source_encryption.h"

#include "command/print.h"
#include "media/encryption.h"
#include "setup/option_list.h"

bool yk_source_set_encryption(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why)
{
    if (json_object_get(draft->driver, "source") == NULL) { /* plain, and without the member */
        return !options->encrypt ||
               yk_refuse(
                   why, YK_EXIT_USAGE,
                   "--encrypt: requires --from; only yoke's own encoder can encrypt a stream");
    }
    if (options->encrypt || options->plain) {
        json_object_set_new(draft->driver, "encrypt", json_boolean(options->encrypt));
    } else if (yk_option_is_reset(options, "--encrypt")) {
        json_object_del(draft->driver, "encrypt");
    }
    return true;
}

void yk_source_warn_encrypted(const struct yk_draft *draft, const struct yk_options *options,
                              bool has_key)
{
    enum yk_encryption after = yk_encryption_of(draft->driver);
    enum yk_encryption before =
        draft->before != NULL ? yk_encryption_of(json_object_get(draft->before, "driver")) : after;

    if (yk_encryption_applies(after, has_key) &&
        (before == YK_ENCRYPTION_NONE || options->stream != NULL)) {
        yk_print_error("warning: the source is encrypted, so VLC, TVs and other players than "
                       "yoke's cannot show it; if they must, run \"yoke change %s --plain\", but "
                       "anyone on the network can then watch",
                       draft->id);
    }
    if (after == YK_ENCRYPTION_PLAYERS && before != after) {
        yk_print_error("warning: browser screens lose the source; to keep them, run \"yoke change "
                       "%s --reset encrypt\"",
                       draft->id);
    }
}
