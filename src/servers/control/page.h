/* page.h - the files of the web page, from src/page. The page itself is at "/". */
#pragma once

#include "http/http.h"

extern const struct yk_http_file yk_control_page_files[];
extern const size_t yk_control_page_file_count;
