/* Writes captures. */
#include <errno.h>
#include <fcntl.h>
#include <pcap/pcap.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/file.h"
#include "core/wire/relay_port.h"
#include "snooper/capture.h"

#define IP_HEADER 20 /* bytes of an IPv4 header without options */
#define UDP_HEADER 8
#define PACKET_MAX (IP_HEADER + UDP_HEADER + YK_FRAME_MAX + 1) /* see struct yk_datagram */
#define IP_VERSION_AND_LENGTH 0x45
#define IP_DO_NOT_FRAGMENT 0x40
#define TIME_TO_LIVE 1 /* docs/protocol.md#transport */
#define IP_UDP 17
/* Room on the disk that is left to others: agents of the host need some to save their states. */
#define LEFT_BYTES (UINT64_C(256) << 20)
#define LEFT_PART 20 /* of the disk, if that is less */
#define OPEN_FLAGS (O_WRONLY | O_CLOEXEC | O_NOCTTY)

struct yk_capture_writer {
    pcap_t *handle; /* only holds the link type and the precision */
    pcap_dumper_t *dumper;
    struct yk_capture_group group;
    uint64_t written;
    int directory; /* the file's directory */
    bool made;     /* we have created the file */
    int error;     /* errno of the first failure; 0: none */
    char path[YK_PATH_MAX];
};

/* Opens an existing pipe, terminal or device. The check is made on the opened descriptor, as the
 * name may change in between: a regular file is never overwritten. */
static int open_other(int directory, const char *name)
{
    struct stat status;
    int fd = openat(directory, name, OPEN_FLAGS | yk_file_nofollow(directory));

    if (fd >= 0 && (fstat(fd, &status) != 0 || S_ISREG(status.st_mode))) {
        close(fd);
        fd = -1;
        errno = EEXIST;
    }
    return fd;
}

/* Creates the file, or opens an existing one that is not a regular file. */
static int make_file(struct yk_capture_writer *writer, const char *path, struct yk_refusal *why)
{
    const char *name = yk_file_base(path);
    int fd = -1;

    writer->directory = yk_file_open_directory(path, O_PATH);
    if (writer->directory >= 0) {
        fd = openat(writer->directory, name, OPEN_FLAGS | O_CREAT | O_EXCL, 0600);
    }
    writer->made = fd >= 0;
    if (fd < 0 && errno == EEXIST) {
        fd = open_other(writer->directory, name);
    }
    if (fd < 0 && (errno == EEXIST || errno == ELOOP)) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                  "%s: already exists; move it away, or choose another name", path);
    } else if (fd < 0) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                  "%s: cannot be created: %s; choose a writable directory", path, strerror(errno));
    }
    return fd;
}

/* Owns `fd` from now on, also on a failure. */
static bool start_dump(struct yk_capture_writer *writer, int fd)
{
    FILE *file = fdopen(fd, "wb");

    if (file == NULL) {
        close(fd);
        return false;
    }
    writer->handle =
        pcap_open_dead_with_tstamp_precision(DLT_RAW, PACKET_MAX, PCAP_TSTAMP_PRECISION_NANO);
    writer->dumper = writer->handle != NULL ? pcap_dump_fopen(writer->handle, file) : NULL;
    if (writer->dumper == NULL) {
        fclose(file);
        return false;
    }
    errno = 0;
    /* Writes the file's header now, so that a full disk is reported at the start. */
    if (pcap_dump_flush(writer->dumper) != 0) {
        int error = errno;

        pcap_dump_close(writer->dumper);
        errno = error;
        return false;
    }
    return true;
}

static void free_writer(struct yk_capture_writer *writer)
{
    if (writer->directory >= 0) {
        close(writer->directory);
    }
    if (writer->handle != NULL) {
        pcap_close(writer->handle);
    }
    free(writer);
}

static void remove_made(const struct yk_capture_writer *writer)
{
    if (writer->made) {
        unlinkat(writer->directory, yk_file_base(writer->path), 0);
    }
}

struct yk_capture_writer *yk_capture_create(const char *path, struct yk_capture_group group,
                                            struct yk_refusal *why)
{
    struct yk_capture_writer *writer = calloc(1, sizeof *writer);
    int fd = writer != NULL ? make_file(writer, path, why) : -1;

    if (fd < 0) {
        if (writer == NULL) {
            yk_refuse(why, YK_EXIT_INTERNAL, "%s: out of memory", path);
        } else {
            free_writer(writer);
        }
        return NULL;
    }
    writer->group = group;
    snprintf(writer->path, sizeof writer->path, "%s", path);
    if (!start_dump(writer, fd)) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                  "%s: cannot start recording: %s; check the free disk space", path,
                  strerror(errno));
        remove_made(writer);
        free_writer(writer);
        return NULL;
    }
    return writer;
}

static void put16(uint8_t *out, unsigned value)
{
    out[0] = (uint8_t)(value >> 8);
    out[1] = (uint8_t)value;
}

static unsigned ip_checksum(const uint8_t header[IP_HEADER])
{
    unsigned sum = 0;

    for (size_t i = 0; i < IP_HEADER; i += 2) {
        sum += (unsigned)header[i] << 8 | header[i + 1];
    }
    while (sum > 0xffff) {
        sum = (sum & 0xffff) + (sum >> 16);
    }
    return ~sum & 0xffff;
}

/* Writes the packet with its headers and returns its size. */
static size_t make_packet(const struct yk_capture_group *group, const struct yk_datagram *datagram,
                          uint8_t out[PACKET_MAX])
{
    uint8_t *udp = out + IP_HEADER;
    size_t size = datagram->bytes.size <= YK_FRAME_MAX ? datagram->bytes.size : YK_FRAME_MAX + 1;
    size_t whole = IP_HEADER + UDP_HEADER + size;

    memset(out, 0, IP_HEADER + UDP_HEADER);
    out[0] = IP_VERSION_AND_LENGTH;
    out[1] = datagram->from.has_relay_mark ? YK_RELAY_TOS : 0;
    put16(out + 2, (unsigned)whole);
    out[6] = IP_DO_NOT_FRAGMENT;
    out[8] = TIME_TO_LIVE;
    out[9] = IP_UDP;
    memcpy(out + 12, datagram->from.ip, sizeof datagram->from.ip);
    memcpy(out + 16, group->ip, sizeof group->ip);
    put16(out + 10, ip_checksum(out));
    put16(udp, datagram->from.port);
    put16(udp + 2, group->port);
    put16(udp + 4, (unsigned)(UDP_HEADER + size));
    if (size > 0) {
        memcpy(udp + UDP_HEADER, datagram->bytes.data, size);
    }
    return whole;
}

static void note_error(struct yk_capture_writer *writer, bool failed)
{
    if (failed && writer->error == 0) {
        writer->error = errno != 0 ? errno : EIO;
    }
}

void yk_capture_add(struct yk_capture_writer *writer, const struct yk_datagram *datagram,
                    int64_t unix_ns)
{
    uint8_t packet[PACKET_MAX];
    struct pcap_pkthdr header = {0};

    if (writer->error != 0) {
        return;
    }
    header.caplen = header.len = (bpf_u_int32)make_packet(&writer->group, datagram, packet);
    header.ts.tv_sec = (time_t)(unix_ns / (int64_t)YK_SECOND);
    /* Nanoseconds, as the file's header declares. */
    header.ts.tv_usec = (suseconds_t)(unix_ns % (int64_t)YK_SECOND);
    errno = 0;
    pcap_dump((u_char *)writer->dumper, &header, packet);
    note_error(writer, ferror(pcap_dump_file(writer->dumper)) != 0);
    writer->written++;
}

/* Anybody can make a recording grow, with datagrams that are no frames. */
static bool is_disk_nearly_full(const struct yk_capture_writer *writer)
{
    struct statvfs disk;

    return writer->made && fstatvfs(fileno(pcap_dump_file(writer->dumper)), &disk) == 0 &&
           disk.f_bavail < disk.f_blocks / LEFT_PART && disk.f_bavail < LEFT_BYTES / disk.f_frsize;
}

static bool check_written(const struct yk_capture_writer *writer, struct yk_refusal *why)
{
    return writer->error == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: write failed: %s; free disk space, and record to another file",
                     writer->path,
                     writer->error == ENOSPC ? "the disk is almost full" : strerror(writer->error));
}

bool yk_capture_flush(struct yk_capture_writer *writer, struct yk_refusal *why)
{
    errno = 0;
    note_error(writer, pcap_dump_flush(writer->dumper) != 0);
    if (writer->error == 0 && is_disk_nearly_full(writer)) {
        writer->error = ENOSPC;
    }
    return check_written(writer, why);
}

const char *yk_capture_path(const struct yk_capture_writer *writer)
{
    return writer->path;
}

uint64_t yk_capture_written(const struct yk_capture_writer *writer)
{
    return writer->written;
}

bool yk_capture_finish(struct yk_capture_writer *writer, struct yk_refusal *why)
{
    bool good;

    if (writer == NULL) {
        return true;
    }
    good = yk_capture_flush(writer, why);
    pcap_dump_close(writer->dumper);
    free_writer(writer);
    return good;
}

void yk_capture_abandon(struct yk_capture_writer *writer)
{
    remove_made(writer);
    pcap_dump_close(writer->dumper);
    free_writer(writer);
}
