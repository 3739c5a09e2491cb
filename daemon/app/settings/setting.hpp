#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "config/document.hpp"

namespace qw::settings {

/// A value in a configuration file, with its place. It may be absent, and then all its keys are absent too.
class Setting {
 public:
  /// The root of a file. Warnings are added to `into`. All arguments must outlive the settings.
  Setting(const config::Node* root, const std::string& file, std::vector<config::Problem>& into)
      : node_(root), file_(&file), into_(&into) {}

  explicit operator bool() const { return node_ != nullptr; }
  Setting operator[](std::string_view key) const;
  /// The items of a list. Any other value is a list of one, as it is for the reader.
  std::vector<Setting> items() const;
  /// The same place with another value.
  Setting with(const config::Node* node) const;

  const config::Node* node() const { return node_; }
  /// Empty unless the value is a scalar.
  std::string_view text() const { return node_ != nullptr ? std::string_view(node_->text) : ""; }
  const std::string& path() const { return path_; }

  /// Does nothing if the setting is absent.
  void warn(std::string text) const;

 private:
  const config::Node* node_;
  const std::string* file_;
  std::vector<config::Problem>* into_;
  config::Place place_;
  std::string path_;
};

}  // namespace qw::settings
