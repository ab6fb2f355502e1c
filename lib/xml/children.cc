#include "lib/xml/children.h"

#include <unordered_set>

#include "lib/base/strings.h"

namespace systole::xml {

Children::Children(Element parent) {
  if (!parent) return;
  std::unordered_map<std::string, int> occurrences;
  for (const Element child : parent.nodes()) {
    const std::string name =
        child.is_comment() ? base::cat("!", child.text()) : element_name(child);
    std::string key = base::cat(occurrences[name]++, " ", name);
    by_key_.emplace(key, child);
    entries_.push_back({std::move(key), child});
  }
}

Element Children::find(const std::string& key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? Element() : found->second;
}

std::vector<std::string> Children::keys_shared_with(const Children& other) const {
  std::vector<std::string> keys;
  for (const Entry& entry : entries_) {
    if (other.find(entry.key)) keys.push_back(entry.key);
  }
  return keys;
}

Element insert_at_same_place(Element parent, Element source) {
  const Children present(parent);
  const Children siblings(source.parent());
  Element next = *parent.nodes().begin();
  for (const Children::Entry& sibling : siblings.entries()) {
    if (sibling.element == source) break;
    if (const Element earlier = present.find(sibling.key)) next = earlier.next_node();
  }
  return parent.insert_copy(source, next);
}

void reorder_children(Element parent, const std::vector<std::string>& keys) {
  const Children children(parent);
  const std::unordered_set<std::string> moved(keys.begin(), keys.end());
  auto next_key = keys.begin();
  for (const Children::Entry& entry : children.entries()) {
    parent.move_here(moved.contains(entry.key) ? children.find(*next_key++) : entry.element, {});
  }
}

std::string element_name(Element element) {
  if (element.is_comment() || element.id().empty()) return std::string(element.name());
  return base::cat(element.name(), " '", element.id(), "'");
}

}  // namespace systole::xml
