/* repair - any bytes as a marker or repair datagram: read within bounds, and the same when written
 * and read again. The encoder's datagrams, lost, repeated and altered on their way: nothing waits
 * for ever, and a healthy stream passes afterwards. */
#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "media/packer.h"
#include "screen/ts/repair.h"

#define VIDEO_PID 0x100

static struct {
    struct yk_slice input;
    yk_time now;
    uint8_t counter;
    uint32_t serial; /* makes each packet unique */
    size_t passed;   /* video packets */
    struct yk_packer packer;
    struct yk_framing framing;
    struct yk_pids pids;
    struct yk_reorder reorder;
    struct yk_repair repair;
} world;

static uint8_t next(void)
{
    if (world.input.size == 0) {
        return 0;
    }
    world.input.size--;
    return *world.input.data++;
}

static void check_parsers(struct yk_slice bytes)
{
    struct yk_repair_datagram repair, again;
    struct yk_marker marker, marker_again;
    uint8_t out[YK_REPAIR_SIZE];

    if (yk_repair_read(&repair, bytes)) {
        yk_repair_write(out, &repair);
        FUZZ_CHECK(yk_repair_read(&again, (struct yk_slice){out, bytes.size}) &&
                       yk_block_equal(&again.block, &repair.block) && again.index == repair.index &&
                       memcmp(again.symbol, repair.symbol, YK_SYMBOL_SIZE(repair.block.packets)) ==
                           0,
                   "a repair datagram that was written is read as the same");
    }
    if (bytes.size >= YK_TS_SIZE && yk_marker_read(&marker, bytes.data)) {
        yk_marker_write(out, marker);
        FUZZ_CHECK(yk_marker_read(&marker_again, out) && marker_again.hold_ms == marker.hold_ms,
                   "a marker that was written is read as the same");
    }
}

static void see_packet(void *context, struct yk_slice packet)
{
    (void)context;
    world.passed += (packet.data[1] & 0x1f) == VIDEO_PID >> 8;
    (void)yk_pids_handle(&world.pids, packet.data);
}

static void see_datagram(void *context, struct yk_slice datagram)
{
    (void)yk_framing_handle(&world.framing, datagram, (struct yk_ts_sink){see_packet, context});
}

/* Without input, it delivers each datagram once and unchanged. */
static void transmit(void *context, struct yk_slice datagram)
{
    uint8_t how = next();
    size_t size = how == 255 ? datagram.size - next() % datagram.size : datagram.size;
    uint8_t *exact = malloc(size); /* so that a sanitizer sees a read beyond it */

    (void)context;
    FUZZ_CHECK(exact != NULL, "there is memory");
    memcpy(exact, datagram.data, size);
    for (int edits = how / 64; edits > 0; edits--) {
        size_t at = how % 8 < 4 ? next() % 16u : next() * 6u;

        exact[at % size] = next();
    }
    check_parsers((struct yk_slice){exact, size});
    for (int copies = (how + 1) % 3; copies > 0; copies--) {
        yk_pids_advance(&world.pids, world.now);
        yk_repair_handle(&world.repair, (struct yk_slice){exact, size}, world.now);
    }
    free(exact);
}

static void send_frame(size_t packets)
{
    for (size_t i = 0; i < packets; i++) {
        uint8_t packet[YK_TS_SIZE] = "\x47\x41\0\x10\0\0\1\xe0\0\0\x80\0\0";

        packet[1] = i == 0 ? 0x41 : 0x01;
        packet[3] |= world.counter++ & 0xf;
        world.serial++;
        memcpy(packet + 20, &world.serial, sizeof world.serial);
        yk_packer_add(&world.packer, packet);
    }
    yk_packer_end_frame(&world.packer, (struct yk_marker){.has_whole_frames = true}, world.now);
}

static void check_network(struct yk_slice input)
{
    static const yk_time steps[] = {0, 33 * YK_MS, 200 * YK_MS, 3 * YK_SECOND};

    memset(&world, 0, offsetof(__typeof__(world), pids));
    world.input = input;
    world.now = YK_SECOND;
    world.packer.send = transmit;
    yk_pids_init(&world.pids);
    yk_reorder_init(&world.reorder, &world.pids, &world.framing,
                    (struct yk_ts_sink){see_datagram, NULL});
    yk_repair_init(&world.repair, &world.reorder);
    while (world.input.size > 0) {
        world.now += steps[next() % 4];
        send_frame(1 + (size_t)next());
    }
    world.now += YK_REPAIR_WAIT;
    yk_repair_expire(&world.repair, world.now);
    FUZZ_CHECK(world.repair.held_count == 0, "no datagram waits for ever");
    for (int frame = 0; frame < 4; frame++) {
        world.now += YK_REORDER_WAIT_MAX;
        world.passed = 0;
        send_frame(20);
    }
    FUZZ_CHECK(world.passed == 20, "a healthy stream passes at once");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_parsers((struct yk_slice){data, size});
    check_network((struct yk_slice){data, size});
    return 0;
}
