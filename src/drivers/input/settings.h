/* settings.h - reads the input driver's configuration. */
#pragma once

#include <netinet/in.h>

#include "drivers/driver.h"
#include "drivers/input/output.h"
#include "drivers/link/endpoint.h"

#define YK_INPUT_TCP_PORT 9758
#define YK_INPUT_COMPUTERS_MAX 32
#define YK_INPUT_DEVICES_MAX 16
#define YK_INPUT_PATH_MAX 256 /* with the terminator */

struct yk_input_desk_settings {
    struct yk_id computers[YK_INPUT_COMPUTERS_MAX];
    size_t computer_count;
    char devices[YK_INPUT_DEVICES_MAX][YK_INPUT_PATH_MAX];
    size_t device_count;        /* 0: all keyboards and mice */
    unsigned hotkey;            /* Linux's key code */
    const char *hotkey_name;    /* as in the configuration */
    char host[INET_ADDRSTRLEN]; /* "": the control interface's address */
    uint16_t port;
};

/* Checks a desk's list of computers, which may be NULL. `why` names it as `place`. */
bool yk_input_computers_check(const json_t *list, const char *place, struct yk_refusal *why);

/* Both fill in zeroed `settings`. */
bool yk_input_desk_settings_parse(struct yk_input_desk_settings *settings, const json_t *config,
                                  const struct yk_driver_facts *site, struct yk_refusal *why);
bool yk_input_output_settings_parse(struct yk_input_output_settings *settings, const json_t *config,
                                    const struct yk_driver_facts *site, struct yk_refusal *why);

/* Reads what a desk announces: {"host": "10.0.5.3", "input_port": 9758}. Returns NONE, or the fault
 * and `why`. */
enum yk_fault yk_input_media_read(struct yk_link_endpoint *desk, struct yk_slice json,
                                  struct yk_refusal *why);
