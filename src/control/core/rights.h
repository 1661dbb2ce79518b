/* rights.h - what an account may see and touch (docs/control.md#accounts-and-rooms). */
#pragma once

#include "control/core/devices.h"

#define YK_ROOM_PREFIX "room:"

enum yk_rank { YK_RANK_NONE, YK_RANK_VIEWER, YK_RANK_OPERATOR, YK_RANK_ADMIN };

/* Valid until the records change. */
struct yk_rights {
    struct yk_control *control;
    const char *account;
    enum yk_rank rank; /* its role; YK_RANK_NONE: there is no such account */
    json_t *rooms;     /* NULL: all */
};

struct yk_rights yk_rights_of(struct yk_control *control, const char *account);
enum yk_rank yk_rank_from(const char *role);
const char *yk_rank_name(enum yk_rank rank);

/* NULL stands for no room, or for a device that is not known. */
bool yk_has_room(const struct yk_rights *rights, const char *room);
bool yk_sees_device(const struct yk_rights *rights, const struct yk_device *device);
/* True when the source, NULL for none, is offered to this screen. */
bool yk_is_offered(const struct yk_rights *rights, const struct yk_device *screen,
                   const struct yk_device *source);
bool yk_sees_salvo(const struct yk_rights *rights, const json_t *salvo);
/* True when the account may change the salvo too. */
bool yk_keeps_salvo(const struct yk_rights *rights, const json_t *salvo);
/* The lock that keeps this account, NULL for a foreign switch, from a screen; NULL: none. */
json_t *yk_lock_against(const struct yk_control *control, const struct yk_device *screen,
                        const char *account);

/* The room of a word like "room:Bar"; NULL for another word. */
const char *yk_room_in(const char *word);
bool yk_is_pattern(const char *word);
