/* state.h - what a box remembers. Only root reads and writes the file; the network service gets a
 * copy with each reply. */
#pragma once

#include "box/wired.h"
#include "config/site_file.h"

enum yk_box_stage {
    YK_BOX_WAITING,  /* has a code */
    YK_BOX_ADOPTING, /* also has a key and a name, but no screen that counts */
    YK_BOX_ADOPTED   /* has a screen, and no code */
};

/* Who wrote this host's site key and site.json. */
enum yk_box_site {
    YK_BOX_SITE_FOREIGN, /* nobody, or an administrator: the files are never removed */
    YK_BOX_SITE_JOINED,  /* an adoption, so they are copies */
    YK_BOX_SITE_STARTED  /* this box, which runs the control server */
};

struct yk_box_state {
    enum yk_box_stage stage;
    enum yk_box_site site;
    char id[YK_BOX_ID_SIZE]; /* "": nothing is known yet */
    char mac[YK_BOX_MAC_SIZE];
    char port[IF_NAMESIZE]; /* the interface that the cable has moved to; "": that of `mac` */
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_box_code code;
    struct yk_box_code rescue; /* see rescue.h; never shown */
    struct yk_box_key key;
};

/* True for a code that the setup page accepts. */
bool yk_box_state_opens_page(const struct yk_box_state *state, const char *code);

/* True for an adopted first box whose control server has found its database damaged. */
bool yk_box_state_needs_repair(const struct yk_box_state *state);

/* Describes the interface that the box uses for its site, or else the best one. */
void yk_box_state_find_wired(struct yk_wired *wired, const struct yk_box_state *state);

void yk_box_state_write(char line[YK_BOX_LINE_MAX], const struct yk_box_state *state);
bool yk_box_state_parse(struct yk_box_state *state, const char *line, size_t size,
                        struct yk_refusal *why);

/* Gives the box a new ID and code, and saves them. Keeps `site`. */
bool yk_box_state_renew(struct yk_box_state *state, struct yk_refusal *why);
/* Waits until no other process has the state, and keeps it locked until this one ends. Creates the
 * file if there is none. */
bool yk_box_state_open(struct yk_box_state *state, struct yk_refusal *why);
/* Reads the file without a lock. If there is none, the ID is "". */
bool yk_box_state_read(struct yk_box_state *state, struct yk_refusal *why);
bool yk_box_state_save(const struct yk_box_state *state, struct yk_refusal *why);
