/* page.h - the address and options of a source "page:URL". */
#pragma once

#include "base/subnet.h"
#include "base/time_zone.h"
#include "base/url.h"

#define YK_PAGE_WIDTH 1920
#define YK_PAGE_HEIGHT 1080
#define YK_PAGE_SECONDS 900 /* between reloads */
#define YK_PAGE_ZOOM_MIN 50
#define YK_PAGE_ZOOM_MAX 400
#define YK_PAGE_TOKEN_MAX 2048 /* bytes */
#define YK_PAGE_ALLOW_MAX 512  /* bytes */
#define YK_PAGE_RULES_MAX 16
#define YK_PAGE_HOST_SIZE 256

/* 0 and "": not given. */
struct yk_page_options {
    int zoom; /* percent */
    char token[YK_PAGE_TOKEN_MAX + 1];
    char allow[YK_PAGE_ALLOW_MAX + 1]; /* for yk_page_rules_parse */
    char time_zone[YK_TIME_ZONE_NAME_MAX];
    bool shows_as_is; /* without the guesses about login forms, frames and slow scripts */
};

struct yk_page_address {
    char host[YK_PAGE_HOST_SIZE]; /* in lower case, and without brackets */
    int port;
    bool is_secure;
    char origin[YK_PAGE_HOST_SIZE + 32];         /* as a browser writes it */
    char path[YK_URL_MAX];                       /* with query and fragment; begins with "/" */
    char user[YK_URL_MAX], password[YK_URL_MAX]; /* decoded */
};

/* The private addresses that a page may reach besides its own. */
struct yk_page_rules {
    struct yk_page_rule {
        struct yk_subnet subnet;
        int port; /* 0: any */
    } rules[YK_PAGE_RULES_MAX];
    size_t count;
};

/* Takes a normalized HTTP or HTTPS URL, with or without "page:". False for any other text. */
bool yk_page_address_parse(struct yk_page_address *address, const char *url);
/* A stored token stays until the page gets a login, or another scheme, host or port. */
bool yk_page_keeps_token(const char *old_url, const char *new_url);
/* True if a URL or an origin, as a browser writes it, has the page's scheme, host and port. */
bool yk_page_has_origin(const struct yk_page_address *page, const char *url);
/* Reads "10.0.5.9:8086, 10.0.6.0/24", or "". `place` names the value in a refusal. */
bool yk_page_rules_parse(struct yk_page_rules *rules, const char *text, const char *place,
                         struct yk_refusal *why);
