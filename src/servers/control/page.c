#include "control/page.h"

#include "page/embed.h"

YK_PAGE_EMBED(html, "index.html");
YK_PAGE_EMBED(css, "page.css");
YK_PAGE_EMBED(js, "page.js");
YK_PAGE_EMBED(ticker, "ticker.js");
YK_PAGE_EMBED(checksum, "checksum");
YK_PAGE_EMBED(icon, "icon.svg");
YK_PAGE_EMBED(manifest, "manifest.json");
YK_PAGE_EMBED(openapi, "openapi.json");

const struct yk_http_file yk_control_page_files[] = {
    {"/", "text/html; charset=utf-8", page_html, page_html_end},
    {"/page.css", "text/css; charset=utf-8", page_css, page_css_end},
    {"/page.js", "text/javascript; charset=utf-8", page_js, page_js_end},
    {"/ticker.js", "text/javascript; charset=utf-8", page_ticker, page_ticker_end},
    {"/page.checksum", "text/plain", page_checksum, page_checksum_end},
    {"/icon.svg", "image/svg+xml", page_icon, page_icon_end},
    {"/manifest.json", "application/manifest+json", page_manifest, page_manifest_end},
    {"/api/v1/openapi.json", "application/json", page_openapi, page_openapi_end},
};
const size_t yk_control_page_file_count =
    sizeof yk_control_page_files / sizeof yk_control_page_files[0];
