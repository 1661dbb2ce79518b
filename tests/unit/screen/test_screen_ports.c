#include <stdio.h>
#include <stdlib.h>

#include "lib/suite.h"
#include "screen/ports.h"

#define EDID_BLOCK 128

/* Mode lists are in the kernel's order: the preferred one (*) first, then by area and rate. */
#define CINEMA_600 "4096x2160@60 4096x2160@59.94 4096x2160@50 "
#define CINEMA "4096x2160@30 4096x2160@29.97 4096x2160@25 4096x2160@24 "
#define UHD_600 "3840x2160@60 3840x2160@59.94 3840x2160@50 "
#define UHD "3840x2160@30 3840x2160@29.97 3840x2160@25 3840x2160@24 "
#define HD                                                                                 \
    "1920x1080@120 1920x1080@100 1920x1080@60 1920x1080i@60 1920x1080@59.94 1920x1080@50 " \
    "1920x1080i@50 1920x1080@24 "                                                          \
    "1680x1050@59.88 1280x1024@75.02 1280x720@60 1280x720@50 1024x768@60 720x576@50 640x480@59.94"

static struct yk_port port_with(const char *modes)
{
    struct yk_port port = {0};
    char word[32];
    int size;

    for (; sscanf(modes, "%31s%n", word, &size) == 1; modes += size) {
        port.modes[port.mode_count++] = (struct yk_port_mode){
            .width = (uint16_t)strtoul(word, NULL, 10),
            .height = (uint16_t)strtoul(strchr(word, 'x') + 1, NULL, 10),
            .millihertz = (uint32_t)(strtod(strchr(word, '@') + 1, NULL) * 1000 + 0.5),
            .is_interlaced = strchr(word, 'i') != NULL,
            .is_preferred = strchr(word, '*') != NULL};
    }
    return port;
}

static void is_chosen(const char *modes, const char *wanted, const char *expected, bool is_missing)
{
    struct yk_port port = port_with(modes);
    struct yk_port_mode want = port_with(expected).modes[0], got;
    bool missing;

    got = port.modes[yk_port_choose_mode(&port, wanted, &missing)];
    ck_assert_msg(got.width == want.width && got.height == want.height &&
                      got.millihertz == want.millihertz && got.is_interlaced == want.is_interlaced,
                  "%ux%u%s at %u mHz instead of %s, from %s", got.width, got.height,
                  got.is_interlaced ? "i" : "", got.millihertz, expected, modes);
    ck_assert_int_eq(missing, is_missing);
}

static void is_default(const char *modes, const char *expected)
{
    is_chosen(modes, "", expected, false);
}

START_TEST(a_4k_tv_on_a_600_mhz_port_gets_60_hz)
{
    is_default("3840x2160@60* " CINEMA_600 CINEMA UHD_600 UHD HD, "3840x2160@60");
    is_default("3840x2160@30* " CINEMA_600 CINEMA UHD_600 UHD HD, "3840x2160@60");
    is_default("4096x2160@60* " CINEMA_600 CINEMA UHD_600 UHD HD, "3840x2160@60");
    is_default("3840x2160@30* " CINEMA UHD HD, "1920x1080@60"); /* its input is limited */
    is_default("3840x2160@30* " CINEMA UHD "2560x1440@59.95 " HD, "2560x1440@59.95");
    is_default("1920x1080@60* " CINEMA_600 UHD_600 HD, "1920x1080@60");
    is_default("3840x2160@50* 3840x2160@25 " HD, "3840x2160@50");
}
END_TEST

START_TEST(a_4k_tv_on_a_300_mhz_port_gets_60_hz)
{
    is_default("3840x2160@30* " CINEMA UHD HD, "1920x1080@60");
    /* The kernel has dropped the preferred mode. */
    is_default(UHD HD, "1920x1080@60");
    is_default(CINEMA UHD HD, "1920x1080@60");
    is_default("4096x2160@24 " UHD HD, "1920x1080@60");
    is_default("4096x2160@24* " UHD "2048x1080@60 " HD, "1920x1080@60");
}
END_TEST

START_TEST(other_displays_keep_their_shape)
{
    is_default("1920x1080@50* " HD, "1920x1080@60");
    is_default("1360x768@60.02* " HD, "1360x768@60.02");
    is_default("1920x1080i@60* 1280x720@60 640x480@60", "1280x720@60");
    is_default("2560x1440@144* 2560x1440@120 2560x1440@59.95 " HD, "2560x1440@59.95");
    is_default("1080x1920@60* " HD, "1080x1920@60");
    is_default("2160x3840@30* 1920x1080@60 1080x1920@60", "1080x1920@60");
    is_default("3440x1440@49.99* " UHD "2560x1080@60 " HD, "3440x1440@49.99");
    is_default("3440x1440@30* " UHD "2560x1440@60 2560x1080@60 " HD, "2560x1080@60");
}
END_TEST

START_TEST(a_display_without_a_suitable_mode_gets_its_best)
{
    is_default("1920x1080i@50* 1920x1080i@60 720x576i@50 640x480@60", "1920x1080i@60");
    is_default("3840x2160@24* " CINEMA UHD "1920x1080@30 640x480@60", "3840x2160@30");
    is_default(CINEMA, "4096x2160@30");
    is_default("1024x768@60 800x600@60.32 848x480@60 640x480@59.94", "1024x768@60"); /* no EDID */
    is_default("0x0@0", "0x0@0");
}
END_TEST

START_TEST(a_wanted_mode_is_used_or_reported_as_missing)
{
    is_chosen("3840x2160@60* " UHD HD, "1920x1080@50", "1920x1080@50", false);
    is_chosen("3840x2160@60* " UHD HD, "3840x2160@24", "3840x2160@24", false);
    is_chosen("1920x1080i@60* 1920x1080@59.94 1920x1080@60", "1920x1080@60", "1920x1080@60", false);
    is_chosen("1920x1080@59.94", "1920x1080@60", "1920x1080@59.94", false);
    is_chosen(UHD HD, "3840x2160@60", "1920x1080@60", true);
    is_chosen("1280x720@60* 1920x1080i@50", "1920x1080@50", "1280x720@60", true);
    is_chosen(HD, "%s\n", "1920x1080@60", true);
}
END_TEST

START_TEST(modes_are_listed_once_with_those_of_the_tvs_shape_first)
{
    struct yk_port port =
        port_with("3840x2160@30* 4096x2160@24 3840x2160@60 3840x2160@29.97 1920x1080@60 "
                  "1920x1080@59.94 1920x1080i@50 1024x768@60 1280x720@50");
    char list[200];

    yk_port_list_modes(&port, list, sizeof list);
    ck_assert_str_eq(list,
                     "3840x2160@60 3840x2160@30 1920x1080@60 1280x720@50 4096x2160@24 1024x768@60");
    yk_port_list_modes(&port, list, 40);
    ck_assert_str_eq(list, "3840x2160@60 3840x2160@30");
    port = port_with("1920x1080i@50");
    yk_port_list_modes(&port, list, sizeof list);
    ck_assert_str_eq(list, "");
}
END_TEST

static void make_edid(uint8_t edid[EDID_BLOCK], size_t descriptor, const char name[13])
{
    memset(edid, 0, EDID_BLOCK);
    memset(edid + 1, 0xff, 6);
    edid[54 + 18 * descriptor + 3] = 0xfc;
    memcpy(edid + 54 + 18 * descriptor + 5, name, 13);
    for (size_t i = 0; i < EDID_BLOCK - 1; i++) {
        edid[EDID_BLOCK - 1] -= edid[i];
    }
}

static void is_read(const uint8_t *edid, size_t size, bool is_valid, const char *name)
{
    struct yk_port port = {.has_edid = true, .tv = "old"};

    yk_port_read_edid(&port, (struct yk_slice){edid, size});
    ck_assert_int_eq(port.has_edid, is_valid);
    ck_assert_str_eq(port.tv, name);
}

START_TEST(the_name_of_a_tv_is_plain_text_from_a_valid_edid)
{
    uint8_t edid[EDID_BLOCK];

    make_edid(edid, 0, "LG TV  \n     ");
    is_read(edid, sizeof edid, true, "LG TV");
    make_edid(edid, 3, "A\033[2J\t\x7f\xff<b>%s");
    is_read(edid, sizeof edid, true, "A?[2J?\?\?<b>%s");
    is_read(edid, sizeof edid - 1, false, "");
    is_read(NULL, 0, false, "");
    edid[20]++;
    is_read(edid, sizeof edid, false, "");
    memset(edid, 0, sizeof edid); /* its checksum is right */
    is_read(edid, sizeof edid, false, "");
}
END_TEST

START_TEST(a_tv_comes_before_a_panel_or_a_port_that_only_seems_connected)
{
    static struct yk_ports ports = {
        .ports = {{.kind = YK_PORT_ANALOG, .mode_count = 1},
                  {.kind = YK_PORT_BUILT_IN, .has_edid = true, .mode_count = 1},
                  {.kind = YK_PORT_DIGITAL, .has_edid = true}, /* not probed yet */
                  {.kind = YK_PORT_DIGITAL, .mode_count = 1},
                  {.kind = YK_PORT_ANALOG, .has_edid = true, .mode_count = 1},
                  {.kind = YK_PORT_DIGITAL, .has_edid = true, .mode_count = 1}}};
    const int any[] = {-1, 0, 1, 1, 3, 4, 4}, only_tv[] = {-1, -1, -1, -1, 3, 4, 4};

    for (ports.count = 0; ports.count < sizeof any / sizeof *any; ports.count++) {
        ck_assert_ptr_eq(yk_ports_choose(&ports, false),
                         any[ports.count] < 0 ? NULL : &ports.ports[any[ports.count]]);
        ck_assert_ptr_eq(yk_ports_choose(&ports, true),
                         only_tv[ports.count] < 0 ? NULL : &ports.ports[only_tv[ports.count]]);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_4k_tv_on_a_600_mhz_port_gets_60_hz,
                                  a_4k_tv_on_a_300_mhz_port_gets_60_hz,
                                  other_displays_keep_their_shape,
                                  a_display_without_a_suitable_mode_gets_its_best,
                                  a_wanted_mode_is_used_or_reported_as_missing,
                                  modes_are_listed_once_with_those_of_the_tvs_shape_first,
                                  the_name_of_a_tv_is_plain_text_from_a_valid_edid,
                                  a_tv_comes_before_a_panel_or_a_port_that_only_seems_connected,
                                  NULL};

    return suite_main("screen ports", tests);
}
