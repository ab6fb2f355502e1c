#pragma once

#include <libxml/tree.h>

#include <cstddef>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "lib/xml/element.h"

namespace systole::xml {

/// The index of one element's children; see child_index.h. Private to lib/xml, where every function
/// that links, unlinks or frees a node, or changes an id, must keep it up to date.
class ChildTable {
 public:
  /// The table of `parent`; null if it has none, or is no element.
  static ChildTable* of(const xmlNode* parent) {
    const bool is_element = parent != nullptr && parent->type == XML_ELEMENT_NODE;
    return is_element ? static_cast<ChildTable*>(parent->_private) : nullptr;
  }
  /// A search has passed so many children. Builds the table if that pays and is allowed.
  static void note_search(xmlNode* parent, std::size_t passed);
  /// Drops the tables of `top` and of everything below, before those nodes are freed.
  static void drop_within(xmlNode* top);
  static void drop_all(xmlDoc* document);

  void add(xmlNode* child);
  void remove(xmlNode* child);

  /// The child with this tag and id, or null. Nothing if there are several, because the table does
  /// not know which one is first.
  std::optional<Element> find(std::string_view name, std::string_view id) const;
  /// The number of child elements and comments.
  std::size_t size() const { return size_; }

 private:
  std::unordered_multimap<std::size_t, xmlNode*> by_hash_of_id_;
  std::size_t size_ = 0;
};

}  // namespace systole::xml
