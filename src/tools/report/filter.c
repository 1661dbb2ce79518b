#include "report/filter.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "base/escape.h"
#include "base/process.h"
#include "report/files.h"

#define REMOVED "[removed]"
/* A shorter password may be an ordinary word, and the gaps in the report would give it away. */
#define STORED_MIN 8
#define HOST "[][a-z0-9.:_-]*"

/* The line ends where the first group of a pattern ends. */
static const char *const rules[] = {
    /* A URL with more than a host, unless yk_url_redact has shortened it. */
    "(://)(.+@|@?" HOST "([^][a-z0-9.:_/@ \"',;)-]|/[^. ]|/\\.[^.]|/\\.\\.[^.]))",
    "(^| )[^ ]+:[^ /]+@",
    "((pass(word|phrase|wd)?|pwd|secret|token|key|psk)(=|\" *:)|bearer |authorization:|cookie:)",
    /* Keys, tokens, invitations and adoption codes. */
    "(^|[^a-z0-9+])[a-z0-9+]{28}",
    "(^|[^a-z0-9-])[a-z0-9]{4}-[a-z0-9]{4}-[a-z0-9]{4}($|[^a-z0-9-])",
    /* Quotations from a damaged file, and what the user's own commands print. */
    "( near )'",
    "(" YK_OUTPUT_MARK ")",
};
#define RULE_COUNT (sizeof rules / sizeof *rules)

static regex_t compiled[RULE_COUNT];
static json_t *stored; /* the secrets, as keys */

static void learn(const char *text, const char *ends)
{
    size_t size = strcspn(text, ends);

    if (size >= STORED_MIN) {
        json_object_setn_nocheck(stored, text, size, json_null());
    }
}

static void learn_file(const char *path)
{
    learn(yk_report_read(path), "\r\n");
}

static void learn_member(const char *name, const json_t *value)
{
    const char *text = json_is_string(value) ? json_string_value(value) : "";
    const char *login = strstr(text, "://");

    if (strstr(name, "psk_file") != NULL || strstr(name, "password_file") != NULL) {
        learn_file(text);
    } else if (strcmp(name, "code") == 0 || strcmp(name, "driver.token") == 0) {
        learn(text, "");
    } else if (login != NULL && strcmp(name, "alerts.webhook") == 0 &&
               login[strlen("://")] != ':') {
        learn(login + strlen("://"), "/:"); /* some services put the token in the host name */
    } else if (login != NULL && (login = strchr(login + 1, ':')) != NULL &&
               strchr(login, '@') != NULL) {
        learn(login + 1, "@");
    }
}

static void learn_document(const char *path)
{
    yk_report_each_member(path, learn_member);
}

void yk_filter_open(void)
{
    for (size_t i = 0; i < RULE_COUNT; i++) {
        if (regcomp(&compiled[i], rules[i], REG_EXTENDED | REG_ICASE) != 0) {
            abort(); /* out of memory */
        }
    }
    stored = json_object();
    yk_report_each_file(YK_SITE_FOLDER "/*.{psk,pjlink,pjlink2,password}", learn_file);
    yk_report_each_file("{" YK_SITE_FOLDER "/{,appliances/}*.json," YK_BOX_STATE_FILE "}",
                        learn_document);
}

void yk_filter_close(void)
{
    for (size_t i = 0; i < RULE_COUNT; i++) {
        regfree(&compiled[i]);
    }
    json_decref(stored);
}

const char *yk_filter_line(char out[YK_FILTER_LINE_MAX], const char *line)
{
    size_t size = strlen(line);
    const char *secret;
    json_t *unused;

    for (size_t i = 0; i < RULE_COUNT; i++) {
        regmatch_t found[2];

        if (regexec(&compiled[i], line, 2, found, 0) == 0 && (size_t)found[1].rm_eo < size) {
            size = (size_t)found[1].rm_eo;
        }
    }
    json_object_foreach (stored, secret, unused) {
        const char *found = strstr(line, secret);

        size = found != NULL && found < line + size ? 0 : size; /* its context could give it away */
    }
    yk_escape(out, YK_FILTER_LINE_MAX - strlen(REMOVED), line, size);
    yk_append(out, YK_FILTER_LINE_MAX, "", "%s", line[size] != '\0' ? REMOVED : "");
    return out;
}

int yk_filter_print(const char *line)
{
    return printf("    %s\n", yk_filter_line((char[YK_FILTER_LINE_MAX]){0}, line));
}
