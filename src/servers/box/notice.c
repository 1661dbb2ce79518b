#include "box/notice.h"

#define LINE(...) yk_append(out, YK_BOX_NOTICE_MAX, "\n", __VA_ARGS__)

static void write_network(char *out, const struct yk_wired *wired)
{
    switch (wired->state) {
    case YK_WIRED_MISSING:
        LINE("\nNetwork: no Ethernet interface was found. Connect a USB Ethernet adapter.");
        break;
    case YK_WIRED_NO_CARRIER:
        LINE("\nNetwork: %s has no link. Connect the network cable.", wired->name);
        break;
    case YK_WIRED_NO_ADDRESS:
        LINE("\nNetwork: %s is connected, and waits for an address from DHCP.", wired->name);
        break;
    case YK_WIRED_LINK_LOCAL:
        LINE("\nNetwork: %s is connected, address %s", wired->name, wired->address);
        LINE("No DHCP server has responded. Check the switch port, or set an address in yoke.txt.");
        break;
    case YK_WIRED_CONNECTED:
        LINE("\nNetwork: %s is connected, address %s", wired->name, wired->address);
        break;
    }
}

static void write_steps(char *out, const struct yk_box_state *state, const struct yk_wired *wired,
                        const char *fingerprint)
{
    LINE("%s", state->stage == YK_BOX_ADOPTING
                   ? "Adoption has not finished. If this stays, adopt the box again."
                   : "This box is waiting for adoption");
    LINE("# %s", yk_box_proof_matches(state->code.text, state->rescue.text)
                     ? "Code: see yoke.txt"
                     : yk_box_code_format((char[YK_BOX_CODE_TEXT_SIZE]){0}, &state->code));
    LINE("In yoke's web UI, open Devices and enter this code.");
    if (fingerprint[0] != '\0' && wired->state >= YK_WIRED_LINK_LOCAL) {
        LINE("\n%s Open https://%s",
             state->site == YK_BOX_SITE_STARTED ? "This box has a site of its own."
                                                : "First box of a new site?",
             wired->address);
        LINE("Certificate (SHA-256): %s", fingerprint);
    }
}

void yk_box_notice_write(char out[YK_BOX_NOTICE_MAX], const struct yk_box_state *state,
                         const struct yk_wired *wired, const char *fingerprint, const char *problem)
{
    out[0] = '\0';
    if (state->id[0] == '\0') {
        LINE("This box is starting");
    } else if (state->stage == YK_BOX_ADOPTED) {
        LINE("This box is adopted. Its screen is %s.", state->id);
    } else {
        write_steps(out, state, wired, fingerprint);
    }
    write_network(out, wired);
    if (problem[0] != '\0') {
        LINE("Problem: %.400s", problem);
    }
    yk_append(out, YK_BOX_NOTICE_MAX, "", "\n");
}
