#include "lib/xml/child_index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "tests/simulation/random.h"

namespace systole::xml {
namespace {

/// Edits a long list at random, with repeated ids, two tags and comments.
class RandomList {
 public:
  explicit RandomList(std::uint64_t seed) : random_(seed) {
    index_children(document_);
    for (int i = 0; i < 60; ++i) list_.append(tag()).set_attribute("id", id());
  }

  std::string tag() { return random_.chance(80) ? "a" : "b"; }
  std::string id() { return random_.chance(3) ? "" : base::cat(random_.between(0, 70)); }
  Element list() const { return list_; }
  std::vector<Element> nodes() const { return {list_.nodes().begin(), list_.nodes().end()}; }

  void edit() {
    Element node = any();
    const std::int64_t kind = node ? random_.between(0, 9) : 0;
    if (kind <= 2) {
      list_.append(tag()).set_attribute("id", id());
    } else if (kind == 3) {
      list_.insert_copy(random_.chance(80) ? node : list_.append_comment("c"), any());
    } else if (kind == 4) {
      list_.move_here(node, any());
    } else if (kind == 5) {
      Detached detached = node.detach();
      if (random_.chance(50)) list_.attach(std::move(detached), any());
    } else if (kind == 6 || node.is_comment()) {
      node.remove();
    } else if (kind == 7) {
      node.set_attribute("id", id());
    } else if (random_.chance(2)) {
      list_.remove_children();
    } else if (kind == 8) {
      node.remove_attribute("id");
    } else {
      node.remove_all_attributes();
    }
  }

 private:
  Element any() {
    const std::vector<Element> all = nodes();
    if (all.empty()) return {};
    return all[static_cast<std::size_t>(random_.between(0, std::ssize(all) - 1))];
  }

  simulation::Random random_;
  Document document_ = Document::create("root");
  Element list_ = document_.root().append("list");
};

TEST(ChildIndex, FindsWhatASearchFinds_AfterAnyEdit) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    RandomList random(seed);
    for (int step = 0; step < 400; ++step) {
      random.edit();
      const std::vector<Element> nodes = random.nodes();
      const std::string tag = random.tag();
      const std::string id = random.id();
      const auto first = std::ranges::find_if(
          nodes, [&](Element node) { return node.is(tag) && node.id() == id; });
      ASSERT_EQ(random.list().first_child(tag, id), first == nodes.end() ? Element() : *first);
      ASSERT_EQ(node_at(random.list(), nodes.size()), Element());
      if (nodes.empty()) continue;
      ASSERT_EQ(node_at(random.list(), nodes.size() - 1), nodes.back());
      ASSERT_EQ(nodes.back().position(), nodes.size() - 1);
    }
  }
}

TEST(ChildIndex, EndsWithItsElement) {
  const Document document = Document::create("root");
  index_children(document);
  // A new list is likely to get the address of the last one.
  for (int round = 0; round < 5; ++round) {
    Element outer = document.root().append("outer");
    Element list = outer.append("list");
    for (int i = 0; i < 50; ++i) list.append("a").set_attribute("id", 100 * round + i);
    EXPECT_FALSE(list.first_child("a", "none"));
    EXPECT_FALSE(list.first_child("a", base::cat(100 * round - 99)));
    EXPECT_EQ(list.first_child("a", base::cat(100 * round + 49)), list.last_node());
    outer.remove();
  }
}

}  // namespace
}  // namespace systole::xml
