/*
 * delay-syncs CONTROL COMMAND...: becomes the command, and delays its calls of fsync, fdatasync and msync.
 *
 * A seccomp filter reports each call to a supervisor process, so this also works for Go programs, which bypass libc.
 * After the delay the kernel executes the call, so synced data still survives a power cut. Needs Linux 5.5.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* Further calls wait in the kernel, and their delay starts later. */
#define MAX_WAITING 256
/* How soon a changed delay applies to the calls that are waiting. */
#define RECHECK_MILLIS 20

/* The file CONTROL, which SlowSyncInjector maps too. */
struct control {
    volatile int64_t delay_millis;
    _Atomic int64_t delayed_calls;
};

static int64_t clock_millis(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000LL + time.tv_nsec / 1000000;
}

/* Returns the descriptor on which the kernel reports the syncs of this process and its children. */
static int intercept_syncs(void) {
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_msync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {.len = sizeof rules / sizeof *rules, .filter = rules};
    int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER;
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
#ifdef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
    /* From Linux 5.19 on, an ordinary signal does not end the wait, as with a real disk. */
    int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &filter);
    if (listener >= 0) return listener;
#endif
    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
}

/* Runs until the server ends. All calls have the same delay, so the oldest one is always due first. */
static void supervise(struct control *control, int listener, int server) {
    uint64_t ids[MAX_WAITING], received = 0, released = 0;
    int64_t arrivals[MAX_WAITING];
    while (1) {
        int timeout = -1;
        for (; released < received; released++) {
            int64_t left = control->delay_millis - (clock_millis() - arrivals[released % MAX_WAITING]);
            if (left > 0) {
                timeout = left < RECHECK_MILLIS ? left : RECHECK_MILLIS;
                break;
            }
            struct seccomp_notif_resp answer = {
                .id = ids[released % MAX_WAITING], .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer); /* fails only if the caller was killed */
        }
        struct pollfd events[] = {{.fd = server, .events = POLLIN}, {.fd = listener, .events = POLLIN}};
        poll(events, received - released < MAX_WAITING ? 2 : 1, timeout);
        if (events[0].revents) return;
        struct seccomp_notif request = {0};
        if (events[1].revents & POLLIN && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request) == 0) {
            ids[received % MAX_WAITING] = request.id;
            arrivals[received++ % MAX_WAITING] = clock_millis();
            if (control->delay_millis > 0) atomic_fetch_add(&control->delayed_calls, 1);
        }
    }
}

int main(int count, char **arguments) {
    if (count < 3) errx(2, "usage: delay-syncs CONTROL COMMAND...");
    int file = open(arguments[1], O_RDWR | O_CLOEXEC);
    struct control *control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (control == MAP_FAILED) err(1, "cannot map %s", arguments[1]);
    int server = syscall(SYS_pidfd_open, getpid(), 0);
    int listener = intercept_syncs();
    if (server < 0 || listener < 0) err(1, "slow syncs need seccomp and Linux 5.5 or newer");

    /* Fork twice: tests signal the server's descendants too, and without the supervisor every sync would fail. */
    if (fork() == 0) {
        setsid();
        pid_t supervisor = fork();
        if (supervisor == 0) supervise(control, listener, server);
        _exit(supervisor < 0);
    }
    int status;
    if (wait(&status) < 0 || status != 0) errx(1, "cannot start the supervisor process");
    execvp(arguments[2], arguments + 2);
    err(127, "cannot run %s", arguments[2]);
}
