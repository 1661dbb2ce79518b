/* source_label.h - on a box, each source of uploads has a folder with a label: a JSON object with
 * its "name" and "seconds", for the network service and for when the node is gone. The box creates
 * the label, and `yoke change` updates it. */
#pragma once

#define YK_CONTENT_FOLDER "/var/lib/yoke-media"
#define YK_SOURCE_LABEL "/.source"
#define YK_SOURCE_LABEL_MAX 2048
