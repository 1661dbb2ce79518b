/* The order in which a full announcement gives up its parts (docs/protocol.md#announcements). */
#include "lib/suite.h"
#include "unit/rig.h"

#define ERR "the device does not respond; check its cable, its power supply and its address"
#define X_16 "xxxxxxxxxxxxxxxx"
#define X_64 X_16 X_16 X_16 X_16

static struct rig rig;

static const struct yk_traits all_traits = {.can = YK_SETTING_BIT(YK_SETTING_VOLUME),
                                            .display = YK_DISPLAY_ON,
                                            .decodes = YK_FORMAT_STREAM,
                                            .is_private = true,
                                            .showing = {64, X_64},
                                            .address = {{10, 3, 0, 21}, 24},
                                            .device = "10.3.0.99",
                                            .preview_port = 80};

/* One letter for each optional part of the last announcement, from first to last to go. */
static const char *parts(size_t err_size)
{
    static char letters[16];
    const struct yk_traits *traits = &rig.last.traits;

    ck_assert_uint_eq(traits->can, all_traits.can);
    ck_assert_int_eq(traits->preview_port != 0, traits->device[0] != '\0');
    snprintf(letters, sizeof letters, "%s%s%s%s%s%s%s%s", traits->device[0] != '\0' ? "d" : "",
             traits->display != YK_DISPLAY_NONE ? "t" : "", traits->address.prefix != 0 ? "a" : "",
             traits->showing.size > 0 ? "s" : "", rig.last.err.size == err_size ? "E" : "",
             traits->decodes != 0 ? "c" : "", yk_faults_any(rig.last.faults) ? "f" : "",
             traits->is_private ? "p" : "");
    return letters;
}

/* Appends the parts to `history` if they have changed. */
static void record_parts(char history[128], size_t err_size)
{
    const char *now = parts(err_size), *last = strrchr(history, ' ');

    if (last == NULL || strcmp(last + 1, now) != 0) {
        snprintf(history + strlen(history), 128 - strlen(history), " %s", now);
    }
}

/* A failed source whose media have `size` digits. False if these leave no room for `can`. */
static bool announce_source(int size, yk_faults faults)
{
    char media[YK_FRAME_MAX];
    size_t over;
    bool fits;

    rig_init(&rig, YK_ROLE_PRODUCER);
    snprintf(media, sizeof media, "{\"z\":\"%0*d\"}", size + (int)sizeof ",\"can\":[\"volume\"]",
             0);
    rig.options.media = yk_slice_of(media);
    fits = yk_node_fits(&rig.options, &over);
    if (fits) {
        snprintf(media, sizeof media, "{\"z\":\"%0*d\"}", size, 0);
        rig.options.media = yk_slice_of(media);
        rig_start(&rig);
        rig_traits(&rig, &all_traits, YK_NO_FAULTS);
        rig.faults = faults;
        rig_report(&rig, YK_REPORT_ERROR, ERR);
        rig_pass(&rig, YK_SECOND / 2);
        ck_assert_uint_eq(rig.last.media.size, strlen(media));
    }
    rig_fini(&rig);
    return fits;
}

START_TEST(a_source_drops_evidence_then_error_text_then_what_others_act_on)
{
    /* One code is sent in `faults`, and the other in `warnings`. */
    const yk_faults faults[] = {YK_FAULTS(YK_FAULT_DEVICE_OFFLINE),
                                YK_FAULTS(YK_FAULT_TUNER_FAILED)};

    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        char history[128] = "";

        for (int size = 500; announce_source(size, faults[i]); size++) {
            record_parts(history, strlen(ERR));
        }
        ck_assert_str_eq(history, " dtaEcfp taEcfp aEcfp Ecfp cfp fp p ");
    }
}
END_TEST

START_TEST(a_screen_drops_its_fallback_before_the_error_text_is_cut)
{
    char history[128] = "", name[YK_NAME_MAX + 1] = "", err[201] = "";

    memset(err, '"', sizeof err - 1); /* two bytes each in a frame */
    for (size_t size = 0; size < YK_NAME_MAX; size++) {
        name[size] = '\1'; /* six bytes in a frame */
        rig_init(&rig, YK_ROLE_CONSUMER);
        rig.options.name = yk_slice_of(name);
        rig.options.id = all_traits.showing;
        rig.disk.pairing =
            (struct yk_pairing){{63, X_16 X_16 X_16 "xxxxxxxxxxxxxxx"}, {7, {2, "op"}}};
        rig_start(&rig);
        rig_traits(&rig, &all_traits, YK_NO_FAULTS);
        rig_hear_producer(&rig, rig.disk.pairing.producer.text, YK_KIND_HDMI, MEDIA_5);
        rig.faults = YK_FAULTS(YK_FAULT_NO_STREAM);
        rig_report(&rig, YK_REPORT_ERROR, err);
        rig_pass(&rig, YK_SECOND / 2);
        record_parts(history, strlen(err));
        rig_fini(&rig);
    }
    ck_assert_str_eq(history, " dtasEcfp tasEcfp asEcfp sEcfp Ecfp cfp");
}
END_TEST

START_TEST(a_new_configured_name_is_announced_unless_it_fits_no_frame)
{
    char media[YK_FRAME_MAX], name[YK_NAME_MAX + 1] = "";

    memset(name, '\1', YK_NAME_MAX); /* six bytes each in a frame */
    snprintf(media, sizeof media, "{\"z\":\"%0*d\"}", 700, 0);
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig.options.media = yk_slice_of(media);
    rig_start(&rig);
    rig_name(&rig, "Lounge");
    rig_pass(&rig, YK_SECOND / 2);
    ck_assert(yk_slice_equal(rig.last.name, yk_slice_of("Lounge")));
    rig_name(&rig, name);
    rig_pass(&rig, 2 * YK_ANN_INTERVAL);
    ck_assert(yk_slice_equal(rig.last.name, yk_slice_of("Lounge")));
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_source_drops_evidence_then_error_text_then_what_others_act_on,
                                  a_screen_drops_its_fallback_before_the_error_text_is_cut,
                                  a_new_configured_name_is_announced_unless_it_fits_no_frame, NULL};

    return suite_main("announce", tests);
}
