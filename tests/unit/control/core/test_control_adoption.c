/* Adopting a box. The box is a model of the requests; its screen is a real node. */
#include "unit/schedule_trace.h"

#define BOX "box-00000001"
#define CODE "7KQ2M9XD4TFB"
#define ADOPT(more) "root POST /boxes {'code':'7kq2 m9xd-4tfb'," more "}"
#define AS_LOBBY ADOPT("'name':'Lobby'")
#define STORED(table) json_object_get(json_object_get(bar.disk, "records"), table)
#define RECORD json_object_get(STORED("boxes"), BOX)

enum { PEERS = 3 }; /* at 10.0.1.0 and up */

static struct peer {
    const char *id, *mac, *code;                   /* `id` NULL: nobody is there */
    enum yk_box_outcome outcomes[YK_BOX_VERB_END]; /* after it has executed the request */
    struct yk_box_key secret;
    char name[YK_NAME_BYTES_MAX + 1];
    bool is_silent; /* its screen */
} peers[PEERS];
static struct bar_node *screen;
static char requests[256];
static const char *key_problem;

static enum yk_box_outcome serve(struct peer *peer, const struct yk_box_job *job)
{
    enum yk_box_verb verb = job->request.verb;

    if (verb == YK_BOX_CONFIRM ? !yk_text_is(job->secret.hex, peer->secret.hex)
                               : !yk_text_is(job->code.text, peer->code)) {
        return YK_BOX_WRONG_SECRET;
    }
    if (verb == YK_BOX_ADOPT) {
        ck_assert_str_eq(job->request.box, peer->id);
        ck_assert_ptr_nonnull(RECORD);
        ck_assert_str_eq(yk_text_of(json_object_get(STORED("box_secrets"), "site"), "secret"),
                         job->secret.hex);
        peer->secret = job->secret;
        memcpy(peer->name, job->request.name, sizeof peer->name);
    } else if (verb == YK_BOX_CONFIRM) {
        ck_assert_str_eq(job->code.text, "");
        peer->code = NULL;
        screen->name = peer->name;
        if (screen->core == NULL && !peer->is_silent) {
            bar_power(BOX, true);
        }
    }
    return peer->outcomes[verb] != 0 ? peer->outcomes[verb] : YK_BOX_DONE;
}

static void on_box_job(const struct yk_box_job *job, struct yk_box_results *results)
{
    yk_append(results->problem, sizeof results->problem, "", "%s", key_problem);
    for (size_t i = 0; i < job->count && key_problem[0] == 0; i++) {
        const char *address = job->addresses[i];
        struct peer *peer =
            &peers[strncmp(address, "10.0.1.", strlen("10.0.1.")) == 0 ? address[7] - '0' : 0];
        struct yk_box_result *result = &results->peers[i];

        yk_append(requests, sizeof requests, " ", "%s", yk_box_verb_name(job->request.verb));
        if (peer->id != NULL) {
            result->outcome = serve(peer, job);
            yk_append(result->reply.box, sizeof result->reply.box, "", "%s", peer->id);
            yk_append(result->reply.mac, sizeof result->reply.mac, "", "%s", peer->mac);
        }
    }
}

static void discover(size_t count, const char *problem)
{
    struct yk_box_discovery discovery = {.problem = problem, .count = count};

    for (size_t i = 0; i < count; i++) {
        yk_append(discovery.boxes[i].id, YK_BOX_ID_SIZE, "", "box-0000000%zu", i + 1);
        yk_append(discovery.boxes[i].address, INET_ADDRSTRLEN, "", "10.0.1.%zu", i);
    }
    bar_step((struct yk_control_input){.kind = YK_CONTROL_BOX_DISCOVERY,
                                       .as.box_discovery = &discovery});
}

/* The screen Patio shows news, is in the room Deck and in a preset, and has died. */
static void open_site(void)
{
    trace_open();
    CALL("root PUT /rooms/Deck {'screens':['patio']}", "ok");
    CALL("root PUT /salvos/late {'lines':[{'screen':'patio','source':'sat'}]}", "ok");
    CALL(SWITCH("root", "patio", "news"), "patio>news saved");
    trace_switch_off("patio");
    screen = bar_node("patio");
    *screen = (struct bar_node){
        .id = BOX, .role = screen->role, .kind = screen->kind, .traits = screen->traits};
    memset(peers, 0, sizeof peers);
    peers[0] = (struct peer){.id = BOX, .mac = "52:54:00:00:00:01", .code = CODE};
    requests[0] = 0;
    key_problem = "";
    bar.on_box_job = on_box_job;
    bar.box_time = 50 * YK_MS;
    discover(1, NULL);
}

static const json_t *expect_adopted(const char *call)
{
    const json_t *answer = bar_wait(bar_call("%s", call));

    ck_assert_msg(yk_text_is(yk_text_of(answer, "type"), "adoption"), "%s",
                  yk_text_of(answer, "text"));
    ck_assert_pstr_eq(yk_text_of(answer, "problem"), NULL);
    ck_assert(yk_flag_of(RECORD, "adopted"));
    ck_assert_ptr_null(json_object_get(RECORD, "code_digest"));
    return json_object_get(answer, "screen");
}

static void expect_refused(const char *call, const char *reason, const char *part)
{
    const json_t *answer = bar_wait(bar_call("%s", call));

    ck_assert_str_eq(trace_answer(answer), "409 not-adopted");
    ck_assert_str_eq(yk_text_of(answer, "reason"), reason);
    MENTIONS(yk_text_of(answer, "text"), part);
    MENTIONS(yk_text_of(NEWEST_ROW("root"), "summary"), part);
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "failed"));
}

START_TEST(a_box_becomes_a_screen_in_its_room)
{
    open_site();
    peers[1] = (struct peer){.id = "box-00000002", .mac = "", .code = "000000000000"};
    discover(3, NULL);

    const json_t *view = expect_adopted(ADOPT("'name':' Lobby ','room':'bar'"));

    ck_assert_str_eq(requests, "hello hello hello adopt confirm");
    ck_assert_str_eq(yk_text_of(view, "name"), "Lobby");
    ck_assert_str_eq(yk_text_of(view, "room"), "Bar");
    ck_assert_str_eq(yk_text_of(RECORD, "address"), "10.0.1.0");
    MENTIONS(trace_members(trace_get("root GET /log", "rows"), "summary"),
             "adopted " BOX " at 10.0.1.0 as Lobby");
    expect_refused(ADOPT("'name':'Other'"), "wrong-code", "could not be tried on 10.0.1.2");
}
END_TEST

START_TEST(a_room_is_created_and_may_repeat_a_name_of_another)
{
    open_site();
    CALL(ADOPT("'name':'TV 1','room':'Bar'"), "400 twice");
    CALL("root PUT /rooms/Bar {'screens':[]}", "ok");

    const json_t *view = expect_adopted(ADOPT("'name':'TV 1','room':'Den'"));

    ck_assert_str_eq(peers[0].name, BOX);
    ck_assert_str_eq(yk_text_of(view, "name"), "TV 1");
    ck_assert_str_eq(yk_text_of(view, "room"), "Den");
}
END_TEST

START_TEST(a_box_takes_over_a_dead_screen)
{
    open_site();

    const json_t *view = expect_adopted(ADOPT("'replaces':'Patio'"));

    ck_assert_str_eq(peers[0].name, "Patio");
    ck_assert_str_eq(yk_text_of(view, "name"), "Patio");
    ck_assert_str_eq(yk_text_of(view, "room"), "Deck");
    bar_pass(YK_SECOND);
    SHOWS(BOX, "news");
    ck_assert_str_eq(trace_members(trace_get("root GET /salvos/late", "lines"), "screen"), BOX);
    trace_switch_off(BOX);
    CALL("root PUT /screens/" BOX " {'number':null}", "ok");
    ck_assert_ptr_null(RECORD);
}
END_TEST

START_TEST(a_bad_request_contacts_no_box_and_stores_nothing)
{
    open_site();
    CALL("root POST /boxes {'name':'Lobby'}", "400 syntax");
    CALL("root POST /boxes {'code':'7KQ2-M9XD','name':'Lobby'}", "400 syntax");
    CALL(ADOPT("'name':null"), "400 syntax");
    CALL(ADOPT("'name':'*'"), "400 syntax");
    CALL(ADOPT("'name':'patio'"), "400 twice");
    CALL(ADOPT("'name':'Lobby','room':''"), "400 syntax");
    CALL(ADOPT("'name':'Lobby','address':'10.0.1.0:22'"), "400 syntax");
    CALL(ADOPT("'name':'Lobby','address':'239.0.0.1'"), "400 syntax");
    CALL(ADOPT("'replaces':'nothing'"), "404 unknown");
    CALL(ADOPT("'replaces':'tv-1'"), "400 syntax");
    CALL(ADOPT("'replaces':'seat'"), "409 kind-mismatch");
    CALL(ADOPT("'replaces':'patio','room':'Bar'"), "400 syntax");
    CALL(ADOPT("'replaces':'patio','name':'*'"), "400 syntax");
    ck_assert_str_eq(requests, "");
    ck_assert_uint_eq(json_object_size(STORED("boxes")) + json_object_size(STORED("box_secrets")),
                      0);
}
END_TEST

START_TEST(each_failed_search_has_its_reason)
{
    open_site();
    discover(0, "start Avahi");
    expect_refused(AS_LOBBY, "no-discovery", "start Avahi");
    discover(0, NULL);
    expect_refused(AS_LOBBY, "none-waiting", "no box is waiting");
    expect_refused(ADOPT("'name':'Lobby','address':'10.0.1.2'"), "unreachable", "10.0.1.2");
    discover(2, NULL);
    expect_refused("root POST /boxes {'code':'7KQ2-M9XD-4TFC','name':'Lobby'}", "wrong-code",
                   "check the code");
    discover(1, NULL);
    expect_refused("root POST /boxes {'code':'7KQ2-M9XD-4TFC','name':'Lobby'}", "wrong-code",
                   "already adopted (see Devices), or is off");
    discover(2, NULL);
    peers[0].outcomes[YK_BOX_HELLO] = YK_BOX_UNPROVEN;
    expect_refused(AS_LOBBY, "unproven", "10.0.1.0 was sent nothing");
    key_problem = "no site key";
    expect_refused(AS_LOBBY, "no-key", "no site key");
    ck_assert_ptr_null(STORED("box_secrets"));
}
END_TEST

START_TEST(two_boxes_with_one_code_are_refused_but_one_on_two_addresses_is_not)
{
    open_site();
    discover(2, NULL);
    peers[1] = peers[0];
    peers[1].mac = "52:54:00:00:00:02";
    expect_refused(AS_LOBBY, "several-boxes", "10.0.1.0 (52:54:00:00:00:01), 10.0.1.1");
    peers[1] = peers[0];
    peers[1].id = "box-00000002";
    expect_refused(AS_LOBBY, "several-boxes", "flash it again");
    ck_assert_ptr_null(strstr(requests, "adopt"));
    peers[1] = peers[0];
    expect_adopted(AS_LOBBY);
}
END_TEST

START_TEST(the_id_of_another_node_or_an_adopted_box_is_refused)
{
    open_site();
    CALL("root PUT /devices {'devices':[{'id':'box-00000002','role':'source'}]}", "ok");
    peers[0].id = "box-00000002";
    expect_refused(AS_LOBBY, "id-taken", "another node");
    peers[0].id = BOX;
    expect_adopted(AS_LOBBY);
    peers[0].code = CODE;
    expect_refused(ADOPT("'name':'Copy'"), "id-taken", "an adopted box");
}
END_TEST

START_TEST(removing_an_obsolete_entry_frees_the_id_without_flashing)
{
    open_site();
    CALL("root PUT /devices {'devices':[{'id':'" BOX "','role':'source'}]}", "ok");
    expect_refused(AS_LOBBY, "id-taken", "is obsolete, remove it");
    CALL("root PUT /sources/" BOX " {'number':null}", "ok");
    expect_adopted(AS_LOBBY);
}
END_TEST

START_TEST(a_lost_reply_is_recovered_by_the_same_call)
{
    for (enum yk_box_verb verb = YK_BOX_HELLO; verb <= YK_BOX_CONFIRM; verb++) {
        open_site();
        peers[0].outcomes[verb] = YK_BOX_INTERRUPTED;
        expect_refused(ADOPT("'replaces':'patio'"), "interrupted", "repeat the adoption");
        ck_assert(!yk_flag_of(RECORD, "adopted"));
        peers[0].outcomes[verb] = 0;
        discover(peers[0].code != NULL, NULL);
        ck_assert_str_eq(yk_text_of(expect_adopted(ADOPT("'replaces':'patio'")), "room"), "Deck");
    }
}
END_TEST

START_TEST(a_box_may_finish_confirming_during_the_next_attempt)
{
    open_site();
    peers[0].outcomes[YK_BOX_ADOPT] = YK_BOX_WRONG_SECRET;
    expect_refused(AS_LOBBY, "wrong-code", "does not accept");
    expect_adopted(AS_LOBBY);
}
END_TEST

START_TEST(control_can_die_at_any_moment)
{
    unsigned deaths = 0;

    for (yk_time lives = 0;; lives += 5 * YK_MS, deaths++) {
        open_site();

        uint64_t ticket = bar_call(ADOPT("'name':'Lobby','room':'Bar'"));

        bar_pass(lives);
        if (json_array_get(bar.answers, ticket - 1) != json_null()) {
            break;
        }
        bar_control(true);
        bar_pass(SETTLED);
        discover(peers[0].code != NULL, NULL);
        ck_assert_str_eq(yk_text_of(expect_adopted(ADOPT("'name':'Lobby','room':'Bar'")), "room"),
                         "Bar");
    }
    ck_assert_uint_gt(deaths, 30);
}
END_TEST

START_TEST(an_unheard_screen_is_reported_and_can_be_finished_later)
{
    open_site();
    peers[0].is_silent = true;

    const json_t *answer = bar_wait(bar_call(AS_LOBBY));

    MENTIONS(yk_text_of(answer, "problem"), BOX " is adopted, but");
    ck_assert(json_is_null(json_object_get(answer, "screen")));
    ck_assert(yk_flag_of(RECORD, "adopted"));
    bar_power(BOX, true);
    discover(0, "start Avahi");
    expect_refused("root POST /boxes {'code':'7KQ2-M9XD-4TFC','name':'Hall'}", "no-discovery", "");
    ck_assert_str_eq(yk_text_of(expect_adopted(ADOPT("'name':'Hall'")), "name"), "Hall");
}
END_TEST

START_TEST(a_takeover_that_became_impossible_leaves_the_box_adopted)
{
    open_site();
    bar.box_time = YK_SECOND;

    uint64_t ticket = bar_call(ADOPT("'replaces':'patio'"));

    CALL("root PUT /screens/patio {'number':null}", "ok");
    MENTIONS(yk_text_of(bar_wait(ticket), "problem"), "patio");
    ck_assert(yk_flag_of(RECORD, "adopted"));
    expect_adopted(ADOPT("'name':'Patio','room':'Deck'"));
}
END_TEST

START_TEST(no_key_is_sent_before_the_record_is_saved)
{
    open_site();
    bar.disk_problem = "disk full";
    CALL(AS_LOBBY, "503 database");
    ck_assert_str_eq(requests, "hello");
    bar.disk_problem = "";
    expect_adopted(AS_LOBBY);
}
END_TEST

START_TEST(one_adoption_runs_at_a_time_and_ends_in_time)
{
    open_site();
    bar.box_time = 230 * YK_SECOND;

    uint64_t ticket = bar_call(AS_LOBBY);

    CALL(AS_LOBBY, "429 wait");
    bar_pass(210 * YK_SECOND);
    ANSWER(ticket, "409 not-adopted");
    CALL(AS_LOBBY, "429 wait"); /* the job still runs */
    bar_pass(30 * YK_SECOND);
    ck_assert_str_eq(requests, "hello");
    ticket = bar_call(AS_LOBBY);
    bar_pass(YK_SECOND);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_STOP});
    MENTIONS(yk_text_of(bar_wait(ticket), "text"), "shutting down");
}
END_TEST

START_TEST(only_admins_of_all_rooms_see_and_adopt_boxes)
{
    open_site();
    CALL("root PUT /accounts/ada {'role':'admin','rooms':['Bar']}", "ok");
    CALL("ada POST /boxes {'code':'" CODE "','name':'Lobby'}", "403 forbidden");
    CALL("marc POST /box-file {}", "403 forbidden");
    CALL("ada GET /events", "ok");
    CALL("root GET /events", "ok");
    ck_assert_ptr_null(trace_get("ada GET /state", "boxes"));
    ck_assert_ptr_null(trace_get("marc GET /state", "boxes"));
    json_array_clear(bar.events);
    discover(2, NULL);
    ck_assert_uint_eq(json_array_size(bar.events), 1);
    ck_assert_str_eq(json_string_value(json_array_get(json_array_get(bar.events, 0), 0)), "root");
    ck_assert_str_eq(
        trace_members(json_object_get(trace_get("root GET /state", "boxes"), "waiting"), "address"),
        "10.0.1.0 10.0.1.1");
}
END_TEST

START_TEST(the_secret_stays_and_is_shown_nowhere)
{
    open_site();
    CALL("root GET /events", "ok");
    peers[0].outcomes[YK_BOX_ADOPT] = YK_BOX_REFUSED;
    expect_refused(AS_LOBBY, "refused", "reported an error");

    struct yk_box_key first = peers[0].secret;

    peers[0].outcomes[YK_BOX_ADOPT] = 0;
    expect_adopted(AS_LOBBY);
    ck_assert_str_eq(peers[0].secret.hex, first.hex);
    CALL("root GET /state", "ok");

    json_t *shown =
        json_pack("[O, O, O]", bar.answers, bar.events, json_object_get(bar.disk, "log"));
    char *text = json_dumps(shown, 0);

    ck_assert_ptr_null(strstr(text, first.hex));
    ck_assert_ptr_null(strcasestr(text, "7KQ2"));
    free(text);
    json_decref(shown);
}
END_TEST

START_TEST(records_of_failed_adoptions_are_bounded)
{
    char id[YK_BOX_ID_SIZE] = BOX;

    open_site();
    peers[0].id = id;
    peers[0].outcomes[YK_BOX_ADOPT] = YK_BOX_REFUSED;
    for (unsigned i = 1; i <= 70; i++) {
        snprintf(id, sizeof id, "box-%08u", i);
        CALL(AS_LOBBY, "409 not-adopted");
    }
    ck_assert_uint_eq(json_object_size(STORED("boxes")), 64);
    ck_assert_ptr_nonnull(json_object_get(STORED("boxes"), id));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_box_becomes_a_screen_in_its_room,
        a_room_is_created_and_may_repeat_a_name_of_another,
        a_box_takes_over_a_dead_screen,
        a_bad_request_contacts_no_box_and_stores_nothing,
        each_failed_search_has_its_reason,
        two_boxes_with_one_code_are_refused_but_one_on_two_addresses_is_not,
        the_id_of_another_node_or_an_adopted_box_is_refused,
        removing_an_obsolete_entry_frees_the_id_without_flashing,
        a_lost_reply_is_recovered_by_the_same_call,
        a_box_may_finish_confirming_during_the_next_attempt,
        control_can_die_at_any_moment,
        an_unheard_screen_is_reported_and_can_be_finished_later,
        a_takeover_that_became_impossible_leaves_the_box_adopted,
        no_key_is_sent_before_the_record_is_saved,
        one_adoption_runs_at_a_time_and_ends_in_time,
        only_admins_of_all_rooms_see_and_adopt_boxes,
        the_secret_stays_and_is_shown_nowhere,
        records_of_failed_adoptions_are_bounded,
        NULL};

    return suite_main("control adoption", tests);
}
