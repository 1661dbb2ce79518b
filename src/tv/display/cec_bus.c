#include "display/cec_bus.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/cec-funcs.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "display/edid.h"

#define TRANSMIT_LIMIT (5 * YK_SECOND) /* the kernel gives up sooner */
#define CLAIM_LIMIT (5 * YK_SECOND)
#define CLAIM_CHECK (50 * YK_MS)
#define ENABLE_CEC "enable CEC in the TV's menu (Anynet+, SimpLink, Bravia Sync, ...)"

struct call {
    struct yk_cec_bus *bus;
    struct yk_display_result *result;
    int fd;
    uint16_t physical;
    uint8_t logical;
};

static bool is_cec_device(int fd)
{
    char link[sizeof "/sys/dev/char/4294967295:4294967295/subsystem"], target[PATH_MAX] = "";
    struct stat facts;

    if (fstat(fd, &facts) != 0 || !S_ISCHR(facts.st_mode)) {
        return false;
    }
    snprintf(link, sizeof link, "/sys/dev/char/%u:%u/subsystem", major(facts.st_rdev),
             minor(facts.st_rdev));
    return readlink(link, target, sizeof target - 1) > 0 &&
           strcmp(yk_file_base(target), "cec") == 0;
}

static void fail_open(const char *device, struct yk_display_result *result)
{
    yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED, "cannot open %.200s: %s; %s", device,
                    strerror(errno),
                    errno == EACCES || errno == EPERM
                        ? "install the drop-in cec.conf, or add the agent's user to the group video"
                        : "if the device exists, install the drop-in cec.conf; most PCs need a USB "
                          "CEC adapter");
}

/* Checks the type first, because merely opening another kind of device can have effects. */
int yk_cec_open(const char *device, struct yk_display_result *result)
{
    char checked[sizeof "/proc/self/fd/-2147483648"];
    int path = open(device, O_PATH | O_CLOEXEC), fd = -1;

    if (path < 0) {
        fail_open(device, result);
        return -1;
    }
    snprintf(checked, sizeof checked, "/proc/self/fd/%d", path);
    if (!is_cec_device(path)) {
        yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                        "%.200s is not a CEC device; use a path such as " YK_CEC_DEVICE, device);
    } else {
        fd = open(checked, O_RDWR | O_NONBLOCK | O_CLOEXEC);
        if (fd < 0) {
            fail_open(device, result);
        }
    }
    close(path);
    return fd;
}

static bool fail_call(const struct call *call, const char *step)
{
    return yk_display_fail(call->result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                           "%.200s: cannot %s: %s; %s", call->bus->device, step, strerror(errno),
                           errno == EBUSY ? "stop other programs that use CEC"
                                          : "check the adapter and the HDMI cable");
}

static bool fail_unconnected(const struct call *call)
{
    return yk_display_fail(call->result, YK_FAULT_DISPLAY_UNREACHABLE,
                           "%.200s: no TV is detected; check the HDMI cable, and that this is the "
                           "CEC device of the connected port",
                           call->bus->device);
}

/* ---- addresses */

/* Only USB adapters need this. An address stays while the TV's EDID is unavailable in standby. */
static bool set_physical_address(struct call *call)
{
    uint16_t address = call->bus->configured_address;
    unsigned found =
        address != YK_CEC_NO_ADDRESS ? 1 : yk_edid_find_cec_address(YK_EDID_FILES, &address);

    if (found == 1 && address != call->physical) {
        call->physical = address;
        return ioctl(call->fd, CEC_ADAP_S_PHYS_ADDR, &address) == 0 ||
               fail_call(call, "set the physical address");
    }
    return found <= 1 || call->physical != YK_CEC_NO_ADDRESS ||
           yk_display_fail(call->result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                           "%.200s: several displays are connected; set display.address to "
                           "\"1.0.0.0\" for the TV's HDMI 1, \"2.0.0.0\" for HDMI 2, and so on",
                           call->bus->device);
}

static bool release_logical_address(const struct call *call)
{
    return ioctl(call->fd, CEC_ADAP_S_LOG_ADDRS, &(struct cec_log_addrs){0}) == 0;
}

/* The kernel keeps the claim after the agent has ended, and renews it when the TV returns. */
static bool claim_logical_address(const struct call *call)
{
    struct cec_log_addrs addresses;

    if (ioctl(call->fd, CEC_ADAP_G_LOG_ADDRS, &addresses) == 0 && addresses.num_log_addrs > 0 &&
        addresses.log_addr_type[0] == CEC_LOG_ADDR_TYPE_PLAYBACK) {
        return true;
    }
    addresses = (struct cec_log_addrs){.cec_version = CEC_OP_CEC_VERSION_1_4,
                                       .num_log_addrs = 1,
                                       .vendor_id = CEC_VENDOR_ID_NONE,
                                       .osd_name = "yoke",
                                       .primary_device_type = {CEC_OP_PRIM_DEVTYPE_PLAYBACK},
                                       .log_addr_type = {CEC_LOG_ADDR_TYPE_PLAYBACK},
                                       .all_device_types = {CEC_OP_ALL_DEVTYPE_PLAYBACK}};
    return (release_logical_address(call) &&
            ioctl(call->fd, CEC_ADAP_S_LOG_ADDRS, &addresses) == 0) ||
           fail_call(call, "claim a logical address");
}

static bool await_logical_address(struct call *call)
{
    yk_time until = yk_now() + CLAIM_LIMIT;
    struct cec_log_addrs addresses;

    do {
        if (ioctl(call->fd, CEC_ADAP_G_LOG_ADDRS, &addresses) != 0) {
            return fail_call(call, "read the logical address");
        }
        if (addresses.log_addr_mask != 0) {
            call->logical = addresses.log_addr[0];
            return true;
        }
        yk_display_worker_wait(call->bus->worker, -1, 0, yk_now() + CLAIM_CHECK);
        if (errno == ECANCELED) {
            return false;
        }
    } while (yk_now() < until);
    release_logical_address(call); /* so that the next request claims again */
    return yk_display_fail(call->result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                           "%.200s: no logical address is free; CEC allows three players, so "
                           "disconnect one from the TV",
                           call->bus->device);
}

/* Without a physical address, `logical` remains "unregistered". */
static bool join_bus(struct call *call)
{
    struct cec_caps caps;

    if (ioctl(call->fd, CEC_ADAP_G_CAPS, &caps) != 0 ||
        ioctl(call->fd, CEC_ADAP_G_PHYS_ADDR, &call->physical) != 0) {
        return fail_call(call, "read the physical address");
    }
    return ((caps.capabilities & CEC_CAP_PHYS_ADDR) == 0 || set_physical_address(call)) &&
           ((caps.capabilities & CEC_CAP_LOG_ADDRS) == 0 || claim_logical_address(call)) &&
           (call->physical == YK_CEC_NO_ADDRESS || await_logical_address(call));
}

/* ---- messages */

/* Replaces the message by its result, which is the reply if it asks for one. */
static bool transmit(const struct call *call, struct cec_msg *message)
{
    yk_time until = yk_now() + TRANSMIT_LIMIT;
    bool wants_reply = message->reply != 0;
    uint32_t sequence;

    if (yk_display_worker_is_cancelled(call->bus->worker)) {
        return false;
    }
    if (ioctl(call->fd, CEC_TRANSMIT, message) != 0) {
        return errno == ENONET ? fail_unconnected(call) : fail_call(call, "transmit");
    }
    sequence = message->sequence;
    while (yk_display_worker_wait(call->bus->worker, call->fd, POLLIN, until)) {
        *message = (struct cec_msg){0};
        if (ioctl(call->fd, CEC_RECEIVE, message) != 0 && errno != EAGAIN) {
            break;
        }
        if (message->sequence != sequence) {
            continue;
        }
        if (message->tx_status != 0 && (message->tx_status & CEC_TX_STATUS_OK) == 0) {
            return yk_display_fail(call->result, YK_FAULT_DISPLAY_UNREACHABLE,
                                   "%.200s: the TV does not acknowledge CEC messages; " ENABLE_CEC
                                   ", and use a cable without an extender or adapter",
                                   call->bus->device);
        }
        if (!wants_reply || message->rx_status != 0) {
            return true;
        }
    }
    return fail_call(call, "transmit");
}

static bool become_active_source(const struct call *call)
{
    struct cec_msg message;

    cec_msg_init(&message, call->logical, CEC_LOG_ADDR_BROADCAST);
    cec_msg_active_source(&message, call->physical);
    return transmit(call, &message);
}

static bool read_power(const struct call *call)
{
    static const enum yk_display_reading readings[] = {
        [CEC_OP_POWER_STATUS_ON] = YK_READING_ON,
        [CEC_OP_POWER_STATUS_STANDBY] = YK_READING_OFF,
        [CEC_OP_POWER_STATUS_TO_ON] = YK_READING_TURNING_ON,
        [CEC_OP_POWER_STATUS_TO_STANDBY] = YK_READING_TURNING_OFF};
    struct cec_msg message;
    uint8_t status;

    cec_msg_init(&message, call->logical, CEC_LOG_ADDR_TV);
    cec_msg_give_device_power_status(&message, true);
    if (!transmit(call, &message)) {
        return false;
    }
    cec_ops_report_power_status(&message, &status);
    if (cec_msg_status_is_ok(&message) && message.len >= 3 &&
        status <= CEC_OP_POWER_STATUS_TO_STANDBY) {
        call->result->reading = readings[status];
    }
    return true;
}

/* Image View On is allowed without an address, because some TVs drop hot-plug in standby. */
static bool switch_on(const struct call *call)
{
    struct cec_msg message;

    cec_msg_init(&message, call->logical, CEC_LOG_ADDR_TV);
    cec_msg_image_view_on(&message);
    call->result->is_accepted = transmit(call, &message);
    return call->result->is_accepted &&
           (call->physical == YK_CEC_NO_ADDRESS || become_active_source(call));
}

/* Some TVs obey only the active source. Becoming it could wake a TV, so that is the second try.
 * Others never obey, so it is tried once, and not while somebody watches another input. */
static bool switch_off(const struct call *call)
{
    struct yk_cec_bus *bus = call->bus;
    struct cec_msg message;

    if (bus->standby == YK_CEC_STANDBY_SENT && !bus->is_displaced) {
        if (!become_active_source(call)) {
            return false;
        }
        bus->standby = YK_CEC_STANDBY_SENT_AS_SOURCE;
    }
    cec_msg_init(&message, call->logical, CEC_LOG_ADDR_TV);
    cec_msg_standby(&message);
    call->result->is_accepted = transmit(call, &message);
    return call->result->is_accepted;
}

static void converse(struct call *call, enum yk_display_request request)
{
    struct yk_display_result *result = call->result;

    if (!join_bus(call) || (request == YK_REQUEST_ON && !switch_on(call))) {
        return;
    }
    if (call->physical == YK_CEC_NO_ADDRESS) {
        fail_unconnected(call);
        return;
    }
    if ((request == YK_REQUEST_OFF && !switch_off(call)) || !read_power(call)) {
        return;
    }
    if (request == YK_REQUEST_SELECT && result->reading == YK_READING_ON) {
        result->is_accepted = call->bus->is_displaced || become_active_source(call);
    } else if (request == YK_REQUEST_INSPECT) {
        snprintf(result->text, sizeof result->text, "this host has CEC address %x.%x.%x.%x",
                 call->physical >> 12, call->physical >> 8 & 0xf, call->physical >> 4 & 0xf,
                 call->physical & 0xf);
    }
}

static enum yk_cec_standby next_standby(enum yk_cec_standby standby,
                                        enum yk_display_request request,
                                        enum yk_display_reading reading)
{
    if (request == YK_REQUEST_ON || reading == YK_READING_OFF ||
        reading == YK_READING_TURNING_OFF) {
        return YK_CEC_STANDBY_UNSENT;
    }
    if (standby == YK_CEC_STANDBY_SENT_AS_SOURCE) {
        return standby;
    }
    return reading == YK_READING_ON && (request == YK_REQUEST_OFF || standby == YK_CEC_STANDBY_SENT)
               ? YK_CEC_STANDBY_SENT
               : YK_CEC_STANDBY_UNSENT;
}

void yk_cec_perform(struct yk_cec_bus *bus)
{
    enum yk_display_request request = bus->worker->request;
    struct call call = {
        .bus = bus, .result = &bus->worker->result, .logical = CEC_LOG_ADDR_UNREGISTERED};

    call.fd = yk_cec_open(bus->device, call.result);
    if (call.fd >= 0) {
        converse(&call, request);
        close(call.fd);
    }
    bus->standby = next_standby(bus->standby, request, call.result->reading);
}
