#include "lib/xml/child_index.h"

#include <functional>
#include <memory>

#include "lib/base/check.h"
#include "lib/base/cross_check.h"
#include "lib/xml/child_table.h"

namespace systole::xml {
namespace {

/// A shorter search is faster than a table.
constexpr std::size_t kSearchWorthATable = 24;
constexpr std::size_t kCrossCheckedSearch = 3;

/// The owner of a document's tables. Each of its elements points to its own table.
using Tables = std::unordered_map<const xmlNode*, ChildTable>;

Tables* tables_of(const xmlDoc* document) {
  return static_cast<Tables*>(document->_private);
}

std::size_t hash_of_id(std::string_view id) {
  return std::hash<std::string_view>()(id);
}

bool is_counted(const xmlNode* node) {
  return node->type == XML_ELEMENT_NODE || node->type == XML_COMMENT_NODE;
}

void drop_tables(Tables& tables, Element element) {
  if (ChildTable::of(element.raw()) != nullptr) {
    element.raw()->_private = nullptr;
    tables.erase(element.raw());
  }
  for (const Element child : element.children()) drop_tables(tables, child);
}

}  // namespace

void index_children(const Document& document) {
  xmlDoc* raw = document.raw();
  if (tables_of(raw) == nullptr) raw->_private = std::make_unique<Tables>().release();
}

Element node_at(Element parent, std::size_t position) {
  const ChildTable* table = ChildTable::of(parent.raw());
  const bool is_beyond = table != nullptr && position >= table->size();
  if (is_beyond && !base::cross_checking) return {};
  for (const Element node : parent.nodes()) {
    if (position-- > 0) continue;
    CHECK(!is_beyond);
    return node;
  }
  return {};
}

void ChildTable::note_search(xmlNode* parent, std::size_t passed) {
  if (passed < (base::cross_checking ? kCrossCheckedSearch : kSearchWorthATable)) return;
  Tables* tables = tables_of(parent->doc);
  if (tables == nullptr || of(parent) != nullptr) return;
  ChildTable& table = (*tables)[parent];
  for (xmlNode* child = parent->children; child != nullptr; child = child->next) table.add(child);
  parent->_private = &table;
}

void ChildTable::drop_within(xmlNode* top) {
  Tables* tables = tables_of(top->doc);
  if (tables != nullptr && !tables->empty()) drop_tables(*tables, Element(top));
}

void ChildTable::drop_all(xmlDoc* document) {
  const std::unique_ptr<Tables> tables(tables_of(document));
  document->_private = nullptr;
}

void ChildTable::add(xmlNode* child) {
  if (!is_counted(child)) return;
  ++size_;
  const std::string_view id = Element(child).id();
  if (!id.empty()) by_hash_of_id_.emplace(hash_of_id(id), child);
}

void ChildTable::remove(xmlNode* child) {
  if (!is_counted(child)) return;
  --size_;
  const std::string_view id = Element(child).id();
  if (id.empty()) return;
  auto [entry, end] = by_hash_of_id_.equal_range(hash_of_id(id));
  while (entry != end && entry->second != child) ++entry;
  CHECK(entry != end);
  by_hash_of_id_.erase(entry);
}

std::optional<Element> ChildTable::find(std::string_view name, std::string_view id) const {
  if (name.empty() || id.empty()) return std::nullopt;
  Element found;
  for (auto [entry, end] = by_hash_of_id_.equal_range(hash_of_id(id)); entry != end; ++entry) {
    const Element child(entry->second);
    if (!child.is(name) || child.id() != id) continue;
    if (found) return std::nullopt;
    found = child;
  }
  return found;
}

}  // namespace systole::xml
