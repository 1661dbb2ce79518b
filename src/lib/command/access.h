/* access.h - finds the control group and the keys for a tool: those that the command line names,
 * and for what it does not name, those of this host. */
#pragma once

#include "command/options.h"
#include "config/config.h"
#include "core/site/observer.h"

struct yk_access {
    struct yk_network network;
    bool interface_given;              /* by the command line or the file that it names */
    const char *interface_from;        /* the site's file, when the interface comes from there */
    char media_interface[IF_NAMESIZE]; /* the node file's "driver.interface"; "": none */
    /* No key was given: frames are neither signed nor verified. */
    bool open;
    /* The caller wipes it with yk_auth_fini, also after a failure. */
    struct yk_auth auth;
    char status_socket[YK_PATH_MAX]; /* from the configuration; "": none */
    char psk_file[YK_PATH_MAX]; /* from there too; "": the command line names it, or open mode */
};

/* Reads the configuration and the key. Prints a warning on standard error when there is no key.
 * Returns false and fills `why` on an error. */
bool yk_access_read(struct yk_access *access, const struct yk_options *options,
                    struct yk_refusal *why);

/* True when the command line leaves the site to this host's files, and this user may not read them.
 * The tool then has no key, although the site may have one. */
bool yk_access_is_denied(const struct yk_options *options);
/* Prints the warning of yk_access_read. */
void yk_access_warn_open(void);

/* Finds the interface of the control group, like yk_interface_find. */
bool yk_access_find_interface(const struct yk_access *access, int *ifindex, struct in_addr *address,
                              struct yk_refusal *why);

/* Returns an observer of frames with these keys, which the caller frees; NULL and `why` on an
 * error. Both times are the present one: by the wall clock and by the monotonic clock. */
struct yk_observer *yk_access_observe(const struct yk_access *access, uint32_t tracked,
                                      int64_t unix_ns, yk_time now, struct yk_refusal *why);

/* Returns the options that name the network and the key, each with a space before it, to be put
 * into a suggested command. The text is valid until the next call. */
const char *yk_access_options(const struct yk_options *options);

/* Prints a warning about a key on standard error. */
void yk_access_warn(const char *line);

/* Returns a text like "239.121.111.107:9753 on eth0". It is valid until the next call. */
const char *yk_access_network(const struct yk_network *network);
