/* language.h - ISO 639 language codes, as users type them and as audio tracks carry them. */
#pragma once

#include <stdbool.h>

#define YK_LANGUAGE_MAX 4 /* bytes, terminated */
#define YK_LANGUAGE_TAG_MAX sizeof "yue-Hant-419"

/* Writes the ISO 639-2/T form of a code: "deu" for "de", "GER" and "deu". Any three letters are
 * accepted, since broadcasters use private codes such as "qaa". False for other text. */
bool yk_language_parse(char out[YK_LANGUAGE_MAX], const char *code);
/* Writes the BCP 47 tag for a code with an optional script and region, as browsers spell it: "de-AT"
 * for "de_at" and "ger-AT". False for other text. */
bool yk_language_parse_tag(char out[YK_LANGUAGE_TAG_MAX], const char *text);
/* True when both name the same language. `tag` may be NULL, or have a region ("de-AT"). */
bool yk_language_matches(const char *wanted, const char *tag);
/* True for the codes with which French and British broadcasters mark audio description. */
bool yk_language_is_description(const char *tag);
