/* options.h - the command line of every program: one table to parse, check, explain and complete
 * it. */
#pragma once

#include "base/endpoint.h"
#include "base/hostname.h"
#include "base/refusal.h"
#include "config/config.h"
#include "core/wire/protocol.h"

#define YK_SECONDS_MAX 86400 /* the most for --timeout and --for: one day */
#define YK_TIMEOUT_DEFAULT (5 * YK_SECOND)
#define YK_LISTEN_DEFAULT (3 * YK_SECOND)
#define YK_OPTIONS_MAX 176 /* rows of the table */
#define YK_MPV_OPTIONS_MAX 32
#define YK_WORD_KINDS_MAX 2
#define YK_SCREENS_MAX 1000               /* consumers that one command line names */
#define YK_WORDS_MAX (YK_SCREENS_MAX + 1) /* and a producer */

/* Which options a verb takes besides --help. */
enum yk_takes {
    YK_TAKES_CONFIG = 1,  /* --config, for its network and keys */
    YK_TAKES_NETWORK = 2, /* --group --port --interface --psk-file; not together with --config */
    YK_TAKES_SITE = YK_TAKES_CONFIG | YK_TAKES_NETWORK,
    YK_TAKES_JSON = 4,
    YK_TAKES_TIMEOUT = 8,
    YK_TAKES_PAIR = 16, /* the options that only yoke pair has */
    YK_TAKES_WAIT_IDLE = 32,
    YK_TAKES_FOR = 64,
    YK_TAKES_AGENT = 128,      /* the options that only yoke agent has */
    YK_TAKES_SNOOP = 256,      /* the options that only yoke snoop has */
    YK_TAKES_REST = 512,       /* any words after "--" */
    YK_TAKES_SCREEN = 1024,    /* the options that only yoke screen has */
    YK_TAKES_IDENTIFY = 2048,  /* the options that only yoke identify has */
    YK_TAKES_INTERFACE = 4096, /* --interface alone */
    YK_TAKES_ADD = 8192,       /* the options that only yoke add has */
    YK_TAKES_DRY_RUN = 16384,
    /* The options that only the verb of this name has. */
    YK_TAKES_CONTROL = 1 << 15,
    YK_TAKES_SWITCH = 1 << 16,
    YK_TAKES_SALVO = 1 << 17,
    YK_TAKES_LOCK = 1 << 18,
    YK_TAKES_LOG = 1 << 19,
    YK_TAKES_ACCOUNT = 1 << 20,
    YK_TAKES_SCHEDULE = 1 << 21,
    YK_TAKES_ALERT = 1 << 22,
    YK_TAKES_REPLACE = 1 << 23,
    YK_TAKES_RELAY = 1 << 24,
    YK_TAKES_BOX = 1 << 25,
    YK_TAKES_ADOPT = 1 << 26,
    YK_TAKES_CHANGE = 1 << 27,
    YK_TAKES_WHY = 1 << 28,
    YK_TAKES_RESULT = 1 << 29,                     /* --json of add, change and remove */
    YK_TAKES_NODE = YK_TAKES_ADD | YK_TAKES_CHANGE /* for the options that both have */
};

/* Which nodes take an option of yoke add or yoke change. A node can be several of these. */
enum yk_option_nodes {
    YK_FOR_ANY = 1 << 0,    /* the option does not depend on the kind of node */
    YK_FOR_PLAYER = 1 << 1, /* a screen or desk with yoke's player */
    YK_FOR_TV = 1 << 2,     /* a node that can control a TV */
    YK_FOR_VIDEO = 1 << 3,  /* a source or a computer */
    YK_FOR_SOURCE = 1 << 4,
    YK_FOR_USB_DEVICE = 1 << 5,
    YK_FOR_DESK = 1 << 6,
    YK_FOR_COMPUTER = 1 << 7,
    YK_FOR_NEW_APPLIANCE = 1 << 8, /* its role is not known yet */
    YK_FOR_RECEIVER = 1 << 9,
    YK_FOR_TRANSMITTER = 1 << 10,
    YK_FOR_CSV = 1 << 11, /* all appliances of a spreadsheet */
    YK_FOR_NEW_BROWSER = 1 << 12,
    YK_FOR_BROWSER = 1 << 13, /* an existing browser screen */
    YK_FOR_SWITCHER_OUTPUT = 1 << 14,
    YK_FOR_SWITCHER_INPUT = 1 << 15
};

/* The kind of a word or of an option's value, for completion. */
enum yk_value {
    YK_VALUE_NONE, /* no value */
    YK_VALUE_TEXT, /* a number or an address: it cannot be completed */
    YK_VALUE_FILE,
    YK_VALUE_INTERFACE,
    YK_VALUE_CONSUMER,
    YK_VALUE_PRODUCER,
    YK_VALUE_NODE,     /* another consumer, or the producer */
    YK_VALUE_OWN_NODE, /* one that has a file in /etc/yoke */
    YK_VALUE_ADD_KIND, /* one of yk_add_kinds */
    YK_VALUE_SCREEN,   /* this and the next five: as control knows them */
    YK_VALUE_SOURCE,
    YK_VALUE_SALVO,
    YK_VALUE_ACCOUNT,
    YK_VALUE_SCHEDULE,
    YK_VALUE_PRESET, /* as the value of an option */
    YK_VALUE_CHOICE  /* one of the option's choices */
};

enum yk_topology_form {
    YK_TOPOLOGY_NONE,
    YK_TOPOLOGY_TEXT,
    YK_TOPOLOGY_DOT,
    YK_TOPOLOGY_SVG,
    YK_TOPOLOGY_JSON
};

/* The values of all options. Strings point into the command line. */
struct yk_options {
    const char *config;        /* NULL: not given */
    const char *psk_file;      /* NULL: not given */
    struct yk_network network; /* 0 and "": not given */
    /* Name of the last YK_TAKES_NETWORK option that was given; NULL: none. */
    const char *network_option;
    bool interface_given;
    bool json;
    bool help;
    yk_time timeout;
    yk_time listen;
    bool listen_given;
    enum yk_state wait; /* state to wait for; YK_STATE_NONE: only until the intent is applied */
    bool blind;         /* pair: with a producer that nobody knows too */
    unsigned wall_rows, wall_columns; /* 0: not given */
    const char *words[YK_WORDS_MAX];
    size_t word_count;
    /* The option whose value is missing at the end of the command line; NULL: none. */
    const struct yk_option *open;
    char *const *rest;
    size_t rest_count;

    bool check; /* agent: its configuration; screen: its devices; snoop: the received frames */

    bool dry_run;
    bool may_lack_key; /* the tool makes a key where there is none: no warning */

    /* add and change; NULL: not given */
    const char *name, *from, *stream, *display, *devices, *host, *power, *input, *display_id;
    const char *size, *frame_rate, *seconds, *audio, *program, *language, *certificate, *ttl;
    const char *csv, *room, *sockets, *reset, *computers, *hotkey, *switching, *audio_channel;
    const char *zoom, *allow, *time_zone;
    const char *system, *output, *command, *park_input;
    bool show_as_is, low_delay, no_low_delay, streams, plain;
    const char *first_channel, *tuner, *link_sha256;
    bool no_service, test_power, video_wall, analog_volume, preview, encrypt, browser, renew_link;

    /* control, and the verbs that call it; NULL and 0: not given */
    const char *backup, *restore_from, *to, *reason, *screen, *search, *since, *rooms;
    bool off, previous, split, list, records, with_settings, with_channels, remove, end, follow;
    bool starts, restores, old_accounts, link, make_certificate, renew_certificate, new_authority,
        keep_authority, password, token;
    const char *web_listen;
    const char *preset, *on, *at, *night_until, *except, *exception, *exception_name;
    bool next, skip, restores_run;
    const char *source, *silence;
    bool enable, disable, test, problems, no_problems;
    uint32_t minutes;
    int role; /* its place in yk_roles, from 1 */

    bool box_serves, box_admin, box_prepares, box_checks, box_settings;

    /* agent */
    bool commission;
    bool device;
    enum yk_log_level log_level; /* 0: as the configuration sets it */

    bool next_key, no_send; /* why */

    uint32_t identify_seconds; /* identify: how long the names are shown */

    /* screen */
    const char *notice;                  /* path of a text to show instead of a source */
    const char *logo;                    /* path of an image; NULL: a plain picture */
    yk_time blank_after;                 /* without a picture; 0: never */
    const char *mpv[YK_MPV_OPTIONS_MAX]; /* NAME=VALUE */
    size_t mpv_count;

    /* snoop */
    uint32_t tracked; /* entries in each table */
    bool quiet;
    bool history;
    enum yk_topology_form topology;
    const char *record; /* path of the capture file to write; NULL: none */
    const char *read;   /* path of the capture file to read instead of the network; NULL: none */
    const char *replaced_read; /* the value of an earlier --read; NULL: none */
    bool media;
    const char *producer; /* producer that --media names, by id or human name; NULL: all */
    bool top;
    bool rules; /* list the rules of --check */
    bool http;
    struct yk_endpoint http_at;
    struct yk_hostnames http_names;
};

struct yk_choice {
    const char *word; /* NULL: the end of the list */
    int value;
};

/* What `yoke add` makes. */
enum yk_add_kind {
    YK_ADD_SCREEN,
    YK_ADD_SOURCE,
    YK_ADD_USB_PORT,
    YK_ADD_USB_DEVICE,
    YK_ADD_DESK,
    YK_ADD_COMPUTER,
    YK_ADD_APPLIANCE,
    YK_ADD_BROWSER_SCREEN,  /* "screen" with --browser */
    YK_ADD_SWITCHER_OUTPUT, /* "screen" with --system */
    YK_ADD_SWITCHER_INPUT   /* "source" with --system */
};
extern const struct yk_choice yk_add_kinds[];
/* Of the accounts of control. */
extern const struct yk_choice yk_roles[];

/* One option. */
struct yk_option {
    unsigned takes; /* the bits of enum yk_takes that include it; 0: every verb has it */
    const char *name;
    /* As help shows it, in brackets when it is optional; NULL: no value. */
    const char *value_name;
    const char *help;
    enum yk_value value;
    size_t offset; /* of the bool, string or enum in struct yk_options that the option sets */
    const struct yk_choice *choices;
    /* Used instead of `offset`. `value` is NULL when it was left out. */
    bool (*set)(struct yk_options *options, const char *value, struct yk_refusal *why);
    unsigned nodes; /* of add and change: bits of enum yk_option_nodes; needs `offset` */
};

struct yk_verb {
    const char *name;
    /* File name of the separate program that runs it; NULL: yoke itself does. */
    const char *program;
    const char *words; /* arguments as usage shows them: "CONSUMER PRODUCER" */
    enum yk_value word_values[YK_WORD_KINDS_MAX]; /* the kind of each argument */
    bool repeats;                                 /* the first argument may be repeated */
    bool needs_none;                              /* all arguments may be left out */
    bool takes_prefixes;                          /* options may be abbreviated */
    unsigned takes;                               /* bits of enum yk_takes */
    const char *summary;       /* a line for the list of verbs; NULL: it is not listed */
    const char *about;         /* paragraphs for --help, with line breaks */
    const char *exit_statuses; /* lines for --help */
    int (*run)(const struct yk_options *options);
};

/* Returns the verb's option after `last` (NULL: the first one); NULL: there are no more. */
const struct yk_option *yk_option_next(const struct yk_verb *verb, const struct yk_option *last);
/* Only for an option that has `nodes`. */
bool yk_option_is_given(const struct yk_option *option, const struct yk_options *options);

/* Parses and checks a command line; `arguments` begin after the verb. Fills `options` with the
 * defaults and what was given. Returns false and fills `why` on an error. */
bool yk_options_parse(struct yk_options *options, const struct yk_verb *verb, int count,
                      char *const *arguments, struct yk_refusal *why);
/* The same for an unfinished command line: missing words and values are no error. */
bool yk_options_read(struct yk_options *options, const struct yk_verb *verb, int count,
                     char *const *arguments, struct yk_refusal *why);

/* Returns the kind of the next word of that command line; YK_VALUE_NONE: only an option can
 * follow. */
enum yk_value yk_options_expect(const struct yk_options *options, const struct yk_verb *verb);

/* Converts seconds, with an optional fraction, to nanoseconds, rounded down. Returns false and
 * fills `why`, which names `json_path`, on an error. */
bool yk_seconds_parse(const char *text, const char *json_path, yk_time *value,
                      struct yk_refusal *why);

/* Runs a verb: parses its options, prints help or calls `run`, and checks that standard output
 * was written. Returns the exit status. */
int yk_verb_main(const struct yk_verb *verb, int count, char *const *arguments);
