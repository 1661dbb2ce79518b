/* Tests whom a source takes for an importer, and when it gives up an import. */
#include <arpa/inet.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "drivers/usbip/outcome.h"
#include "drivers/usbip/source/importers.h"
#include "lib/suite.h"
#include "unit/files.h"

static struct yk_usbip_importers importers;
static struct yk_usbip_binder binder;
static struct yk_usbip_settings settings = {.port = 3240};
static struct yk_driver_port holder, waiter;
static char logged[4096], table[2048];
static unsigned changes;
static yk_time now = YK_SECOND;
static uint16_t peer_port; /* on loopback; ours, and it refuses connections until `go_silent` */
static int peer_fd;
static struct yk_auth auth;

static void each_port(void *host, yk_driver_port_found *found, void *context)
{
    (void)host;
    found(context, &holder);
    found(context, &waiter);
}

static struct yk_driver_credentials credentials(void *)
{
    return (struct yk_driver_credentials){.auth = &auth, .source = ""};
}

__attribute__((format(printf, 3, 4))) static void on_log(void *host, enum yk_log_level level,
                                                         const char *format, ...)
{
    va_list arguments;

    (void)host;
    (void)level;
    va_start(arguments, format);
    vsnprintf(logged + strlen(logged), sizeof logged - strlen(logged), format, arguments);
    va_end(arguments);
}

static void on_changed(void *host)
{
    (void)host;
    changes++;
}

static void pass(unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        now += YK_SECOND;
        holder.announced_at = holder.is_live ? now : holder.announced_at;
        waiter.announced_at = waiter.is_live ? now : waiter.announced_at;
        yk_usbip_importers_update(&importers, &binder, now);
    }
}

static void import(size_t item, const char *address, unsigned port)
{
    yk_append(table, sizeof table, "", " 0: 0100007F:0CA8 %08X:%04X 01 0:0 00:0 0 0 0 1\n",
              inet_addr(address), port);
    files_text("tcp", table);
    binder.items[item].seen.status = YK_USBIP_EXPORT_USED;
}

/* The holder is active with 1-1, and the other port is paired with the source but waits. */
static void start(void)
{
    static const struct yk_driver_env env = {.site.node_id = "devices",
                                             .each_port = each_port,
                                             .credentials = credentials,
                                             .log = on_log,
                                             .changed = on_changed};
    static char tcp[512], proc[512];
    static const struct yk_usbip_paths paths = {.tcp = tcp, .proc = proc, .devices = proc};
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;

    snprintf(tcp, sizeof tcp, "%s", files_path("tcp"));
    snprintf(proc, sizeof proc, "%s", files_path("."));
    peer_fd = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert_int_eq(bind(peer_fd, (struct sockaddr *)&address, size), 0);
    ck_assert_int_eq(getsockname(peer_fd, (struct sockaddr *)&address, &size), 0);
    peer_port = ntohs(address.sin_port);
    for (size_t i = 0; i < 2; i++) {
        yk_usbip_binder_want(&binder, i == 0 ? "1-1" : "1-2", &(struct yk_usbip_identity){0});
        binder.items[i].hold = YK_USBIP_BOUND;
        binder.items[i].seen = (struct yk_usbip_device){
            .present = true, .driver = YK_USBIP_HOST_DRIVER, .status = YK_USBIP_EXPORT_FREE};
    }
    holder = (struct yk_driver_port){.id = {.text = "a", .size = 1},
                                     .address = {127, 0, 0, 1},
                                     .is_live = true,
                                     .is_paired = true,
                                     .state = YK_STATE_ACTIVE};
    waiter = (struct yk_driver_port){.id = {.text = "b", .size = 1},
                                     .address = {127, 0, 0, 2},
                                     .is_live = true,
                                     .is_paired = true,
                                     .state = YK_STATE_ERROR};
    yk_usbip_importers_init(&importers, &env, &settings, &paths);
    import(0, "127.0.0.1", peer_port);
}

/* A listener whose queue is full ignores further attempts. */
static void go_silent(void)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(peer_port), .sin_addr = {htonl(INADDR_LOOPBACK)}};

    ck_assert_int_eq(listen(peer_fd, 0), 0);
    ck_assert_int_eq(
        connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *)&address, sizeof address), 0);
}

static void holder_finds_busy(const char *busid)
{
    static struct yk_usbip_outcome outcome;
    struct yk_usbip_end end = {
        .way = YK_PROCESS_EXITED, .number = 1, .output = yk_slice_of("Device busy (exported)")};
    struct yk_usbip_target target = {.host = "127.0.0.1", .port = 3240};

    snprintf(target.busid, sizeof target.busid, "%s", busid);
    yk_usbip_outcome_read(&outcome, &end, &target);
    holder.state = YK_STATE_ERROR;
    holder.error = yk_slice_of(outcome.text);
}

START_TEST(a_silent_port_loses_its_import_only_when_its_host_is_gone_and_another_waits)
{
    start();
    pass(1);
    ck_assert_str_eq(logged, "1-1: imported by 127.0.0.1 (a)");
    holder.is_live = false;
    pass(30);
    ck_assert(!binder.items[0].abandoned); /* the host sends resets */
    go_silent();
    ck_assert_int_eq(mkdir(files_path("net"), 0700), 0);
    files_text("net/arp", "127.0.0.1 0x1 0x6 52:54:00:00:00:01 * lo\n");
    pass(30);
    ck_assert(!binder.items[0].abandoned); /* the host has a firewall */
    files_text("net/arp", "127.0.0.1 0x1 0x0 00:00:00:00:00:00 * lo\n");
    waiter.is_paired = false;
    pass(30);
    ck_assert(!binder.items[0].abandoned && !importers.has_unknown);
    waiter.is_paired = true;
    pass(8);
    ck_assert(!binder.items[0].abandoned);
    pass(1);
    ck_assert(binder.items[0].abandoned);
}
END_TEST

START_TEST(a_live_port_loses_only_the_device_that_it_says_it_lacks)
{
    start();
    import(1, "127.0.0.1", 1);
    pass(1);
    holder.state = YK_STATE_PENDING;
    pass(30);
    holder_finds_busy("11-1");
    pass(30);
    ck_assert(!binder.items[0].abandoned && !binder.items[1].abandoned);
    holder_finds_busy("1-2");
    pass(7);
    ck_assert(!binder.items[0].abandoned && binder.items[1].abandoned);
    holder.is_paired = false;
    holder.state = YK_STATE_IDLE;
    pass(6);
    binder.items[0].seen.urbs++;
    pass(6);
    ck_assert(!binder.items[0].abandoned);
    pass(2);
    ck_assert(binder.items[0].abandoned);
}
END_TEST

START_TEST(the_words_of_an_encrypted_port_and_of_an_older_release_are_recognised)
{
    static const struct yk_usbip_target target = {
        .host = "127.0.0.1", .port = 3240, .busid = "1-1"};
    struct yk_usbip_outcome outcome;

    start();
    import(1, "127.0.0.1", 1);
    pass(1);
    holder.state = YK_STATE_ERROR;
    yk_usbip_outcome_link(&outcome, &target, "the attach was cancelled", false);
    holder.error = yk_slice_of(outcome.text);
    pass(30);
    ck_assert(!binder.items[0].abandoned && !binder.items[1].abandoned);
    yk_usbip_outcome_link(&outcome, &target, yk_usbip_link_busy, true);
    holder.error = yk_slice_of(outcome.text);
    pass(30);
    ck_assert(binder.items[0].abandoned && !binder.items[1].abandoned);
    holder.error = yk_slice_of("1-2 is busy at 127.0.0.1:3240: imported by another host");
    pass(30);
    ck_assert(binder.items[1].abandoned);
}
END_TEST

START_TEST(a_later_connection_does_not_keep_a_lost_import)
{
    start();
    import(1, "127.0.0.1", 1); /* two at once: it is not known which has which */
    pass(1);
    import(0, "127.0.0.2", 2); /* the waiting port has got the first one back */
    binder.items[0].seen.urbs++;
    holder.is_paired = false;
    holder.state = YK_STATE_IDLE;
    pass(30);
    ck_assert(!binder.items[0].abandoned && binder.items[1].abandoned);
}
END_TEST

START_TEST(another_program_on_a_waiting_ports_host_keeps_its_import)
{
    start();
    holder_finds_busy("1-1");
    pass(30);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

START_TEST(a_stranger_is_reported_and_keeps_its_import)
{
    start();
    pass(1);
    holder.is_paired = false;
    holder.state = YK_STATE_IDLE;
    import(1, "127.0.0.9", 1);
    pass(30);
    ck_assert(binder.items[0].abandoned && !binder.items[1].abandoned);
    ck_assert(importers.has_unknown && changes == 1);
    ck_assert_ptr_nonnull(strstr(logged, "1-2: imported by 127.0.0.9"));
    ck_assert_ptr_nonnull(strstr(logged, "no paired port explains the import by 127.0.0.9;"));
    binder.items[1].seen.status = YK_USBIP_EXPORT_FREE;
    pass(1);
    ck_assert(!importers.has_unknown && changes == 2);
}
END_TEST

START_TEST(nothing_is_freed_that_may_be_a_strangers)
{
    start();
    import(1, "127.0.0.9", 1);
    pass(1);
    holder.is_paired = false;
    holder.state = YK_STATE_IDLE;
    pass(30);
    ck_assert(!binder.items[0].abandoned && !binder.items[1].abandoned);
}
END_TEST

START_TEST(an_importer_over_ipv6_is_named)
{
    start();
    files_text("tcp", "");
    files_text("tcp6", " 0: 00000000000000000000000000000000:0CA8 "
                       "FDFDFDFD000000000000000001000001:0001 01 0:0 00:0 0 0 0 1\n");
    pass(1);
    ck_assert_str_eq(logged, "1-1: imported by fdfd:fdfd::100:1");
}
END_TEST

/* ---- key rotation */

static void set_keys(const char *key, const char *next)
{
    yk_auth_init(&auth, yk_slice_of(key), yk_slice_of(next));
}

static void sign_with(struct yk_driver_port *port, const char *key)
{
    struct yk_auth theirs;

    yk_auth_init(&theirs, yk_slice_of(key), yk_slice_of(""));
    strcpy(port->key, theirs.key.fingerprint);
}

/* The source and the waiting port have done round 2. */
static void start_rotation(const char *holders_key)
{
    start();
    settings.encrypt = true;
    sign_with(&holder, holders_key);
    sign_with(&waiter, "new");
    set_keys("old", "new");
    pass(1);
    set_keys("new", "old");
    pass(100);
    ck_assert(!binder.items[0].abandoned);
}

static void drop_old_key(void)
{
    set_keys("new", "");
    pass(1);
}

START_TEST(a_former_member_loses_its_import_after_a_minute)
{
    start_rotation("old");
    drop_old_key();
    pass(59); /* it still seems live and active */
    ck_assert(!binder.items[0].abandoned);
    pass(1);
    ck_assert(binder.items[0].abandoned && !binder.items[1].abandoned);
    ck_assert_ptr_nonnull(strstr(logged, "1-1: ending its import: a site key was removed"));
    binder.items[0].seen.status = YK_USBIP_EXPORT_FREE;
    pass(1);
    import(0, "127.0.0.9", 1); /* only the new key can have opened this one */
    pass(100);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

START_TEST(a_member_that_is_silent_from_before_the_drop_keeps_its_import)
{
    start_rotation("new");
    holder.is_live = false;
    holder.state = YK_STATE_PENDING; /* so only its address explains the import */
    drop_old_key();
    pass(300);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

START_TEST(one_announcement_of_an_active_member_with_another_address_is_enough)
{
    start_rotation("old");
    holder.address[3] = 7;
    drop_old_key();
    pass(50);
    sign_with(&holder, "new");
    pass(1);
    holder.state = YK_STATE_PENDING;
    pass(300);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

START_TEST(a_starved_source_listens_before_it_ends_an_import)
{
    start_rotation("old");
    drop_old_key();
    for (int i = 0; i < 10; i++) {
        now += 600 * YK_SECOND;
        pass(1);
        ck_assert(!binder.items[0].abandoned);
    }
    sign_with(&holder, "new");
    pass(300);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

START_TEST(a_member_explains_no_import_that_began_after_its_last_announcement)
{
    start_rotation("new");
    holder.is_live = false;
    import(1, "127.0.0.1", 1); /* a former member has taken its address */
    pass(1);
    drop_old_key();
    pass(60);
    ck_assert(!binder.items[0].abandoned && binder.items[1].abandoned);
}
END_TEST

START_TEST(a_waiting_members_attempts_do_not_explain_the_import)
{
    char lasting[sizeof table];

    start();
    import(1, "127.0.0.1", 1); /* two at once: it is not known which has which */
    settings.encrypt = true;
    sign_with(&holder, "old");
    sign_with(&waiter, "new");
    set_keys("new", "old");
    pass(1);
    drop_old_key();
    strcpy(lasting, table);
    for (unsigned i = 0; i < 20; i++) {
        strcpy(table, lasting);
        import(0, "127.0.0.2", 2 + i);
        binder.items[0].seen.urbs++;
        pass(3);
    }
    ck_assert(binder.items[0].abandoned && binder.items[1].abandoned);
}
END_TEST

START_TEST(a_device_that_another_program_has_bound_loses_its_socket)
{
    char text[8];

    start_rotation("old");
    binder.items[0].hold = YK_USBIP_NOT_OURS;
    ck_assert_int_eq(mkdir(files_path("1-1"), 0700), 0);
    files_text("1-1/usbip_sockfd", "");
    drop_old_key();
    pass(60);
    ck_assert(yk_sysfs_line(text, sizeof text, "%s", files_path("1-1/usbip_sockfd")));
    ck_assert_str_eq(text, "-1");
}
END_TEST

START_TEST(a_plain_source_ignores_a_rotation)
{
    start_rotation("old");
    settings.encrypt = false;
    drop_old_key();
    pass(300);
    ck_assert(!binder.items[0].abandoned);
}
END_TEST

/* ---- kept disks and restarts */

/* It connects from another of its addresses. */
static void holder_keeps(const char *source)
{
    holder.address[3] = 7;
    holder.is_paired = false;
    holder.state = YK_STATE_ERROR;
    ck_assert(yk_id_parse(&holder.keeps, yk_slice_of(source)));
}

static void restart(void)
{
    yk_usbip_importers_close(&importers);
    yk_usbip_importers_init(&importers, importers.env, &settings, importers.paths);
    binder.is_inherited = true;
    pass(1);
}

START_TEST(a_port_that_keeps_a_disk_explains_it_in_a_rotation_and_a_restart)
{
    start_rotation("new");
    holder_keeps("devices");
    drop_old_key();
    pass(300);
    ck_assert(!binder.items[0].abandoned && importers.imports[0].is_claimed);
    restart();
    pass(300);
    ck_assert(!binder.items[0].abandoned && importers.imports[0].is_claimed);
    ck_assert(importers.has_paired_port); /* or "reclaim" would take it */
}
END_TEST

START_TEST(a_disk_of_another_source_explains_nothing)
{
    start_rotation("new");
    holder_keeps("other");
    drop_old_key();
    pass(60);
    ck_assert(binder.items[0].abandoned && !importers.imports[0].is_claimed);
}
END_TEST

START_TEST(a_restart_clears_no_doubt)
{
    start_rotation("old");
    drop_old_key();
    pass(30);
    restart();
    ck_assert(!binder.items[0].abandoned);
    pass(60);
    ck_assert(binder.items[0].abandoned);
}
END_TEST

START_TEST(a_start_with_another_key_ends_even_an_active_ports_import)
{
    start_rotation("new");
    set_keys("newer", "");
    restart();
    ck_assert(binder.items[0].abandoned);
    ck_assert_ptr_nonnull(strstr(logged, "it began with another site key or transport"));
    ck_assert_str_ne(binder.keys[0], auth.key.fingerprint); /* until the import has ended */
}
END_TEST

START_TEST(a_start_with_another_transport_ends_only_imports_of_its_own_devices)
{
    start();
    import(1, "127.0.0.1", 1);
    binder.items[1].hold = YK_USBIP_NOT_OURS;
    set_keys("key", "");
    pass(1);
    restart();
    ck_assert(!binder.items[0].abandoned);
    settings.encrypt = true;
    restart();
    ck_assert(binder.items[0].abandoned && !binder.items[1].abandoned);
}
END_TEST

START_TEST(a_restart_frees_a_device_that_no_port_claims)
{
    start();
    pass(1);
    holder.is_live = false; /* it restarts too */
    pass(50);
    ck_assert(importers.imports[0].is_claimed);
    pass(10);
    ck_assert(!importers.imports[0].is_claimed);
    restart();
    ck_assert(importers.imports[0].is_claimed); /* nobody was heard yet */
    holder.is_live = true;
    holder_finds_busy("1-1");
    pass(13);
    ck_assert(!importers.imports[0].is_claimed);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_silent_port_loses_its_import_only_when_its_host_is_gone_and_another_waits,
        a_live_port_loses_only_the_device_that_it_says_it_lacks,
        the_words_of_an_encrypted_port_and_of_an_older_release_are_recognised,
        a_later_connection_does_not_keep_a_lost_import,
        another_program_on_a_waiting_ports_host_keeps_its_import,
        a_stranger_is_reported_and_keeps_its_import,
        nothing_is_freed_that_may_be_a_strangers,
        an_importer_over_ipv6_is_named,
        a_former_member_loses_its_import_after_a_minute,
        a_member_that_is_silent_from_before_the_drop_keeps_its_import,
        one_announcement_of_an_active_member_with_another_address_is_enough,
        a_starved_source_listens_before_it_ends_an_import,
        a_member_explains_no_import_that_began_after_its_last_announcement,
        a_waiting_members_attempts_do_not_explain_the_import,
        a_device_that_another_program_has_bound_loses_its_socket,
        a_plain_source_ignores_a_rotation,
        a_port_that_keeps_a_disk_explains_it_in_a_rotation_and_a_restart,
        a_disk_of_another_source_explains_nothing,
        a_restart_clears_no_doubt,
        a_start_with_another_key_ends_even_an_active_ports_import,
        a_start_with_another_transport_ends_only_imports_of_its_own_devices,
        a_restart_frees_a_device_that_no_port_claims,
        NULL,
    };

    return suite_main("usbip importers", tests);
}
