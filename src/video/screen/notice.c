#include "screen/notice.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define PLACEHOLDER "Starting"

/* Replaces control characters with spaces, and drops trailing white space. */
static void clean(char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (((unsigned char)text[i] < ' ' && text[i] != '\n') || text[i] == '\x7f') {
            text[i] = ' ';
        }
    }
    while (size > 0 && (text[size - 1] == ' ' || text[size - 1] == '\n')) {
        size--;
    }
    text[size] = '\0';
}

bool yk_notice_update(struct yk_notice *notice)
{
    struct yk_notice next = {.path = notice->path};
    struct stat facts;
    size_t size;
    bool has_changed;

    if (!yk_file_read(next.path, true, (uint8_t *)next.text, YK_SCREEN_NOTICE_MAX, &size, &facts,
                      next.cause)) {
        size = 0;
        if (errno == ENOENT) {
            next.cause[0] = '\0';
        }
    }
    clean(next.text, size);
    if (next.text[0] == '\0') {
        memcpy(next.text, PLACEHOLDER, sizeof PLACEHOLDER);
    }
    has_changed = strcmp(next.text, notice->text) != 0 || strcmp(next.cause, notice->cause) != 0;
    *notice = next;
    return has_changed;
}

/* The text travels in a file, because it may be longer than a message. */
bool yk_notice_send(const struct yk_notice *notice, int player)
{
    const struct yk_screen_request request = {.order = YK_SCREEN_NOTICE};
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    const struct yk_slice order = {message, yk_screen_request_write(&request, message)};
    int file = memfd_create("notice", MFD_CLOEXEC);
    bool is_sent;

    if (file < 0) {
        return false;
    }
    is_sent = yk_file_write_all(file, notice->text, strlen(notice->text)) == 0 &&
              yk_screen_send(player, order, file);
    close(file);
    return is_sent;
}

void yk_notice_receive(char text[YK_SCREEN_NOTICE_MAX + 1], int descriptor)
{
    ssize_t size = pread(descriptor, text, YK_SCREEN_NOTICE_MAX, 0);

    text[size > 0 ? size : 0] = '\0';
}
