#include "unit/mux_rig.h"

#include <assert.h>

#define PAYLOAD_MAX 182
#define UNIT_MAX 4096
#define FRAME_MAX 300000

struct mux mux;

void mux_start(void)
{
    yk_receiver_start(&mux.receiver, (struct yk_preferences){0});
    mux.from = (struct yk_address){.ip = {10, 0, 0, 7}, .port = 5000};
    mux.now = 100 * YK_SECOND;
    mux.ended = 0;
    memset(mux.programs, 0, sizeof mux.programs);
    mux.programs[0] = (struct mux_program){
        1,
        0x30,
        {{0x100, 0x1b, .frame = BYTES(H264_KEY)}, {0x101, 0x0f, .frame = BYTES(ADTS_FRAME)}}};
}

void mux_send(struct yk_slice datagram)
{
    if (mux.intercept != NULL) {
        mux.intercept(datagram);
    } else {
        mux.ended += yk_receiver_handle(&mux.receiver, mux.from, datagram, mux.now);
    }
}

static uint8_t *put16(uint8_t *at, uint64_t value)
{
    at[0] = (uint8_t)(value >> 8);
    at[1] = (uint8_t)value;
    return at + 2;
}

static uint8_t *put(uint8_t *at, struct yk_slice bytes)
{
    return bytes.size > 0 ? mempcpy(at, bytes.data, bytes.size) : at;
}

struct yk_slice mux_packet(uint16_t pid, bool is_start, struct yk_slice payload)
{
    static uint8_t packet[YK_TS_SIZE];

    assert(payload.size <= PAYLOAD_MAX);
    memset(packet, 0xff, sizeof packet);
    packet[0] = 0x47;
    put16(packet + 1, pid | (is_start ? 0x4000u : 0));
    packet[3] = 0x30 | (mux.counters[pid]++ & 0x0f);
    packet[4] = (uint8_t)(PAYLOAD_MAX + 1 - payload.size);
    packet[5] = mux.flags;
    mux.flags = 0;
    put(packet + sizeof packet - payload.size, payload);
    return (struct yk_slice){packet, sizeof packet};
}

static void send_unit(uint16_t pid, const uint8_t *start, const uint8_t *end, bool is_scrambled)
{
    for (const uint8_t *at = start; at < end; at += PAYLOAD_MAX) {
        struct yk_slice part = {at, end - at < PAYLOAD_MAX ? (size_t)(end - at) : PAYLOAD_MAX};
        uint8_t packet[YK_TS_SIZE];

        put(packet, mux_packet(pid, at == start, part));
        packet[3] |= is_scrambled ? 0x80 : 0;
        mux_send((struct yk_slice){packet, sizeof packet});
    }
}

void mux_seal(uint8_t *section, size_t size)
{
    uint32_t crc = UINT32_MAX;

    put16(section + 1, 0xb000 | (size - 3));
    for (size_t i = 0; i < size - 4; i++) {
        crc ^= (uint32_t)section[i] << 24;
        for (int bit = 0; bit < 8; bit++) {
            crc = crc << 1 ^ (crc >> 31 != 0 ? 0x04c11db7 : 0);
        }
    }
    put16(put16(section + size - 4, crc >> 16), crc);
}

size_t mux_pmt(uint8_t *out, const struct mux_program *program)
{
    uint8_t *at =
        put(put16(put(out, BYTES("\2..")), program->number), BYTES("\xc1\0\0\xff\xff\xf0\0"));

    for (const struct mux_track *track = program->tracks; track->pid != 0; track++) {
        *at++ = track->type;
        at = put16(at, 0xe000u | track->pid);
        at = put(put16(at, 0xf000 | track->descriptors.size), track->descriptors);
    }
    mux_seal(out, (size_t)(at - out) + 4);
    return (size_t)(at - out) + 4;
}

void mux_send_sections(uint16_t pid, struct yk_slice sections)
{
    uint8_t unit[UNIT_MAX] = {0};

    send_unit(pid, unit, put(unit + 1, sections), false);
}

void mux_send_pat(void)
{
    /* As in DVB, the first entry is the network table. */
    uint8_t pat[64], *at = put(pat, BYTES("\0..\0\1\xc1\0\0\0\0\xe0\x10"));

    for (const struct mux_program *program = mux.programs; program->number != 0; program++) {
        at = put16(put16(at, program->number), 0xe000u | program->map_pid);
    }
    mux_seal(pat, (size_t)(at - pat) + 4);
    mux_send_sections(0, (struct yk_slice){pat, (size_t)(at - pat) + 4});
}

void mux_send_tables(void)
{
    uint8_t pmt[UNIT_MAX];

    mux_send_pat();
    for (const struct mux_program *program = mux.programs; program->number != 0; program++) {
        if (program->tracks[0].pid != 0) {
            mux_send_sections(program->map_pid, (struct yk_slice){pmt, mux_pmt(pmt, program)});
        }
    }
}

void mux_send_frame(struct mux_track track)
{
    uint64_t pts = (uint64_t)((mux.now + track.offset) / YK_MS) * 90;
    static uint8_t unit[FRAME_MAX];
    uint8_t *at = put(unit, BYTES("\0\0\1\xc0\0\0\x80\x80\5"));

    unit[3] = track.pid % 0x100 == 0 ? 0xe0 : 0xc0;
    *at++ = (uint8_t)(0x21 | (pts >> 29 & 0x0e));
    at = put16(put16(at, pts >> 14 | 1), pts << 1 | 1);
    send_unit(track.pid, unit, put(at, track.frame), track.is_scrambled);
}

void mux_play(unsigned ms)
{
    for (unsigned played = 0; played < ms; played += 40) {
        mux.now += 40 * YK_MS;
        mux_send_tables();
        for (const struct mux_program *program = mux.programs; program->number != 0; program++) {
            for (const struct mux_track *track = program->tracks; track->pid != 0; track++) {
                if (track->frame.size > 0) {
                    mux_send_frame(*track);
                }
            }
        }
        mux.ended += yk_receiver_tick(&mux.receiver, mux.now);
    }
}

size_t mux_read(void)
{
    mux.size = yk_remux_read(&mux.receiver.remux, mux.output, sizeof mux.output);
    assert(mux.size % YK_TS_SIZE == 0);
    return mux.size / YK_TS_SIZE;
}

uint16_t mux_playing(enum yk_slot slot)
{
    struct yk_supply supply = yk_receiver_supply(&mux.receiver, mux.now);
    bool is_playing = slot == YK_SLOT_AUDIO ? supply.has_audio : supply.is_open;

    return is_playing ? mux.receiver.remux.tracks[slot].pid : 0;
}

const struct yk_screen_facts *mux_facts(void)
{
    static struct yk_screen_facts facts;

    facts = (struct yk_screen_facts){0};
    yk_receiver_report(&mux.receiver, &facts, mux.now, mux.now);
    return &facts;
}
