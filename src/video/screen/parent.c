#include "screen/parent.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/escape.h"
#include "base/retry.h"
#include "media/protocol.h"
#include "screen/decoder_guard.h"
#include "screen/notice.h"
#include "screen/player.h"

#define AGENT_USER "yoke"
#define HEARTBEAT_MS (YK_PLAYER_HEARTBEAT / YK_MS)
#define SILENT_HEARTBEATS 4 /* without a message: the player hangs */
/* Until the first message; a driver may need seconds to find the screen. */
#define STARTING_HEARTBEATS 60
#define START_PERIOD_S 1 /* the shortest time between two starts */
#define END_WAIT_MS 1000 /* for a player that was killed */
#define BACKLOG 4
#define LINES_A_MINUTE 20 /* in the log */

/* An order as received, kept for the next player. */
struct order {
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    size_t size; /* 0: none */
};

struct parent {
    const char **arguments;
    int listener; /* -1: a notice is shown instead */
    int agent;    /* -1: not connected */
    int player;   /* its socket; -1: not running */
    int stream;   /* the joined socket; -1: none */
    pid_t pid;
    struct order output, show, text;
    struct yk_screen_request message; /* order 0: none */
    yk_time message_until;
    struct yk_notice notice; /* path NULL: none */
    bool has_sent_notice;    /* its current text, to the current player */
    struct yk_cable *cable;
    bool wants_tv;        /* the agent has asked for TV reports */
    struct order sent_tv; /* the last of them */
    bool is_starting;     /* the player may not have opened its output yet */
    bool has_no_output;   /* the last player ended for that reason */
    yk_time hangs[2];     /* see yk_decoder_guard_see_hang */
    uint64_t generation, starts;
    unsigned missed_heartbeats, allowed_heartbeats;
    uint64_t started_at; /* seconds */
    struct yk_retry retry;
    uint64_t retry_at; /* seconds; for a player that ends before it has opened its output */
    /* the last one logged, until there is a picture */
    char trouble[sizeof((struct yk_screen_facts *)0)->trouble];
    enum yk_playback_state logged[YK_PLAYBACK_FEATURE_END];
};

/* A player that somebody took over may report a new trouble a thousand times a second. */
static void print_error(const char *text)
{
    static uint64_t minute;
    static unsigned lines;
    char escaped[YK_ESCAPED_MAX(YK_REFUSAL_MAX)];

    if (yk_now() / YK_SECOND / 60 != minute) {
        minute = yk_now() / YK_SECOND / 60;
        lines = 0;
    }
    if (lines == LINES_A_MINUTE) {
        return;
    }
    yk_escape(escaped, sizeof escaped, text, strlen(text));
    fprintf(stderr, "yoke screen: %s%s\n", escaped,
            ++lines < LINES_A_MINUTE ? "" : " (further messages suppressed for up to a minute)");
}

static void close_if_open(int *descriptor)
{
    if (*descriptor >= 0) {
        close(*descriptor);
        *descriptor = -1;
    }
}

/* ---- the player */

/* Logs a problem once, and again only after the feature has worked or the cause has changed. */
static void log_playback(struct parent *parent, enum yk_playback_feature feature, const char *name)
{
    enum yk_playback_state state = yk_playback_parse(name);
    char text[YK_PLAYBACK_TEXT_MAX];

    if (state == YK_PLAYBACK_UNKNOWN || state == YK_PLAYBACK_OFF ||
        state == parent->logged[feature]) {
        return;
    }
    parent->logged[feature] = state;
    if (yk_playback_describe(text, feature, state)) {
        print_error(text);
    }
}

/* Passes the facts on, and logs a new trouble. A stream that cannot be played is tried again and
 * again, with the same trouble each time. */
static void report_to_agent(struct parent *parent, struct yk_screen_facts *facts)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    facts->starts = parent->starts;
    if (facts->trouble[0] != 0 && strcmp(facts->trouble, parent->trouble) != 0) {
        print_error(facts->trouble);
    }
    if (facts->trouble[0] != 0 || facts->picture_ms != 0) {
        memcpy(parent->trouble, facts->trouble, sizeof parent->trouble);
    }
    /* A player that names no decoder in use has hung, and only suspects the hardware. */
    if (yk_playback_parse(facts->decoding) == YK_PLAYBACK_HUNG && facts->decoder[0] == '\0' &&
        !yk_decoder_guard_see_hang(parent->hangs, yk_now())) {
        facts->decoding[0] = '\0';
    }
    log_playback(parent, YK_PLAYBACK_SOUND, facts->sound);
    log_playback(parent, YK_PLAYBACK_DECODING, facts->decoding);
    if (yk_playback_parse(facts->decoding) == YK_PLAYBACK_HUNG) {
        setenv(YK_DECODER_HUNG_VARIABLE, "1", 0);
    }
    if (parent->agent >= 0) { /* an agent that does not read gets the next message */
        (void)yk_screen_send(parent->agent,
                             (struct yk_slice){message, yk_screen_facts_write(facts, message)}, -1);
    }
}

/* The player inherits only the socket, and the kernel ends it with this process. */
static pid_t fork_player(const char **arguments, int socket)
{
    pid_t pid = fork();

    if (pid == 0) {
        int null = open("/dev/null", O_RDWR | O_CLOEXEC);

        if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && dup2(null, STDIN_FILENO) >= 0 &&
            dup2(null, STDOUT_FILENO) >= 0 && dup2(null, STDERR_FILENO) >= 0 &&
            fcntl(socket, F_SETFD, 0) == 0) {
            execv(arguments[0], (char *const *)(uintptr_t)arguments);
        }
        _exit(YK_EXIT_INTERNAL);
    }
    return pid;
}

static void repeat(const struct parent *parent, const struct order *order, int stream)
{
    if (order->size > 0) {
        (void)yk_screen_send(parent->player, (struct yk_slice){order->message, order->size},
                             stream);
    }
}

static void repeat_message(const struct parent *parent)
{
    struct yk_screen_request request = parent->message;
    struct order order;

    if (request.order != 0) {
        yk_screen_request_set_end(&request, parent->message_until, yk_now());
        order.size = yk_screen_request_write(&request, order.message);
        repeat(parent, &order, -1);
    }
}

static void start_player(struct parent *parent)
{
    int ends[2];
    char number[16];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return; /* tried again at the next heartbeat */
    }
    snprintf(number, sizeof number, "%d", ends[1]);
    parent->arguments[2] = number;
    yk_cable_prepare(parent->cable);
    parent->pid = fork_player(parent->arguments, ends[1]);
    close(ends[1]);
    if (parent->pid < 0) {
        close(ends[0]);
        return;
    }
    parent->player = ends[0];
    parent->starts++;
    parent->is_starting = true;
    parent->has_sent_notice = false;
    parent->missed_heartbeats = 0;
    parent->allowed_heartbeats = STARTING_HEARTBEATS;
    repeat(parent, &parent->output, -1); /* before the first sound or picture */
    repeat(parent, &parent->show, parent->stream);
    repeat(parent, &parent->text, -1);
    repeat_message(parent);
}

/* A thread that hangs in a driver may never end. Returns false then; a later call collects it. */
static bool kill_player(pid_t pid, int *status)
{
    kill(pid, SIGKILL); /* has no effect when it has ended already */
    for (int ms = 0; ms < END_WAIT_MS;) {
        pid_t ended = waitpid(-1, status, WNOHANG);

        if (ended == pid || ended < 0) {
            return true;
        }
        if (ended == 0) {
            usleep(1000);
            ms++;
        }
    }
    *status = 0;
    return false;
}

/* Waits for its end and reports to the agent that there is no picture. Returns the exit status; -1
 * after a signal. */
static int end_player(struct parent *parent, bool hangs)
{
    struct yk_screen_facts facts = {.generation = parent->generation};
    int status = 0;

    hangs |= !kill_player(parent->pid, &status);
    close_if_open(&parent->player);
    if (hangs) {
        snprintf(facts.trouble, sizeof facts.trouble, YK_PLAYER_HUNG_TEXT);
    } else if (WIFSIGNALED(status)) {
        snprintf(facts.trouble, sizeof facts.trouble, "player: killed by signal %d; restarting",
                 WTERMSIG(status));
    } else if (WEXITSTATUS(status) < YK_EXIT_USAGE) {
        /* From a library, when the X server is gone. */
        snprintf(facts.trouble, sizeof facts.trouble, "player: exited with status %d; restarting",
                 WEXITSTATUS(status));
    } else {
        /* The player has reported why. */
        memcpy(facts.trouble, parent->trouble, sizeof facts.trouble);
    }
    report_to_agent(parent, &facts);
    parent->has_no_output = WIFEXITED(status) && WEXITSTATUS(status) == YK_EXIT_UNANSWERED;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void start_player_or_explain(struct parent *parent)
{
    struct yk_screen_facts facts = {.generation = parent->generation};

    if (!parent->is_starting) {
        parent->retry = (struct yk_retry){0};
        parent->retry_at = 0;
    }
    if (parent->started_at >= parent->retry_at &&
        (!parent->has_no_output || yk_cable_claim_restart(parent->cable, yk_now()))) {
        int64_t pause =
            yk_retry_pause(&parent->retry, START_PERIOD_S * 1000, YK_PAUSE_START_MAX_MS);

        parent->retry_at = parent->started_at + (uint64_t)pause / 1000;
        start_player(parent);
    } else { /* for an agent that connects meanwhile */
        memcpy(facts.trouble, parent->trouble, sizeof facts.trouble);
        report_to_agent(parent, &facts);
    }
}

/* Returns false when the connection has ended. */
static bool receive_from_player(struct parent *parent)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_screen_facts facts = {0};
    ssize_t size = yk_screen_receive(parent->player, message, NULL);

    if (size <= 0) {
        return size < 0 && errno == EAGAIN;
    }
    parent->missed_heartbeats = 0;
    parent->allowed_heartbeats = SILENT_HEARTBEATS;
    if (size > 2 && yk_screen_facts_read(&facts, (struct yk_slice){message, (size_t)size})) {
        report_to_agent(parent, &facts);
    }
    parent->is_starting &= facts.trouble[0] != '\0'; /* a complaint may precede the window */
    return true;
}

/* ---- the agent */

static void keep(struct order *order, struct yk_slice message)
{
    memcpy(order->message, message.data, message.size);
    order->size = message.size;
}

static void handle_order(struct parent *parent, struct yk_slice message, int stream)
{
    struct yk_screen_request request;

    if (!yk_screen_request_read(&request, message) || request.order == YK_SCREEN_NOTICE ||
        request.order == YK_SCREEN_PROBE || request.order == YK_SCREEN_LINK ||
        (request.order == YK_SCREEN_PLAY) != (stream >= 0)) {
        print_error("agent: invalid request; install matching versions of yoke and yoke-screen");
        close_if_open(&stream);
        return;
    }
    if (request.order == YK_SCREEN_MODE) {
        yk_cable_want(parent->cable, request.mode);
        parent->wants_tv = true;
        parent->sent_tv.size = 0;
        return;
    }
    if (request.order == YK_SCREEN_TEXT) {
        keep(&parent->text, message);
    } else if (request.order == YK_SCREEN_OUTPUT) {
        keep(&parent->output, message);
    } else if (request.order == YK_SCREEN_MESSAGE) {
        parent->message = request;
        parent->message_until = request.ms == 0 ? YK_TIME_NEVER : yk_now() + request.ms * YK_MS;
    } else {
        close_if_open(&parent->stream);
        parent->stream = stream;
        /* For the stream clock. The player's sandbox cannot set it; without a stream this fails. */
        (void)setsockopt(stream, SOL_SOCKET, SO_TIMESTAMPNS, &(int){1}, sizeof(int));
        parent->generation = request.generation;
        keep(&parent->show, message);
    }
    if (parent->player >= 0) {
        /* A player that does not read hangs, and the next one gets the order. */
        (void)yk_screen_send(parent->player, message, stream);
    }
}

/* The picture and a message go on. A text may soon be wrong: "No source", although there is one again. */
static void lose_agent(struct parent *parent)
{
    const struct yk_screen_request nothing = {.order = YK_SCREEN_TEXT};
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    close_if_open(&parent->agent);
    parent->wants_tv = false;
    handle_order(parent, (struct yk_slice){message, yk_screen_request_write(&nothing, message)},
                 -1);
}

/* Returns false when the connection has ended. */
static bool receive_from_agent(struct parent *parent)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    int stream;
    ssize_t size = yk_screen_receive(parent->agent, message, &stream);

    if (size <= 0) {
        return size < 0 && errno == EAGAIN;
    }
    handle_order(parent, (struct yk_slice){message, (size_t)size}, stream);
    return true;
}

static void greet_agent(struct parent *parent)
{
    const struct passwd *agents;
    struct ucred peer = {.uid = (uid_t)-1};
    socklen_t size = sizeof peer;
    char text[128];

    parent->agent = accept4(parent->listener, NULL, NULL, SOCK_CLOEXEC);
    if (parent->agent < 0) {
        return;
    }
    getsockopt(parent->agent, SOL_SOCKET, SO_PEERCRED, &peer, &size);
    agents = getpwnam(AGENT_USER);
    if (peer.uid != 0 && peer.uid != geteuid() && (agents == NULL || peer.uid != agents->pw_uid)) {
        snprintf(
            text, sizeof text,
            "agent: user %u is not allowed to control this screen; run the agent as " AGENT_USER
            " or as the player's user",
            peer.uid);
        print_error(text);
        close_if_open(&parent->agent);
    }
}

/* ---- the socket file */

static bool is_served(const struct sockaddr_un *address)
{
    int probe = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    bool served =
        connect(probe, (const struct sockaddr *)address, sizeof *address) == 0 || errno == EAGAIN;

    close_if_open(&probe);
    return served;
}

/* Lets root and the user of the agents connect, by an access list (acl(5)). If others could, they
 * could take all places in the queue, and keep the agent out. */
static void let_agents_in(const char *path)
{
    const struct passwd *agents = getpwnam(AGENT_USER);
    const uint16_t both = htole16(ACL_READ | ACL_WRITE);
    const uint32_t none = htole32((uint32_t)ACL_UNDEFINED_ID);
    const struct {
        struct posix_acl_xattr_header head;
        struct posix_acl_xattr_entry entries[6];
    } list = {{htole32(POSIX_ACL_XATTR_VERSION)},
              {{htole16(ACL_USER_OBJ), both, none},
               {htole16(ACL_USER), both, 0},
               {htole16(ACL_USER), both, htole32(agents != NULL ? agents->pw_uid : 0)},
               {htole16(ACL_GROUP_OBJ), 0, none},
               {htole16(ACL_MASK), both, none},
               {htole16(ACL_OTHER), 0, none}}};

    if (setxattr(path, "system.posix_acl_access", &list, sizeof list, 0) != 0) {
        chmod(path, 0666); /* this file system has no access lists; greet_agent checks the user */
    }
}

static bool listen_for_agent(struct parent *parent, const struct sockaddr_un *address,
                             struct yk_refusal *why)
{
    const struct sockaddr *place = (const struct sockaddr *)address;
    mode_t before = umask(0177);
    bool bound, is_there, is_taken;

    parent->listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    bound = bind(parent->listener, place, sizeof *address) == 0;
    is_there = !bound && errno == EADDRINUSE;
    is_taken = is_there && is_served(address);
    if (is_there && !is_taken) { /* left by an earlier run */
        unlink(address->sun_path);
        bound = bind(parent->listener, place, sizeof *address) == 0;
    }
    umask(before);
    if (bound) {
        let_agents_in(address->sun_path);
    }
    if (bound && listen(parent->listener, BACKLOG) == 0) {
        return true;
    }
    if (is_taken) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "%s: already in use; stop this screen's other player", address->sun_path);
    }
    return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: %s; create the directory for this user: "
                     "sudo install -d -o \"$USER\" " YK_SCREEN_DIRECTORY,
                     address->sun_path, strerror(errno));
}

/* ---- the loop */

static void follow_notice(struct parent *parent)
{
    struct yk_notice *notice = &parent->notice;
    char text[YK_REFUSAL_MAX];

    if (yk_notice_update(notice)) {
        parent->has_sent_notice = false;
        if (notice->cause[0] != '\0') {
            snprintf(text, sizeof text, "%.100s: %s; provide a readable text of at most %d bytes",
                     notice->path, notice->cause, YK_SCREEN_NOTICE_MAX);
            print_error(text);
        }
    }
    if (parent->player >= 0 && !parent->has_sent_notice) {
        parent->has_sent_notice = yk_notice_send(notice, parent->player);
    }
}

static void report_tv(struct parent *parent)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_slice report = {message, yk_screen_tv_write(&parent->cable->tv, message)};

    if (!yk_slice_equal(report, (struct yk_slice){parent->sent_tv.message, parent->sent_tv.size}) &&
        yk_screen_send(parent->agent, report, -1)) {
        keep(&parent->sent_tv, report);
    }
}

static void follow_cable(struct parent *parent)
{
    struct yk_cable_advice advice = yk_cable_turn(parent->cable, parent->player >= 0, yk_now());
    char text[YK_REFUSAL_MAX];
    struct order order;

    if (advice.must_restart) {
        snprintf(text, sizeof text, "%s: new TV, mode or link; restarting the player",
                 parent->cable->tv.port);
        print_error(text);
        parent->trouble[0] = '\0'; /* so that it is logged again */
        kill_player(parent->pid, &(int){0});
        close_if_open(&parent->player);
        report_to_agent(parent, &(struct yk_screen_facts){.generation = parent->generation});
        start_player(parent);
    } else if (advice.must_probe && parent->player >= 0) {
        order.size = yk_screen_request_write(&(struct yk_screen_request){.order = YK_SCREEN_PROBE},
                                             order.message);
        repeat(parent, &order, -1);
    }
}

/* Returns the player's exit status if another start cannot help, otherwise 0. */
static int turn(struct parent *parent)
{
    struct pollfd ready[] = {{.fd = parent->player, .events = POLLIN},
                             {.fd = parent->agent, .events = POLLIN},
                             {.fd = parent->agent < 0 ? parent->listener : -1, .events = POLLIN}};
    bool timed_out = poll(ready, sizeof ready / sizeof *ready, HEARTBEAT_MS) == 0;
    int status = 0;

    if (parent->player >= 0) {
        bool hangs = timed_out && ++parent->missed_heartbeats >= parent->allowed_heartbeats;

        if (hangs || (ready[0].revents != 0 && !receive_from_player(parent))) {
            status = end_player(parent, hangs);
        }
    }
    if (ready[1].revents != 0 && !receive_from_agent(parent)) {
        lose_agent(parent);
    }
    if (ready[2].revents != 0) {
        greet_agent(parent);
    }
    if (parent->player < 0 && yk_now() / YK_SECOND - parent->started_at >= START_PERIOD_S) {
        parent->started_at = yk_now() / YK_SECOND;
        start_player_or_explain(parent);
    }
    if (parent->player < 0 || !parent->is_starting) {
        follow_cable(parent);
    }
    if (parent->wants_tv) {
        report_tv(parent);
    }
    if (parent->notice.path != NULL) {
        follow_notice(parent);
    }
    return status == YK_EXIT_USAGE || status == YK_EXIT_CONFIG ? status : 0;
}

static volatile sig_atomic_t is_asked_to_end;

static void ask_to_end(int number)
{
    (void)number;
    is_asked_to_end = 1; /* the loop reads it after one heartbeat at the latest */
}

static int supervise(struct parent *parent)
{
    int status = 0;

    signal(SIGTERM, ask_to_end);
    signal(SIGINT, ask_to_end);
    /* The player has the same user, and must not read our memory. */
    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    while (status == 0 && !is_asked_to_end) {
        status = turn(parent);
    }
    if (parent->player >= 0) {
        kill_player(parent->pid, &(int){0});
    }
    return status;
}

int yk_parent_run(const struct yk_id *node, const char **arguments, struct yk_cable *cable)
{
    struct parent parent = {
        .arguments = arguments, .cable = cable, .agent = -1, .player = -1, .stream = -1};
    struct sockaddr_un address;
    struct yk_refusal why;
    int status;

    yk_screen_address(&address, node);
    if (!listen_for_agent(&parent, &address, &why)) {
        print_error(why.text);
        return (int)why.exit;
    }
    status = supervise(&parent);
    unlink(address.sun_path);
    return status;
}

int yk_parent_run_notice(const char *path, const char **arguments, struct yk_cable *cable)
{
    struct parent parent = {.arguments = arguments,
                            .cable = cable,
                            .listener = -1,
                            .agent = -1,
                            .player = -1,
                            .stream = -1,
                            .notice.path = path};

    return supervise(&parent);
}
