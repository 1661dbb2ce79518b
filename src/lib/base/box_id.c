#include "base/box_id.h"

#include <string.h>

#include "base/typed_code.h"

#define PREFIX "box-"
#define LENGTH (YK_BOX_ID_SIZE - sizeof PREFIX)

static bool starts_with_id(const char *text)
{
    return strncmp(text, PREFIX, strlen(PREFIX)) == 0 &&
           strspn(text + strlen(PREFIX), YK_CODE_ALPHABET) == LENGTH;
}

bool yk_box_id_make(char id[YK_BOX_ID_SIZE], struct yk_refusal *why)
{
    memcpy(id, PREFIX, sizeof PREFIX);
    while (!yk_is_generated_id(id)) {
        if (!yk_code_random(id + strlen(PREFIX), LENGTH, why)) {
            return false;
        }
    }
    return true;
}

bool yk_box_id_is_valid(const char *text)
{
    return strlen(text) == YK_BOX_ID_SIZE - 1 && starts_with_id(text);
}

bool yk_is_generated_id(const char *text)
{
    return starts_with_id(text) && strcspn(text, "0123456789") < YK_BOX_ID_SIZE - 1;
}
