#include "screen/ts/pids.h"

#include <bitstream/mpeg/pes.h>
#include <bitstream/mpeg/ts.h>
#include <stdlib.h>

#define FLOW_START (3600 * YK_SECOND) /* so that time 0 is long ago */
#define FLOW_STEP_MAX (200 * YK_MS)
#define AUDIO_TIMEOUT (500 * YK_MS) /* in addition to the usual gap */
#define AUDIO_GAP_MAX (1200 * YK_MS)
#define VIDEO_TIMEOUT (2500 * YK_MS)
#define VIDEO_GAP_MAX (12 * YK_SECOND)
#define SCRAMBLED_PACKETS 3 /* fewer may be bit errors */
#define SCRAMBLED_MEMORY (500 * YK_MS)
#define CLOCK_HZ 90000.0
#define WRAP_S ((double)YK_TS_WRAP / CLOCK_HZ)
#define JUMP_S 0.6
#define SAME_TIME_S 0.001 /* allows for rounding */
#define PES_SCRAMBLING_BITS 0x30

void yk_pids_init(struct yk_pids *pids)
{
    memset(pids, 0, offsetof(struct yk_pids, all));
    pids->flow = FLOW_START;
}

void yk_pids_advance(struct yk_pids *pids, yk_time now)
{
    yk_time step = pids->real != 0 ? now - pids->real : 0;

    pids->flow += step < FLOW_STEP_MAX ? step : FLOW_STEP_MAX;
    pids->real = now;
}

const struct yk_pid *yk_pids_find(const struct yk_pids *pids, uint16_t number)
{
    static const struct yk_pid unseen = {.counter = -1};

    return pids->places[number] != 0 ? &pids->all[pids->places[number] - 1] : &unseen;
}

static struct yk_pid *find_or_add(struct yk_pids *pids, uint16_t number)
{
    size_t index = 0;

    if (pids->places[number] != 0) {
        return &pids->all[pids->places[number] - 1];
    }
    if (pids->count < YK_PIDS_MAX) {
        index = pids->count++;
    } else {
        for (size_t i = 1; i < YK_PIDS_MAX; i++) {
            index = pids->all[i].seen_at < pids->all[index].seen_at ? i : index;
        }
        pids->places[pids->all[index].number] = 0;
    }
    pids->places[number] = (uint16_t)(index + 1);
    pids->all[index] = (struct yk_pid){.number = number, .counter = -1};
    return &pids->all[index];
}

bool yk_pid_is_present(const struct yk_pid *pid, yk_time flow)
{
    return flow - pid->seen_at < pid->usual_gap + (pid->is_video ? VIDEO_TIMEOUT : AUDIO_TIMEOUT);
}

bool yk_pid_is_scrambled(const struct yk_pid *pid, yk_time flow)
{
    return yk_pid_is_present(pid, flow) && pid->seen_at - pid->scrambled_at < SCRAMBLED_MEMORY &&
           (pid->scrambled >= SCRAMBLED_PACKETS || !pid->is_pes);
}

double yk_timestamp_diff(double a, double b)
{
    double turns = (a - b) / WRAP_S;

    return a - b - WRAP_S * (double)(int64_t)(turns + (turns < 0 ? -0.5 : 0.5));
}

double yk_pid_clock(const struct yk_pid *pid, yk_time flow)
{
    return pid->timestamp + (double)(flow - pid->stamped_at) / YK_SECOND;
}

unsigned yk_pid_count_after(const struct yk_pid *pid, double timestamp)
{
    double distance = yk_timestamp_diff(pid->timestamp, timestamp);
    unsigned count = 0;

    for (size_t i = 0; i < YK_PID_STEPS && pid->steps[i] != 0; i++) {
        count += distance > SAME_TIME_S;
        distance -= pid->steps[i];
    }
    return count;
}

static int compare_steps(const void *a, const void *b)
{
    return (*(const float *)a > *(const float *)b) - (*(const float *)a < *(const float *)b);
}

/* A mean, because timestamps may be rounded or follow a 3:2 cadence; without lost frames. */
double yk_pid_interval(const struct yk_pid *pid)
{
    float steps[YK_PID_STEPS];
    size_t count = 0, used = 0;
    double sum = 0;

    for (; count < YK_PID_STEPS && pid->steps[count] != 0; count++) {
        steps[count] = pid->steps[count];
    }
    qsort(steps, count, sizeof *steps, compare_steps);
    /* With B-frames and no DTS, steps go both ways, and only the sum of all is meaningful. */
    for (; used < count && (steps[0] < 0 || steps[used] < 1.75 * steps[(count - 1) / 2]); used++) {
        sum += steps[used];
    }
    return sum > 0 ? sum / (double)used : 0;
}

static void see_scrambled(struct yk_pid *pid, yk_time flow)
{
    if (flow - pid->scrambled_at >= SCRAMBLED_MEMORY) {
        pid->scrambled = 0;
    }
    pid->scrambled += pid->scrambled < SCRAMBLED_PACKETS;
    pid->scrambled_at = flow;
}

/* Returns true for a jump. Video may hold a frame for any time; audio has to be gapless. */
static bool see_timestamp(const struct yk_pids *pids, struct yk_pid *pid, double timestamp)
{
    double step = pid->stamped_at != 0 ? yk_timestamp_diff(timestamp, pid->timestamp) : 0;
    double held = pid->is_video ? (double)(pids->real - pid->stamped_real) / YK_SECOND : 0;
    bool is_regular = pid->steps[0] == 0 || step < 2 * pid->steps[0];
    bool has_jumped = step < -JUMP_S || (step > held + JUMP_S && !is_regular);
    yk_time gap = pids->flow - pid->seen_at;

    if (is_regular && gap > pid->usual_gap &&
        gap < (pid->is_video ? VIDEO_GAP_MAX : AUDIO_GAP_MAX)) {
        pid->usual_gap = gap;
    }
    if (step != 0 && step >= -JUMP_S) {
        memmove(pid->steps + 1, pid->steps, sizeof pid->steps - sizeof *pid->steps);
        pid->steps[0] = (float)step;
    }
    pid->timestamp = timestamp;
    pid->stamped_at = pids->flow;
    pid->stamped_real = pids->real;
    pid->jumped_at = has_jumped ? pids->flow : pid->jumped_at;
    return has_jumped;
}

/* Returns true when the timestamps jump. */
static bool see_unit_start(const struct yk_pids *pids, struct yk_pid *pid, const uint8_t *packet)
{
    struct yk_slice payload = yk_ts_payload(packet), content = yk_ts_content(packet);
    const uint8_t *pes = payload.data;
    enum yk_codec codec;

    if (payload.size < PES_HEADER_SIZE_NOPTS || !pes_validate(pes) || !pes_validate_header(pes)) {
        return false;
    }
    pid->is_pes = true;
    pid->is_video = (pes_get_streamid(pes) & 0xf0) == PES_STREAM_ID_VIDEO_MPEG;
    codec = pid->is_video ? yk_codec_detect_video(content) : yk_codec_detect_audio(content);
    if (codec != YK_CODEC_NONE) {
        pid->detected = codec == pid->latest || codec == pid->detected ? codec : YK_CODEC_NONE;
    } else if ((pes[6] & PES_SCRAMBLING_BITS) != 0) {
        see_scrambled(pid, pids->flow);
    }
    pid->latest = codec;
    if (payload.size < (pes_has_dts(pes) ? PES_HEADER_SIZE_PTSDTS : PES_HEADER_SIZE_PTS) ||
        !pes_has_pts(pes)) {
        return false;
    }
    return see_timestamp(
        pids, pid, (double)(pes_has_dts(pes) ? pes_get_dts(pes) : pes_get_pts(pes)) / CLOCK_HZ);
}

struct yk_packet_report yk_pids_handle(struct yk_pids *pids, const uint8_t *packet)
{
    struct yk_packet_report report = {0};
    struct yk_pid *pid;
    uint64_t hash;

    if (!ts_has_payload(packet)) {
        return report;
    }
    pid = find_or_add(pids, ts_get_pid(packet));
    hash = yk_ts_hash(yk_ts_payload(packet));
    if (ts_get_cc(packet) == pid->counter) {
        report.is_repeated = pid->is_pes && hash == pid->hash;
    } else if (pid->counter >= 0 && !(yk_ts_has_flags(packet) && tsaf_has_discontinuity(packet))) {
        report.lost = (unsigned)(ts_get_cc(packet) - pid->counter - 1) & 0xf;
    }
    pid->counter = ts_get_cc(packet);
    pid->hash = hash;
    if (!yk_pid_is_present(pid, pids->flow)) {
        pid->since = pids->flow;
        report.lost = 0; /* the sender paused this track */
    }
    if (ts_get_scrambling(packet) != 0) {
        see_scrambled(pid, pids->flow);
    } else if (ts_get_unitstart(packet) && !report.is_repeated) {
        report.has_jumped = see_unit_start(pids, pid, packet);
    }
    if (pid->is_video && !pid->has_start_code) {
        struct yk_slice content = yk_ts_content(packet);

        pid->has_start_code = memmem(content.data, content.size, "\0\0\1", 3) != NULL;
    }
    pid->seen_at = pids->flow;
    return report;
}

void yk_pids_forget_codec(struct yk_pids *pids, uint16_t number)
{
    struct yk_pid *pid = find_or_add(pids, number);

    pid->detected = pid->latest = YK_CODEC_NONE;
}
