#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/temporary.h"
#include "policy/view/view.h"

/// The resource that a command moves, and the constraint that moves it.
namespace systole::crmd::change {

/// A resource as it runs now.
struct Subject {
  std::string id;
  std::string top;  ///< the outermost group, clone or bundle around it, or itself
  bool is_multiple = false;
  bool is_promotable = false;
  std::vector<std::string> nodes;
};

base::Result<policy::view::View> read_view(const facts::Source& source);

/// Errors: kNotFound, and kInvalidArgument if it is not running.
base::Result<Subject> find_subject(const policy::view::View& view, const std::string& id);

/// Where the primitives of `top` are active, or promoted.
std::vector<std::string> nodes_of(const policy::view::View& view, const std::string& top,
                                  bool promoted);

bool has_arrived(const policy::view::View& view, const Subject& subject,
                 const TemporaryLocation& wanted);

/// The constraint that brings the subject to `node`. It prefers that node, so that the subject can
/// return if it fails there. Only against an infinite stickiness does it ban the other nodes.
TemporaryLocation steer_towards(const facts::Source& source, const Subject& subject,
                                const std::string& node);

}  // namespace systole::crmd::change
