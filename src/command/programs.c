/* add, agent, control, screen and snoop: verbs that separate programs run. */
#include "command/verbs.h"

const struct yk_verb yk_verb_add = {
    .name = "add",
    .program = "yoke-add",
    .words = "KIND ID",
    .word_values = {YK_VALUE_ADD_KIND, YK_VALUE_TEXT},
    .needs_none = true,
    .takes = YK_TAKES_ADD | YK_TAKES_DRY_RUN | YK_TAKES_INTERFACE,
    .summary = "make a node on this host, and start it",
    .about =
        "Writes the configuration of a node, starts it now and at each boot, waits until it is\n"
        "heard, and says what to do next. Run it as root. On a terminal it asks for what is\n"
        "missing. It overwrites nothing, and when a step fails it undoes the others.\n"
        "\n"
        "  yoke add screen lobby-1 --name \"Lobby screen\"\n"
        "  yoke add source player-1 --from desktop\n"
        "  yoke add source camera-1 --stream 239.10.0.5:5004\n"
        "  yoke add usb-port seat-1\n"
        "  yoke add usb-device kvm-1 --device 046d:c31c\n"
        "  yoke add appliance wall-1 --host 10.0.5.20\n"
        "\n"
        "A source with --stream alone is an encoder that sends by itself. An appliance (Just\n"
        "Add Power) is asked whether it is a screen or a source, and for its channel.\n"
        "\n"
        "A host without a key listens for 3 s. If nothing arrives, it begins a new site.\n"
        "Otherwise it has to join the one that is there first: see \"yoke join\".\n",
    .exit_statuses =
        "  0   done\n"
        "  64  the command line is wrong\n"
        "  69  the node was not heard, and is removed again\n"
        "  70  internal fault, or standard output cannot be written\n"
        "  73  its id, name or stream is taken, or a file cannot be made\n"
        "  75  it was added and does not work yet; or interrupted, and nothing is left\n"
        "  77  a configuration or key file is not safe from others\n"
        "  78  a value is wrong, or this host lacks something: key, device, clock, systemd\n",
};

const struct yk_verb yk_verb_agent = {
    .name = "agent",
    .program = "yoke-agent",
    .words = "--config FILE",
    .takes = YK_TAKES_AGENT,
    .takes_prefixes = true,
    .summary = "run a node: an encoder or a decoder",
    .about =
        "Runs the agent of one encoder or decoder, in the foreground; its log goes to standard "
        "error.\n"
        "SIGTERM or SIGINT stops it in an orderly way; SIGHUP reads the configuration again.\n"
        "Options may be abbreviated to any unambiguous prefix.\n",
    .exit_statuses = "  0   stopped, checked or commissioned\n"
                     "  64  the command line is wrong\n"
                     "  70  internal fault\n"
                     "  73  a file could not be made, or --commission found a state\n"
                     "  75  the state is in use by another agent, or what stands in the way may "
                     "pass: try again\n"
                     "  77  a configuration, key or state file with unsafe owner or mode\n"
                     "  78  configuration, key or state is wrong\n",
};

const struct yk_verb yk_verb_control = {
    .name = "control",
    .program = "yoke-control",
    .words = "",
    .takes = YK_TAKES_CONTROL,
    .summary = "run the one place that decides who may switch what",
    .about =
        "Runs control in the foreground, on one host of a site: accounts, rooms, locks, salvos,\n"
        "undo and a log for \"yoke switch\", the page, the API and panels. Nothing depends on\n"
        "it: screens keep their pictures without it, and \"yoke pair\" works.\n",
    .exit_statuses = "  0   stopped; or backup, link or certificate is made\n"
                     "  1   the link was refused\n"
                     "  64  the command line is wrong\n"
                     "  69  --link: control does not run on this host\n"
                     "  70  internal fault\n"
                     "  73  socket, backup or certificate cannot be made\n"
                     "  75  it runs already, or what stands in the way may pass: try again\n"
                     "  77  a configuration or key file is not safe from others\n"
                     "  78  configuration or key is wrong, or the database cannot be copied\n",
};

const struct yk_verb yk_verb_screen = {
    .name = "screen",
    .program = "yoke-screen",
    .words = "--config FILE",
    .takes = YK_TAKES_SCREEN,
    .summary = "show on this host's screen what a decoder is paired with",
    .about =
        "Shows the picture of a decoder on this host's screen, in the foreground. No switch is\n"
        "black: the last picture stays until the first one of the next encoder has come. The\n"
        "agent's driver needs \"player\": \"screen\".\n"
        "\n"
        "The process that reads the streams can open no file of others, no socket and no program.\n"
        "It is started again within a second when it dies or hangs.\n",
    .exit_statuses = "  0   stopped\n"
                     "  64  the command line is wrong\n"
                     "  70  internal fault\n"
                     "  73  the socket for the agent cannot be made\n"
                     "  77  it was started as root\n"
                     "  78  the configuration is wrong\n",
};

static const char snoop_about[] =
    "Listens to the control network and shows every frame and what it changes: nodes that come\n"
    "and go, and each pairing from the request to the picture. Frames that do not verify are\n"
    "shown, marked with the reason, and change nothing. Nothing is ever transmitted.\n"
    "\n"
    "With --check what was heard is held against the rules of the protocol: a line a violation,\n"
    "and a sum. Who comes late or loses frames cannot prove what was not said: a few rules say\n"
    "\"heard\", and mean it. An unknown event or a reused version author is reported as a note\n"
    "and does not affect the exit status.\n"
    "\n"
    "With --top the terminal shows what is, not what comes: each producer and below it who shows\n"
    "it, with state, age of the last announcement, frames a second and the reason where one is "
    "not\n"
    "well; drops, operations without an answer, the last events. Arrows, PgUp, PgDn, Home and End\n"
    "scroll, q quits. Where there is no terminal, or a dumb one, a picture is printed every 2 s.\n"
    "With --read it shows how things stood at the end of the capture.\n"
    "\n"
    "With --media the multicast groups that igmp and jap producers announce are joined, on the\n"
    "interface of the control network, and measured: a line when a stream begins, falls silent "
    "for\n"
    "more than 0.5 s (a gap) and comes again, and one every 2 s with its rates (-q: none of\n"
    "these). Counted are UDP datagrams to the group and port, in bits of UDP payload; where the\n"
    "media names no port (jap), any UDP to the group, which needs the capability CAP_NET_RAW. The\n"
    "payload itself is never read. PRODUCER is an id or a human name; at most 64 groups are "
    "joined\n"
    "at a time, each by a socket of its own. Producers that come, change and go are followed; one\n"
    "that only falls silent on the control network is still measured.\n";

static const char snoop_exit_statuses[] =
    "  0   stopped, or the time of --for is over\n"
    "  1   --check: a rule was broken\n"
    "  64  the command line is wrong\n"
    "  70  internal fault, or standard output cannot be written\n"
    "  73  the file of --record cannot be made or written\n"
    "  77  a configuration or key file is not safe from others\n"
    "  78  configuration, key, network, the file of --read or the address of --http is wrong\n";

const struct yk_verb yk_verb_snoop = {
    .name = "snoop",
    .program = "yoke-snoop",
    .words = "",
    .takes = YK_TAKES_SNOOP | YK_TAKES_SITE | YK_TAKES_JSON,
    .summary = "see every frame and what it changes; transmit nothing",
    .about = snoop_about,
    .exit_statuses = snoop_exit_statuses,
};
