#include "snooper/top.h"

#include <stdio.h>

#include "monitor/words.h"

void yk_top_changed(struct yk_top *top, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change)
{
    struct yk_top_event *event = &top->events[top->event_count++ % YK_TOP_EVENTS_MAX];
    char words[YK_TEXT_MAX_BYTES];
    struct yk_slice text;

    yk_change_text(words, snoop->observer, change);
    text = yk_slice_of(words);
    text.size = yk_utf8_cut(text, sizeof event->words - 1);
    *event = (struct yk_top_event){
        .at = at, .severity = yk_severity_of_change(change), .id = change->id};
    memcpy(event->words, text.data, text.size);
}
