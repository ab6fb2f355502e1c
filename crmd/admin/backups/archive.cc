#include "crmd/admin/backups/archive.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>

#include <fcntl.h>
#include <unistd.h>
#include "crmd/admin/change/deferred_signals.h"
#include "crmd/admin/machines/site.h"
#include "lib/base/md5.h"
#include "lib/base/release.h"
#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"
#include "lib/process/unique_fd.h"
#include "lib/xml/document.h"

namespace systole::crmd::backups {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using machines::FileInfo;

constexpr int kArchiveVersion = 1;
constexpr std::size_t kLargestArchive = std::size_t{1} << 30U;
constexpr const char* kManifest = "manifest.xml";
constexpr const char* kCibMember = "cib.xml";
/// In the order of FileInfo::Kind.
constexpr std::array<std::string_view, 3> kKindNames = {"file", "folder", "link"};

/// The name and the content of each member.
using Members = std::vector<std::pair<std::string, std::string>>;

base::Error damaged(std::string_view why) {
  return {Errc::kDigestMismatch, cat("the archive is damaged, or is no backup of Systole: ", why)};
}

/// What tar works on: a file that it opens itself, or else its standard streams.
struct TarInput {
  std::string path = "-";
  std::string bytes{};
};

Result<std::string> run_tar(std::vector<std::string> arguments, const TarInput& input,
                            std::size_t most_output = machines::kLargestFile) {
  arguments.insert(arguments.begin(), {process::find_program("tar"), "--gzip", "--force-local",
                                       "--file=" + input.path});
  const auto outcome = process::run(
      {.argv = std::move(arguments), .environment = {"PATH=/usr/bin:/bin"}, .input = input.bytes},
      {.timeout = std::chrono::minutes(10), .head_bytes = most_output});
  if (!outcome) return outcome.error();
  if (outcome->end == process::End::kExited && outcome->code == 0) return outcome->out.complete();
  const std::vector<std::string_view> lines = base::split(outcome->err.head, "\n");
  return {Errc::kIo, std::string(lines.empty() ? "tar has failed" : lines.front())};
}

void describe_content(xml::Element entry, const std::string& content) {
  entry.set_attribute("size", cat(content.size()));
  entry.set_attribute("md5", base::md5_hex(content));
}

Members members_of(const Backup& backup) {
  const xml::Document manifest = xml::Document::create("systole-backup");
  xml::Element root = manifest.root();
  root.set_attribute("version", kArchiveVersion);
  root.set_attribute("release", base::release_version());
  root.set_attribute("time", backup.time);
  Members members = {{kManifest, ""}, {kCibMember, backup.cib}};
  describe_content(root.append("cib"), backup.cib);
  for (const SavedNode& node : backup.nodes) {
    xml::Element parent = root.append("node");
    parent.set_attribute("name", node.name);
    parent.set_attribute("sbd", node.runs_sbd ? "true" : "false");
    for (const auto& [info, content] : node.files) {
      xml::Element entry = parent.append(kKindNames.at(static_cast<std::size_t>(info.kind)));
      entry.set_attribute("path", info.path);
      entry.set_attribute("mode", cat(info.mode));
      entry.set_attribute("owner", info.owner);
      entry.set_attribute("group", info.group);
      if (info.kind == FileInfo::Kind::kLink) entry.set_attribute("target", info.target);
      if (info.kind != FileInfo::Kind::kFile) continue;
      describe_content(entry, content);
      members.emplace_back(cat("nodes/", node.name, info.path), content);
    }
  }
  members.front().second = manifest.indented();
  return members;
}

Result<std::string> pack_in(const std::filesystem::path& folder, const Members& members) {
  std::string names;
  for (const auto& [name, content] : members) {
    std::error_code error;
    std::filesystem::create_directories((folder / name).parent_path(), error);
    if (auto made = process::create_file(folder / name, content, {.mode = 0600}); !made)
      return made.error();
    names += cat(name, '\0');
  }
  return run_tar({"--create", cat("--directory=", folder.native()), "--owner=0", "--group=0",
                  "--null", "--files-from=-"},
                 {.bytes = std::move(names)}, kLargestArchive);
}

/// The members contain keys, so they pass only through memory.
Result<std::string> pack(const Members& members) {
  const change::DeferredSignals deferred;
  std::string folder = "/dev/shm/systole-backup-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) return process::system_error("create " + folder, errno);
  auto packed = pack_in(folder, members);
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  return packed;
}

/// Takes the members from the output of tar, in the order in which the manifest lists them.
class Unpacker {
 public:
  Unpacker(std::string_view names, std::string_view contents)
      : names_(base::split(names, "\n")), contents_(contents) {}

  Result<std::string> take(const std::string& name, std::size_t size) {
    if (next_ == names_.size()) return damaged(cat(name, " is missing"));
    if (names_[next_] != name) return unlisted();
    ++next_;
    std::string content(contents_.substr(0, size));
    contents_.remove_prefix(content.size());
    return content;
  }

  Result<std::string> take(const std::string& name, xml::Element entry) {
    auto content =
        take(name, base::parse_integer<std::size_t>(entry.attribute_or("size", "")).value_or(0));
    if (!content || entry.attribute("md5") == base::md5_hex(*content)) return content;
    return damaged(cat(name, " does not have its checksum"));
  }

  Result<void> finish() const {
    if (next_ < names_.size()) return unlisted();
    return contents_.empty() ? Result<void>() : damaged("its last file is too long");
  }

 private:
  base::Error unlisted() const {
    return {Errc::kUnsafe, cat("the archive has the member ", names_[next_],
                               ", which its list of files does not have in that place")};
  }

  std::vector<std::string_view> names_;
  std::size_t next_ = 0;
  std::string_view contents_;
};

Result<SavedNode> unpack_node(xml::Element parent, Unpacker& members) {
  SavedNode node{std::string(parent.attribute_or("name", "")), parent.attribute("sbd") == "true"};
  for (const xml::Element entry : parent.children()) {
    const auto text = [&](std::string_view name) {
      return std::string(entry.attribute_or(name, ""));
    };
    const auto* kind = std::ranges::find(kKindNames, entry.name());
    const auto mode = base::parse_integer<mode_t>(text("mode"));
    if (kind == kKindNames.end() || !mode) return damaged("its list of files is invalid");
    const FileInfo info{text("path"),  static_cast<FileInfo::Kind>(kind - kKindNames.begin()),
                        *mode,         text("owner"),
                        text("group"), text("target"),
                        text("md5")};
    const auto content = info.kind == FileInfo::Kind::kFile
                             ? members.take(cat("nodes/", node.name, info.path), entry)
                             : std::string();
    if (!content) return content.error();
    node.files.push_back({info, *content});
  }
  return node;
}

Result<Backup> unpack_members(xml::Element manifest, Unpacker& members) {
  if (!manifest.first_child("cib") || !manifest.first_child("node"))
    return damaged("its list of files is invalid");
  const auto text = members.take(kCibMember, manifest.first_child("cib"));
  if (!text) return text.error();
  const auto cib = xml::Document::parse(*text);
  const xml::Element configuration =
      cib ? cib->root().first_child("configuration") : xml::Element();
  if (!configuration) return damaged("cib.xml has no configuration");
  Backup backup{std::string(manifest.attribute_or("time", "")), *text};
  for (const xml::Element entry : manifest.children("node")) {
    auto node = unpack_node(entry, members);
    const auto fits =
        node ? services::check_cluster_files(node->files, configuration) : node.error();
    if (!fits) return fits.error();
    backup.nodes.push_back(*std::move(node));
  }
  if (auto ended = members.finish(); !ended) return ended.error();
  return backup;
}

/// The size of all members, from their headers. A small archive can have a huge member.
Result<std::size_t> unpacked_size(const TarInput& archive) {
  const auto rows = run_tar({"--list", "--verbose", "--numeric-owner", "--absolute-names"}, archive,
                            process::kParsedOutputMax * 4);
  if (!rows) return damaged(rows.error().message);
  std::size_t sum = 0;
  for (const std::string_view row : base::split(*rows, "\n")) {
    const std::vector<std::string_view> words = base::split(row, " ");
    const std::size_t size =
        words.size() < 3 ? 0 : base::parse_integer<std::size_t>(words[2]).value_or(0);
    sum += size;
    if (size > machines::kLargestFile || sum > kLargestArchive)
      return damaged(cat(words.back(), " is too large"));
  }
  return sum;
}

std::size_t declared_size(xml::Element entry) {
  std::size_t sum = base::parse_integer<std::uint32_t>(entry.attribute_or("size", "")).value_or(0);
  for (const xml::Element child : entry.children()) sum += declared_size(child);
  return sum;
}

/// Only a pipe is read into memory, because tar has to go through the archive several times.
Result<TarInput> open_archive(const std::string& path) {
  const process::UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  char first = 0;
  if (!file || ::read(file.get(), &first, 1) < 0)
    return process::system_error("read " + path, errno);
  if (first != '\x1f')
    return {Errc::kDigestMismatch, cat(path, ": ", damaged("it is not in gzip format").message)};
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(path, error);
  if (std::filesystem::is_regular_file(real, error)) {
    if (std::filesystem::file_size(real, error) <= kLargestArchive) return TarInput{real};
    return {Errc::kTooLarge, cat(path, " is too large to be a backup of Systole")};
  }
  auto rest = process::read_all(file.get(), path, kLargestArchive);
  if (!rest) return rest.error();
  return TarInput{.bytes = first + *std::move(rest)};
}

Result<Backup> unpack(const TarInput& archive) {
  const auto size = unpacked_size(archive);
  if (!size) return size.error();
  const auto text = run_tar({"--extract", "--to-stdout", "--occurrence=1", kManifest}, archive);
  const auto manifest = text ? xml::Document::parse(*text) : text.error();
  if (!manifest) return damaged(manifest.error().message);
  const xml::Element root = manifest->root();
  const int version = base::parse_integer<int>(root.attribute_or("version", "")).value_or(0);
  if (!root.is("systole-backup") || version < 1) return damaged("its manifest has no version");
  if (version > kArchiveVersion) {
    return {Errc::kVersion,
            cat("the archive has version ", version, " and needs Systole ",
                root.attribute_or("release", ""), "; this is ", base::release_version())};
  }
  // A small excess is unpacked, so that the error can name the member.
  if (*size > text->size() + declared_size(root) + process::kParsedOutputMax)
    return damaged("it has more data than its list of files says");
  const auto names = run_tar({"--list", "--absolute-names", "--quoting-style=literal"}, archive);
  const auto contents =
      names ? run_tar({"--extract", "--absolute-names", "--to-stdout"}, archive, *size) : names;
  if (!contents) return damaged(contents.error().message);
  Unpacker members(*names, *contents);
  if (const auto first = members.take(kManifest, text->size()); !first) return first.error();
  return unpack_members(root, members);
}

}  // namespace

Result<void> write_archive(const Backup& backup, const std::string& path) {
  const auto bytes = pack(members_of(backup));
  if (!bytes) return bytes.error();
  // A backup that cannot be read must not replace one that can.
  if (const auto again = unpack({.bytes = *bytes}); !again) {
    return {again.error().code, cat("the backup could not be restored: ", again.error().message)};
  }
  std::error_code error;
  if (std::filesystem::exists(path, error) && !std::filesystem::is_regular_file(path, error)) {
    return {Errc::kExists, cat(path, " is not a regular file")};
  }
  return machines::Site::current().save_private_file(path, *bytes);
}

Result<Backup> read_archive(const std::string& path) {
  const auto archive = open_archive(path);
  if (!archive) return archive.error();
  auto backup = unpack(*archive);
  if (backup) return backup;
  return {backup.error().code, cat(path, ": ", backup.error().message)};
}

}  // namespace systole::crmd::backups
