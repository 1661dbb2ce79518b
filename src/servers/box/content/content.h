/* content.h - the requests for a source's images and videos. For any thread. */
#pragma once

#include "box/link/request.h"

void yk_content_serve(const struct yk_box_request *request, struct yk_box_reply *reply);
