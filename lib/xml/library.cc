#include "lib/xml/library.h"

#include <libxml/globals.h>
#include <libxml/parser.h>
#include <libxml/xmlerror.h>
#include <libxml/xmlmemory.h>

#include <cstdlib>
#include <cstring>
#include <new>

namespace systole::xml {
namespace {

Allocation allocator = {std::malloc, std::realloc};
thread_local std::size_t allocation_failures = 0;

/// libxml2 reports a failed allocation as a syntax error, as a violation of the schema or not at
/// all, depending on where it happens. The allocator is the only place that sees every one.
void* note_failure(void* memory, std::size_t size) {
  if (memory != nullptr || size == 0) return memory;
  ++allocation_failures;
  if (const std::new_handler handler = std::get_new_handler()) handler();
  return nullptr;
}

void* allocate_noting_failure(std::size_t size) {
  return note_failure(allocator.allocate(size), size);
}

void* resize_noting_failure(void* memory, std::size_t size) {
  return note_failure(allocator.resize(memory, size), size);
}

char* duplicate_noting_failure(const char* text) {
  return static_cast<char*>(note_failure(::strdup(text), 1));
}

void print_nothing(void*, const char*, ...) {}

struct Silence {
  Silence() { xmlSetGenericErrorFunc(nullptr, print_nothing); }
};

struct Prepared {
  Prepared() {
    (void)xmlMemSetup(std::free, allocate_noting_failure, resize_noting_failure,
                      duplicate_noting_failure);
    xmlInitParser();
    xmlThrDefSetGenericErrorFunc(nullptr, print_nothing);
  }
};

}  // namespace

void allocate_with(const Allocation& allocation) {
  allocator = allocation;
}

std::size_t failed_allocations() {
  return allocation_failures;
}

void prepare_library() {
  static const Prepared prepared;
  // libxml2 keeps the handler by thread.
  static thread_local const Silence silence;
  (void)silence;
}

}  // namespace systole::xml
