#include "core/wire/fault.h"

#include "core/wire/json.h"

static const struct yk_fault_info table[YK_FAULT_END] = {
    {"ok", YK_BLAME_NODE, YK_IMPACT_NONE, "", "", "", ""},
#define YK_FAULT(NAME, code, owner, impact, ...) \
    {code, YK_BLAME_##owner, YK_IMPACT_##impact, __VA_ARGS__},
#include "core/wire/faults.def"
#undef YK_FAULT
};

const struct yk_fault_info *yk_fault_info(enum yk_fault fault)
{
    return &table[fault];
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

#define WORD(fault) ((unsigned)(fault) / 64)
#define BIT(fault) (UINT64_C(1) << ((unsigned)(fault) % 64))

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
    return (faults.words[0] | faults.words[1]) != 0;
}

bool yk_faults_equal(yk_faults a, yk_faults b)
{
    return ((a.words[0] ^ b.words[0]) | (a.words[1] ^ b.words[1])) == 0;
}

yk_faults yk_faults_merge(yk_faults a, yk_faults b)
{
    return (yk_faults){{a.words[0] | b.words[0], a.words[1] | b.words[1]}};
}

yk_faults yk_faults_common(yk_faults a, yk_faults b)
{
    return (yk_faults){{a.words[0] & b.words[0], a.words[1] & b.words[1]}};
}

enum yk_fault yk_faults_next(yk_faults *faults)
{
    for (enum yk_fault fault = YK_FAULT_FIRST_ANNOUNCED; fault < YK_FAULT_END; fault++) {
        if (yk_faults_has(*faults, fault)) {
            faults->words[WORD(fault)] &= ~BIT(fault);
            return fault;
        }
    }
    return YK_FAULT_NONE;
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
