/* probe_input JPEG SOURCE, or probe_input JPEG PATH LABEL: runs a box's probe with the yoke-encoder
 * in this program's folder, and prints the result. */
#include <stdio.h>

#include "box/probe.h"

int main(int argc, char **argv)
{
    static struct yk_probe probe;
    FILE *jpeg = argc >= 3 ? fopen(argv[1], "w") : NULL;

    if (jpeg == NULL) {
        return 2;
    }
    if (argc == 3 ? yk_probe_input(&probe, argv[2], NULL)
                  : yk_probe_file(&probe, argv[2], argv[3])) {
        printf("%s %dx%d %d ms", probe.is_image ? "image" : "video", probe.width, probe.height,
               probe.duration_ms);
        fwrite(probe.jpeg, 1, probe.jpeg_size, jpeg);
    } else {
        printf("%s: %s", yk_fault_info(probe.fault.code)->code, probe.fault.detail);
    }
    return fclose(jpeg) != 0;
}
