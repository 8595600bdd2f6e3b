/*
 * Preloaded into the members of the endurance run. Once a second, it appends the bytes that are
 * allocated with malloc to the file CONCLAVE_PROBE_MALLOC. Unlike the resident size, they omit the
 * memory that has been freed but not returned to the kernel. Needs glibc 2.33.
 */
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void *record(void *path) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  FILE *file = fopen(path, "ae");
  while (file != NULL) {
    struct mallinfo2 info = mallinfo2();
    fprintf(file, "%zu\n", info.uordblks + info.hblkhd);
    fflush(file);
    sleep(1);
  }
  return NULL;
}

__attribute__((constructor)) static void start(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, record, getenv("CONCLAVE_PROBE_MALLOC"));
}
