/* backup_answer.h - answers a request with a copy of the database, which a thread makes. */
#pragma once

#include "control/server.h"

/* The type of yk_exchange_refuse. */
typedef bool yk_exchange_refuser(struct yk_exchange *exchange, unsigned status, const char *error,
                                 const char *text);

/* For a request that the core has permitted. It is answered later. */
void yk_backup_answer(struct yk_exchange *exchange, yk_exchange_refuser *refuse);
/* To be called when a request ends, whether or not it waits for a backup. */
void yk_backup_answer_abandon(struct yk_exchange *exchange);
