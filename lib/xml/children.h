#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "lib/xml/element.h"

namespace systole::xml {

/// The child elements and comments of an element, each under a key that finds its counterpart in
/// another version of the document: the tag and id, or the text of a comment. Children with equal
/// keys are told apart by their order. The index does not follow later changes of the document.
class Children {
 public:
  struct Entry {
    std::string key;
    Element element;
  };

  /// A null parent has no children.
  explicit Children(Element parent);

  /// In document order.
  const std::vector<Entry>& entries() const { return entries_; }
  /// Null if there is none.
  Element find(const std::string& key) const;
  /// The keys that `other` has too, in the order of this list.
  std::vector<std::string> keys_shared_with(const Children& other) const;

 private:
  std::vector<Entry> entries_;
  std::unordered_map<std::string, Element> by_key_;
};

/// Copies `source`, from another version of the document, into `parent`. The copy follows the
/// nearest earlier sibling of `source` that `parent` has too, or comes first if there is none.
Element insert_at_same_place(Element parent, Element source);

/// Puts the children with these keys into the given order, in the positions that they occupy
/// together. REQUIRES: `parent` has a child for each key.
void reorder_children(Element parent, const std::vector<std::string>& keys);

/// "primitive 'web'", or only the tag of an element without an id.
std::string element_name(Element element);

}  // namespace systole::xml
