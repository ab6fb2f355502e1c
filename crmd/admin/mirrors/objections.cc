#include "crmd/admin/mirrors/objections.h"

#include "crmd/admin/mirrors/directory.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {
namespace {

/// $0 is the directory, and the arguments are the places to which a link may lead. Each line of the
/// output has a kind and a name.
constexpr const char* kObjectionsScript = R"sh(export PATH="$PATH:/usr/sbin"
lies_in() { case $(realpath -m -- "$1")/ in "$(realpath -m -- "$2")"/*) true ;; *) false ;; esac; }
for inside; do set -- "$@" "$(realpath -m -- "$inside")"; shift; done
find "$0" -type l -xtype d | while IFS= read -r link; do
  target=$(realpath -- "$link")/
  for inside; do case $target in "$inside"/*) continue 2 ;; esac; done
  printf 'link %s\n' "$link"
done | head -n 5
for queue in $(postconf -h queue_directory 2>/dev/null) $(exim4 -n -bP spool_directory 2>/dev/null); do
  if lies_in "$queue" "$0"; then printf 'queue %s\n' "$queue"; fi
done
set -f
getent passwd | while IFS=: read -r user _ id _ _ home _; do
  [ -d "$home/.ssh" ] && lies_in "$home/.ssh" "$0" || continue
  [ "$id" = 0 ] || id -nG -- "$user" | tr ' ' '\n' | grep -Eqx 'sudo|wheel|admin' ||
    LC_ALL=C sudo -n -l -U "$user" 2>/dev/null | grep -q 'may run' || continue
  settings=$(sshd -T -C "user=$user" 2>/dev/null)
  if echo "$settings" | grep -q '^authorizedkeyscommand /'; then continue; fi
  files=$(echo "$settings" | sed -n "s|%h|$home|g; s|%u|$user|g; s|%U|$id|g; s|^authorizedkeysfile ||p")
  has_keys=false
  for keys in ${files:-.ssh/authorized_keys}; do
    case $keys in /*) ;; *) keys=$home/$keys ;; esac
    [ -s "$keys" ] || continue
    lies_in "$keys" "$0" || continue 2
    has_keys=true
  done
  if $has_keys; then printf 'keys %s\n' "$user"; fi
done)sh";

std::string objection_for(std::string_view kind, std::string_view name) {
  if (kind == "link")
    return base::cat(name, " leads out of the mirror, so a failover would lack the data there");
  if (kind == "queue") {
    return base::cat("sendmail needs ", name,
                     " on every node, so the standby could send no alert and no mail of cron; "
                     "see recipes/postfix.md in the manual");
  }
  return base::cat("the administrator ", name,
                   " could not log in to the standby, because the ssh keys would be on the mirror; "
                   "see \"Home directories\" in mirror.md of the manual");
}

}  // namespace

base::Result<std::vector<std::string>> find_objections(machines::Machine& node,
                                                       const std::string& directory,
                                                       const std::vector<std::string>& mirrored) {
  // Packages link their state folders to settings, programs and logs, which are no data.
  machines::Job job{{"sh", "-c", kObjectionsScript, directory, "/etc", "/run", "/usr/lib",
                     "/usr/share", "/var/cache", "/var/log"},
                    "",
                    kWalkTimeout};
  job.argv.append_range(mirrored);
  const auto found = node.run(job);
  if (!found) return found.error();
  std::vector<std::string> objections;
  for (const std::string_view line : base::split(*found, "\n")) {
    const std::size_t blank = line.find(' ');
    if (blank != std::string_view::npos)
      objections.push_back(objection_for(line.substr(0, blank), line.substr(blank + 1)));
  }
  return objections;
}

}  // namespace systole::crmd::mirrors
