#include "screen/lettering.h"

#include <stdio.h>
#include <string.h>
#include <utf8proc.h>

#include "base/utf8.h"

/* All lengths are parts of the screen's height. */
#define HEIGHT 720
#define WIDTH_SHARE 0.88
#define READABLE 32 /* letters of this size can be read from 10 m on a screen of 50 inches */
#define ONE_LINE_MIN 42
#define SMALL_PRINT 24
#define EDGE_SIZE 18 /* read from a desk */
#define SMALLEST 8
#define NARROWEST 200       /* percent of the letters' size */
#define MONOSPACED_WIDTH 53 /* the same */

#define LEFT_TO_RIGHT_MARK "\xe2\x80\x8e"
#define RIGHT_TO_LEFT_MARK "\xe2\x80\x8f"

#define PLAIN "\\bord0\\shad0\\4a&HFF&"
#define BAND_COLOUR "\\1c&H80400A&" /* blue, green, red */

struct limits {
    unsigned size;   /* of the letters */
    unsigned tenths; /* of the area's height, for the text */
};
static const struct limits usual = {60, 6}, large = {180, 8}, banner = {64, 2};

/* The screen as its viewer sees it. */
struct area {
    double width;
    unsigned height; /* at most HEIGHT */
    unsigned rotate;
    bool has_band; /* behind the text, which then needs no box or outline */
};

struct page {
    char *out;
    size_t used;
    unsigned width; /* of a line, in percent of the letters' size, like all widths here */
    unsigned filled;
    unsigned lines;
    const char *direction; /* a mark for the start of each line, or "" */
    bool may_split;        /* words */
    bool is_monospaced;
};

struct letter {
    const char *text;
    size_t size;
    uint32_t point;
};

static bool read_letter(struct letter *letter, const char *text)
{
    *letter = (struct letter){.text = text};
    if (text[0] != '\0') {
        letter->size = yk_utf8_next(text, strlen(text), &letter->point);
        letter->size += letter->size == 0; /* an invalid byte, which libass replaces */
    }
    return text[0] != '\0';
}

/* libass gives each line the direction of its first letter. A text runs from right to left if its
 * first letter does, or most of them. */
static const char *direction_of(const char *text)
{
    unsigned leftward = 0, rightward = 0;

    for (struct letter letter; read_letter(&letter, text); text += letter.size) {
        int class = utf8proc_get_property((int32_t)letter.point)->bidi_class;

        leftward += class == UTF8PROC_BIDI_CLASS_R || class == UTF8PROC_BIDI_CLASS_AL;
        rightward += class == UTF8PROC_BIDI_CLASS_L;
        if (leftward > 0 && rightward == 0) {
            break;
        }
    }
    return leftward == 0 ? "" : leftward > rightward ? RIGHT_TO_LEFT_MARK : LEFT_TO_RIGHT_MARK;
}

/* At least as wide as in the usual fonts: the player cannot ask them. */
static unsigned width_of(const struct page *page, uint32_t point)
{
    if (page->is_monospaced && point < 0x300) {
        return MONOSPACED_WIDTH;
    }
    if (utf8proc_category((int32_t)point) == UTF8PROC_CATEGORY_MN) {
        return 0; /* an accent or vowel sign on the letter before it */
    }
    if ((point >= 0x590 && point < 0x900) || (point >= 0xe00 && point < 0xf00)) {
        return 60; /* Hebrew, Arabic, Thai and Lao */
    }
    if (point >= 0x80) {
        return point >= 0x1100 ? 100 : 85;
    }
    if (strchr(" iljIft.,:;'|!()[]", (int)point) != NULL) {
        return 36;
    }
    return strchr("WMmw@%", (int)point) != NULL           ? 86
           : point >= 'A' && point <= 'Z' && point != 'I' ? 68
                                                          : 56;
}

/* Chinese and Japanese have no blanks: a line may end after each character. */
static bool is_word(uint32_t point)
{
    return point >= 0x2e80 && point < 0xac00;
}

static void add(struct page *page, const char *text, size_t size)
{
    memcpy(page->out + page->used, text, size);
    page->used += size;
}

static void begin_line(struct page *page)
{
    add(page, "\\N", 2);
    add(page, page->direction, strlen(page->direction));
    page->filled = 0;
    page->lines++;
}

static void add_letter(struct page *page, const struct letter *letter)
{
    unsigned width = width_of(page, letter->point);

    if (page->filled + width > page->width && page->filled > 0) {
        begin_line(page);
    }
    if (letter->point == '{') {
        add(page, "\\", 1);
    }
    add(page, letter->text, letter->size);
    if (letter->point == '\\') {
        add(page, "\xe2\x81\xa0", 3); /* a word joiner, so that it begins no command of ASS */
    }
    page->filled += width;
}

/* Adds the word at the start of `text` and returns its end; NULL when it is wider than a line. */
static const char *add_word(struct page *page, const char *text)
{
    const char *end = text;
    struct letter letter;
    unsigned width = 0;

    while (read_letter(&letter, end) && letter.point != ' ' && letter.point != '\n' &&
           (end == text || !is_word(letter.point))) {
        width += width_of(page, letter.point);
        end += letter.size;
        if (is_word(letter.point)) {
            break;
        }
    }
    if (width > page->width && !page->may_split) {
        return NULL;
    }
    if (page->filled + width > page->width && page->filled > 0 && width <= page->width) {
        begin_line(page);
    }
    for (; text < end; text += letter.size) {
        read_letter(&letter, text);
        add_letter(page, &letter);
    }
    return end;
}

/* Returns false when a word is wider than a line and may not be split. */
static bool fill(struct page *page, const char *text)
{
    while (text != NULL && text[0] != '\0') {
        if (text[0] == '\n') {
            begin_line(page);
            text++;
        } else if (text[0] == ' ') {
            if (page->filled > 0) {
                add(page, " ", 1);
                page->filled += width_of(page, ' ');
            }
            text++;
        } else {
            text = add_word(page, text);
        }
    }
    page->out[page->used] = '\0';
    return text != NULL;
}

/* libass does not turn the box behind a text, so a turned text gets a thick outline instead. */
static int write_style(char *out, unsigned size, const struct area *area)
{
    unsigned rotate = area->rotate;

    if (area->has_band) {
        return sprintf(out, "{\\an5\\q2\\fe-1\\fs%u\\frz-%u" PLAIN "}", size, rotate);
    }
    if (rotate == 0) {
        return sprintf(out, "{\\an5\\q2\\fe-1\\fs%u\\shad%u}", size, size / 4);
    }
    return sprintf(out, "{\\an5\\q2\\fe-1\\fs%u\\frz-%u\\shad0\\4a&HFF&\\3c&H201810&\\bord%u}",
                   size, rotate, size / 6);
}

/* Writes the text in lines of `width`. Returns their number; 0 when a word is too long. */
static unsigned letter(char *out, const char *text, const struct area *area, unsigned size,
                       unsigned width, bool may_split)
{
    struct page page = {.out = out,
                        .width = width,
                        .lines = 1,
                        .direction = direction_of(text),
                        .may_split = may_split};

    page.used = (size_t)write_style(out, size, area);
    add(&page, page.direction, strlen(page.direction));
    return fill(&page, text) ? page.lines : 0;
}

/* Returns the number of lines; 0 when the text is too high, or a word too long. The lines are made
 * as equal as possible: none has a single word. */
static unsigned fits(char *out, const char *text, const struct area *area, unsigned size,
                     unsigned height, bool may_split)
{
    unsigned width = (unsigned)(area->width * WIDTH_SHARE * 100 / size);
    unsigned lines = letter(out, text, area, size, width, may_split);

    if (lines == 0 || lines * size > height) {
        return 0;
    }
    while (width > NARROWEST && letter(out, text, area, size, width - width / 32, false) == lines) {
        width -= width / 32;
    }
    letter(out, text, area, size, width, may_split);
    return lines;
}

static void write_headline(char *out, const char *text, const struct area *area, bool is_large)
{
    const struct limits *most = is_large ? &large : &usual;
    unsigned size = most->size, height = area->height * most->tenths / 10;

    /* A message stays on one line if slightly smaller type allows it. */
    for (unsigned smaller = size; !is_large && smaller >= ONE_LINE_MIN; smaller -= 2) {
        if (fits(out, text, area, smaller, smaller, false)) {
            return;
        }
    }
    while (size >= READABLE && !fits(out, text, area, size, height, false)) {
        size -= size / 16;
    }
    if (size >= READABLE) {
        return;
    }
    /* A word is too long: it is split. */
    size = most->size;
    while (!fits(out, text, area, size, height, true) && size > SMALLEST) {
        size -= size / 16 + 1;
    }
}

/* Writes one small line at the middle of the edge that the viewer sees at the top. */
static void write_at_edge(char *out, const char *text, const struct area *area, unsigned width)
{
    const unsigned inset = EDGE_SIZE * 3 / 4; /* half the height of the line's box */
    const unsigned x[] = {width / 2, width - inset, width / 2, inset};
    const unsigned y[] = {inset, HEIGHT / 2, HEIGHT - inset, HEIGHT / 2};
    const unsigned turns = area->rotate / 90 % 4;
    unsigned size = EDGE_SIZE;

    out += sprintf(out, "{\\pos(%u,%u)}", x[turns], y[turns]);
    while (!fits(out, text, area, size, size, true) && size > SMALLEST) {
        size--;
    }
}

void yk_lettering_write(char out[YK_LETTERING_MAX], const char *text, double aspect,
                        uint16_t rotate, bool is_large)
{
    const struct area upright = {HEIGHT * aspect, HEIGHT, rotate, false};
    const struct area sideways = {HEIGHT, aspect < 1 ? (unsigned)(HEIGHT * aspect) : HEIGHT, rotate,
                                  false};
    const struct area *area = rotate % 180 == 0 ? &upright : &sideways;
    const char *gap = is_large ? NULL : strstr(text, YK_SCREEN_SMALL_PRINT);
    char headline[YK_SCREEN_TEXT_MAX + 1];
    unsigned size = SMALL_PRINT;

    if (gap == NULL) {
        write_headline(out, text, area, is_large);
        return;
    }
    if (gap == text) {
        write_at_edge(out, gap + strlen(YK_SCREEN_SMALL_PRINT), area, (unsigned)upright.width);
        return;
    }
    snprintf(headline, sizeof headline, "%.*s", (int)(gap - text), text);
    write_headline(out, headline, area, false);
    out += strlen(out);
    while (!fits(out, gap, area, size, area->height * 3 / 10, true) && size > SMALLEST) {
        size--;
    }
}

/* ---- messages */

/* Writes the text in the largest letters that fit, and returns its height with a margin. Words are
 * split only if they would otherwise be unreadable. */
static unsigned fit_message(char *out, const char *text, const struct area *area,
                            const struct limits *most)
{
    double shorter = area->width < area->height ? area->width : area->height;
    unsigned largest = (unsigned)(most->size * shorter / HEIGHT);
    unsigned readable = (unsigned)(READABLE * shorter / HEIGHT);
    unsigned height = area->height * most->tenths / 10, size, lines;

    for (size = largest; size > readable && size > SMALLEST; size -= size / 16 + 1) {
        if ((lines = fits(out, text, area, size, height, false)) > 0) {
            return lines * size + size / 2;
        }
    }
    for (size = largest > SMALLEST ? largest : SMALLEST; size >= SMALLEST; size -= size / 16 + 1) {
        if ((lines = fits(out, text, area, size, height, true)) > 0) {
            return lines * size + size / 2;
        }
    }
    return area->height;
}

void yk_lettering_write_message(char out[YK_LETTERING_MAX], const char *text, double aspect,
                                uint16_t rotate, bool is_full)
{
    const unsigned width = (unsigned)(HEIGHT * aspect + 0.5);
    const bool is_upright = rotate % 180 == 0;
    const struct area area = {is_upright ? width : HEIGHT, is_upright ? HEIGHT : width, rotate,
                              true};
    char letters[YK_LETTERING_MAX - 256];
    unsigned depth = fit_message(letters, text, &area, is_full ? &large : &banner);
    unsigned left = 0, top = 0, right = width, bottom = HEIGHT;

    depth = is_full || depth > area.height ? area.height : depth;
    if (rotate == 0) {
        bottom = depth;
    } else if (rotate == 90) {
        left = width - depth;
    } else if (rotate == 180) {
        top = HEIGHT - depth;
    } else {
        right = depth;
    }
    /* One unit more covers what rounding leaves at the edge. */
    snprintf(out, YK_LETTERING_MAX,
             "{\\an7\\pos(0,0)" PLAIN BAND_COLOUR "\\p1}m %u %u l %u %u l %u %u l %u %u\n"
             "{\\pos(%u,%u)}%s",
             left, top, right + 1, top, right + 1, bottom + 1, left, bottom + 1, (left + right) / 2,
             (top + bottom) / 2, letters);
}

/* ---- notices */

#define NOTICE_SIZE 36
#define NOTICE_TENTHS 9 /* of the screen's height */
#define CODE_MARK "# "
#define CODE_FACTOR 5 /* a code's letters are at most this many times as large as the others */
#define CODE_FONT "\\fnDejaVu Sans Mono\\b1" /* its zero has a dot */

/* Adds one line of a notice, wrapped if necessary, and returns its height. */
static unsigned add_notice_line(struct page *page, const char *line, double width, unsigned size)
{
    const unsigned lines_before = page->lines;

    page->is_monospaced = strncmp(line, CODE_MARK, strlen(CODE_MARK)) == 0;
    if (page->is_monospaced) {
        const char *code = line + strlen(CODE_MARK);
        unsigned fitting = (unsigned)(width * 100 / (double)(MONOSPACED_WIDTH * strlen(code) + 1));

        size = fitting < size ? size : fitting > CODE_FACTOR * size ? CODE_FACTOR * size : fitting;
        line = code;
    }
    page->used += (size_t)sprintf(page->out + page->used, "{%s\\fs%u}",
                                  page->is_monospaced ? CODE_FONT : "\\fn\\b0", size);
    page->width = (unsigned)(width * 100 / size);
    fill(page, line);
    return (page->lines - lines_before + 1) * size;
}

/* Returns the height of the notice in letters of this size. */
static unsigned write_notice(char *out, const char *text, const struct area *area, unsigned size)
{
    struct page page = {.out = out, .direction = "", .may_split = true};
    char line[YK_SCREEN_NOTICE_MAX + 1];
    unsigned height = 0;

    page.used = (size_t)write_style(out, size, area);
    for (unsigned count = 0; count < YK_NOTICE_LINES_MAX && text[0] != '\0'; count++) {
        size_t length = strcspn(text, "\n");

        if (count > 0) {
            begin_line(&page);
        }
        snprintf(line, sizeof line, "%.*s", (int)length, text);
        height += add_notice_line(&page, line, area->width * WIDTH_SHARE, size);
        text += length + (text[length] == '\n');
    }
    return height;
}

void yk_lettering_write_notice(char out[YK_LETTERING_NOTICE_MAX], const char *text, double aspect)
{
    const struct area area = {HEIGHT * aspect, HEIGHT, 0, true};
    unsigned size = aspect < 1 ? SMALL_PRINT : NOTICE_SIZE;

    while (write_notice(out, text, &area, size) > HEIGHT * NOTICE_TENTHS / 10 && size > SMALLEST) {
        size--;
    }
}
