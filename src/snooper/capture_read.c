/* Reads captures. Each layer checks that the bytes it reads were captured, and that the packet
 * is for our group. */
#include <errno.h>
#include <fcntl.h>
#include <pcap/pcap.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/wire/relay_port.h"
#include "snooper/capture.h"
#include "snooper/capture_blocks.h"

#define GZIP_FIRST_BYTE 0x1f
/* Link type of raw IP in files; the value of DLT_RAW depends on the system. */
#define RAW_IN_FILES 101

#define START YK_SECOND /* the time `now` of the first datagram */
#define TIME_MAX ((yk_time)INT64_MAX)
#define STEP ((int64_t)YK_CAPTURE_STEP)

#define ETHERNET_HEADER 14
#define COOKED_HEADER 16
#define COOKED_V2_HEADER 20
#define VLAN_TAG 4
#define VLAN_TAGS_MAX 4 /* the most nested VLAN tags */
#define IP_HEADER_MIN 20
#define UDP_HEADER 8
#define IP_MORE_OR_OFFSET 0x3fff /* bits of the flags field that mark a fragment */
#define IP_UDP 17
#define IP_GRE 47 /* protocol of ERSPAN tunnels */
#define PORT_VXLAN 4789
#define TYPE_IPV4 0x0800
#define TYPE_VLAN 0x8100
#define TYPE_SERVICE_VLAN 0x88a8
#define TYPE_OLD_SERVICE_VLAN 0x9100

enum input { INPUT_OPEN, INPUT_STOPPED /* by `wait` */, INPUT_PIPE_CLOSED };

struct yk_capture_reader {
    int fd;
    enum input input;
    struct yk_capture_wait wait;
    FILE *file;               /* NULL: `handle` owns it */
    pcap_t *handle;           /* either `handle` or `blocks` reads the file */
    struct yk_blocks *blocks; /* for pcapng files */
    uint64_t unreadable;      /* packets with an unknown link type */
    struct yk_capture_group group;
    struct yk_capture_counts counts;
    int link; /* link type of the last packet */
    struct yk_capture_clock clock;
    int64_t latest_ns;   /* the highest timestamp so far */
    bool stepped;        /* since the last datagram */
    struct yk_wall wall; /* the relation of `now` and the capture's clock */
    char path[YK_PATH_MAX];
};

static bool is_link_known(int link)
{
    return link == DLT_EN10MB || link == DLT_LINUX_SLL || link == DLT_LINUX_SLL2 ||
           link == DLT_RAW || link == DLT_IPV4;
}

static bool refuse_link(const struct yk_capture_reader *reader, struct yk_refusal *why)
{
    const char *name = pcap_datalink_val_to_name(reader->link);

    return yk_refuse(
        why, YK_EXIT_CONFIG,
        "%s: unsupported link type %s (%d); capture on Ethernet, or with tcpdump -i any",
        reader->path, name != NULL ? name : "unknown", reader->link);
}

/* `reason` is the text from libpcap or the system. */
static bool refuse_file(const struct yk_capture_reader *reader, const char *reason,
                        struct yk_refusal *why)
{
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: cannot be read as a capture: %s; expected a pcap or pcapng file",
                     reader->path, reason);
}

static ssize_t read_input(void *cookie, char *bytes, size_t capacity)
{
    struct yk_capture_reader *reader = cookie;
    const struct yk_capture_wait *wait = &reader->wait;
    struct stat facts;
    ssize_t size;

    do {
        if (reader->input == INPUT_STOPPED ||
            (wait->until_readable != NULL && !wait->until_readable(wait->owner, reader->fd))) {
            reader->input = INPUT_STOPPED;
            return 0;
        }
        size = read(reader->fd, bytes, capacity);
    } while (size < 0 && (errno == EINTR || errno == EAGAIN));
    if (size == 0 && fstat(reader->fd, &facts) == 0 &&
        (S_ISFIFO(facts.st_mode) || S_ISSOCK(facts.st_mode))) {
        reader->input = INPUT_PIPE_CLOSED;
    }
    return size;
}

static bool refuse_pipe(const struct yk_capture_reader *reader, struct yk_refusal *why)
{
    unsigned long long packets = reader->counts.packets;

    if (packets == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: truncated: the pipe was closed before the first packet was complete; "
                         "check the program that writes to it",
                         reader->path);
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: truncated after packet %llu: the pipe was closed in the middle of a "
                     "packet; earlier packets were read",
                     reader->path, packets);
}

static bool open_file(struct yk_capture_reader *reader, struct yk_refusal *why)
{
    char error[PCAP_ERRBUF_SIZE] = "";
    /* Without O_NONBLOCK, opening a FIFO would wait for its writer. */
    int flags = O_RDONLY | O_CLOEXEC | (reader->wait.until_readable != NULL ? O_NONBLOCK : 0);
    int first;

    reader->fd = strcmp(reader->path, "-") == 0 ? dup(STDIN_FILENO) : open(reader->path, flags);
    if (reader->fd >= 0) {
        reader->file = fopencookie(reader, "r", (cookie_io_functions_t){.read = read_input});
    }
    if (reader->file == NULL) {
        return refuse_file(reader, strerror(errno), why);
    }
    first = getc(reader->file);
    ungetc(first, reader->file);
    if (first == GZIP_FIRST_BYTE) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: is compressed with gzip; decompress it first (\"gunzip -k\")",
                         reader->path);
    }
    if (first == YK_BLOCKS_FIRST_BYTE) {
        reader->blocks = yk_blocks_open(reader->file);
        return reader->blocks != NULL ||
               yk_refuse(why, YK_EXIT_INTERNAL, "%s: out of memory", reader->path);
    }
    reader->handle =
        pcap_fopen_offline_with_tstamp_precision(reader->file, PCAP_TSTAMP_PRECISION_NANO, error);
    if (reader->handle == NULL) {
        return reader->input == INPUT_STOPPED ||
               (reader->input == INPUT_PIPE_CLOSED ? refuse_pipe(reader, why)
                                                   : refuse_file(reader, error, why));
    }
    reader->file = NULL;
    reader->link = pcap_datalink(reader->handle);
    return is_link_known(reader->link) || refuse_link(reader, why);
}

struct yk_capture_reader *yk_capture_open(const char *path, struct yk_capture_group group,
                                          const struct yk_capture_wait *wait,
                                          struct yk_refusal *why)
{
    struct yk_capture_reader *reader = calloc(1, sizeof *reader);

    if (reader == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "%s: out of memory", path);
        return NULL;
    }
    reader->group = group;
    if (wait != NULL) {
        reader->wait = *wait;
    }
    snprintf(reader->path, sizeof reader->path, "%s", path);
    if (!open_file(reader, why)) {
        yk_capture_close(reader);
        return NULL;
    }
    return reader;
}

static unsigned get16(const uint8_t *at)
{
    return (unsigned)at[0] << 8 | at[1];
}

static bool skip(struct yk_slice *packet, size_t size)
{
    if (packet->size < size) {
        return false;
    }
    packet->data += size;
    packet->size -= size;
    return true;
}

/* Removes the link header from the packet. Returns false when it is not IPv4. */
static bool skip_link(int link, struct yk_slice *packet)
{
    static const struct {
        int link;
        size_t header, type_at;
    } links[] = {{DLT_EN10MB, ETHERNET_HEADER, 12},
                 {DLT_LINUX_SLL, COOKED_HEADER, 14},
                 {DLT_LINUX_SLL2, COOKED_V2_HEADER, 0}};
    unsigned type = TYPE_IPV4; /* raw IP has no header */

    for (size_t i = 0; i < sizeof links / sizeof links[0]; i++) {
        const uint8_t *header = packet->data;

        if (links[i].link == link) {
            if (!skip(packet, links[i].header)) {
                return false;
            }
            type = get16(header + links[i].type_at);
            break;
        }
    }
    for (int tags = 0; tags < VLAN_TAGS_MAX && type != TYPE_IPV4; tags++) {
        const uint8_t *tag = packet->data;

        if ((type != TYPE_VLAN && type != TYPE_SERVICE_VLAN && type != TYPE_OLD_SERVICE_VLAN) ||
            !skip(packet, VLAN_TAG)) {
            return false;
        }
        type = get16(tag + 2);
    }
    return type == TYPE_IPV4;
}

enum part { FOREIGN, FRAGMENT, CUT, WHOLE };

/* Reads the UDP datagram of an IPv4 packet if it went to the group and port. */
static enum part read_ip(const struct yk_capture_group *group, struct yk_slice packet,
                         struct yk_datagram *datagram)
{
    const uint8_t *ip = packet.data;
    size_t header, whole, size;

    if (packet.size < IP_HEADER_MIN || ip[0] >> 4 != 4 || ip[9] != IP_UDP ||
        memcmp(ip + 16, group->ip, sizeof group->ip) != 0) {
        return FOREIGN;
    }
    header = (size_t)(ip[0] & 15) * 4;
    whole = get16(ip + 2);
    if (header < IP_HEADER_MIN || whole < header) {
        return FOREIGN;
    }
    if ((get16(ip + 6) & IP_MORE_OR_OFFSET) != 0) {
        return FRAGMENT;
    }
    if (packet.size < header + UDP_HEADER) {
        return whole < header + UDP_HEADER ? FOREIGN : CUT;
    }
    size = get16(ip + header + 4);
    if (get16(ip + header + 2) != group->port || size < UDP_HEADER || header + size > whole) {
        return FOREIGN;
    }
    if (packet.size < header + size) {
        return CUT;
    }
    memcpy(datagram->from.ip, ip + 12, sizeof datagram->from.ip);
    datagram->from.port = (uint16_t)get16(ip + header);
    yk_relay_read_headers(&datagram->from, group->port, ip[1]);
    datagram->bytes = (struct yk_slice){ip + header + UDP_HEADER, size - UDP_HEADER};
    return WHOLE;
}

/* True for a packet that a switch mirrored to a remote host in a tunnel: a whole packet inside
 * IPv4. */
static bool is_tunnel(struct yk_slice packet)
{
    const uint8_t *ip = packet.data;
    size_t header;

    if (packet.size < IP_HEADER_MIN || ip[0] >> 4 != 4) {
        return false;
    }
    header = (size_t)(ip[0] & 15) * 4;
    return ip[9] == IP_GRE || (ip[9] == IP_UDP && packet.size >= header + UDP_HEADER &&
                               get16(ip + header + 2) == PORT_VXLAN);
}

static enum part read_packet(struct yk_capture_reader *reader, struct yk_slice packet,
                             struct yk_datagram *datagram)
{
    if (!is_link_known(reader->link) || !skip_link(reader->link, &packet)) {
        return FOREIGN;
    }
    reader->counts.tunnelled += is_tunnel(packet);
    return read_ip(&reader->group, packet, datagram);
}

static void note_step(struct yk_capture_step *step, uint64_t packet, int64_t size)
{
    if (step->packet == 0) {
        *step = (struct yk_capture_step){packet, (yk_time)size};
    }
}

/* Moves the clock to a packet's timestamp. `now` never goes back: it stays the same for a slightly
 * earlier packet, and continues from where it was after a larger step back. */
static void advance_clock(struct yk_capture_reader *reader, int64_t unix_ns)
{
    struct yk_capture_clock *clock = &reader->clock;
    int64_t ahead = unix_ns - clock->unix_ns; /* cannot overflow: neither is negative */
    int64_t passed = ahead;

    if (clock->now == 0) {
        passed = START;
    } else if (ahead <= -STEP) {
        note_step(&clock->back, reader->counts.packets, -ahead);
        passed = 0;
    } else if (ahead <= 0) {
        return;
    } else if (ahead >= STEP && unix_ns > reader->latest_ns - STEP) {
        /* When the clock returns from a step back, the time between is not counted again. */
        passed = unix_ns > reader->latest_ns ? unix_ns - reader->latest_ns : 0;
    }
    if (passed >= (int64_t)YK_CAPTURE_JUMP) {
        note_step(&clock->ahead, reader->counts.packets, ahead);
        passed = YK_CAPTURE_JUMP_TIME;
    }
    clock->now = (yk_time)passed < TIME_MAX - clock->now ? clock->now + (yk_time)passed : TIME_MAX;
    clock->unix_ns = unix_ns;
    reader->latest_ns = unix_ns > reader->latest_ns ? unix_ns : reader->latest_ns;
    if (passed != ahead || reader->wall.at == 0) {
        reader->wall = (struct yk_wall){unix_ns, clock->now};
        reader->stepped = true;
    }
}

/* Returns Unix time in nanoseconds; the file may contain any value for both arguments. */
static int64_t unix_time(int64_t seconds, int64_t rest)
{
    const int64_t most = INT64_MAX / (int64_t)YK_SECOND - 1;

    /* libpcap reads the file's 32 bits as signed, but they mean the years 2038 to 2106. */
    if (seconds < 0 && seconds >= INT32_MIN) {
        seconds += INT64_C(1) << 32;
    }
    if (seconds < 0 || seconds > most) {
        seconds = seconds < 0 ? 0 : most;
    }
    if (rest < 0 || rest >= (int64_t)YK_SECOND) {
        rest = rest < 0 ? 0 : (int64_t)YK_SECOND - 1;
    }
    return seconds * (int64_t)YK_SECOND + rest;
}

/* Reads the next packet. Returns false at the end of the file with `error` NULL, or with the
 * reason why the file cannot be read further. */
static bool next_packet(struct yk_capture_reader *reader, struct yk_block_packet *packet,
                        const char **error)
{
    struct pcap_pkthdr *header;
    const u_char *data;
    int result;

    if (reader->blocks != NULL) {
        bool good = yk_blocks_next(reader->blocks, packet, error);

        reader->link = !good ? reader->link : packet->link == RAW_IN_FILES ? DLT_RAW : packet->link;
        return good;
    }
    result = pcap_next_ex(reader->handle, &header, &data);
    *error = result == 1 || result == PCAP_ERROR_BREAK /* the end of the file */
                 ? NULL
                 : pcap_geterr(reader->handle);
    if (result == 1) { /* tv_usec contains nanoseconds, as was asked for at the opening */
        *packet = (struct yk_block_packet){.bytes = {data, header->caplen},
                                           .seconds = header->ts.tv_sec,
                                           .ns = header->ts.tv_usec};
    }
    return result == 1;
}

enum yk_capture_result yk_capture_next(struct yk_capture_reader *reader,
                                       struct yk_captured *captured, struct yk_refusal *why)
{
    struct yk_block_packet packet;
    const char *error = NULL;

    while (reader->input != INPUT_STOPPED && next_packet(reader, &packet, &error)) {
        enum part part = read_packet(reader, packet.bytes, &captured->datagram);

        reader->counts.packets++;
        reader->unreadable += !is_link_known(reader->link);
        reader->counts.fragments += part == FRAGMENT;
        reader->counts.cut += part == CUT;
        /* pcapng's simple packets have no timestamp. */
        if (part == WHOLE || (reader->counts.datagrams > 0 && packet.seconds != 0)) {
            advance_clock(reader, unix_time(packet.seconds, packet.ns));
        }
        if (part == WHOLE) {
            reader->counts.datagrams++;
            captured->now = reader->clock.now;
            captured->wall = reader->wall;
            captured->stepped = reader->stepped;
            reader->stepped = false;
            return YK_CAPTURE_DATAGRAM;
        }
    }
    if (error == NULL && reader->unreadable > 0 && reader->unreadable == reader->counts.packets) {
        refuse_link(reader, why);
        return YK_CAPTURE_BROKEN;
    }
    if (error == NULL || reader->input == INPUT_STOPPED) {
        return YK_CAPTURE_END;
    }
    if (reader->input == INPUT_PIPE_CLOSED) {
        refuse_pipe(reader, why);
        return YK_CAPTURE_BROKEN;
    }
    yk_refuse(why, YK_EXIT_CONFIG, "%s: corrupt after packet %llu: %s; earlier packets were read",
              reader->path, (unsigned long long)reader->counts.packets, error);
    return YK_CAPTURE_BROKEN;
}

const struct yk_capture_counts *yk_capture_counts(const struct yk_capture_reader *reader)
{
    return &reader->counts;
}

const struct yk_capture_clock *yk_capture_clock(const struct yk_capture_reader *reader)
{
    return &reader->clock;
}

void yk_capture_close(struct yk_capture_reader *reader)
{
    if (reader == NULL) {
        return;
    }
    if (reader->handle != NULL) {
        pcap_close(reader->handle);
    }
    if (reader->file != NULL) {
        fclose(reader->file);
    }
    if (reader->fd >= 0) {
        close(reader->fd);
    }
    yk_blocks_close(reader->blocks);
    free(reader);
}
