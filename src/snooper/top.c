#include "snooper/top.h"

#include <stdio.h>
#include <string.h>

#include "base/escape.h"
#include "monitor/history_words.h"

void yk_top_add_event(struct yk_top *top, const struct yk_site *site, struct yk_timestamp at,
                      const struct yk_history_entry *entry)
{
    struct yk_top_event *event = &top->events[top->event_count++ % YK_TOP_EVENTS_MAX];
    char label[YK_LABEL_MAX], text[YK_HISTORY_TEXT_MAX], line[sizeof label + sizeof text + 2];

    snprintf(line, sizeof line, "%s  %s", yk_history_label(label, site, entry),
             yk_history_text(text, site, entry));
    event->at = at;
    event->severity = yk_severity_of_entry(entry);
    yk_escape(event->words, sizeof event->words, line, strlen(line));
}
