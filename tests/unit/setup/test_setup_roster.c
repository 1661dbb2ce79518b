#include <iconv.h>

#include "lib/suite.h"
#include "setup/address.h"
#include "setup/roster.h"
#include "setup/sheet_text.h"

#define TEXT_MAX 4096
#define CLEAN "id,name,host,role,channel,room,number\ntv,Café,10.0.5.1,screen,7,Bar,3\n"
#define CLEAN_ROWS "tv|Café|10.0.5.1|consumer|7|Bar|3\n"
#define POLISH "id;host;name\r\nbar;10.0.5.1;Bar\r\ntv;10.0.5.2;Łódź"
#define POLISH_ROWS "bar|Bar|10.0.5.1||-1||0\ntv|Łódź|10.0.5.2||-1||0\n"

/* Returns the refusal, or the errors, or else the rows. */
static const char *read_bytes(struct yk_slice bytes)
{
    static char out[TEXT_MAX];
    static struct yk_refusal why;
    struct yk_setup_roster roster = {0};
    char *text = yk_sheet_text_decode(bytes, "site.csv", &why);
    bool is_usable = text != NULL && yk_roster_parse(&roster, text, "site.csv", &why);

    out[0] = '\0';
    for (size_t i = 0; i < roster.error_count; i++) {
        yk_append(out, sizeof out, "", "%s\n", roster.errors[i].text);
    }
    for (size_t i = 0; i < roster.count && roster.error_count == 0; i++) {
        const struct yk_roster_row *row = &roster.rows[i];

        yk_append(out, sizeof out, "", "%s|%s|%s|%s|%d|%s|%d\n", row->id.text, row->name,
                  YK_ADDRESS_TEXT(&row->address), yk_role_name(row->role), row->channel, row->room,
                  row->number);
    }
    yk_roster_free(&roster);
    free(text);
    return is_usable ? out : why.text;
}

static const char *read_text(const char *text)
{
    return read_bytes(yk_slice_of(text));
}

static void expect_bytes(struct yk_slice bytes, const char *part)
{
    const char *result = read_bytes(bytes);

    ck_assert_msg(strstr(result, part) != NULL, "\"%s\" is not in: %s", part, result);
}

static void expect(const char *text, const char *part)
{
    expect_bytes(yk_slice_of(text), part);
}

START_TEST(files_as_people_save_them_equal_the_clean_one)
{
    static const char *const files[] = {
        CLEAN,
        "\ufeff" CLEAN,
        "id;name;host;role;channel;room;number\r\ntv;Café;10.0.5.1;screen;7,0;Bar;3\r\n\x1a",
        "id\tname\thost\tnotes\trole\tchannel\troom\tnumber\rtv\tCafé\t10.0.5."
        "1\t\tRX\t0007\tBar\t3",
        "sep=;\nid;name;host;role;channel;room;number\ntv;Café;10.0.5.1;screen;7;Bar;3\n",
        "sep=^\nid^name^host^role^channel^room^number\ntv^Café^10.0.5.1^screen^7^Bar^3\n",
        "The \"Red Lion\" TVs; v2\n\n" CLEAN "\n,,,,,,\n  \n# ordered in May\n",
        "Red Lion,,\n" CLEAN "id,name,host,role,channel,room,number\n",
        ",Number, ROOM ,Notes,Channel,Role,IP Address,Name,ID\n"
        ",3.0,Bar\u00a0,\"two\nlines, \"\"quoted\"\"\",7,Receiver,http://10.0.5.1/, Café "
        ",\u00a0tv\n"
        ",,,\"only a note:\n10.0.5.9\"\n",
        "id,name,host,address,role,channel,room,number,notes\n"
        "\"tv\", \"Café\" ,10.0.5.1,1 High St,screen,7,Bar,3,55\" Sony,,\n"};

    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        ck_assert_str_eq(read_text(files[i]), CLEAN_ROWS);
    }
}
END_TEST

/* The bytes are valid until the next call. */
static struct yk_slice encode(const char *text, const char *encoding)
{
    static char bytes[TEXT_MAX];
    char *in = (char *)text, *out = bytes;
    size_t left = strlen(text), room = sizeof bytes;
    iconv_t converter = iconv_open(encoding, "UTF-8");

    ck_assert_uint_eq(iconv(converter, &in, &left, &out, &room), 0);
    iconv_close(converter);
    return (struct yk_slice){(const uint8_t *)bytes, sizeof bytes - room};
}

static const char *const wide_encodings[] = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"};

START_TEST(utf8_and_files_with_a_byte_order_mark_keep_their_letters)
{
    ck_assert_str_eq(read_text(POLISH), POLISH_ROWS);
    ck_assert_str_eq(read_text("\ufeff" POLISH), POLISH_ROWS);
    for (size_t i = 0; i < sizeof wide_encodings / sizeof *wide_encodings; i++) {
        struct yk_slice bytes = encode("\ufeff" POLISH, wide_encodings[i]);

        ck_assert_str_eq(read_bytes(bytes), POLISH_ROWS);
        bytes.size--;
        expect_bytes(bytes, "site.csv: line 3: is not valid UTF-");
    }
}
END_TEST

START_TEST(no_encoding_is_guessed)
{
    ck_assert_str_eq(read_bytes(encode(POLISH, "WINDOWS-1250")),
                     "site.csv: line 3: the byte 0xA3 is not UTF-8; open the file in a spreadsheet "
                     "program and save it as CSV in UTF-8 (in Excel: \"CSV UTF-8\")");
    expect_bytes(encode(CLEAN, "WINDOWS-1252"), "line 2: the byte 0xE9 is not UTF-8");
    expect_bytes(encode("id,host,name\r\rtv,10.0.5.1,Café\r", "MACINTOSH"),
                 "line 3: the byte 0x8E");
    expect_bytes(encode("id,host,name\ntv,10.0.5.1,電視\n", "SHIFT_JIS"), "line 2: the byte 0x93");
    for (size_t i = 0; i < sizeof wide_encodings / sizeof *wide_encodings; i++) {
        expect_bytes(encode(POLISH, wide_encodings[i]), "line 1: is not UTF-8");
        expect_bytes(encode("id,host\ntv,10.0.5.1\n", wide_encodings[i]),
                     "without a byte order mark");
    }
}
END_TEST

START_TEST(broken_utf8_is_refused_at_its_line)
{
    expect("\ufeff" CLEAN "bar,Caf\xe9,10.0.5.2\n", "line 3: the byte 0xE9");
    expect(CLEAN "bar,\xed\xa0\x80,10.0.5.2\n", "line 3: the byte 0xED");
    expect(CLEAN "bar,\xf4\x90\x80\x80,10.0.5.2\n", "line 3: the byte 0xF4");
    expect(CLEAN "bar,Caf\xc3", "line 3: the byte 0xC3");
}
END_TEST

START_TEST(only_id_and_host_are_needed)
{
    ck_assert_str_eq(read_text("host,id,channel\n10.0.5.1,a\n10.0.5.2,b,0\n"),
                     "a||10.0.5.1||-1||0\nb||10.0.5.2||0||0\n");
}
END_TEST

START_TEST(other_files_are_refused_as_a_whole)
{
    expect("PK\3\4", ".xlsx");
    expect("\xd0\xcf\x11\xe0", ".xls");
    expect("{\"v\":1}\n", "JSON");
    expect("", "no header row");
    expect("tv,10.0.5.1\n", "no header row");
    expect("\"Red Lion\" TVs\n" CLEAN, "row 1: a quote");
    expect("id,host\n\n", "no rows");
    ck_assert_ptr_nonnull(
        strstr(read_bytes((struct yk_slice){(const uint8_t *)CLEAN "\0x", sizeof CLEAN + 1}),
               "not a text file"));
}
END_TEST

START_TEST(every_error_has_its_row_and_column)
{
    static const char file[] = "Title\r\n\r\nnotes,id,host,role,channel,number,name\r\n"
                               "\"two\r\nlines\",bar 1,10.0.5.1,tv\r\n"
                               ",site,,,10000,0\r\n"
                               ",,10.0.5,,1.000,,#REF!\r\n";
    static const char *const errors[] = {"row 4, column B (id): \"bar 1\" is not a node ID",
                                         "row 4, column D (role): \"tv\"",
                                         "row 5, column B (id): \"site\" is reserved",
                                         "row 5, column C (host): is empty",
                                         "row 5, column E (channel): \"10000\"",
                                         "row 5, column F (number): \"0\"",
                                         "row 6, column B (id): is empty",
                                         "row 6, column C (host): \"10.0.5\"",
                                         "row 6, column E (channel): \"1.000\"",
                                         "row 6, column G (name): \"#REF!\""};
    const char *line = read_text(file);

    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        ck_assert_msg(strncmp(line, errors[i], strlen(errors[i])) == 0, "%s: %s", errors[i], line);
        line += strcspn(line, "\n") + 1;
    }
    ck_assert_str_eq(line, "");
}
END_TEST

START_TEST(no_row_is_lost_or_shifted_silently)
{
    expect("id,host,notes\na,10.0.5.1,\"big\nb,10.0.5.2,\n", "row 2, column C: the opening quote");
    expect("id,host,notes\na,10.0.5.1,\"x\nb,10.0.5.2,\"y\"\n",
           "row 2, column C: the opening quote");
    expect("id,host,name\na,10.0.5.1,\"55 inch\nb,10.0.5.2,65\"\n",
           "row 2, column C: the opening quote");
    expect("id;notes;host\r\na;\"55 inch; 10.0.5.1\r\nb;65\";10.0.5.2\r\n",
           "row 2, column B: the opening quote");
    expect("id,host,name\na,10.0.5.1,Bar, left\n", "row 2, column D: this cell has no header");
    expect("id,host,ID\na,10.0.5.1,b\n", "row 1, column C (id): this column appears twice");
    expect("id,host\n#REF!,#REF!\n", "row 2, column A (id)");
    expect("id,host\n# a,10.0.5.1\n", "row 2, column A (id)");
    expect("id,host,,,,,,,,,,,,,,,,,,,,,,,,,role\na,10.0.5.1,,,,,,,,,,,,,,,,,,,,,,,,,x\n",
           "row 2, column AA (role)");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        files_as_people_save_them_equal_the_clean_one,
        utf8_and_files_with_a_byte_order_mark_keep_their_letters,
        no_encoding_is_guessed,
        broken_utf8_is_refused_at_its_line,
        only_id_and_host_are_needed,
        other_files_are_refused_as_a_whole,
        every_error_has_its_row_and_column,
        no_row_is_lost_or_shifted_silently,
        NULL,
    };

    return suite_main("setup_roster", tests);
}
