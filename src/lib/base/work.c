#include "base/work.h"

/* By default a stack may grow as far as the limit for stacks, which a process with little
 * address space cannot provide. */
#define STACK_BYTES (1024 * 1024)

struct queue {
    struct yk_work *first, **end;
    unsigned running, running_max;
};

static int threadless; /* errno */
static struct queue foreground = {.end = &foreground.first, .running_max = YK_WORK_THREADS_MAX};
static struct queue background = {.end = &background.first, .running_max = YK_WORK_BACKGROUND_MAX};

static struct queue *queue_of(const struct yk_work *work)
{
    return work->is_background ? &background : &foreground;
}

static unsigned count_running(void)
{
    return foreground.running + background.running;
}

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

static void start_from(struct queue *queue)
{
    const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
                                         .stack_size = STACK_BYTES};

    while (queue->first != NULL && queue->running < queue->running_max &&
           count_running() < YK_WORK_THREADS_MAX) {
        struct yk_work *work = queue->first;
        int error = -uv_thread_create_ex(&work->thread, &options, run, work);

        if (error != 0 && work->is_background && count_running() > 0) {
            return; /* rather than block the loop, try again when other work ends */
        }
        queue->first = work->next;
        if (queue->first == NULL) {
            queue->end = &queue->first;
        }
        queue->running++;
        threadless = error;
        work->has_thread = error == 0;
        if (!work->has_thread) {
            run(work);
        }
    }
}

static void start_waiting(void)
{
    start_from(&foreground);
    start_from(&background);
}

static void on_ended(uv_async_t *ended)
{
    struct yk_work *work = ended->data;

    if (work->has_thread) {
        uv_thread_join(&work->thread);
    }
    uv_close((uv_handle_t *)ended, closed);
    queue_of(work)->running--;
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
    *queue_of(work)->end = work;
    queue_of(work)->end = &work->next;
    start_waiting();
}

int yk_work_threadless(void)
{
    return threadless;
}
