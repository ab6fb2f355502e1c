#include "crmd/admin/services/guest_definition.h"

#include <memory>

#include "lib/base/strings.h"

namespace systole::crmd::services {

machines::Step define_guest_step(machines::Machine& from, machines::Machine& to,
                                 const std::string& guest) {
  const std::string system = "--connect=qemu:///system";
  const std::string domain = "--domain=" + guest;
  const machines::Job dump{{"virsh", system, "dumpxml", domain, "--inactive", "--security-info"}};
  const std::vector<std::string> define = {"virsh", system, "define", "/dev/stdin"};
  const auto undo = std::make_shared<machines::Job>();
  const auto run = [=, &from, &to]() -> base::Result<void> {
    const auto text = from.run(dump);
    const auto old = text ? to.attempt(dump) : text.error();
    if (!old) return old.error();
    if (old->code == 0) {
      const std::string copy = base::cat(to.backup_folder(), "/etc/libvirt/qemu/", guest, ".xml");
      if (auto kept = to.write({.path = copy, .mode = 0600}, old->out); !kept) return kept;
      *undo = {define, old->out};
    } else {
      *undo = {{"virsh", system, "undefine", domain, "--keep-nvram"}};
    }
    return to.execute({define, *text});
  };
  const auto take_back = [=, &to]() -> base::Result<void> {
    const auto known = to.attempt(dump);
    if (!known) return known.error();
    return known->code != 0 || undo->argv.empty() ? base::Result<void>() : to.execute(*undo);
  };
  return {.description = base::cat("Defining the guest ", guest, " on ", to.name(), "."),
          .run = run,
          .take_back = take_back};
}

}  // namespace systole::crmd::services
