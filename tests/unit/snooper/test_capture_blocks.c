/* pcapng files, as Wireshark and mergecap write them. */
#include <string.h>

#include "lib/suite.h"
#include "unit/capture_rig.h"
#include "unit/files.h"

#define AFTER_START UINT64_C(1796018523) /* seconds */

static bool is_swapped;

static void put16(uint16_t value)
{
    capture_put_u16(is_swapped ? __builtin_bswap16(value) : value);
}

static void put32(uint32_t value)
{
    capture_put_u32(is_swapped ? __builtin_bswap32(value) : value);
}

static void put_block(uint32_t type, size_t size)
{
    put32(type);
    put32((uint32_t)size + 12);
}

static void begin_file(bool swapped)
{
    capture.used = 0;
    is_swapped = swapped;
    put_block(0x0a0d0d0a, 16);
    put32(0x1a2b3c4d);
    put16(1);
    put16(0);
    put32(UINT32_MAX); /* the length of the section is unknown */
    put32(UINT32_MAX);
    put32(28);
}

static void put_interface(uint16_t link, uint32_t snap)
{
    put_block(1, 8);
    put16(link);
    put16(0);
    put32(snap);
    put32(20);
}

/* An interface whose clock counts nanoseconds and has an offset. */
static void put_exact_interface(uint16_t link, uint32_t offset)
{
    put_block(1, 8 + 8 + 12 + 4);
    put16(link);
    put16(0);
    put32(0);
    put16(9);
    put16(1);
    capture_put("\x09\0\0\0", 4);
    put16(14);
    put16(8);
    put32(is_swapped ? 0 : offset);
    put32(is_swapped ? offset : 0);
    put32(0);
    put32(8 + 8 + 12 + 4 + 12);
}

static void put_packet(uint32_t interface, uint64_t ticks, const struct capture_packet *packet)
{
    size_t padding = (4 - packet->size % 4) % 4;

    put_block(6, 20 + packet->size + padding);
    put32(interface);
    put32((uint32_t)(ticks >> 32));
    put32((uint32_t)ticks);
    put32((uint32_t)packet->size);
    put32((uint32_t)packet->size);
    capture_put(packet->bytes, packet->size);
    capture_put("\0\0\0", padding);
    put32((uint32_t)(20 + packet->size + padding + 12));
}

static struct capture_packet on_ethernet(const char *text)
{
    struct capture_packet packet = {.size = 0};

    capture_add(&packet, (uint8_t[12]){0}, 12);
    capture_add_be16(&packet, 0x0800);
    capture_add_ip(&packet, text, capture_group.port, 0, 0);
    return packet;
}

START_TEST(interfaces_of_different_kinds_are_read_together)
{
    for (int swapped = 0; swapped < 2; swapped++) {
        struct capture_packet raw = capture_plain("raw"), framed = on_ethernet("framed");
        struct capture_packet usb = capture_plain("not IP, whatever it looks like");

        begin_file(swapped == 1);
        put_interface(249, 0); /* USBPCAP */
        put_interface(CAPTURE_LINK_ETHERNET, 65535);
        put_interface(CAPTURE_LINK_RAW, 262144);
        put_packet(2, AFTER_START * 1000000, &raw);
        put_packet(0, AFTER_START * 1000000, &usb);
        put_packet(1, AFTER_START * 1000000 + 2500000, &framed);
        capture_open_file();
        capture_expect("raw");
        ck_assert_int_eq(capture.got.wall.unix_ns, (int64_t)(AFTER_START * YK_SECOND));
        capture_expect("framed");
        ck_assert_uint_eq(capture.got.now - capture.got.wall.at, 2500 * YK_MS);
        capture_expect_end();
    }
}
END_TEST

START_TEST(an_interface_may_count_time_its_own_way)
{
    for (int swapped = 0; swapped < 2; swapped++) {
        struct capture_packet raw = capture_plain("raw");

        begin_file(swapped == 1);
        put_exact_interface(CAPTURE_LINK_RAW, AFTER_START);
        put_packet(0, 123456789, &raw);
        capture_open_file();
        capture_expect("raw");
        ck_assert_int_eq(capture.got.wall.unix_ns, (int64_t)(AFTER_START * YK_SECOND) + 123456789);
        capture_expect_end();
    }
}
END_TEST

START_TEST(a_file_without_an_interface_that_we_read_is_refused)
{
    struct capture_packet usb = capture_plain("usb");

    begin_file(false);
    put_interface(249, 0);
    put_packet(0, 0, &usb);
    capture_open_file();
    ck_assert_int_eq(yk_capture_next(capture.reader, &capture.got, &capture.why),
                     YK_CAPTURE_BROKEN);
    ck_assert_ptr_nonnull(strstr(capture.why.text, "link type"));
    yk_capture_close(capture.reader);
}
END_TEST

/* For any value in a length and any end of the file. */
START_TEST(a_damaged_file_is_read_up_to_the_damage)
{
    struct capture_packet raw = capture_plain("first");
    size_t whole;

    begin_file(false);
    put_exact_interface(CAPTURE_LINK_RAW, 0);
    put_packet(0, 1, &raw);
    whole = capture.used;
    put_packet(0, 2, &raw);
    for (size_t size = 1; size < capture.used; size++) {
        enum yk_capture_result wanted = size == whole ? YK_CAPTURE_END : YK_CAPTURE_BROKEN;

        capture.reader = yk_capture_open(files_write("c.pcapng", capture.file, size, 0600),
                                         capture_group, NULL, &capture.why);
        ck_assert_ptr_nonnull(capture.reader);
        if (size >= whole) {
            capture_expect("first");
        }
        if (size != 28 && size != 28 + 44) { /* a file that ends between two blocks is whole */
            ck_assert_int_eq(yk_capture_next(capture.reader, &capture.got, &capture.why), wanted);
        }
        yk_capture_close(capture.reader);
    }
    for (size_t at = 0; at < whole; at++) {
        uint8_t was = capture.file[at];

        capture.file[at] = 0xff;
        capture.reader = yk_capture_open(files_write("c.pcapng", capture.file, whole, 0600),
                                         capture_group, NULL, &capture.why);
        while (capture.reader != NULL &&
               yk_capture_next(capture.reader, &capture.got, &capture.why) == YK_CAPTURE_DATAGRAM) {
        }
        yk_capture_close(capture.reader);
        capture.file[at] = was;
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        interfaces_of_different_kinds_are_read_together,
        an_interface_may_count_time_its_own_way,
        a_file_without_an_interface_that_we_read_is_refused,
        a_damaged_file_is_read_up_to_the_damage,
        NULL,
    };

    return suite_main("capture_blocks", tests);
}
