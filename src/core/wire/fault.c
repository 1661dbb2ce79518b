#include "core/wire/fault.h"

#include "core/wire/json.h"

/* Only tools/gen-faults reads the links. */
#define LINK_LOG
#define LINK_FILES
#define LINK_RENEW
#define LINK_FIELD(text, field)

static const struct yk_fault_info table[YK_FAULT_END] = {
    {.code = "ok", .label = "", .detail = "", .remedy = "", .box_remedy = ""},
#define YK_FAULT(NAME, CODE, OWNER, IMPACT, ...) \
    {.code = CODE, .owner = YK_BLAME_##OWNER, .impact = YK_IMPACT_##IMPACT, .label = __VA_ARGS__},
#include "core/wire/faults.def"
#undef YK_FAULT
};

const struct yk_fault_info *yk_fault_info(enum yk_fault fault)
{
    return &table[fault];
}

bool yk_fault_is(enum yk_fault fault, unsigned classes)
{
    return (table[fault].is & classes) != 0;
}

enum yk_fault yk_fault_parse(struct yk_slice code)
{
    for (enum yk_fault fault = YK_FAULT_FIRST_ANNOUNCED; fault < YK_FAULT_END; fault++) {
        if (yk_slice_equal(code, yk_slice_of(table[fault].code))) {
            return fault;
        }
    }
    return YK_FAULT_UNKNOWN;
}

enum yk_fault yk_warning_parse(struct yk_slice code)
{
    enum yk_fault fault = yk_fault_parse(code);

    return table[fault].impact == YK_IMPACT_NONE ? fault : YK_FAULT_UNKNOWN_WARNING;
}

#define WORDS (sizeof(yk_faults) / sizeof(uint32_t))
#define WORD(fault) ((unsigned)(fault) / 32)
#define BIT(fault) (UINT32_C(1) << ((unsigned)(fault) % 32))

yk_faults yk_faults_from(const enum yk_fault *list)
{
    yk_faults faults = YK_NO_FAULTS;

    for (; *list != YK_FAULT_END; list++) {
        yk_faults_add(&faults, *list);
    }
    return faults;
}

void yk_faults_add(yk_faults *faults, enum yk_fault fault)
{
    if (fault >= YK_FAULT_FIRST_ANNOUNCED) {
        faults->words[WORD(fault)] |= BIT(fault);
    }
}

bool yk_faults_has(yk_faults faults, enum yk_fault fault)
{
    return (faults.words[WORD(fault)] & BIT(fault)) != 0;
}

bool yk_faults_any(yk_faults faults)
{
    return !yk_faults_equal(faults, YK_NO_FAULTS);
}

bool yk_faults_equal(yk_faults a, yk_faults b)
{
    uint32_t difference = 0;

    for (size_t i = 0; i < WORDS; i++) {
        difference |= a.words[i] ^ b.words[i];
    }
    return difference == 0;
}

yk_faults yk_faults_merge(yk_faults a, yk_faults b)
{
    for (size_t i = 0; i < WORDS; i++) {
        a.words[i] |= b.words[i];
    }
    return a;
}

yk_faults yk_faults_common(yk_faults a, yk_faults b)
{
    for (size_t i = 0; i < WORDS; i++) {
        a.words[i] &= b.words[i];
    }
    return a;
}

yk_faults yk_faults_without(yk_faults a, yk_faults b)
{
    for (size_t i = 0; i < WORDS; i++) {
        a.words[i] &= ~b.words[i];
    }
    return a;
}

enum yk_fault yk_faults_next(yk_faults *faults)
{
    for (unsigned i = 0; i < WORDS; i++) {
        if (faults->words[i] != 0) {
            enum yk_fault fault = 32 * i + (unsigned)__builtin_ctz(faults->words[i]);

            faults->words[i] &= ~BIT(fault);
            return fault;
        }
    }
    return YK_FAULT_NONE;
}

yk_faults yk_faults_in(yk_faults faults, unsigned classes)
{
    yk_faults found = YK_NO_FAULTS;

    while (yk_faults_any(faults)) {
        enum yk_fault fault = yk_faults_next(&faults);

        if (yk_fault_is(fault, classes)) {
            yk_faults_add(&found, fault);
        }
    }
    return found;
}

enum yk_fault yk_caution_in(yk_faults warnings)
{
    enum yk_fault caution = YK_FAULT_NONE;

    while (yk_faults_any(warnings)) {
        enum yk_fault warning = yk_faults_next(&warnings);

        if (yk_fault_info(warning)->hint != NULL &&
            (caution == YK_FAULT_NONE || yk_fault_info(caution)->owner == YK_BLAME_SOURCE)) {
            caution = warning;
        }
    }
    return caution;
}

yk_faults yk_faults_split(yk_faults *faults)
{
    yk_faults taken = YK_NO_FAULTS;

    for (enum yk_fault fault = YK_FAULT_FIRST_IN_WARNINGS; fault < YK_FAULT_END; fault++) {
        taken.words[WORD(fault)] |= faults->words[WORD(fault)] & BIT(fault);
        faults->words[WORD(fault)] &= ~BIT(fault);
    }
    return taken;
}

void yk_faults_write(struct yk_json_writer *writer, const char *key, yk_faults faults)
{
    yk_json_key(writer, key);
    yk_json_open(writer, '[');
    while (yk_faults_any(faults)) {
        yk_json_string(writer, yk_slice_of(table[yk_faults_next(&faults)].code));
    }
    yk_json_close(writer, ']');
}
