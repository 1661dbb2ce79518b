#include "screen/hdmi.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <sound/asound.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define CARDS_MAX 32
#define PCM_DEVICES_MAX 32

#define EDID_BLOCK 128
#define EDID_BLOCKS_MAX 8
#define EDID_MODEL 8 /* offset */
#define CTA_TAG 2
#define CTA_FLAGS 3 /* offset */
#define CTA_BASIC_AUDIO 0x40

/* ELD is the part of a display's EDID that the graphics driver passes to the sound driver. */
#define ELD_FORMAT_COUNT 5 /* offset; the upper four bits count the display's audio formats */
#define ELD_MODEL 16       /* offset */

/* ---- video outputs */

/* sysfs misstates the size of its files. Returns the number of bytes read. */
static size_t read_attribute(const char *folder, const char *name, void *out, size_t capacity)
{
    char path[PATH_MAX];
    ssize_t size;
    int file;

    snprintf(path, sizeof path, "%s/%s", folder, name);
    file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return 0;
    }
    size = read(file, out, capacity);
    close(file);
    return size > 0 ? (size_t)size : 0;
}

/* The kernel's "HDMI-A-1" is "HDMI-1" in X. */
static void normalize_name(char *out, size_t capacity, const char *name, size_t size)
{
    char *letter;

    snprintf(out, capacity, "%.*s", (int)size, name);
    letter = strstr(out, "-A-");
    if (letter != NULL) {
        memmove(letter, letter + 2, strlen(letter + 2) + 1);
    }
}

static bool declares_audio(const uint8_t *edid, size_t size)
{
    for (size_t at = EDID_BLOCK; at + EDID_BLOCK <= size; at += EDID_BLOCK) {
        if (edid[at] == CTA_TAG && (edid[at + CTA_FLAGS] & CTA_BASIC_AUDIO) != 0) {
            return true;
        }
    }
    return false;
}

/* `folder` ends with a name like "card1-HDMI-A-1". */
static struct yk_hdmi_connector read_connector(const char *folder)
{
    struct yk_hdmi_connector connector = {0};
    const char *name = strchr(strrchr(folder, '/'), '-') + 1;
    uint8_t edid[EDID_BLOCKS_MAX * EDID_BLOCK];
    size_t size = read_attribute(folder, "edid", edid, sizeof edid);
    char status[sizeof "connected"] = "";

    normalize_name(connector.name, sizeof connector.name, name, strlen(name));
    read_attribute(folder, "status", status, sizeof status - 1);
    connector.is_connected = strcmp(status, "connected") == 0;
    if (size >= EDID_BLOCK) {
        memcpy(&connector.model, edid + EDID_MODEL, sizeof connector.model);
        connector.is_silent = !declares_audio(edid, size);
    }
    return connector;
}

static void find_connectors(struct yk_hdmi *hdmi, const char *root)
{
    char pattern[PATH_MAX];
    glob_t found = {0};

    snprintf(pattern, sizeof pattern, "%s/sys/class/drm/card[0-9]*-*", root);
    (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && i < YK_HDMI_MAX; i++) {
        hdmi->connectors[hdmi->connector_count++] = read_connector(found.gl_pathv[i]);
    }
    globfree(&found);
}

/* NULL unless a display is connected to the output with this name. */
static const struct yk_hdmi_connector *find_display(const struct yk_hdmi *hdmi, const char *name)
{
    for (size_t i = 0; i < hdmi->connector_count; i++) {
        if (hdmi->connectors[i].is_connected && strcmp(hdmi->connectors[i].name, name) == 0) {
            return &hdmi->connectors[i];
        }
    }
    return NULL;
}

/* ---- audio outputs */

static int open_card(const char *root, int card)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/dev/snd/controlC%d", root, card);
    return open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
}

/* ALSA's "hdmi" device sets the channel status and the switch, but only some drivers have one. */
static void add_tv(struct yk_hdmi *hdmi, const struct snd_ctl_card_info *card, int index,
                   unsigned device, uint32_t model)
{
    const char *driver = (const char *)card->driver;
    bool has_alias = strcmp(driver, "HDA-Intel") == 0 || strcmp(driver, "vc4-hdmi") == 0;
    struct yk_hdmi_tv tv = {
        .model = model, .card = card->card, .switch_index = has_alias ? -1 : index};

    snprintf(tv.device, sizeof tv.device, "%s:CARD=%.16s,DEV=%u", has_alias ? "hdmi" : "plughw",
             (const char *)card->id, has_alias ? (unsigned)index : device);
    if (hdmi->tv_count < YK_HDMI_MAX) {
        hdmi->tvs[hdmi->tv_count++] = tv;
    }
}

/* A Raspberry Pi has one card for each port. Its ELD cannot be used: Linux 6.1 updates it only when
 * the device is opened. */
static void survey_raspberry_pi(struct yk_hdmi *hdmi, const struct snd_ctl_card_info *card)
{
    const struct yk_hdmi_connector *display =
        find_display(hdmi, strcmp((const char *)card->id, "vc4hdmi1") == 0 ? "HDMI-2" : "HDMI-1");

    if (display != NULL && !display->is_silent) {
        add_tv(hdmi, card, 0, 0, display->model);
    }
}

/* Each HDMI device has a control "ELD", which is zero without a display. */
static void survey_elds(struct yk_hdmi *hdmi, const struct snd_ctl_card_info *card, int control)
{
    int index = 0;

    for (unsigned device = 0; device < PCM_DEVICES_MAX; device++) {
        struct snd_ctl_elem_value eld = {
            .id = {.iface = SNDRV_CTL_ELEM_IFACE_PCM, .device = device, .name = "ELD"}};
        uint32_t model;

        if (ioctl(control, SNDRV_CTL_IOCTL_ELEM_READ, &eld) != 0) {
            continue;
        }
        if (eld.value.bytes.data[ELD_FORMAT_COUNT] >> 4 != 0) {
            memcpy(&model, eld.value.bytes.data + ELD_MODEL, sizeof model);
            add_tv(hdmi, card, index, device, model);
        }
        index++;
    }
}

static void survey_card(struct yk_hdmi *hdmi, int control)
{
    struct snd_ctl_card_info card = {0};

    if (ioctl(control, SNDRV_CTL_IOCTL_CARD_INFO, &card) != 0) {
        return;
    }
    if (strcmp((const char *)card.driver, "vc4-hdmi") == 0) {
        survey_raspberry_pi(hdmi, &card);
    } else {
        survey_elds(hdmi, &card, control);
    }
}

void yk_hdmi_survey(struct yk_hdmi *hdmi, const char *root)
{
    hdmi->connector_count = hdmi->tv_count = 0;
    find_connectors(hdmi, root);
    for (int card = 0; card < CARDS_MAX; card++) {
        int control = open_card(root, card);

        if (control >= 0) {
            survey_card(hdmi, control);
            close(control);
        }
    }
}

void yk_hdmi_unmute(const struct yk_hdmi_tv *tv, const char *root)
{
    int control = tv->switch_index >= 0 ? open_card(root, tv->card) : -1;
    struct snd_ctl_elem_value on = {.id = {.iface = SNDRV_CTL_ELEM_IFACE_MIXER,
                                           .index = (unsigned)tv->switch_index,
                                           .name = "IEC958 Playback Switch"},
                                    .value.integer.value = {1}};

    if (control >= 0) {
        (void)ioctl(control, SNDRV_CTL_IOCTL_ELEM_WRITE, &on); /* a card may have no such switch */
        close(control);
    }
}

/* ---- the choice */

/* Nothing but their order tells TVs of the same model apart. */
static const struct yk_hdmi_tv *match_tv(const struct yk_hdmi *hdmi,
                                         const struct yk_hdmi_connector *display)
{
    size_t rank = 0;

    for (const struct yk_hdmi_connector *other = hdmi->connectors; other < display; other++) {
        rank += other->is_connected && other->model == display->model;
    }
    for (size_t i = 0; i < hdmi->tv_count; i++) {
        if (hdmi->tvs[i].model == display->model && rank-- == 0) {
            return &hdmi->tvs[i];
        }
    }
    return NULL;
}

struct yk_hdmi_choice yk_hdmi_choose(const struct yk_hdmi *hdmi, const char *displays)
{
    size_t count = 0, silent = 0;

    for (; *displays != '\0'; count++) {
        size_t size = strcspn(displays, ",");
        const struct yk_hdmi_connector *display;
        const struct yk_hdmi_tv *tv;
        char name[sizeof display->name];

        normalize_name(name, sizeof name, displays, size);
        display = find_display(hdmi, name);
        tv = display != NULL ? match_tv(hdmi, display) : NULL;
        if (tv != NULL) {
            return (struct yk_hdmi_choice){.tv = tv, .is_matched = true};
        }
        silent += display != NULL && display->is_silent;
        displays += size + (displays[size] == ',');
    }
    /* If the window is on a monitor without audio, a TV belongs to another screen. */
    if (hdmi->tv_count == 0 || (count > 0 && silent == count)) {
        return (struct yk_hdmi_choice){.tv = NULL};
    }
    return (struct yk_hdmi_choice){.tv = &hdmi->tvs[0]};
}
