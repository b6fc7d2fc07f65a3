/*
 * limit-cpu CONTROL COMMAND...: becomes the command, and limits its CPU time as a container's quota does.
 *
 * A supervisor process gives the command a quota for each period, and stops it with SIGSTOP while that is used up. The
 * command's children have no limit. Needs Linux 5.3.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define PERIOD_MILLIS 100
#define RUNNING_POLL_MILLIS 2
#define IDLE_POLL_MILLIS 20
/* A late supervisor lets the server overdraw. Paying all of that back would be a pause that no real quota causes. */
#define MAX_DEBT_PERIODS 2

/* The file CONTROL, which CpuLimitInjector maps too. It writes the first two fields, and the supervisor the others. */
struct control {
    _Atomic int64_t millicores; /* 0 for no limit */
    _Atomic int64_t paused;     /* another fault wants the server to stay stopped */
    _Atomic int64_t stopped;
    _Atomic int64_t limited_periods;
};

static int64_t clock_micros(clockid_t clock) {
    struct timespec time = {0};
    clock_gettime(clock, &time);
    return time.tv_sec * 1000000LL + time.tv_nsec / 1000;
}

/* Signals go through a descriptor, so they never reach a later process with the server's id. */
static void set_stopped(struct control *control, int server, bool out_of_quota) {
    if (out_of_quota) {
        control->stopped = true;
        syscall(SYS_pidfd_send_signal, server, SIGSTOP, NULL, 0); /* each time, since the end of a pause continues it */
    } else if (control->stopped && !control->paused) {
        syscall(SYS_pidfd_send_signal, server, SIGCONT, NULL, 0);
        if (control->paused) set_stopped(control, server, true); /* a pause began just now, and SIGCONT may have undone it */
        else control->stopped = false;
    }
}

/* Runs until the server ends. A millicore is a microsecond of CPU time in each millisecond. */
static void supervise(struct control *control, int server, clockid_t cpu) {
    struct pollfd end = {.fd = server, .events = POLLIN};
    int64_t credit_micros = 0, used_micros = 0, refill_millis = 0, wait_millis = 0;
    while (poll(&end, 1, wait_millis) <= 0) {
        int64_t quota_micros = control->millicores * PERIOD_MILLIS, before_micros = used_micros;
        int64_t now_millis = clock_micros(CLOCK_MONOTONIC) / 1000;
        used_micros = clock_micros(cpu);
        credit_micros = MAX(credit_micros - (used_micros - before_micros), -MAX_DEBT_PERIODS * quota_micros);
        if (now_millis >= refill_millis) {
            credit_micros = MIN(credit_micros, 0) + quota_micros;
            refill_millis = MAX(refill_millis, now_millis - PERIOD_MILLIS / 2) + PERIOD_MILLIS;
            control->limited_periods += quota_micros > 0;
        }
        set_stopped(control, server, quota_micros > 0 && credit_micros <= 0);
        wait_millis = MIN(credit_micros > 0 ? RUNNING_POLL_MILLIS : IDLE_POLL_MILLIS, refill_millis - now_millis);
    }
}

int main(int count, char **arguments) {
    if (count < 3) errx(2, "usage: limit-cpu CONTROL COMMAND...");
    clockid_t cpu;
    int server = syscall(SYS_pidfd_open, getpid(), 0);
    if (server < 0 || clock_getcpuclockid(getpid(), &cpu) != 0) errx(1, "CPU limits need Linux 5.3 or newer");
    int file = open(arguments[1], O_RDWR | O_CLOEXEC);
    struct control *control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (control == MAP_FAILED) err(1, "cannot map %s", arguments[1]);
    control->paused = control->stopped = false; /* the previous server may have been killed in either state */

    /* The supervisor leaves the server's tree and session, so that neither a pause nor Ctrl-C reaches it. */
    int status;
    if (fork() == 0) {
        pid_t supervisor = setsid() < 0 ? -1 : fork();
        if (supervisor == 0) supervise(control, server, cpu);
        _exit(supervisor < 0);
    }
    if (wait(&status) < 0 || status != 0) errx(1, "cannot start the supervisor process");
    execvp(arguments[2], arguments + 2);
    err(127, "cannot run %s", arguments[2]);
}
