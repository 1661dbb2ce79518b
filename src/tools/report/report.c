/* report: describes this host for a bug report. The sections' limits add up to 58 s and 504 KiB. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/members.h"
#include "base/url.h"
#include "command/verbs.h"
#include "config/guard.h"
#include "media/encoder_members.h"
#include "media/source_kind.h"
#include "report/files.h"
#include "report/filter.h"
#include "report/self_test.h"
#include "report/step.h"

#define COMMAND(title, ...) yk_report_step(title, yk_report_exec, YK_WORDS(__VA_ARGS__))
#define FILES(title, ...) yk_report_step(title, print_files, YK_WORDS(__VA_ARGS__))
#define LOG(title, ...)                                                                     \
    COMMAND(title, "journalctl", "--no-pager", "--no-hostname", "--reverse", "--lines=200", \
            "--output=short-iso", __VA_ARGS__)
/* Only the agents run the user's commands. Entries with other identifiers are left out, because they
 * may have unmarked output: those of an agent of 0.9.0 or earlier, or of a command itself. */
#define AGENTS                                                                  \
    "--unit=yoke-agent@*", "--unit=yoke-appliances", "--identifier=yoke-agent", \
        "--identifier=systemd", "--identifier=systemd-coredump", "--identifier=(yoke)"

/* The members whose values are shown, by the last part of their names. Those of a source are in
 * encoder_members.h. */
static const char public_members[] =
    " id name role kind type player interface group port host sender channel ttl hold_ms "
    "audio_output program language blank_after device address input encrypt usbipd sockets listen "
    "time_zone log_level mode audio_channel analog_volume ";

static void print_first_line(const char *path)
{
    const char *text = yk_report_read(path);

    printf("%s: %.*s\n", path, (int)strcspn(text, "\n"), text);
}

static void print_files(const char *const *patterns)
{
    for (; *patterns != NULL; patterns++) {
        if (yk_report_each_file(*patterns, print_first_line) == 0) {
            printf("%s: none\n", *patterns);
        }
    }
}

static bool is_public(const char *name)
{
    const char *dot = strrchr(name, '.'), *last = dot != NULL ? dot + 1 : name;
    const struct yk_encoder_member *member = yk_encoder_member_find(last);
    char word[YK_JSON_PATH_MAX + 2];

    snprintf(word, sizeof word, " %s ", last);
    return strstr(public_members, word) != NULL || (member != NULL && member->is_public);
}

static void print_member(const char *name, const json_t *value)
{
    const char *text = json_string_value(value);

    if (text != NULL && strcmp(name, "driver.source") == 0) {
        const struct yk_source_kind *kind = yk_source_kind_of(text);

        text = kind != NULL && !yk_source_kind_has_url(kind) ? text : YK_URL_REDACTED(text);
        printf("  %s: %s\n", name, text);
    } else {
        printf("  %s: %s\n", name, is_public(name) ? YK_SHOWN(value) : "(set)");
    }
}

static void print_config(const char *path)
{
    puts(path);
    if (!yk_report_each_member(path, print_member)) {
        puts("  not readable, or not valid JSON");
    }
}

static void print_configs(const char *const *words)
{
    if (yk_report_each_file(words[0], print_config) == 0) {
        puts("none");
    }
}

static void diagnose_node(const char *path)
{
    char title[sizeof "yoke why " + YK_ID_MAX];
    struct yk_id id;

    if (yk_config_id_of(path, &id) && !yk_site_file_reserves(id.text)) {
        snprintf(title, sizeof title, "yoke why %s", id.text);
        COMMAND(title, "yoke", "why", id.text, "--no-send", "--config", path);
    }
}

static void query_appliance(const char *path)
{
    json_t *root = yk_report_load(path);
    const char *type = "";

    json_unpack(root, "{s:{s:s}}", "driver", "type", &type);
    if (strcmp(type, "jap") == 0 || json_object_get(root, "tuner") != NULL) {
        COMMAND(path, "yoke", "agent", "--config", path, "--check", "--device");
    }
    json_decref(root);
}

static void describe_host(void)
{
    yk_report_section("Versions", 4, 16);
    COMMAND("yoke", "yoke", "version");
    COMMAND("Kernel", "uname", "-srvm");
    COMMAND("System", "grep", "-E", "^(PRETTY_NAME|IMAGE_)", "/etc/os-release");
    COMMAND("Packages", "dpkg-query", "--show", "yoke*", "libmpv2", "libavcodec[0-9]*",
            "libgl1-mesa-dri", "*-va-driver*", "xserver-xorg-core", "systemd");
    COMMAND("Time", "date", "--iso-8601=seconds");

    yk_report_section("Hardware", 6, 64);
    FILES("Computer", "/sys/class/dmi/id/{sys_vendor,product_name,bios_version}",
          "/proc/device-tree/model", "/sys/devices/system/cpu/online", "/proc/{uptime,loadavg}",
          "/sys/class/thermal/*/temp");
    COMMAND("Processor and memory", "grep", "-hE", "-m2",
            "^(model name|cpu cores|CPU part|MemTotal|MemAvailable)", "/proc/cpuinfo",
            "/proc/meminfo");
    FILES("Graphics", "/sys/class/drm/card?/device/{uevent,vendor,device}");
    FILES("Video outputs, with their preferred modes",
          "/sys/class/drm/card*-*/{status,enabled,modes}");
    FILES("Decoders and capture devices",
          "/sys/class/{drm/renderD*/device/uevent,video4linux/*/name}");
    COMMAND("Sound", "cat", "/proc/asound/cards", "/proc/asound/pcm");
    COMMAND("TVs with sound", "grep", "-r", "--include=eld*", "monitor_name", "/proc/asound");
    FILES("USB", "/sys/bus/usb/devices/*-*/{product,idVendor,idProduct}", "/sys/class/udc/*/state");
    FILES("Network", "/sys/class/net/*/{device/uevent,speed}");
    COMMAND("Addresses", "hostname", "--all-ip-addresses"); /* iproute2 may be missing */
    COMMAND("Interfaces", "ip", "-4", "-brief", "address");
    COMMAND("Disks", "df", "-h", "/", YK_STATE_DIRECTORY);
}

static int run_report(const struct yk_options *options)
{
    (void)options;
    yk_guard_process();
    setvbuf(stdout, NULL, _IOLBF, 0); /* the steps inherit it, and end without a flush */
    yk_filter_open();
    puts("yoke report\nIt contains names and network addresses. Read it before you publish it.");
    if (geteuid() != 0) {
        puts("It was not made by root, so it is incomplete.");
    }
    describe_host();

    yk_report_section("Nodes", 12, 128);
    yk_report_step("Configuration", print_configs,
                   YK_WORDS(YK_SITE_FOLDER "/{,appliances/}*.json"));
    COMMAND("Services", "systemctl", "list-units", "--all", "--plain", "--no-legend", "yoke*");
    COMMAND("Site", "yoke", "list");
    yk_report_each_file(YK_SITE_FOLDER "/*.json", diagnose_node);

    yk_report_section("Appliances", 4, 24);
    yk_report_each_file(YK_SITE_FOLDER "/{,appliances/}*.json", query_appliance);

    yk_report_section("Self-test", 22, 16);
    yk_report_self_test();

    yk_report_section("Logs, newest first", 10, 256);
    LOG("Agents", AGENTS);
    LOG("Devices' answers to commands", AGENTS, "--grep=raw answer");
    LOG("Players", "--unit=yoke-screen@*", "--unit=yoke-x", "--unit=yoke-gateway");
    LOG("Servers", "--unit=yoke-control", "--unit=yoke-preview", "--unit=yoke-relay",
        "--unit=yoke-web@*");
    LOG("Box", "--unit=yoke-box", "--unit=yoke-box-*", "--unit=yoke-image-*");
    LOG("Kernel warnings", "--dmesg", "--priority=warning");
    yk_filter_close();
    return YK_EXIT_OK;
}

const struct yk_verb yk_verb_report = {
    .name = "report",
    .words = "",
    .summary = "describe this host for a bug report",
    .about = "Prints versions, hardware, nodes, recent logs and a self-test of picture, sound\n"
             "and CEC, within a minute. Run it as root. Screens keep playing, and no TV is\n"
             "switched. Keys, passwords and tokens are left out; names and addresses are not.\n",
    .exit_statuses = "  0   the report was printed, whatever it says\n"
                     "  64  invalid command line\n"
                     "  70  cannot write to standard output\n",
    .run = run_report,
};
