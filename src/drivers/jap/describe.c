/* What the node announces about its device: address, abilities and faults. */
#include <stdio.h>

#include "drivers/jap/jap_internal.h"

/* A decoder's health is included because there may be no route whose report would show it. */
static yk_faults faults_of(const struct jap *self)
{
    yk_faults faults =
        self->site.role == YK_ROLE_CONSUMER ? YK_FAULTS(self->tuner.health) : YK_NO_FAULTS;

    /* Until its first switch. This also keeps other hosts from adopting a route by its reading. */
    if (self->site.role == YK_ROLE_CONSUMER && self->settings.mode == YK_JAP_FLEXIBLE &&
        self->generation == 0) {
        yk_faults_add(&faults, YK_FAULT_CHANNEL_UNCONFIRMED);
    }
    if (progress_of(self, YK_JAP_POWER) == YK_JAP_FAILED) {
        yk_faults_add(&faults, YK_FAULT_DISPLAY_NOT_SWITCHED);
    }
    if (progress_of(self, YK_JAP_POWER) == YK_JAP_UNSUPPORTED) {
        yk_faults_add(&faults, YK_FAULT_POWER_UNSUPPORTED);
    }
    if (progress_of(self, YK_JAP_ROTATE) == YK_JAP_UNSUPPORTED && self->controls.degrees != 0) {
        yk_faults_add(&faults, YK_FAULT_ROTATE_UNSUPPORTED);
    }
    if (progress_of(self, YK_JAP_ROTATE) == YK_JAP_FAILED) {
        yk_faults_add(&faults, YK_FAULT_ROTATE_FAILED);
    }
    if (progress_of(self, YK_JAP_TILE) == YK_JAP_FAILED ||
        (progress_of(self, YK_JAP_BEZEL) == YK_JAP_FAILED && yk_tile_is_set(self->controls.tile))) {
        yk_faults_add(&faults, YK_FAULT_WALL_FAILED);
    }
    if (progress_of(self, YK_JAP_TEXT) == YK_JAP_UNSUPPORTED && self->controls.text[0] != '\0') {
        yk_faults_add(&faults, YK_FAULT_NO_OSD);
    }
    if (self->controls.has_volume_failed) {
        yk_faults_add(&faults, YK_FAULT_VOLUME_FAILED);
    }
    return faults;
}

static yk_setting_set unless_refused(const struct jap *self, enum yk_jap_control control,
                                     enum yk_setting key)
{
    return progress_of(self, control) != YK_JAP_UNSUPPORTED ? YK_SETTING_BIT(key) : 0;
}

static yk_setting_set abilities_of(const struct jap *self)
{
    yk_setting_set can = 0;

    if (self->site.role == YK_ROLE_CONSUMER) {
        can |= unless_refused(self, YK_JAP_POWER, YK_SETTING_POWER);
        can |= unless_refused(self, YK_JAP_ROTATE, YK_SETTING_ROTATE);
    }
    if (self->settings.has_walls && progress_of(self, YK_JAP_TILE) != YK_JAP_UNSUPPORTED) {
        can |= YK_SETTING_BIT(YK_SETTING_TILE);
        can |= unless_refused(self, YK_JAP_BEZEL, YK_SETTING_BEZEL);
    }
    if (self->controls.volume_read != YK_JAP_NO_VOLUME) {
        can |= YK_SETTING_BIT(YK_SETTING_VOLUME);
    }
    return can;
}

/* The reading is announced while it does not follow from the setting. */
static void note_volume(struct jap *self)
{
    const struct yk_jap_controls *controls = &self->controls;
    struct yk_traits *traits = &self->described.traits;
    bool has_volume = controls->volume_read != YK_JAP_NO_VOLUME &&
                      (controls->volume == YK_JAP_NO_VOLUME || controls->has_volume_failed);
    uint8_t volume = has_volume ? (uint8_t)controls->volume_read : 0;

    if (has_volume != traits->has_volume || volume != traits->volume) {
        traits->has_volume = has_volume;
        traits->volume = volume;
        self->env.changed(self->env.host);
    }
}

/* Another device's picture must not be shown under this source's name. */
static uint16_t preview_port_of(const struct jap *self)
{
    return self->settings.has_preview && self->tuner.health != YK_FAULT_WRONG_DEVICE
               ? self->settings.port
               : 0;
}

void yk_jap_describe_device(struct jap *self)
{
    struct yk_traits *traits = &self->described.traits;

    if (self->settings.port == YK_JAP_PORT) {
        snprintf(traits->device, sizeof traits->device, "%s", self->settings.host);
    } else {
        snprintf(traits->device, sizeof traits->device, "%s:%u", self->settings.host,
                 self->settings.port);
    }
    if (self->site.role == YK_ROLE_CONSUMER) {
        traits->decodes = YK_FORMAT_CHANNEL;
        traits->display = YK_DISPLAY_UNKNOWN; /* the API cannot read the TV's power */
    }
    traits->preview_port = preview_port_of(self);
    traits->can = abilities_of(self);
}

static bool is_rotating(const struct jap *self)
{
    return progress_of(self, YK_JAP_ROTATE) == YK_JAP_WORKING;
}

void yk_jap_describe(void *context, struct yk_driver_traits *out)
{
    *out = ((const struct jap *)context)->described;
}

void yk_jap_note_changes(struct jap *self)
{
    yk_faults faults = faults_of(self);
    yk_setting_set can = abilities_of(self);

    note_volume(self);
    if (is_rotating(self) != self->described.traits.is_applying) {
        self->described.traits.is_applying = is_rotating(self);
        self->env.changed(self->env.host);
    }
    if (!yk_faults_equal(faults, self->described.faults) || can != self->described.traits.can ||
        preview_port_of(self) != self->described.traits.preview_port) {
        self->described.faults = faults;
        self->described.traits.can = can;
        self->described.traits.preview_port = preview_port_of(self);
        self->env.changed(self->env.host);
    }
}
