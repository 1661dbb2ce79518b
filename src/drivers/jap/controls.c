#include "drivers/jap/controls.h"

#include <stdio.h>
#include <string.h>

#include "core/wire/identify_event.h"
#include "core/wire/json.h"

#define UNREACHED_PAUSE (2 * YK_SECOND)

void yk_jap_controls_init(struct yk_jap_controls *controls, uint8_t hdmi_input)
{
    *controls = (struct yk_jap_controls){.hdmi_input = hdmi_input};
}

static void start(struct yk_jap_job *job, enum yk_jap_ask ask)
{
    *job = (struct yk_jap_job){.progress = YK_JAP_WORKING, .ask = ask};
}

void yk_jap_controls_power(struct yk_jap_controls *controls, bool is_on)
{
    controls->is_on = is_on;
    controls->selections = is_on && controls->hdmi_input != 0 ? 2 : 0;
    start(&controls->jobs[YK_JAP_POWER], YK_JAP_ASK_POWER);
}

void yk_jap_controls_rotate(struct yk_jap_controls *controls, uint16_t degrees)
{
    struct yk_jap_job *job = &controls->jobs[YK_JAP_ROTATE];

    if (job->progress == YK_JAP_UNUSED || controls->degrees != degrees) {
        controls->degrees = degrees;
        start(job, YK_JAP_ASK_ROTATION);
    }
}

/* The device's API is made of shell scripts, and its quoting is not documented. */
static bool is_harmless(unsigned char byte, bool is_first)
{
    return byte >= 0x80 || (byte >= '0' && byte <= '9') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= 'a' && byte <= 'z') || (!is_first && strchr(" +,-./:_", byte) != NULL);
}

void yk_jap_controls_text(struct yk_jap_controls *controls, const char *text)
{
    static const char separator[] = " - ";
    char line[sizeof controls->text] = "";
    size_t size = yk_utf8_cut(yk_slice_of(text), sizeof line - sizeof separator), used = 0;
    bool has_separator = false;

    for (size_t i = 0; i < size; i++) {
        if (is_harmless((unsigned char)text[i], used == 0)) {
            line[used++] = text[i];
        } else if (text[i] == '\n' && used > 0 && !has_separator) {
            memcpy(line + used, separator, strlen(separator));
            used += strlen(separator);
            has_separator = true;
        }
    }
    if (strcmp(line, controls->text) == 0) {
        return;
    }
    memcpy(controls->text, line, sizeof line);
    if (used == 0 && controls->jobs[YK_JAP_TEXT].progress == YK_JAP_UNSUPPORTED) {
        controls->jobs[YK_JAP_TEXT].progress = YK_JAP_UNUSED; /* there is nothing to remove */
    } else {
        start(&controls->jobs[YK_JAP_TEXT], YK_JAP_ASK_OSD);
    }
}

/* Power is not repeated: that command may be hours old. */
void yk_jap_controls_new_model(struct yk_jap_controls *controls)
{
    if (controls->jobs[YK_JAP_POWER].progress == YK_JAP_UNSUPPORTED) {
        controls->jobs[YK_JAP_POWER].progress = YK_JAP_UNUSED;
    }
    if (controls->jobs[YK_JAP_ROTATE].progress != YK_JAP_UNUSED) {
        start(&controls->jobs[YK_JAP_ROTATE], YK_JAP_ASK_ROTATION);
    }
}

/* ---- the next request */

static void write_body(char *body, const struct yk_jap_controls *controls, enum yk_jap_ask ask)
{
    switch (ask) {
    case YK_JAP_ASK_POWER:
        snprintf(body, YK_JAP_COMMAND_MAX, "%s", controls->is_on ? "on" : "off");
        break;
    case YK_JAP_ASK_CEC: /* Active Source, to all, with the input's physical address */
        snprintf(body, YK_JAP_COMMAND_MAX, "\"EF 82 %X0 00\"", controls->hdmi_input);
        break;
    case YK_JAP_ASK_ROTATE:
        snprintf(body, YK_JAP_COMMAND_MAX, "%u", controls->degrees);
        break;
    case YK_JAP_ASK_OSD: /* the timeout removes the text if the agent stops first */
        snprintf(body, YK_JAP_COMMAND_MAX, "{\"string\":\"%s\",\"timeout\":%d}", controls->text,
                 controls->text[0] != '\0' ? YK_IDENTIFY_SECONDS_MAX : 1);
        break;
    default:
        body[0] = '\0';
        break;
    }
}

bool yk_jap_controls_next(struct yk_jap_controls *controls, yk_time now, enum yk_jap_ask *ask,
                          char body[YK_JAP_COMMAND_MAX])
{
    bool is_found = false;

    for (size_t i = 0; i < YK_JAP_CONTROL_END; i++) {
        struct yk_jap_job *job = &controls->jobs[i];

        job->is_asked = !is_found && job->progress == YK_JAP_WORKING && job->due <= now;
        if (job->is_asked) {
            is_found = true;
            *ask = job->ask;
            write_body(body, controls, job->ask);
        }
    }
    return is_found;
}

yk_time yk_jap_controls_deadline(const struct yk_jap_controls *controls)
{
    yk_time deadline = YK_TIME_NEVER;

    for (size_t i = 0; i < YK_JAP_CONTROL_END; i++) {
        const struct yk_jap_job *job = &controls->jobs[i];

        if (job->progress == YK_JAP_WORKING && job->due < deadline) {
            deadline = job->due;
        }
    }
    return deadline;
}

/* ---- answers */

static void retry(struct yk_jap_job *job, yk_time now)
{
    job->due = now + (YK_SECOND << job->failures);
    if (++job->failures == YK_JAP_ATTEMPTS) {
        job->progress = YK_JAP_FAILED;
    }
}

static void on_success(struct yk_jap_controls *controls, struct yk_jap_job *job,
                       const struct yk_jap_answer *answer, yk_time now)
{
    if (answer->ask == YK_JAP_ASK_ROTATE) {
        job->ask = YK_JAP_ASK_ROTATION;
        job->due = now + YK_SECOND;
    } else if (answer->ask == YK_JAP_ASK_ROTATION && answer->rotation != controls->degrees) {
        job->ask = YK_JAP_ASK_ROTATE;
        retry(job, now);
        job->due = now;
    } else if (job == &controls->jobs[YK_JAP_POWER] && controls->selections > 0) {
        controls->selections--;
        job->due = job->ask == YK_JAP_ASK_CEC ? now + YK_JAP_SELECT_AGAIN : now;
        job->ask = YK_JAP_ASK_CEC;
    } else {
        job->progress = YK_JAP_DONE;
    }
}

void yk_jap_controls_answer(struct yk_jap_controls *controls, const struct yk_jap_answer *answer,
                            yk_time now)
{
    for (size_t i = 0; i < YK_JAP_CONTROL_END; i++) {
        struct yk_jap_job *job = &controls->jobs[i];

        if (!job->is_asked) {
            continue;
        }
        job->is_asked = false;
        if (answer->fate == YK_JAP_ANSWERED) {
            on_success(controls, job, answer, now);
        } else if (answer->fate == YK_JAP_UNSENT) {
            job->due = now + UNREACHED_PAUSE; /* until the tuner finds it offline, or it returns */
        } else if (answer->is_unsupported) {
            /* A model that cannot select the input has still switched the TV on. */
            job->progress = answer->ask == YK_JAP_ASK_CEC ? YK_JAP_DONE : YK_JAP_UNSUPPORTED;
        } else {
            retry(job, now);
        }
    }
}
