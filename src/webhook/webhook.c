#include "webhook/webhook.h"

#include <curl/curl.h>

#include "base/module.h"

// NOLINTNEXTLINE(readability-non-const-parameter): libcurl defines the type
static size_t discard(char *data, size_t size, size_t count, void *context)
{
    (void)data;
    (void)context;
    return size * count;
}

static int check_cancelled(void *is_cancelled, curl_off_t download_total, curl_off_t downloaded,
                           curl_off_t upload_total, curl_off_t uploaded)
{
    (void)download_total;
    (void)downloaded;
    (void)upload_total;
    (void)uploaded;
    return atomic_load((atomic_bool *)is_cancelled);
}

/* libcurl's detailed messages name the host, so only its fixed ones are used. */
static void explain(struct yk_webhook_result *result, CURLcode code, long status)
{
    char *out = result->problem;
    size_t size = sizeof result->problem;

    if (status >= 200 && status < 300) { /* whatever became of the rest of the response */
        return;
    }
    if (status >= 300 && status < 400) {
        result->is_permanent = true;
        yk_append(out, size, "",
                  "the webhook redirects (HTTP %ld); set alerts.webhook to the final URL", status);
    } else if (status >= 400) {
        result->is_permanent = status < 500 && status != 408 && status != 429;
        yk_append(out, size, "", "the webhook responded with HTTP %ld; %s", status,
                  result->is_permanent ? "check alerts.webhook and alerts.text_only"
                                       : "check the receiving service");
    } else if (code == CURLE_OPERATION_TIMEDOUT) {
        yk_append(out, size, "",
                  "the webhook did not respond within %d s; check the receiving service and the "
                  "firewall",
                  YK_WEBHOOK_TIMEOUT_S);
    } else {
        result->is_permanent = code == CURLE_URL_MALFORMAT;
        yk_append(out, size, "", "cannot post to the webhook: %s; %s", curl_easy_strerror(code),
                  code == CURLE_PEER_FAILED_VERIFICATION
                      ? "check its certificate, this host's clock and ca-certificates"
                      : "check alerts.webhook and the network");
    }
}

static void post(const char *url, const char *json, atomic_bool *is_cancelled,
                 struct yk_webhook_result *result)
{
    CURL *curl = curl_easy_init();
    struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
    CURLcode code = CURLE_OUT_OF_MEMORY;
    long status = 0;

    if (curl != NULL && headers != NULL) {
        curl_easy_setopt(curl, CURLOPT_URL, url);
        curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
        curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);
        curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)YK_WEBHOOK_TIMEOUT_S);
        curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a hung name lookup */
        curl_easy_setopt(curl, CURLOPT_USERAGENT, "yoke/" YK_VERSION);
        curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, json);
        curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
        curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, check_cancelled);
        curl_easy_setopt(curl, CURLOPT_XFERINFODATA, (void *)is_cancelled);
        curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
        code = curl_easy_perform(curl);
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    }
    *result = (struct yk_webhook_result){0};
    explain(result, code, status);
    curl_easy_cleanup(curl);
    curl_slist_free_all(headers);
}

static const struct yk_webhook_table table = {.post = post};

YK_MODULE(table);
