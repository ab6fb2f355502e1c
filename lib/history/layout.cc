#include "lib/history/layout.h"

#include <algorithm>

#include "lib/xml/document.h"

namespace systole::history {

std::vector<std::string> Layout::Contents::add(xml::Element element) {
  if (element.is("node")) nodes.emplace(element.id(), element.attribute_or("uname", element.id()));
  if (element.is("nvpair") && element.attribute("name") == "remote-node") {
    primitives.emplace(element.attribute_or("value", ""));
  }
  std::vector<std::string> inside;
  for (const xml::Element child : element.children()) {
    for (std::string& id : add(child)) inside.push_back(std::move(id));
  }
  if (element.is("primitive")) return {*primitives.emplace(element.id()).first};
  if (element.is("group")) groups.emplace(element.id(), inside);
  if (element.is("bundle")) bundles.emplace_back(element.id());
  if (element.is("group") || element.is("clone") || element.is("master") || element.is("bundle")) {
    containers.emplace(element.id(), inside);
  }
  return inside;
}

const Layout::Contents& Layout::contents() const {
  if (contents_) return *contents_;
  Contents& contents = contents_.emplace(Contents());
  if (source_ == nullptr) return contents;
  // Errors are left to the query itself, which reads the same source.
  const auto coverage = source_->coverage();
  if (!coverage || coverage->empty()) return contents;
  const auto cib = xml::Document::parse(source_->state_at(coverage->back().end).value_or(""));
  if (const xml::Element configuration =
          cib ? cib->root().first_child("configuration") : xml::Element()) {
    contents.known = true;
    contents.add(configuration);
  }
  return contents;
}

std::vector<std::string> Layout::primitives_of(const std::string& id) const {
  const auto found = contents().containers.find(id);
  return found == contents().containers.end() ? std::vector{id} : found->second;
}

bool Layout::lacks_resource(std::string_view id) const {
  const Contents& all = contents();
  // The resources that make up a bundle are named after it.
  return all.known && !all.primitives.contains(without_instance(id)) &&
         std::ranges::none_of(all.bundles,
                              [&](const std::string& bundle) { return id.starts_with(bundle); });
}

std::string Layout::node_name(std::string_view id) const {
  const auto found = contents().nodes.find(id);
  return found == contents().nodes.end() ? std::string(id) : found->second;
}

}  // namespace systole::history
