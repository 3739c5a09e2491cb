// The configuration of discovered targets and of target files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <any>
#include <array>
#include <string>

#include "config/target_files.hpp"
#include "config/target_template.hpp"
#include "config/written.hpp"
#include "daemon/core/base/kubernetes_names.hpp"
#include "tests/unit/config/scratch_folder.hpp"
#include "tests/unit/targets/discovery/support.hpp"

namespace qw::config {
namespace {

using members::test::Texts;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

/// Its plan is its password.
std::any read_guarded(Fields& fields) {
  Texts members, others;
  fields.addresses("members", &members, members::test::toy_rule(), "");
  fields.addresses("others", &others, {.required = false}, "");
  SecretFile password;
  fields.optional("password_file", &password, "");
  return std::string(password.value.reveal());
}
const std::array<Kind, 1> kGuarded{{{.system = "toy", .summary = "", .read = read_guarded}}};

class TargetSources : public testing::Test {
 protected:
  Loaded load(const std::string& text) const {
    return load_file(directory_.write("a[1]/qw.yml", text), kGuarded);
  }
  void write(const std::string& name, const std::string& text) const {
    directory_.write("a[1]/" + name, text);
  }
  Texts problems(const std::string& text) const {
    Texts out;
    for (const auto& problem : load(text).problems) out.push_back(problem.print());
    return out;
  }
  Texts source_problems(const std::string& keys) const {
    return problems("targets: [{system: toy, name: t, members: {kubernetes: {" + keys + "}}}]");
  }

  ScratchFolder directory_;
};

constexpr const char* kTemplate = R"(
targets:
  - system: toy
    name: shop-$(group)
    members: {kubernetes: {namespace: shop, group_by: cluster}}
    password_file: passwords/$(group)/password
    labels: {team: data, cluster: $(group)}
)";

TEST_F(TargetSources, TheLabelValueEntersTheNameThePathsAndTheLabels) {
  const auto loaded = load(kTemplate);
  ASSERT_THAT(loaded.problems, IsEmpty());
  EXPECT_THAT(loaded.config.targets, IsEmpty());
  const auto& entry = loaded.config.templates.at(0);
  EXPECT_EQ(entry.common.name, "shop-*");
  EXPECT_THAT(entry.common.labels, ElementsAre(testing::Pair("team", "data")));

  write("passwords/orders/password", "secret");
  const auto group = read_group(entry, "orders");
  ASSERT_EQ(group.problem, "");
  EXPECT_EQ(group.target->common.name, "shop-orders");
  EXPECT_EQ(group.target->common.labels.at("cluster"), "orders");
  EXPECT_EQ(std::any_cast<std::string>(group.target->plan), "secret");
  EXPECT_EQ(written_target(*group.target->definition).name, "shop-orders");
  EXPECT_EQ(group_named(entry, "shop-orders"), "orders");
  EXPECT_EQ(group_named(entry, "orders"), std::nullopt);
}

TEST_F(TargetSources, AnInvalidLabelValueReadsNoFile) {
  const auto loaded = load(kTemplate);
  write("password", "another secret");
  for (const std::string value :
       {"..", ".", "", "a/..", "/etc", "env:HOME", "a b", "a\nb", "$(group)", "-a"}) {
    const auto group = read_group(loaded.config.templates.at(0), value);
    EXPECT_THAT(group.problem, HasSubstr("is not a valid label value")) << value;
    EXPECT_FALSE(group.target);
    EXPECT_TRUE(group.files.empty());
  }
}

TEST_F(TargetSources, AllErrorsInASourceAreReported) {
  EXPECT_THAT(
      source_problems("namespace: ../x, selector: 'a=b;c', port: 0, api_server: 'https://me:hunter2@api'"),
      ElementsAre(HasSubstr("kubernetes.namespace: "), HasSubstr("kubernetes.selector: "),
                  HasSubstr("kubernetes.port: "),
                  AllOf(HasSubstr("kubernetes.api_server: "), Not(HasSubstr("hunter2")))));
  EXPECT_THAT(source_problems("namespace: shop"), ElementsAre(HasSubstr("required unless 'group_by'")));
  EXPECT_THAT(source_problems("namespace: shop, selector: a, forget_after: 1m"),
              ElementsAre(HasSubstr("needs 'group_by'")));
  EXPECT_THAT(problems("targets: [{system: toy, name: t, members: {kubernetes: {namespace: a, group_by: c}}, "
                       "others: {kubernetes: {namespace: a, selector: c}}}]"),
              ElementsAre(HasSubstr("others.kubernetes: needs 'group_by'")));
}

TEST(KubernetesNames, SelectorsAreThoseOfKubectl) {
  for (const auto* good :
       {"a", "!a", "cnpg.io/cluster=orders", "a == b, c != d", "a=", "a in (b, c),d notin (e)"})
    EXPECT_TRUE(kubernetes::is_selector(good)) << good;
  for (const auto* bad : {"", "a,", "a: b", "a=b c", "a in b", "a=b&watch=1", "a=$(group)"})
    EXPECT_FALSE(kubernetes::is_selector(bad)) << bad;
}

TEST_F(TargetSources, TargetFilesHaveTheDefaultsAndTheirOwnDirectory) {
  write("teams/b.yml", "targets: [{system: toy, name: b, members: [x], password_file: password}]");
  write("teams/a.yml", "targets: [{system: toy, name: a, members: [x]}]");
  write("teams/.hidden.yml", "not read");
  write("teams/password", "secret");
  const auto loaded =
      load("defaults: {interval: 7s}\ntarget_files: [teams/*.yml, teams/a.yml, '*.yml', none/*]");
  ASSERT_THAT(loaded.problems, IsEmpty());
  const auto& config = loaded.config;
  ASSERT_EQ(config.targets.size(), 2U);
  EXPECT_EQ(config.targets[0].common.interval, std::chrono::seconds(7));
  EXPECT_EQ(std::any_cast<std::string>(config.targets[1].plan), "secret");
  EXPECT_THAT(config.unmatched_target_files, ElementsAre("none/*"));
  EXPECT_EQ(config.secrets.size(), 1U);

  write("teams/b.yml", "half edited: [");
  write("teams/password", "renewed");
  const auto again = load_again(*config.text, config.file, config.target_files, kGuarded);
  ASSERT_THAT(again.problems, IsEmpty());
  EXPECT_EQ(std::any_cast<std::string>(again.config.targets.at(1).plan), "renewed");
}

TEST_F(TargetSources, TheProblemsOfAllTargetFilesNameTheirFile) {
  write("teams/a.yml", "targets:\n  - {system: toy, name: main, members: [x]}\nrules: {}\n");
  write("teams/b.yml", "");
  write("teams/c.yml", "- {system: toy, name: c, members: [x]}\n");
  EXPECT_THAT(
      problems("targets: [{system: toy, name: main, members: [x]}]\ntarget_files: [teams/*.yml, gone.yml]"),
      ElementsAre(
          AllOf(HasSubstr("qw.yml:2:15: target_files: cannot read "), HasSubstr("gone.yml")),
          AllOf(HasSubstr("a.yml:2:25: targets[0].name: another toy target"), HasSubstr("line 1 of ")),
          HasSubstr("a.yml:3:1: unknown key 'rules'"), HasSubstr("b.yml: the file is empty"),
          HasSubstr("c.yml:1:1: expected a mapping, got a list; put 'targets:' above")));
}

}  // namespace
}  // namespace qw::config
