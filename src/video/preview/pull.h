/* pull.h - gets the image that a Just Add Power transmitter serves. Runs in a child. */
#pragma once

#include "media/preview.h"

/* Returns a connection to the appliance, or ends the child. Call this before the sandbox. */
int yk_preview_connect(const struct yk_preview_request *request);
_Noreturn void yk_preview_pull(const struct yk_preview_request *request, int socket);
