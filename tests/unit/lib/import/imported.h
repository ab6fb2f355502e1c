#pragma once

#include <fnmatch.h>
#include <gmock/gmock.h>

#include <map>
#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "lib/import/import.h"
#include "lib/xml/document.h"

namespace systole::importer {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using FileTexts = std::map<std::string, std::string>;

/// The result of importing files that exist only in memory.
class Imported {
 public:
  Imported(Format format, const std::vector<Source>& sources, const Options& options = {},
           FileTexts others = {})
      : result_(convert(format, sources, options, files_of(std::move(others)))) {
    if (!result_) return;
    auto document = xml::Document::parse(result_->cib);
    CHECK(document.ok());
    index(document->root(), "");
  }

  /// Empty if the import succeeded.
  std::string error() const { return result_ ? "" : result_.error().message; }
  std::string cib() const { return result_ ? result_->cib : error(); }
  std::string corosync_conf() const { return result_ ? result_->corosync_conf : error(); }
  std::string report() const { return result_ ? report_text(result_->report) : error(); }

  /// A parameter or meta attribute of a resource; empty if it is not set.
  std::string value(const std::string& resource, const std::string& name) const {
    const auto found = values_.find({resource, name});
    return found == values_.end() ? error() : found->second;
  }
  std::vector<std::string> members(const std::string& group) const {
    const auto found = members_.find(group);
    return found == members_.end() ? std::vector{error()} : found->second;
  }

 private:
  static Files files_of(FileTexts texts) {
    texts.insert({{"/etc/hosts", "192.0.2.80 www.example.org www # comment\n"},
                  {"/etc/services", "http 80/tcp www\n"}});
    return {[texts](const std::string& path) -> base::Result<std::string> {
              if (texts.contains(path)) return texts.at(path);
              return {base::Errc::kNoSuchFile, path + " does not exist"};
            },
            [texts](const std::string& pattern) {
              std::vector<std::string> paths;
              for (const auto& [path, text] : texts) {
                if (fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME) == 0)
                  paths.push_back(path);
              }
              return paths;
            }};
  }

  void index(xml::Element element, std::string owner) {
    if (element.name() == "primitive") members_[owner].emplace_back(element.id());
    if (element.name() == "primitive" || element.name() == "group") owner = element.id();
    if (element.name() == "nvpair") {
      values_[{owner, std::string(element.attribute_or("name", ""))}] =
          element.attribute_or("value", "");
    }
    for (const xml::Element child : element.children()) index(child, owner);
  }

  base::Result<Converted> result_;
  std::map<std::pair<std::string, std::string>, std::string> values_;
  std::map<std::string, std::vector<std::string>> members_;
};

/// `text` as an editor on Windows may save it: with a byte order mark, CRLF and trailing blanks.
inline std::string as_from_windows(const std::string& text) {
  std::string result = "\xef\xbb\xbf";
  for (const char c : text) result += c == '\n' ? std::string(" \t\r\n") : std::string(1, c);
  return result;
}

}  // namespace systole::importer
