/* The rule for names: examples, and seeded properties. NAME_SEED=N tries another seed. */
#include <jansson.h>
#include <utf8proc.h>

#include "base/name.h"
#include "base/pattern.h"
#include "base/refusal.h"
#include "lib/suite.h"
#include "sim/dice.h"

#define ROUNDS 3000
#define TEXT_SIZE 512
#define LETTERS_MAX 8
#define COUNT(array) (sizeof(array) / sizeof *(array))

/* Each row has spellings of one letter, and no two rows spell the same. */
static const char *const letters[][5] = {
    {"a", "A", "\uff21"},
    {"e", "E"},
    {"i", "I", "\u0131", "\u0130", "I\u0307"},
    {"7", "\uff17"},
    {"\u00e9", "\u00c9", "e\u0301", "E\u0301"},
    {"\u00e5", "\u212b", "A\u030a"},
    {"\u1ec7", "e\u0323\u0302", "E\u0302\u0323", "\u00ea\u0323"},
    {"\u00df", "SS", "\u1e9e"},
    {"\u03c3", "\u03c2", "\u03a3"},
    {"\u0439", "\u0419", "\u0438\u0306"},
    {"\ud55c", "\u1112\u1161\u11ab"},
    {"\u30ac", "\u30ab\u3099", "\uff76\uff9e"},
    {"\u2764", "\u2764\ufe0f"},
    {"'", "\u2019", "\u2018", "\u02bc", "\u00b4"},
    {"\"", "\u201c", "\u201e", "\u00bb", "\u2033"},
    {"-", "\u2011", "\u2013", "\u2014", "\u2212"},
    {"x y", "X\u00a0Y", "x  y", "x\u3000y", "x\ty"},
};
static const char *const padding[] = {"", "", " ", "\t", "\r\n", "\u00a0", "\u200b", "\ufeff "};

struct word {
    size_t count, letters[LETTERS_MAX];
};

static struct dice open_dice(uint64_t stream)
{
    const char *seed = getenv("NAME_SEED");

    return dice_of(seed != NULL ? strtoull(seed, NULL, 10) : 1, stream);
}

static struct word make_word(struct dice *dice)
{
    struct word word = {.count = (size_t)dice_between(dice, 1, LETTERS_MAX)};

    for (size_t i = 0; i < word.count; i++) {
        word.letters[i] = (size_t)dice_below(dice, COUNT(letters));
    }
    return word;
}

/* Writes a random spelling, with "*" in place of the letter `starred`, if there is one. */
static const char *spell(char out[TEXT_SIZE], struct dice *dice, const struct word *word,
                         size_t starred)
{
    snprintf(out, TEXT_SIZE, "%s", padding[dice_below(dice, COUNT(padding))]);
    for (size_t i = 0; i < word->count; i++) {
        const char *letter = letters[word->letters[i]][dice_below(dice, COUNT(letters[0]))];

        letter = letter != NULL ? letter : letters[word->letters[i]][0];
        yk_append(out, TEXT_SIZE, "", "%s", i == starred ? "*" : letter);
    }
    yk_append(out, TEXT_SIZE, "", "%s", padding[dice_below(dice, COUNT(padding))]);
    return out;
}

static bool matches(const char *word, const char *text)
{
    struct yk_pattern pattern = yk_pattern_of(word);
    bool result = yk_pattern_matches(&pattern, text);

    yk_pattern_free(&pattern);
    return result;
}

START_TEST(all_spellings_of_a_name_are_equal_and_other_names_are_not)
{
    struct dice dice = open_dice(0);
    char a[TEXT_SIZE], b[TEXT_SIZE];

    for (int round = 0; round < ROUNDS; round++) {
        struct word word = make_word(&dice);
        size_t *changed = &word.letters[dice_below(&dice, word.count)];

        spell(a, &dice, &word, SIZE_MAX);
        ck_assert_msg(yk_name_equal(a, spell(b, &dice, &word, SIZE_MAX)), "%s != %s", a, b);
        *changed = (*changed + (size_t)dice_between(&dice, 1, COUNT(letters) - 1)) % COUNT(letters);
        ck_assert_msg(!yk_name_equal(a, spell(b, &dice, &word, SIZE_MAX)), "%s == %s", a, b);
    }
}
END_TEST

START_TEST(a_pattern_matches_all_spellings_of_a_name)
{
    struct dice dice = open_dice(1);
    char pattern[TEXT_SIZE], name[TEXT_SIZE];

    for (int round = 0; round < ROUNDS; round++) {
        struct word word = make_word(&dice);

        spell(pattern, &dice, &word, (size_t)dice_below(&dice, word.count));
        ck_assert_msg(matches(pattern, spell(name, &dice, &word, SIZE_MAX)), "%s, %s", pattern,
                      name);
    }
}
END_TEST

static void make_text(char out[TEXT_SIZE], struct dice *dice)
{
    static const uint32_t ranges[][2] = {{1, 0x7f},        {0x80, 0x5ff},      {0x300, 0x36f},
                                         {0x1e00, 0x218f}, {0x2c00, 0x33ff},   {0xfb00, 0xffff},
                                         {1, 0xd7ff},      {0x10000, 0x10ffff}};
    size_t size = 0;

    for (uint64_t left = dice_below(dice, LETTERS_MAX); left > 0; left--) {
        const uint32_t *range = ranges[dice_below(dice, COUNT(ranges))];

        size += (size_t)utf8proc_encode_char((int32_t)dice_between(dice, range[0], range[1]),
                                             (utf8proc_uint8_t *)out + size);
    }
    out[size] = 0;
}

START_TEST(any_text_equals_its_key_and_its_normal_forms)
{
    struct dice dice = open_dice(2);
    char text[TEXT_SIZE];

    for (int round = 0; round < ROUNDS; round++) {
        char *forms[3];

        make_text(text, &dice);
        forms[0] = yk_name_fold(text);
        forms[1] = (char *)utf8proc_NFC((const utf8proc_uint8_t *)text);
        forms[2] = (char *)utf8proc_NFD((const utf8proc_uint8_t *)text);
        for (size_t i = 0; i < COUNT(forms); i++) {
            ck_assert_msg(yk_name_equal(text, forms[i]), "form %zu of %s", i, text);
            free(forms[i]);
        }
    }
}
END_TEST

START_TEST(wildcards_stand_for_characters)
{
    ck_assert(matches("Caf?", "CAFE\u0301"));
    ck_assert(matches("Stra?e", "Stra\u00dfe"));
    ck_assert(matches("STRASSE [1-3]", "Stra\u00dfe 2"));
    ck_assert(!matches("Caf[!\u00e9]*", "Cafe\u0301"));
    ck_assert(!matches("Caf??", "Caf\u00e9"));
    ck_assert(!matches("Caf[\u00e9]*", "Caf\u00fc"));
    ck_assert(matches("[\u0430-\u0434]?", "\u0412\u044f"));
    ck_assert(!matches("[\u0430-\u0434]?", "\u0415\u0431"));
    ck_assert(matches("5\\* *", "5* Lounge"));
    ck_assert(!matches("5\\* *", "5th Lounge"));
    ck_assert(matches("5\uff0a *", "5\uff0a Lounge"));
    ck_assert(!matches("5\uff0a *", "5th Lounge"));
    ck_assert(yk_pattern_is_all(" * "));
    ck_assert(!yk_pattern_is_all("5*"));
}
END_TEST

START_TEST(invisible_names_and_dot_segments_are_refused)
{
    static const char *const refused[] = {"", " ", "\u200b", "\u00a0\u00ad", ".", "..", " .. "};
    static const char *const accepted[] = {"...", ".a", "a/b", "50%", "?", "#1", "%2e"};
    size_t size;

    for (size_t i = 0; i < COUNT(refused); i++) {
        ck_assert_ptr_nonnull(yk_name_problem(refused[i]));
    }
    for (size_t i = 0; i < COUNT(accepted); i++) {
        ck_assert_ptr_null(yk_name_problem(accepted[i]));
    }
    ck_assert_str_eq(yk_name_trim("\u00a0 a b\t", &size), "a b\t");
    ck_assert_uint_eq(size, 3);
    yk_name_trim("  ", &size);
    ck_assert_uint_eq(size, 0);
    ck_assert(!yk_name_equal("caf\xe9", "caf\xe8"));
}
END_TEST

START_TEST(keys_are_those_that_the_page_is_tested_with)
{
    json_t *cases = json_load_file("tests/browser/rules.json", 0, NULL), *expected;
    const char *text;

    ck_assert_uint_gt(json_object_size(json_object_get(cases, "keys")), 0);
    json_object_foreach (json_object_get(cases, "keys"), text, expected) {
        char *key = yk_name_fold(text);

        ck_assert_str_eq(key, json_string_value(expected));
        free(key);
    }
    json_decref(cases);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        all_spellings_of_a_name_are_equal_and_other_names_are_not,
        a_pattern_matches_all_spellings_of_a_name,
        any_text_equals_its_key_and_its_normal_forms,
        wildcards_stand_for_characters,
        invisible_names_and_dot_segments_are_refused,
        keys_are_those_that_the_page_is_tested_with,
        NULL,
    };

    return suite_main("name", tests);
}
