// Adds the 64-bit number of seconds in the file STEPPED_CLOCK_FILE to the wall clock, and leaves other clocks alone.
//
// libfaketime does the same, but crashes a signer: it calls dlsym, which calls free before mimalloc has started.
// So this library uses nothing but system calls.

#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int offset_file = -1;

__attribute__((constructor)) static void open_offset_file(void) {
    const char *path = getenv("STEPPED_CLOCK_FILE");
    if (path != NULL) {
        offset_file = open(path, O_RDONLY | O_CLOEXEC);
    }
}

int clock_gettime(clockid_t id, struct timespec *now) {
    if (syscall(SYS_clock_gettime, id, now) != 0) {
        return -1;
    }
    int64_t seconds;
    if (id == CLOCK_REALTIME && offset_file >= 0 && pread(offset_file, &seconds, sizeof seconds, 0) == sizeof seconds) {
        now->tv_sec += seconds;
    }
    return 0;
}
