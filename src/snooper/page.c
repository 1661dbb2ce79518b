#include "snooper/page.h"

#include "page/embed.h"

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(js, "page.js");
YK_PAGE_EMBED(icon, "icon.svg");

const struct yk_http_file yk_page_files[] = {
    {"/", "text/html; charset=utf-8", YK_PAGE_BYTES(html)},
    {"/page.css", "text/css; charset=utf-8", YK_PAGE_BYTES(css)},
    {"/page.js", "text/javascript; charset=utf-8", YK_PAGE_BYTES(js)},
    {"/icon.svg", "image/svg+xml", YK_PAGE_BYTES(icon)},
};
const size_t yk_page_file_count = sizeof yk_page_files / sizeof yk_page_files[0];
