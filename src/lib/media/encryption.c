#include "media/encryption.h"

enum yk_encryption yk_encryption_of(const json_t *driver)
{
    const json_t *choice = json_object_get(driver, "encrypt");

    if (json_object_get(driver, "source") == NULL || json_is_false(choice)) {
        return YK_ENCRYPTION_NONE;
    }
    return json_is_true(choice) ? YK_ENCRYPTION_PLAYERS : YK_ENCRYPTION_SITE;
}

bool yk_encryption_applies(enum yk_encryption encryption, bool has_key)
{
    return encryption == YK_ENCRYPTION_PLAYERS || (encryption == YK_ENCRYPTION_SITE && has_key);
}
