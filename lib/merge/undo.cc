#include "lib/merge/undo.h"

#include <set>

#include "lib/base/strings.h"
#include "lib/text/masking.h"
#include "lib/xml/children.h"

namespace systole::merge {
namespace {

using base::cat;
using base::Result;

bool contains_mask(xml::Element element) {
  const auto is_masked = [](std::string_view text) {
    return text.find(text::kMask) != std::string_view::npos;
  };
  if (element.is_comment()) return is_masked(element.text());
  for (const xml::Attribute attribute : element.attributes()) {
    if (is_masked(attribute.value)) return true;
  }
  for (const xml::Element child : element.nodes()) {
    if (contains_mask(child)) return true;
  }
  return false;
}

base::Error changed_later(xml::Element element) {
  return {base::Errc::kPatchFailed, xml::element_name(element)};
}

base::Error lacks_secret(xml::Element element) {
  return {base::Errc::kUnsafe, cat(xml::element_name(element),
                                   " contained a secret, and the history does not store secrets")};
}

/// A three-way merge: each function takes an element as it is now, and as it was before and after
/// the change.
class Undo {
 public:
  explicit Undo(bool masked) : masked_(masked) {}

  Result<void> element(xml::Element now, xml::Element before, xml::Element after) const {
    if (auto undone = attributes(now, before, after); !undone) return undone;
    const xml::Children old_children(before);
    const xml::Children new_children(after);
    Result<void> undone = remove_created(now, old_children, new_children);
    if (undone) undone = restore_order(now, old_children, new_children);
    return undone ? restore_children(now, old_children, new_children) : undone;
  }

 private:
  bool is_same(xml::Element now, xml::Element past) const {
    if (!masked_ || now.is_comment()) return xml::same_content(now, past);
    const xml::Document copy = xml::Document::copy_of(now);
    text::mask_xml(copy.root());
    return xml::same_content(copy.root(), past);
  }

  Result<void> attributes(xml::Element now, xml::Element before, xml::Element after) const {
    std::set<std::string_view> names;
    for (const xml::Attribute attribute : before.attributes()) names.insert(attribute.name);
    for (const xml::Attribute attribute : after.attributes()) names.insert(attribute.name);
    for (const std::string_view name : names) {
      const auto old_value = before.attribute(name);
      if (old_value == after.attribute(name) || old_value == now.attribute(name)) continue;
      if (masked_ && old_value && old_value->find(text::kMask) != std::string_view::npos) {
        return lacks_secret(now);
      }
      if (now.attribute(name) != after.attribute(name)) return changed_later(now);
      if (old_value) {
        now.set_attribute(name, *old_value);
      } else {
        now.remove_attribute(name);
      }
    }
    return {};
  }

  Result<void> remove_created(xml::Element now, const xml::Children& before,
                              const xml::Children& after) const {
    const xml::Children present(now);
    for (const xml::Children::Entry& entry : after.entries()) {
      xml::Element child = present.find(entry.key);
      if (!child || before.find(entry.key)) continue;
      if (!is_same(child, entry.element)) return changed_later(child);
      child.remove();
    }
    return {};
  }

  static Result<void> restore_order(xml::Element now, const xml::Children& before,
                                    const xml::Children& after) {
    const xml::Children present(now);
    const auto common = [&](const xml::Children& list) {
      std::vector<std::string> keys = list.keys_shared_with(present);
      std::erase_if(keys,
                    [&](const std::string& key) { return !before.find(key) || !after.find(key); });
      return keys;
    };
    const std::vector<std::string> old_order = common(before);
    if (old_order == common(after) || old_order == common(present)) return {};
    if (common(present) != common(after)) return changed_later(now);
    xml::reorder_children(now, old_order);
    return {};
  }

  Result<void> restore_children(xml::Element now, const xml::Children& before,
                                const xml::Children& after) const {
    const xml::Children present(now);
    xml::Element next = *now.nodes().begin();
    for (const auto& [key, old_child] : before.entries()) {
      const xml::Element new_child = after.find(key);
      xml::Element child = present.find(key);
      if (!new_child && !child) {
        if (masked_ && contains_mask(old_child)) return lacks_secret(old_child);
        child = now.insert_copy(old_child, next);
      } else if (!new_child) {
        if (!is_same(child, old_child)) return changed_later(child);
      } else if (!xml::same_content(old_child, new_child)) {
        if (!child) return changed_later(old_child);
        if (auto undone = element(child, old_child, new_child); !undone) return undone;
      }
      if (child) next = child.next_node();
    }
    return {};
  }

  bool masked_;
};

}  // namespace

Result<void> undo(xml::Element configuration, const PastChange& change) {
  return Undo(change.masked).element(configuration, change.before.root(), change.after.root());
}

}  // namespace systole::merge
