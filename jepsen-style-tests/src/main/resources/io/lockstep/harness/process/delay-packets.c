/*
 * delay-packets CONTROL TAP: reads IPv4 frames from a tap device, and writes each back when its link would deliver it.
 *
 * It stands in for netem, which not every kernel has. The device uses segmentation offload, so a frame holds up to
 * 64 KiB and a fast transfer costs few system calls. The program ends when its standard input closes.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <net/if.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/queue.h>
#include <time.h>
#include <unistd.h>

#define HOSTS 8
#define SECOND 1000000000LL
/* Like a router, a thin link drops a frame that would wait longer than this for its turn. */
#define MAX_BACKLOG_NANOS (SECOND / 10)
/* Frames beyond this many bytes, on all links together, are dropped. */
#define MAX_QUEUED_BYTES (256 << 20)
#define MAX_READS_IN_A_ROW 64

/* Offsets in a frame. The last byte of an address is the number of its host. */
enum { IP_HEADER = sizeof(struct virtio_net_hdr) + ETH_HLEN, SOURCE = IP_HEADER + 15, DESTINATION = IP_HEADER + 19 };

/* The file CONTROL has one of these for each direction. SlowLinkInjector writes them. */
struct shape {
    volatile int64_t delay_nanos;
    /* 0 for no limit. */
    volatile int64_t bits_per_second;
};

struct frame {
    STAILQ_ENTRY(frame) queue;
    int64_t arrival;
    size_t length;
    uint8_t bytes[];
};

static struct shape *shapes;
static STAILQ_HEAD(, frame) in_flight[HOSTS * HOSTS];
/* When each direction has sent the last bit of its backlog. */
static int64_t idle_at[HOSTS * HOSTS];
static size_t queued_bytes;

static int64_t clock_nanos(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static void enqueue(const uint8_t *bytes, size_t length) {
    if (length <= DESTINATION || (bytes[IP_HEADER - 2] << 8 | bytes[IP_HEADER - 1]) != ETH_P_IP) return;
    if (bytes[SOURCE] >= HOSTS || bytes[DESTINATION] >= HOSTS) return;
    int link = bytes[SOURCE] * HOSTS + bytes[DESTINATION];
    int64_t now = clock_nanos(), rate = shapes[link].bits_per_second;
    if (rate == 0 || idle_at[link] < now) idle_at[link] = now;
    if (idle_at[link] - now > MAX_BACKLOG_NANOS || queued_bytes + length > MAX_QUEUED_BYTES) return;
    if (rate > 0) idle_at[link] += (length - IP_HEADER) * 8 * SECOND / rate;

    struct frame *frame = malloc(sizeof *frame + length);
    if (!frame) err(1, "cannot queue a frame");
    frame->arrival = idle_at[link] + shapes[link].delay_nanos;
    frame->length = length;
    memcpy(frame->bytes, bytes, length);
    STAILQ_INSERT_TAIL(&in_flight[link], frame, queue);
    queued_bytes += length;
}

/* Delivers the frames that are due. Returns the milliseconds until the next one, or -1 if there is none. */
static int deliver(int tap) {
    int64_t now = clock_nanos(), next = INT64_MAX;
    for (int link = 0; link < HOSTS * HOSTS; link++) {
        struct frame *frame;
        while ((frame = STAILQ_FIRST(&in_flight[link])) && frame->arrival <= now) {
            if (write(tap, frame->bytes, frame->length) < 0) warn("a frame was lost");
            STAILQ_REMOVE_HEAD(&in_flight[link], queue);
            queued_bytes -= frame->length;
            free(frame);
        }
        if (frame && frame->arrival < next) next = frame->arrival;
    }
    return next == INT64_MAX ? -1 : (next - now + 999999) / 1000000;
}

static int create_tap(const char *name) {
    struct ifreq device = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
    strncpy(device.ifr_name, name, IFNAMSIZ - 1);
    int tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (tap < 0 || ioctl(tap, TUNSETIFF, &device) < 0 || ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) {
        err(1, "cannot create a device with /dev/net/tun");
    }
    return tap;
}

int main(int count, char **arguments) {
    if (count != 3) errx(2, "usage: delay-packets CONTROL TAP");
    shapes = mmap(NULL, HOSTS * HOSTS * sizeof *shapes, PROT_READ, MAP_SHARED, open(arguments[1], O_RDONLY), 0);
    if (shapes == MAP_FAILED) err(1, "cannot map %s", arguments[1]);
    for (int link = 0; link < HOSTS * HOSTS; link++) STAILQ_INIT(&in_flight[link]);
    int tap = create_tap(arguments[2]);
    puts("ready");
    fflush(stdout);

    static uint8_t buffer[IP_HEADER + (1 << 16)];
    struct pollfd events[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = tap, .events = POLLIN}};
    while (!events[0].revents && !(events[1].revents & POLLERR)) {
        ssize_t length;
        for (int i = 0; i < MAX_READS_IN_A_ROW && (length = read(tap, buffer, sizeof buffer)) > 0; i++) {
            enqueue(buffer, length);
        }
        poll(events, 2, deliver(tap));
    }
    return 0;
}
