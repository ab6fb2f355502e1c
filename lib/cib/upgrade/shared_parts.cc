#include "lib/cib/upgrade/shared_parts.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib/upgrade/tree.h"
#include "lib/xml/document.h"

namespace systole::cib {
namespace {

/// A copy can contain references itself: operations hold sets, and sets hold pairs and rules. The
/// number of rounds is fixed because rules can refer to each other in a circle.
constexpr int kCopyRounds = 3;

void find_references(xml::Element element, std::vector<xml::Element>& found) {
  if (element.attribute("id-ref")) found.push_back(element);
  for (const xml::Element child : element.children()) find_references(child, found);
}

/// The attributes of a subtree, in document order.
void list_content(xml::Element element, std::vector<std::string>& content) {
  for (const xml::Attribute attribute : element.attributes()) {
    content.push_back(base::cat(attribute.name, "=", attribute.value));
  }
  for (const xml::Element child : element.children()) list_content(child, content);
}

/// The kind of set, and of its owner, that decides how the upgrade treats `element`.
std::string context_of(xml::Element element) {
  const xml::Element set = element.is("nvpair") ? element.parent() : element;
  return base::cat(set.name(), " ", set.parent() ? set.parent().name() : "");
}

/// `upgraded` is what the upgrade makes of `target`, or null if it removes it. A change that loses
/// nothing, such as a new name, is right for a reference from the same context.
bool is_damaged(xml::Element reference, xml::Element target, xml::Element upgraded) {
  if (!upgraded) return true;
  std::vector<std::string> before;
  std::vector<std::string> after;
  list_content(target, before);
  list_content(upgraded, after);
  if (after.size() < before.size()) return true;
  return after != before && context_of(reference) != context_of(target);
}

bool copy_damaged_targets(xml::Element root, void (*rewrite)(xml::Element root)) {
  std::vector<xml::Element> references;
  find_references(root, references);
  if (references.empty()) return false;
  const xml::Document trial = xml::Document::copy_of(root);
  rewrite(trial.root());
  const Ids upgraded(trial.root());
  Ids ids(root);
  // The copies are taken first, so that they cannot grow with each other in one round.
  std::vector<std::pair<xml::Element, xml::Document>> copies;
  for (const xml::Element reference : references) {
    const xml::Element target = ids.resolve(reference);
    // A valid reference has neither an id nor content, so nothing else is lost with it.
    if (!target || reference.first_child() || reference.attribute("id")) continue;
    if (is_damaged(reference, target, upgraded.resolve(reference))) {
      copies.emplace_back(reference, xml::Document::copy_of(target));
    }
  }
  for (auto& [reference, source] : copies) {
    xml::Element copy = reference.parent().insert_copy(source.root(), reference);
    if (const auto name = reference.attribute("name")) copy.set_attribute("name", *name);
    ids.renew(copy);
    reference.remove();
  }
  return !copies.empty();
}

}  // namespace

bool copy_shared_parts(xml::Element root, void (*rewrite)(xml::Element root)) {
  int rounds = 0;
  while (rounds < kCopyRounds && copy_damaged_targets(root, rewrite)) ++rounds;
  return rounds > 0;
}

}  // namespace systole::cib
