// A library for LD_PRELOAD that counts the bytes which a process has allocated and not freed.
// census.py reads the count from outside.
//
// mallinfo2() would need a thread or a signal in the process, and it counts the freed blocks in
// glibc's thread caches as used.

#include <errno.h>
#include <malloc.h>
#include <stdatomic.h>
#include <stdint.h>

void* __libc_malloc(size_t size);
void* __libc_calloc(size_t count, size_t size);
void* __libc_realloc(void* block, size_t size);
void* __libc_memalign(size_t alignment, size_t size);
void* __libc_valloc(size_t size);
void* __libc_pvalloc(size_t size);
void __libc_free(void* block);

// The reader finds the count by the mark.
struct {
  char mark[16];
  _Atomic int64_t bytes;
} allocation_counter = {"allocated bytes:", 0};

static void* counted(void* block) {
  allocation_counter.bytes += (int64_t)malloc_usable_size(block);
  return block;
}

void* malloc(size_t size) {
  return counted(__libc_malloc(size));
}

void* calloc(size_t count, size_t size) {
  return counted(__libc_calloc(count, size));
}

void* realloc(void* block, size_t size) {
  const size_t before = malloc_usable_size(block);
  void* const moved = __libc_realloc(block, size);
  // A failure keeps the old block, but the size 0 frees it.
  if (moved != NULL || size == 0) allocation_counter.bytes -= (int64_t)before;
  return counted(moved);
}

void* memalign(size_t alignment, size_t size) {
  return counted(__libc_memalign(alignment, size));
}

void* aligned_alloc(size_t alignment, size_t size) {
  return memalign(alignment, size);
}

int posix_memalign(void** block, size_t alignment, size_t size) {
  if (alignment < sizeof(void*) || (alignment & (alignment - 1)) != 0) return EINVAL;
  void* const aligned = memalign(alignment, size);
  if (aligned == NULL) return ENOMEM;
  *block = aligned;
  return 0;
}

void* valloc(size_t size) {
  return counted(__libc_valloc(size));
}

void* pvalloc(size_t size) {
  return counted(__libc_pvalloc(size));
}

void free(void* block) {
  allocation_counter.bytes -= (int64_t)malloc_usable_size(block);
  __libc_free(block);
}
