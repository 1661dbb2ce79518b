/* first_box_files.h - what root writes, on the box that has started a site, for other programs. */
#pragma once

/* While this exists, the web UI follows the box's addresses, and has its name. */
#define YK_FIRST_BOX_FILE "/etc/yoke-control/first-box"
/* One line for the box's TV, which says where the web UI is. */
#define YK_FIRST_BOX_WORDS_FILE "/run/yoke-box/web-ui"
