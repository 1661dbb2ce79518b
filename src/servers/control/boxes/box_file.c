#include "control/boxes/box_file.h"

#include "box/link/code.h"

bool yk_box_file_add(json_t *answer, struct yk_refusal *why)
{
    struct yk_box_code code;
    char text[YK_BOX_CODE_TEXT_SIZE];

    if (!yk_box_code_make(&code, why)) {
        return false;
    }
    json_object_set_new(answer, "code", json_string(yk_box_code_format(text, &code)));
    json_object_set_new(
        answer, "text",
        json_sprintf("# Copy this file to the flashed disk as yoke.txt, start the box,\n"
                     "# and adopt it with this code. Use the file for one box only.\n"
                     "# Keep the code secret until the box is adopted.\n"
                     "code = %s\n",
                     text));
    return true;
}
