#include "lib/cib/access.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/properties.h"
#include "lib/xml/xpath.h"

namespace systole::cib {
namespace {

using base::Errc;
using base::Error;

xml::Element configuration_section(xml::Element root, std::string_view name) {
  const xml::Element configuration = root.first_child("configuration");
  return configuration ? configuration.first_child(name) : xml::Element();
}

std::optional<Access> access_named(std::string_view kind) {
  if (kind == "read") return Access::kRead;
  if (kind == "write") return Access::kWrite;
  if (kind == "deny") return Access::kDeny;
  return std::nullopt;
}

// An XPath literal cannot contain both kinds of quotes; names and ids of a CIB contain neither.
std::optional<std::string> quoted(std::string_view text) {
  if (text.find('\'') == std::string_view::npos) return base::cat("'", text, "'");
  if (text.find('"') == std::string_view::npos) return base::cat("\"", text, "\"");
  return std::nullopt;
}

// Which elements a permission names, as an XPath; nothing when it names none. Before language 2.0
// `object-type` was called `tag` and `reference` was `ref`.
std::optional<std::string> target_of(xml::Element permission) {
  if (const auto xpath = permission.attribute("xpath")) return std::string(*xpath);
  const auto attribute = [&](std::string_view name, std::string_view old_name) {
    const auto value = permission.attribute(name);
    return value ? value : permission.attribute(old_name);
  };
  const auto type = attribute("object-type", "tag");
  const auto reference = attribute("reference", "ref");
  if (!type && !reference) return std::nullopt;
  std::string path = base::cat("//", type.value_or("*"));
  if (reference) {
    const auto id = quoted(*reference);
    if (!id) return std::nullopt;
    path += base::cat("[@id=", *id, "]");
  }
  if (const auto name = permission.attribute("attribute")) path += base::cat("[@", *name, "]");
  return path;
}

bool contains(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool concerns(xml::Element target, const Subject& subject) {
  const std::string_view name = target.attribute_or("name", target.id());
  if (target.is("acl_target") || target.is("acl_user")) return name == subject.user;
  return target.is("acl_group") && contains(subject.groups, name);
}

// Takes out of a copy what is not readable.
class Pruner {
 public:
  explicit Pruner(const Permissions& permissions) : permissions_(permissions) {}

  // False when nothing of the element remains.
  bool prune(xml::Element copy, xml::Element original, bool readable = false) {
    if (const auto own = permissions_.own(original)) readable = *own != Access::kDeny;
    bool keeps = readable;
    xml::Element child = *copy.nodes().begin();
    for (const xml::Element source : original.nodes()) {
      const xml::Element next = child.next_node();
      const bool keep = source.is_comment() ? readable : prune(child, source, readable);
      if (!keep) child.remove();
      keeps |= keep;
      child = next;
    }
    if (keeps && !readable) {
      const std::optional<std::string_view> id = original.attribute("id");
      copy.remove_all_attributes();
      if (id) copy.set_attribute("id", *id);
    }
    if (keeps) originals_.insert_or_assign(copy.raw(), original);
    return keeps;
  }

  // What an element that remains is a copy of.
  xml::Element original(xml::Element copy) const { return originals_.at(copy.raw()); }

 private:
  const Permissions& permissions_;
  std::unordered_map<const _xmlNode*, xml::Element> originals_;
};

// A comment belongs to its element.
std::string_view without_comment(std::string_view path) {
  constexpr std::string_view kComment = "/comment";
  if (path.ends_with(kComment)) path.remove_suffix(kComment.size());
  return path;
}

xml::Element element_at(xml::Element root, std::string_view path) {
  return xml::at_path(root, without_comment(path));
}

// Elements that a change brings to where none with their tag and id stood.
class Newcomers {
 public:
  // `place` is where the parent stood before; null when it did not.
  void add(xml::Element created, xml::Element place) {
    xml::Element old;
    if (place) {
      const auto id = created.attribute("id");
      old = id ? place.first_child(created.name(), *id) : place.first_child(created.name());
    }
    if (!old) elements_.push_back(created);
    for (const xml::Element child : created.children()) add(child, old);
  }
  bool empty() const { return elements_.empty(); }

  enum class Without { kIds, kAllButIds };
  // What the user may do with `root` if these attributes of the newcomers were empty.
  Permissions permissions(const Subject& subject, xml::Element rules, xml::Element root,
                          Without hidden) const {
    std::vector<Saved> saved;
    for (const xml::Element element : elements_) {
      for (const xml::Attribute attribute : element.attributes()) {
        if ((attribute.name == "id") != (hidden == Without::kIds)) continue;
        saved.push_back({element, std::string(attribute.name), std::string(attribute.value)});
      }
    }
    for (Saved& one : saved) one.element.set_attribute(one.name, "");
    Permissions permissions = Permissions::of(subject, rules, root);
    for (Saved& one : saved) one.element.set_attribute(one.name, one.value);
    return permissions;
  }

 private:
  struct Saved {
    xml::Element element;
    std::string name;
    std::string value;
  };
  std::vector<xml::Element> elements_;
};

class Check {
 public:
  Check(xml::Element patchset, xml::Element before, xml::Element after, const Subject& subject)
      : before_(before),
        after_(after),
        may_before_(Permissions::of(subject, before)),
        may_after_(Permissions::of(subject, before, after)) {
    Newcomers newcomers;
    for (const xml::Element change : patchset.children("change")) {
      if (change.attribute("operation") != "create") continue;
      const xml::Element created = created_by(change);
      if (!created || created.is_comment()) continue;
      newcomers.add(created, element_at(before, change.attribute_or("path", {})));
    }
    if (newcomers.empty()) return;
    using enum Newcomers::Without;
    may_by_id_ = newcomers.permissions(subject, before, after, kAllButIds);
    may_by_the_rest_ = newcomers.permissions(subject, before, after, kIds);
  }

  bool allows(xml::Element change) const {
    const std::string_view path = change.attribute_or("path", {});
    const std::string_view operation = change.attribute_or("operation", {});
    if (operation == "delete") return allows_deletion(path);
    if (operation == "modify") {
      return may_write(may_before_, element_at(before_, path)) &&
             may_write(may_after_, element_at(after_, path));
    }
    if (operation == "move") {
      const xml::Element moved = element_at(after_, path);
      return moved && (may_write(may_after_, moved) || may_write(may_after_, moved.parent()));
    }
    if (operation != "create") return false;
    const xml::Element created = created_by(change);
    if (!created) return false;
    return created.is_comment() ? may_after_.may_write(created.parent()) : may_come(created);
  }

 private:
  static bool may_write(const Permissions& permissions, xml::Element element) {
    return element && permissions.may_write(element);
  }

  // Of several children that a path can mean it finds the first, whichever was deleted.
  bool allows_deletion(std::string_view path) const {
    const xml::Element found = element_at(before_, path);
    if (!found) return false;
    if (!found.parent()) return may_before_.may_write(found);
    const bool by_id = without_comment(path).ends_with(']');
    const auto alike = found.parent().children(found.name());
    return std::all_of(alike.begin(), alike.end(), [&](xml::Element one) {
      return (by_id && one.id() != found.id()) || may_before_.may_write(one);
    });
  }

  // `position` counts the children of the result.
  xml::Element created_by(xml::Element change) const {
    const xml::Element parent = element_at(after_, change.attribute_or("path", {}));
    auto position =
        base::parse_integer<std::size_t>(change.attribute_or("position", {})).value_or(0);
    if (!parent) return xml::Element();
    for (const xml::Element child : parent.nodes()) {
      if (position-- == 0) return child;
    }
    return xml::Element();
  }

  // Whoever may write what has an id could give the id to anything anywhere. So a permission that
  // knows a new element by nothing else is not about it.
  bool covers(xml::Element created) const {
    return may_after_.may_write(created) &&
           (!may_by_id_.may_write(created) || may_by_the_rest_.may_write(created));
  }

  // An element that comes with nothing but an id may come to hold what the user may write.
  bool may_come(xml::Element created) const {
    if (!covers(created)) {
      for (const xml::Attribute attribute : created.attributes()) {
        if (attribute.name != "id") return false;
      }
      if (!created.first_child()) return false;
    }
    const auto children = created.children();
    return std::all_of(children.begin(), children.end(),
                       [&](xml::Element child) { return may_come(child); });
  }

  xml::Element before_;
  xml::Element after_;
  Permissions may_before_;
  Permissions may_after_;
  Permissions may_by_id_;        // were new elements known by their ids alone
  Permissions may_by_the_rest_;  // were they known by everything else
};

}  // namespace

bool access_control_enabled(xml::Element root) {
  return property_is_true(root, "enable-acl");
}

bool is_exempt(std::string_view user) {
  return user.empty() || user == "root" || user == "hacluster";
}

Permissions Permissions::of(const Subject& subject, xml::Element rules, xml::Element root) {
  Permissions permissions;
  const xml::Element acls = configuration_section(rules, "acls");
  if (!acls) return permissions;
  for (const xml::Element target : acls.children()) {
    if (concerns(target, subject)) permissions.collect(acls, target, root);
  }
  return permissions;
}

void Permissions::collect(xml::Element acls, xml::Element subject, xml::Element root) {
  for (const xml::Element child : subject.children()) {
    if (!child.is("role") && !child.is("role_ref")) {
      apply(child, root);
      continue;
    }
    const xml::Element role = acls.first_child("acl_role", child.id());
    if (!role) continue;
    for (const xml::Element permission : role.children()) apply(permission, root);
  }
}

void Permissions::apply(xml::Element permission, xml::Element root) {
  const auto access = access_named(
      permission.is("acl_permission") ? permission.attribute_or("kind", {}) : permission.name());
  const std::optional<std::string> target = target_of(permission);
  if (!access || !target) return;
  const auto matches = xml::xpath(root, *target);
  if (!matches) {
    if (*access == Access::kDeny) mark(root, Access::kDeny);
    return;
  }
  for (const xml::Element match : *matches) mark(match, *access);
}

void Permissions::mark(xml::Element element, Access access) {
  Marks& marks = marks_[element.raw()];
  marks.read |= access == Access::kRead;
  marks.write |= access == Access::kWrite;
  marks.deny |= access == Access::kDeny;
}

std::optional<Access> Permissions::own(xml::Element element) const {
  const auto found = marks_.find(element.raw());
  if (found == marks_.end()) return std::nullopt;
  if (found->second.deny) return Access::kDeny;
  return found->second.write ? Access::kWrite : Access::kRead;
}

Access Permissions::at(xml::Element element) const {
  bool read = false;
  for (; element; element = element.parent()) {
    const auto given = own(element);
    if (given == Access::kWrite) return Access::kWrite;
    if (given == Access::kDeny) break;
    read |= given == Access::kRead;
  }
  return read ? Access::kRead : Access::kDeny;
}

bool Permissions::may_read(xml::Element element) const {
  return at(element) != Access::kDeny;
}

bool Permissions::may_write(xml::Element element) const {
  return at(element) == Access::kWrite;
}

std::optional<xml::Document> readable_part(xml::Element root, const Permissions& permissions) {
  if (permissions.empty()) return std::nullopt;
  xml::Document copy = xml::Document::copy_of(root);
  if (!Pruner(permissions).prune(copy.root(), root)) return std::nullopt;
  return copy;
}

base::Result<std::vector<xml::Element>> readable_matches(xml::Element root, const Subject& subject,
                                                         std::string_view expression) {
  const Permissions permissions = Permissions::of(subject, root);
  const xml::Document part = xml::Document::copy_of(root);
  Pruner pruner(permissions);
  if (!pruner.prune(part.root(), root)) {
    return Error{Errc::kPermission, base::cat("user ", subject.user, " may not read the CIB")};
  }
  auto matches = xml::xpath(part.root(), expression);
  if (!matches) return matches;
  for (xml::Element& match : *matches) match = pruner.original(match);
  return matches;
}

base::Result<void> check_changes(xml::Element patchset, xml::Element before, xml::Element after,
                                 const Subject& subject) {
  const Check check(patchset, before, after, subject);
  for (const xml::Element change : patchset.children("change")) {
    if (check.allows(change)) continue;
    return Error{Errc::kPermission, base::cat("user ", subject.user, " may not ",
                                              change.attribute_or("operation", "?"), " ",
                                              change.attribute_or("path", "?"))};
  }
  return {};
}

}  // namespace systole::cib
