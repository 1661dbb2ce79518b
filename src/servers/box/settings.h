/* settings.h - parses yoke.txt, as any editor saves it (docs/reference/boxes.md). No I/O. */
#pragma once

#include <netinet/in.h>
#include <stddef.h>

#include "box/link/code.h"

#define YK_BOX_SETTINGS_MAX 16384 /* bytes of the file */

/* "": not set. */
struct yk_box_settings {
    struct yk_box_code code;
    char address[sizeof "255.255.255.255/32"];
    char gateway[INET_ADDRSTRLEN];
    char dns[3 * INET_ADDRSTRLEN]; /* separated by spaces */
    char ntp[3 * 256];             /* names or addresses, separated by spaces */
    char update_key[64];           /* an Ed25519 public key: the one line of its PEM file */
    char ssh_key[1024];            /* type and key, without the comment */

    size_t code_begin, code_end; /* the code's line in the file, in bytes */
};

/* Reads every valid line. Returns false, with the first error, if there is another kind. */
bool yk_box_settings_parse(struct yk_box_settings *settings, const uint8_t *file, size_t size,
                           struct yk_refusal *why);
/* Turns the code's line into a comment of the same size. */
void yk_box_settings_erase_code(const struct yk_box_settings *settings, uint8_t *file, size_t size);
