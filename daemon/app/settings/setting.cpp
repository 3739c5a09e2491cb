#include "daemon/app/settings/setting.hpp"

#include <algorithm>
#include <utility>

namespace qw::settings {

Setting Setting::operator[](std::string_view key) const {
  if (node_ == nullptr) return *this;
  const auto found = std::ranges::find(node_->entries, key, &config::Entry::key);
  if (found == node_->entries.end()) return with(nullptr);
  auto out = with(found->value);
  out.place_ = found->place;
  out.path_ = config::join_path(path_, key);
  return out;
}

std::vector<Setting> Setting::items() const {
  if (node_ == nullptr) return {};
  if (node_->kind != config::Node::Kind::list) return {*this};
  std::vector<Setting> out;
  for (const auto* node : node_->items) {
    auto item = with(node);
    item.place_ = node->place;
    item.path_ = config::join_path(path_, out.size());
    out.push_back(std::move(item));
  }
  return out;
}

Setting Setting::with(const config::Node* node) const {
  auto out = *this;
  out.node_ = node;
  return out;
}

void Setting::warn(std::string text) const {
  if (node_ == nullptr) return;
  into_->push_back(
      {.file = *file_, .line = place_.line, .column = place_.column, .path = path_, .text = std::move(text)});
}

}  // namespace qw::settings
