/* probe_input JPEG SOURCE, or probe_input JPEG PATH LABEL: runs a box's probe with the yoke-encoder
 * in this program's folder, and prints the result. $TRUST is the fingerprint of a certificate,
 * and $SIZE the source's size. */
#include <stdio.h>
#include <stdlib.h>

#include "box/probe.h"

int main(int argc, char **argv)
{
    static struct yk_box_probe probe;
    const char *trusted = getenv("TRUST"), *size = getenv("SIZE");
    FILE *jpeg = argc >= 3 ? fopen(argv[1], "w") : NULL;

    if (jpeg == NULL) {
        return 2;
    }
    if (argc == 3 ? yk_probe_input(&probe, argv[2], size != NULL ? size : "",
                                   trusted != NULL ? trusted : "")
                  : yk_probe_file(&probe, argv[2], argv[3])) {
        printf("%s %dx%d %d ms", probe.is_image ? "image" : "video", probe.width, probe.height,
               probe.duration_ms);
        fwrite(probe.jpeg, 1, probe.jpeg_size, jpeg);
    } else {
        printf("%s: %s", yk_fault_info(probe.fault.code)->code, probe.fault.detail);
        if (probe.certificate[0] != '\0') {
            printf(" %s", probe.certificate);
        }
    }
    return fclose(jpeg) != 0;
}
