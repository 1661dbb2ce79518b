#include "core/wire/fault.h"

#include "core/wire/json.h"

static const struct yk_fault_info table[YK_FAULT_END] = {
    {"ok", YK_BLAME_NODE, YK_IMPACT_NONE, "", "", ""},
#define YK_FAULT(NAME, code, owner, impact, label, detail, remedy) \
    {code, YK_BLAME_##owner, YK_IMPACT_##impact, label, detail, remedy},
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

enum yk_fault yk_faults_next(yk_faults *faults)
{
    for (enum yk_fault fault = YK_FAULT_FIRST_ANNOUNCED; fault < YK_FAULT_END; fault++) {
        if ((*faults & YK_FAULT_BIT(fault)) != 0) {
            *faults &= ~YK_FAULT_BIT(fault);
            return fault;
        }
    }
    return YK_FAULT_NONE;
}

void yk_faults_write(struct yk_json_writer *writer, yk_faults faults)
{
    yk_json_key(writer, "faults");
    yk_json_open(writer, '[');
    while (faults != 0) {
        yk_json_string(writer, yk_slice_of(table[yk_faults_next(&faults)].code));
    }
    yk_json_close(writer, ']');
}
