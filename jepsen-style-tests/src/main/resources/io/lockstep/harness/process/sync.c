/*
 * A preloaded library that makes a process's fsync calls fail, or crashes the process at exact points.
 *
 * LOCKSTEP_TEST_SYNC names a control file that the process and the test share. It says whether to fail, and at
 * which point and for which file to crash, and it counts the affected calls. Data that was written before
 * a failed fsync stays in the page cache, as with a real disk.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* The crash points, in the order of FsyncFaultInjector.CrashPoint, from 1. */
enum point { NOWHERE, BEFORE_SYNC, AFTER_SYNC, BEFORE_RENAME, AFTER_RENAME };

struct control {
    volatile int64_t fails;
    _Atomic int64_t met;
    volatile int64_t crash_at;
    /* The suffix that the new name of a renamed file must have; empty for any. */
    char renamed_to[32];
};

static struct control *control;

__attribute__((constructor)) static void start(void) {
    const char *path = getenv("LOCKSTEP_TEST_SYNC");
    int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0) return;
    void *shared = mmap(NULL, sizeof(struct control), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
    if (shared != MAP_FAILED) control = shared;
}

static void pass(enum point point) {
    if (control && control->crash_at == point) {
        atomic_fetch_add(&control->met, 1);
        kill(getpid(), SIGKILL);
        pause();
    }
}

static int met(const char *function, int file) {
    pass(BEFORE_SYNC);
    if (control && control->fails) {
        atomic_fetch_add(&control->met, 1);
        errno = EIO;
        return -1;
    }
    int (*next)(int) = dlsym(RTLD_NEXT, function);
    int result = next(file);
    pass(AFTER_SYNC);
    return result;
}

int fsync(int file) { return met("fsync", file); }

int fdatasync(int file) { return met("fdatasync", file); }

static int is_meant(const char *name) {
    if (!control) return 0;
    size_t length = strlen(name), ending = strnlen(control->renamed_to, sizeof control->renamed_to);
    return length >= ending && memcmp(name + length - ending, control->renamed_to, ending) == 0;
}

int rename(const char *from, const char *to) {
    if (is_meant(to)) pass(BEFORE_RENAME);
    int (*next)(const char *, const char *) = dlsym(RTLD_NEXT, "rename");
    int result = next(from, to);
    if (is_meant(to)) pass(AFTER_RENAME);
    return result;
}
