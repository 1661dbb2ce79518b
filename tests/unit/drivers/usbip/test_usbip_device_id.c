#include "drivers/usbip/source/device_id.h"
#include "lib/suite.h"

START_TEST(each_usual_form_gives_the_same_id)
{
    static const char *const forms[] = {"046d:c31c",        "046D:C31C",   "0x046d:0xc31c",
                                        "0X46D:0XC31C",     "0x046d:c31c", " 046d : c31c ",
                                        "VID_046D&PID_C31C"};
    uint16_t vendor, product;

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        vendor = product = 0;
        ck_assert_pstr_eq(yk_usbip_device_id_parse(forms[i], &vendor, &product), "");
        ck_assert_uint_eq(vendor, 0x046d);
        ck_assert_uint_eq(product, 0xc31c);
    }
    ck_assert_pstr_eq(yk_usbip_device_id_parse("0x046d:0xc31c:A1", &vendor, &product), ":A1");
}
END_TEST

START_TEST(other_text_is_not_an_id)
{
    static const char *const forms[] = {
        "",           "1-1.2",          "046d",     "046d:",     "0x:0x",
        "1133:49948", "0x1046d:0xc31c", "46d:c31c", "046d c31c", "PID_C31C&VID_046D"};
    uint16_t vendor, product;

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        ck_assert_msg(yk_usbip_device_id_parse(forms[i], &vendor, &product) == NULL, "%s",
                      forms[i]);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_usual_form_gives_the_same_id,
        other_text_is_not_an_id,
        NULL,
    };

    return suite_main("usbip device ID", tests);
}
