#include "base/credential.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define ORIGINALS "/etc/yoke/"
#define COPIES "/run/credentials/"

void yk_credential_name_original(char text[YK_REFUSAL_MAX], const char *name)
{
    const char *folder = getenv("CREDENTIALS_DIRECTORY");
    char copy[YK_REFUSAL_MAX] = "";
    char out[YK_REFUSAL_MAX] = "";
    const char *rest = text;

    if (folder == NULL) {
        return;
    }
    yk_append(copy, sizeof copy, "", "%s/%s", folder, name);
    for (const char *at = strstr(rest, copy); at != NULL; at = strstr(rest, copy)) {
        yk_append(out, sizeof out, "", "%.*s" ORIGINALS "%s", (int)(at - rest), rest, name);
        rest = at + strlen(copy);
    }
    yk_append(out, sizeof out, "", "%s", rest);
    memcpy(text, out, sizeof out);
}

/* systemd covers the directory with an empty one that has no permissions. */
bool yk_credential_is_hidden(const char *path)
{
    struct stat facts;

    return strncmp(path, COPIES, strlen(COPIES)) == 0 && stat(COPIES, &facts) == 0 &&
           (facts.st_mode & ACCESSPERMS) == 0;
}
