/* Runs the tuner against a model of a receiver, in each combination of the answers that Flexible
 * mode might give. All of those are guesses; see Flexible in tests/lib/appliance.py. */
#include <stdio.h>
#include <string.h>

#include "drivers/jap/tuner.h"
#include "lib/suite.h"

#define FAILED "{\"error\":[{\"details\":\"Failed\"}]}"
#define OK "{\"data\":\"OK\"}"
#define PARK 9999
#define UNIFIED_REQUESTS 4 /* of a switch in 0.3.0 */

enum refusal { WITH_400, WITH_404, WITH_200, SAYS_OK, REFUSAL_END, IS_UNIFIED, IS_BUSY };
enum reading { FOLLOWS, STALE, IS_NULL, IS_FALSE, MISSING, READING_END };
enum output { IN_DATA, ALWAYS_OK, PLAIN, OUTPUT_END };
enum shell { RUNS, NO_AUDIO, REFUSES, NOT_FOUND, SHELL_END };
enum parameter { PRINTS, WITH_PROMPT, LACKS, EMPTY, PARAMETER_END };

static struct device {
    enum refusal refusal;
    enum reading reading;
    enum output output;
    enum shell shell;
    enum parameter parameter;
    unsigned video, audio, uptime, mac;
    bool is_away, is_starting;
    enum yk_jap_ask silent; /* it obeys this request, but the next `silences` answers are lost */
    unsigned silences;
    unsigned requests, counts[YK_JAP_ASK_END];
} device;

static struct yk_jap_tuner tuner;
static yk_time now;
static char variant[64];

#define EXPECT(condition) \
    ck_assert_msg(condition, "%s: not %s: %s", variant, #condition, tuner.detail)

static long run_shell(char *body, enum yk_jap_ask ask, unsigned channel)
{
    char output[64] = "";

    if (device.shell == REFUSES || (device.shell == NO_AUDIO && ask == YK_JAP_ASK_AUDIO)) {
        strcpy(body, FAILED);
        return 400;
    }
    if (ask == YK_JAP_ASK_PARAMETER ? device.parameter == LACKS : device.shell == NOT_FOUND) {
        strcpy(output, "sh: not found");
    } else if (ask == YK_JAP_ASK_PARAMETER && device.parameter != EMPTY) {
        sprintf(output, "%04u%s", device.video,
                device.parameter == PRINTS ? "" : "/usr/local/bin #");
    } else if (ask != YK_JAP_ASK_PARAMETER && !device.is_starting && device.refusal < IS_UNIFIED) {
        *(ask == YK_JAP_ASK_VIDEO ? &device.video : &device.audio) = channel;
    }
    sprintf(body, device.output == PLAIN ? "%s" : "{\"data\":\"%s\"}",
            device.output == ALWAYS_OK ? "OK" : output);
    return 200;
}

static long respond(char *body, enum yk_jap_ask ask, unsigned channel)
{
    static const long statuses[] = {400, 404, 200, 200, [IS_UNIFIED] = 200, [IS_BUSY] = 503};

    if (ask == YK_JAP_ASK_DEVICE) {
        sprintf(body,
                "{\"data\":{\"mode\":\"Receiver\",\"uptime\":%u,\"status\":\"%s\",\"network\":{"
                "\"mac\":\"C2:00:00:00:00:%02X\"}}}",
                device.uptime++, device.is_starting ? "Starting Services" : "Decoding Video",
                device.mac);
    } else if (ask == YK_JAP_ASK_SET) {
        if (device.refusal == IS_UNIFIED) {
            device.video = device.audio = channel;
        }
        strcpy(body, device.refusal == SAYS_OK || device.refusal == IS_UNIFIED ? OK : FAILED);
        return statuses[device.refusal];
    } else if (ask != YK_JAP_ASK_CHANNEL) {
        return run_shell(body, ask, channel);
    } else if (device.reading == FOLLOWS || device.reading == STALE) {
        sprintf(body, "{\"data\":%u}", device.reading == FOLLOWS ? device.video : 1);
    } else {
        strcpy(body, device.reading == IS_NULL    ? "{\"data\":null}"
                     : device.reading == IS_FALSE ? "{\"data\":false}"
                                                  : FAILED);
        return device.reading == MISSING ? 404 : 200;
    }
    return 200;
}

static void serve_one(void)
{
    struct yk_jap_answer answer;
    enum yk_jap_ask ask;
    uint16_t channel;
    char body[256];

    now = yk_jap_tuner_deadline(&tuner) > now ? yk_jap_tuner_deadline(&tuner) : now;
    ck_assert(yk_jap_tuner_next(&tuner, now, &ask, &channel));
    now += 50 * YK_MS;
    if (device.is_away) {
        yk_jap_answer_fail(&answer, YK_JAP_ASK_DEVICE, YK_JAP_UNSENT, "is away");
    } else {
        long status = respond(body, ask, channel);

        device.counts[ask]++;
        device.requests += ask >= YK_JAP_ASK_SET ? 2 : 1; /* the client checks the identity first */
        yk_jap_answer_read(&answer, ask, status, yk_slice_of(body));
    }
    if (ask == device.silent && device.silences > 0) {
        device.silences--;
        yk_jap_answer_fail(&answer, ask, YK_JAP_INVALID, "did not respond");
    }
    yk_jap_tuner_answer(&tuner, &answer, now);
}

static void finish_switch(void)
{
    for (unsigned i = 0; yk_jap_tuner_is_switching(&tuner); i++) {
        EXPECT(i < 60);
        serve_one();
    }
}

static void pass(unsigned seconds)
{
    for (yk_time until = now + seconds * YK_SECOND; now < until;) {
        serve_one();
    }
    finish_switch();
}

/* Like the core's retry. Returns the number of requests. */
static unsigned tune(unsigned video, unsigned audio)
{
    unsigned before = device.requests;

    yk_jap_tuner_tune(&tuner,
                      &(struct yk_jap_media){.channel = (uint16_t)video,
                                             .audio_channel = (uint16_t)audio,
                                             .text = "it"},
                      now);
    finish_switch();
    return device.requests - before;
}

static unsigned switch_to(unsigned video, unsigned audio)
{
    yk_jap_tuner_leave(&tuner, now);
    return tune(video, audio);
}

static void start(struct device model, enum yk_jap_mode setting)
{
    device = model;
    device.video = device.audio = device.mac = 1;
    device.uptime = 100000;
    now = 1000 * YK_SECOND;
    yk_jap_tuner_init(&tuner, YK_ROLE_CONSUMER, "box", setting, 7);
    snprintf(variant, sizeof variant, "setting %d, device %d %d %d %d %d", setting, model.refusal,
             model.reading, model.output, model.shell, model.parameter);
}

static unsigned commands(void)
{
    return device.counts[YK_JAP_ASK_SET] + device.counts[YK_JAP_ASK_VIDEO] +
           device.counts[YK_JAP_ASK_AUDIO];
}

static unsigned shell_lines(void)
{
    return device.counts[YK_JAP_ASK_VIDEO] + device.counts[YK_JAP_ASK_AUDIO] +
           device.counts[YK_JAP_ASK_PARAMETER];
}

static void expect_active(unsigned video, unsigned audio, bool is_confirmed)
{
    EXPECT(device.video == video && device.audio == audio);
    EXPECT(tuner.status == YK_REPORT_ACTIVE && tuner.health == YK_FAULT_NONE);
    EXPECT(tuner.fault == (is_confirmed ? YK_FAULT_NONE : YK_FAULT_CHANNEL_UNCONFIRMED));
}

static void expect_failure(void)
{
    EXPECT(tuner.status == YK_REPORT_ERROR && tuner.fault == YK_FAULT_WRONG_CHANNEL);
}

static void check_working(bool is_confirmed)
{
    unsigned sent = commands();
    /* Without a reading, each switch tries command/channel first, after an identity check. */
    unsigned tries = !is_confirmed && tuner.method.setting == YK_JAP_MODE_AUTO;

    expect_active(1004, 2004, is_confirmed);
    pass(300);
    tune(1004, 2004);
    expect_active(1004, 2004, is_confirmed);
    EXPECT(commands() == sent);
    for (unsigned channel = 0; channel < 3; channel++) { /* including the stale number */
        EXPECT(switch_to(channel, channel) <= UNIFIED_REQUESTS + 2 + 2 * tries);
        expect_active(channel, channel, is_confirmed);
    }
    EXPECT(commands() == sent + 3 * (2 + tries));

    device.is_away = true;
    pass(20);
    EXPECT(tuner.health == YK_FAULT_DEVICE_OFFLINE);
    device.is_away = false;
    device.audio = 77;
    pass(10);
    expect_active(2, 2, is_confirmed);

    yk_jap_tuner_park(&tuner, PARK, now);
    finish_switch();
    EXPECT(tuner.status == YK_REPORT_IDLE && device.video == PARK && device.audio == PARK);
    sent = commands();
    pass(100);
    EXPECT(tuner.health == YK_FAULT_NONE && tuner.status == YK_REPORT_IDLE && commands() == sent);
}

static void check_variant(struct device model, enum yk_jap_mode setting)
{
    bool has_reading =
        model.reading == FOLLOWS || (model.parameter <= WITH_PROMPT && model.output != ALWAYS_OK);
    bool is_certain = model.refusal != SAYS_OK || setting == YK_JAP_FLEXIBLE;
    bool lies = model.shell == NOT_FOUND && model.output == ALWAYS_OK;

    start(model, setting);
    tune(1004, 2004);
    if (model.shell == RUNS && (has_reading || is_certain)) {
        check_working(has_reading);
    } else if (lies && is_certain) { /* it looks the same as a device with a stale reading */
        EXPECT(tuner.fault == YK_FAULT_CHANNEL_UNCONFIRMED);
    } else {
        expect_failure();
        EXPECT(model.shell != RUNS || strstr(tuner.detail, "driver.mode") != NULL);
        pass(60);
        expect_failure();
        tune(1004, 2004);
        expect_failure();
        EXPECT(model.shell != NO_AUDIO || device.counts[YK_JAP_ASK_VIDEO] == 1);
    }
    EXPECT(setting != YK_JAP_FLEXIBLE || device.counts[YK_JAP_ASK_SET] == 0);
}

START_TEST(each_variant_has_its_result)
{
    for (unsigned i = 0; i < REFUSAL_END * READING_END * OUTPUT_END * SHELL_END * PARAMETER_END;
         i++) {
        struct device model = {.refusal = i % REFUSAL_END};
        unsigned rest = i / REFUSAL_END;

        model.reading = rest % READING_END;
        model.output = (rest /= READING_END) % OUTPUT_END;
        model.shell = (rest /= OUTPUT_END) % SHELL_END;
        model.parameter = rest / SHELL_END;
        check_variant(model, YK_JAP_MODE_AUTO);
        check_variant(model, YK_JAP_FLEXIBLE);
    }
}
END_TEST

START_TEST(a_unified_device_costs_what_it_did_and_gets_no_shell_text)
{
    start((struct device){.refusal = IS_UNIFIED}, YK_JAP_MODE_AUTO);
    EXPECT(tune(4, 4) == 1 + UNIFIED_REQUESTS);
    EXPECT(switch_to(5, 2005) == UNIFIED_REQUESTS);
    pass(300);
    device.refusal = WITH_400; /* once */
    switch_to(6, 6);
    expect_failure();
    device.refusal = IS_UNIFIED;
    tune(6, 6);
    expect_active(6, 6, true);
    EXPECT(shell_lines() == 0);

    start((struct device){.refusal = IS_BUSY}, YK_JAP_MODE_AUTO);
    tune(4, 4);
    tune(4, 4);
    expect_failure();
    EXPECT(shell_lines() == 0);

    start((struct device){.refusal = WITH_400}, YK_JAP_UNIFIED);
    tune(4, 4);
    tune(4, 4);
    expect_failure();
    EXPECT(shell_lines() == 0);
}
END_TEST

static const struct device blind = {.reading = STALE, .parameter = LACKS};

START_TEST(a_restart_is_noticed_without_a_reading)
{
    start(blind, YK_JAP_MODE_AUTO);
    tune(4, 4);
    device.video = device.audio = device.uptime = 0;
    pass(15);
    expect_active(4, 4, false);

    device.is_away = true;
    pass(90);
    device.video = device.audio = 0;
    device.is_away = false;
    device.is_starting = true; /* it accepts the commands, and ignores them */
    pass(20);
    device.is_starting = false;
    pass(15);
    expect_active(4, 4, false);
}
END_TEST

START_TEST(a_device_in_the_other_mode_is_learned_again)
{
    start(blind, YK_JAP_MODE_AUTO);
    tune(4, 4);
    device = (struct device){.refusal = IS_UNIFIED, .mac = 1}; /* after a restart */
    pass(20);
    expect_active(4, 4, true);
    switch_to(5, 5);
    device = (struct device){.reading = MISSING, .parameter = LACKS, .mac = 1, .is_away = true};
    pass(20);
    device.is_away = false;
    pass(20);
    expect_active(5, 5, false);

    start((struct device){.refusal = SAYS_OK}, YK_JAP_MODE_AUTO);
    tune(4, 4);
    device =
        (struct device){.refusal = IS_UNIFIED, .mac = 2, .uptime = 999999, .video = 4, .audio = 4};
    pass(40);
    switch_to(5, 5);
    expect_active(5, 5, true);
    EXPECT(shell_lines() == 0);
}
END_TEST

START_TEST(a_command_without_an_answer_is_sent_once_more)
{
    for (enum yk_jap_ask ask = YK_JAP_ASK_VIDEO; ask <= YK_JAP_ASK_AUDIO; ask++) {
        start((struct device){.reading = STALE, .parameter = LACKS, .silent = ask, .silences = 1},
              YK_JAP_MODE_AUTO);
        tune(4, 5);
        expect_active(4, 5, false);
        EXPECT(device.counts[ask] == 2);

        device.silences = 9;
        switch_to(6, 7);
        expect_failure();
        EXPECT(strstr(tuner.detail, "did not respond") != NULL);

        start((struct device){.silent = ask, .silences = 9}, YK_JAP_MODE_AUTO);
        tune(4, 5);
        pass(60);
        expect_active(4, 5, ask == YK_JAP_ASK_VIDEO); /* only the video is read back */
        EXPECT(device.counts[ask] == 2);
    }
}
END_TEST

START_TEST(a_trusted_reading_shows_a_foreign_switch_and_a_stuck_device)
{
    for (enum reading reading = FOLLOWS; reading <= STALE; reading++) {
        start((struct device){.reading = reading}, YK_JAP_MODE_AUTO);
        tune(4, 4);
        device.video = device.audio = 9;
        pass(15);
        EXPECT(tuner.fault == YK_FAULT_WRONG_CHANNEL);
        tune(4, 4);
        expect_active(4, 4, true);
        device.shell = NOT_FOUND;
        device.output = reading == FOLLOWS ? ALWAYS_OK : IN_DATA;
        switch_to(5, 5);
        expect_failure();
    }
}
END_TEST

START_TEST(a_stale_number_is_no_proof)
{
    start(blind, YK_JAP_FLEXIBLE);
    device.video = 3;
    tune(1, 1);
    expect_active(1, 1, false);

    /* The failed switch has moved the picture. */
    start((struct device){.refusal = SAYS_OK, .reading = STALE, .parameter = LACKS},
          YK_JAP_MODE_AUTO);
    tune(4, 4);
    switch_to(1, 1);
    expect_active(1, 1, false);
    switch_to(4, 4);
    expect_failure();
}
END_TEST

START_TEST(only_a_separate_audio_channel_is_sent_to_a_device_that_is_there)
{
    start((struct device){0}, YK_JAP_MODE_AUTO);
    tune(1, 1);
    expect_active(1, 1, true);
    EXPECT(commands() == 0);
    switch_to(1, 2001);
    expect_active(1, 2001, true);
}
END_TEST

START_TEST(a_transmitter_without_a_reading_is_unconfirmed_and_never_commanded)
{
    for (enum yk_jap_mode mode = YK_JAP_MODE_AUTO; mode <= YK_JAP_FLEXIBLE; mode++) {
        for (enum reading reading = FOLLOWS; reading < READING_END; reading++) {
            start((struct device){.reading = reading}, mode);
            yk_jap_tuner_init(&tuner, YK_ROLE_PRODUCER, "box", mode, 7);
            tune(1, 2001);
            pass(60);
            if (reading > STALE && mode == YK_JAP_UNIFIED) {
                EXPECT(tuner.status == YK_REPORT_ERROR);
            } else {
                expect_active(1, 1, reading <= STALE);
            }
            EXPECT(commands() + shell_lines() == 0);
        }
    }
}
END_TEST

static const struct device models[] = {{.refusal = IS_UNIFIED},
                                       {.reading = FOLLOWS},
                                       {.refusal = SAYS_OK},
                                       {.reading = STALE},
                                       {.reading = STALE, .parameter = LACKS},
                                       {.reading = MISSING, .parameter = LACKS}};
#define MODELS (sizeof models / sizeof *models)

static void request(uint16_t channel)
{
    if (channel == PARK) {
        yk_jap_tuner_park(&tuner, PARK, now);
    } else {
        yk_jap_tuner_tune(
            &tuner, &(struct yk_jap_media){.channel = channel, .audio_channel = channel}, now);
    }
}

static void restart(unsigned seconds_away)
{
    if (seconds_away > 0) {
        device.is_away = true;
        pass(seconds_away);
        EXPECT(tuner.health == YK_FAULT_DEVICE_OFFLINE);
    }
    device.is_away = false;
    device.video = device.audio = device.uptime = 1;
}

static void check_restart(struct device model, uint16_t channel, unsigned requests,
                          unsigned seconds_away)
{
    enum yk_report wanted = channel == PARK ? YK_REPORT_IDLE : YK_REPORT_ACTIVE;

    start(model, YK_JAP_MODE_AUTO);
    tune(4, 4);
    request(channel);
    for (unsigned i = 0; i < requests; i++) {
        serve_one();
    }
    restart(seconds_away);
    for (unsigned polls = 0; polls < 10; polls++) {
        pass(1);
        if (tuner.status != wanted) { /* like the core's retry */
            request(channel);
        }
    }
    EXPECT(device.video == channel && device.audio == channel);
    EXPECT(tuner.status == wanted && tuner.health == YK_FAULT_NONE);
}

START_TEST(the_last_request_survives_a_restart_during_or_after_its_switch)
{
    for (size_t i = 0; i < MODELS; i++) {
        for (unsigned requests = 0; requests < 10; requests++) {
            for (unsigned seconds_away = 0; seconds_away <= 90; seconds_away += 90) {
                check_restart(models[i], 5, requests, seconds_away);
                check_restart(models[i], PARK, requests, seconds_away);
            }
        }
    }
}
END_TEST

START_TEST(a_switch_to_the_stale_number_replaces_an_unfinished_parking)
{
    for (size_t i = 0; i <= MODELS; i++) {
        for (unsigned requests = 0; requests < 40; requests++) {
            struct device agreeable = {.refusal = SAYS_OK, .reading = STALE, .parameter = LACKS};

            start(i < MODELS ? models[i] : agreeable, YK_JAP_MODE_AUTO);
            request(PARK);
            for (unsigned served = 0; served < requests; served++) {
                serve_one();
            }
            switch_to(1, 1);
            EXPECT(tuner.status == YK_REPORT_ACTIVE && device.video == 1 && device.audio == 1);
        }
    }
}
END_TEST

START_TEST(a_unified_device_that_declined_its_first_command_follows_the_next_switch)
{
    for (unsigned i = 0; i < 4; i++) {
        unsigned channel = 1 + i % 2; /* it has stayed on 1 */

        start((struct device){.shell = NOT_FOUND, .output = ALWAYS_OK}, YK_JAP_MODE_AUTO);
        request(i < 2 ? PARK : 9);
        pass(60);
        device.refusal = IS_UNIFIED;
        switch_to(channel, channel);
        EXPECT(tuner.status == YK_REPORT_ACTIVE && device.video == channel);
        switch_to(3, 3);
        expect_active(3, 3, true);
    }
}
END_TEST

START_TEST(a_receiver_that_was_never_switched_gets_no_command_after_a_restart)
{
    for (size_t i = 0; i < 2 * MODELS; i++) {
        start(models[i / 2], i % 2 == 0 ? YK_JAP_MODE_AUTO : YK_JAP_FLEXIBLE);
        pass(60);
        restart(90);
        pass(60);
        EXPECT(tuner.status == YK_REPORT_IDLE && commands() + shell_lines() == 0);
    }
}
END_TEST

START_TEST(another_reading_of_a_flexible_transmitter_is_only_a_warning)
{
    for (enum yk_jap_mode mode = YK_JAP_MODE_AUTO; mode <= YK_JAP_FLEXIBLE; mode++) {
        start(blind, mode);
        device.video = device.audio = 2;
        yk_jap_tuner_init(&tuner, YK_ROLE_PRODUCER, "box", mode, 7);
        tune(2, 2);
        pass(60);
        if (mode == YK_JAP_FLEXIBLE) {
            expect_active(2, 2, false);
        } else {
            expect_failure();
        }
    }
}
END_TEST

static void reselect(void)
{
    for (int press = 0; press < 20; press++) {
        yk_jap_tuner_reselect(&tuner, now);
    }
    finish_switch();
}

START_TEST(a_new_request_switches_an_unreadable_receiver_again)
{
    for (enum reading reading = STALE; reading < READING_END; reading++) {
        start((struct device){.reading = reading, .parameter = LACKS}, YK_JAP_MODE_AUTO);
        tune(4, 5);
        device.video = device.audio = 7;
        reselect();
        expect_active(4, 5, false);
        pass(60);
        EXPECT(device.counts[YK_JAP_ASK_VIDEO] == 2);

        device.video = 7;
        switch_to(4, 5); /* to a source that is offline, and back */
        expect_active(4, 5, false);

        yk_jap_tuner_park(&tuner, PARK, now);
        finish_switch();
        device.video = 7;
        reselect();
        EXPECT(tuner.status == YK_REPORT_IDLE && device.video == PARK);
    }
}
END_TEST

START_TEST(a_new_request_does_not_interrupt_a_picture_that_is_read_back)
{
    static const struct device readable[] = {{.refusal = IS_UNIFIED},
                                             {.reading = FOLLOWS},
                                             {.reading = STALE, .parameter = PRINTS},
                                             {.silent = YK_JAP_ASK_AUDIO, .silences = 2}};

    for (size_t i = 0; i < sizeof readable / sizeof *readable; i++) {
        start(readable[i], YK_JAP_MODE_AUTO);
        tune(4, 4);

        unsigned sent = commands();

        reselect();
        tune(4, 4);
        EXPECT(tuner.status == YK_REPORT_ACTIVE && commands() == sent);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_variant_has_its_result,
        a_unified_device_costs_what_it_did_and_gets_no_shell_text,
        a_restart_is_noticed_without_a_reading,
        a_device_in_the_other_mode_is_learned_again,
        a_command_without_an_answer_is_sent_once_more,
        a_trusted_reading_shows_a_foreign_switch_and_a_stuck_device,
        a_stale_number_is_no_proof,
        only_a_separate_audio_channel_is_sent_to_a_device_that_is_there,
        a_transmitter_without_a_reading_is_unconfirmed_and_never_commanded,
        the_last_request_survives_a_restart_during_or_after_its_switch,
        a_switch_to_the_stale_number_replaces_an_unfinished_parking,
        a_unified_device_that_declined_its_first_command_follows_the_next_switch,
        a_receiver_that_was_never_switched_gets_no_command_after_a_restart,
        another_reading_of_a_flexible_transmitter_is_only_a_warning,
        a_new_request_switches_an_unreadable_receiver_again,
        a_new_request_does_not_interrupt_a_picture_that_is_read_back,
        NULL};

    return suite_main("jap method", tests);
}
