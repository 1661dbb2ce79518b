#include "media/presenting.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#define SOCKET_PATH "/run/yoke-control/present.sock"

bool yk_presenting_address(struct sockaddr_un *address)
{
    const char *path = getenv(YK_PRESENTING_VARIABLE);

    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    return (size_t)snprintf(address->sun_path, sizeof address->sun_path, "%s",
                            path != NULL && path[0] != '\0' ? path : SOCKET_PATH) <
           sizeof address->sun_path;
}
