// C++ objects come from malloc as usual, but the heap gets its pages in batches. With one page
// fault for each page, a large plan takes a tenth longer. Other tools in the same file see no
// difference.
#include <cstddef>
#include <cstdlib>
#include <new>

#include "lib/cli/heap.h"

void* operator new(std::size_t size) {
  if (void* const memory = systole::cli::allocate_populated(size)) return memory;
  // The handler of the tools reports the lack of memory and exits.
  if (const std::new_handler handler = std::get_new_handler()) handler();
  throw std::bad_alloc();
}

void operator delete(void* memory) noexcept {
  std::free(memory);
}

void operator delete(void* memory, std::size_t /*size*/) noexcept {
  std::free(memory);
}
