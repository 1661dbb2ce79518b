#include "box/admin_client.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "box/admin.h"

#define MANAGING_MAX 4 /* leaves half of the control server's connections for content */

static atomic_uint managing;
static pthread_mutex_t calling = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t copying = PTHREAD_MUTEX_INITIALIZER;
static struct yk_box_state last_state;

struct yk_box_state yk_box_admin_state(void)
{
    pthread_mutex_lock(&copying);

    struct yk_box_state state = last_state;

    pthread_mutex_unlock(&copying);
    return state;
}

/* The unit limits the other end's time. The states of parallel calls could arrive out of order. */
static void exchange(FILE *admin, const struct yk_box_request *request, struct yk_box_reply *reply)
{
    char line[YK_BOX_LINE_MAX];

    if (!yk_box_request_send(admin, request) ||
        !yk_box_reply_receive(admin, request->verb, reply)) {
        yk_box_fail(reply, YK_BOX_FAILED, NULL, "the box was interrupted; try again");
    } else if (fgets(line, sizeof line, admin) != NULL && yk_box_changes_state(request->verb)) {
        pthread_mutex_lock(&copying);
        yk_box_state_parse(&last_state, line, strlen(line), &(struct yk_refusal){0});
        pthread_mutex_unlock(&copying);
    }
}

static void call(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = YK_BOX_ADMIN_SOCKET};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    FILE *admin = fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof address) == 0
                      ? fdopen(fd, "r+")
                      : NULL;

    if (admin == NULL) {
        yk_box_fail(reply, YK_BOX_FAILED, NULL, YK_BOX_ADMIN_SOCKET ": %s; restart the box",
                    strerror(errno));
        close(fd);
        return;
    }
    exchange(admin, request, reply);
    fclose(admin);
}

void yk_box_admin_call(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    *reply = (struct yk_box_reply){0};
    if (yk_box_changes_state(request->verb)) {
        pthread_mutex_lock(&calling);
        call(request, reply);
        pthread_mutex_unlock(&calling);
        return;
    }
    if (atomic_fetch_add(&managing, 1) < MANAGING_MAX) {
        call(request, reply);
    } else {
        yk_box_fail(reply, YK_BOX_BUSY, NULL,
                    "the box is busy with %d other requests; try again in a minute", MANAGING_MAX);
    }
    atomic_fetch_sub(&managing, 1);
}
