#include "control/boxes/threads.h"

void yk_box_threads_open(struct yk_box_threads *threads, uv_loop_t *loop, void *owner,
                         uv_async_cb on_woken)
{
    pthread_mutex_init(&threads->mutex, NULL);
    uv_async_init(loop, &threads->woken, on_woken);
    threads->woken.data = owner;
}

bool yk_box_thread_start(void *(*run)(void *argument), void *argument)
{
    pthread_attr_t attributes;
    pthread_t thread;

    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, YK_BOX_STACK_BYTES);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);

    bool has_started = pthread_create(&thread, &attributes, run, argument) == 0;

    pthread_attr_destroy(&attributes);
    return has_started;
}

bool yk_box_threads_unlock(struct yk_box_threads *threads, bool wakes_loop)
{
    bool is_open = !threads->is_closed;

    if (is_open && wakes_loop) {
        uv_async_send(&threads->woken);
    }
    pthread_mutex_unlock(&threads->mutex);
    return is_open;
}

void yk_box_threads_close(struct yk_box_threads *threads)
{
    pthread_mutex_lock(&threads->mutex);
    threads->is_closed = true;
    pthread_mutex_unlock(&threads->mutex);
    uv_close((uv_handle_t *)&threads->woken, NULL);
}
