#include "control/panels/line_messages.h"

#include <assert.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/refusal.h"
#include "control/core/messages.h"

/* COMPATIBILITY: never reword the second column. */
static const struct {
    const char *api, *line;
} formats[] = {
    {"%s: unknown preset; did you mean %s?", "%s: is none of the salvos; did you mean %s?"},
    {"%s: unknown preset; check the name", "%s: is none of the salvos; look at their list"},
    {"database %s" YK_MESSAGE_DB_RESTORE "%s",
     "database %sstop yoke-control, put a backup in its place or move it away, and start again%s"},
    {"database %s" YK_MESSAGE_DB_DAMAGED "%s", "database %sis damaged, and is left as it is%s"},
    {"database %s" YK_MESSAGE_DB_BUSY "%s", "database %sis locked by another program%s"},
    {"database %s" YK_MESSAGE_DB_BUSY_REMEDY "%s", "database %send that one%s"},
    {"database %s" YK_MESSAGE_DB_MISSING "%s",
     "database %sit is tried again, so put the file or its folder back%s"},
    {"database %s" YK_MESSAGE_DB_UNWRITABLE "%s",
     "database %sit is tried again, so make room or let it be written%s"},
    {"database %s" YK_MESSAGE_DB_NEWER "%s",
     "database %sis of a newer yoke, and is left as it is%s"},
    {"database %s" YK_MESSAGE_DB_REPLACED "%s", "database %swas replaced while control runs%s"},
    {YK_MESSAGE_COUNTER_EXHAUSTED, "its versions are used up; commission it again"},
    {YK_MESSAGE_SUPERSEDED, "%s has switched it meanwhile"},
    {YK_MESSAGE_REJECTED, "the screen has refused it: %s"},
    {YK_MESSAGE_NO_ENDPOINT,
     "there is no such call, or its name is empty or too long; control.md lists the calls"},
    {YK_MESSAGE_READ_ONLY,
     "%s: is read-only; an admin can take read_only out of the configuration"},
    {"%s " YK_MESSAGE_NO_PERMISSION "; an admin %s", "%s may not do that; an admin %s"},
    {YK_MESSAGE_WRONG_TYPE, "%s: %s is wrong; give %s"},
    {YK_MESSAGE_OUT_OF_RANGE, "%s: %lld is out of range; write an integer from %lld to %lld"},
    {YK_MESSAGE_INVALID_TEXT,
     "%s: \"%s\" cannot be used; give 1 to %zu characters on one line, without blanks at the ends"},
    {YK_MESSAGE_REASON_REQUIRED, "%s: is locked by %s; give a reason, which %s is told"},
    {YK_MESSAGE_NOT_LOCKED, "%s: is not locked; there is nothing to end"},
    {YK_MESSAGE_DEVICE_TYPO, "%s: there is no such %s; did you mean %s?"},
    {YK_MESSAGE_NO_DEVICE, "%s: there is no such %s; give its id or its name"},
    {YK_MESSAGE_AMBIGUOUS, "%s: is the name of %s and of %s; give the id"},
    {YK_MESSAGE_OTHER_ROOM, "%s: is not in a room of %s; ask an admin"},
    {YK_MESSAGE_TOO_LONG, "%s: has more than %zu bytes; give a shorter word"},
    {YK_MESSAGE_NO_MATCH, "%s: stands for no %s of %s; give another pattern or room"},
    {YK_MESSAGE_STOPPING, "control stops; try again when it runs"},
    {YK_MESSAGE_DISK_HUNG,
     "database: the disk does not answer; switching goes on, look at \"dmesg\""},
    {YK_MESSAGE_SWITCH_DENIED, "%s may not switch it"},
    {YK_MESSAGE_NOT_AVAILABLE, "%s is not offered in its room"},
    {YK_MESSAGE_NO_SOURCE, "there is no source %s"},
    {YK_MESSAGE_KIND_MISMATCH, "it is %s, and %s is %s"},
    {YK_MESSAGE_BUSY, "too many switches are under way; try again in a second"},
    {YK_MESSAGE_MANY_MATCHES, "the patterns name the same screens too often; give fewer"},
    {YK_MESSAGE_TWO_SOURCES, "%s: is given two sources; name it once, by itself"},
    {YK_MESSAGE_NO_PREVIOUS, "what it showed before is not known"},
    /* From base/interface.c and net/join.c. */
    {"%s: has no carrier; check the cable and the switch",
     "%s: has no carrier; plug in its cable or switch on the other end"},
    {"%s: is down; run \"ip link set %s up\"", "%s: is down; \"ip link set %s up\" takes it up"},
    {"%s: does not exist; see \"ip -br link\"",
     "%s: does not exist; \"ip -br link\" lists those there are"},
    {"%s: has no IPv4 address; assign one with \"ip address add\"",
     "%s: has no IPv4 address; give it one (\"ip address add\")"},
    {"%s: no local interface has this address; see \"ip -br address\"",
     "%s: no interface of this host has that address; \"ip -br address\" lists those there are"},
    {"%s: lookup failed: %s; try again later", "%s: cannot be looked up: %s; wait"},
    {"%s: cannot join the group: %s; check \"ip -4 route get GROUP\" and \"ip -br address\"",
     "%s: the group cannot be joined: %s; look at \"ip -4 route get\" for the group and at \"ip "
     "-br address\""},
};

/* Returns what follows the %s, %lld or %zu at the start of `format`. */
static const char *skip_conversion(const char *format)
{
    assert(format[0] == '%');
    return format + strcspn(format, "sdu") + 1;
}

/* Returns the end of the argument that starts at `text` and is followed by the format `rest`, or
 * NULL if the text does not match. */
static const char *argument_end(const char *text, const char *rest)
{
    size_t literal = strcspn(rest, "%");
    size_t compared = literal + (rest[literal] == 0); /* the last literal must end the text */

    for (; strncmp(text, rest, compared) != 0; text++) {
        if (*text == 0) {
            return NULL;
        }
    }
    return text;
}

/* If `text` was printed with the format `from`, prints the same arguments with `to`. */
static bool reformat(char out[YK_LINE_MESSAGE_MAX], const char *text, const char *from,
                     const char *to)
{
    out[0] = 0;
    for (;;) {
        size_t expected = strcspn(from, "%"), written = strcspn(to, "%");
        const char *end;

        if (strncmp(text, from, expected) != 0) {
            return false;
        }
        text += expected;
        yk_append(out, YK_LINE_MESSAGE_MAX, "", "%.*s", (int)written, to);
        if (from[expected] == 0) {
            return *text == 0;
        }
        from = skip_conversion(from + expected);
        to = skip_conversion(to + written);
        end = argument_end(text, from);
        if (end == NULL) {
            return false;
        }
        yk_append(out, YK_LINE_MESSAGE_MAX, "", "%.*s", (int)(end - text), text);
        text = end;
    }
}

const char *yk_line_message(char out[YK_LINE_MESSAGE_MAX], const char *message)
{
    char converted[YK_LINE_MESSAGE_MAX];

    snprintf(out, YK_LINE_MESSAGE_MAX, "%s", message != NULL ? message : "");
    /* A database error matches two rows: its cause and its remedy. */
    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++) {
        if (reformat(converted, out, formats[i].api, formats[i].line)) {
            snprintf(out, YK_LINE_MESSAGE_MAX, "%s", converted);
        }
    }
    return out;
}
