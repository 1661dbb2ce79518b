#include "screen/kms.h"

#include <fcntl.h>
#include <glob.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <xf86drm.h>
#include <xf86drmMode.h>

#define CARDS "/dev/dri/card"
#define DESCRIPTORS_MAX 256

static struct yk_port_mode mode_of(const drmModeModeInfo *mode)
{
    bool is_interlaced = (mode->flags & DRM_MODE_FLAG_INTERLACE) != 0;
    uint64_t pixels = (uint64_t)mode->htotal * mode->vtotal;
    uint64_t rate = mode->clock * UINT64_C(1000000) * (is_interlaced ? 2 : 1);

    return (struct yk_port_mode){.width = mode->hdisplay,
                                 .height = mode->vdisplay,
                                 .millihertz = pixels > 0 ? (uint32_t)(rate / pixels) : 0,
                                 .is_interlaced = is_interlaced,
                                 .is_preferred = (mode->type & DRM_MODE_TYPE_PREFERRED) != 0};
}

static enum yk_port_kind kind_of(uint32_t type)
{
    switch (type) {
    case DRM_MODE_CONNECTOR_LVDS:
    case DRM_MODE_CONNECTOR_eDP:
    case DRM_MODE_CONNECTOR_DSI:
    case DRM_MODE_CONNECTOR_DPI:
    case DRM_MODE_CONNECTOR_SPI:
        return YK_PORT_BUILT_IN;
    case DRM_MODE_CONNECTOR_VGA:
    case DRM_MODE_CONNECTOR_Composite:
    case DRM_MODE_CONNECTOR_SVIDEO:
    case DRM_MODE_CONNECTOR_Component:
    case DRM_MODE_CONNECTOR_9PinDIN:
    case DRM_MODE_CONNECTOR_TV:
        return YK_PORT_ANALOG;
    default:
        return YK_PORT_DIGITAL;
    }
}

static struct yk_port_mode current_mode(int card, const drmModeConnector *connector)
{
    drmModeEncoder *encoder = drmModeGetEncoder(card, connector->encoder_id);
    drmModeCrtc *crtc = encoder != NULL ? drmModeGetCrtc(card, encoder->crtc_id) : NULL;
    struct yk_port_mode mode = {0};

    if (crtc != NULL && crtc->mode_valid) {
        mode = mode_of(&crtc->mode);
    }
    drmModeFreeCrtc(crtc);
    drmModeFreeEncoder(encoder);
    return mode;
}

static void read_edid(struct yk_port *port, int card, uint32_t id)
{
    drmModePropertyBlobRes *edid = drmModeGetPropertyBlob(card, id);

    if (edid != NULL) {
        yk_port_read_edid(port, (struct yk_slice){edid->data, edid->length});
    }
    drmModeFreePropertyBlob(edid);
}

static void read_port(struct yk_port *port, int card, const drmModeConnector *connector,
                      bool must_probe)
{
    port->kind = kind_of(connector->connector_type);
    port->current = current_mode(card, connector);
    for (int i = 0; i < connector->count_modes && i < YK_PORT_MODES_MAX; i++) {
        port->modes[port->mode_count++] = mode_of(&connector->modes[i]);
    }
    for (int i = 0; i < connector->count_props; i++) {
        drmModePropertyRes *property = drmModeGetProperty(card, connector->props[i]);
        const char *name = property != NULL ? property->name : "";

        if (strcmp(name, "EDID") == 0) {
            read_edid(port, card, (uint32_t)connector->prop_values[i]);
        } else if (strcmp(name, "link-status") == 0 &&
                   connector->prop_values[i] == DRM_MODE_LINK_STATUS_BAD) {
            /* The status stays bad until the master resets it, and mpv never does. */
            port->is_link_bad =
                !must_probe ||
                drmModeConnectorSetProperty(card, connector->connector_id, connector->props[i],
                                            DRM_MODE_LINK_STATUS_GOOD) != 0;
        }
        drmModeFreeProperty(property);
    }
}

/* Like mpv, this sets no client capabilities: they would add modes, and so change the indexes. */
static void survey_card(struct yk_ports *ports, const char *path, const char *only, bool must_probe)
{
    int card = open(path, O_RDWR | O_CLOEXEC);
    drmModeRes *resources;

    if (card < 0) {
        return;
    }
    if (!must_probe) {
        drmDropMaster(card); /* another screen's player may be starting */
    }
    resources = drmModeGetResources(card);
    for (int i = 0;
         resources != NULL && i < resources->count_connectors && ports->count < YK_PORTS_MAX; i++) {
        drmModeConnector *connector =
            (must_probe ? drmModeGetConnector
                        : drmModeGetConnectorCurrent)(card, resources->connectors[i]);
        const char *type =
            connector != NULL ? drmModeGetConnectorTypeName(connector->connector_type) : NULL;
        struct yk_port *port = memset(&ports->ports[ports->count], 0, sizeof *port);

        if (type != NULL) {
            snprintf(port->card, sizeof port->card, "%s", path);
            snprintf(port->name, sizeof port->name, "%s-%u", type, connector->connector_type_id);
        }
        if (type != NULL && (only == NULL || strcmp(only, port->name) == 0)) {
            ports->has_card = true;
            if (connector->connection == DRM_MODE_CONNECTED) {
                read_port(port, card, connector, must_probe);
                ports->count++;
            }
        }
        drmModeFreeConnector(connector);
    }
    drmModeFreeResources(resources);
    close(card);
}

/* Tells that something was plugged in. The service may not open the socket that has the events. */
static uint64_t count_events(void)
{
    char text[32] = "";
    int file = open("/sys/kernel/uevent_seqnum", O_RDONLY | O_CLOEXEC);

    if (file >= 0) {
        (void)!read(file, text, sizeof text - 1);
        close(file);
    }
    return strtoull(text, NULL, 10);
}

void yk_kms_survey(struct yk_ports *ports, const char *card, const char *port, bool must_probe)
{
    glob_t found = {0};

    ports->has_card = false;
    ports->events = count_events();
    ports->count = 0;
    (void)glob(card != NULL ? card : CARDS "[0-9]*", 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        survey_card(ports, found.gl_pathv[i], port, must_probe);
    }
    globfree(&found);
}

int yk_kms_find_descriptor(const char *start, int after)
{
    char link[32], path[32];

    for (int fd = after + 1; fd < DESCRIPTORS_MAX; fd++) {
        snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        if (readlink(link, path, sizeof path) >= (ssize_t)strlen(start) &&
            memcmp(path, start, strlen(start)) == 0) {
            return fd;
        }
    }
    return -1;
}

static atomic_uint probe_requests; /* 0: the thread does not run */

static void *probe(void *unused)
{
    int card = yk_kms_find_descriptor(CARDS, STDERR_FILENO);
    unsigned requests = probe_requests;

    do {
        drmModeRes *resources = card >= 0 ? drmModeGetResources(card) : NULL;

        for (int i = 0; resources != NULL && i < resources->count_connectors; i++) {
            drmModeFreeConnector(drmModeGetConnector(card, resources->connectors[i]));
        }
        drmModeFreeResources(resources);
    } while (!atomic_compare_exchange_strong(&probe_requests, &requests, 0));
    return unused;
}

void yk_kms_probe_own_card(void)
{
    pthread_t thread;

    if (probe_requests++ == 0 &&
        (pthread_create(&thread, NULL, probe, NULL) != 0 || pthread_detach(thread) != 0)) {
        probe_requests = 0;
    }
}
