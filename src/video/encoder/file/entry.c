#include "encoder/file/entry.h"

#include <libavutil/time.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include "encoder/file/cache.h"
#include "encoder/file/container.h"
#include "encoder/file/file_error.h"

#define SETTLE_US 500000      /* a video modified more recently may still be being copied */
#define RETRY_US 60000000     /* for a bad file that has not changed: its disk may recover */
#define RETRY_OPEN_US 2000000 /* the same, if it could not even be opened */
#define SKIPPING_US 2000000   /* for a run of bad pages; yk_entry_check tries the rest */

static int64_t microseconds(struct timespec time)
{
    return av_clip64(time.tv_sec, 0, UINT32_MAX) * AV_TIME_BASE + time.tv_nsec / 1000;
}

static bool is_new(const struct yk_opener *opener, const struct stat *info)
{
    int64_t changed_at = microseconds(info->st_ctim);

    return changed_at >= opener->started_at && changed_at <= av_gettime();
}

/* The agent's fence hides the folders of key and state. In the folders above those, it allows only
 * the entries that existed when the encoder started, so a new one needs a restart. */
static void explain_open_error(struct yk_opener *opener, const struct yk_file *file,
                               const char *path, struct yk_failure *failure)
{
    const char *shown = yk_file_label(file, path);
    int error = errno;

    if (file->info.st_mode != 0 && !S_ISREG(file->info.st_mode)) {
        yk_fail_at(failure, YK_FAULT_FILE_UNREADABLE, shown, "not a regular file",
                   "use a video, an image or a folder");
    } else if (error == EACCES && access(path, R_OK) == 0) {
        yk_fail_at(
            failure, YK_FAULT_FILE_UNREADABLE, shown, "blocked by the sandbox",
            "keep media in a folder of its own, apart from the key, state and configuration");
        failure->needs_restart = true;
    } else {
        yk_fail_file(failure, shown, AVERROR(error));
    }
    if (failure->needs_restart && is_new(opener, &file->info)) {
        opener->restart = *failure;
    }
}

static bool is_being_written(const struct yk_file *file, const char *path)
{
    int64_t age = av_gettime() - microseconds(file->info.st_mtim);
    struct stat info;

    if (age >= 0 && age < SETTLE_US) {
        av_usleep((unsigned)(SETTLE_US - age));
    }
    return stat(path, &info) != 0 || !yk_same_content(&info, &file->info);
}

/* `failure` is NULL for a playable file. */
static void record_check(struct yk_listing_entry *entry, const struct yk_failure *failure,
                         int64_t retry_us)
{
    free(entry->failure);
    entry->failure = failure == NULL ? NULL : malloc(sizeof *failure);
    if (entry->failure != NULL) {
        *entry->failure = *failure;
    }
    entry->check = failure == NULL ? YK_ENTRY_GOOD : YK_ENTRY_BAD;
    entry->retry_at = av_gettime_relative() + retry_us;
}

/* A greyscale image, whose pixels are the zeros of a hole. */
static int open_black(void)
{
    static const char header[] = "P5\n640 360\n255\n";
    int fd = memfd_create("black", MFD_CLOEXEC);

    if (fd >= 0 && (write(fd, header, sizeof header - 1) < 0 ||
                    ftruncate(fd, (off_t)sizeof header - 1 + 640 * 360) != 0)) {
        close(fd);
        return -1;
    }
    return fd;
}

static void record_page(struct yk_listing_entry *entry, const struct yk_page *page,
                        const char *label)
{
    struct yk_failure failure;

    yk_page_results_record(entry->pages, page->number, page->error,
                           av_gettime_relative() + RETRY_US);
    record_check(entry, yk_page_results_failed(entry->pages, label, &failure) ? &failure : NULL, 0);
    if (yk_page_results_has_good(entry->pages)) {
        entry->check = YK_ENTRY_GOOD;
    }
}

/* A page that may never finish must not hold up the other files, so it is deferred. */
static struct yk_clip *open_page(struct yk_opener *opener, struct yk_listing_entry *entry,
                                 int number)
{
    struct yk_page page = {.number = number,
                           .needs_libav = entry->needs_libav,
                           .may_defer = entry->pages != NULL
                                            ? yk_page_results_is_doubtful(entry->pages, number)
                                            : entry->check != YK_ENTRY_GOOD};
    char path[PATH_MAX];
    const char *label;
    struct yk_failure failure;
    struct yk_clip *clip;
    int fd;

    (void)yk_broker_path(&opener->broker, entry->file.name, path);
    label = yk_file_label(&entry->file, path);
    fd = strcmp(entry->file.name, YK_BLACK_NAME) == 0
             ? open_black()
             : yk_broker_open(&opener->broker, entry->file.name);
    if (fd < 0) {
        explain_open_error(opener, &entry->file, path, &failure);
        record_check(entry, &failure, RETRY_OPEN_US);
        return NULL;
    }
    clip = yk_cache_stand_in(fd, label);
    if (clip == NULL) {
        clip = yk_clip_open_page(fd, label, &page, opener->settings, &failure);
        entry->needs_libav = page.needs_libav;
    }
    if (page.error == YK_ERROR_DEFERRED) {
        return NULL;
    }
    if (clip != NULL && !yk_clip_is_still(clip) && is_being_written(&entry->file, path)) {
        yk_clip_close(clip);
        clip = NULL;
        yk_fail_file(&failure, label, YK_ERROR_CHANGED);
    }
    if (entry->pages == NULL && page.count > 1) {
        entry->pages = yk_page_results_new(page.count);
    }
    if (entry->pages != NULL) {
        record_page(entry, &page, label);
    } else {
        record_check(entry, clip == NULL ? &failure : NULL, RETRY_US);
    }
    malloc_trim(0); /* or the memory of a large photo stays with the process */
    return clip;
}

int yk_entry_next_page(const struct yk_listing_entry *entry, int page)
{
    if (entry->phase != YK_HOURS_DUE ||
        (entry->check == YK_ENTRY_BAD && av_gettime_relative() < entry->retry_at)) {
        return YK_NO_PAGE;
    }
    if (entry->pages != NULL) {
        return yk_page_results_next(entry->pages, page);
    }
    return page == 0 ? 0 : YK_NO_PAGE;
}

struct yk_clip *yk_entry_open(struct yk_opener *opener, struct yk_listing_entry *entry, int page)
{
    struct yk_clip *clip = open_page(opener, entry, page);
    int64_t deadline = av_gettime_relative() + SKIPPING_US;

    while (clip == NULL && av_gettime_relative() < deadline &&
           (page = yk_entry_next_page(entry, page + 1)) != YK_NO_PAGE) {
        clip = open_page(opener, entry, page);
    }
    return clip;
}

void yk_entry_check(struct yk_opener *opener, struct yk_listing_entry *entry)
{
    int page = entry->check == YK_ENTRY_UNCHECKED ? 0 : YK_NO_PAGE;

    if (entry->pages != NULL) {
        page = yk_page_results_due(entry->pages, av_gettime_relative());
    }
    if (page != YK_NO_PAGE && entry->phase == YK_HOURS_DUE) {
        yk_clip_close(open_page(opener, entry, page));
    }
}

void yk_entry_reject(struct yk_listing_entry *entry, const struct yk_failure *failure)
{
    record_check(entry, failure, RETRY_US);
}
