/* sheet - reads any bytes as the spreadsheet of `yoke add --csv`. */
#include <stdlib.h>
#include <string.h>

#include "core/wire/json.h"
#include "fuzz/fuzz.h"
#include "setup/roster.h"
#include "setup/sheet_text.h"

static void check_roster(const struct yk_setup_roster *roster)
{
    FUZZ_CHECK(roster->count <= YK_ROSTER_ROWS_MAX, "the rows are within the limit");
    for (size_t i = 0; i < roster->error_count; i++) {
        FUZZ_CHECK(strncmp(roster->errors[i].text, "row ", 4) == 0, "an error names its row");
    }
    for (size_t i = 0; i < roster->count && roster->error_count == 0; i++) {
        const struct yk_roster_row *row = &roster->rows[i];
        size_t points;

        FUZZ_CHECK(row->id.size > 0 && row->address.port != 0, "a row has an ID and an address");
        FUZZ_CHECK(yk_utf8_valid(yk_slice_of(row->name), &points) && points <= YK_NAME_MAX,
                   "a name is valid");
        FUZZ_CHECK(row->channel <= YK_JAP_CHANNEL_MAX && row->number >= 0 &&
                       row->number <= YK_ROSTER_NUMBER_MAX,
                   "numbers are within bounds");
        for (size_t j = 0; j < i; j++) {
            FUZZ_CHECK(!yk_id_equal(&row->id, &roster->rows[j].id), "IDs are unique");
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct yk_refusal why = {.text = ""};
    char *text = yk_sheet_text_decode((struct yk_slice){data, size}, "site.csv", &why);
    struct yk_setup_roster roster = {.count = 0};

    FUZZ_CHECK(text == NULL || yk_utf8_valid(yk_slice_of(text), NULL), "the text is UTF-8");
    if (text != NULL && yk_roster_parse(&roster, text, "site.csv", &why)) {
        check_roster(&roster);
    } else {
        FUZZ_CHECK(strncmp(why.text, "site.csv", 8) == 0, "a refusal names the file");
    }
    yk_roster_free(&roster);
    free(text);
    return 0;
}
