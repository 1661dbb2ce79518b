#include "base/work.h"

/* By default a stack may grow as far as the limit for stacks, which a process with little
 * address space cannot provide. */
#define STACK_BYTES (1024 * 1024)

static int threadless; /* errno */
static unsigned running;
static struct yk_work *first_waiting, **end_of_waiting = &first_waiting;

static void run(void *context)
{
    struct yk_work *work = context;

    work->run(work->owner);
    uv_async_send(&work->ended);
}

static void closed(uv_handle_t *ended)
{
    struct yk_work *work = ended->data;

    work->done(work->owner);
}

static void start_waiting(void)
{
    const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
                                         .stack_size = STACK_BYTES};

    while (first_waiting != NULL && running < YK_WORK_THREADS_MAX) {
        struct yk_work *work = first_waiting;

        first_waiting = work->next;
        if (first_waiting == NULL) {
            end_of_waiting = &first_waiting;
        }
        running++;
        threadless = -uv_thread_create_ex(&work->thread, &options, run, work);
        work->has_thread = threadless == 0;
        if (!work->has_thread) {
            run(work);
        }
    }
}

static void on_ended(uv_async_t *ended)
{
    struct yk_work *work = ended->data;

    if (work->has_thread) {
        uv_thread_join(&work->thread);
    }
    uv_close((uv_handle_t *)ended, closed);
    running--;
    start_waiting();
}

void yk_work_begin(struct yk_work *work, uv_loop_t *loop, void *owner, void (*run_)(void *owner),
                   void (*done)(void *owner))
{
    work->owner = owner;
    work->run = run_;
    work->done = done;
    uv_async_init(loop, &work->ended,
                  /* can fail only for the first async handle of a loop, which libuv makes itself */
                  on_ended);
    work->ended.data = work;
    work->next = NULL;
    *end_of_waiting = work;
    end_of_waiting = &work->next;
    start_waiting();
}

int yk_work_threadless(void)
{
    return threadless;
}
