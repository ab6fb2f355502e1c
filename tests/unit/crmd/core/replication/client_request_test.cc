// What the clients of Pacemaker 3 ask for, in groups with and without older members.
#include "crmd/core/replication/client_request.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>

#include "crmd/core/attributes/attribute_table.h"
#include "lib/cib/transaction.h"
#include "lib/xml/xpath.h"
#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

class NewerRequests : public testing::Test {
 protected:
  static std::string step(std::string_view operation, std::string_view section,
                          std::string_view input) {
    return base::cat("<cib_command cib_op='", operation, "' cib_section='", section,
                     "' cib_callopt='1024'><cib_calldata>", input, "</cib_calldata></cib_command>");
  }
  static std::string create(std::string_view id) {
    return step("cib_create", "resources", base::cat("<primitive id='", id, "'/>"));
  }

  std::optional<base::Errc> ask(std::string_view operation, std::string input) {
    CibRequest request;
    request.operation = operation;
    request.input = std::move(input);
    group_.clear();
    group_.ask(1, request);
    const auto error = group_.effects<effect::ReplyCib>(1).at(0).answer.error;
    EXPECT_TRUE(group_.same_everywhere());
    return error ? std::optional(error->code) : std::nullopt;
  }
  std::optional<base::Errc> commit(const std::string& steps) {
    return ask("cib_commit_transact", base::cat("<cib_transaction>", steps, "</cib_transaction>"));
  }
  std::size_t count(const std::string& path) {
    return xml::xpath(group_[2].document().root(), path)->size();
  }
  void set_utilization(std::optional<std::string> value) {
    AttributeRequest request;
    request.name = "cpu";
    request.value = std::move(value);
    request.set = kUtilizationSet;
    group_.handle(1, event::AttributeCall{request});
    group_.handle(1, event::AttributeQueryCall{CallToken(999), {}});
    group_.deliver();
  }

  Group group_{3};
};

TEST_F(NewerRequests, ATransactionIsOneChange_AndItsStepsSeeEachOther) {
  group_.form({1, 2, 3});
  const int epoch = group_[2].document().version().epoch;
  EXPECT_EQ(commit(create("a") + create("b") +
                   step("cib_modify", "resources", "<primitive id='a' type='x'/>")),
            std::nullopt);
  EXPECT_EQ(count("//primitive[@id='a' and @type='x' or @id='b']"), 2U);
  EXPECT_EQ(group_[2].document().version().epoch, epoch + 1);
  EXPECT_EQ(commit(""), std::nullopt);
  EXPECT_EQ(group_[2].document().version().epoch, epoch + 1);
}

TEST_F(NewerRequests, AFailingStepLeavesNothingOfItsTransaction) {
  group_.form({1, 2, 3});
  EXPECT_EQ(commit(create("a") + create("a")), base::Errc::kExists);
  EXPECT_EQ(commit(create("a") + step("cib_query", "", "")), base::Errc::kUnsupported);
  EXPECT_EQ(commit(create("a") + step("cib_commit_transact", "", "")), base::Errc::kUnsupported);
  EXPECT_EQ(ask("cib_commit_transact", create("a")), base::Errc::kInvalidArgument);
  EXPECT_EQ(ask("cib_commit_transact", ""), base::Errc::kInvalidArgument);
  EXPECT_EQ(count("//primitive"), 0U);
}

TEST_F(NewerRequests, ATransactionCannotTakeAwayWhatASingleRequestCannot) {
  group_.form({1, 2, 3});
  EXPECT_EQ(commit(step("cib_delete", "nodes", "<node id='2'/>")), base::Errc::kBusy);
  EXPECT_EQ(commit(step("cib_erase", "", "")), base::Errc::kBusy);
  scenes::lose(group_, {1, 2}, {3});
  EXPECT_EQ(commit(step("cib_delete", "status", "<node_state id='3'/>")), base::Errc::kBusy);
  EXPECT_EQ(count("//nodes/node | //node_state"), 6U);
}

TEST_F(NewerRequests, ATransactionThatReplacesTheCib_KeepsTheStatus) {
  group_.form({1, 2, 3});
  xml::Document saved = group_[2].document().xml().clone();
  saved.root().first_child("status").remove();
  EXPECT_EQ(commit(step("cib_replace", "", saved.compact()) + create("a")), std::nullopt);
  EXPECT_EQ(count("//primitive | //nvpair[@name='#feature-set']"), 4U);
}

TEST_F(NewerRequests, ATransactionHasALimit) {
  group_.form({1, 2, 3});
  std::string steps;
  for (int i = 0; i <= cib::kTransactionRequestsMax; ++i) {
    steps += step("cib_delete", "resources", "<primitive id='a'/>");
  }
  EXPECT_EQ(commit(steps), base::Errc::kTooLarge);
}

TEST_F(NewerRequests, UpgradeReachesTheSchemaOfPacemaker3) {
  group_.disks()[1].text =
      "<cib validate-with='pacemaker-3.9' epoch='9'><configuration><crm_config/>"
      "<nodes/><resources/><constraints/></configuration></cib>";
  group_.form({1, 2, 3});
  EXPECT_EQ(commit(create("a")), std::nullopt);
  EXPECT_EQ(ask("cib_upgrade", ""), std::nullopt);
  EXPECT_EQ(count("/cib[@validate-with='pacemaker-4.0']"), 1U);
}

TEST_F(NewerRequests, TransientUtilizationHasASetOfItsOwn) {
  group_.form({1, 2, 3});
  set_utilization("4");
  EXPECT_EQ(count("//transient_attributes[@id='1']/utilization/nvpair[@value='4']"), 1U);
  set_utilization(std::nullopt);
  EXPECT_EQ(count("//nvpair[@name='cpu']"), 0U);
}

}  // namespace
}  // namespace systole::crmd
