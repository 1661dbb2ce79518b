#include "box/admin_client.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/file.h"
#include "box/admin.h"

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

/* The unit limits the other end's time. */
static bool exchange(FILE *admin, const struct yk_box_request *request, struct yk_box_reply *reply,
                     struct yk_refusal *why)
{
    char line[YK_BOX_LINE_MAX];

    yk_box_request_write(line, request);
    if (yk_file_write_all(fileno(admin), line, strlen(line)) != 0 ||
        fgets(line, sizeof line, admin) == NULL) {
        return yk_refuse(why, YK_EXIT_NOT_YET, "the box was interrupted; try again");
    }
    if (!yk_box_reply_parse(reply, line, strlen(line), why)) {
        return false;
    }
    if (fgets(line, sizeof line, admin) != NULL) {
        pthread_mutex_lock(&copying);
        yk_box_state_parse(&last_state, line, strlen(line), why);
        pthread_mutex_unlock(&copying);
    }
    return true;
}

static bool call(const struct yk_box_request *request, struct yk_box_reply *reply,
                 struct yk_refusal *why)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = YK_BOX_ADMIN_SOCKET};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    FILE *admin = fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof address) == 0
                      ? fdopen(fd, "r")
                      : NULL;

    if (admin == NULL) {
        yk_refuse(why, YK_EXIT_NOT_YET, YK_BOX_ADMIN_SOCKET ": %s; restart the box",
                  strerror(errno));
        close(fd);
        return false;
    }

    bool good = exchange(admin, request, reply, why);

    fclose(admin);
    return good;
}

void yk_box_admin_call(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    pthread_mutex_lock(&calling);
    if (!call(request, reply, &why)) {
        *reply = (struct yk_box_reply){0};
        memcpy(reply->error, why.text, sizeof reply->error);
    }
    pthread_mutex_unlock(&calling);
}
