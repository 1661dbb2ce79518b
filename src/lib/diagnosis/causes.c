/* The table of causes (causes.def), and tracking of when each one begins and ends. */
#include <string.h>

#include "diagnosis/diagnosis.h"

static const char *const names[YK_CAUSE_END] = {
#define YK_CAUSE(NAME, slug, ended) [YK_CAUSE_##NAME] = slug,
#include "diagnosis/causes.def"
#undef YK_CAUSE
};

static const char *const endings[YK_CAUSE_END] = {
#define YK_CAUSE(NAME, slug, ended) [YK_CAUSE_##NAME] = ended,
#include "diagnosis/causes.def"
#undef YK_CAUSE
};

const char *yk_cause_name(enum yk_cause cause)
{
    return names[cause];
}

enum yk_cause yk_cause_parse(const char *name)
{
    for (int cause = YK_CAUSE_NONE + 1; cause < YK_CAUSE_END; cause++) {
        if (strcmp(names[cause], name) == 0) {
            return (enum yk_cause)cause;
        }
    }
    return YK_CAUSE_NONE;
}

bool yk_cause_isolates_host(enum yk_cause cause)
{
    return cause == YK_CAUSE_NETWORK || cause == YK_CAUSE_LOOPBACK || cause == YK_CAUSE_RECEIVING ||
           cause == YK_CAUSE_SENDING;
}

bool yk_cause_explains_silence(enum yk_cause cause)
{
    return (cause >= YK_CAUSE_NETWORK && cause <= YK_CAUSE_RECEIVING) ||
           (cause >= YK_CAUSE_OTHER_KEY && cause <= YK_CAUSE_ALONE);
}

#define BIT(cause) (UINT32_C(1) << (cause))
_Static_assert(YK_CAUSE_END <= 32, "a bit for each cause");

/* The causes that explain why no node is received. */
static const uint32_t unheard = BIT(YK_CAUSE_OTHER_KEY) | BIT(YK_CAUSE_CLOCK_BEHIND) |
                                BIT(YK_CAUSE_OTHERS_AHEAD) | BIT(YK_CAUSE_OTHER_VERSION) |
                                BIT(YK_CAUSE_OTHER_PROGRAM) | BIT(YK_CAUSE_SILENCE) |
                                BIT(YK_CAUSE_ALONE);

void yk_findings_follow(uint32_t *reported, const struct yk_findings *findings, void *owner,
                        void (*report_change)(void *owner, enum yk_cause cause, bool has_begun,
                                              const char *text))
{
    uint32_t found = 0;

    for (size_t i = 0; i < findings->count; i++) {
        const struct yk_finding *finding = &findings->list[i];

        if (((found | *reported) & BIT(finding->cause)) == 0) {
            report_change(owner, finding->cause, true, finding->text);
        }
        found |= BIT(finding->cause);
    }
    if (!findings->is_heard) {
        found |= (found & unheard) == 0 ? *reported & unheard : 0;
        *reported &= ~unheard; /* these end only when a node is received */
    }
    for (int cause = YK_CAUSE_NONE + 1; cause < YK_CAUSE_END; cause++) {
        if ((*reported & ~found & BIT(cause)) != 0) {
            report_change(owner, (enum yk_cause)cause, false, endings[cause]);
        }
    }
    *reported = found;
}
