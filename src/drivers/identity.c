#include "drivers/identity.h"

#include <assert.h>

static void set_record(struct yk_identity_checker *checker, struct yk_mac mac,
                       struct yk_mac replaced)
{
    checker->record.device = (struct yk_identity){checker->role, mac};
    checker->record.replaced = replaced;
    checker->record.refuses_audio = false;
    checker->is_unsaved = true;
}

static bool has_owner(const struct yk_identity_checker *checker, struct yk_mac mac,
                      enum yk_owner_scope scope, struct yk_id *owner)
{
    return yk_mac_is_set(mac) && checker->find_owner(checker->context, mac, scope, owner);
}

static enum yk_identity_verdict check_recorded(struct yk_identity_checker *checker,
                                               struct yk_identity seen, struct yk_id *owner)
{
    struct yk_mac replaced = checker->record.replaced;

    if (yk_mac_is_set(replaced) && has_owner(checker, seen.mac, YK_OWNERS_RUNNING, owner)) {
        set_record(checker, replaced, (struct yk_mac){0});
        return YK_IDENTITY_FOREIGN;
    }
    return seen.role == YK_ROLE_NONE || seen.role == checker->role ? YK_IDENTITY_OWN
                                                                   : YK_IDENTITY_WRONG_KIND;
}

/* The device has the right role and no owner, and the node has had another. */
static enum yk_identity_verdict check_spare(struct yk_identity_checker *checker, struct yk_mac mac,
                                            struct yk_id *owner, yk_time now)
{
    struct yk_mac former = checker->record.device.mac;

    if (yk_mac_equal(mac, checker->record.replaced)) {
        set_record(checker, mac, (struct yk_mac){0});
        return YK_IDENTITY_SPARE;
    }
    if (has_owner(checker, former, YK_OWNERS_RUNNING, owner)) {
        return YK_IDENTITY_OWN_IS_TAKEN;
    }
    if (checker->unclaimed_since == 0 || !yk_mac_equal(mac, checker->found)) {
        checker->unclaimed_since = now;
    }
    if (now - checker->unclaimed_since < YK_SPARE_WAIT) {
        return YK_IDENTITY_UNDECIDED;
    }
    set_record(checker, mac, former);
    return YK_IDENTITY_SPARE;
}

static enum yk_identity_verdict find_verdict(struct yk_identity_checker *checker,
                                             struct yk_identity seen, struct yk_id *owner,
                                             yk_time now)
{
    struct yk_identity recorded = checker->record.device;

    if (recorded.role == checker->role && yk_mac_equal(recorded.mac, seen.mac)) {
        return check_recorded(checker, seen, owner);
    }
    if (has_owner(checker, seen.mac, YK_OWNERS_ALL, owner)) {
        return YK_IDENTITY_FOREIGN;
    }
    if (seen.role != checker->role) {
        return seen.role == YK_ROLE_NONE ? YK_IDENTITY_UNKNOWN_KIND : YK_IDENTITY_WRONG_KIND;
    }
    if (recorded.role == checker->role && yk_mac_is_set(recorded.mac)) {
        return yk_mac_is_set(seen.mac) ? check_spare(checker, seen.mac, owner, now)
                                       : YK_IDENTITY_NO_MAC;
    }
    if (yk_mac_is_set(seen.mac)) { /* the first contact */
        set_record(checker, seen.mac, (struct yk_mac){0});
    }
    return YK_IDENTITY_OWN;
}

struct yk_identity_result yk_identity_check(struct yk_identity_checker *checker,
                                            struct yk_identity seen, yk_time now)
{
    struct yk_identity_result result = {.expected = checker->record.device.mac};

    assert(checker->role != YK_ROLE_NONE && now != 0);
    result.verdict = find_verdict(checker, seen, &result.owner, now);
    result.refuses_audio = checker->record.refuses_audio;
    checker->found = yk_identity_allows_commands(result.verdict) ? (struct yk_mac){0} : seen.mac;
    if (result.verdict != YK_IDENTITY_UNDECIDED) {
        checker->unclaimed_since = 0;
    }
    return result;
}
