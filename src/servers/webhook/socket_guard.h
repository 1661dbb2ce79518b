/* socket_guard.h - shuts down the sockets of a transfer when it is cancelled or its time is over.
 * libcurl waits for the reply to SMTP's QUIT without its time limit and its progress callback, so a
 * mail server could otherwise hold up a shutdown for minutes. */
#pragma once

#include <curl/curl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#define YK_GUARDED_MAX 32 /* libcurl opens a socket for each address that it tries */

struct yk_socket_guard {
    atomic_bool *is_cancelled;
    unsigned timeout_s;
    int sockets[YK_GUARDED_MAX]; /* duplicates, so that no number is reused meanwhile */
    atomic_size_t count;
    bool has_fired; /* to be read after the end */
    int ended;      /* an eventfd */
    pthread_t thread;
};

/* Starts a thread that guards the sockets of `curl`. False: it cannot be started. */
bool yk_socket_guard_start(struct yk_socket_guard *guard, CURL *curl, unsigned timeout_s,
                           atomic_bool *is_cancelled);
/* Ends the thread. The transfer can then still send, but waits for no further reply. */
void yk_socket_guard_end(struct yk_socket_guard *guard);
