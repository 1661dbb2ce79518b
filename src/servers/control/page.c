#include "control/page.h"

#include "page/embed.h"

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(css_gzip, "page.css.gz");
YK_PAGE_EMBED(js, "page.js");
YK_PAGE_EMBED(js_gzip, "page.js.gz");
YK_PAGE_EMBED(ticker, "ticker.js");
YK_PAGE_EMBED(checksum, "checksum");
YK_PAGE_EMBED(icon, "icon.svg");
YK_PAGE_EMBED(manifest, "manifest.json");
YK_PAGE_EMBED(openapi, "openapi.json");

const struct yk_http_file yk_control_page_files[] = {
    {"/", "text/html; charset=utf-8", YK_PAGE_BYTES(html)},
    {"/page.css", "text/css; charset=utf-8", YK_PAGE_BYTES(css), YK_PAGE_GZIP(css_gzip)},
    {"/page.js", "text/javascript; charset=utf-8", YK_PAGE_BYTES(js), YK_PAGE_GZIP(js_gzip)},
    {"/ticker.js", "text/javascript; charset=utf-8", YK_PAGE_BYTES(ticker)},
    {"/page.checksum", "text/plain", YK_PAGE_BYTES(checksum)},
    {"/icon.svg", "image/svg+xml", YK_PAGE_BYTES(icon)},
    {"/manifest.json", "application/manifest+json", YK_PAGE_BYTES(manifest)},
    {"/api/v1/openapi.json", "application/json", YK_PAGE_BYTES(openapi)},
};
const size_t yk_control_page_file_count =
    sizeof yk_control_page_files / sizeof yk_control_page_files[0];
