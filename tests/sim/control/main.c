/* sim-control SEED RUNS: three random histories of a site with control for each seed. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "evening/evening.h"
#include "history.h"
#include "rush.h"
#include "shift.h"

#define RUNS_FOR_ALL_EVENTS 20

int main(int argc, char **argv)
{
    if (argc != 3) {
        fprintf(stderr, "usage: sim-control SEED RUNS\n");
        return 64;
    }

    uint64_t first = strtoull(argv[1], NULL, 10);
    uint64_t runs = strtoull(argv[2], NULL, 10);

    setvbuf(stdout, NULL, _IOLBF, 0);
    for (uint64_t seed = first; seed < first + runs; seed++) {
        history_begin(seed);
        evening_run(seed);
        history_begin(seed);
        rush_run(seed);
        history_begin(seed);
        shift_run(seed);
        printf("ok seed=%" PRIu64 "\n", seed);
    }

    const char *missing = history_print_counts();

    if (missing != NULL && runs >= RUNS_FOR_ALL_EVENTS) {
        printf("FAILED each-event-occurs: %s\n", missing);
        return 1;
    }
    return 0;
}
