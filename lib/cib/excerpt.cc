#include "lib/cib/excerpt.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <unordered_set>

namespace systole::cib {
namespace {

using Texts = std::unordered_set<std::string_view>;
/// A child of a section, with everything inside.
using Entries = std::unordered_set<const _xmlNode*>;

/// In every schema, these sections hold any number of entries, each of which is valid by itself.
constexpr std::array<std::string_view, 4> kRequiredLists = {"crm_config", "nodes", "resources",
                                                            "constraints"};
constexpr std::array<std::string_view, 2> kOptionalLists = {"rsc_defaults", "op_defaults"};

bool is_required_list(xml::Element section) {
  return std::ranges::count(kRequiredLists, section.name()) > 0;
}

bool is_list(xml::Element section) {
  return is_required_list(section) || std::ranges::count(kOptionalLists, section.name()) > 0;
}

template <typename Test>
bool any_within(xml::Element element, const Test& test) {
  if (test(element)) return true;
  for (const xml::Element child : element.children()) {
    if (any_within(child, test)) return true;
  }
  return false;
}

/// The validator ignores white space around an id, which a comparison of texts would not.
bool is_spaced(std::string_view value) {
  constexpr std::string_view kSpace = " \t\r\n";
  return !value.empty() && (kSpace.find(value.front()) != std::string_view::npos ||
                            kSpace.find(value.back()) != std::string_view::npos);
}

class Excerpt {
 public:
  explicit Excerpt(xml::Element root)
      : root_(root), configuration_(root.first_child("configuration")) {}

  /// Returns false if the edit is neither in the status nor in a list.
  bool note_edit(xml::Element element, bool of_children) {
    xml::Element entry;
    xml::Element section;
    for (; element != configuration_; element = element.parent()) {
      if (element.parent() == root_) return element.is("status") && (section || of_children);
      if (element == root_) return false;
      entry = std::exchange(section, element);
    }
    if (!section || !is_list(section)) return false;
    if (entry && entries_.insert(entry.raw()).second) note_values(entry);
    return entry || of_children;
  }

  void note_removal(xml::Element removed) {
    any_within(removed, [&](xml::Element element) {
      if (!element.id().empty()) removed_ids_.insert(element.id());
      has_spaced_id_ = has_spaced_id_ || is_spaced(element.id());
      return false;
    });
  }

  std::optional<xml::Document> finish() {
    if (!configuration_ || may_refer_to_removed_id()) return std::nullopt;
    xml::Document excerpt = xml::Document::create(root_.name());
    copy_attributes(root_, excerpt.root());
    xml::Element configuration = excerpt.root().append(configuration_.name());
    for (const xml::Element section : configuration_.children()) add(section, configuration);
    excerpt.root().append("status");
    if (has_spaced_id_) return std::nullopt;
    return excerpt;
  }

 private:
  static void copy_attributes(xml::Element from, xml::Element to) {
    for (const xml::Attribute each : from.attributes()) to.set_attribute(each.name, each.value);
  }

  void note_values(xml::Element entry) {
    any_within(entry, [&](xml::Element element) {
      for (const xml::Attribute attribute : element.attributes()) values_.insert(attribute.value);
      has_spaced_id_ = has_spaced_id_ || is_spaced(element.id());
      return false;
    });
  }

  bool may_refer_to_removed_id() const {
    const auto refers = [&](xml::Element element) {
      for (const xml::Attribute attribute : element.attributes()) {
        if (removed_ids_.contains(attribute.value) || is_spaced(attribute.value)) return true;
      }
      return false;
    };
    return !removed_ids_.empty() && any_within(configuration_, refers);
  }

  bool is_named_by_edit(xml::Element entry) {
    return any_within(entry, [&](xml::Element element) {
      const std::string_view id = element.id();
      // An entry that is copied is validated with all its ids, so the search may end early.
      has_spaced_id_ = has_spaced_id_ || is_spaced(id);
      return !id.empty() && values_.contains(id);
    });
  }

  void add(xml::Element section, xml::Element configuration) {
    if (!is_list(section)) {
      if (is_named_by_edit(section)) configuration.append_copy(section);
      return;
    }
    xml::Element copy = configuration.append(section.name());
    for (const xml::Element entry : section.children()) {
      if (entries_.contains(entry.raw()) || is_named_by_edit(entry)) copy.append_copy(entry);
    }
  }

  xml::Element root_;
  xml::Element configuration_;
  Entries entries_;  ///< that were edited
  Texts values_;     ///< of all their attributes: their ids, and whatever they may refer to
  Texts removed_ids_;
  bool has_spaced_id_ = false;
};

}  // namespace

std::optional<xml::Document> excerpt_to_validate(const Editor& editor) {
  const std::optional<Editor::Edits> edits = editor.edits();
  if (!edits) return std::nullopt;
  Excerpt excerpt(editor.root());
  for (const xml::Element element : edits->changed) {
    if (!excerpt.note_edit(element, false)) return std::nullopt;
  }
  for (const auto& [parent, removed] : edits->removed) {
    if (!excerpt.note_edit(parent, true)) return std::nullopt;
    excerpt.note_removal(removed);
  }
  return excerpt.finish();
}

}  // namespace systole::cib
