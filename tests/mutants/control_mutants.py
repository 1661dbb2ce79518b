"""Small wrong changes to control's core. A unit test, the simulator or the fuzz corpus must catch each."""

from typing import NamedTuple


class Mutant(NamedTuple):
    name: str
    file: str  # in src/servers/control/core
    old: str  # occurs exactly once
    new: str


CONTROL_MUTANTS = [
    # permissions
    Mutant(
        "every-room-is-allowed", "model/rights.c", "rights->rooms == NULL || yk_list_has(rights->rooms, room)", "true"
    ),
    Mutant("every-source-is-offered", "model/rights.c", "is_offered_in(rights, screen->room, source)", "true"),
    Mutant(
        "every-computer-is-offered",
        "model/offers.c",
        ">= yk_offered_everywhere(control, source)",
        "> YK_OFFERED_IN_ITS_ROOMS",
    ),
    Mutant("every-new-source-is-offered", "model/offers.c", "|| source->is_open_by_default", "|| true"),
    Mutant(
        "every-preset-is-visible", "model/rights.c", "rights->rooms == NULL || is_within(rights, salvo, true)", "true"
    ),
    Mutant(
        "room-operator-edits-patterns",
        "model/rights.c",
        "is_within(rights, salvo, false)",
        "is_within(rights, salvo, true)",
    ),
    Mutant("operator-edits-rooms", "api.c", '"PUT", "/rooms/#", YK_RANK_ADMIN', '"PUT", "/rooms/#", YK_RANK_OPERATOR'),
    Mutant("staff-locks", "api.c", '"PUT", "/locks", YK_RANK_OPERATOR', '"PUT", "/locks", YK_RANK_STAFF'),
    Mutant(
        "queued-switch-is-not-checked-again",
        "switching/route.c",
        "    if (!yk_route_may_leave(line, screen) || !yk_move_is_clear(line)) {\n"
        "        yk_switch_remember(line, NULL);",
        "    if (!yk_move_is_clear(line)) {\n        yk_switch_remember(line, NULL);",
    ),
    # sessions
    Mutant(
        "sessions-survive-a-new-secret",
        "access/sessions.c",
        'if (yk_text_is(yk_text_of(session, "account"), account)) {\n            yk_call_put(',
        "if (false) {\n            yk_call_put(",
    ),
    Mutant("token-sets-a-password", "access/passwords.c", "return call->is_remote &&", "return false &&"),
    Mutant("guesses-are-not-limited", "access/passwords.c", "if (left_s > 0) {", "if (false) {"),
    # locks
    Mutant(
        "lock-does-not-stop-a-switch",
        "switching/switch.c",
        "} else if (lock != NULL && objection.result != YK_RESULT_FORBIDDEN) {",
        "} else if (false) {",
    ),
    Mutant(
        "lock-stops-its-owner",
        "model/rights.c",
        "YK_LOCK_OWNER(who)) ? NULL : lock;",
        "YK_LOCK_OWNER(who)) ? lock : lock;",
    ),
    Mutant("operator-ends-any-lock", "calls/locks.c", "call->rights.rank == YK_RANK_ADMIN);", "true);"),
    Mutant("unlock-needs-no-reason", "calls/locks.c", "} else if (reason == NULL) {", "} else if (false) {"),
    # switching
    Mutant("kinds-need-not-match", "switching/switch.c", "source->kind != screen->kind", "false"),
    Mutant("version-is-not-raised", "switching/route.c", "screen, n + 1)", "screen, n > 0 ? n : 1)"),
    Mutant(
        "intent-is-sent-once",
        "switching/route.c",
        "goes_on ? control->now + line->pause : YK_TIME_NEVER",
        "YK_TIME_NEVER",
    ),
    Mutant(
        "undo-overrides-a-later-switch", "switching/route.c", "yk_is_switched_since(line->of, screen)) {", "false) {"
    ),
    Mutant("dry-run-switches", "switching/route.c", "if (line->of->is_dry) {", "if (false) {"),
    Mutant("offline-screen-is-not-promised", "switching/route.c", "if (peers->live_count > 0) {", "if (false) {"),
    Mutant(
        "control-ignores-its-pause",
        "control.c",
        "    yk_peers_resume(peers, yk_peers_deadline(peers), control->now);\n",
        "",
    ),
    Mutant(
        "any-source-can-be-decoded",
        "switching/switch.c",
        "yk_decoding_misfit(decoding_of(screen), decoding_of(source))",
        "yk_decoding_misfit(decoding_of(source), decoding_of(source))",
    ),
    Mutant("undo-darkens-an-appliance", "model/devices.c", "return position->is_unset &&", "return false &&"),
    # settings
    Mutant("staff-rotates", "switching/setting_lines.c", "rights->rank == YK_RANK_ADMIN ?", "true ?"),
    Mutant(
        "any-announcement-confirms",
        "switching/setting_sender.c",
        "ours = state->asked & current",
        "ours = state->asked",
    ),
    Mutant(
        "undo-overrides-a-later-setting",
        "switching/setting_undo.c",
        "if (is_set_by_another(",
        "if (false && is_set_by_another(",
    ),
    # schedules
    Mutant("run-needs-no-channel", "schedules/run_channels.c", "channel != NULL && gives_source(line)", "false"),
    # events
    Mutant(
        "only-noted-records-are-sent",
        "calls/events.c",
        "if (rights.rank != YK_RANK_NONE) {\n            compare(",
        "if (false) {\n            compare(",
    ),
    Mutant("a-new-state-is-not-noticed", "switching/answers.c", "device->announced != checksum", "false"),
    Mutant(
        "a-state-does-not-update-the-streams",
        "calls/events.c",
        "(state == NULL && json_object_get(",
        "(json_object_get(",
    ),
    # saving
    Mutant("unsaved-edit-takes-effect", "saving.c", "call->query != NULL ? result == NULL : problem[0] != 0", "false"),
    Mutant("failed-save-is-not-retried", "saving.c", "        save_again(control);\n", ""),
    Mutant(
        "request-numbers-restart",
        "saving.c",
        "last > control->last_request ? last : control->last_request",
        "control->last_request",
    ),
]
