#include "web/requests.h"

#include <string.h>
#include <strings.h>

#include "web/devtools.h"

#define TEXT yk_devtools_text

void yk_requests_reset(struct yk_requests *requests)
{
    json_decref(requests->own_requests);
    json_decref(requests->own_frames);
    json_decref(requests->challenged);
    *requests = (struct yk_requests){.page = requests->page, .token = requests->token};
}

/* A known frame is attached again when it moves to another process. */
void yk_requests_add_frame(struct yk_requests *requests, const char *id, const char *parent)
{
    if (json_object_get(requests->own_frames, id) == NULL) {
        yk_devtools_note(&requests->own_frames, id, json_object_get(requests->own_frames, parent));
    }
}

/* A site can suppress Origin and Referer, but cannot forge them. */
static bool is_from_page(const struct yk_requests *requests, json_t *event)
{
    const char *previous = TEXT(event, "redirectedRequestId");
    const char *sender = TEXT(event, "request.headers.Origin");

    if (previous[0] != '\0') {
        return json_object_get(requests->own_requests, previous) != NULL;
    }
    if (sender[0] == '\0' || strcmp(sender, "null") == 0) {
        sender = TEXT(event, "request.headers.Referer");
    }
    if (sender[0] != '\0') {
        return yk_page_has_origin(requests->page, sender);
    }
    return !requests->has_other_site ||
           json_is_true(json_object_get(requests->own_frames, TEXT(event, "frameId")));
}

/* True for the request that a reload makes too. A sign-in service may lead back to it. */
static bool is_reload(const struct yk_page_address *page, json_t *event)
{
    const char *path = TEXT(event, "request.url") + strlen(page->origin);

    return strcmp(TEXT(event, "request.method"), "GET") == 0 &&
           strlen(path) == strcspn(page->path, "#") && strncmp(path, page->path, strlen(path)) == 0;
}

/* The browser does not carry these over to the target of a redirect. */
static json_t *headers_with_token(const char *token, json_t *event)
{
    json_t *headers =
        json_pack("[{s:s, s:s+}]", "name", "Authorization", "value", "Bearer ", token);
    const char *name;
    json_t *value;

    json_object_foreach (yk_devtools_member(event, "request.headers"), name, value) {
        if (strcasecmp(name, "Authorization") != 0) {
            json_array_append_new(headers, json_pack("{s:s, s:O}", "name", name, "value", value));
        }
    }
    return headers;
}

json_t *yk_requests_continue(struct yk_requests *requests, json_t *event, bool is_top_document)
{
    const char *id = TEXT(event, "requestId");
    bool is_for_page = yk_page_has_origin(requests->page, TEXT(event, "request.url"));
    bool is_own = is_for_page && is_from_page(requests, event);
    bool gets_token =
        requests->token[0] != '\0' &&
        (is_own || (is_for_page && is_top_document && is_reload(requests->page, event)));

    yk_devtools_note(&requests->own_requests, id, gets_token ? json_true() : NULL);
    if (strcmp(TEXT(event, "resourceType"), "Document") == 0) {
        yk_devtools_note(&requests->own_frames, TEXT(event, "frameId"), json_boolean(is_own));
        requests->has_other_site |= !is_own;
    }
    return json_pack("{s:s, s:o*}", "requestId", id, "headers",
                     gets_token ? headers_with_token(requests->token, event) : NULL);
}

/* A second challenge for one request means that the login is wrong. */
json_t *yk_requests_authenticate(struct yk_requests *requests, json_t *event)
{
    const struct yk_page_address *page = requests->page;
    const char *id = TEXT(event, "requestId");
    json_t *response = NULL;

    if (page->user[0] != '\0' && yk_page_has_origin(page, TEXT(event, "request.url")) &&
        json_object_get(requests->challenged, id) == NULL) {
        yk_devtools_note(&requests->challenged, id, json_true());
        response = json_pack("{s:s, s:s, s:s}", "response", "ProvideCredentials", "username",
                             page->user, "password", page->password);
    }
    return json_pack("{s:s, s:o}", "requestId", id, "authChallengeResponse",
                     response != NULL ? response : json_pack("{s:s}", "response", "CancelAuth"));
}
