#include "base/saver.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/owner.h"

void yk_saver_init(struct yk_saver *saver, const char *path, void *owner,
                   void (*saved)(void *owner, const char *cause))
{
    memset(saver, 0, sizeof *saver);
    snprintf(saver->path, sizeof saver->path, "%s", path);
    saver->owner = owner;
    saver->saved = saved;
    yk_owner_begin();
    yk_atomic_sweep(path);
    yk_owner_end();
}

/* Runs in a thread. */
static void write_it(void *owner)
{
    struct yk_saver *saver = owner;

    saver->error = ENOMEM;
    saver->step = "serializing the data";
    if (saver->text != NULL) {
        yk_owner_begin();
        saver->error = yk_atomic_write(saver->path, saver->text, strlen(saver->text),
                                       YK_ATOMIC_REPLACE, &saver->step);
        yk_owner_end();
    }
}

static void written(void *owner)
{
    struct yk_saver *saver = owner;
    char cause[YK_CAUSE_MAX] = "";

    free(saver->text);
    saver->text = NULL;
    saver->busy = false;
    if (saver->error == EBUSY) {
        snprintf(cause, sizeof cause, "the file is a mount point; mount its directory instead");
    } else if (saver->error != 0) {
        snprintf(cause, sizeof cause, "%s: %s", saver->step, strerror(saver->error));
    }
    saver->saved(saver->owner, cause);
}

void yk_saver_save(struct yk_saver *saver, uv_loop_t *loop, char *text)
{
    assert(!saver->busy);
    saver->busy = true;
    saver->since = uv_hrtime();
    saver->text = text;
    yk_work_begin(&saver->work, loop, saver, write_it, written);
}
