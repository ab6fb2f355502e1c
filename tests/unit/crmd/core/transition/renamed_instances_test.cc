// A clone that becomes anonymous keeps running under the numbered names of its instances.
#include "tests/unit/crmd/core/running_cluster.h"

namespace systole::crmd {
namespace {

class FormerlyUniqueClone : public RunningCluster {
 protected:
  FormerlyUniqueClone() {
    configure(clone(meta("globally-unique")), "");
    started_on_node2_ = finished("node2").at(0).substr(std::string_view("start ").size());
    finished_.clear();
    configure(clone(""), "");
  }

  static std::string clone(const std::string& attributes) {
    return "<clone id='all'>" + attributes + primitive("helper") + "</clone>";
  }

  std::string started_on_node2_;  ///< such as "helper:1 node2"
};

TEST_F(FormerlyUniqueClone, StopsAnInstance_UnderTheNameThatItWasStartedWith) {
  EXPECT_EQ(finished_, Names{});
  configure(clone(""), prefer("all", 2, -1000000));
  EXPECT_EQ(finished_, Names{"stop " + started_on_node2_});
  expect_settled();
}

TEST_F(FormerlyUniqueClone, StartsAnInstanceAgain_UnderThePlainName) {
  configure(clone(""), prefer("all", 2, -1000000));
  configure(clone(""), "");
  EXPECT_EQ(finished_, (Names{"stop " + started_on_node2_, "start helper node2"}));
  expect_settled();
  configure(clone(""), prefer("all", 2, -1000000));
  EXPECT_EQ(finished_.back(), "stop helper node2");
  expect_settled();
}

}  // namespace
}  // namespace systole::crmd
