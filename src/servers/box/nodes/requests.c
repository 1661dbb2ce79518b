#include "box/nodes/requests.h"

#include <assert.h>
#include <openssl/evp.h>
#include <string.h>

#include "base/file.h"
#include "box/content/upload.h"
#include "box/nodes/browser_screen.h"
#include "box/nodes/cleanup.h"
#include "box/nodes/command.h"
#include "box/nodes/edit.h"
#include "box/nodes/export.h"
#include "box/nodes/hardware.h"
#include "box/nodes/image.h"
#include "box/nodes/multicast_trial.h"
#include "box/nodes/rack.h"
#include "box/nodes/site_key.h"
#include "box/probe.h"
#include "box/site.h"
#include "config/folder.h"
#include "display/settings.h"
#include "drivers/input/controller.h"
#include "media/encoder_members.h"
#include "report/filter.h"

static bool describe(struct yk_box_reply *reply)
{
    struct yk_upload_space space = yk_upload_space();

    reply->result = json_pack(
        "{s:s, s:I, s:I, s:b, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o*}", "version", YK_VERSION,
        "free_bytes", space.free, "total_bytes", space.total, "can_encode", yk_box_can_encode(),
        "has_cec", yk_file_is_there(YK_CEC_DEVICE), "has_usb_controller",
        yk_gadget_has_controller(), "capture_devices", yk_box_capture_devices(), "sound_inputs",
        yk_box_sound_inputs(), "sound_outputs", yk_box_sound_outputs(), "usb_devices",
        yk_box_usb_devices(), "nodes", yk_box_node_list(), "image", yk_box_image_describe());
    json_object_set_new(reply->result, "browser_built", yk_box_browser_date());
    json_object_set_new(reply->result, "can_present", json_boolean(yk_box_site_has_control()));
    json_object_set_new(reply->result, "has_gateway", json_boolean(yk_box_has_gateway()));
    json_object_update_new(reply->result, yk_box_site_describe_host());
    return true;
}

static bool try_input(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    static struct yk_box_probe probe; /* a process serves one request */
    static unsigned char picture[EVP_ENCODE_LENGTH(YK_PROBE_JPEG_MAX)];
    const char *size = YK_BOX_FORM_TEXT(form, size);
    char source[YK_SOURCE_PACKET_MAX], option[YK_ENCODER_OPTION_MAX];

    if (form->stored.type == YK_BOX_NODE_PAGE) {
        yk_encoder_settings_write_source(source, &form->page);
    } else {
        yk_tv_channel_insert(source, form->source, &form->channel);
    }
    if (!form->drops_former &&
        yk_encoder_member_write(option, &form->stored.input,
                                yk_encoder_member_find("former_certificate"), YK_WITH_PAGE)) {
        yk_append(source, sizeof source, "\n", "%s", option);
    }
    if (!yk_box_node_types[form->stored.type].can_try || form->source[0] == '\0') {
        return yk_box_fail(reply, YK_BOX_INVALID, "type",
                           "type: only stream, page, capture and test can be tried");
    }
    if (form->stored.type == YK_BOX_NODE_CAPTURE && !form->device.is_given) {
        reply->result = json_pack("{s:b, s:n, s:s}", "works", true, "picture", "cause",
                                  "This source holds the card, so it was not tried. The source's "
                                  "preview shows its picture.");
    } else if (form->multicast.port != 0) {
        reply->result = yk_box_multicast_try(&form->multicast);
    } else if (yk_probe_input(&probe, source, size, form->fingerprint)) {
        EVP_EncodeBlock(picture, probe.jpeg, (int)probe.jpeg_size);
        reply->result = json_pack("{s:b, s:s, s:i, s:i}", "works", true, "picture", picture,
                                  "width", probe.width, "height", probe.height);
    } else {
        reply->result =
            json_pack("{s:b, s:s, s:s, s:s*}", "works", false, "fault",
                      yk_fault_info(probe.fault.code)->code, "cause", probe.fault.detail,
                      "certificate", probe.certificate[0] != '\0' ? probe.certificate : NULL);
    }
    return true;
}

static bool read_log(const struct yk_box_node *node, struct yk_box_reply *reply)
{
    char agent[2 * YK_ID_MAX] = "--unit=" YK_APPLIANCE_UNIT;
    char player[2 * YK_ID_MAX] = "--unit=yoke-gateway.service";
    struct yk_run journal = {.argv = {"journalctl", "--quiet", "--no-hostname",
                                      "--output=short-iso", "--lines=200", agent, player}};

    if (node->type != YK_BOX_NODE_APPLIANCE || yk_box_has_node(node->id.text)) {
        snprintf(agent, sizeof agent, "--unit=yoke-agent@%s.service", node->id.text);
    }
    if (node->type != YK_BOX_NODE_BROWSER) {
        snprintf(player, sizeof player, "--unit=yoke-screen@%s.service", node->id.text);
    }
    if (yk_box_command_run(&journal, reply)) {
        json_t *lines = json_array();
        char safe[YK_FILTER_LINE_MAX];

        yk_filter_open();
        for (char *rest = journal.output; rest != NULL && *rest != '\0';) {
            json_array_append_new(lines, json_string(yk_filter_line(safe, strsep(&rest, "\n"))));
        }
        yk_filter_close();
        reply->result = json_pack("{s:o}", "lines", lines);
    }
    return reply->result != NULL;
}

static bool report(struct yk_box_reply *reply)
{
    struct yk_run command = {.argv = {"yoke", "report"}};

    return yk_box_command_run(&command, reply) &&
           ((reply->result = json_pack("{s:s}", "text", command.output)) != NULL ||
            yk_box_fail(reply, YK_BOX_FAILED, NULL,
                        "the report is not valid text; " YK_BOX_REMEDY));
}

/* The delay lets the reply reach the browser, even if the control server runs on this box. */
static bool restart(struct yk_box_reply *reply)
{
    struct yk_refusal why;

    return YK_BOX_RUN(&why, "systemd-run", "--on-active=3", "--timer-property=AccuracySec=100ms",
                      "systemctl", "reboot") ||
           yk_box_explain(reply, &why, "unplug the box, and plug it in again");
}

static bool execute_form(const char *box, const struct yk_box_request *request,
                         struct yk_box_reply *reply)
{
    struct yk_box_form form;
    bool good = yk_box_form_read(&form, request, reply) &&
                (request->verb == YK_BOX_TRY   ? try_input(&form, reply)
                 : request->verb == YK_BOX_ADD ? yk_box_add(box, &form, reply)
                                               : yk_box_change(&form, reply));

    if (good) {
        yk_box_link_reveal(&form, reply->result);
    }
    json_decref(form.stored.view);
    return good;
}

static bool execute_for_node(const char *box, const struct yk_box_request *request,
                             struct yk_box_reply *reply)
{
    static const struct yk_box_argument table[] = {
        {"node", 0, YK_BOX_TEXT, YK_BOX_REQUIRED, 1, YK_ID_MAX}, {0}};
    struct yk_box_value id;
    struct yk_box_node node = {0};
    bool good =
        yk_box_arguments_read(&id, table, request->arguments, reply) &&
        yk_box_node_read(&node, id.text, reply) &&
        (request->verb == YK_BOX_LOG ? read_log(&node, reply) : yk_box_remove(box, &node, reply));

    json_decref(node.view);
    return good;
}

static bool has_no_arguments(const struct yk_box_request *request, struct yk_box_reply *reply)
{
    return yk_box_arguments_read(NULL, &(struct yk_box_argument){0}, request->arguments, reply);
}

bool yk_box_nodes_execute(const char *box, const struct yk_box_request *request,
                          struct yk_box_reply *reply)
{
    assert(yk_box_id_is_valid(box));
    if (!yk_box_root_only_reads(request->verb)) {
        yk_box_cleanup_run(); /* systemd may have ended the last request */
    }
    switch (request->verb) {
    case YK_BOX_TRY:
    case YK_BOX_ADD:
    case YK_BOX_CHANGE:
        return execute_form(box, request, reply);
    case YK_BOX_REMOVE:
    case YK_BOX_LOG:
        return execute_for_node(box, request, reply);
    case YK_BOX_SCAN:
        return yk_box_scan(request->arguments, reply);
    case YK_BOX_IMPORT:
        return yk_box_import(box, request->arguments, reply);
    case YK_BOX_KEY:
        return yk_box_key_round(request, reply);
    case YK_BOX_DESCRIBE:
        return has_no_arguments(request, reply) && describe(reply);
    case YK_BOX_EXPORT:
        return has_no_arguments(request, reply) && yk_box_export(reply);
    case YK_BOX_RECREATE:
        return yk_box_recreate(box, request->arguments, reply);
    case YK_BOX_REPORT:
        return has_no_arguments(request, reply) && report(reply);
    case YK_BOX_REBOOT:
        return has_no_arguments(request, reply) && yk_box_image_require_idle(reply) &&
               restart(reply);
    case YK_BOX_IMAGE:
        reply->result = json_pack("{s:o*}", "image", yk_box_image_describe());
        return has_no_arguments(request, reply);
    case YK_BOX_UPDATE:
        return yk_box_image_update(request->arguments, reply);
    case YK_BOX_RESET:
        return has_no_arguments(request, reply) && yk_box_image_request_reset(reply) &&
               restart(reply);
    default:
        return yk_box_fail(reply, YK_BOX_INVALID, NULL, "request: not one for root");
    }
}
