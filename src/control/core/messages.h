/* messages.h - error messages that also reach the line protocol, whose replies never change.
 * panels/line_messages.c maps each to its fixed text, so keep the arguments and their order. */
#pragma once

#define YK_MESSAGE_COUNTER_EXHAUSTED "version counter exhausted; recommission the screen"
#define YK_MESSAGE_SUPERSEDED "overridden by a later switch from %s"
#define YK_MESSAGE_REJECTED "rejected by the screen: %s"
#define YK_MESSAGE_NO_ENDPOINT \
    "unknown endpoint, or empty or overlong name; see /api/v1/openapi.json"
#define YK_MESSAGE_READ_ONLY \
    "%s is read-only; remove read_only from the configuration to allow changes"
#define YK_MESSAGE_WRONG_TYPE "%s: invalid value %s; expected %s"
#define YK_MESSAGE_OUT_OF_RANGE "%s: %lld is out of range; expected %lld to %lld"
#define YK_MESSAGE_INVALID_TEXT                                                                \
    "%s: \"%s\" is invalid; use 1 to %zu characters on one line, without leading or trailing " \
    "spaces"
#define YK_MESSAGE_REASON_REQUIRED "%s is locked by %s; unlocking requires a reason (shown to %s)"
#define YK_MESSAGE_NOT_LOCKED "%s is not locked"
#define YK_MESSAGE_DEVICE_TYPO "%s: no such %s; did you mean %s?"
#define YK_MESSAGE_NO_DEVICE "%s: no such %s; check the ID or name"
#define YK_MESSAGE_AMBIGUOUS "%s: ambiguous name, matches %s and %s; use the ID"
#define YK_MESSAGE_OTHER_ROOM "%s is not in a room that %s can access; ask an admin"
#define YK_MESSAGE_TOO_LONG "%s: name or pattern exceeds %zu bytes"
#define YK_MESSAGE_NO_MATCH "%s matches no %s that %s can access; check the pattern or room"
#define YK_MESSAGE_STOPPING "the control server is shutting down; try again later"
#define YK_MESSAGE_DISK_HUNG \
    "database: the disk is not responding (switching still works); check \"dmesg\""
#define YK_MESSAGE_SWITCH_DENIED "%s is not allowed to switch this screen"
#define YK_MESSAGE_NOT_AVAILABLE "%s is not available in this room"
#define YK_MESSAGE_NO_SOURCE "source %s does not exist"
#define YK_MESSAGE_KIND_MISMATCH "requires a source of kind %s, but %s is %s"
#define YK_MESSAGE_BUSY "too many switches in progress; try again in a second"
#define YK_MESSAGE_MANY_MATCHES "too many overlapping patterns; use fewer"
#define YK_MESSAGE_TWO_SOURCES "%s is assigned two different sources; list it once, by name"
#define YK_MESSAGE_NO_PREVIOUS "no previous source"

/* Parts of a longer message. */
#define YK_MESSAGE_DB_RESTORE \
    "stop yoke-control, restore a backup or move the file away, then start it again"
#define YK_MESSAGE_DB_DAMAGED "file is damaged (left unmodified)"
#define YK_MESSAGE_DB_BUSY "locked by another process"
#define YK_MESSAGE_DB_BUSY_REMEDY "stop that process"
#define YK_MESSAGE_DB_MISSING "restore the file or its directory (retrying)"
#define YK_MESSAGE_DB_UNWRITABLE "check disk space and permissions (retrying)"
#define YK_MESSAGE_DB_NEWER "created by a newer version of yoke (left unmodified)"
#define YK_MESSAGE_DB_REPLACED "file was replaced while the control server was running"
#define YK_MESSAGE_NO_PERMISSION "does not have permission"
