// For LD_PRELOAD: a free(3) that finds writes to small blocks after they were freed, also those of the kernel.
// It fills such a block with a pattern and keeps it for a while. If the pattern has changed by then, it says so.
#include <malloc.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { SMALL_BYTES = 128, KEPT_BLOCKS = 65536, PATTERN = 0xA5 };

void __libc_free(void *block);

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static unsigned char *kept[KEPT_BLOCKS];
static size_t next;

static void check(unsigned char *block) {
  for (size_t i = 0, bytes = malloc_usable_size(block); i < bytes; i++) {
    if (block[i] != PATTERN) {
      fputs("a write to freed memory\n", stderr);
      return;
    }
  }
}

void free(void *block) {
  size_t bytes = malloc_usable_size(block); // 0 for NULL
  if (bytes == 0 || bytes > SMALL_BYTES) {
    __libc_free(block);
    return;
  }
  memset(block, PATTERN, bytes);
  pthread_mutex_lock(&lock);
  unsigned char *oldest = kept[next];
  kept[next] = block;
  next = (next + 1) % KEPT_BLOCKS;
  pthread_mutex_unlock(&lock);
  check(oldest);
  __libc_free(oldest);
}

__attribute__((destructor)) static void check_all(void) {
  pthread_mutex_lock(&lock);
  for (size_t i = 0; i < KEPT_BLOCKS; i++) {
    check(kept[i]);
  }
  pthread_mutex_unlock(&lock);
}
