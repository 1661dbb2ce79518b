/* capture - reads any bytes as a pcap or pcapng file. Each datagram is a part of the file, time
 * never goes back, the counts add up, and a failure has a cause. */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "fuzz/fuzz.h"
#include "snooper/capture.h"

static void check_refusal(const struct yk_refusal *why, const char *path)
{
    FUZZ_CHECK(why->exit == YK_EXIT_CONFIG && strstr(why->text, path) == why->text,
               "a refusal has status 78 and names the file");
}

static void read_all(struct yk_capture_reader *reader, struct yk_slice file, const char *path)
{
    const struct yk_capture_counts *counts = yk_capture_counts(reader);
    struct yk_refusal why = {.text = ""};
    struct yk_captured captured;
    enum yk_capture_result result;
    uint64_t datagrams = 0;
    yk_time now = YK_SECOND;

    while ((result = yk_capture_next(reader, &captured, &why)) == YK_CAPTURE_DATAGRAM) {
        struct yk_slice bytes = captured.datagram.bytes;

        FUZZ_CHECK(memmem(file.data, file.size, bytes.data, bytes.size) != NULL,
                   "a datagram is a part of the file");
        FUZZ_CHECK(captured.now >= now && captured.wall.at <= captured.now &&
                       captured.wall.unix_ns >= 0,
                   "time never goes back");
        FUZZ_CHECK(datagrams > 0 || captured.stepped, "the first datagram sets the clock");
        now = captured.now;
        datagrams++;
    }
    FUZZ_CHECK(counts->datagrams == datagrams &&
                   datagrams + counts->fragments + counts->cut <= counts->packets,
               "each packet is counted once");
    if (result == YK_CAPTURE_BROKEN) {
        check_refusal(&why, path);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct yk_capture_group group = {{239, 121, 111, 107}, 9753};
    struct yk_refusal why = {.text = ""};
    struct yk_capture_reader *reader;
    int fd = memfd_create("capture", MFD_CLOEXEC);
    char path[32];

    FUZZ_CHECK(fd >= 0 && write(fd, data, size) == (ssize_t)size, "the input can be stored");
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    reader = yk_capture_open(path, group, NULL, &why);
    if (reader != NULL) {
        read_all(reader, (struct yk_slice){data, size}, path);
    } else {
        check_refusal(&why, path);
    }
    yk_capture_close(reader);
    close(fd);
    return 0;
}
