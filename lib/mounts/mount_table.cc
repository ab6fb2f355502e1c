#include "lib/mounts/mount_table.h"

#include <libmount/libmount.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <memory>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::mounts {
namespace {

std::string text_or_empty(const char* text) {
  return text == nullptr ? "" : text;
}

/// The number after `key` in a list of words such as "shared:3 master:1", or 0.
template <typename Number>
Number number_after(std::string_view key, const char* list) {
  for (const std::string_view word : base::split(list == nullptr ? "" : list, " ,")) {
    if (word.starts_with(key))
      return base::parse_integer<Number>(word.substr(key.size())).value_or(0);
  }
  return 0;
}

Mount mount_of(libmnt_fs* line) {
  Mount mount{mnt_fs_get_id(line),
              mnt_fs_get_parent_id(line),
              mnt_fs_get_devno(line),
              text_or_empty(mnt_fs_get_root(line)),
              text_or_empty(mnt_fs_get_target(line)),
              text_or_empty(mnt_fs_get_source(line)),
              text_or_empty(mnt_fs_get_fstype(line))};
  // After an error, ext4 shows emergency_ro instead of ro in newer kernels.
  mount.read_only = mnt_fs_get_option(line, "ro", nullptr, nullptr) == 0 ||
                    mnt_fs_get_option(line, "emergency_ro", nullptr, nullptr) == 0;
  if (mount.root.ends_with("//deleted")) mount.root.resize(mount.root.rfind("//"));
  const char* propagation = mnt_fs_get_optional_fields(line);
  mount.peer_group = number_after<int>("shared:", propagation);
  mount.master = number_after<int>("master:", propagation);
  mount.propagate_from = number_after<int>("propagate_from:", propagation);
  if (mount.type == "btrfs") {
    mount.subvolume = number_after<uint64_t>("subvolid=", mnt_fs_get_fs_options(line));
  }
  return mount;
}

}  // namespace

base::Result<std::vector<Mount>> read_table(int fd, const std::string& name, BadLines bad_lines) {
  lseek(fd, 0, SEEK_SET);
  base::Result<std::string> text = process::read_all(fd, name);
  if (!text) return text.error();
  std::string& bytes = *text;
  const std::unique_ptr<FILE, int (*)(FILE*)> file(fmemopen(bytes.data(), bytes.size(), "r"),
                                                   std::fclose);
  const std::unique_ptr<libmnt_table, decltype(&mnt_unref_table)> table(mnt_new_table(),
                                                                        mnt_unref_table);
  const std::unique_ptr<libmnt_iter, decltype(&mnt_free_iter)> position(
      mnt_new_iter(MNT_ITER_FORWARD), mnt_free_iter);
  if (!file || !table || !position) return process::system_error("read " + name, ENOMEM);
  if (bad_lines == BadLines::kFail) {
    mnt_table_set_parser_errcb(table.get(),
                               [](libmnt_table*, const char*, int) { return -EINVAL; });
  }
  if (mnt_table_parse_stream(table.get(), file.get(), name.c_str()) != 0) {
    return process::system_error("parse " + name, EINVAL);
  }
  std::vector<Mount> mounts;
  for (libmnt_fs* line = nullptr; mnt_table_next_fs(table.get(), position.get(), &line) == 0;) {
    mounts.push_back(mount_of(line));
  }
  return mounts;
}

}  // namespace systole::mounts
